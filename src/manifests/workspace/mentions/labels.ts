import type { Typed } from '../../schema/typed.ts';
import { mapAt, type MapEntry, type MapNode, mapsAt, seqAt, stringAt } from '../../yaml/nodes.ts';
import type { PodSelection } from '../occurrence.ts';
import { hasAll, labelsIn, selects, workloadOf } from '../workloads.ts';
import { type Collector, type Meaning, namespaceReference } from './collector.ts';

const podName = 'statefulset.kubernetes.io/pod-name';
const namespaceName = 'kubernetes.io/metadata.name';
const ownSelectors: ReadonlySet<string> = new Set([
  'StatefulSetSpec',
  'DaemonSetSpec',
  'DeploymentSpec',
  'ReplicaSetSpec',
  'JobSpec',
]);

/** Collects pod labels, pod selectors, and the ports that Services and network policies refer to. */
export function collectLabels(into: Collector): void {
  addLabels(into, workloadOf(into.object)?.labelsNode, { role: 'definition' });
  for (const { node } of into.typed('ServiceSpec')) {
    const selector = mapAt(node, 'selector');
    const selecting = plain(selector);
    if (!selecting) continue;
    addLabels(into, selector, { role: 'reference', selecting: [selecting] });
    for (const { map } of mapsAt(node, 'ports')) {
      into.field(map, 'targetPort', { kind: 'port', role: 'reference', selecting: [selecting] });
    }
  }
  for (const selector of into.typed('LabelSelector')) labelSelector(into, selector);
  for (const policy of into.typed('NetworkPolicySpec')) policyPorts(into, policy);
  collectOwnKeys(into);
}

function plain(selector: MapNode | undefined): PodSelection | undefined {
  const wanted = labelsIn(selector);
  // A Service with an empty selector selects nothing.
  if (wanted.size === 0) return undefined;
  return { pairs: wanted, matches: (labels) => hasAll(labels, wanted), namespaces: 'own' };
}

function addLabels(into: Collector, map: MapNode | undefined, meaning: Omit<Meaning, 'kind'>): void {
  if (!map) return;
  for (const entry of map.byKey.values()) {
    if (entry.key === podName && meaning.role === 'reference') addSetOfPod(into, entry);
    else {
      into.key(map, entry, { ...meaning, kind: 'labelKey' });
      into.item(entry, { ...meaning, kind: 'labelValue', of: entry.key });
    }
  }
}

