import * as l10n from '@vscode/l10n';
import { memo } from '../../../base/memo.ts';
import { objectNameFault } from '../../schema/formats/names.ts';
import { filledAt } from '../../schema/given.ts';
import { mayBeImmutable } from '../../schema/immutable.ts';
import { kinds } from '../../schema/kinds.ts';
import { resolveTypes } from '../../schema/typed.ts';
import { isClusterWide } from '../../workspace/occurrence.ts';
import { isCreated, isDefined, keysIn, type NamedObject, namedObjects } from '../../workspace/references.ts';
import { type Located, mayShareNamespace, type Scope } from '../../workspace/scope.ts';
import { insertDocumentBefore } from '../../yaml/edits.ts';
import { stepsWithin } from '../../yaml/locate.ts';
import { type JsonValue, scalarAt } from '../../yaml/nodes.ts';
import { changeIfKnown, changeTo, isTypo, nearest } from '../fixes.ts';
import { hasOneTypo, mayMean, neighbors } from '../objects/neighbors.ts';
import { isPartOfObject, namesInCluster, requiredObjects } from '../objects/references.ts';
import { headlessService, ownService, usesOfHost } from '../objects/services.ts';
import { serviceAccount } from '../programs/accounts.ts';
import {
  type Fix,
  type LintProblem,
  problemAt,
  relatedObject,
  type Rule,
  type RuleContext,
} from '../rule.ts';

export const keyMissing: Rule = {
  code: 'key-missing',
  severity: 'warning',
  basis: 'runtime',
  kinds: ['StatefulSet', 'DaemonSet', 'Deployment', 'Job', 'CronJob', 'Pod'],
  *check(context) {
    const sources = new Map<string, KeySource | false>();
    for (const named of requiredObjects(context)) {
      const { kind, name, namespace, keys: holders } = named;
      if (holders.length === 0) continue;
      const source = memo(sources, [kind, namespace, name].join(' '), () => findKeys(context, named));
      if (!source) continue;
      const { found, known, hasUnknownKeys } = source;
      for (const key of holders.map((map) => filledAt(map, 'key'))) {
        if (!key || known.has(key.value)) continue;
        const meant = nearest(key.value, known);
        const mayExist = hasUnknownKeys && meant === undefined;
        const message = mayExist
          ? l10n.t(
              'No key "{0}" in {1} "{2}" in these files. The one in the cluster may have it.',
              key.value,
              kind,
              name,
            )
          : l10n.t('No key "{0}" in {1} "{2}". Pods can\'t start without it.', key.value, kind, name);
        yield problemAt(key, message, {
          severity: mayExist ? 'hint' : 'warning',
          related: found.map((other) =>
            relatedObject(other, l10n.t('Available keys: {0}', [...known].slice(0, 10).join(', '))),
          ),
          fixes: () => changeIfKnown(key, meant),
        });
      }
    }
  },
};

interface KeySource {
  readonly found: readonly Located[];
  readonly known: ReadonlySet<string>;
  /** Whether the cluster has the object, but its keys can't be read. */
  readonly hasUnknownKeys: boolean;
}

/** Returns the keys of a ConfigMap or Secret, or false if they are unknown. */
function findKeys(context: RuleContext, named: NamedObject): KeySource | false {
  const { kind, name, namespace } = named;
  const found = context.scope.resolve(kind, namespace, name);
  const keys = found.map(({ object }) => keysIn(object));
  if (keys.includes(undefined)) return false;
  const inCluster = keysInCluster(context, named, found.length > 0);
  const known = new Set([...keys.flatMap((some) => some ?? []), ...(inCluster ?? [])]);
  if (known.size === 0) return false;
  // A distant object that has none of the keys probably belongs to another application.
  const isDistant = found.some((source) => !context.scope.isTogether(source));
  if (isDistant && !keysUsed(context, named).some((key) => nearest(key, known))) return false;
  const hasUnknownKeys = !inCluster && namesInCluster(context, named)?.items.includes(name) === true;
  return { found, known, hasUnknownKeys };
}

/** Returns the keys that an object has in the cluster, and keeps if its manifest is applied. */
function keysInCluster(
  { facts, scope }: RuleContext,
  named: NamedObject,
  hasManifest: boolean,
): readonly string[] | undefined {
  const { kind, name, namespace = facts?.namespace } = named;
  if (namespace === undefined || isCreated(scope, named)) return undefined;
  return facts?.keys?.(kind, namespace, name, hasManifest ? 'addedKeys' : 'keys');
}

