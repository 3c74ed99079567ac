import type { V1PodSpec } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';

type PodSpec = Json<V1PodSpec>;

interface HostPort {
  readonly port: number;
  readonly protocol: string;
}

/** Returns a host port that keeps two pods from sharing a node. Also accepts the specs of templates. */
export function sharedHostPort(spec: PodSpec | undefined, other: PodSpec | undefined): number | undefined {
  const taken = listHostPorts(other);
  const isTaken = ({ port, protocol }: HostPort): boolean =>
    taken.some((used) => used.port === port && used.protocol === protocol);
  return listHostPorts(spec).find(isTaken)?.port;
}

/** hostNetwork sets `hostPort` in pods, but not templates (`defaultHostNetworkPorts` in pkg/apis/core/v1). */
function listHostPorts(spec: PodSpec | undefined): readonly HostPort[] {
  const ports = (spec?.containers ?? []).flatMap((container) => container.ports ?? []);
  return ports.flatMap(({ hostPort, containerPort, protocol = 'TCP' }) => {
    const port = spec?.hostNetwork ? containerPort : hostPort;
    return port ? { port, protocol } : [];
  });
}
