import { compareNames } from '../../domain/names.ts';
import { placementOn } from '../../state/needs/placement.ts';
import { isNetworkPlugin } from '../../state/objects/network.ts';
import { placementSpec, trimNode } from '../../state/objects/trim.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import {
  controllerOf,
  isPod,
  isSet,
  type PodItem,
  type SetItem,
  type SimulatedObject,
  types,
} from '../model/item.ts';
import { isUnchecked, type Model } from '../model/model.ts';
import { blockedPods } from '../simulation/blockedPods.ts';
import { isPlacementChange } from '../simulation/rollout.ts';
import type { Forecast } from './prediction.ts';

/**
 * Says what happens to the network of nodes that lose the pod of their network plugin, for good or for a
 * while. The kernel keeps forwarding without that pod, but its routes and policies go stale. Traffic through
 * Cilium's proxies is interrupted ("Upgrade Impact" in its Upgrade Guide), and Calico marks the node as
 * NetworkUnavailable (node/pkg/lifecycle/shutdown).
 */
export function* networkRisks({ model, rollouts, atObstacles }: Forecast): Iterable<Risk> {
  for (const set of [...model.state.items.values()].filter(isSet)) {
    if (set.kind !== 'DaemonSet' || !isNetworkPlugin(set.raw)) continue;
    const isOwn = (item: SimulatedObject): item is PodItem =>
      isPod(item) && controllerOf(item)?.uid === set.uid;
    const deleted = model.deleted({ exceptTerminating: true }).filter(isOwn);
    const remaining = model.pods.filter(isOwn).filter((pod) => !pod.isTerminating);
    const covered = new Set(remaining.filter((pod) => !model.obstacles.has(pod)).map(({ node }) => node));
    const vacated = deleted.map(({ node = '' }) => node).filter((node) => !covered.has(node));
    const lost = [...new Set([...vacated, ...newlyExcluded(model, set)])].sort(compareNames);
    const isDeleted = !set.isTerminating && (model.find(set)?.isTerminating ?? true);
    const isMoved = rollouts.some((rollout) => rollout.set.uid === set.uid && isPlacementChange(rollout));
    const hasUnknownNodes =
      (isDeleted && isUnchecked(model.state, types.Pod, set.namespace)) ||
      (isMoved && !model.state.hasAllNodes);
    const blocked = atObstacles?.blocked ?? rollouts.map((one) => ({ set: one.set, pods: blockedPods(one) }));
    const hasObstacle = blocked.some((one) => one.set.uid === set.uid && one.pods.size > 0);
    if (lost.length > 0 || hasUnknownNodes) yield { code: 'network-plugin', set: set.name, nodes: lost };
    else if (!hasObstacle && deleted.some((pod) => model.wasServing(pod)))
      yield { code: 'network-pause', set: set.name };
  }
}

/** Returns the nodes that a change of the template or of a node excludes. Needs no pods. */
function newlyExcluded(model: Model, set: SetItem): readonly string[] {
  const placementOf = ({ raw }: SetItem) => placementSpec(raw.spec?.template?.spec);
  const [before, after] = [placementOf(set), placementOf((model.find(set) ?? set) as SetItem)];
  return [...model.state.nodes].flatMap(([name, node]) => {
    if (!node || !placementOn(before, node).shouldRun) return [];
    const item = model.named(types.Node, undefined, name);
    const nodeAfter = item && model.changed.has(item) ? trimNode(item.raw) : node;
    return placementOn(after, nodeAfter).keep ? [] : name;
  });
}
