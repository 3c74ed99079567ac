import type { V1PersistentVolume, V1PersistentVolumeClaim } from '@kubernetes/client-node';
import type { ErrorData } from '../../base/errors.ts';
import { MultiMap } from '../../base/multiMap.ts';
import { parsePodName } from '../../domain/names.ts';
import type { Json, RawObject } from '../../kube/api/types.ts';
import { isNodeReady } from '../../state/members/podState.ts';
import { type VolumeTerms, volumeTermsOf } from '../../state/needs/volumeNodes.ts';
import { networkFault } from '../../state/objects/network.ts';
import type { Node } from '../../state/objects/objects.ts';
import type { Obstacle, PodStart, PreflightCheck, PreflightResult } from './checks.ts';
import type { DeletionCause } from './consequences.ts';
import { affects, type Change, diff } from './diff.ts';
import type { PodItem, SetItem, SimulatedObject, Type } from './item.ts';
import {
  controllerOf,
  createItem,
  groupOf,
  hasType,
  isClaim,
  isPod,
  isSet,
  metadataItem,
  nameKey,
  types,
} from './item.ts';
import { Quotas } from './quotas.ts';
import type { Usage } from './quotaUsage.ts';
import type { ObjectRef } from './refs.ts';
import { controllingSet } from './sets.ts';

/** A kind of object that couldn't be read completely. */
export interface Unchecked {
  /** The plural name in the API, or an API version whose kinds are unknown. */
  readonly resource: string;
  readonly namespace: string | undefined;
  readonly isForbidden?: boolean;
  /** Set if the read has failed or hung. For discovery, the kind is unknown. */
  readonly failure?: Partial<Type> & { readonly error: ErrorData };
}

/** What was read from the server. */
export interface ClusterState {
  /** By UID. */
  readonly items: ReadonlyMap<string, SimulatedObject>;
  /** By name. The value is undefined for a node that doesn't exist. */
  readonly nodes: ReadonlyMap<string, Node | undefined>;
  readonly hasAllNodes: boolean;
  /** The pods of all namespaces on some nodes, with their whole spec. Undefined if that read has failed. */
  readonly podsByNode: ReadonlyMap<string, readonly PodItem[] | undefined>;
  readonly unchecked: readonly Unchecked[];
  /** By the key of their check. */
  readonly checkResults: ReadonlyMap<string, PreflightResult>;
  /** The minor version of Kubernetes, or 0 if it wasn't read. */
  readonly minorVersion: number;
  /** When the objects were read, in ms since 1970. */
  readonly date: number;
}

export function isUnchecked({ unchecked }: ClusterState, { resource }: Type, namespace?: string): boolean {
  return unchecked.some((kind) => kind.resource === resource && kind.namespace === namespace);
}

/** What a simulation did to an object. */
export interface ObjectChange {
  isCreated?: true;
  isDeleted?: true;
  isGone?: true;
  cause?: DeletionCause;
  changes?: readonly Change[];
  /** Those of the changes that the server adds to a step. */
  mutations?: readonly Change[];
  /** The resources of a quota that the object has exceeded when it was created or changed. */
  exceeded?: readonly string[];
  /** For a new pod: identifies its ordinal or node, and its revision. */
  member?: string;
  revision?: string;
  successor?: SimulatedObject;
}

/** Something that makes controllers or steps wait, and that can end without this change. */
export type WaitReason =
  | { readonly type: 'node' | 'eviction'; readonly name: string }
  | { readonly type: 'pod'; readonly name: string; readonly pod: PodItem }
  | { readonly type: 'finalizer'; readonly name: string; readonly object: ObjectRef };

/**
 * A copy of a part of the cluster, with the rules of the API server, the garbage collector
 * (pkg/controller/garbagecollector), and the controllers for namespaces, volume protection and reclaiming.
 * `simulate` adds the controllers of sets, and lets time pass.
 */
