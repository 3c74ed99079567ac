import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import type { TargetRef } from '../objects/refs.ts';
import type { Session } from './session.ts';

/** The target that was shown to the user. If `targetId` is unknown, `server` identifies the cluster. */
export interface Wanted extends TargetRef {
  readonly server?: string;
}

/**
 * Returns the session if it belongs to the wanted server and user.
 * @throws UserError (`conflict`) if it doesn't
 */
export function sameTarget(session: Session, { context, targetId, server }: Wanted): Session {
  const { store, client } = session;
  const same =
    targetId === undefined ? (server ?? client.server) === client.server : targetId === store.targetId;
  if (same && context === store.context) return session;
  throw targetChanged(context);
}

export function targetChanged(context: string): UserError {
  return new UserError({
    code: 'conflict',
    message: l10n.t('Context {0} now points to another server or user.', context),
    remedy: l10n.t('Nothing was changed. Check the context and try again.'),
  });
}
