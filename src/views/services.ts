import type { Services } from '../state/session/services.ts';
import type { WindowRows } from './windowRows.worker.ts';

/** The services of a feature that reads or sends rows. */
export interface ViewServices extends Services {
  readonly rows: WindowRows;
}
