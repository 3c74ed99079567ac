import { memo } from '../../base/memo.ts';
import type { RawObject } from '../../kube/api/types.ts';
import { affects, diff } from '../model/diff.ts';
import { type PodItem, type SetItem, type SimulatedObject, types } from '../model/item.ts';
import { merged } from '../model/mergePatch.ts';
import { type ClusterState, isUnchecked, Model } from '../model/model.ts';
import { controllingSet } from '../model/sets.ts';
import type { Simulation } from '../steps/stepHandler.ts';
import { handlerOf, type Step } from '../steps/table.worker.ts';
import { blockedPods } from './blockedPods.ts';
import { syncDaemonSet } from './daemonSetController.ts';
import { effectsIn } from './effectsInFuture.ts';
import type { Future, Outcome, Standstill } from './future.ts';
import { preparePod } from './podStart.ts';
import { Rollout } from './rollout.ts';
import { placeSuccessors } from './scheduler.ts';
import { syncStatefulSet } from './statefulSetController.ts';

/**
 * Simulates the steps and all reactions of the controllers. It assumes that new pods become ready unless
 * `preparePod` finds a reason against it, and that controllers act at the worst moment for availability.
 */
export function simulate(state: ClusterState, steps: readonly Step[]): Outcome {
  const simulation = new ControllerSimulation(state, 'healed');
  const healed = simulation.run(steps);
  const expected = simulation.hasWaited ? new ControllerSimulation(state, 'expected').run(steps) : healed;
  return { expected, healed };
}

/** Simulates the healed future again without its steps, for the sets that keep their template. */
export function simulateWithoutChange({ model, rollouts }: Future): Future {
  const simulation = new ControllerSimulation(model.state, 'healed');
  for (const { set } of rollouts)
    if (!affects(model.changeOf(set).changes ?? [], 'spec', 'template')) simulation.model.activate(set);
  return simulation.run([]);
}

/** Makes the changes that the server has added in the dry run of a step. */
function mutate(model: Model, { object, mutation }: Step): void {
  const item = mutation && model.named(object, object.namespace, object.name);
  if (!item) return;
  const raw = merged(item.raw, mutation) as RawObject;
  const mutations = diff(item.raw, raw);
  model.update(item, raw, mutations);
  model.note(item, { mutations });
}

/** Real controllers can re-create pods forever. A simulation that did so would block the worker. */
const MAX_CHANGED = 200_000;

class ControllerSimulation implements Simulation {
  readonly model: Model;
  /** True if the steps or the controllers had to wait for something that is broken. */
  hasWaited = false;
  atObstacles: Standstill | undefined;
  readonly #future: 'expected' | 'healed';
  readonly #rollouts = new Map<SimulatedObject, Rollout>();
  /** The groups of steps that wait forever. */
  readonly #stalled = new Set<string | undefined>();
  #group: string | undefined;

  constructor(state: ClusterState, future: 'expected' | 'healed') {
    this.model = new Model(state, (pod) => preparePod(this.model, pod, this.#rolloutWith(pod)));
    this.#future = future;
  }

  get rollouts(): readonly Rollout[] {
    return [...this.model.active].map((set) => this.#rolloutOf(set));
  }

  run(steps: readonly Step[]): Future {
    for (const step of steps) {
      if (this.#stalled.has(step.group)) continue;
      this.#group = step.group;
      handlerOf(step).simulate(step, this);
      mutate(this.model, step);
    }
    this.waitUntil(() => false);
    return { steps, model: this.model, rollouts: this.rollouts, atObstacles: this.atObstacles };
  }

  waitUntil(condition: () => boolean): boolean {
    this.#settle();
    const remedies =
      this.#future === 'healed' ? [() => this.#healFailures(), () => this.#removeObstacles()] : [];
    for (const remedy of remedies) {
      if (condition()) return true;
      const { version } = this.model;
      remedy();
      this.#settle();
      this.hasWaited ||= this.model.version !== version || condition();
    }
    if (condition()) return true;
    this.#stalled.add(this.#group);
    return false;
  }

  #healFailures(): void {
    this.model.healFailures(this.rollouts.flatMap(({ pods }) => pods));
  }

  #removeObstacles(): void {
    if (this.model.healed === 'obstacles') return;
    const blocked = this.rollouts.map((rollout) => ({ set: rollout.set, pods: blockedPods(rollout) }));
    if (this.model.obstacles.size === 0 && blocked.every(({ pods }) => pods.size === 0)) return;
    this.atObstacles = { effects: effectsIn(this), blocked };
    this.model.healed = 'obstacles';
    this.hasWaited = true;
  }

  /** Time passes only when the controllers are idle. Old pods end before new ones are ready. */
  #settle(): void {
    const { model } = this;
    const phases = [
      () => this.#sync(),
      () => model.finishDeletions(),
      () => model.startPods(),
      () => placeSuccessors(model),
    ];
    const changes = (phase: () => void): boolean => {
      const { version } = model;
      phase();
      return model.version !== version;
    };
    while (phases.some(changes))
      if (model.changed.size > MAX_CHANGED) throw new Error("The simulated controllers don't settle");
  }

  #sync(): void {
    for (const rollout of this.rollouts) {
      const { set } = rollout;
      if (this.model.idle.has(set.uid)) continue;
      const isClosed = this.model.named(types.Namespace, undefined, set.namespace ?? '')?.isTerminating;
      if (set.isTerminating || isClosed || isUnchecked(this.model.state, types.Pod, set.namespace)) continue;
      (set.kind === 'StatefulSet' ? syncStatefulSet : syncDaemonSet)(rollout);
    }
  }

  #rolloutWith(pod: PodItem): Rollout | undefined {
    const set = controllingSet(this.model.items, pod);
    return set && this.#rolloutOf(set);
  }

  #rolloutOf(set: SetItem): Rollout {
    const { model } = this;
    return memo(this.#rollouts, set, () => new Rollout(model, set, model.original(set) ?? set));
  }
}
