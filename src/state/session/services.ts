import type { DisposableStore } from '../../base/disposable.ts';
import type { Log } from '../../base/log.ts';
import type { Clock } from '../../base/timers.ts';
import type { RequestRouter } from '../../rpc/requestRouter.ts';
import type { Sessions } from './sessions.ts';

/** The parts of the worker with which a feature serves its requests. */
export interface Services {
  readonly router: RequestRouter;
  readonly sessions: Sessions;
  readonly clock: Clock;
  readonly log: Log;
  /** Disposed when the worker ends. */
  readonly disposables: DisposableStore;
}
