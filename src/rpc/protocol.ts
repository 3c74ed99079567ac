import type { ErrorData } from '../base/errors.ts';
import type { Details } from '../features/details/details.ts';
import type { StartForward } from '../features/forward/protocol.ts';
import type { LogPart, LogView, OpenLog } from '../features/logs/logs.ts';
import type { MapContent, MapQuery, MapUpdate } from '../features/map/map.ts';
import type { ManifestObject, Permission, WatchState } from '../kube/api/types.ts';
import type { ContextInfo } from '../kube/auth/types.ts';
import type { ApplyOutcome, Comparison } from '../operations/apply/protocol.ts';
import type { DeletePlan } from '../operations/delete/protocol.ts';
import type { Eviction, PodNode } from '../operations/nodes/protocol.ts';
import type { AffectedPods, ClaimRef, SetSpec, TerminatingClaims } from '../operations/plan/protocol.ts';
import type { Revision } from '../operations/rollout/protocol.ts';
import type { GrowPlan, ReplacePlan, VolumeTemplate } from '../operations/volumes/protocol.ts';
import type {
  KeyedKind,
  KindRef,
  ObjectKeys,
  NodeLabel,
  PlacementPreview,
  Listing,
} from '../state/objects/lookups.ts';
import type { PortFacts } from '../state/objects/objects.ts';
import type { NodeRef, PodRef, SetRef, ClusterRef } from '../state/objects/refs.ts';
import type {
  DaemonSetRow,
  ForwardRow,
  ForwardSetRow,
  NamesRow,
  NodeRow,
  NodeMemberRow,
  RolloutBlocker,
  Row,
  OrdinalRow,
  StatefulSetRow,
} from '../state/rows/rows.ts';

// Messages between the main thread and the worker. If a request fails, `error.data` in the response contains ErrorData.

export type ViewName = 'sets' | 'nodes' | 'forwards';

/** The settings that the worker needs. Sent at start and after every change. */
export interface WorkerSettings {
  /** The kubeconfig paths. If the list is empty, KUBECONFIG or ~/.kube/config is used. */
  readonly kubeconfig: readonly string[];
  /** The window's context. If undefined, the kubeconfig's current context is used. */
  readonly context: string | undefined;
  /** The window's namespaces. Undefined means all namespaces, or the context's namespace if the user lacks cluster-wide access. */
  readonly namespaces: readonly string[] | undefined;
  /** The address on which port forwards listen. */
  readonly forwardAddress: string;
  /** If false, clients of *Connect by Name* need no password. */
  readonly requirePassword?: boolean;
  /** The cluster's DNS domain, for *Connect by Name*. */
  readonly clusterDomain?: string;
  /** Patterns to match against the context, cluster and server. On a match, the user must type a name to confirm destructive operations. */
  readonly protectedContexts?: readonly string[];
  /** Patterns to match against the context, cluster and server. On a match, all changes are rejected. */
  readonly readOnlyContexts?: readonly string[];
  /** If false, the contents of Secrets are never read, not even for key completion or connection strings. */
  readonly readSecrets?: boolean;
}

/** Operations that are hidden from menus if the user lacks permission for them. */
export const OPERATIONS = [
  'scale',
  'updateStatefulSet',
  'updateDaemonSet',
  'deleteStatefulSet',
  'deleteDaemonSet',
  'deleteClaim',
  'grow',
  'cordon',
  'deletePod',
  'shell',
  'logs',
] as const;

export type Operation = (typeof OPERATIONS)[number];

export interface ConnectionState {
  readonly context: string | undefined;
  readonly server: string | undefined;
  readonly namespaces: readonly string[] | undefined;
  /** The namespace for objects that don't specify one. Undefined if there is no context. */
  readonly namespace: string | undefined;
  /** The worst state among the watches that the views depend on. */
  readonly watch: WatchState;
  /** An error that leaves the views with nothing to show. It determines which welcome view appears. */
  readonly error: ErrorData | undefined;
  /** True if the kubeconfig has changed and _Refresh_ would switch to a different context, namespace, server or user. */
  readonly isOutdated?: boolean;
  /** Whether the `readOnlyContexts` setting blocks changes. */
  readonly readOnly?: boolean;
  /** Whether the `protectedContexts` setting applies. If so, the user must type a name to confirm destructive commands. */
  readonly isProtected?: boolean;
  /** For each namespace, the operations that the user isn't allowed to perform. Incomplete until permissions have been checked. */
  readonly denied?: Readonly<Record<string, readonly Operation[]>>;
  /** True if listing has finished and found no sets. */
  readonly empty: boolean;
  /** When the data was last known to be live (ms since 1970). */
  readonly liveAt: number | undefined;
  /** The time until the next attempt in ms, while `watch` is `retrying`. It isn't a timestamp, because the threads' clocks differ. */
  readonly retryIn?: number;
}

