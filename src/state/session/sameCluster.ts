import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import type { ClusterRef } from '../objects/refs.ts';
import type { Session } from './session.ts';

/** The target that was shown to the user. If `clusterId` is unknown, `server` identifies the cluster. */
export interface Wanted extends ClusterRef {
  readonly server?: string;
}

/**
 * Returns the session if it belongs to the wanted server and user.
 * @throws UserError (`conflict`) if it doesn't
 */
export function sameCluster(session: Session, { context, clusterId, server }: Wanted): Session {
  const { store, client } = session;
  const same =
    clusterId === undefined ? (server ?? client.server) === client.server : clusterId === store.clusterId;
  if (same && context === store.context) return session;
  throw clusterChanged(context);
}

export function clusterChanged(context: string): UserError {
  return new UserError({
    code: 'conflict',
    message: l10n.t('Context {0} now points to another server or user.', context),
    remedy: l10n.t('Nothing was changed. Check the context and try again.'),
  });
}
