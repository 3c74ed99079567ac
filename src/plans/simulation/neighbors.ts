import type { V1LabelSelector, V1PodAffinityTerm, V1TopologySpreadConstraint } from '@kubernetes/client-node';
import { memo } from '../../base/memo.ts';
import type { Json } from '../../kube/api/types.ts';
import { sharedHostPort } from '../../state/needs/hostPorts.ts';
import { selects } from '../../state/needs/placement.ts';
import { parseAmount, sumRequests } from '../../state/needs/requests.ts';
import { exclusionsOn } from '../../state/needs/usableNodes.ts';
import type { Node } from '../../state/objects/objects.ts';
import { placementSpec } from '../../state/objects/trim.ts';
import type { PodItem } from '../model/item.ts';
import type { Model } from '../model/model.ts';

// How other pods keep a pod from a node. Follows the plugins noderesources, nodeports, interpodaffinity and
// podtopologyspread in pkg/scheduler/framework/plugins.

/** A pod that needs a node. It doesn't have to exist. */
export type Candidate = Pick<PodItem, 'name' | 'namespace' | 'labels' | 'spec' | 'claims'>;

/** The codes are those of the causes that the scheduler would report. */
export type Conflict =
  | { readonly code: 'insufficient-resources'; readonly resource: string }
  | { readonly code: 'host-port' | Rule };

type Rule = 'pod-affinity' | 'pod-anti-affinity' | 'topology-spread';
type Term = Json<V1PodAffinityTerm>;
type Spread = Json<V1TopologySpreadConstraint>;
type Amounts = ReadonlyMap<string, number>;

interface Located {
  readonly pod: Candidate;
  readonly node: Node;
}

const HOSTNAME = 'kubernetes.io/hostname';

/** The pods around a candidate, at one moment of a simulation. */
export class Neighbors {
  readonly #model: Model;
  readonly #pod: Candidate;
  /** The pods whose spec is complete: those of the nodes that were read, and those placed by the model. */
  readonly #known: ReadonlyMap<string, readonly Located[]>;
  /** Each function returns whether its rule excludes a node. */
  readonly #rules: readonly (readonly [Rule, (node: Node) => boolean])[];