export interface Where extends ClusterRef {
  readonly server: string;
  readonly namespace: string;
}

export interface RowChange {
  readonly key: string;
  /** The new row. Absent if the row itself hasn't changed. */
  readonly row?: Row;
  /** Whether the row's children were added, removed or reordered. The key '' stands for the root of the view. */
  readonly children: boolean;
}

/** A set in a manifest. If `namespace` is missing, the set is in the namespace to which the manifest would be applied. */
export interface NamedSet {
  readonly kind: SetRef['kind'];
  readonly namespace: string | undefined;
  readonly name: string;
}

/** A set in a visible manifest. `row` is missing if the set isn't in the cluster or nothing is connected. */
export interface FollowedSet {
  readonly set: NamedSet;
  readonly row?: StatefulSetRow | DaemonSetRow;
}

export interface ConnectionString {
  readonly text: string;
  /** The Secrets and ConfigMaps that couldn't be read. Their values are missing from the result. */
  readonly unread: readonly string[];
}

/** The change is canceled if the set no longer has this generation. */
type SetChange = { set: SetRef; generation?: number } & DryRun;

/** How a set recovered from the deletion of a pod. Times in ms. */
export interface Recovery {
  readonly pod: string;
  readonly readyAfter: number;
  /** How long each of the pod's Services had no ready endpoint. Null if the user isn't allowed to read endpoints. */
  readonly withoutEndpoints: Readonly<Record<string, number>> | null;
  /** The effect on port forwards to the pod: how long clients waited (ms), and how many connections were interrupted. */
  readonly forward?: { readonly waited: number; readonly cut: number };
  readonly nodes: readonly [before: string, after: string];
  readonly volumes: readonly { readonly claim: string; readonly isKept: boolean }[];
}

export interface Blocked {
  readonly by: RolloutBlocker;
  /** Whether the first pod in `pods` may still become ready. */
  readonly starting: boolean;
  readonly pods: readonly OrdinalRow[];
}

/** Identifies the object that a row represents, even after the object is re-created. */
export interface RowRef {
  readonly target: ClusterRef;
  readonly key: string;
  /** The object's namespace. Absent for nodes. */
  readonly namespace?: string;
  /** Whether this is an automatic refresh, which never opens a login page. */
  readonly isRefresh: boolean;
}

/** With `dryRun`, the server only validates a change. */
export interface DryRun {
  readonly dryRun?: boolean;
}

export interface ApplyRequest {
  readonly objects: readonly ManifestObject[];
  /** The cluster that the user confirmed, from {@link requests.where}. The change is never sent to another cluster. */
  readonly where: Where;
  readonly dryRun: boolean;
  /** For each object, whether to take over fields from other managers. Pass true only after the user has seen the conflicts. */
  readonly force: readonly boolean[];
}

export type DiffRequest = Pick<ApplyRequest, 'objects' | 'where'>;

export interface DeletePlanRequest {
  readonly objects: readonly ManifestObject[];
  /** The server and user to use. Defaults to the window's server and user. */
  readonly target?: ClusterRef;
}

export interface DeleteRequest {
  readonly plan: DeletePlan;
  readonly claims: 'keep' | 'delete';
  /** The ID to use in progress notifications. */
  readonly id: string;
}

export interface DeleteProgress {
  readonly id: string;
  readonly done: number;
  readonly total: number;
  /** The current step, e.g. `StatefulSet mongodb: 2 pods left`. */
  readonly message: string;
}

export interface StreamData extends LogPart {
  readonly id: string;
}

export interface StreamEnd {
  readonly id: string;
  readonly error: ErrorData | undefined;
}

/** A request with the types of its parameters and result. Importing it doesn't load the JSON-RPC library. */
export interface Request<P, R> {
  readonly method: string;
  readonly types?: (params: P) => R;
}

export interface Notification<P> {
  readonly method: string;
  readonly types?: (params: P) => void;
}

/** The result of a {@link lookups} request. Null if no cluster is connected or the user lacks permission. */
export type Lookup<T> = T | null;

const request = <P, R>(method: string): Request<P, R> => ({ method });
const notification = <P>(method: string): Notification<P> => ({ method });

