import type { Api } from '../../kube/api/api.ts';
import { METADATA_LIST } from '../../kube/api/list.ts';
import { allItems, typedClients } from '../../kube/api/typedClients.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import { parseOrdinal } from '../../state/objects/names.ts';
import type { Meta } from '../../state/objects/objects.ts';
import { trimPod } from '../../state/objects/trim.ts';
import { trimMeta } from '../../state/objects/trimMeta.ts';
import type { AffectedPods, TerminatingClaims } from './protocol.ts';

/**
 * Finds the claims that are being deleted while the affected pods use them. Such a claim disappears with its last pod.
 * If the server rejects a request, the result says so. @throws UserError if the server can't be reached
 */
export async function terminatingClaims(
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
