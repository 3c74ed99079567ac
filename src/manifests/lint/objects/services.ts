import { memo } from '../../../base/memo.ts';
import { parsePodName } from '../../../domain/names.ts';
import { withoutAddedLabels } from '../../../domain/podLabels.ts';
import { Collector } from '../../workspace/mentions/collector.ts';
import { collectLintedHosts } from '../../workspace/mentions/hosts.ts';
import type { Mention } from '../../workspace/occurrence.ts';
import { keyOf } from '../../workspace/repository/uris.ts';
import type { KeysOf, Located, LocatedSet, LocatedWorkload, Scope } from '../../workspace/scope.ts';
import { hasAll, labelsIn, type Workload, workloadOf } from '../../workspace/workloads.ts';
import { type JsonValue, mapAt, stringAt, toJs } from '../../yaml/nodes.ts';
import type { SetView } from '../../yaml/objects.ts';
import type { KubeObject } from '../../yaml/parse.ts';
import type { RuleContext } from '../rule.ts';

/** Returns whether `name` is a valid Service name (an RFC 1035 label). */
export function isLabel(name: string): boolean {
  return /^[a-z](?:[-a-z0-9]{0,61}[a-z0-9])?$/.test(name);
}

export function headlessService(set: SetView, name: string): JsonValue {
  const selector = mapAt(set.selector, 'matchLabels') ?? set.templateLabels;
  const ports = servicePorts(set);
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, ...(set.namespace === undefined ? {} : { namespace: set.namespace }) },
    spec: {
      clusterIP: 'None',
      // Members must find each other before they are ready.
      publishNotReadyAddresses: true,
      ...(selector ? { selector: toJs(selector) } : {}),
      ...(ports.length > 0 ? { ports } : {}),
    },
  };
}

const governed = new WeakMap<Scope, Map<string, readonly LocatedSet[]>>();

/**
 * Returns the StatefulSets whose `serviceName` refers to this Service. If several Services have that name, a
 * StatefulSet uses the closest one. The result is cached by name, namespace and file.
 */
export function governedBy(context: RuleContext): readonly LocatedSet[] {
  const { object, scope, file } = context;
  const { name, namespace } = object;
  if (name === undefined) return [];
  const known = memo(governed, scope, () => new Map<string, readonly LocatedSet[]>());
  const key = [name, namespace, file.uri].join(' ');
  return memo(known, key, () => {
    const own = scope.namespaceOf({ object, file });
    const sets = scope.within(scope.governed(name), own, ({ set, file: other }) =>
      scope.namespaceOf({ object: set.object, file: other }),
    );
    const meant = new Map<string, boolean>();
    const together = sets.filter((set) => scope.isTogether(set));
    return (together.length > 0 ? together : distantUsers(context, sets)).filter(({ set, file: other }) => {
      const place = [set.namespace, other.uri].join(' ');
      return memo(meant, place, () =>
        scope.resolve('Service', set.namespace, name, other.uri).some((service) => service.object === object),
      );
    });
  });
}

/** A Service that comes with its own pods belongs to another folder's sets only through a kustomization. */
function distantUsers(
  { object, scope, file }: RuleContext,
  sets: readonly LocatedSet[],
): readonly LocatedSet[] {
  if (sets.length === 0) return sets;
  if (!workloadsBehind(scope, object, object.namespace).some((pods) => scope.isTogether(pods))) return sets;
  return sets.filter((set) =>
    scope.repository.beside(file.uri).some((ring) => ring.has(keyOf(set.file.uri))),
  );
}

export const selectorOf = ({ node }: KubeObject) => labelsIn(mapAt(node, 'spec', 'selector'));
const selectedValues: KeysOf = (service) => [...selectorOf(service).values()];

export const writtenNamespace = ({ object }: Located): string | undefined => object.namespace;

/** Returns the Services in all files that select a workload's pods. */
export function servicesFor(scope: Scope, { labels, object: { namespace } }: Workload): readonly Located[] {
  return scope
    .within(scope.by('Service', selectedValues, ...labels.values()), namespace, writtenNamespace)
    .filter(({ object }) => hasAll(labels, selectorOf(object)));
}

/**
 * Returns the workloads of which a Service can select pods, also by the labels that pods get later. Without a
 * `namespace`, looks in all.
 */
export function workloadsBehind(
  scope: Scope,
  service: KubeObject,
  namespace?: string,
): readonly LocatedWorkload[] {
  const selector = selectorOf(service);
  const wanted = withoutAddedLabels(selector);
  const set = parsePodName(selector.get('statefulset.kubernetes.io/pod-name') ?? '')?.parent;
  const knownLabels = wanted.size > 0 ? wanted : selector;
  const candidates = set
    ? [...scope.workloads()].filter(({ object }) => object.kind === 'StatefulSet' && object.name === set)
    : scope.labelled(knownLabels);
  return scope
    .within(candidates, namespace, writtenNamespace)
    .filter(({ workload: { labels } }) =>
      [...selector].every(([key, value]) => (labels.has(key) ? labels.get(key) === value : !wanted.has(key))),
    );
}

/** Finds a headless Service that selects only the pods of this StatefulSet. */
export function ownService({ scope, object }: RuleContext): Located | undefined {
  const workload = workloadOf(object);
  // The limit avoids cubic time if many objects have the same labels.
  const candidates = workload ? servicesFor(scope, workload).slice(0, 20) : [];
  const services = candidates.filter(({ object: service, file }) => {
    if (!isHeadless(service)) return false;
    const pods = scope.closest(scope.labelled(selectorOf(service)), file.uri);
    return pods.length === 1 && pods[0]?.object === object;
  });
  return scope.closest(services)[0];
}

const hosts = new WeakMap<KubeObject, readonly Mention[]>();

/** Returns the names of Services in an object's variables, arguments and configuration files. */
export function hostsIn(object: KubeObject, text: string): readonly Mention[] {
  return memo(hosts, object, () => {
    const collector = new Collector(object, text);
    collectLintedHosts(collector);
    // Without a Service of that name, `db.shop:5432` is probably an external host.
    return collector.mentions.filter(
      ({ kind, host }) => kind === 'Service' && !(host && 'namespace' in host),
    );
  });
}

const usedHosts = new WeakMap<Scope, ReadonlyMap<string, readonly Mention[]>>();

export function usesOfHost(scope: Scope, service: string): readonly Mention[] {
  const find = () => scope.together.flatMap(({ object, file }) => hostsIn(object, file.manifest.text));
  const all = memo(usedHosts, scope, () => Map.groupBy(find(), ({ name }) => name));
  return all.get(service) ?? [];
}

export function isHeadless({ node }: KubeObject): boolean {
  return stringAt(node, 'spec', 'clusterIP') === 'None';
}

function servicePorts(set: SetView): readonly JsonValue[] {
  const ports = new Map<string, JsonValue>();
  const names = new Set<string>();
  for (const { port, name, protocol = 'TCP' } of set.containers.flatMap((container) => container.ports)) {
    if (port === undefined || ports.has(`${port}/${protocol}`)) continue;
    const suffix = protocol === 'TCP' ? '' : `-${protocol.toLowerCase()}`;
    const free = name !== undefined && !names.has(name) ? name : `port-${port}${suffix}`;
    names.add(free);
    ports.set(`${port}/${protocol}`, { name: free, port, ...(protocol === 'TCP' ? {} : { protocol }) });
  }
  return [...ports.values()];
}
