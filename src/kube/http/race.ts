import type { Socket } from 'node:net';
import { cancelled } from '../../base/errors.ts';
import { onAbort } from '../../base/waiting.ts';

/** Opens a socket, or rejects as soon as the signal aborts. */
type Connect = (signal: AbortSignal) => Promise<Socket>;

interface RaceOptions {
  /** The time (ms) after which the next attempt starts beside the earlier ones. */
  readonly pause: number;
  /** Whether a failure ends the race. Otherwise, it starts the next attempt at once. */
  readonly isFailureFinal: boolean;
  readonly signal: AbortSignal;
}

/**
 * Returns the socket of the first attempt that connects, and cancels the others (RFC 8305). Rejects with the
 * first error, or with the signal's reason.
 */
export function race(attempts: readonly Connect[], options: RaceOptions): Promise<Socket> {
  const { promise, resolve, reject } = Promise.withResolvers<Socket>();
  const waiting = [...attempts];
  const errors: unknown[] = [];
  const over = new AbortController();
  let timer: NodeJS.Timeout | undefined;

  const end = (): void => {
    clearTimeout(timer);
    over.abort(cancelled());
  };
  const onConnected = (socket: Socket): void => {
    if (over.signal.aborted) return void socket.destroy();
    resolve(socket);
    end();
  };
  const onFailed = (error: unknown): void => {
    errors.push(error);
    if (!options.isFailureFinal && errors.length < attempts.length) return startNext();
    reject(errors[0]);
    end();
  };
  const startNext = (): void => {
    const attempt = over.signal.aborted ? undefined : waiting.shift();
    if (!attempt) return;
    clearTimeout(timer);
    timer = setTimeout(startNext, options.pause);
    attempt(over.signal).then(onConnected, onFailed);
  };

  const subscription = onAbort(options.signal, (reason) => {
    reject(reason);
    end();
  });
  startNext();
  return promise.finally(() => subscription.dispose());
}
