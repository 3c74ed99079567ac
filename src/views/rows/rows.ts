import type { ErrorData } from '../../base/errors.ts';
import type { SharedFailure } from '../../state/causes/failures.ts';
import type { Reason } from '../../state/causes/reason.ts';
import type { Member, PodAge } from '../../state/members/member.ts';
import type { MemberState } from '../../state/members/memberState.ts';
import type { PodFacts, UnhealthyContainer } from '../../state/members/podState.ts';
import type { RecentEvent, Restart } from '../../state/members/recentEvents.ts';
import type { RolloutBlocker } from '../../state/members/rollout.ts';
import type { Manager } from '../../state/objects/managers.ts';
import type { NodeVersions } from '../../state/objects/objects.ts';
import type { PortFacts } from '../../state/objects/objects.ts';
import type { ClusterRef, LabeledContext, NodeRef, PodRef, SetRef } from '../../state/objects/refs.ts';
import type { Work } from '../../state/objects/unfinishedWork.ts';
import type { Fullness, Usage } from '../../state/objects/usage.ts';

/** An event of the last day. `age` (ms) is rounded down to what a row shows: minutes, and then hours. */
export type Remark = RecentEvent & { readonly age: number };

interface RowBase {
  /** Identifies the object of the row. See also `rowId`. */
  readonly key: string;
  readonly expandable: boolean;
  /** Replaces the name in the sidebar, if it is long or another object has it, too. */
  readonly shortName?: string;
}

interface MeasuredRow extends RowBase {
  /** CPU and memory usage, if the cluster has metrics. For a node, the total of its DaemonSet pods. */
  readonly usage?: Usage;
}

/** The row of a set or a pod. */
interface WorkloadRow extends MeasuredRow {
  /** A claim that is being deleted while a pod of this row still uses it. */
  readonly terminatingClaim?: string;
  /** The fullest volume of this row's pods, if it is almost full. */
  readonly fullVolume?: Fullness;
  /** How full (%) the volumes of a pod that has run out of space are at most, if none is almost full. */
  readonly freedPercent?: number;
  /** The storage class of a volume that is out of space, if it doesn't let volumes grow. */
  readonly fixedClass?: string;
  /** If true, only the set's revisions can tell which pods are old. Set on its row, and in the Nodes view. */
  readonly needsCurrentHash?: true;
  /** Set only in the sidebar. */
  readonly remark?: Remark;
}

export interface NamespaceRow extends RowBase {
  readonly type: 'namespace';
  readonly context: string;
  readonly name: string;
  readonly sets: number;
  /** The number of sets that have unready pods. */
  readonly notReady: number;
  /** How many sets have the severity `error`, and how many `warning`. Absent if there are none. */
  readonly errors?: number;
  readonly warnings?: number;
  /** The number of other sets that use a claim that is being deleted. Absent if there are none. */
  readonly atRisk?: number;
  /** The number of sets that had a restart in the last day. Absent if there are none. */
  readonly restarted?: number;
  /** The number of volumes that are known to be almost full. Absent if there are none. */
  readonly fullVolumes?: number;
  /** The number of claims left behind by deleted StatefulSets. Absent if there are none. */
  readonly retained?: number;
}

/** A failure that affects several sets. */
export interface IncidentRow extends RowBase {
  readonly type: 'incident';
  readonly failure: SharedFailure;
  readonly sets: number;
  /** The number of sets with the severity `error`. */
  readonly errors: number;
  /** The number of nodes that the failure is about. */
  readonly nodeCount: number;
  /** The first few of their names. */
  readonly nodes: readonly string[];
  readonly zones: readonly { readonly name: string; readonly nodes: number }[];
  /** Set if the failure is about one node that exists. */
  readonly node?: NodeRow;
}

export interface UnreadyMember {
  /** Set if the reason names the member's node, or counts all nodes that have it. */
  readonly namesNodes?: true;
  /** Such as `On 4 nodes`. Set if a DaemonSet has this cause on several nodes. */
  readonly where?: string;
  /** The name of the pod. For a DaemonSet, the name of the pod's node, or else a number of pods. */
  readonly member: string;
  /** False while the pod is being created, started or replaced. */
  readonly isProblem: boolean;
  readonly state: MemberState;
  readonly reason?: Reason;
  readonly podUid?: string;
  /** The UIDs of a few more unready pods. They may have problems that only their events show. */
  readonly others?: readonly string[];
  /** The problems of other members whose causes differ from this one's and from each other. */
  readonly otherProblems?: readonly MemberProblem[];
}

