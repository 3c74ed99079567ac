import { DisposableStore } from '../../base/disposable.ts';
import { logText, UserError } from '../../base/errors.ts';
import { memo } from '../../base/memo.ts';
import { DeadlineTimer, Throttle } from '../../base/timers.ts';
import { compareNames } from '../../domain/names.ts';
import { nano, parseQuantity } from '../../domain/quantity.ts';
import { apiPath } from '../../kube/api/paths.ts';
import { failedAt, isNodeReady } from '../../state/members/podState.ts';
import type { Claim, Pod } from '../../state/objects/objects.ts';
import { FULL_PERCENT, type Fullness, fullPercent, isFull, type Space } from '../../state/objects/usage.ts';
import type { StoreView } from '../../state/store/storeView.ts';
import { isMember, isSetRow, type Row } from '../rows/rows.ts';
import { FixedClasses, lacksSpace } from './fixedClasses.worker.ts';
import { Poller } from './poller.worker.ts';
import { type PollContext, type RowPoll, rowsInViews, type Screen } from './rowPoll.worker.ts';

/** The interval (ms) between requests to a node. By default, the kubelet measures volumes no more often. */
const INTERVAL = 60_000;
/** How often (ms) changed rows are checked for nodes that haven't been asked yet. */
const CHECK_INTERVAL = 1_000;
/** How long (ms) a measurement is shown. */
const MAX_AGE = 300_000;
/** The number of nodes that are asked for a view. Each response covers all pods of its node. */
const MAX_NODES = 50;
const PARALLEL_READS = 10;

/** The numbers of a claim's file system, from the kubelet or from `df`. */
export interface Measurement {
  readonly namespace: string;
  readonly claim: string;
  /** In ms since 1970. */
  readonly at: number;
  readonly bytes: Space;
  readonly inodes: Space | undefined;
  /** The bytes of the disk that holds the kubelet's files. */
  readonly nodeDisk: Space | undefined;
}

interface Recorded {
  readonly measurement: Measurement;
  /** In ms since 1970. */
  readonly expires: number;
  /** The claim at that time. */
  readonly claim: Claim | undefined;
}

/** The user's access to the kubelets. `unknown` means that all requests have failed for other reasons. */
type Access = 'untried' | 'unknown' | 'granted' | 'denied';

/** Tracks how full the volumes of claims are. Rows show nothing for volumes that nobody has measured. */
export class VolumeUsage extends DisposableStore implements RowPoll {
  readonly #context: PollContext;
  readonly #view: StoreView;
  readonly #poller: Poller;
  readonly #classes: FixedClasses;
  readonly #selectNodes: Throttle;
  readonly #expiry: DeadlineTimer;
  /** By namespace and claim. */
  readonly #recorded = new Map<string, Map<string, Recorded>>();
  /** The rows with their volumes, cached until the next measurement. */
  #rows = new WeakMap<Row, Row>();
  #screen: Screen | undefined;
  #access: Access = 'untried';

  constructor(context: PollContext) {
    super();
    this.#context = context;
    this.#view = context.session.store;
    this.#poller = this.add(
      new Poller(context, {
        name: 'Volume statistics',
        read: ({ id }, signal) => this.#readNode(id, signal),
        pause: () => INTERVAL,
        // The first request is sent alone, so that a user without permission causes only one denial.
        parallelReads: () => (this.#access === 'untried' ? 1 : PARALLEL_READS),
      }),
    );
    this.#classes = this.add(new FixedClasses({ ...context, changed: () => this.#fire() }));
    this.#selectNodes = this.add(new Throttle(context.clock, CHECK_INTERVAL, () => this.#wantNodes()));
    this.#expiry = this.add(new DeadlineTimer(context.clock, () => this.#expire()));
  }

  follow(screen: Screen): void {
    this.#screen = screen;
    this.#selectNodes.request();
  }

  /** Asks the kubelets about all volumes of these rows, unless they were asked recently. Never rejects. */
  async read(rows: readonly Row[]): Promise<void> {
    await this.#poller.refresh(this.#nodesOf(rows, Infinity).map((id) => ({ id })));
  }

  /** Finds out whether the full volumes of these rows can grow. Never rejects. */
  readClasses(rows: readonly Row[]): Promise<void> {
    return this.#classes.read(rows.map((row) => this.addTo(row)));
  }

  /** Adds a measurement, and returns what rows show for its claim. */
  record(measurement: Measurement): Fullness {
    const recorded = this.#put(measurement);
    this.#fire();
    return toFullness(measurement, recorded.claim);
  }