export class Model {
  readonly state: ClusterState;
  /** The objects that exist, by UID. */
  readonly items = new Map<string, SimulatedObject>();
  readonly changed = new Map<SimulatedObject, ObjectChange>();
  /** The sets whose controllers react, because they or their pods were changed. */
  readonly active = new Set<SetItem>();
  /** The UIDs of the active sets whose controllers have nothing to do until something changes. */
  readonly idle = new Set<string>();
  /** Each time that a pod started or stopped serving, in order. */
  readonly timeline: { readonly pod: PodItem; readonly change: 1 | -1 }[] = [];
  readonly waitReasons = new Map<string, WaitReason>();
  /** The names of the nodes that the change closes to new pods, so that their pods have to move. */
  readonly cordoned = new Set<string>();
  /** A node that the scheduler may choose for each new pod. */
  readonly assumedNodes = new Map<PodItem, string>();
  /** Successors whose controller isn't simulated, until they have a node. Each has its predecessor's UID. */
  readonly unplaced = new Set<PodItem>();
  /** By that UID: why such a successor gets no node. */
  readonly stranded = new Map<string, Obstacle>();
  /** The new pods that can't start. */
  readonly obstacles = new Map<PodItem, Obstacle>();
  /** The checks that the simulation needs, by key. */
  readonly checks = new Map<string, PreflightCheck>();
  readonly quotas: Quotas;
  /** The failing pods that are replaced as a remedy, so that their successors are assumed to start. */
  readonly retried = new Set<PodItem>();
  /**
   * How far the cluster has healed. After `failures`, the pods and nodes that were broken are ready, and
   * finalizers are removed. After `obstacles`, all new pods are admitted and start, too.
   */
  healed: 'nothing' | 'failures' | 'obstacles' = 'nothing';
  /** Increases with each change. */
  version = 0;

  readonly #byName = new Map<string, SimulatedObject>();
  readonly #dependents = new MultiMap<SimulatedObject>();
  readonly #claimUsers = new MultiMap<PodItem>();
  readonly #terminating = new Set<SimulatedObject>();
  /** The UIDs of the owners that no longer keep their dependents. */
  readonly #released = new Set<string>();
  readonly #starting = new Set<PodItem>();
  readonly #serving = new Set<PodItem>();
  readonly #prepare: (pod: PodItem) => PodStart;

  /** `prepare` does what the cluster does before a new pod runs. */
  constructor(state: ClusterState, prepare: (pod: PodItem) => PodStart = () => 'starts') {
    this.state = state;
    this.#prepare = prepare;
    for (const item of state.items.values()) this.#index({ ...item });
    this.quotas = new Quotas(state.items, this.items.values());
    for (const pod of this.pods) {
      if (this.wasServing(pod)) this.#serving.add(pod);
      if (isUnchecked(state, types.Claim, pod.namespace)) this.#assumeClaims(pod);
    }
  }

  /** Returns the result of a check. If there is none yet, `predict` gets it and simulates again. */
  ask(check: PreflightCheck, key = JSON.stringify(check)): PreflightResult | undefined {
    if (!this.checks.has(key)) this.checks.set(key, check);
    return this.state.checkResults.get(key);
  }

  /** Returns the object with this UID, unless it is gone. */
  find({ uid = '' }: Pick<ObjectRef, 'uid'>): SimulatedObject | undefined {
    return this.items.get(uid);
  }

  /** Returns an object as it was read, or undefined if it is new. */
  original<T extends Pick<SimulatedObject, 'uid'>>(item: T): T | undefined {
    return this.state.items.get(item.uid) as T | undefined;
  }

  get pods(): readonly PodItem[] {
    return [...this.items.values()].filter(isPod);
  }

  get sets(): readonly SetItem[] {
    return [...this.items.values()].filter(isSet);
  }

  /** The pods that the controllers of sets have created. */
  get newPods(): readonly PodItem[] {
    return this.marked('member').filter(isPod);
  }

  /** Returns the deleted objects that existed at the start. Some may have been terminating already. */
  deleted({ exceptTerminating = false } = {}): readonly SimulatedObject[] {
    return this.marked('isDeleted').filter((item) => {
      const { isCreated, cause } = this.changeOf(item);
      return !isCreated && !(exceptTerminating && cause === 'terminating');
    });
  }

