import { repairSince } from '../../state/objects/repair.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import { controllerOf, isPod } from '../model/item.ts';
import { offsetIn } from '../model/sets.ts';
import { contestedPort } from '../simulation/daemonSetController.ts';
import type { Forecast } from './prediction.ts';

// Pods that are ended unsafely, or that are in each other's way.

export function* forcedDeletion({ steps, model }: Forecast): Iterable<Risk> {
  const pods = steps
    .filter((step) => step.type === 'deletePod' && step.force)
    .flatMap(({ object }) => model.state.items.get(object.uid ?? '') ?? [])
    .filter(isPod)
    .filter(({ isScheduled }) => isScheduled);
  if (pods.length === 0) return;
  yield { code: 'forced', reusesNames: pods.some((pod) => controllerOf(pod)?.kind !== 'DaemonSet') };
  const { nodes } = model.state;
  for (const node of new Set(pods.map((pod) => pod.node ?? ''))) {
    // A deleted node has an entry whose value is undefined. An unknown node has no entry.
    if (nodes.get(node)) yield { code: model.hasFailed(node) ? 'node-not-ready' : 'node-ready', node };
    else yield { code: nodes.has(node) ? 'node-gone' : 'node-unknown', node };
  }
}

export function* endedRepairs({ model, steps }: Forecast): Iterable<Risk> {
  const repair = steps.find(({ type }) => type === 'beginRepair' || type === 'endRepair');
  const inRepair = model.deleted().filter((item) => isPod(item) && repairSince(item.labels) !== undefined);
  const objects = inRepair.filter(({ uid }) => uid !== repair?.object.uid);
  if (objects.length > 0) yield { code: 'ends-repair', objects };
}

/** Finds pods that have an ordinal's name but aren't in its set, for example after a change of labels. */
export function* takenNames({ model, rollouts }: Forecast): Iterable<Risk> {
  for (const { set } of rollouts.filter(({ set }) => set.kind === 'StatefulSet' && !set.isTerminating)) {
    const pods = model.pods
      .filter((pod) => pod.namespace === set.namespace && !pod.isTerminating)
      .filter((pod) => controllerOf(pod)?.uid !== set.uid && offsetIn(set, pod) >= 0);
    if (pods.length > 0) yield { code: 'name-taken', set: set.name, objects: pods };
  }
}

export function* hostPorts({ rollouts }: Forecast): Iterable<Risk> {
  for (const rollout of rollouts) {
    const port = rollout.pods.map((pod) => contestedPort(rollout, pod)).find(Boolean);
    if (port !== undefined) yield { code: 'host-port', set: rollout.set.name, port };
  }
}
