/** The state of a pod, or of the ordinal or node where a pod is expected. */
export type MemberState =
  | 'ready' // Ready, even if minReadySeconds haven't passed
  | 'notReady' // running, but not Ready
  | 'starting' // scheduled, but not all containers have started
  | 'pending' // not scheduled
  | 'failing' // a container can't start or crashes, or the pod has failed
  | 'terminating'
  | 'missing' // expected, but doesn't exist
  | 'waiting' // will be created when the pods with lower ordinals are ready
  | 'misscheduled' // runs on an excluded node
  | 'excluded' // the DaemonSet doesn't run on this node
  | 'loading' // pods haven't been listed yet
  | 'unknown'; // no permission to list pods

export const SETTLED = new Set<MemberState>(['ready', 'waiting', 'excluded', 'loading', 'unknown']);

/** The order of rows that group pods by state. Also determines which pod is mentioned in a set's row. */
export const WORST_FIRST: readonly MemberState[] = [
  'failing',
  'missing',
  'pending',
  'misscheduled',
  'notReady',
  'starting',
  'terminating',
  'waiting',
  'unknown',
  'loading',
  'ready',
  'excluded',
];
