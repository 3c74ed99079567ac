export interface Taint {
  readonly key: string;
  readonly value: string;
  readonly effect: string;
}

export interface Toleration {
  readonly key?: string;
  readonly operator?: string;
  readonly value?: string;
  readonly effect?: string;
}

const exists = (key: string, effect: string): Toleration => ({ key, operator: 'Exists', effect });

/** The controller adds these to all pods of DaemonSets (pkg/controller/daemon/util/daemonset_util.go). */
export const DEFAULT_TOLERATIONS: readonly Toleration[] = [
  exists('node.kubernetes.io/not-ready', 'NoExecute'),
  exists('node.kubernetes.io/unreachable', 'NoExecute'),
  exists('node.kubernetes.io/disk-pressure', 'NoSchedule'),
  exists('node.kubernetes.io/memory-pressure', 'NoSchedule'),
  exists('node.kubernetes.io/pid-pressure', 'NoSchedule'),
  exists('node.kubernetes.io/unschedulable', 'NoSchedule'),
];

/** The controller adds this to pods with hostNetwork. */
export const HOST_NETWORK_TOLERATION: Toleration = exists(
  'node.kubernetes.io/network-unavailable',
  'NoSchedule',
);

/**
 * Follows core/v1/toleration.go. The operators `Lt` and `Gt` match nothing, because the feature gate
 * TaintTolerationComparisonOperators is off by default.
 */
export function tolerates(toleration: Toleration, taint: Taint): boolean {
  if (toleration.effect && toleration.effect !== taint.effect) return false;
  if (toleration.key && toleration.key !== taint.key) return false;
  if (toleration.operator === 'Exists') return true;
  if (toleration.operator && toleration.operator !== 'Equal') return false;
  return (toleration.value ?? '') === taint.value;
}