  constructor(model: Model, pod: Candidate) {
    this.#model = model;
    this.#pod = pod;
    const stays = (one: PodItem): boolean => !one.hasEnded && !one.isTerminating;
    const read = [...model.state.podsByNode.values()].flatMap((pods) => pods ?? []);
    const isUntouched = (one: PodItem): boolean =>
      model.original(one) ? model.find(one)?.isTerminating === false : true;
    const residents = read.filter((one) => stays(one) && isUntouched(one));
    const placed = [...model.assumedNodes].filter(([one]) => stays(one));
    const known = this.#locate([...residents.map((one) => [one, one.node] as const), ...placed]);
    this.#known = Map.groupBy(known, ({ node }) => node.meta.name);

    const ownTerms = [...affinityOf(pod), ...antiAffinityOf(pod)];
    for (const namespace of ownTerms.flatMap(({ namespaces = [] }) => namespaces))
      model.ask({ type: 'namespace', name: namespace });
    const isElsewhere = (one: PodItem): boolean => stays(one) && !model.state.podsByNode.get(one.node ?? '');
    const others = ownTerms.length + spreadsOf(pod).length > 0 ? model.pods.filter(isElsewhere) : [];
    const all = [...known, ...this.#locate(others.map((one) => [one, one.node] as const))];
    this.#rules = [
      ['pod-anti-affinity', repels(pod, all)],
      ['pod-affinity', lacksPartner(pod, all)],
      ...spreadsOf(pod).map((spread) => ['topology-spread', this.#skews(spread, all)] as const),
    ];
  }

  /** Needs the pods of the node. */
  conflictOn(node: Node): Conflict | undefined {
    const [resource] =
      [...requestsOf(this.#pod)].find(([name, amount]) => amount > this.free(node, name)) ?? [];
    if (resource !== undefined) return { code: 'insufficient-resources', resource };
    if (this.#known.get(node.meta.name)?.some(({ pod }) => sharedHostPort(this.#pod.spec, pod.spec)))
      return { code: 'host-port' };
    return this.ruleAgainst(node);
  }

  /** Returns the rule that excludes a node, as far as that is known without its pods. */
  ruleAgainst(node: Node): Conflict | undefined {
    const [code] = this.#rules.find(([, excludes]) => excludes(node)) ?? [];
    return code && { code };
  }

  /** Returns how much of a resource no pod has requested. */
  free(node: Node, resource: string): number {
    const { [resource]: allocatable } = (node.allocatable ?? {}) as Record<string, string | undefined>;
    if (resource === 'pods' && allocatable === undefined) return Infinity;
    return (this.#known.get(node.meta.name) ?? []).reduce(
      (rest, { pod }) => rest - (requestsOf(pod).get(resource) ?? 0),
      thousandths(parseAmount(allocatable)),
    );
  }

  /** Leaves out the candidate's predecessor. */
  #locate(pods: readonly (readonly [Candidate, string | undefined])[]): readonly Located[] {
    const { name, namespace } = this.#pod;
    return pods.flatMap(([pod, nodeName = '']) => {
      const node = this.#model.state.nodes.get(nodeName);
      return node && (pod.name !== name || pod.namespace !== namespace) ? { pod, node } : [];
    });
  }

  /** By default, a cordoned node still counts as a domain, which then has the fewest pods. */
  #skews(spread: Spread, all: readonly Located[]): (node: Node) => boolean {
    const pod = this.#pod;
    const { topologyKey = '', maxSkew = 1, minDomains = 1, nodeAffinityPolicy, nodeTaintsPolicy } = spread;
    const placement = placementSpec({ ...pod.spec, nodeName: undefined });
    const isHonored = ({ type }: { readonly type: string }): boolean =>
      type === 'taint' ? nodeTaintsPolicy === 'Honor' : nodeAffinityPolicy !== 'Ignore';
    const counts = (node: Node): boolean =>
      spreadsOf(pod).every((one) => domainOf(node, one) !== undefined) &&
      !exclusionsOn(placement, this.#model.asCordoned(node)).some(isHonored);
    const nodes = new Set([...this.#model.state.nodes.values()].filter((node) => node && counts(node)));
    const pods = new Map([...nodes].map((node) => [node?.meta.labels[topologyKey], 0]));
    for (const { pod: other, node } of all) {
      const domain = domainOf(node, spread);
      if (nodes.has(node) && isSpreadWith(pod, spread, other)) pods.set(domain, (pods.get(domain) ?? 0) + 1);
    }
    const fewest = pods.size < minDomains ? 0 : Math.min(...pods.values());
    const own = Number(isSpreadWith(pod, spread, pod));
    return (node) => {
      const domain = domainOf(node, spread);
      return domain === undefined || (pods.get(domain) ?? 0) + own - fewest > maxSkew;
    };
  }
}

const requests = new WeakMap<object, Amounts>();

/** Returns the requests in thousandths, whose sums are exact. A pod also takes one of the node's `pods`. */
export function requestsOf({ spec }: Candidate): Amounts {
  return memo(requests, spec, () => {
    const { containers = [], initContainers = [], overhead } = spec;
    const lists = [...containers, ...initContainers, spec].map(({ resources }) => resources?.requests);
    const names = new Set([...lists, overhead].flatMap((list) => Object.keys(list ?? {})));
    const amounts = [...names].map((name) => [name, thousandths(sumRequests(spec, name))] as const);
    return new Map([['pods', 1000], ...amounts.filter(([, amount]) => amount > 0)]);
  });
}

function thousandths(amount: number): number {
  return Math.round(amount * 1000);
}

/** Returns whether a pod has a rule that {@link Neighbors} ignores. */
export function hasUnknownRule(pod: Candidate): boolean {
  const { resourceClaims = [], schedulingGates = [], affinity } = pod.spec;
  const { length } = [affinity?.podAffinity, affinity?.podAntiAffinity].flatMap(
    (rules) => rules?.requiredDuringSchedulingIgnoredDuringExecution ?? [],
  );
  const ignoredTerms = length - affinityOf(pod).length - antiAffinityOf(pod).length;
  return ignoredTerms + resourceClaims.length + schedulingGates.length > 0;
}

/** Returns the topology keys by which one of two pods avoids the other. */
export function keysApart(a: Candidate, b: Candidate): readonly string[] {
  const avoided = (one: Candidate, other: Candidate) =>
    antiAffinityOf(one).filter((term) => matches(one, term, other));
  return [...avoided(a, b), ...avoided(b, a)].map(({ topologyKey = '' }) => topologyKey);
}

/** Returns whether the `other` pod's node can decide which nodes an affinity or a spread allows. */
export function follows(pod: Candidate, other: Candidate): boolean {
  return (
    affinityOf(pod).some((term) => matches(pod, term, other)) ||
    spreadsOf(pod).some((spread) => isSpreadWith(pod, spread, other))
  );
}

function affinityOf({ spec }: Candidate): readonly Term[] {
  const terms = spec.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  return terms.filter(({ namespaceSelector }) => !namespaceSelector);
}

/** The pods of all namespaces are known only for single nodes, and the labels of namespaces not at all. */
function antiAffinityOf({ spec }: Candidate): readonly Term[] {
  const terms = spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  return terms.filter(
    ({ namespaceSelector: selector, topologyKey }) =>
      !selector ||
      (topologyKey === HOSTNAME &&
        !selector.matchExpressions?.length &&
        !Object.keys(selector.matchLabels ?? {})[0]),
  );
}

function spreadsOf({ spec }: Candidate): readonly Spread[] {
  return spec.topologySpreadConstraints?.filter((one) => one.whenUnsatisfiable === 'DoNotSchedule') ?? [];
}

function domainOf({ meta }: Node, { topologyKey = '' }: Term | Spread): string | undefined {
  return meta.labels[topologyKey];
}

function matches(owner: Candidate, term: Term, other: Candidate): boolean {
  const { namespaces = [], namespaceSelector, mismatchLabelKeys = [] } = term;
  const isInScope =
    namespaceSelector !== undefined ||
    (namespaces.length > 0 ? namespaces : [owner.namespace]).some((one) => one === other.namespace);
  const differs = (key: string): boolean => !(key in owner.labels) || owner.labels[key] !== other.labels[key];
  return isInScope && isSelected(owner, term, other) && mismatchLabelKeys.every(differs);
}

function isSpreadWith(owner: Candidate, spread: Spread, other: Candidate): boolean {
  return owner.namespace === other.namespace && isSelected(owner, spread, other);
}

function isSelected(
  owner: Candidate,
  rule: { readonly labelSelector?: Json<V1LabelSelector>; readonly matchLabelKeys?: readonly string[] },
  other: Candidate,
): boolean {
  const agrees = (key: string): boolean => !(key in owner.labels) || owner.labels[key] === other.labels[key];
  return selects(rule.labelSelector, other) && (rule.matchLabelKeys ?? []).every(agrees);
}

function repels(pod: Candidate, all: readonly Located[]): (node: Node) => boolean {
  const taken = all.flatMap(({ pod: other, node }) =>
    keysApart(pod, other).map((key) => [key, node.meta.labels[key]] as const),
  );
  return ({ meta: { labels } }) =>
    taken.some(([key, domain]) => domain !== undefined && labels[key] === domain);
}

/** A partner must match all terms. The first pod that is its own partner may go anywhere. */
function lacksPartner(pod: Candidate, all: readonly Located[]): (node: Node) => boolean {
  const terms = affinityOf(pod);
  if (terms.length === 0) return () => false;
  const isPartner = (other: Candidate): boolean => terms.every((term) => matches(pod, term, other));
  const partners = all.filter((other) => isPartner(other.pod));
  const isFirst = partners.length === 0 && isPartner(pod);
  const isMet = (node: Node, term: Term): boolean =>
    domainOf(node, term) !== undefined &&
    (isFirst || partners.some((partner) => domainOf(partner.node, term) === domainOf(node, term)));
  return (node) => !terms.every((term) => isMet(node, term));
}
