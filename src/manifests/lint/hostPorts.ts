import { mapsAt, scalarAt, type ScalarNode } from '../yaml/nodes.ts';
import { integerIn, textIn } from '../schema/given.ts';
import type { Typed } from '../schema/typed.ts';

export interface HostPort {
  readonly port: number;
  /** The protocol, address and port number combined. This key must be unique on a node. */
  readonly key: string;
  readonly node: ScalarNode;
  /** True for an explicit `hostPort`. False for a container port that `hostNetwork` exposes on the node. */
  readonly explicit: boolean;
}

/** Returns the ports that a container occupies on its node. With `hostNetwork`, every container port counts. */
export function hostPortsOf(container: Typed, hostNetwork: boolean): readonly HostPort[] {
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
