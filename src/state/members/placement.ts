import type { Node, NodeSelectorTerm, PlacementSpec, Taint, Toleration } from '../objects/objects.ts';
import type { Reason } from '../rows/rows.ts';
import { describeRequirement, isInvalidTerm, unmetRequirement } from './nodeSelector.ts';

/** The decision of the DaemonSet controller about a node. */
export interface Placement {
  /** Whether the controller creates a pod if the node has none. */
  readonly shouldRun: boolean;
  /** Whether the controller keeps an existing pod. */
  readonly keep: boolean;
  /** Why the node is excluded, in this order: nodeName, nodeSelector, nodeAffinity, taints. */
  readonly reasons: readonly Reason[];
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
 * Follows core/v1/toleration.go. The operators `Lt` and `Gt` match nothing, because the feature gate TaintTolerationComparisonOperators is off
 * by default.
 */
export function tolerates(toleration: Toleration, taint: Taint): boolean {
  if (toleration.effect && toleration.effect !== taint.effect) return false;
  if (toleration.key && toleration.key !== taint.key) return false;
  if (toleration.operator === 'Exists') return true;
  if (toleration.operator && toleration.operator !== 'Equal') return false;
  return (toleration.value ?? '') === taint.value;
}

const YES: Placement = { shouldRun: true, keep: true, reasons: [] };

export function allTolerations(spec: PlacementSpec): readonly Toleration[] {
  const added = spec.hostNetwork ? [...DEFAULT_TOLERATIONS, HOST_NETWORK_TOLERATION] : DEFAULT_TOLERATIONS;
  return [...spec.tolerations, ...added];
}

/**
 * Decides whether a DaemonSet runs on a node. Follows `NodeShouldRunDaemonPod` in pkg/controller/daemon/daemon_controller.go, which ignores
 * `spec.unschedulable`, conditions, resources and `PreferNoSchedule` taints.
 */
export function placementOn(spec: PlacementSpec, node: Node): Placement {
  const reasons: Reason[] = [];
  if (spec.nodeName && spec.nodeName !== node.meta.name) {
    reasons.push({ code: 'nodeName', want: spec.nodeName });
  }
  if (spec.nodeSelector) selectorReasons(spec.nodeSelector, node, reasons);
  if (spec.nodeAffinityTerms) affinityReasons(spec.nodeAffinityTerms, node, reasons);
  const fits = reasons.length === 0;
  let evicted = false;
  if (node.taints.length > 0) {
    for (const taint of untolerated(spec, node)) {
      evicted ||= taint.effect === 'NoExecute';
      reasons.push({ code: 'taint', key: taint.key, value: taint.value, effect: taint.effect });
    }
  }
  if (reasons.length === 0) return YES;
  return { shouldRun: false, keep: fits && !evicted, reasons };
}

/** Kubernetes adds these taints to a node that fails, and removes them when it recovers. */
const OUTAGE_TAINTS = [
  'node.kubernetes.io/not-ready',
  'node.kubernetes.io/unreachable',
  'node.cloudprovider.kubernetes.io/shutdown',
];

/** Returns whether a node is excluded only because it isn't ready. */
export function isOutage(exclusions: readonly Reason[]): boolean {
  return (
    exclusions.length > 0 &&
    exclusions.every((reason) => reason.code === 'taint' && OUTAGE_TAINTS.includes(reason.key))
  );
}

function untolerated(spec: PlacementSpec, node: Node): readonly Taint[] {
  const tolerations = allTolerations(spec);
  return node.taints.filter(
    (taint) =>
      (taint.effect === 'NoSchedule' || taint.effect === 'NoExecute') &&
      !tolerations.some((toleration) => tolerates(toleration, taint)),
  );
}

function selectorReasons(selector: Readonly<Record<string, string>>, node: Node, reasons: Reason[]): void {
  for (const key in selector) {
    const want = selector[key] as string;
    const have = Object.hasOwn(node.meta.labels, key) ? node.meta.labels[key] : undefined;
    if (have === want) continue;
    reasons.push({ code: 'nodeSelector', key, want, ...(have === undefined ? {} : { have }) });
  }
}

/** Adds a reason for each term, unless one of them matches the node. */
function affinityReasons(terms: readonly NodeSelectorTerm[], node: Node, reasons: Reason[]): void {
  const found: Reason[] = [];
  for (const term of terms) {
    const invalid = isInvalidTerm(term);
    const unmet = unmetRequirement(term, node);
    if (!invalid && !unmet) return;
    found.push({ code: 'nodeAffinity', expression: unmet ? describeRequirement(unmet) : '', invalid });
  }
  // An empty list of terms matches no node.
  reasons.push(
    ...(found.length > 0 ? found : [{ code: 'nodeAffinity', expression: '', invalid: true } as const]),
  );
}