export const referenceMissing: Rule = {
  code: 'reference-missing',
  severity: 'warning',
  basis: 'runtime',
  kinds: kinds.map(({ kind }) => kind),
  *check(context) {
    if (isPartOfObject(context)) return;
    const reported = new Set<string>();
    for (const named of requiredObjects(context)) {
      const { reference, kind, name, namespace } = named;
      const id = [kind, namespace, name].join(' ');
      if (reference.mayBeMissing || reported.has(id) || !isName(kind, name)) continue;
      if (isProvided(context, named)) continue;
      const live = namesInCluster(context, named);
      if (live?.items.includes(name)) continue;
      const meant = reference.breaks === 'names' ? ownService(context) : meantBy(context, named);
      if (!live?.complete && !meant && livesInCluster(named)) continue;
      reported.add(id);
      yield* missing(context, named, meant, live);
    }
  },
};

/** A Service in another folder doesn't count if the StatefulSet comes with its own. */
function isProvided(context: RuleContext, named: NamedObject): boolean {
  const { scope } = context;
  if (!isDefined(scope, named)) return false;
  if (named.reference.breaks !== 'names') return true;
  if (scope.named('Service', named.namespace, named.name).some((other) => scope.isTogether(other)))
    return true;
  const meant = ownService(context);
  return !meant || !scope.isTogether(meant);
}

/** Cluster-wide objects, and the Secrets of registries, TLS and drivers, are rarely in the files. */
function livesInCluster({ kind, reference }: NamedObject): boolean {
  return isClusterWide(kind) || (kind === 'Secret' && !reference.breaks);
}

function* missing(
  context: RuleContext,
  named: NamedObject,
  meant: Located | undefined,
  live: ReturnType<typeof namesInCluster>,
): Generator<LintProblem> {
  const { scope } = context;
  const { reference, kind, name, holder, field } = named;
  const others = scope.anywhere(kind, name);
  const astray = meant ? undefined : others.find((other) => scope.isTogether(other));
  const isNeeded = reference.breaks === 'names' && usesOfHost(scope, name).length > 0;
  // Without one of these signs, the object is probably created elsewhere, as Secrets should be. Only the
  // Service of a StatefulSet belongs beside it.
  const isLikely = live?.complete || meant || astray || isNeeded;
  if (!isLikely && reference.breaks !== 'names') return;
  const absent = live?.complete
    ? l10n.t('No {0} "{1}" in the cluster or in these files.', kind, name)
    : l10n.t('No {0} "{1}" in these files.', kind, name);
  const message = astray
    ? l10n.t('{0} "{1}" is in another namespace, "{2}".', kind, name, scope.namespaceOf(astray) ?? '')
    : absent;
  yield problemAt(scalarAt(holder, field) ?? holder, `${message} ${advice(named, meant)}`.trimEnd(), {
    severity: isLikely ? 'warning' : 'hint',
    inputs: [`${kind}:metadata.name`, `${kind}:metadata.namespace`],
    related: (meant ? [meant] : others).map((other) =>
      relatedObject(
        other,
        l10n.t(
          '{0} "{1}" in namespace {2}',
          kind,
          other.object.name ?? '',
          other.object.namespace ?? 'default',
        ),
      ),
    ),
    fixes: () => [...referenceFixes(context, named, meant, live ?? { items: [], complete: false })],
  });
}

/** Returns whether a name is valid and not a placeholder. Other rules report invalid names. */
function isName(kind: string, name: string): boolean {
  return !/[${}<>\s]/.test(name) && objectNameFault(kind)(name) === undefined;
}

function isInBinding({ object }: NamedObject): boolean {
  return object.kind === 'RoleBinding' || object.kind === 'ClusterRoleBinding';
}

/**
 * Another account or role has other permissions, so only the author may choose it. The exception is an
 * obvious typo in the account of a pod, which changes no binding.
 */
function mayPropose(named: NamedObject, other: string): boolean {
  return !isInBinding(named) && (named.kind !== 'ServiceAccount' || hasOneTypo(named.name, other));
}

