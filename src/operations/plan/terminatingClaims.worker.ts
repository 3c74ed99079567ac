import type { Api } from '../../kube/api/api.ts';
import { listAll, METADATA_LIST, type RawObject } from '../../kube/api/list.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import { parseOrdinal } from '../../state/objects/names.ts';
import type { Pod } from '../../state/objects/objects.ts';
import { trimPod } from '../../state/objects/trim.ts';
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
  const found = await Promise.all(
    namespaces.map(async (namespace): Promise<TerminatingClaims> => {
      const list = <T>(plural: string, trim: (raw: RawObject) => T | undefined, accept?: string) =>
        listAll<T>({
          client,
          path: `/api/v1/namespaces/${encodeURIComponent(namespace)}/${plural}`,
          trim: (raw) => trim(raw as RawObject),
          signal,
          ...(accept ? { accept } : {}),
        }).then(({ objects }) => objects, rejection);
      const deleted = await list('persistentvolumeclaims', nameIfDeleted, METADATA_LIST);
      if (!(deleted instanceof ApiError) && deleted.length === 0) return { names: [] };
      const used = await list('pods', (raw) => {
        const pod = trimPod(raw);
        return affected.some((one) => includes(one, pod)) ? pod.claims : undefined;
      });
      if (used instanceof ApiError) return { names: [], error: used.message };
      const mounted = new Set(used.flat());
      if (deleted instanceof ApiError)
        return { names: [], ...(mounted.size > 0 ? { error: deleted.message } : {}) };
      const names = deleted.filter((name) => mounted.has(name));
      return { names: namespaces.length > 1 ? names.map((name) => `${namespace}/${name}`) : names };
    }),
  );
  return { ...found.find(({ error }) => error !== undefined), names: found.flatMap(({ names }) => names) };
}

function rejection(error: unknown): ApiError {
  if (error instanceof ApiError) return error;
  throw error;
}

function nameIfDeleted({ metadata }: RawObject): string | undefined {
  return metadata?.['deletionTimestamp'] ? metadata.name : undefined;
}

function includes(
  { kind, namespace, name, lowest = 0, highest = Infinity }: AffectedPods,
  { meta }: Pod,
): boolean {
  if (meta.namespace !== namespace) return false;
  if (kind === undefined) return meta.name === name;
  if (meta.owner?.kind !== kind || meta.owner.name !== name) return false;
  const ordinal = kind === 'StatefulSet' ? parseOrdinal(name, meta.name) : undefined;
  return ordinal === undefined || (ordinal >= lowest && ordinal <= highest);
}
