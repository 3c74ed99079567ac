/** CPU in thousandths of a core, or memory in MiB. */
export interface Amount {
  readonly used: number;
  /** The requested amount. Absent if there is no request. */
  readonly request?: number;
  /** The total limit. Absent if any container has no limit. For a node, this is the amount that is available for pods. */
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