  addTo<R extends Row>(row: R): R {
    if (this.#recorded.size === 0 && this.#classes.isEmpty) return row;
    return memo(this.#rows, row, () => this.#classes.addTo(this.#measured(row))) as R;
  }

  /** Returns the fullest volume of these claims, if any has been measured. */
  fullest(namespace: string, claims: readonly string[]): Fullness | undefined {
    return this.#of(namespace, claims).toSorted((a, b) => fullPercent(b) - fullPercent(a))[0];
  }

  #measured(row: Row): Row {
    if (row.type === 'claim') {
      const [fullness] = this.#of(row.namespace, [row.name]);
      return fullness ? { ...row, fullness } : row;
    }
    if (row.type === 'namespace') {
      const claims = [...(this.#recorded.get(row.name)?.keys() ?? [])];
      const fullVolumes = this.#of(row.name, claims).filter(isFull).length;
      return fullVolumes > 0 ? { ...row, fullVolumes } : row;
    }
    if (!isSetRow(row) && !isMember(row)) return row;
    const [fullVolume] = this.#podsOf(row)
      .flatMap(({ meta, claims }) => this.#of(meta.namespace, claims))
      .filter(isFull)
      .sort((a, b) => fullPercent(b) - fullPercent(a) || compareNames(a.claim, b.claim));
    return fullVolume ? { ...row, fullVolume } : this.#withFreedSpace(row);
  }

  #withFreedSpace<R extends Row>(row: R): R {
    if (!lacksSpace(row)) return row;
    const volumes = this.#podsOf(row).flatMap((pod) =>
      pod.claims.map((claim) => {
        const { namespace } = pod.meta;
        // An earlier measurement may be from before the volume filled up.
        const measuredAt = this.#recorded.get(namespace)?.get(claim)?.measurement.at ?? 0;
        return measuredAt > failedAt(pod) ? this.fullest(namespace, [claim]) : undefined;
      }),
    );
    const percents = volumes.map((volume) => (volume ? fullPercent(volume) : 100));
    const freedPercent = Math.max(...percents);
    return percents.length > 0 && freedPercent < FULL_PERCENT ? { ...row, freedPercent } : row;
  }

  #of(namespace: string, claims: readonly string[]): readonly Fullness[] {
    return claims.flatMap((name) => {
      const recorded = this.#recorded.get(namespace)?.get(name);
      if (!recorded) return [];
      const { measurement, claim: before } = recorded;
      const claim = this.#view.claim(namespace, name);
      const isReplacedOrGrown =
        before && (before.meta.uid !== claim?.meta.uid || before.capacity !== claim.capacity);
      return isReplacedOrGrown ? [] : toFullness(measurement, claim);
    });
  }

  /** Returns the pods of a row that have claims. */
  #podsOf(row: Row): readonly Pod[] {
    if (isSetRow(row)) return this.#view.podsOf(row.set.uid).filter(({ claims }) => claims.length > 0);
    const pod = isMember(row) && row.pod ? this.#view.pod(row.pod.ref.uid) : undefined;
    return pod && pod.claims.length > 0 ? [pod] : [];
  }