/** Treats a pod name such as `mongodb-0` as a reference to the StatefulSet `mongodb`. */
function addSetOfPod(into: Collector, entry: MapEntry): void {
  const { start, end } = entry.value.range;
  const raw = into.text.slice(start, end);
  const [, quote = '', set] = /^(["']?)([-.a-z0-9]+)-\d+\1$/.exec(raw) ?? [];
  if (set === undefined) return;
  into.part(entry, start + quote.length, set, { kind: 'StatefulSet', role: 'reference' });
}

function labelSelector(into: Collector, { node, owner, field }: Typed): void {
  if (field === 'namespaceSelector') return namespaceSelector(into, node);
  const selecting = owner && findSelection(into, node, owner, field);
  if (!selecting) return;
  const among = { role: 'reference', selecting: [selecting] } as const;
  addLabels(into, mapAt(node, 'matchLabels'), among);
  for (const { map } of mapsAt(node, 'matchExpressions')) {
    const of = stringAt(map, 'key');
    into.field(map, 'key', { kind: 'labelKey', ...among });
    if (of !== undefined) into.items(seqAt(map, 'values'), { kind: 'labelValue', of, ...among });
  }
  if (owner.type === 'PodAffinityTerm' || owner.type === 'TopologySpreadConstraint') {
    for (const list of ['matchLabelKeys', 'mismatchLabelKeys']) {
      into.items(seqAt(owner.node, list), { kind: 'labelKey', role: 'reference', selecting: [own(into)] });
    }
  }
}

function own({ object }: Collector): PodSelection {
  return { pairs: new Map(), matches: () => true, namespaces: 'own', own: object };
}

/** Returns the pods that a label selector applies to; undefined if it selects other objects. */
function findSelection(
  into: Collector,
  node: MapNode,
  owner: Typed,
  field: string,
): PodSelection | undefined {
  if (field === 'selector' && ownSelectors.has(owner.type)) return own(into);
  const namespaces = namespacesOf(owner);
  return namespaces === 'none' ? undefined : bySelector(node, namespaces);
}

function bySelector(node: MapNode, namespaces: PodSelection['namespaces']): PodSelection {
  const pairs = labelsIn(mapAt(node, 'matchLabels'));
  return { pairs, matches: (labels) => selects(node, labels), namespaces };
}

function namespacesOf(owner: Typed): PodSelection['namespaces'] | 'none' {
  switch (owner.type) {
    case 'PodDisruptionBudgetSpec':
    case 'NetworkPolicySpec':
    case 'TopologySpreadConstraint':
      return 'own';
    case 'NetworkPolicyPeer':
      return owner.node.byKey.has('namespaceSelector') ? 'all' : 'own';
    case 'PodAffinityTerm': {
      if (owner.node.byKey.has('namespaceSelector')) return 'all';
      const named = (seqAt(owner.node, 'namespaces')?.items ?? []).map(({ value }) =>
        value.type === 'scalar' ? value.text : '',
      );
      return named.length > 0 ? named : 'own';
    }
    default:
      return 'none';
  }
}

/** Adds the namespaces that are selected by the label `kubernetes.io/metadata.name`. */
function namespaceSelector(into: Collector, node: MapNode): void {
  into.field(mapAt(node, 'matchLabels'), namespaceName, namespaceReference);
  for (const { map } of mapsAt(node, 'matchExpressions')) {
    if (stringAt(map, 'key') === namespaceName) into.items(seqAt(map, 'values'), namespaceReference);
  }
}

/** Port names refer to the destination: the selected pods for `ingress`, and the peers for `egress`. */
function policyPorts(into: Collector, { node }: Typed): void {
  const selecting = (
    selector: MapNode | undefined,
    namespaces: PodSelection['namespaces'],
  ): PodSelection[] => (selector ? [bySelector(selector, namespaces)] : []);
  for (const { map } of mapsAt(node, 'ingress')) {
    addPorts(into, map, selecting(mapAt(node, 'podSelector'), 'own'));
  }
  for (const { map } of mapsAt(node, 'egress')) {
    const peers = mapsAt(map, 'to').flatMap(({ map: peer }) =>
      selecting(mapAt(peer, 'podSelector'), peer.byKey.has('namespaceSelector') ? 'all' : 'own'),
    );
    addPorts(into, map, peers);
  }
}

function addPorts(into: Collector, rule: MapNode, selecting: readonly PodSelection[]): void {
  for (const { map } of mapsAt(rule, 'ports')) {
    into.field(map, 'port', { kind: 'port', role: 'reference', selecting });
  }
}

/** Collects label keys in `metadata.labels['app']`, and the namespaces of affinity terms. */
function collectOwnKeys(into: Collector): void {
  for (const { node } of into.typed('ObjectFieldSelector')) {
    const entry = node.byKey.get('fieldPath');
    if (!entry) continue;
    const { start, end } = entry.value.range;
    const raw = into.text.slice(start, end);
    const [, before = '', key] = /^(["']?metadata\.labels\[['"]+)([^'"\]]+)/.exec(raw) ?? [];
    if (key === undefined) continue;
    const meaning = { kind: 'labelKey', role: 'reference', selecting: [own(into)] } as const;
    into.part(entry, start + before.length, key, meaning);
  }
  for (const { node } of into.typed('PodAffinityTerm')) {
    into.items(seqAt(node, 'namespaces'), namespaceReference);
  }
}