export const requests = {
  configure: request<WorkerSettings, void>('configure'),
  /** Returns the cluster that commands use, and the default namespace for objects. */
  where: request<void, Where>('where'),
  contexts: request<void, readonly ContextInfo[]>('contexts'),
  namespaces: request<void, readonly string[]>('namespaces'),
  /** Tells the worker whether a view is visible. `maps` counts as visible while any map is shown. Watches run only for visible views. */
  show: request<{ view: ViewName | 'maps'; visible: boolean }, void>('show'),
  /** Returns the children of `key` ('' is the root). Their changes are pushed from now on. */
  children: request<{ view: ViewName; key: string }, readonly Row[]>('children'),
  /** Returns the content of a map, or null if no cluster is selected. Its changes are pushed from now on. */
  openMap: request<MapQuery, MapContent | null>('map/open'),
  /** Returns the path of row keys from the root to the row that a tile or timeline represents. Empty if the row no longer exists. */
  mapRow: request<{ id: string; name: string }, readonly string[]>('map/row'),
  /** Reads the kubeconfig and lists everything again. */
  refresh: request<void, void>('refresh'),

  sets: request<void, readonly SetRef[]>('sets'),
  /** Returns the pods and nodes of a set. If a target is given, the set must be on that server. */
  members: request<
    NamedSet & Partial<ClusterRef>,
    {
      set: SetRef;
      ports: readonly PortFacts[];
      containers: readonly string[];
      members: readonly (OrdinalRow | NodeMemberRow)[];
    }
  >('members'),

  details: request<RowRef, Details>('object/details'),
  /** Returns the object without its managed fields. */
  yaml: request<RowRef, string>('object/yaml'),

  startForward: request<StartForward, ForwardRow | ForwardSetRow>('forward/start'),
  stopForward: request<{ id: string }, void>('forward/stop'),
  forwards: request<void, readonly (ForwardRow | ForwardSetRow | NamesRow)[]>('forward/all'),
  /**
   * Returns a connection string for a client that connects to the forward at `address` (host and port). The string contains a password,
   * so show it only to the user who requested it.
   */
  connectionString: request<{ id: string; address: string }, ConnectionString>('forward/connectionString'),

  /** Checks whether an operation can be offered. Returns whether the target's context is protected. @throws UserError (`forbidden`) */
  checkChange: request<{ target: ClusterRef; needs: readonly Permission[] }, boolean>('change/check'),
  terminatingClaims: request<{ target: ClusterRef; pods: readonly AffectedPods[] }, TerminatingClaims>(
    'pod/claims',
  ),
  /** Returns false if the pod was kept because of `unlessReady`. */
  deletePod: request<{ pod: PodRef; force?: boolean; unlessReady?: boolean } & DryRun, boolean>('pod/delete'),
  /** Deletes a pod and waits until its successor is ready. */
  replacePod: request<{ pod: PodRef }, Recovery>('pod/replace'),
  /** Returns a set's first unready pod or node. Works even if the window shows another context. */
  firstUnready: request<{ set: SetRef }, OrdinalRow | NodeMemberRow | null>('set/firstUnready'),
  nodes: request<void, readonly NodeRow[]>('nodes'),
  podNode: request<{ pod: PodRef }, PodNode>('pod/node'),
  cordon: request<NodeRef & { uid: string; unschedulable: boolean } & DryRun, void>('node/cordon'),
  /** Uses dry runs to find the pods that a drain would evict. */
  drainPreview: request<NodeRef, readonly Eviction[]>('node/drainPreview'),
  volumeTemplates: request<{ set: SetRef }, readonly VolumeTemplate[]>('volumes/templates'),
  planGrow: request<{ set: SetRef; template: string; size: string }, GrowPlan>('volumes/plan'),
  /** Grows one claim of a set, and waits until its volume has the new size. */
  growClaim: request<{ set: SetRef; claim: ClaimRef; size: string }, void>('volumes/grow'),
  /** Plans to apply a manifest by re-creating the set. Returns null if that isn't possible. */
  planReplace: request<{ object: ManifestObject; where: Where }, ReplacePlan | null>('set/planReplace'),
  /** Builds the kustomization in a folder with the user's `kustomize` or `kubectl`. */
  kustomize: request<{ folder: string }, string>('kustomize'),
  /** Re-creates a StatefulSet to change its immutable fields, and keeps its pods. Safe to repeat after an interruption. */
  replaceSet: request<{ set: SetRef; manifest: string } & DryRun, void>('set/replace'),
  /** Deletes a set and keeps its pods. */
  orphanPods: request<{ set: SetRef } & DryRun, void>('set/orphanPods'),
  setSpec: request<{ set: SetRef }, SetSpec>('set/spec'),
  scaleSet: request<SetChange & { from: number; to: number }, void>('set/scale'),
  restartSet: request<SetChange & { unready: readonly PodRef[] }, void>('set/restart'),
  revisions: request<{ set: SetRef }, readonly Revision[]>('set/revisions'),
  rollBack: request<SetChange & { from: string; to: string; unready: readonly PodRef[] }, void>(
    'set/rollBack',
  ),
  /** Returns why a rolling update can't continue, or null if it can. */
  blockedRollout: request<{ set: SetRef }, Blocked | null>('set/blockedRollout'),
  setPartition: request<SetChange & { from: number; to: number }, void>('set/partition'),
  apply: request<ApplyRequest, readonly ApplyOutcome[]>('apply'),
  /** Returns what an apply would change, without applying anything. */
  diff: request<DiffRequest, readonly Comparison[]>('diff'),
  planDelete: request<DeletePlanRequest, DeletePlan>('delete/plan'),
  delete: request<DeleteRequest & DryRun, void>('delete/run'),

  /** Follows the logs of pods and their successors until the stream is closed. */
  openLog: request<OpenLog, void>('log/open'),
  viewLog: request<{ id: string; view: LogView }, void>('log/view'),
  /** Writes all lines that match the log's filter to a file. */
  saveLog: request<{ id: string; path: string }, void>('log/save'),
  openShell: request<
    { id: string; pod: PodRef; container: string | undefined; columns: number; rows: number },
    void
  >('shell/open'),
  writeShell: request<{ id: string; text: string }, void>('shell/write'),
  resizeShell: request<{ id: string; columns: number; rows: number }, void>('shell/resize'),
  closeStream: request<{ id: string }, void>('stream/close'),

  /** Returns counts of open resources, used to test for leaks. */
  counts: request<void, Readonly<Record<string, number>>>('counts'),
} as const;

