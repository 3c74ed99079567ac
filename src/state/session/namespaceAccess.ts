import { logText, UserError } from '../../base/errors.ts';
import type { Log } from '../../base/log.ts';
import { impatient } from '../../kube/api/failedReads.ts';
import { accessReview } from '../../kube/api/typedClients.ts';
import type { ContextInfo } from '../../kube/auth/types.ts';
import { type NamespaceAccess, selectedNamespaces } from '../protocol.ts';
import type { Sessions } from './sessions.ts';

/** Finds out where the user can put new objects. Leaves out what couldn't be read. */
export async function namespaceAccess(
  sessions: Sessions,
  log: Log,
  signal: AbortSignal,
): Promise<NamespaceAccess> {
  const unknown = (error: unknown): undefined => {
    if (!(error instanceof UserError)) throw error;
    log('debug', `Lookup of the user's namespaces failed: ${logText(error)}`);
    return undefined;
  };
  const [context, mayCreate] = await Promise.all([
    selectedContext(sessions).catch(unknown),
    mayCreateNamespaces(sessions, signal).catch(unknown),
  ]);
  const { name = sessions.settings.context, namespace = 'default' } = context ?? {};
  const preferred =
    selectedNamespaces(sessions.settings, name) ?? (namespace === 'default' ? [] : [namespace]);
  return { preferred, ...(mayCreate !== undefined && { mayCreate }) };
}

async function selectedContext(sessions: Sessions): Promise<ContextInfo | undefined> {
  if (sessions.current) return sessions.current.target.context;
  return (await sessions.contexts()).find(({ isSelected }) => isSelected);
}

async function mayCreateNamespaces({ current }: Sessions, signal: AbortSignal): Promise<boolean | undefined> {
  const state = current?.state.watch.type;
  if (!current || (state !== 'live' && state !== 'denied')) return undefined;
  const permission = { verb: 'create', group: '', resource: 'namespaces' };
  return (await accessReview(impatient(current.client), permission, signal)).allowed;
}
