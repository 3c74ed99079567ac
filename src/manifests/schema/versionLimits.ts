import { memo } from '../../base/memo.ts';
import { fieldsOf, typeNames } from './fields.ts';
import gates from './gates.json' with { type: 'json' };
import { textIn } from './given.ts';
import { groupByType, type Typed, type TypedObject } from './typed.ts';
import { newestVersion, type Version } from './versions.ts';

/**
 * The reason why a version lacks a field: added later, removed, or behind a disabled feature gate. The API
 * server ignores a field with a `gate`, and rejects one with a `requiredGate`.
 */
export type VersionLimit =
  | { readonly since: Version }
  | { readonly removed: Version }
  | { readonly gate: string }
  | { readonly requiredGate: string };

/** A field that is set in an object, but doesn't exist in the target version. */
export interface UnavailableField {
  readonly owner: Typed;
  readonly field: string;
  readonly versionLimit: VersionLimit;
}

type VersionLimits = ReadonlyMap<string, ReadonlyMap<string, VersionLimit>>;

const computed = new Map<Version, VersionLimits>();

function cachedLimits(version: Version): VersionLimits {
  return memo(computed, version, () => computeLimits(version));
}

export function findVersionLimit(type: string, field: string, version: Version): VersionLimit | undefined {
  return cachedLimits(version).get(type)?.get(field);
}

function computeLimits(version: Version): VersionLimits {
  const all = new Map<string, ReadonlyMap<string, VersionLimit>>();
  const gated: Readonly<Record<string, { readonly gate: string; readonly on?: Version }>> = gates;
  for (const type of typeNames) {
    const own = new Map<string, VersionLimit>();
    for (const { name, since = 0, until = Infinity } of fieldsOf(type)?.values() ?? []) {
      // An unknown version may have turned on any gate.
      const { gate, on = newestVersion + 1 } = gated[`${type}.${name}`] ?? {};
      if (since > version) own.set(name, { since });
      else if (until < version) own.set(name, { removed: until + 1 });
      else if (gate !== undefined && on > version) own.set(name, { gate });
    }
    if (own.size > 0) all.set(type, own);
  }
  return all;
}

/**
 * Returns whether Kubernetes 1.34 ignores a container's `restartPolicy`. The feature gate
 * ContainerRestartRules is off by default, so only init containers can set this field, and only to `Always`.
 */
function losesRestartPolicy({ field, node }: Typed): boolean {
  return field !== 'initContainers' || textIn(node, 'restartPolicy') !== 'Always';
}

/** Without its gate, `podNetwork` is ignored only if it is `Default`, so that no pod loses its isolation. */
function limitFor({ node }: Typed, field: string, limit: VersionLimit): VersionLimit {
  const isRejected = field === 'podNetwork' && !['', 'Default'].includes(textIn(node, field) ?? '');
  return isRejected && 'gate' in limit ? { requiredGate: limit.gate } : limit;
}

export function unavailableFields({ byType }: TypedObject, version: Version): readonly UnavailableField[] {
  const missing: UnavailableField[] = [];
  if (version === 34) {
    for (const owner of byType.get('Container') ?? []) {
      if (owner.node.byKey.has('restartPolicy') && losesRestartPolicy(owner))
        missing.push({ owner, field: 'restartPolicy', versionLimit: { gate: 'ContainerRestartRules' } });
    }
  }
  for (const [type, limits] of cachedLimits(version)) {
    for (const owner of byType.get(type) ?? []) {
      for (const [field, versionLimit] of limits)
        if (owner.node.byKey.has(field))
          missing.push({ owner, field, versionLimit: limitFor(owner, field, versionLimit) });
    }
  }
  return missing;
}

/** Returns the parts that the API server validates, without ignored fields and unsupported contents. */
export function validatedParts(parts: TypedObject, missing: readonly UnavailableField[]): TypedObject {
  const copies = new Map<Typed, Typed>();
  for (const part of parts.all) {
    const owner = part.owner && copies.get(part.owner);
    const isBelow = missing.some((entry) => entry.owner === part.owner && entry.field === part.field);
    if (isBelow || (part.owner && !owner)) continue;
    const ignored = missing
      .filter((entry) => entry.owner === part && 'gate' in entry.versionLimit)
      .map(({ field }) => field);
    // Drop the whole volume if the API server ignores its source.
    if (part.type === 'Volume' && ignored.length > 0) continue;
    const { node } = part;
    const byKey = new Map([...node.byKey].filter(([key]) => !ignored.includes(key)));
    copies.set(part, { ...part, owner, node: ignored.length === 0 ? node : { ...node, byKey } });
  }
  return groupByType([...copies.values()]);
}