/**
 * Requests that help users to edit manifests. They return data only while the window is connected, and never start a connection. Results
 * are cached for a few seconds.
 */
export const lookups = {
  /** The API server's version, e.g. `v1.34.4` */
  version: request<void, Lookup<string>>('lookup/version'),
  /** Lists the names of all objects of a kind, without reading their contents. For a namespaced kind, lists one namespace. */
  names: request<KindRef & { namespace: string | undefined }, Lookup<Listing<string>>>('lookup/names'),
  keys: request<{ kind: KeyedKind; namespace: string; name: string }, Lookup<ObjectKeys>>('lookup/keys'),
  nodeLabels: request<void, Lookup<Listing<NodeLabel>>>('lookup/nodeLabels'),
  /** Returns the nodes on which a DaemonSet would run. `podSpec` is its `spec.template.spec` as JSON. Returns null for an invalid spec. */
  placementPreview: request<{ podSpec: unknown }, Lookup<PlacementPreview>>('lookup/placement'),
} as const;

/** Worker to main: a chunk of log or shell output. The worker waits for the response before it sends the next chunk. */
export const streamData = request<StreamData, void>('stream/data');

export const notifications = {
  /** Main to worker: resets open connections, then ends the thread. */
  exit: notification<void>('exit'),
  /** Main to worker: a row was collapsed. Changes below it aren't pushed any more. */
  collapsed: notification<{ view: ViewName; key: string }>('rows/collapsed'),
  /** Main to worker: a map was closed or hidden. */
  closeMap: notification<{ id: string }>('map/close'),
  mapChanged: notification<MapUpdate>('map/changed'),
  /** Main to worker: replaces the list of followed sets, which come from the visible manifests. Doesn't start a session or a watch. */
  follow: notification<readonly NamedSet[]>('sets/follow'),
  /** Worker to main: sends all followed sets whenever one of their rows has changed. */
  followed: notification<readonly FollowedSet[]>('sets/followed'),
  rowsChanged: notification<{ view: ViewName; changes: readonly RowChange[] }>('rows/changed'),
  connection: notification<ConnectionState>('connection'),
  log: notification<{ level: 'trace' | 'debug' | 'info' | 'warn' | 'error'; message: string }>('log'),
  deleteProgress: notification<DeleteProgress>('delete/progress'),
  streamEnd: notification<StreamEnd>('stream/end'),
} as const;
