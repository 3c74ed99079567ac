import type { Request } from './protocol.ts';

export type Handler<P, R> = (params: P, signal: AbortSignal) => Promise<R> | R;

/** Registers request handlers. Errors are returned as data, and bugs are also logged with their stack. */
export interface RequestRouter {
  on<P, R>(type: Request<P, R>, handler: Handler<P, R>): void;
}
