import { notification, request } from '../../rpc/messages.ts';
import type { PageQuery, PageUpdate, Subject } from './page.ts';

/** Main to worker: the pages that are visible. */
export const pagesShown = notification<{ readonly queries: readonly PageQuery[] }>('pages/shown');

export const pageChanged = notification<PageUpdate>('pages/changed');

/** A set or node. `selected` is the `id` of the member whose cause comes first. */
export interface ProblemLocation {
  readonly subject: Subject;
  readonly selected?: string | undefined;
}

/** A text that the user takes elsewhere. */
interface HelpText {
  readonly text: string;
  /** True if the values of the pods' Secrets couldn't all be masked. */
  readonly mayHaveSecrets: boolean;
}

export const pageRequests = {
  /** Returns the diagnosis as Markdown. */
  diagnosis: request<ProblemLocation, HelpText>('pages/diagnosis'),
  /** Returns a query for the first cause, without names, addresses and IDs from the cluster. */
  searchQuery: request<ProblemLocation, HelpText>('pages/searchQuery'),
};