  /** Returns the objects whose change has this field. */
  marked(field: keyof ObjectChange): readonly SimulatedObject[] {
    return [...this.changed.keys()].filter((item) => this.changeOf(item)[field]);
  }

  /** The change is empty if the simulation hasn't touched the object. */
  changeOf(item: SimulatedObject): Readonly<ObjectChange> {
    return this.changed.get(item) ?? {};
  }

  named(
    type: Omit<Type, 'resource'>,
    namespace: string | undefined,
    name: string,
  ): SimulatedObject | undefined {
    return this.#byName.get(nameKey({ ...type, namespace, name }));
  }

  dependentsOf({ uid }: SimulatedObject): readonly SimulatedObject[] {
    return [...this.#dependents.get(uid)];
  }

  podsOf(owner: SimulatedObject): readonly PodItem[] {
    return this.dependentsOf(owner).filter(isPod);
  }

  usersOf(claim: SimulatedObject): readonly PodItem[] {
    return [...this.#claimUsers.get(nameKey(claim))];
  }

  /** Returns the claims of a pod that exist. */
  claimsOf({ namespace, claims }: Pick<PodItem, 'namespace' | 'claims'>): readonly SimulatedObject[] {
    return claims.flatMap((name) => this.named(types.Claim, namespace, name) ?? []);
  }

  /**
   * Returns the UIDs of the changed claims that are generic ephemeral volumes of changed pods. The name isn't
   * enough: the pod must own the claim (`VolumeIsForPod` in k8s.io/component-helpers/storage/ephemeral).
   */
  ephemeralClaimUids(): ReadonlySet<string | undefined> {
    const changed = [...this.changed.keys()];
    const namesByPod = new Map(changed.filter(isPod).map((pod) => [pod.uid, pod.ephemeralClaims]));
    const claims = changed
      .filter(isClaim)
      .filter(({ name, owners }) => owners.some(({ uid }) => namesByPod.get(uid)?.includes(name)));
    return new Set(claims.map(({ uid }) => uid));
  }

  boundVolume(claim: SimulatedObject): SimulatedObject | undefined {
    return this.named(types.Volume, undefined, volumeOf(claim) ?? '');
  }

  /** Returns where a claim's volume can be used. An unread volume counts as reachable everywhere. */
  volumeTermsOf(claim: SimulatedObject): VolumeTerms {
    const volume = this.boundVolume(claim);
    return volume && volumeTermsOf(volume.raw);
  }

  /** Returns the names of the claims that prevent a pod from starting. */
  unusableClaims({ namespace, claims }: PodItem): readonly string[] {
    const isKnown = !isUnchecked(this.state, types.Claim, namespace);
    return claims.filter((name) => this.named(types.Claim, namespace, name)?.isTerminating ?? isKnown);
  }

  /** Returns whether a node wasn't ready when it was read. A node that couldn't be read counts as ready. */
  hasFailed(name: string | undefined): boolean {
    const node = this.state.nodes.get(name ?? '');
    return node !== undefined && !isNodeReady(node);
  }

  /** Returns whether a node has failed, and hasn't healed. */
  isDown(name: string | undefined): boolean {
    return this.healed === 'nothing' && this.hasFailed(name);
  }

  /** Returns whether a pod's node can't stop or start it. With hostNetwork, it needs no pod network. */
  isStuck({ node, spec: { hostNetwork } }: PodItem): boolean {
    return this.hasFailed(node) && !(hostNetwork && networkFault(this.state.nodes.get(node ?? '')));
  }

  /** Returns whether a node is cordoned, not ready or gone. */
  isClosed(name: string | undefined): boolean {
    const { nodes, hasAllNodes } = this.state;
    const node = nodes.get(name ?? '');
    if (!node) return name !== undefined && (hasAllNodes || nodes.has(name) || this.cordoned.has(name));
    return this.asCordoned(node).unschedulable || !isNodeReady(node);
  }

  /** Returns a node as it is after the change. */
  asCordoned(node: Node): Node {
    return this.cordoned.has(node.meta.name) ? { ...node, unschedulable: true } : node;
  }

  /** Returns whether a pod was ready for clients when it was read. */
  wasServing({ uid }: PodItem): boolean {
    const pod = this.state.items.get(uid);
    return pod !== undefined && isPod(pod) && pod.isReady && !pod.isTerminating && !this.hasFailed(pod.node);
  }

  /** Records a change of an object. */
  note(item: SimulatedObject, more: ObjectChange): void {
    this.version++;
    // The start or end of a pod concerns only its owners. Any other change may concern all sets.
    if (isPod(item) && !more.changes) for (const { uid } of item.owners) this.idle.delete(uid);
    else this.idle.clear();
    this.changed.set(item, { ...this.changeOf(item), ...more });
  }

  /** Creates an object. A pod becomes ready in {@link startPods}. `usage` overrides its quota usage. */
  create(type: Type, raw: RawObject, more: ObjectChange = {}, usage?: Usage): SimulatedObject {
    const item = createItem(type, { ...raw, metadata: { ...raw.metadata, uid: `created-${this.version}` } });
    this.#index(item);
    this.note(item, { ...more, isCreated: true });
    this.#charge(item, usage);
    if (isSet(item)) this.active.add(item);
    if (isPod(item)) this.#starting.add(item);
    return item;
  }

  update(item: SimulatedObject, raw: RawObject, changes = diff(item.raw, raw)): void {
    item.raw = raw;
    if (affects(changes, 'metadata', 'ownerReferences')) this.setOwners(item, metadataItem(item, raw).owners);
    if (affects(changes, 'metadata', 'finalizers')) {
      item.finalizers = metadataItem(item, raw).finalizers;
      this.follow(item);
    }
    const earlier = this.changeOf(item).changes ?? [];
    this.note(item, { changes: [...earlier, ...changes] });
    this.#charge(item);
    if (isSet(item)) this.active.add(item);
    // A new reclaim policy also applies to a volume that was released earlier.
    if ((item.raw as Json<V1PersistentVolume>).status?.phase === 'Released') this.#reclaim(item, undefined);
  }

  setOwners(item: SimulatedObject, owners: SimulatedObject['owners']): void {
    if (owners.length !== item.owners.length || owners.some(({ uid }, at) => uid !== item.owners[at]?.uid))
      this.idle.clear();
    for (const { uid } of item.owners) this.#dependents.delete(uid, item);
    item.owners = owners;
    for (const { uid } of owners) this.#dependents.add(uid, item);
  }

  /** Lets the controller of a set react. Returns undefined if the set doesn't exist. */
  activate(ref: Pick<ObjectRef, 'uid'>): SetItem | undefined {
    const set = this.find(ref);
    if (!set || !isSet(set)) return undefined;
    this.active.add(set);
    return set;
  }

  /** Lets the controllers finish a deletion that began before the simulation. */
  follow(item: SimulatedObject): void {
    if (item.isTerminating) this.#terminating.add(item);
  }

  /** Marks an object and its dependents for deletion. They disappear in {@link finishDeletions}. */
  delete(item: SimulatedObject, cause?: DeletionCause): void {
    if (this.changeOf(item).isDeleted) return;
    this.note(item, { isDeleted: true, cause: item.isTerminating ? 'terminating' : cause });
    item.isTerminating = true;
    this.#terminating.add(item);
    if (isPod(item)) this.#stop(item);
    // A finalizer also keeps the dependents: the garbage collector waits until their owner is gone.
    else if (item.finalizers.length === 0) this.#collect(item);
    for (const pod of this.usersOf(item)) this.follow(pod);
    this.#deleteContents(item);
  }

  /** Like {@link delete}, but assumes that a controller which isn't simulated creates a successor. */
  deletePod(pod: PodItem): void {
    this.delete(pod);
    const hasOtherController = controllerOf(pod) && !controllingSet(this.items, pod);
    if (hasOtherController && !pod.hasEnded) this.note(pod, { successor: pod });
  }

  /** Moves the end of a deleted pod to the start of the timeline. */
  countAsStoppedFirst(pod: PodItem): void {
    const at = this.timeline.findLastIndex((entry) => entry.pod === pod);
    if (at >= 0 && this.wasServing(pod)) this.timeline.unshift(...this.timeline.splice(at, 1));
  }

  /** Removes the terminating objects that nothing holds. */
  finishDeletions(): void {
    this.endNow([...this.#terminating]);
  }

  /** Removes these terminating objects, unless something holds them. Returns whether all are gone. */
  endNow(items: readonly SimulatedObject[]): boolean {
    return items.filter((item) => !this.#tryToRemove(item)).length === 0;
  }

  isStarting(pod: PodItem): boolean {
    return this.#starting.has(pod);
  }

  /** Makes the new pods ready, unless something stands in their way. */
  startPods(only?: readonly PodItem[]): void {
    for (const pod of only ?? [...this.#starting]) {
      const start = this.#prepare(pod);
      if (typeof start === 'object') this.obstacles.set(pod, start);
      else this.obstacles.delete(pod);
      if (start !== 'starts') continue;
      this.#starting.delete(pod);
      this.makeReady(pod);
    }
  }

  makeReady(pod: PodItem): void {
    this.version++;
    pod.isReady = pod.isScheduled = true;
    this.#serving.add(pod);
    this.timeline.push({ pod, change: 1 });
  }

  /** Lets these pods, all nodes and all finalizers heal. Notes what the controllers had to wait for. */
  healFailures(pods: readonly PodItem[]): void {
    if (this.healed === 'nothing') this.healed = 'failures';
    for (const pod of pods) {
      if (pod.isTerminating || pod.hasEnded || this.#serving.has(pod)) continue;
      const lacksClaim = !pod.isScheduled && this.unusableClaims(pod).length > 0;
      const isBlocked = this.#starting.has(pod) ? this.#prepare(pod) !== 'starts' : lacksClaim;
      const isStuck = !this.#starting.has(pod) && this.isStuck(pod);
      if (isBlocked && !isStuck) continue;
      this.#block(isStuck ? { type: 'node', name: pod.node ?? '' } : { type: 'pod', name: pod.name, pod });
      if (!this.#starting.has(pod)) this.makeReady(pod);
    }
  }

  #index(item: SimulatedObject): void {
    this.items.set(item.uid, item);
    this.#byName.set(nameKey(item), item);
    this.setOwners(item, item.owners);
    if (!isPod(item)) return;
    for (const name of item.claims) this.#claimUsers.add(nameKey({ ...item, ...types.Claim, name }), item);
  }

  /** If claims can't be listed, those that pods name are assumed to exist. */
  #assumeClaims(pod: PodItem): void {
    const { namespace } = pod;
    for (const name of pod.claims.filter((claim) => !this.named(types.Claim, namespace, claim))) {
      const ownerReferences = pod.ephemeralClaims.includes(name) ? [{ ...pod, controller: true }] : [];
      const metadata = { namespace, name, uid: `assumed-${namespace}/${name}`, ownerReferences };
      this.#index(createItem(types.Claim, { metadata, spec: { volumeName: '' } }));
    }
  }

  #charge(item: SimulatedObject, usage?: Usage): void {
    const exceeded = this.quotas.exceededBy(item, usage);
    if (exceeded.length > 0) this.note(item, { exceeded });
    this.quotas.charge(item, usage);
  }

  #stop(pod: PodItem): void {
    this.#starting.delete(pod);
    if (this.#serving.delete(pod)) this.timeline.push({ pod, change: -1 });
    for (const owner of pod.owners) this.activate(owner);
    // A StatefulSet may be waiting for the name of a pod that isn't its own.
    const namesake = this.named(types.StatefulSet, pod.namespace, parsePodName(pod.name)?.parent ?? '');
    if (namesake) this.activate(namesake);
  }

  /** Deletes the dependents that have no other owner. An owner that wasn't read is assumed to stay. */
  #collect(owner: SimulatedObject): void {
    this.#released.add(owner.uid);
    for (const item of this.dependentsOf(owner)) {
      // The garbage collector never deletes a cluster-scoped object because of a namespaced owner.
      const isValid = owner.namespace === undefined || owner.namespace === item.namespace;
      if (isValid && item.owners.every(({ uid }) => this.#released.has(uid))) this.delete(item, 'owner');
    }
  }

  /** Deletes what goes with an object although it isn't its dependent. Returns these objects. */
  #deleteContents(item: SimulatedObject): readonly SimulatedObject[] {
    let [cause, contents]: [DeletionCause, readonly SimulatedObject[]] = ['owner', []];
    if (hasType(item, types.Namespace)) {
      const all = [...this.items.values()].filter(({ namespace }) => namespace === item.name);
      // The namespace controller deletes the other objects only when all pods are gone.
      [cause, contents] = ['namespace', all.some(isPod) ? all.filter(isPod) : all];
    } else if (hasType(item, types.Definition)) {
      const isInstance = (other: SimulatedObject): boolean =>
        `${other.resource}.${groupOf(other)}` === item.name;
      [cause, contents] = ['definition', [...this.items.values()].filter(isInstance)];
    } else if (hasType(item, types.Service)) {
      contents = [this.named(types.Endpoints, item.namespace, item.name) ?? []].flat();
    }
    for (const other of contents) this.delete(other, cause);
    return contents;
  }

  #tryToRemove(item: SimulatedObject): boolean {
    if (this.#deleteContents(item).length > 0 || this.#isHeld(item)) return false;
    this.#remove(item);
    return true;
  }

  #isHeld(item: SimulatedObject): boolean {
    const waitReasons = item.finalizers.map((name): WaitReason => ({
      type: 'finalizer',
      name,
      object: item,
    }));
    if (isPod(item) && item.isScheduled && item.hasGracePeriod && !item.hasEnded && this.isStuck(item))
      waitReasons.push({ type: 'node', name: item.node ?? '' });
    for (const reason of waitReasons) this.#block(reason);
    if (waitReasons.length > 0 && this.healed === 'nothing') return true;
    // The pvc-protection controller ignores pods that aren't scheduled.
    if (isClaim(item)) return this.usersOf(item).some(({ isScheduled }) => isScheduled);
    if (hasType(item, types.Volume)) {
      const { namespace, name = '' } = (item.raw as Json<V1PersistentVolume>).spec?.claimRef ?? {};
      return volumeOf(this.named(types.Claim, namespace, name)) === item.name;
    }
    return false;
  }

  #block(reason: WaitReason): void {
    const { uid = '' } = ('object' in reason && reason.object) || ('pod' in reason && reason.pod) || {};
    this.waitReasons.set(`${reason.type} ${reason.name} ${uid}`, reason);
  }

  #remove(item: SimulatedObject): void {
    this.note(item, this.changeOf(item).isDeleted ? { isGone: true } : TERMINATED);
    this.quotas.release(item);
    this.#terminating.delete(item);
    this.items.delete(item.uid);
    this.#byName.delete(nameKey(item));
    for (const { uid } of item.owners) this.#dependents.delete(uid, item);
    this.#collect(item);
    if (isPod(item)) {
      for (const claim of this.claimsOf(item)) this.follow(claim);
      for (const name of item.claims)
        this.#claimUsers.delete(nameKey({ ...item, ...types.Claim, name }), item);
    }
    const volume = isClaim(item) && this.boundVolume(item);
    if (!volume) return;
    this.follow(volume);
    this.#reclaim(volume, 'reclaim');
  }

  #reclaim(volume: SimulatedObject, cause: DeletionCause | undefined): void {
    if (reclaimPolicyOf(volume) === 'Delete') this.delete(volume, cause);
  }
}

const TERMINATED: ObjectChange = { isDeleted: true, isGone: true, cause: 'terminating' };

/** Returns the name of a claim's volume: undefined if it has none, and '' if it is unknown. */
export function volumeOf(claim: SimulatedObject | undefined): string | undefined {
  return (claim?.raw as Json<V1PersistentVolumeClaim> | undefined)?.spec?.volumeName;
}

export function isFreeVolume({ raw, isTerminating }: SimulatedObject): boolean {
  return !isTerminating && (raw as Json<V1PersistentVolume>).status?.phase !== 'Bound';
}

export function reclaimPolicyOf(volume: SimulatedObject | undefined): string | undefined {
  return (volume?.raw as Json<V1PersistentVolume> | undefined)?.spec?.persistentVolumeReclaimPolicy;
}