export interface MemberProblem {
  readonly member: string;
  readonly reason: Reason;
  readonly podUid?: string | undefined;
}

/** The causes of a set that none of its pods shows. */
export interface WholeSetFacts {
  readonly problem?: Reason;
  /** A backup or restore that hasn't finished. */
  readonly operation?: Reason;
  /** All that the set is in the middle of, a copy first. Absent if there is nothing. */
  readonly work?: readonly Work[];
  /** An explanation that is no problem, such as why a DaemonSet doesn't run on all nodes. */
  readonly note?: Reason;
  /** If true, the set's revisions may show that its template keeps changing. */
  readonly needsHistory?: true;
  /** Set if the unready pod has a new template, and an older one is known to have run. */
  readonly canRollBack?: true;
  /** Set with `canRollBack` if no container of that pod has ever started. */
  readonly hasNotRun?: true;
  /** Set if the unready pod was created soon after a change of the set. */
  readonly followsChange?: true;
  /** True if only a restart tells the unready pod's template from the one that worked. */
  readonly followsRestart?: true;
  /** The generation whose revisions decide `mayBeCorrected`. Set if the unready pod keeps an old template. */
  readonly comparesRevisionsOf?: number;
  /** Set if the unready pod keeps an old template, and the new one changes what its cause is about. */
  readonly mayBeCorrected?: true;
  /** The setting that the cause is about, if the revisions prove that the new template has introduced it. */
  readonly introduced?: string;
}

interface SetRowBase extends WorkloadRow, WholeSetFacts {
  /** The key of the parent row, if that is an incident. */
  readonly incident?: string;
  readonly set: SetRef;
  readonly manager?: Manager;
  readonly ready: number;
  /** How many of the ready pods wait for minReadySeconds. */
  readonly settling?: number;
  /** How many of the ready pods are terminating, and so get no more clients. */
  readonly leaving?: number;
  readonly updated: number;
  readonly rolling: boolean;
  readonly updatesOnDelete?: true;
  /** With OnDelete, the number of pods that have an old template. */
  readonly outdated?: number;
  readonly deleting: boolean;
  readonly unready?: UnreadyMember;
  /** The most important event of the last day. It is never a problem. */
  readonly recent?: RecentEvent;
  /** Set if the row stands for this line of the page's *Recent changes*. */
  readonly listedRestart?: Restart;
  readonly ports: readonly PortFacts[];
}

export interface StatefulSetRow extends SetRowBase {
  readonly type: 'statefulset';
  readonly replicas: number;
  /** The count before *Scale* stopped the set. */
  readonly stoppedFrom?: number;
  /** Set while a set without replicas still has pods. */
  readonly isStopping?: true;
  /** The first pod that stops a rolling update. `starting` is true if it may still become ready. */
  readonly blocked?: { readonly pod: string; readonly by: RolloutBlocker; readonly starting: boolean };
  /** Whether the partition excludes some pods from the update. */
  readonly held: boolean;
  /** Set if the partition keeps an update from some pods. */
  readonly holdsUpdate?: true;
  readonly hasClaims?: true;
  readonly needsMajority?: true;
  readonly hasLogin?: true;
}

export interface DaemonSetRow extends SetRowBase {
  readonly type: 'daemonset';
  /** How many nodes should run a pod, or have failed with one. Absent if that is unknown. */
  readonly eligible?: number;
  /** The number of nodes that should run a pod, according to the controller. Always available. */
  readonly desired: number;
  readonly excluded: number;
}

export type SetRow = StatefulSetRow | DaemonSetRow;

export function isSetRow(row: Row | undefined): row is SetRow {
  return row?.type === 'statefulset' || row?.type === 'daemonset';
}

export interface MemberRow extends WorkloadRow {
  readonly set: SetRef;
  readonly state: MemberState;
  readonly reasons: readonly Reason[];
  readonly pod?: PodFacts;
  readonly ports: readonly PortFacts[];
  /** The time (ms) from the previous pod's deletion until this pod was ready, if that was observed. */
  readonly recreatedIn?: number;
}

export interface OrdinalRow extends MemberRow {
  readonly type: 'ordinal';
  readonly ordinal: number;
  readonly name: string;
}

