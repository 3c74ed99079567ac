import * as l10n from '@vscode/l10n';
import { toDisposable, type Disposable } from '../../base/disposable.ts';
import { Emitter, type Event } from '../../base/emitter.ts';
import type { Occupant, MemberWatch } from '../forward/types.ts';
import type { Session } from '../../state/session/session.ts';

/**
 * Watches a port forward's pod, even across a change of session, as long as the target stays the same.
 * `session` returns undefined if the context now has a different target.
 * `occupantAt` returns undefined while the pods are being listed again. The last known pod is used in the meantime.
 */
export function watchMember(
  session: () => Session | undefined,
  replaced: Event<void>,
  occupantAt: (session: Session | undefined) => Occupant | undefined,
): MemberWatch {
  const changed = new Emitter<Occupant>();
  let bound: Session | undefined;
  let subscriptions: readonly Disposable[] = [];
  const unbind = (): void => subscriptions.forEach((subscription) => subscription.dispose());
  const bind = (): Session | undefined => {
    const now = session();
    if (now === bound) return now;
    unbind();
    bound = now;
    subscriptions = now ? [now.store.onDidChange(look), now.onDidChange(look)] : [];
    return now;
  };
  const look = (): void => {
    const next = occupantAt(bind()) ?? occupant;
    const text = JSON.stringify(next);
    if (text === seen) return;
    seen = text;
    occupant = next;
    changed.fire(next);
  };
  let occupant = occupantAt(bind()) ?? { is: 'absent', why: l10n.t('the pods are still loading') };
  let seen = JSON.stringify(occupant);
  const following = replaced(look);
  const end = toDisposable(() => {
    following.dispose();
    unbind();
    changed.dispose();
  });
  return {
    get occupant() {
      return occupant;
    },
    onDidChange: changed.event,
    dispose: () => end.dispose(),
  };
}
