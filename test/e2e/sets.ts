import { workload } from '../../dev/cluster/workload.ts';

interface PodTemplate {
  readonly image?: string;
  readonly ports?: readonly number[];
}

function podSpec({ image = 'busybox:1.37', ports = [] }: PodTemplate): object {
  return { containers: [{ name: 'main', image, ports: ports.map((containerPort) => ({ containerPort })) }] };
}

export function statefulSet(name: string, replicas: number, pod: PodTemplate = {}): object {
  return workload('StatefulSet', name, { spec: { replicas, serviceName: name }, podSpec: podSpec(pod) });
}

export function daemonSet(name: string, pod: PodTemplate = {}): object {
  return workload('DaemonSet', name, { podSpec: podSpec(pod) });
}
