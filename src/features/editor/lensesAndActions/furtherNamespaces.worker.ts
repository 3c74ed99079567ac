import { hasCode, UserError } from '../../../base/errors.ts';
import { memo } from '../../../base/memo.ts';
import type { Clock } from '../../../base/timers.ts';
import type { SetKind } from '../../../state/objects/refs.ts';
import { objectNames } from '../../../state/session/lookupRequests.ts';
import type { Session } from '../../../state/session/session.ts';

/** The pause (ms) before a namespace that is missing is looked for again. */
const RETRY_INTERVAL = 10_000;

type Access =
  | { readonly type: 'checking' | 'readable' | 'denied' }
  /** `retryAt` is in ms since 1970. */
  | { readonly type: 'missing'; readonly retryAt: number };

interface Deps {
  readonly clock: Clock;
  /** Asks for another call of `isReadable` at a time in ms since 1970. */
  readonly expectChange: (at: number) => void;
}

/**
 * Decides whether the namespace of a manifest can be watched although the user hasn't selected it. Its name
 * comes from a file, so a request has it only after the cluster has listed it.
 */
export class FurtherNamespaces {
  readonly #deps: Deps;
  readonly #access = new WeakMap<Session, Map<string, Access>>();

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Returns what is known, and asks the server in the background if the session is connected. */
  isReadable(session: Session, namespace: string, kind: SetKind): boolean {
    const { clock, expectChange } = this.#deps;
    const known = memo(this.#access, session, () => new Map());
    const access = known.get(namespace);
    if (access && access.type !== 'missing') return access.type === 'readable';
    if (access && clock.date() < access.retryAt) expectChange(access.retryAt);
    else if (session.state.watch.type === 'live') {
      known.set(namespace, { type: 'checking' });
      void this.#check(session, namespace, kind).then((result) => {
        known.set(namespace, result);
        expectChange(clock.date());
      });
    }
    return false;
  }

  async #check({ client }: Session, namespace: string, kind: SetKind): Promise<Access> {
    try {
      const { items } = await objectNames(client, { apiVersion: 'v1', kind: 'Namespace' }, undefined);
      if (items.includes(namespace)) {
        await objectNames(client, { apiVersion: 'apps/v1', kind }, namespace);
        return { type: 'readable' };
      }
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      if (hasCode(error, 'forbidden')) return { type: 'denied' };
    }
    return { type: 'missing', retryAt: this.#deps.clock.date() + RETRY_INTERVAL };
  }
}