export interface NodeMemberRow extends MemberRow {
  readonly type: 'nodeMember';
  readonly node: string;
  /** Set if the node's current pod has another row. This row then stands for one pod, and ends with it. */
  readonly second?: PodAge;
}

/** Groups the members in one state: the excluded nodes of a DaemonSet, or the pods of a large set. */
export interface FoldRow extends RowBase {
  readonly type: 'fold';
  readonly set: SetRef;
  readonly of: MemberState;
  readonly count: number;
}

/**
 * A row that groups a set's claims (*Retained volumes*) or pods (*Leftover pods*) with out-of-range ordinals.
 * If `set` is absent, the row groups the claims of deleted sets. *Volumes* has the claims of a copy.
 */
export interface GroupRow extends RowBase {
  readonly type: 'group';
  readonly set?: SetRef;
  readonly group: 'retainedVolumes' | 'copiedVolumes' | 'leftoverPods';
  readonly count: number;
}

export interface ClaimRow extends RowBase, ClusterRef {
  readonly type: 'claim';
  readonly namespace: string;
  readonly name: string;
  /** The phase of the claim, `Missing` if it doesn't exist, or `Loading` until claims have been listed. */
  readonly phase: string;
  readonly size: string;
  /** The requested size, while the volume is still smaller. */
  readonly growsTo?: string;
  readonly storageClass?: string;
  readonly deleting: boolean;
  /** The pod that the claim was created for. Set only if it exists and is from a claim template. */
  readonly member?: { readonly set: SetRef; readonly ordinal: number };
  /** The manager of that pod's set. */
  readonly manager?: Manager;
  /** The claim's UID. Set only if nothing uses the claim anymore, or if it has half a restore. */
  readonly retained?: string;
  /** The copy that has stopped the claim's set. */
  readonly work?: readonly Work[];
  readonly isHalfRestored?: true;
  /** The pod above this row, if it mounts the claim. */
  readonly mountedBy?: PodRef;
  /** Set if the claim belongs to a generic ephemeral volume, and is deleted with that pod. */
  readonly isEphemeral?: true;
  readonly fullness?: Fullness;
}

export interface ContainerRow extends RowBase, UnhealthyContainer {
  readonly type: 'container';
  readonly pod: PodRef;
}

export interface PodCount {
  /** The number of pods on a node. Absent until pods have been listed. */
  readonly pods?: number;
  /** Set if there are none, but the node may run those of namespaces that aren't selected. */
  readonly isOfSelection?: true;
}

/** Has a version only in the Nodes view, and only if that version differs between nodes. */
export interface NodeRow extends PodCount, MeasuredRow, NodeRef, NodeVersions {
  readonly type: 'node';
  readonly uid: string;
  readonly ready: boolean;
  /** The parts of these versions that differ. */
  readonly shortVersions?: NodeVersions;
  /** Why the node lacks a network for pods. */
  readonly reason?: Reason;
  readonly unschedulable: boolean;
  /** For a cordoned node, the number of its pods that belong to StatefulSets. Absent if there are none. */
  readonly podsLeft?: number;
  readonly taints: readonly string[];
  /** The number of pods that aren't ready. Absent if there are none, or if the node itself isn't ready. */
  readonly unreadyPods?: number;
  /** True if one of these pods has a problem, as opposed to starting or ending normally. */
  readonly hasFailingPod?: true;
}

/** A node that is known only from its pods, because the user can't list nodes. */
export interface UnlistedNodeRow extends RowBase {
  readonly type: 'unlistedNode';
  readonly name: string;
  readonly pods: number;
  readonly unreadyPods: number;
}

export interface NodePodRow extends WorkloadRow {
  readonly type: 'nodePod';
  readonly set?: SetRef;
  readonly member: Member;
  /** Set if the DaemonSet has another pod on this node, which is the current one. */
  readonly second?: PodAge;
  readonly state: MemberState;
  readonly reasons: readonly Reason[];
  readonly pod: PodFacts;
}

