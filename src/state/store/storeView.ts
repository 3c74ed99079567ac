import type { Claim, DaemonSet, Node, Pod, SetObject, StatefulSet, Warning } from '../objects/objects.ts';
import type { PodEvidence, TemplateHistory, Vacancy } from '../objects/podEvidence.ts';
import type { ClusterRef, SetKind } from '../objects/refs.ts';

/** The objects of one cluster, indexed for rows. A method's cost depends only on the size of its result. */
export interface StoreView extends ClusterRef {
  /** All nodes, sorted by `compareNames`. Undefined if nodes haven't been listed yet or can't be listed. */
  readonly nodes: readonly Node[] | undefined;
  /** Returns the sets in `namespaces`, unsorted. If `namespaces` is omitted, returns all sets. */
  sets(namespaces?: readonly string[]): readonly SetObject[];
  set(uid: string): SetObject | undefined;
  setNamed(kind: SetKind, namespace: string, name: string): SetObject | undefined;
  networkPlugins(): readonly DaemonSet[];
  pod(uid: string): Pod | undefined;
  podNamed(namespace: string, name: string): Pod | undefined;
  podNames(namespace: string): readonly string[];
  podsOf(setUid: string): readonly Pod[];
  /** Returns the pods with this `targetNode`. */
  podsOn(node: string): readonly Pod[];
  /** Like {@link podsOn}, but returns only pods with a container that isn't ready. */
  unreadyPodsOn(node: string): readonly Pod[];
  /** Returns the names of the nodes for which {@link podsOn} has pods, sorted by `compareNames`. */
  nodesWithPods(): readonly string[];
  node(name: string): Node | undefined;
  claim(namespace: string, name: string): Claim | undefined;
  /** Returns the pods that use a claim that is being deleted, unsorted and possibly repeated. */
  podsWithTerminatingClaims(): readonly Pod[];
  /** Returns the claims created from the set's templates, including those whose ordinals are out of range. */
  claimsOf(set: StatefulSet): readonly Claim[];
  /** Returns the claims of deleted StatefulSets, unsorted. See `RowSources.isUnused` for their users. */
  retainedClaims(namespaces?: readonly string[]): readonly Claim[];
  warningsOf(uid: string): readonly Warning[];
  podEvidenceOf(podUid: string): PodEvidence | undefined;
  vacancyOf(setUid: string): Vacancy | undefined;
  historyOf(setUid: string): TemplateHistory | undefined;
  /** Returns the result of `currentHashes`. It is cached until the set, its pods or its history change. */
  currentHashesOf(setUid: string): readonly string[];
  evictionsLike(pod: Pod['meta']): readonly Warning[];
  /** See `RejectedPods.of`. */
  rejectedPod(setUid: string, member: string): Pod | undefined;
}
