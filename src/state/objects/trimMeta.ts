/* eslint complexity: off -- every default counts as a branch; there is no other logic here. */
import type { V1ObjectMeta } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';
import { intern, internValue } from './intern.ts';
import type { Meta } from './objects.ts';

/** An object that is being built. For pods, optional fields are assigned, because spreading is several times slower. */
export type Writable<T> = { -readonly [K in keyof T]: T[K] };

/** Returns ms since 1970, or undefined if the value isn't a valid time. Times from protobuf lists are already in ms. */
export function time(value: string | number | Date | undefined): number | undefined {
  if (!value) return undefined;
  const ms = typeof value === 'string' ? Date.parse(value) : Number(value);
  return Number.isNaN(ms) ? undefined : ms;
}

/** Keeps all labels, or only those in `keep`. */
export function trimMeta(raw: Json<V1ObjectMeta> | undefined, keep?: readonly string[]): Meta {
  const owner = raw?.ownerReferences?.find((reference) => reference.controller);
  const ended = time(raw?.deletionTimestamp);
  const meta: Writable<Meta> = {
    uid: raw?.uid ?? '',
    name: raw?.name ?? '',
    namespace: intern(raw?.namespace ?? ''),
    resourceVersion: raw?.resourceVersion ?? '',
    created: time(raw?.creationTimestamp) ?? 0,
    labels: trimLabels(raw?.labels, keep),
    owner: owner && internValue({ kind: owner.kind ?? '', name: owner.name ?? '', uid: owner.uid ?? '' }),
  };
  // deletionTimestamp is the end of the grace period.
  if (ended !== undefined) meta.deleting = ended - (raw?.deletionGracePeriodSeconds ?? 0) * 1000;
  return meta;
}

const NO_LABELS: Readonly<Record<string, string>> = Object.freeze({});

function trimLabels(
  raw: Readonly<Record<string, string | undefined>> | undefined,
  keep: readonly string[] | undefined,
): Readonly<Record<string, string>> {
  if (!raw) return NO_LABELS;
  const labels: Record<string, string> = {};
  for (const key of keep ?? Object.keys(raw)) {
    const value = raw[key];
    if (value !== undefined) labels[key] = value;
  }
  return internValue(labels);
}
