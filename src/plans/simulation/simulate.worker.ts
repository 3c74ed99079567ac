import { memo } from '../../base/memo.ts';
import type { RawObject } from '../../kube/api/types.ts';
import type { Effect } from '../model/consequences.ts';
import { affects, diff } from '../model/diff.ts';
import { type PodItem, type SetItem, type SimulatedObject, types } from '../model/item.ts';
import { merged } from '../model/mergePatch.ts';
import { type ClusterState, isUnchecked, Model } from '../model/model.ts';
import { controllingSet } from '../model/sets.ts';
import type { Simulation } from '../steps/stepHandler.ts';
import { handlerOf, type Step } from '../steps/table.worker.ts';
import { type BlockedPod, blockedPods } from './blockedPods.ts';
import { syncDaemonSet } from './daemonSetController.ts';
import { differences, type Future } from './differences.ts';
import { preparePod } from './podStart.ts';
import { Rollout } from './rollout.ts';
import { syncStatefulSet } from './statefulSetController.ts';

/**
 * The two futures of a change. Its own members are those of the *healed* future, in which everything that is
 * broken recovers, and the change goes as far as it ever can. It gives conditions, and all possible losses.
 */
export interface Outcome extends Future {
  readonly steps: readonly Step[];
  /** The future in which nothing heals. It gives facts and obstacles. If nothing waits, both are the same. */
  readonly expected: Future;
  /** How far the healed future has come before it had to remove the obstacles of new pods. */
  readonly atObstacles: Standstill | undefined;
  /** Simulates the healed future without the change, for the sets that keep their template. */
  readonly withoutChange: () => Future;
}

interface Standstill {
  readonly effects: readonly Effect[];
  readonly blocked: readonly { readonly set: SetItem; readonly pods: ReadonlyMap<string, BlockedPod> }[];
}

/**
 * Simulates the steps and all reactions of the controllers. It assumes that new pods become ready unless
 * `preparePod` finds a reason against it, and that controllers act at the worst moment for availability.
 */
export function simulate(state: ClusterState, steps: readonly Step[]): Outcome {
  const healed = new ControllerSimulation(state, 'healed').run(steps);
  const { model, rollouts, atObstacles } = healed;
  const expected = healed.hasWaited ? new ControllerSimulation(state, 'expected').run(steps) : healed;
  const withoutChange = (): Future => {
    const simulation = new ControllerSimulation(state, 'healed');
    for (const { set } of rollouts)
      if (!affects(model.changeOf(set).changes ?? [], 'spec', 'template')) simulation.model.activate(set);
    return simulation.run([]);
  };
  return {
    steps,
    model,
    rollouts,
    expected: { model: expected.model, rollouts: expected.rollouts },
    atObstacles,
    withoutChange,
  };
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

class ControllerSimulation implements Simulation, Future {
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

  run(steps: readonly Step[]): this {
    for (const step of steps) {
      if (this.#stalled.has(step.group)) continue;
      this.#group = step.group;
      handlerOf(step).simulate(step, this);
      mutate(this.model, step);
    }
    this.waitUntil(() => false);
    return this;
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
      this.hasWaited ||= this.model.version !== version;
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
    this.atObstacles = { effects: differences(this), blocked };
    this.model.healed = 'obstacles';
    this.hasWaited = true;
  }

  /** Time passes only when the controllers are idle. Old pods end before new ones are ready. */
  #settle(): void {
    const { model } = this;
    const phases = [() => this.#sync(), () => model.finishDeletions(), () => model.startPods()];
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
