import * as l10n from '@vscode/l10n';
import { UserError } from '../../../base/errors.ts';
import type { Clock } from '../../../base/timers.ts';
import { abortable, onAbort } from '../../../base/waiting.ts';
import type { Carrier } from './carrier.worker.ts';

/**
 * Tries once to connect to a pod's port. Gives up after `limit` ms or when `signal` aborts.
 * If the connection succeeds too late, it is closed.
 */
export async function dialOnce(
  dial: (signal: AbortSignal) => Promise<Carrier>,
  options: { readonly clock: Clock; readonly limit: number; readonly signal: AbortSignal },
): Promise<Carrier> {
  const { clock, limit, signal } = options;
  signal.throwIfAborted();
  const attempt = new AbortController();
  const subscription = onAbort(signal, (reason) => attempt.abort(reason));
  const timer = clock.after(limit, () =>
    attempt.abort(
      new UserError({
        code: 'timeout',
        message: l10n.t('No response from the API server'),
        remedy: l10n.t('Check the connection to the cluster.'),
      }),
    ),
  );
  try {
    const dialing = dial(attempt.signal).then((carrier) => {
      if (attempt.signal.aborted) carrier.terminate();
      return carrier;
    });
    return await abortable(dialing, attempt.signal);
  } finally {
    timer.dispose();
    subscription.dispose();
  }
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