/** Explains why rows can't be shown, or aren't live. */
export interface ProblemRow extends RowBase {
  readonly type: 'problem';
  /** The plural name of the resource in the API: `nodes`, `persistentvolumeclaims`, … */
  readonly what: string;
  readonly error: ErrorData;
  /** Set if only some of the selected namespaces are denied. `what` is empty if it denies everything. */
  readonly namespace?: string;
  /** If true, the rows are shown but not live. `what` can then have several names. */
  readonly isPolled?: true;
  /** If true, the row follows nodes that are known from their pods. */
  readonly followsNodes?: boolean;
}

export type ForwardState =
  | { readonly type: 'starting' }
  | { readonly type: 'listening' }
  /** `isGone` is set if the pod's StatefulSet or DaemonSet doesn't exist. */
  | { readonly type: 'waiting'; readonly why: string; readonly isGone?: true }
  | { readonly type: 'closed'; readonly why: string };

/** The server behind a port forward. */
export interface ForwardServer {
  /** The ID of a well-known system, such as `mongodb`. */
  readonly system?: string | undefined;
  /** How a browser connects. Absent if the port is known to have another protocol. */
  readonly scheme?: 'http' | 'https' | undefined;
  /** Why the server's clients can't work through the forward. */
  readonly warning?: string | undefined;
}

/** Why a forward didn't get the requested local port. `name` is the target of the forward that has it. */
export type PortConflict =
  { readonly with: 'forward'; readonly name: string } | { readonly with: 'program' | 'permission' };

interface ForwardTargetRow extends RowBase, LabeledContext {
  /** True if the row's context isn't the selected one. */
  readonly hasOtherContext?: boolean;
}

/** Groups the forwards to one namespace of one context. */
export interface ForwardGroupRow extends ForwardTargetRow {
  readonly type: 'forwardGroup';
  readonly namespace: string;
}

export interface ForwardRow extends ForwardTargetRow, ForwardServer {
  readonly type: 'forward';
  readonly id: string;
  /** The ID of the parent {@link ForwardSetRow}. */
  readonly memberOf?: string;
  readonly server: string;
  readonly namespace: string;
  /** The target's display name, such as `mongodb-0`, or `fluentd on node-3` for a DaemonSet. */
  readonly member: string;
  readonly remotePort: number | string;
  readonly localPort: number;
  /** The local port that was requested. Set only if that port was unavailable. */
  readonly wantedPort?: number;
  readonly conflict?: PortConflict;
  readonly address: string;
  readonly exposed: boolean;
  readonly state: ForwardState;
  readonly connections: number;
  /** Why the last connection failed. Absent once a connection succeeds. */
  readonly lastError?: string;
}

/** The forwards to all pods of a set. */
export interface ForwardSetRow extends ForwardTargetRow {
  readonly type: 'forwardSet';
  readonly id: string;
  readonly namespace: string;
  /** The name of the set. */
  readonly member: string;
  readonly remotePort: number | string;
  /** The requested port for the first pod. */
  readonly localPort: number;
  /** The actual local ports, by ordinal or node. */
  readonly memberPorts: Readonly<Record<string, number>>;
  readonly forwards: readonly ForwardRow[];
}

/** A proxy that reaches Services and pods by their names in the cluster. */
export interface NamesRow extends ForwardTargetRow {
  readonly type: 'names';
  readonly id: string;
  readonly server: string;
  readonly namespaces: readonly string[];
  readonly localPort: number;
  readonly address: string;
  readonly state: ForwardState;
  readonly connections: number;
  /** Why the last connection to a pod failed. Absent once a connection succeeds. */
  readonly lastError?: string;
  /** Why the last client was rejected. Includes the name that the client requested. */
  readonly rejected?: string;
}

export type Row =
  | IncidentRow
  | NamespaceRow
  | SetRow
  | PodRow
  | FoldRow
  | GroupRow
  | ClaimRow
  | ContainerRow
  | NodeRow
  | UnlistedNodeRow
  | ProblemRow
  | ForwardGroupRow
  | ForwardRow
  | ForwardSetRow
  | NamesRow;

/** Returns the row that commands run on. The incident of a node stands for that node. */
export function commandRow(row: Row): Row {
  return row.type === 'incident' ? (row.node ?? row) : row;
}

export type PodRow = OrdinalRow | NodeMemberRow | NodePodRow;

export function isSecondPod(row: PodRow): boolean {
  return row.type !== 'ordinal' && row.second !== undefined;
}

export function isMember(row: Row): row is PodRow {
  return row.type === 'ordinal' || row.type === 'nodeMember' || row.type === 'nodePod';
}
