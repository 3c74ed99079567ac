// How long (ms) each transitional state may take before it is a problem.

const MINUTE = 60_000;

export const LIMITS = {
  /** Until a scheduler reports on a pod. */
  scheduler: MINUTE,
  /** Until the provisioner of a claim reports its first event. */
  provisioner: 30_000,
  /** Until a claim is bound to an existing volume. */
  binding: 15_000,
  /** Until a volume is detached from its previous node. */
  detach: 30_000,
  /** Until a controller creates the next pod. */
  controller: 30_000,
  /** Until a claim is bound. */
  provisioning: 10 * MINUTE,
  /** Until an autoscaler has added a node, or a new node is ready. */
  newNode: 5 * MINUTE,
  /** Until a node that is leaving, and no longer ready, is gone or back. */
  leavingNode: 10 * MINUTE,
  /** Until a pod counts as available, after minReadySeconds. Also the tolerated clock skew. */
  availability: MINUTE,
  /** Until volumes are mounted and the sandbox exists. */
  creation: 5 * MINUTE,
  /** Until the kubelet finds a Secret or ConfigMap that was missing. It pauses for up to 2 minutes. */
  retry: 3 * MINUTE,
  /** Until a postStart hook has finished. */
  hook: 3 * MINUTE,
  pull: 30 * MINUTE,
  /** An init container may also take twice as long as it did in another pod of its set. */
  init: 10 * MINUTE,
  /** Until containers run, if no events can show what they wait for. */
  withoutEvents: MINUTE,
  /** Until a pod that hasn't crashed is ready for the first time. */
  firstStart: 5 * MINUTE,
  /** Until a starting program logs more progress. */
  progress: 5 * MINUTE,
  /** Until containers have stopped, however long the grace period is. */
  shutdown: 5 * MINUTE,
  /** Until finalizers are removed, after the end of the grace period. */
  finalizer: 20_000,
  /** Until a pod is gone, after the end of the grace period. */
  termination: MINUTE,
  /** How long evictions count as a loop. */
  evictions: 15 * MINUTE,
  /** The longest run of a container that counts as part of a restart loop. */
  restartLoop: 60 * MINUTE,
  /** How long changes of a template count as a loop. */
  templateChanges: 30 * MINUTE,
} as const;

/** How often (ms) the rows of pods in a transitional state are compared with these limits. */
export const LIMIT_INTERVAL = 10_000;
