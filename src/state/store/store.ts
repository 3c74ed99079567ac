import type { Disposable } from '../../base/disposable.ts';
import { Emitter } from '../../base/emitter.ts';
import { memo } from '../../base/memo.ts';
import { MultiMap } from '../../base/multiMap.ts';
import { claimBase, compareNames, parsePodName } from '../../domain/names.ts';
import type { Delta } from '../../kube/api/types.ts';
import { currentHashes } from '../members/currentHashes.ts';
import { isNodeReady, isNodeUnreachable, nodeChangedAt } from '../members/podState.ts';
import { RejectedPods } from '../members/rejectedPods.ts';
import { detectDeparture } from '../objects/departure.ts';
import { networkFault } from '../objects/network.ts';
import type { Claim, DaemonSet, Node, Pod, SetObject, StatefulSet, Warning } from '../objects/objects.ts';
import type { PodEvidence, TemplateHistory, Vacancy } from '../objects/podEvidence.ts';
import { isSetKind, type SetKind } from '../objects/refs.ts';
import type { ResourceName, WatchedObject } from './resources.ts';
import { isPlacementChanged, MutableStoreChange, sameFacts, type StoreChange } from './storeChange.ts';
import type { StoreView } from './storeView.ts';

/** `page` contains the first objects of a long list. */
type StoreDelta =
  Delta<WatchedObject> | { readonly type: 'page'; readonly objects: readonly WatchedObject[] };

const nameStem = (pod: string): string => pod.slice(0, -5);

const NO_WARNINGS: readonly Warning[] = [];

/** Stores and indexes a context's objects. Reports which sets and nodes each change affects. */
export class Store implements StoreView, Disposable {
  readonly context: string;
  readonly clusterId: string | undefined;
  readonly #objects = new Map<string, WatchedObject>();
  readonly #bySource = new Map<string, Set<string>>();
  readonly #sets = new Map<string, SetObject>();
  readonly #setsByName = new Map<string, SetObject>();
  readonly #networkPlugins = new Set<DaemonSet>();
  readonly #nodes = new Map<string, Node>();
  readonly #podsByOwner = new MultiMap<Pod>();
  readonly #podsByNode = new MultiMap<Pod>();
  readonly #unreadyByNode = new MultiMap<Pod>();
  /** Pods by namespace and name. Nested, because a combined key would take 80 bytes for each pod. */
  readonly #podsByName = new Map<string, Map<string, Pod>>();
  /** Pods by claim. Omits claims that are named after their pod: see {@link #podsMounting}. */
  readonly #podsByClaim = new MultiMap<Pod>();
  readonly #claims = new Map<string, Claim>();
  readonly #terminatingClaims = new Set<Claim>();
  readonly #claimsByBase = new MultiMap<Claim>();
  readonly #setsByClaimBase = new MultiMap<string>();
  readonly #kept = new Set<string>();
  readonly #warnings = new MultiMap<Warning>();
  /** By the UID of the pod. */
  readonly #podEvidence = new Map<string, PodEvidence>();
  /** By the UID of the set. */
  readonly #vacancies = new Map<string, Vacancy>();
  /** By the UID of the set. */
  readonly #histories = new Map<string, TemplateHistory>();
  /** By the UID of the set. */
  readonly #currentHashes = new Map<string, readonly string[]>();
  /** By namespace and {@link nameStem}. */
  readonly #evictions = new Map<string, ReadonlyMap<string, readonly Warning[]>>();
  readonly #rejectedPods = new RejectedPods();
  readonly #changed = new Emitter<StoreChange>();
  #sortedNodes: readonly Node[] | undefined;
  #nodesKnown = false;

  readonly onDidChange = this.#changed.event;

  constructor(context: string, clusterId?: string) {
    this.context = context;
    this.clusterId = clusterId;
  }

  /** `source` identifies the watch. A `replace` only replaces the objects of the same watch. */
  apply(source: string, resource: ResourceName, delta: StoreDelta): void {
    this.#apply(source, resource, delta, false);
  }

