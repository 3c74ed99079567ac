import { type PodItem, refOf } from '../../plans/model/item.ts';
import type { ClusterState, Model } from '../../plans/model/model.ts';
import type { Drain } from '../../plans/plan.ts';
import { nodesAfterUncordon } from '../../plans/simulation/scheduler.ts';
import { isNodeReady } from '../../state/members/podState.ts';
import { lastDrainedFirst } from '../../state/needs/usableNodes.ts';
import type { Node } from '../../state/objects/objects.ts';
import { findNodeObstacle, successorIn } from './drainSteps.worker.ts';
import { isPinned } from './drainVerdict.worker.ts';

export function cordonedNodes({ nodes }: ClusterState): readonly Node[] {
  return [...nodes.values()].flatMap((node) => (node?.unschedulable ? node : []));
}

/** Finds out which of the `pending` pods wait for the drained `node`, and which for other cordoned nodes. */
export function findEarlierDrains(
  start: Model,
  node: string,
  pending: readonly PodItem[],
): Pick<Drain, 'otherCordons'> & { readonly waitingAlready: readonly PodItem[] } {
  const isDrained = ({ meta }: Node): boolean => meta.name === node;
  // Without a sign of which node a pod has left, it counts for the drained one.
  const cordoned = cordonedNodes(start.state).toSorted((a, b) => Number(isDrained(b)) - Number(isDrained(a)));
  const waits = pending.flatMap((pod) => {
    const obstacle = findNodeObstacle(start, pod);
    const helpful = obstacle ? nodesAfterUncordon(start, successorIn(start, pod) ?? pod, cordoned) : [];
    const created = new Date(pod.unsettled?.metadata?.creationTimestamp ?? 0).getTime();
    return lastDrainedFirst(created, helpful).map((one, at) => ({
      pod,
      node: one,
      hasLeft: at === 0,
      lacksRoom: obstacle?.lacksRoom,
    }));
  });
  const left = (some: typeof waits): typeof waits => some.filter(({ hasLeft }) => hasLeft);
  const others = waits.filter((wait) => !isDrained(wait.node) && isNodeReady(wait.node));
  return {
    waitingAlready: left(waits)
      .filter((wait) => isDrained(wait.node) && !wait.lacksRoom)
      .map(({ pod }) => pod),
    otherCordons: [...Map.groupBy(others, (wait) => wait.node.meta.name)]
      .sort(([, a], [, b]) => left(b).length - left(a).length || b.length - a.length)
      .map(([name, own]) => ({
        node: name,
        pods: own.map(({ pod }) => refOf(pod)),
        arePinned: own.every(({ pod }) => isPinned(start, pod)),
      })),
  };
}
