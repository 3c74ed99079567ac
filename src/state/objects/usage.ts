/** CPU in thousandths of a core, or memory in MiB. */
export interface Amount {
  readonly used: number;
  /** The requested amount. Absent if there is no request. */
  readonly request?: number;
  /** The total limit, if all containers have one. For a node, the amount that is available for pods. */
  readonly limit?: number;
}

export interface NearLimit {
  readonly resource: 'cpu' | 'memory';
  readonly used: number;
  readonly limit: number;
  /** The name of the pod. For a DaemonSet, the name of the pod's node. */
  readonly member: string;
}

/** The resources that pods use, according to the cluster's metrics. */
export interface Usage {
  readonly cpu: Amount;
  readonly memory: Amount;
  readonly near?: NearLimit;
  /** Numbers of pods. Set if the totals omit running pods that have no metrics. */
  readonly partial?: { readonly measured: number; readonly running: number };
}

/** The bytes or inodes of a file system. `available` excludes what is reserved for root. */
export interface Space {
  readonly total: number;
  readonly used: number;
  readonly available: number;
}

/** How full the file system of a volume claim is. */
export interface Fullness {
  readonly claim: string;
  readonly bytes: Space;
  /** Absent if the file system has no fixed number of inodes. */
  readonly inodes?: Space;
  /** Set if the volume is only a folder on a larger disk. The numbers are then those of that disk. */
  readonly isShared?: true;
}

/** A volume counts as full from this percentage of its bytes or inodes. */
export const FULL_PERCENT = 90;

/** Rounds up and ignores reserved space, as POSIX specifies for `df`. */
export function usedPercent(space: Space | undefined): number {
  return space?.used ? Math.ceil((100 * space.used) / (space.used + space.available)) : 0;
}

export function fullPercent({ bytes, inodes }: Fullness): number {
  return Math.max(usedPercent(bytes), usedPercent(inodes));
}

/** Returns false for a shared disk, because growing the claim wouldn't help. */
export function isFull(volume: Fullness): boolean {
  return !volume.isShared && fullPercent(volume) >= FULL_PERCENT;
}
