import type { V1PodSpec } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';

type PodSpec = Json<V1PodSpec>;

const ALL_ADDRESSES = '0.0.0.0';

interface HostPort {
  readonly port: number;
  readonly protocol: string;
  readonly hostIP: string;
}

/** Returns a host port that keeps two pods from sharing a node. Also accepts the specs of templates. */
export function sharedHostPort(spec: PodSpec | undefined, other: PodSpec | undefined): number | undefined {
  const taken = listHostPorts(other);
  return listHostPorts(spec).find((wanted) => taken.some((used) => isConflict(wanted, used)))?.port;
}

/** Returns whether the `other` pod has all host ports of `spec`, so that no third pod on its node has one. */
export function hasAllHostPorts(other: PodSpec | undefined, spec: PodSpec | undefined): boolean {
  const taken = listHostPorts(other);
  return listHostPorts(spec).every((wanted) => taken.some((used) => isConflict(wanted, used)));
}

/** See `HostPortInfo.CheckConflict` in the scheduler's framework. */
function isConflict(a: HostPort, b: HostPort): boolean {
  const sharesAddress = a.hostIP === b.hostIP || a.hostIP === ALL_ADDRESSES || b.hostIP === ALL_ADDRESSES;
  return a.port === b.port && a.protocol === b.protocol && sharesAddress;
}

/** hostNetwork sets `hostPort` in pods, but not templates (`defaultHostNetworkPorts` in pkg/apis/core/v1). */
function listHostPorts(spec: PodSpec | undefined): readonly HostPort[] {
  const sidecars = (spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always');
  const ports = [...(spec?.containers ?? []), ...sidecars].flatMap((container) => container.ports ?? []);
  return ports.flatMap(({ hostPort, containerPort, hostIP, protocol = 'TCP' }) => {
    const port = spec?.hostNetwork ? containerPort : hostPort;
    return port ? { port, protocol, hostIP: hostIP || ALL_ADDRESSES } : [];
  });
}
