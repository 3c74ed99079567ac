import type { V1LabelSelector, V1ObjectMeta } from '@kubernetes/client-node';
import {
  DEFAULT_TOLERATIONS,
  HOST_NETWORK_TOLERATION,
  type Taint,
  tolerates,
} from '../../domain/tolerations.ts';
import type { Json } from '../../kube/api/types.ts';
import type { Reason } from '../causes/reason.ts';
import { isLeavingTaint } from '../objects/departure.ts';
import { NETWORK_TAINTS } from '../objects/network.ts';
import type { Node, NodeSelectorTerm, PlacementSpec, SelectorRequirement } from '../objects/objects.ts';

// Follows k8s.io/component-helpers/scheduling/corev1/nodeaffinity and labels.Requirement in
// k8s.io/apimachinery.

const NAME = /^[A-Za-z0-9](?:[-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$/;
const DNS_SUBDOMAIN = /^[a-z0-9](?:[-a-z0-9]*[a-z0-9])?(?:\.[a-z0-9](?:[-a-z0-9]*[a-z0-9])?)*$/;
const INTEGER = /^[+-]?\d+$/;

const EMPTY_AFFINITY: Reason = { type: 'nodeAffinity', expression: '', invalid: true };

function isLabelKey(key: string): boolean {
  const slash = key.indexOf('/');
  if (slash < 0) return NAME.test(key);
  const prefix = key.slice(0, slash);
  return prefix.length <= 253 && DNS_SUBDOMAIN.test(prefix) && NAME.test(key.slice(slash + 1));
}

/** Accepts the same integers as ParseInt in Go. */
function parseInt64(text: string): bigint | undefined {
  if (!INTEGER.test(text)) return undefined;
  const value = BigInt(text.startsWith('+') ? text.slice(1) : text);
  return BigInt.asIntN(64, value) === value ? value : undefined;
}

function isInvalidExpression(requirement: SelectorRequirement): boolean {
  const values = requirement.values ?? [];
  if (!isLabelKey(requirement.key) || values.some((v) => v !== '' && !NAME.test(v))) return true;
  switch (requirement.operator) {
    case 'In':
    case 'NotIn':
      return values.length === 0;
    case 'Exists':
    case 'DoesNotExist':
      return values.length > 0;
    case 'Gt':
    case 'Lt':
      return values.length !== 1 || parseInt64(values[0] as string) === undefined;
    default:
      return true;
  }
}

function isInvalidField({ operator, values }: SelectorRequirement): boolean {
  return (operator !== 'In' && operator !== 'NotIn') || values?.length !== 1;
}

/** Returns why a term doesn't match a node. An empty term, or one with an invalid requirement, never does. */
function termMismatch(term: NodeSelectorTerm, node: Node): Reason | undefined {
  const expressions = term.matchExpressions ?? [];
  const fields = term.matchFields ?? [];
  if (expressions.length === 0 && fields.length === 0) return EMPTY_AFFINITY;
  const invalid = expressions.find(isInvalidExpression) ?? fields.find(isInvalidField);
  const unmet =
    invalid ??
    expressions.find((requirement) => !matchesLabels(requirement, node.meta.labels)) ??
    fields.find((requirement) => !matchesField(requirement, node));
  return unmet && { type: 'nodeAffinity', expression: describeRequirement(unmet), invalid: Boolean(invalid) };
}

/** A missing selector selects nothing, and an empty one everything. */
export function selects(
  selector: Json<V1LabelSelector> | undefined,
  { labels = {} }: Pick<Json<V1ObjectMeta>, 'labels'>,
): boolean {
  if (!selector) return false;
  const { matchLabels = {}, matchExpressions = [] } = selector;
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(({ key = '', operator = '', values }) =>
      matchesLabels({ key, operator, values }, labels),
    )
  );
}

export function matchesLabels(
  requirement: SelectorRequirement,
  labels: Readonly<Record<string, string | undefined>>,
): boolean {
  const have = Object.hasOwn(labels, requirement.key) ? labels[requirement.key] : undefined;
  const values = requirement.values ?? [];
  switch (requirement.operator) {
    case 'In':
      return have !== undefined && values.includes(have);
    case 'NotIn':
      return have === undefined || !values.includes(have);
    case 'Exists':
      return have !== undefined;
    case 'DoesNotExist':
      return have === undefined;
    default:
      return compares(requirement.operator, have, values[0]);
  }
}

function compares(operator: string, have: string | undefined, bound: string | undefined): boolean {
  const a = have === undefined ? undefined : parseInt64(have);
  const b = bound === undefined ? undefined : parseInt64(bound);
  if (a === undefined || b === undefined) return false;
  return operator === 'Gt' ? a > b : operator === 'Lt' && a < b;
}

function matchesField(requirement: SelectorRequirement, node: Node): boolean {
  // `metadata.name` is the only supported field. For any other field, the controller assumes the value ''.
  const have = requirement.key === 'metadata.name' ? node.meta.name : '';
  const same = have === requirement.values?.[0];
  return requirement.operator === 'In' ? same : !same;
}

/** For example `zone In [a, b]` or `gpu Exists`. */
function describeRequirement({ key, operator, values }: SelectorRequirement): string {
  return values?.length ? `${key} ${operator} [${values.join(', ')}]` : `${key} ${operator}`;
}

interface Placement {
  /** Whether the controller creates a pod if the node has none. */
  readonly shouldRun: boolean;
  /** Whether the controller keeps an existing pod. */
  readonly keep: boolean;
  /** Why the node is excluded, in this order: nodeName, nodeSelector, nodeAffinity, taints. */
  readonly reasons: readonly Reason[];
}

const YES: Placement = { shouldRun: true, keep: true, reasons: [] };

function withDefaultTolerations(spec: PlacementSpec): PlacementSpec {
  const added = spec.hostNetwork ? [...DEFAULT_TOLERATIONS, HOST_NETWORK_TOLERATION] : DEFAULT_TOLERATIONS;
  return { ...spec, tolerations: [...spec.tolerations, ...added] };
}

/**
 * Decides whether a DaemonSet runs on a node. Follows `NodeShouldRunDaemonPod` in
 * pkg/controller/daemon/daemon_controller.go, which ignores `spec.unschedulable`, conditions, resources and
 * `PreferNoSchedule` taints.
 */
export function placementOn(spec: PlacementSpec, node: Node): Placement {
  const reasons = findExclusions(node.taints.length > 0 ? withDefaultTolerations(spec) : spec, node);
  if (reasons.length === 0) return YES;
  const keep = reasons.every((reason) => reason.type === 'taint' && reason.effect !== 'NoExecute');
  return { shouldRun: false, keep, reasons };
}

/** Returns why a pod can't be on a node, ordered like {@link Placement.reasons}. Adds no tolerations. */
export function findExclusions(spec: PlacementSpec, node: Node): readonly Reason[] {
  const reasons: Reason[] = [];
  if (spec.nodeName && spec.nodeName !== node.meta.name) {
    reasons.push({ type: 'nodeName', want: spec.nodeName });
  }
  for (const [key, want] of Object.entries(spec.nodeSelector ?? {})) {
    const have = Object.hasOwn(node.meta.labels, key) ? node.meta.labels[key] : undefined;
    if (have !== want) reasons.push({ type: 'nodeSelector', key, want, ...(have !== undefined && { have }) });
  }
  if (spec.nodeAffinityTerms) reasons.push(...affinityReasons(spec.nodeAffinityTerms, node));
  for (const { key, value, effect } of untolerated(spec, node))
    reasons.push({ type: 'taint', key, value, effect });
  return reasons;
}

/** A node gets these taints when it fails, and loses them when it recovers. */
const OUTAGE_TAINTS = [
  'node.kubernetes.io/not-ready',
  'node.kubernetes.io/unreachable',
  'node.cloudprovider.kubernetes.io/shutdown',
  ...NETWORK_TAINTS,
];

export function isNetworkTaint(reason: Reason): boolean {
  return reason.type === 'taint' && NETWORK_TAINTS.includes(reason.key);
}

/** Returns whether a reason is a taint of a node that is about to go away. */
export function isDeparture(reason: Reason): boolean {
  return reason.type === 'taint' && isLeavingTaint(reason.key);
}

/** Returns whether a reason lasts only until its node has recovered or is gone. */
export function isTransient(reason: Reason): boolean {
  return isDeparture(reason) || isOutage([reason]);
}

/** Returns whether a node is excluded only because it isn't ready. */
export function isOutage(exclusions: readonly Reason[]): boolean {
  return (
    exclusions.length > 0 &&
    exclusions.every((reason) => reason.type === 'taint' && OUTAGE_TAINTS.includes(reason.key))
  );
}

function untolerated({ tolerations }: PlacementSpec, node: Node): readonly Taint[] {
  return node.taints.filter(
    (taint) =>
      (taint.effect === 'NoSchedule' || taint.effect === 'NoExecute') &&
      !tolerations.some((toleration) => tolerates(toleration, taint)),
  );
}

/** Returns a reason for each term, unless one of them matches the node. */
function affinityReasons(terms: readonly NodeSelectorTerm[], node: Node): readonly Reason[] {
  if (terms.length === 0) return [EMPTY_AFFINITY];
  const mismatches = terms.map((term) => termMismatch(term, node));
  return mismatches.every((reason) => reason !== undefined) ? mismatches : [];
}
