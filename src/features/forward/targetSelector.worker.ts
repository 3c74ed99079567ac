import * as l10n from '@vscode/l10n';
import { cancelled, UserError } from '../../base/errors.ts';
import type { Clock } from '../../base/timers.ts';
import { onAbort, until } from '../../base/waiting.ts';
import type { TargetPod, MemberWatch, PresentPod } from './types.ts';

/** Selects the pod for new connections, or waits until there is one. */
export class TargetSelector {
  readonly #watch: MemberWatch;
  readonly #clock: Clock;
  /** UID of the last pod that accepted connections. */
  #accepted: string | undefined;

  constructor(watch: MemberWatch, clock: Clock) {
    this.#watch = watch;
    this.#clock = clock;
    this.note();
  }

  /** Records which pod accepts connections. Call this first whenever the pod changes. */
  note(): void {
    this.#accepted = this.servable?.uid ?? this.#accepted;
  }

  /** The pod to connect to, if there is one. */
  get servable(): PresentPod | undefined {
    const targetPod = this.#watch.targetPod;
    switch (targetPod.type) {
      case 'absent':
        return undefined;
      case 'ready':
        return targetPod;
      case 'unready':
        // Connect to the original pod even if it isn't ready, because the resulting error is useful. Give a
        // successor time to become ready.
        return this.#accepted === undefined || this.#accepted === targetPod.uid ? targetPod : undefined;
    }
  }

  /** Why no pod accepts connections. */
  get why(): string {
    const targetPod: TargetPod = this.#watch.targetPod;
    return targetPod.type === 'ready' ? '' : targetPod.why;
  }

  /** UID of the current pod, even if it doesn't accept connections. */
  get present(): string | undefined {
    const targetPod = this.#watch.targetPod;
    return targetPod.type === 'absent' ? undefined : targetPod.uid;
  }

  /** Returns whether existing connections to this pod should stay open. */
  keeps(uid: string): boolean {
    return uid === this.present || this.#watch.targetPod.leaving?.includes(uid) === true;
  }

  /** Waits for a pod that accepts connections. Rejects with `timeout` at `deadline` (ms on the clock). */
  async wait(deadline: number, signal: AbortSignal): Promise<PresentPod> {
    const waiting = new AbortController();
    const subscription = onAbort(signal, () => waiting.abort(cancelled()));
    const timer = this.#clock.after(Math.max(0, deadline - this.#clock.now()), () =>
      waiting.abort(
        new UserError({
          code: 'timeout',
          message: l10n.t('Connection timed out: {0}', this.why),
          remedy: l10n.t('Connect again when the pod is ready.'),
        }),
      ),
    );
    const check = (): PresentPod | undefined => {
      this.note();
      return this.servable;
    };
    try {
      return await until(this.#watch.onDidChange, check, waiting.signal);
    } finally {
      timer.dispose();
      subscription.dispose();
    }
  }
}
