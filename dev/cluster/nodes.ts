import { simulatedNode } from './kwok.ts';
import { metricsPath } from './simulatedUsage.ts';

/** The name of the node that runs real containers. */
export const realNodeName = 'real-1';

/** With the fake kubelet, simulated nodes have this label, so that a pod can avoid the real node. */
export const simulatedLabel = { simulated: 'true' } as const;

/**
 * The memory of each simulated node when the cluster also has a real node. Databases request more (1Gi in the
 * scaffolds), so they are scheduled on the real node. DaemonSet pods fit on all nodes.
 */
export const smallMemory = '768Mi';

export interface Taint {
  readonly key: string;
  readonly value?: string;
  readonly effect: 'NoSchedule' | 'PreferNoSchedule' | 'NoExecute';
}

export interface NodeOptions {
  readonly labels?: Readonly<Record<string, string>>;
  readonly taints?: readonly Taint[];
  /** Whether the node is cordoned. The node lifecycle controller adds the taint. */
  readonly unschedulable?: boolean;
  readonly capacity?: Readonly<Record<string, string>>;
}

const size = { cpu: '8', memory: '32Gi', pods: '110', 'ephemeral-storage': '100Gi' };

/** Returns a Node object that KWOK simulates. */
export function nodeObject(name: string, options: NodeOptions = {}): object {
  const resources = { ...size, ...options.capacity };
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name,
      labels: {
        'kubernetes.io/hostname': name,
        'kubernetes.io/os': 'linux',
        'kubernetes.io/arch': 'amd64',
        ...options.labels,
      },
      annotations: {
        [simulatedNode.key]: simulatedNode.value,
        'metrics.k8s.io/resource-metrics-path': metricsPath(name),
      },
    },
    spec: {
      ...(options.taints ? { taints: options.taints } : {}),
      ...(options.unschedulable ? { unschedulable: true } : {}),
    },
    status: { capacity: resources, allocatable: resources },
  };
}

const kinds: readonly (readonly [string, NodeOptions])[] = [
  ['worker-1', {}],
  [
    'control-plane-1',
    {
      labels: { 'node-role.kubernetes.io/control-plane': '' },
      taints: [{ key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' }],
    },
  ],
  [
    'database-1',
    { labels: { disk: 'ssd' }, taints: [{ key: 'dedicated', value: 'database', effect: 'NoSchedule' }] },
  ],
  ['cordoned-1', { unschedulable: true }],
];

/**
 * Returns `count` nodes, and applies the options in `every` to all of them. The nodes are, in order:
 * - `worker-1`
 * - `control-plane-1`, with the usual taint
 * - `database-1`, with the label `disk=ssd` and the taint `dedicated=database:NoSchedule`
 * - `cordoned-1`, which is cordoned
 * - more workers, starting with `worker-2`
 */
export function nodeObjects(count: number, every: NodeOptions = {}): readonly object[] {
  return Array.from({ length: count }, (_, i) => {
    const [name, options] = kinds[i] ?? [`worker-${i - kinds.length + 2}`, {}];
    return nodeObject(name, { ...every, ...options, labels: { ...every.labels, ...options.labels } });
  });
}

export interface LiveNode {
  readonly spec: { readonly unschedulable?: boolean; readonly taints?: readonly Taint[] };
  readonly status: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

/**
 * Returns whether a node has this readiness, and the node lifecycle controller has updated the taints that
 * keep new pods away.
 */
export function isSettled({ spec, status }: LiveNode, isReady = true): boolean {
  const { unschedulable = false, taints = [] } = spec;
  const has = (name: string): boolean =>
    taints.some(({ key, effect }) => key === `node.kubernetes.io/${name}` && effect === 'NoSchedule');
  const ready = status.conditions?.find(({ type }) => type === 'Ready')?.status;
  return (
    ready === (isReady ? 'True' : 'False') &&
    has('not-ready') !== isReady &&
    has('unschedulable') === unschedulable
  );
}
