import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { ExpiringCache } from '../../base/cache.ts';
import { abortable } from '../../base/waiting.ts';
import { readOnlyError, type Api } from '../../kube/api/api.ts';
import { accessReview, allItems, typedClients } from '../../kube/api/typedClients.ts';
import type { Permission } from '../../kube/api/types.ts';
import { matchesContext } from '../../state/objects/contexts.ts';
import type { Session } from '../../state/session/session.ts';
import type { Services } from '../../state/session/services.ts';
import { planRequests, type AffectedPods, type TerminatingClaims } from './protocol.ts';
import { readSetSpec } from './sets.worker.ts';
import { METADATA_LIST } from '../../kube/api/list.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import { parseOrdinal } from '../../state/objects/names.ts';
import type { Meta } from '../../state/objects/objects.ts';
import { trimPod, trimMeta } from '../../state/objects/trim.ts';

/** How long (ms) the result of a permission check is cached. */
const CACHE_MS = 60_000;

/** Serves what a command needs before it shows its dialog: a set's spec, its terminating claims, and whether the operation can be offered. */
export function servePlan({ router, sessions }: Services): void {
  const reviews = new ExpiringCache(CACHE_MS);
  const isAllowed = async ({ client }: Session, need: Permission, signal: AbortSignal): Promise<boolean> =>
    (
      await abortable(
        reviews.get(client, JSON.stringify(need), () => accessReview(client, need)),
        signal,
      )
    ).allowed;
  router.on(planRequests.setSpec, async ({ set }, signal) =>
    readSetSpec((await sessions.of(set)).client, set, signal),
  );
  router.on(planRequests.terminatingClaims, async ({ target, pods }, signal) =>
    terminatingClaims((await sessions.of(target)).client, pods, signal),
  );
  router.on(planRequests.checkChange, async ({ target, needs }, signal) => {
    const session = await sessions.of(target);
    const { context } = session.target;
    if (sessions.isReadOnly(context)) throw readOnlyError(context.name);
    const allowed = await Promise.all(needs.map((need) => isAllowed(session, need, signal)));
    const denied = new Set(needs.filter((_, i) => !allowed[i]).map(permissionText));
    if (denied.size > 0) {
      throw new UserError({
        code: 'forbidden',
        reason: 'Forbidden',
        message: l10n.t("You don't have permission to {0}.", [...denied].join(', ')),
        remedy: l10n.t('Ask your cluster administrator for a role that allows this.'),
      });
    }
    return matchesContext(sessions.settings.protectedContexts ?? [], context);
  });
}

function permissionText({ verb, resource, subresource, namespace }: Permission): string {
  const what = subresource === undefined ? resource : `${resource}/${subresource}`;
  return namespace === undefined
    ? `${verb} ${what}`
    : l10n.t('{0} {1} in namespace {2}', verb, what, namespace);
}

/**
 * Finds the claims that are being deleted while the affected pods use them. Such a claim disappears with its last pod.
 * If the server rejects a request, the result says so. @throws UserError if the server can't be reached
 */
async function terminatingClaims(
  client: Api,
  affected: readonly AffectedPods[],
  signal: AbortSignal,
): Promise<TerminatingClaims> {
  const namespaces = [...new Set(affected.map(({ namespace }) => namespace))];
  const { core } = await typedClients(client, { signal });
  const { core: onlyMetadata } = await typedClients(client, { signal, accept: METADATA_LIST });
  const found = await Promise.all(
    namespaces.map(async (namespace): Promise<TerminatingClaims> => {
      const deleted = await allItems(
        (page) => onlyMetadata.listNamespacedPersistentVolumeClaim({ namespace, ...page }),
        ({ metadata }) => Boolean(metadata?.deletionTimestamp),
      ).catch(rejection);
      if (!(deleted instanceof ApiError) && deleted.length === 0) return { names: [] };
      const used = await allItems(
        (page) => core.listNamespacedPod({ namespace, ...page }),
        (pod) => affected.some((one) => includes(one, trimMeta(pod.metadata, []))),
      ).catch(rejection);
      if (used instanceof ApiError) return { names: [], error: used.message };
      const mounted = new Set(used.flatMap((pod) => trimPod(pod).claims));
      if (deleted instanceof ApiError)
        return { names: [], ...(mounted.size > 0 ? { error: deleted.message } : {}) };
      const names = deleted.map(({ metadata }) => metadata?.name ?? '').filter((name) => mounted.has(name));
      return { names: namespaces.length > 1 ? names.map((name) => `${namespace}/${name}`) : names };
    }),
  );
  return { ...found.find(({ error }) => error !== undefined), names: found.flatMap(({ names }) => names) };
}

function rejection(error: unknown): ApiError {
  if (error instanceof ApiError) return error;
  throw error;
}

function includes(
  { kind, namespace, name, lowest = 0, highest = Infinity }: AffectedPods,
  meta: Meta,
): boolean {
  if (meta.namespace !== namespace) return false;
  if (kind === undefined) return meta.name === name;
  if (meta.owner?.kind !== kind || meta.owner.name !== name) return false;
  const ordinal = kind === 'StatefulSet' ? parseOrdinal(name, meta.name) : undefined;
  return ordinal === undefined || (ordinal >= lowest && ordinal <= highest);
}
