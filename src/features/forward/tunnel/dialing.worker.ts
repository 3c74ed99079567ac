import * as l10n from '@vscode/l10n';
import { UserError } from '../../../base/errors.ts';
import type { Clock } from '../../../base/timers.ts';
import type { Carrier } from './carrier.worker.ts';

/**
 * Tries once to connect to a pod's port. Gives up after `limit` ms or when `signal` aborts.
 * If the connection succeeds too late, it is closed.
 */
export function dialOnce(
  dial: (signal: AbortSignal) => Promise<Carrier>,
  options: { readonly clock: Clock; readonly limit: number; readonly signal: AbortSignal },
): Promise<Carrier> {
  const { clock, limit, signal } = options;
  const attempt = new AbortController();
  return new Promise((resolve, reject) => {
    const giveUp = (reason: Error): void => {
      stop();
      attempt.abort(reason);
      reject(reason);
    };
    const onAbort = (): void => giveUp(signal.reason as Error);
    const timer = clock.after(limit, () =>
      giveUp(
        new UserError({
          code: 'timeout',
          message: l10n.t('No response from the API server'),
          remedy: l10n.t('Check the connection to the cluster.'),
        }),
      ),
    );
    const stop = (): void => {
      timer.dispose();
      signal.removeEventListener('abort', onAbort);
    };
    if (signal.aborted) return onAbort();
    signal.addEventListener('abort', onAbort, { once: true });
    dial(attempt.signal).then(
      (carrier) => {
        stop();
        if (attempt.signal.aborted) carrier.terminate();
        else resolve(carrier);
      },
      (error: Error) => {
        stop();
        reject(error);
      },
    );
  });
}

/**
 * Returns whether another attempt may succeed soon. The watch and the kubelet may briefly disagree about a re-created pod, or the API
 * server may be unavailable. A `server` error (a 5xx from the API server or the kubelet) is retried only a few times.
 */
export function worthRetrying(error: unknown, tries: number): boolean {
  if (!(error instanceof UserError)) return false;
  switch (error.code) {
    case 'not-found':
    case 'gone':
    case 'unreachable':
    case 'timeout':
      return true;
    case 'server':
      return tries < 5;
    default:
      return false;
  }
}
