import { kwokObject } from './kwok.ts';
import { workload } from './workload.ts';

/** Pod annotations that set the resource usage reported for each container. The defaults are 1m and 1Mi. */
export const usageAnnotations = { cpu: 'kubesets.test/cpu', memory: 'kubesets.test/memory' } as const;

export function metricsPath(node: string): string {
  return `/metrics/nodes/${node}/metrics/resource`;
}

const annotated = (key: string, otherwise: string): object => ({
  expression: `"${key}" in pod.metadata.annotations ? Quantity(pod.metadata.annotations["${key}"]) : Quantity("${otherwise}")`,
});

const containerLabels = [
  { name: 'container', value: 'container.name' },
  { name: 'namespace', value: 'pod.metadata.namespace' },
  { name: 'pod', value: 'pod.metadata.name' },
];

/**
 * Returns the KWOK configuration that makes simulated nodes report metrics to metrics-server, as a real
 * kubelet would.
 */
export function simulatedUsage(): readonly object[] {
  const usage = {
    cpu: annotated(usageAnnotations.cpu, '1m'),
    memory: annotated(usageAnnotations.memory, '1Mi'),
  };
  const ofContainer = { dimension: 'container', labels: containerLabels };
  const metrics = [
    { name: 'container_start_time_seconds', kind: 'gauge', ...ofContainer, value: 'pod.SinceSecond()' },
    {
      name: 'container_cpu_usage_seconds_total',
      kind: 'counter',
      ...ofContainer,
      value: 'pod.CumulativeUsage("cpu", container.name)',
    },
    {
      name: 'container_memory_working_set_bytes',
      kind: 'gauge',
      ...ofContainer,
      value: 'pod.Usage("memory", container.name)',
    },
    {
      name: 'node_cpu_usage_seconds_total',
      kind: 'counter',
      dimension: 'node',
      value: 'node.CumulativeUsage("cpu")',
    },
    {
      name: 'node_memory_working_set_bytes',
      kind: 'gauge',
      dimension: 'node',
      value: 'node.Usage("memory")',
    },
  ];
  return [
    kwokObject('ClusterResourceUsage', { name: 'usage' }, { usages: [{ usage }] }),
    kwokObject('Metric', { name: 'resource' }, { path: metricsPath('{nodeName}'), metrics }),
  ];
}

/**
 * Returns a set whose pods report this usage. Each requests 100m CPU and 128Mi of memory, and is limited to
 * 500m and 256Mi.
 */
export function measuredSet(
  kind: 'StatefulSet' | 'DaemonSet',
  name: string,
  usage: { readonly cpu: string; readonly memory: string },
): object {
  const annotations = { [usageAnnotations.cpu]: usage.cpu, [usageAnnotations.memory]: usage.memory };
  const resources = {
    requests: { cpu: '100m', memory: '128Mi' },
    limits: { cpu: '500m', memory: '256Mi' },
  };
  return workload(kind, name, {
    namespace: 'default',
    spec: kind === 'StatefulSet' ? { replicas: 2, serviceName: name } : {},
    podAnnotations: annotations,
    podSpec: { containers: [{ name: 'main', image: name, resources }] },
  });
}