  #apply(source: string, resource: ResourceName, delta: StoreDelta, forgotten: boolean): void {
    const touched = new MutableStoreChange();
    const owned = memo(this.#bySource, source, () => new Set<string>());
    switch (delta.type) {
      case 'put':
        this.#put(delta.object, owned, touched);
        break;
      case 'page':
        for (const object of delta.objects) this.#put(object, owned, touched);
        break;
      case 'remove':
        this.#remove(delta.uid, owned, touched);
        break;
      case 'replace': {
        for (const object of delta.objects) this.#put(object, owned, touched);
        this.#removeOthers(delta.objects, owned, touched);
        // Claims can be shown as retained only after the sets were listed.
        if (resource === 'statefulsets') {
          for (const { meta } of this.retainedClaims()) touched.namespaces.add(meta.namespace);
        }
        break;
      }
    }
    if (resource === 'nodes' && delta.type === 'replace' && this.#nodesKnown === forgotten) {
      this.#nodesKnown = !forgotten;
      // These also depend on whether all nodes are known.
      for (const name of this.#nodes.keys()) touched.nodes.add(name);
      for (const set of this.#sets.values()) this.#touch(set, touched);
    }
    // Objects of a stopped watch may still exist, so don't report them as deleted.
    if (forgotten) touched.unwatched = touched.gone.splice(0);
    if (touched.namespaces.size > 0 || touched.nodes.size > 0) this.#report(touched);
  }

  /** Reports a change, together with the sets whose rows may name a network plugin on an affected node. */
  #report(touched: MutableStoreChange): void {
    if (touched.hasNetworkPlugin) this.#touchSuspectNodes(touched);
    let hasFault = false;
    for (const name of touched.nodes) {
      const isFaulty = networkFault(this.#nodes.get(name)) !== undefined;
      hasFault ||= isFaulty;
      // On other nodes, only the warning of a pod that isn't ready can point to the plugin.
      for (const pod of (isFaulty ? this.#podsByNode : this.#unreadyByNode).get(name)) {
        if (isFaulty || this.#warnings.get(pod.meta.uid).size > 0) this.#touch(pod, touched);
      }
    }
    // The fault also explains why a DaemonSet has no pod on the node.
    if (hasFault)
      for (const set of this.#sets.values()) if (set.kind === 'DaemonSet') this.#touch(set, touched);
    this.#changed.fire(touched);
  }

  /** Adds the nodes that may lack a network. The plugin's DaemonSet and its events may explain why. */
  #touchSuspectNodes(touched: MutableStoreChange): void {
    for (const [name, node] of this.#nodes)
      if (networkFault(node) || this.#unreadyByNode.get(name).size > 0) touched.nodes.add(name);
  }

  /** Removes the objects of a stopped watch. They may still exist in the cluster. */
  forget(source: string, resource: ResourceName): void {
    this.#apply(source, resource, { type: 'replace', objects: [] }, true);
    this.#bySource.delete(source);
  }

  /** Replaces a pod's warnings and other evidence, which are read on demand rather than watched. */
  setWarnings(involved: string, warnings: readonly Warning[], podEvidence?: PodEvidence): void {
    const pod = this.pod(involved);
    if (!pod) return;
    this.#replaceWarnings(involved, warnings);
    if (podEvidence) this.#podEvidence.set(involved, podEvidence);
    this.#reportOn([pod]);
  }

  /** Records that a member of a set has no pod. The record ends when it gets one. */
  setVacancy(set: SetObject, vacancy: Vacancy): void {
    this.#vacancies.set(set.meta.uid, vacancy);
    this.#reportOn([set]);
  }

  setHistory(set: SetObject, history: TemplateHistory): void {
    if (!this.set(set.meta.uid)) return;
    this.#histories.set(set.meta.uid, history);
    this.#currentHashes.delete(set.meta.uid);
    this.#reportOn([set]);
  }

  historyOf(setUid: string): TemplateHistory | undefined {
    return this.#histories.get(setUid);
  }

  currentHashesOf(uid: string): readonly string[] {
    const set = this.set(uid);
    if (set?.kind !== 'DaemonSet') return [];
    return memo(this.#currentHashes, uid, () => currentHashes(set, this.podsOf(uid), this.historyOf(uid)));
  }

  setEvictions(namespace: string, evictions: readonly Warning[]): void {
    const byStem = Map.groupBy(evictions, ({ involved }) => nameStem(involved.name));
    this.#evictions.set(namespace, byStem);
    this.#reportOn(this.sets([namespace]));
  }

  #reportOn(objects: readonly WatchedObject[]): void {
    const touched = new MutableStoreChange();
    for (const object of objects) this.#touch(object, touched);
    this.#report(touched);
  }

  podEvidenceOf(uid: string): PodEvidence | undefined {
    return this.#podEvidence.get(uid);
  }

  vacancyOf(setUid: string): Vacancy | undefined {
    const vacancy = this.#vacancies.get(setUid);
    return vacancy?.generation === this.set(setUid)?.generation ? vacancy : undefined;
  }

  /** Returns the evictions of pods whose names differ from this one's at most in the random suffix. */
  evictionsLike({ namespace, name }: Pod['meta']): readonly Warning[] {
    return this.#evictions.get(namespace)?.get(nameStem(name)) ?? NO_WARNINGS;
  }

  rejectedPod(setUid: string, member: string): Pod | undefined {
    return this.#rejectedPods.of(setUid, member);
  }

  #replaceWarnings(involved: string, warnings: readonly Warning[]): void {
    for (const old of [...this.#warnings.get(involved)]) this.#warnings.delete(involved, old);
    for (const warning of warnings) this.#warnings.add(involved, warning);
  }

  /** Returns whether the namespaces have no sets. */
  isEmpty(namespaces: readonly string[] | undefined): boolean {
    for (const set of this.#sets.values()) {
      if (!namespaces || namespaces.includes(set.meta.namespace)) return false;
    }
    return true;
  }

  sets(namespaces?: readonly string[]): readonly SetObject[] {
    const all = [...this.#sets.values()];
    return namespaces ? all.filter((set) => namespaces.includes(set.meta.namespace)) : all;
  }

  set(uid: string): SetObject | undefined {
    return this.#sets.get(uid);
  }

  setNamed(kind: SetKind, namespace: string, name: string): SetObject | undefined {
    return this.#setsByName.get(`${kind}/${namespace}/${name}`);
  }

  networkPlugins(): readonly DaemonSet[] {
    return [...this.#networkPlugins];
  }

  pod(uid: string): Pod | undefined {
    const object = this.#objects.get(uid);
    return object?.kind === 'Pod' ? object : undefined;
  }

  podNamed(namespace: string, name: string): Pod | undefined {
    return this.#podsByName.get(namespace)?.get(name);
  }

  podNames(namespace: string): readonly string[] {
    return [...(this.#podsByName.get(namespace)?.keys() ?? [])];
  }

  podsOf(setUid: string): readonly Pod[] {
    return [...this.#podsByOwner.get(setUid)];
  }

  podsOn(node: string): readonly Pod[] {
    return [...this.#podsByNode.get(node)];
  }

  unreadyPodsOn(node: string): readonly Pod[] {
    return [...this.#unreadyByNode.get(node)];
  }

  nodesWithPods(): readonly string[] {
    return Array.from(this.#podsByNode.entries(), ([name]) => name).sort(compareNames);
  }

  node(name: string): Node | undefined {
    return this.#nodes.get(name);
  }

  get nodes(): readonly Node[] | undefined {
    if (!this.#nodesKnown) return undefined;
    this.#sortedNodes ??= [...this.#nodes.values()].sort((a, b) => compareNames(a.meta.name, b.meta.name));
    return this.#sortedNodes;
  }

  claimsOf(set: StatefulSet): readonly Claim[] {
    return claimBases(set).flatMap((key) => [...this.#claimsByBase.get(key)]);
  }

  claim(namespace: string, name: string): Claim | undefined {
    return this.#claims.get(`${namespace}/${name}`);
  }

  podsWithTerminatingClaims(): readonly Pod[] {
    return [...this.#terminatingClaims].flatMap((claim) => this.#podsMounting(claim));
  }

  /** Lists these claims as retained, whatever their names. The user kept them when deleting their owner. */
  keepClaims(uids: readonly string[]): void {
    for (const uid of uids) this.#kept.add(uid);
  }

  /**
   * Returns the claims of deleted StatefulSets, and those from {@link keepClaims}. Claims of deleted
   * StatefulSets are recognized by names like `data-web-0`. Pods that aren't watched may still use them.
   */
  retainedClaims(namespaces?: readonly string[]): readonly Claim[] {
    const found = new Set<Claim>();
    for (const [base, claims] of this.#claimsByBase.entries()) {
      if (!/^[^/]*\/.+-./.test(base) || this.#setsByClaimBase.get(base).size > 0) continue;
      for (const claim of claims) if (!claim.meta.owner) found.add(claim);
    }
    for (const uid of this.#kept) {
      const claim = this.#objects.get(uid);
      if (claim?.kind !== 'PersistentVolumeClaim') continue;
      const base = claimKey(claim);
      if (base === undefined || this.#setsByClaimBase.get(base).size === 0) found.add(claim);
    }
    return [...found].filter(
      (claim) => (!namespaces || namespaces.includes(claim.meta.namespace)) && !this.isMounted(claim),
    );
  }

  /** Returns whether a watched pod uses the claim. */
  isMounted(claim: Claim): boolean {
    return this.#podsMounting(claim).length > 0;
  }

  warningsOf(uid: string): readonly Warning[] {
    return [...this.#warnings.get(uid)];
  }

  dispose(): void {
    this.#changed.dispose();
  }

  #put(object: WatchedObject, owned: Set<string>, touched: MutableStoreChange): void {
    const { uid } = object.meta;
    const old = this.#objects.get(uid);
    if (old === object) return;
    owned.add(uid);
    // Ignore heartbeats, which no row shows.
    if (old && sameFacts(old, object)) return;
    if (old) {
      this.#touch(old, touched);
      this.#index('delete', old);
    } else {
      // Names are unique, so an object with the same name has been deleted, even if its watch hasn't reported
      // that.
      const replaced = this.#withNameOf(object);
      if (replaced) this.#remove(replaced.meta.uid, owned, touched);
    }
    this.#objects.set(uid, object);
    this.#index('add', object);
    this.#touch(object, touched);
    this.#touchDependents(old, object, touched);
    if (object.kind === 'Pod') touched.pods.push(object);
    if (old?.kind === 'Pod') touched.before.set(uid, old);
  }

  #withNameOf({ kind, meta: { namespace, name } }: WatchedObject): WatchedObject | undefined {
    if (kind === 'Pod') return this.podNamed(namespace, name);
    if (kind === 'Node') return this.node(name);
    if (kind === 'PersistentVolumeClaim') return this.claim(namespace, name);
    return kind === 'Event' ? undefined : this.setNamed(kind, namespace, name);
  }

  #removeOthers(objects: readonly WatchedObject[], owned: Set<string>, touched: MutableStoreChange): void {
    if (owned.size === objects.length) return;
    const kept = new Set(objects.map(({ meta }) => meta.uid));
    for (const uid of owned) if (!kept.has(uid)) this.#remove(uid, owned, touched);
  }

  #remove(uid: string, owned: Set<string>, touched: MutableStoreChange): void {
    owned.delete(uid);
    const old = this.#objects.get(uid);
    if (!old) return;
    this.#touch(old, touched);
    this.#touchDependents(old, undefined, touched);
    this.#objects.delete(uid);
    this.#index('delete', old);
    this.#vacancies.delete(uid);
    this.#histories.delete(uid);
    this.#rejectedPods.forget(uid);
    if (old.kind !== 'Pod') return;
    this.#podEvidence.delete(uid);
    touched.gone.push(old);
    this.#replaceWarnings(uid, []);
  }

  /** Adds an object to all indexes, or deletes it from them. */
  #index(action: 'add' | 'delete', object: WatchedObject): void {
    const { uid, name, namespace, owner, deleting } = object.meta;
    const update = <T>(index: Map<string, T>, key: string, value: T) =>
      action === 'add' ? index.set(key, value) : index.delete(key);
    switch (object.kind) {
      case 'StatefulSet':
      case 'DaemonSet':
        update(this.#sets, uid, object);
        this.#currentHashes.delete(uid);
        update(this.#setsByName, `${object.kind}/${namespace}/${name}`, object);
        if (object.kind === 'StatefulSet') {
          for (const key of claimBases(object)) this.#setsByClaimBase[action](key, uid);
        } else if (object.isNetworkPlugin) this.#networkPlugins[action](object);
        break;
      case 'Pod':
        update(this.#podsIn(namespace), name, object);
        this.#podsByOwner[action](owner?.uid, object);
        this.#currentHashes.delete(owner?.uid ?? '');
        this.#podsByNode[action](object.targetNode, object);
        if (object.containers.some(({ ready }) => !ready))
          this.#unreadyByNode[action](object.targetNode, object);
        for (const claim of ownClaims(object)) this.#podsByClaim[action](`${namespace}/${claim}`, object);
        if (action === 'add') this.#fillVacancy(object);
        if (action === 'add') this.#rejectedPods.see(object);
        break;
      case 'Node':
        update(this.#nodes, name, object);
        this.#sortedNodes = undefined;
        break;
      case 'PersistentVolumeClaim':
        update(this.#claims, `${namespace}/${name}`, object);
        this.#claimsByBase[action](claimKey(object), object);
        if (deleting !== undefined) this.#terminatingClaims[action](object);
        break;
      case 'Event':
        this.#warnings[action](object.involved.uid, object);
        break;
    }
  }

  #fillVacancy({ meta: { name, owner, created }, targetNode }: Pod): void {
    const vacancy = owner && this.#vacancies.get(owner.uid);
    if (!vacancy) return;
    const { member, lastCreated = Infinity } = vacancy;
    if (member === name || member === targetNode || created > lastCreated) this.#vacancies.delete(owner.uid);
  }

  #podsIn(namespace: string): Map<string, Pod> {
    return memo(this.#podsByName, namespace, () => new Map<string, Pod>());
  }

  #touch(object: WatchedObject, touched: MutableStoreChange): void {
    if (object.meta.namespace !== '') touched.namespaces.add(object.meta.namespace);
    switch (object.kind) {
      case 'StatefulSet':
        touched.sets.add(object.meta.uid);
        break;
      case 'DaemonSet':
        touched.sets.add(object.meta.uid);
        if (object.isNetworkPlugin) touched.hasNetworkPlugin = true;
        break;
      case 'Pod':
        if (object.meta.owner) touched.sets.add(object.meta.owner.uid);
        if (object.targetNode !== undefined) touched.nodes.add(object.targetNode);
        break;
      case 'Node':
        break;
      case 'PersistentVolumeClaim': {
        const key = claimKey(object);
        if (key !== undefined) for (const uid of this.#setsByClaimBase.get(key)) touched.sets.add(uid);
        for (const pod of this.#podsMounting(object)) this.#touch(pod, touched);
        break;
      }
      case 'Event': {
        const about = this.#objects.get(object.involved.uid);
        if (about) this.#touch(about, touched);
        break;
      }
    }
  }

  /** Adds the sets that depend on a changed node, or the nodes of a set whose spec has changed. */
  #touchDependents(
    before: WatchedObject | undefined,
    after: WatchedObject | undefined,
    touched: MutableStoreChange,
  ): void {
    const { kind, meta } = (after ?? before) as WatchedObject;
    if (kind === 'Node') this.#touchNode(before as Node | undefined, after as Node | undefined, touched);
    if (!isSetKind(kind)) return;
    if ((before as SetObject | undefined)?.generation === (after as SetObject | undefined)?.generation)
      return;
    for (const pod of this.#podsByOwner.get(meta.uid)) this.#touch(pod, touched);
  }

  #touchNode(before: Node | undefined, after: Node | undefined, touched: MutableStoreChange): void {
    const { name } = ((after ?? before) as Node).meta;
    touched.nodes.add(name);
    if (!this.#nodesKnown) return;
    const isNetworkChanged = networkFault(before) !== networkFault(after);
    if (isNetworkChanged || nodeHealth(before) !== nodeHealth(after)) {
      for (const pod of this.#podsByNode.get(name)) this.#touch(pod, touched);
    }
    for (const set of this.#sets.values()) {
      if (set.kind !== 'DaemonSet') continue;
      if (!before || !after || isNetworkChanged || isPlacementChanged(set, before, after)) {
        // Not #touch: for a network plugin, that would add other nodes, which don't depend on this one.
        touched.sets.add(set.meta.uid);
        touched.namespaces.add(set.meta.namespace);
      }
    }
  }

  /**
   * Returns the pods that mount a claim. To save memory, claims created from templates aren't indexed.
   * Such a claim's name ends with the pod's name, so the pod is looked up by name instead.
   */
  #podsMounting({ meta: { namespace, name } }: Claim): readonly Pod[] {
    const found = [...this.#podsByClaim.get(`${namespace}/${name}`)];
    for (let dash = name.indexOf('-'); dash >= 0; dash = name.indexOf('-', dash + 1)) {
      const pod = this.podNamed(namespace, name.slice(dash + 1));
      if (pod?.claims.includes(name)) found.push(pod);
    }
    return found;
  }
}

/** Returns a text that changes whenever the causes of a node's pods can. */
function nodeHealth(node: Node | undefined): string {
  if (!node) return 'gone';
  return isNodeReady(node)
    ? 'ready'
    : [detectDeparture(node), isNodeUnreachable(node), nodeChangedAt(node)].join();
}

/** Returns the key that the claims of each template share: `<namespace>/<template>-<set>`. */
function claimBases({ meta, claimTemplates }: StatefulSet): readonly string[] {
  return claimTemplates.map(({ name }) => `${meta.namespace}/${claimBase(name, meta.name)}`);
}

/** Returns the key of a claim that has a name like `data-web-0`, and undefined for other claims. */
function claimKey(claim: Claim): string | undefined {
  const parsed = parsePodName(claim.meta.name);
  return parsed && `${claim.meta.namespace}/${parsed.parent}`;
}

/** Returns the pod's claims, except those whose names end with the pod's name. */
function ownClaims({ meta, claims }: Pod): readonly string[] {
  return claims.filter((claim) => !claim.endsWith(`-${meta.name}`));
}
