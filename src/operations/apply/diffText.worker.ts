import { dump } from 'js-yaml';
import type { RawObject } from '../../kube/api/types.ts';

/** Masks a secret value. Within one comparison, equal values get the same mask. */
export type Mask = (value: string, encoding: 'base64' | 'utf8') => string;

/** Server-managed fields. They change with every write, and manifests don't set them. */
const SERVER_MANAGED = [
  'managedFields',
  'resourceVersion',
  'uid',
  'selfLink',
  'generation',
  'creationTimestamp',
] as const;

/** This annotation contains a copy of the whole object, including a Secret's values. */
const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** Formats an object as YAML for a comparison. Omits the status and server-managed fields, and masks Secret values. */
export function diffText(object: RawObject, mask: Mask): string {
  const { apiVersion, kind, metadata, status: _status, ...rest } = object;
  const shown = { apiVersion, kind, metadata: cleanMetadata(metadata ?? {}), ...rest };
  return dump(kind === 'Secret' ? masked(shown, mask) : shown, { lineWidth: -1, noRefs: true });
}

function cleanMetadata(metadata: NonNullable<RawObject['metadata']>): object {
  const meta: Record<string, unknown> = { ...metadata };
  for (const field of SERVER_MANAGED) delete meta[field];
  const { [LAST_APPLIED]: _last, ...annotations } = (meta['annotations'] ?? {}) as Record<string, unknown>;
  delete meta['annotations'];
  return Object.keys(annotations).length > 0 ? { ...meta, annotations } : meta;
}

function masked(secret: Record<string, unknown>, mask: Mask): Record<string, unknown> {
  const values = (map: unknown, encoding: 'base64' | 'utf8'): object =>
    Object.fromEntries(
      Object.entries(map ?? {}).map(([key, value]) => [key, mask(String(value ?? ''), encoding)]),
    );
  const { data, stringData, ...rest } = secret;
  return {
    ...rest,
    ...(data === undefined ? {} : { data: values(data, 'base64') }),
    ...(stringData === undefined ? {} : { stringData: values(stringData, 'utf8') }),
  };
}
