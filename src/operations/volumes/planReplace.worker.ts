import { isDeepStrictEqual } from 'node:util';
import type { V1PersistentVolumeClaim, V1StatefulSet, V1StatefulSetSpec } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { load, YAML11_SCHEMA } from 'js-yaml';
import { UserError } from '../../base/errors.ts';
import type { Json, ManifestObject } from '../../kube/api/types.ts';
import type { Client } from '../../kube/client.ts';
import { parseQuantity } from '../../manifests/schema/formats/quantity.ts';
import { FIELD_MANAGER } from '../apply/apply.worker.ts';
import type { ObjectChange } from '../plan/protocol.ts';
import { readDefinition } from '../plan/sets.worker.ts';
import { otherManagers, templateSizes } from './growVolumes.worker.ts';
import type { ReplacePlan } from './protocol.ts';

/** Immutable fields that can be changed by re-creating the StatefulSet, which then adopts the existing pods. */
const REPLACEABLE = ['serviceName', 'podManagementPolicy', 'volumeClaimTemplates'] as const;

/**
 * Plans to re-create a StatefulSet because a manifest changes immutable fields. Returns undefined if this wouldn't help.
 * @throws UserError if the selector changes, because it may not match the existing pods
 */
export async function planReplace(
  client: Client,
  { kind, apiVersion, namespace, name, text }: ManifestObject & { readonly namespace: string },
  signal?: AbortSignal,
): Promise<ReplacePlan | undefined> {
  if (kind !== 'StatefulSet' || !apiVersion.startsWith('apps/')) return undefined;
  const ref = { kind, context: client.target.context.name, namespace, name, uid: '' } as const;
  const live = await readDefinition(client, ref, signal);
  const written = load(text, { schema: YAML11_SCHEMA, json: true }) as Json<V1StatefulSet>;
  if (!live) return undefined;
  const [old, next] = [live.spec ?? {}, written.spec ?? {}];
  if (next.selector !== undefined && !isDeepStrictEqual(old.selector, next.selector)) {
    throw new UserError({
      code: 'invalid',
      message: l10n.t("The selector of StatefulSet {0} can't be changed.", name),
      remedy: l10n.t('Restore spec.selector in the manifest, or create a StatefulSet with another name.'),
    });
  }
  const [from, to] = [comparable(old), comparable(next)];
  const fields = REPLACEABLE.filter(
    (field) =>
      (next[field] !== undefined || isOnlyOurs(live, field)) && !isDeepStrictEqual(from[field], to[field]),
  );
  if (fields.length === 0) return undefined;
  const changed = Object.fromEntries(fields.map((field) => [field, next[field]]));
  return {
    set: { ...ref, uid: live.metadata?.uid ?? '' },
    manifest: JSON.stringify({ ...live, spec: { ...old, ...changed } }),
    fields,
    changes: fields.flatMap((path) =>
      path === 'volumeClaimTemplates'
        ? sizeChanges(live, written)
        : [{ is: 'field', path, from: String(from[path]), to: String(to[path]) }],
    ),
    managers: otherManagers(live),
  };
}

function sizeChanges(live: Json<V1StatefulSet>, written: Json<V1StatefulSet>): readonly ObjectChange[] {
  const sizes = (set: Json<V1StatefulSet>): ReadonlyMap<string, string> =>
    new Map(templateSizes(set).map(({ name, size }) => [name, size]));
  const [old, next] = [sizes(live), sizes(written)];
  return [...new Set([...old.keys(), ...next.keys()])].flatMap((name) => {
    const [from, to] = [old.get(name) ?? '', next.get(name) ?? ''];
    return parseQuantity(from) === parseQuantity(to)
      ? []
      : [{ is: 'field', path: `volumeClaimTemplates[${name}]`, from, to }];
  });
}

/** Server-side apply removes an omitted field only if no other manager owns it. */
function isOnlyOurs({ metadata }: Json<V1StatefulSet>, field: string): boolean {
  const owners = (metadata?.managedFields ?? []).filter(
    ({ fieldsV1 }) => `f:${field}` in ((fieldsV1 as { 'f:spec'?: object } | undefined)?.['f:spec'] ?? {}),
  );
  return owners.length === 1 && owners[0]?.manager === FIELD_MANAGER;
}

/** Returns the replaceable fields, with the server's defaults filled in. */
function comparable(spec: Json<V1StatefulSetSpec>): Record<(typeof REPLACEABLE)[number], unknown> {
  return {
    serviceName: spec.serviceName ?? '',
    podManagementPolicy: spec.podManagementPolicy ?? 'OrderedReady',
    volumeClaimTemplates: (spec.volumeClaimTemplates ?? []).map((one) => [
      one.metadata?.name,
      one.metadata?.labels ?? {},
      one.metadata?.annotations ?? {},
      { volumeMode: 'Filesystem', ...one.spec, resources: claimResources(one) },
    ]),
  };
}

/** Returns a claim's request and limit as numbers, for comparisons. Strings may differ: the server rewrites 1.5Gi as 1536Mi. */
export function claimResources({ spec }: Json<V1PersistentVolumeClaim>): unknown {
  const { requests, limits } = spec?.resources ?? {};
  return [requests, limits].map((amounts) => parseQuantity(String(amounts?.storage ?? 0)));
}
