import { memo } from '../../../base/memo.ts';
import { mapAt, stringAt, toJs, type JsonValue } from '../../yaml/nodes.ts';
import type { SetView } from '../../yaml/objects.ts';
import type { KubeObject } from '../../yaml/parse.ts';
import { mayShareNamespace, type Located, type LocatedSet, type Scope } from '../../workspace/scope.ts';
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
 * Returns the StatefulSets whose `serviceName` refers to this Service. If several Services have that name, a StatefulSet uses the
 * closest one. The result is cached by name, namespace and file.
 */
export function governedBy({ object, scope, file }: RuleContext): readonly LocatedSet[] {
  const { name, namespace } = object;
  if (name === undefined) return [];
  const known = memo(governed, scope, () => new Map<string, readonly LocatedSet[]>());
  const key = [name, namespace, file.uri].join(' ');
  return memo(known, key, () => {
    const own = scope.namespaceOf({ object, file });
    const sets = [...scope.governed(name)].filter(({ set, file: other }) =>
      mayShareNamespace(scope.namespaceOf({ object: set.object, file: other }), own),
    );
    const meant = new Map<string, boolean>();
    return sets.filter(({ set, file: other }) => {
      const place = [set.namespace, other.uri].join(' ');
      const is =
        meant.get(place) ??
        isMeant(object, scope.closest(scope.named('Service', set.namespace, name, other.uri), other.uri));
      meant.set(place, is);
      return is;
    });
  });
}

function isMeant(object: KubeObject, services: readonly Located[]): boolean {
  return services.some((service) => service.object === object);
}

export function isHeadless({ node }: KubeObject): boolean {
  return stringAt(node, 'spec', 'clusterIP') === 'None';
}

function servicePorts(set: SetView): readonly JsonValue[] {
  const ports = new Map<string, JsonValue>();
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