function advice(named: NamedObject, meant: Located | undefined): string {
  const name = meant?.object.name;
  if (name !== undefined && mayPropose(named, name)) return l10n.t('Did you mean "{0}"?', name);
  switch (named.reference.breaks) {
    case 'pods':
      return l10n.t("Pods can't start without it.");
    case 'claims':
      return l10n.t('Claims stay pending without it.');
    case 'names':
      return l10n.t('Pods have no DNS names without it.');
    default:
      return '';
  }
}

/** Finds an object with a similar name that has the required keys. */
function meantBy(context: RuleContext, named: NamedObject): Located | undefined {
  return neighbors(context, named.kind).find((other) => {
    const { kind, name = '', namespace } = other.object;
    if (!mayMean(context, other, named.name, name) || !mayShareNamespace(namespace, named.namespace))
      return false;
    const keys = keysUsed(context, named);
    if (keys.some((key) => keysIn(other.object)?.includes(key) === false)) return false;
    const isUnused = !namesUsed(context.scope).has(`${kind} ${name} ${named.reference.breaks}`);
    if (isTypo(named.name, name, [name])) return isUnused || keys.length > 0;
    // Bindings often name the accounts and roles of charts, beside others with a similar name.
    return isUnused && !isInBinding(named) && !livesInCluster(named);
  });
}

const used = new WeakMap<Scope, ReadonlySet<string>>();

function namesUsed(scope: Scope): ReadonlySet<string> {
  return memo(used, scope, () => {
    const all = scope.together.flatMap(({ object }) => [
      ...namedObjects(object, (type) => resolveTypes(object).byType.get(type) ?? []),
    ]);
    // An account that only a binding names is still unused by pods.
    return new Set(all.map(({ kind, name, reference }) => `${kind} ${name} ${reference.breaks}`));
  });
}

function* referenceFixes(
  context: RuleContext,
  named: NamedObject,
  meant: Located | undefined,
  live: NonNullable<ReturnType<typeof namesInCluster>>,
): Generator<Fix> {
  const { kind, name, holder, field } = named;
  // Unless the cluster is known to lack the object, pods may be using it.
  const mayExist = !live.complete;
  const node = scalarAt(holder, field);
  const near = meant?.object.name ?? nearest(name, live.items);
  if (node && near !== undefined && mayPropose(named, near))
    yield { ...changeTo(node, near), caution: mayExist && !isImmutable(named) ? 'disturbs' : undefined };
  if (node && kind === 'StorageClass') {
    for (const other of live.items.slice(0, 8)) if (other !== near) yield changeTo(node, other);
  }
  const created = !meant && newObject(context, named);
  if (!created) return;
  yield {
    title: l10n.t('Create {0} "{1}"', kind, name),
    caution: mayExist ? 'replacesObject' : undefined,
    edits: insertDocumentBefore(context.text, context.document, created),
  };
}

/** The claim of an ephemeral volume has such fields, too, but is part of a pod template that can change. */
function isImmutable({ reference, object, holder, field }: NamedObject): boolean {
  return (
    reference.isImmutable === true && mayBeImmutable(object.kind, [...stepsWithin(object, holder), field])
  );
}

/** Builds the missing object, if the reference provides enough information. */
function newObject(context: RuleContext, named: NamedObject): JsonValue | undefined {
  const { kind, name, namespace } = named;
  switch (kind) {
    case 'Service':
      return context.set && headlessService(context.set, name);
    case 'ServiceAccount':
      return serviceAccount(name, namespace);
    case 'Secret':
    case 'ConfigMap':
      return skeleton(keysUsed(context, named), named);
    default:
      return undefined;
  }
}

function keysUsed(context: RuleContext, { kind, name }: NamedObject): readonly string[] {
  return requiredObjects(context)
    .filter((other) => other.kind === kind && other.name === name)
    .flatMap(({ keys }) => keys.flatMap((map) => scalarAt(map, 'key')?.text ?? []));
}

/** Returns a Secret or ConfigMap with an empty value for each key. */
function skeleton(keys: readonly string[], { kind, name, namespace }: NamedObject): JsonValue {
  return {
    apiVersion: 'v1',
    kind,
    metadata: { name, ...(namespace === undefined ? {} : { namespace }) },
    [kind === 'Secret' ? 'stringData' : 'data']: Object.fromEntries(keys.map((key) => [key, ''])),
  };
}
