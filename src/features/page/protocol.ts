import { notification } from '../../rpc/messages.ts';
import type { PageQuery, PageUpdate } from './page.ts';

/** Main to worker: the pages that are visible. */
export const pagesShown = notification<{ readonly queries: readonly PageQuery[] }>('pages/shown');

export const pageChanged = notification<PageUpdate>('pages/changed');
