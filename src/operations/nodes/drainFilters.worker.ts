import type { V1Pod } from '@kubernetes/client-node';
import { hasCode } from '../../base/errors.ts';
import { ifExists, METADATA, typedClients } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import type { Risk } from '../../plans/dialog/riskTypes.ts';
import {
  controllerOf,
  metadataItem,
  type OwnerRef,
  type SimulatedObject,
  types,
} from '../../plans/model/item.ts';
import { inParallel, type Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { hasEnded, isMirrorPod } from '../../state/objects/podStatus.ts';

// Follows k8s.io/kubectl/pkg/drain/filters.go with --ignore-daemonsets. A terminating pod is no exception.

interface Verdict {
  readonly pod: SimulatedObject;
  readonly isEvicted: boolean;
  readonly needsForce?: boolean;
  /** The names of the volumes that need --delete-emptydir-data. */
  readonly emptyDirs?: readonly string[];
  /** Why kubectl refuses the pod with any options. */
  readonly problem?: string;
}

/** Returns the UIDs of the pods that kubectl evicts, the options that it needs, and a risk for each. */
export async function filterPods(snapshot: Snapshot, podsOnNode: readonly Json<V1Pod>[]) {
  const verdicts: Verdict[] = [];
  await inParallel(
    [...podsOnNode.entries()],
    async ([at, pod]) => (verdicts[at] = await judge(snapshot, pod)),
  );
  const podsOf = (some: readonly Verdict[]) => some.map(({ pod }) => pod);
  const options: string[] = [];
  const risks: Risk[] = [];
  const unmanaged = verdicts.filter(({ needsForce }) => needsForce);
  if (unmanaged.length > 0) {
    options.push('--force');
    risks.push({ code: 'drain-force', objects: podsOf(unmanaged) });
  }
  const withData = verdicts.filter(({ emptyDirs }) => emptyDirs?.length);
  if (withData.length > 0) {
    options.push('--delete-emptydir-data');
    const objects = withData.map(({ pod, emptyDirs: volumes = [] }) => ({ ...pod, volumes }));
    risks.push({ code: 'drain-empty-dir', objects });
  }
  for (const [problem, blocked] of Map.groupBy(verdicts, ({ problem }) => problem))
    if (problem !== undefined) risks.push({ code: 'eviction-blocked', objects: podsOf(blocked), problem });
  const uids = new Set(verdicts.filter(({ isEvicted }) => isEvicted).map(({ pod }) => pod.uid));
  return { uids, options, risks };
}

async function judge(snapshot: Snapshot, { metadata, spec = {}, status }: Json<V1Pod>): Promise<Verdict> {
  const pod = metadataItem(types.Pod, { metadata });
  const isMirror = isMirrorPod(metadata);
  // kubectl evicts finished pods without any option.
  if (hasEnded(status?.phase)) return { pod, isEvicted: !isMirror };
  const controller = controllerOf(pod);
  const isDaemon = controller?.kind === 'DaemonSet' && controller.apiVersion === 'apps/v1';
  if (isDaemon) {
    try {
      if (await hasDaemonSet(snapshot, pod, controller)) return { pod, isEvicted: false };
    } catch (error) {
      if (!hasCode(error, 'forbidden')) throw error;
      return { pod, isEvicted: false, problem: error.message };
    }
  }
  // From here on, a DaemonSet's pod is an orphan.
  if (isMirror) return { pod, isEvicted: false, needsForce: isDaemon };
  const emptyDirs = spec.volumes?.filter(({ emptyDir }) => emptyDir).map(({ name = '' }) => name);
  return { pod, isEvicted: true, needsForce: isDaemon || !controller, emptyDirs };
}

/** Like kubectl, this ignores the owner's UID. */
async function hasDaemonSet(
  { client, signal }: Snapshot,
  { namespace = '' }: SimulatedObject,
  { name = '' }: OwnerRef,
): Promise<boolean> {
  const { apps } = await typedClients(client, { signal, accept: METADATA });
  return (await ifExists(apps.readNamespacedDaemonSet({ namespace, name }))) !== undefined;
}
