import { mapAt, stringAt, toJs, type Json, at, mapsAt, type MapNode } from '../yaml/nodes.ts';
import type { SetView, ContainerView } from '../yaml/objects.ts';
import type { KubeObject } from '../yaml/parse.ts';
import { mayShareNamespace, type Located, type LocatedSet, type Scope } from '../workspace/scope.ts';
import type { RuleContext } from './rule.ts';

/** Returns whether `name` is a valid Service name (an RFC 1035 label). */
export function isLabel(name: string): boolean {
  return /^[a-z](?:[-a-z0-9]{0,61}[a-z0-9])?$/.test(name);
}

export function headlessService(set: SetView, name: string): Json {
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
 * Returns the StatefulSets whose `serviceName` refers to this Service. If several Services have that name, a StatefulSet uses the
 * closest one. The result is cached by name, namespace and file.
 */
export function governedBy({ object, scope, file }: RuleContext): readonly LocatedSet[] {
  const { name, namespace } = object;
  if (name === undefined) return [];
  let known = governed.get(scope);
  if (!known) governed.set(scope, (known = new Map<string, readonly LocatedSet[]>()));
  const key = [name, namespace, file.uri].join(' ');
  let found = known.get(key);
  if (!found) {
    const own = scope.namespaceOf({ object, file });
    const sets = [...scope.governed(name)].filter(({ set, file: other }) =>
      mayShareNamespace(scope.namespaceOf({ object: set.object, file: other }), own),
    );
    const meant = new Map<string, boolean>();
    found = sets.filter(({ set, file: other }) => {
      const place = [set.namespace, other.uri].join(' ');
      const is =
        meant.get(place) ??
        isMeant(object, scope.closest(scope.named('Service', set.namespace, name, other.uri), other.uri));
      meant.set(place, is);
      return is;
    });
    known.set(key, found);
  }
  return found;
}

function isMeant(object: KubeObject, services: readonly Located[]): boolean {
  return services.some((service) => service.object === object);
}

export function isHeadless({ node }: KubeObject): boolean {
  return stringAt(node, 'spec', 'clusterIP') === 'None';
}

function servicePorts(set: SetView): readonly Json[] {
  const ports = new Map<string, Json>();
  const names = new Set<string>();
  for (const { port, name, protocol = 'TCP' } of set.containers.flatMap((container) => container.ports)) {
    if (port === undefined || ports.has(`${port}/${protocol}`)) continue;
    const free =
      name !== undefined && !names.has(name)
        ? name
        : `port-${port}${protocol === 'TCP' ? '' : `-${protocol.toLowerCase()}`}`;
    names.add(free);
    ports.set(`${port}/${protocol}`, { name: free, port, ...(protocol === 'TCP' ? {} : { protocol }) });
  }
  return [...ports.values()];
}

/** Returns the main container: the pod's only container, or else the first one that has ports. Ignores init containers. */
export function mainContainers({ containers }: SetView): readonly ContainerView[] {
  const main = containers.filter(({ init }) => !init);
  const [only] = main;
  if (only && main.length === 1) return [only];
  return main.filter(({ ports }) => ports.length > 0).slice(0, 1);
}

export function probesOf(container: MapNode): readonly { readonly name: string; readonly node: MapNode }[] {
  return ['startupProbe', 'readinessProbe', 'livenessProbe'].flatMap((name) => {
    const node = at(container, name);
    return node?.kind === 'map' ? [{ name, node }] : [];
  });
}

/** Returns the name or number of the first TCP port, for use in a probe. */
export function portOf({ node }: ContainerView): string | number | undefined {
  for (const { map } of mapsAt(node, 'ports')) {
    const protocol = stringAt(map, 'protocol');
    if (protocol !== undefined && protocol !== 'TCP') continue;
    const name = stringAt(map, 'name');
    const number = at(map, 'containerPort');
    if (name !== undefined) return name;
    if (number?.kind === 'scalar' && typeof number.value === 'number') return number.value;
  }
  return undefined;
}
