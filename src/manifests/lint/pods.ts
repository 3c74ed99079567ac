import { memo } from '../../base/memo.ts';
import { isReplaced } from '../schema/constraints/pod.ts';
import { integerIn, textIn } from '../schema/given.ts';
import { type Typed, within } from '../schema/typed.ts';
import { at, type MapNode, mapsAt, scalarAt, type ScalarNode, stringAt } from '../yaml/nodes.ts';
import type { ContainerView, SetView } from '../yaml/objects.ts';
import type { RuleContext } from './rule.ts';

/** The spec of a pod or pod template. Containers are in source order. */
export interface PodParts {
  readonly spec: Typed;
  readonly node: MapNode;
  readonly containers: readonly Typed[];
  readonly initContainers: readonly Typed[];
  /** All containers, including ephemeral ones. */
  readonly all: readonly Typed[];
  /** The names of a StatefulSet's claim templates. A claim template overrides a volume of the same name. */
  readonly claimTemplates: ReadonlySet<string>;
}

const computed = new WeakMap<Typed, PodParts>();

export function podsOf(context: Pick<RuleContext, 'typed'>): readonly PodParts[] {
  return context.typed('PodSpec').map((spec) => memo(computed, spec, () => createPodParts(context, spec)));
}

function createPodParts(context: Pick<RuleContext, 'typed'>, spec: Typed): PodParts {
  const own = [...context.typed('Container'), ...context.typed('EphemeralContainer')].filter(
    (container) => container.owner === spec,
  );
  return {
    spec,
    node: spec.node,
    containers: own.filter((container) => container.field === 'containers'),
    initContainers: own.filter((container) => container.field === 'initContainers'),
    all: own,
    claimTemplates: claimTemplatesOf(spec),
  };
}

function claimTemplatesOf(spec: Typed): ReadonlySet<string> {
  const names = mapsAt(within(spec, 'StatefulSetSpec')?.node, 'volumeClaimTemplates').map(({ map }) =>
    stringAt(map, 'metadata', 'name'),
  );
  return new Set(names.filter((name) => name !== undefined));
}

/** Returns the first volume of each name, unless a claim template hides it. */
export function volumesOf(pod: PodParts): ReadonlyMap<string, MapNode> {
  const volumes = new Map<string, MapNode>();
  for (const { map } of mapsAt(pod.node, 'volumes')) {
    const name = stringAt(map, 'name');
    if (name !== undefined && !volumes.has(name) && !pod.claimTemplates.has(name)) volumes.set(name, map);
  }
  return volumes;
}

export function isSidecar(container: Typed): boolean {
  return container.field === 'initContainers' && stringAt(container.node, 'restartPolicy') === 'Always';
}

/**
 * Returns whether a part belongs to a volume that has the same name as a claim template. The claim template
 * replaces such a volume, so the API server doesn't validate it (`ValidateStatefulSetSpec`).
 */
export function isHidden(part: Typed): boolean {
  const volume = within(part, 'Volume');
  return volume !== undefined && isReplaced(volume.node, volume);
}

export interface HostPort {
  readonly port: number;
  /** The protocol, address and port number combined. This key must be unique on a node. */
  readonly key: string;
  readonly node: ScalarNode;
  /** True for an explicit `hostPort`. False for a container port that `hostNetwork` exposes on the node. */
  readonly explicit: boolean;
}

/** Returns the ports that a container occupies on its node: with `hostNetwork`, all of them. */
export function findHostPorts(container: Typed, hostNetwork: boolean): readonly HostPort[] {
  const ports: HostPort[] = [];
  for (const { map } of mapsAt(container.node, 'ports')) {
    const host = integerIn(map, 'hostPort', 0);
    const own = hostNetwork ? integerIn(map, 'containerPort', 0) : 0;
    const protocol = textIn(map, 'protocol');
    const address = textIn(map, 'hostIP');
    const port = host === 0 ? own : host;
    const node = scalarAt(map, host === 0 ? 'containerPort' : 'hostPort');
    if (port === undefined || port === 0 || protocol === undefined || address === undefined || !node)
      continue;
    const key = `${protocol === '' ? 'TCP' : protocol}/${address}/${port}`;
    ports.push({ port, key, node, explicit: host !== 0 });
  }
  return ports;
}

/** Returns the pod's only container, or else the first one with ports. Ignores init containers. */
export function mainContainers({ containers }: SetView): readonly ContainerView[] {
  const main = containers.filter(({ init }) => !init);
  if (main.length === 1) return main;
  return main.filter(({ ports }) => ports.length > 0).slice(0, 1);
}

export function probesOf(container: MapNode): readonly { readonly name: string; readonly node: MapNode }[] {
  return ['startupProbe', 'readinessProbe', 'livenessProbe'].flatMap((name) => {
    const node = at(container, name);
    return node?.type === 'map' ? [{ name, node }] : [];
  });
}