  #wantNodes(): void {
    const rows = this.#screen ? mountingRows(this.#screen) : [];
    const nodes = this.#access === 'denied' ? [] : this.#nodesOf(rows, MAX_NODES);
    this.#poller.want(nodes.map((id) => ({ id })));
    this.#classes.want(rows.map((row) => this.addTo(row)));
  }

  #nodesOf(rows: readonly Row[], maxNodes: number): readonly string[] {
    const nodes = new Set<string>();
    for (const row of rows) {
      for (const { nodeName } of this.#podsOf(row)) {
        const node = this.#view.node(nodeName ?? '');
        if (nodeName === undefined || (node && !isNodeReady(node))) continue;
        if (nodes.add(nodeName).size === maxNodes) return [...nodes];
      }
    }
    return [...nodes];
  }

  async #readNode(name: string, signal: AbortSignal): Promise<void> {
    if (this.#access === 'denied') return;
    const { client } = this.#context.session;
    try {
      const path = `${apiPath('v1', 'nodes', { name })}/proxy/stats/summary`;
      const measurements = parseSummary(await client.json<Summary>({ path }));
      if (signal.aborted) return;
      this.#learnAccess('granted');
      for (const measurement of measurements) this.#put(measurement);
      if (measurements.length > 0) this.#fire();
    } catch (error) {
      this.#learnAccess('unknown');
      if (!(error instanceof UserError)) throw error;
      // A kubelet that rejects the API server causes a 401, and each 401 reruns the credential plugin.
      const isRejected = error.code === 'unauthorized' && this.#access === 'unknown';
      if (error.code === 'forbidden' || isRejected) this.#access = 'denied';
      // The server's message would read like a request to grant nodes/proxy, which allows running commands in
      // all pods.
      this.#context.log(
        'debug',
        `Volume statistics of ${name}: ${error.code === 'forbidden' ? 'not available' : logText(error)}`,
      );
    }
  }

  #learnAccess(access: 'granted' | 'unknown'): void {
    if (this.#access === 'untried' || this.#access === 'unknown') this.#access = access;
  }

  #put(measurement: Measurement): Recorded {
    const { namespace, claim, at } = measurement;
    const claims = this.#recorded.get(namespace) ?? new Map<string, Recorded>();
    const recorded = {
      measurement,
      expires: this.#context.clock.date() + MAX_AGE,
      claim: this.#view.claim(namespace, claim),
    };
    this.#expiry.request(recorded.expires);
    // The kubelet's numbers can be older than those of `df`.
    if (at >= (claims.get(claim)?.measurement.at ?? 0))
      this.#recorded.set(namespace, claims.set(claim, recorded));
    return recorded;
  }

  #expire(): void {
    const now = this.#context.clock.date();
    let hasChanged = false;
    for (const [namespace, claims] of this.#recorded) {
      for (const [name, { expires }] of claims) {
        if (expires <= now) hasChanged = claims.delete(name);
        else this.#expiry.request(expires);
      }
      if (claims.size === 0) this.#recorded.delete(namespace);
    }
    if (hasChanged) this.#fire();
  }

  #fire(): void {
    this.#rows = new WeakMap();
    this.#context.changed();
  }
}

/** Returns the rows whose volumes are measured. Expanded pods come first, because they show claims. */
function mountingRows(screen: Screen): readonly Row[] {
  const { expanded, onPages } = screen;
  const rows = rowsInViews(screen).filter(mayMountClaims);
  const expandedPods = rows.filter((row) => isMember(row) && expanded.sets.has(row.key));
  return [...onPages.filter(isMember), ...expandedPods, ...onPages, ...rows];
}

function mayMountClaims(row: Row): boolean {
  return isSetRow(row) || (isMember(row) && row.pod?.claims !== undefined);
}

/**
 * For local-path, hostPath and many NFS volumes, the numbers are those of the disk that contains their
 * folder. Such a disk is either the node's own, or much larger than the claim.
 */
function toFullness(
  { claim: name, bytes, inodes, nodeDisk }: Measurement,
  claim: Claim | undefined,
): Fullness {
  const capacity = Number((parseQuantity(claim?.capacity ?? '') ?? 0n) / nano);
  const isNodeDisk =
    nodeDisk?.total === bytes.total && Math.abs(nodeDisk.used - bytes.used) < bytes.total / 100;
  const isShared = isNodeDisk || (capacity > 0 && bytes.total > 2 * capacity);
  return { claim: name, bytes, ...(inodes && inodes.total > 0 && { inodes }), ...(isShared && { isShared }) };
}

/** See k8s.io/kubelet/pkg/apis/stats/v1alpha1. */
interface Summary {
  readonly node?: { readonly fs?: FsStats };
  readonly pods?: readonly { readonly volume?: readonly VolumeStats[] }[] | null;
}

type FsStats = Readonly<
  Partial<
    Record<'capacityBytes' | 'usedBytes' | 'availableBytes' | 'inodes' | 'inodesUsed' | 'inodesFree', number>
  >
>;

interface VolumeStats extends FsStats {
  readonly time?: string;
  readonly pvcRef?: { readonly namespace: string; readonly name: string };
}

function parseSummary(summary: Summary | undefined): readonly Measurement[] {
  const nodeDisk = bytesOf(summary?.node?.fs ?? {});
  return (summary?.pods ?? [])
    .flatMap(({ volume = [] }) => volume)
    .flatMap(({ pvcRef, time = '', ...stats }) => {
      const bytes = bytesOf(stats);
      const inodes = toSpace(stats.inodes, stats.inodesUsed, stats.inodesFree);
      if (!pvcRef || !bytes) return [];
      return {
        namespace: pvcRef.namespace,
        claim: pvcRef.name,
        at: Date.parse(time) || 0,
        bytes,
        inodes,
        nodeDisk,
      };
    });
}

function bytesOf({ capacityBytes, usedBytes, availableBytes }: FsStats): Space | undefined {
  return toSpace(capacityBytes, usedBytes, availableBytes);
}

/** Returns undefined for block devices, which report only their size. */
function toSpace(total = 0, used = 0, available = 0): Space | undefined {
  return used + available > 0 ? { total, used, available } : undefined;
}
