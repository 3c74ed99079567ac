import { request } from '../../rpc/messages.ts';
import type { LogPart, LogView, OpenLog } from './logs.ts';

export const logRequests = {
  /** Follows the logs of pods and their successors until the stream is closed. */
  openLog: request<OpenLog, void>('log/open'),
  /** Returns a text that changes whenever the pods get another previous container. Null if unknown. */
  lastExits: request<Pick<OpenLog, 'of' | 'origin'>, string | null>('log/lastExits'),
  /** A view that pauses the log stops at the offset `end`, or else at the latest line. */
  viewLog: request<{ id: string; view: LogView; end?: number }, void>('log/view'),
  /** Writes all lines that match the log's filter to a file. */
  saveLog: request<{ id: string; path: string }, void>('log/save'),
  closeLog: request<{ id: string }, void>('log/close'),
};

/** Worker to main: the next lines of a log. The worker waits for the response before it sends more. */
export const logData = request<LogPart & { id: string }, void>('log/data');
