import type { V1Deployment } from '@kubernetes/client-node';
import { memo } from '../../base/memo.ts';
import type { Json, RawObject } from '../../kube/api/types.ts';
import { isTemplateClaim } from '../model/claimTemplates.ts';
import { explainChange } from '../model/explainChange.ts';
import { merged } from '../model/mergePatch.ts';
import type { ObjectRef } from '../model/refs.ts';
import { definitionOf } from '../model/savedSet.ts';
import type { Step, StepOf } from '../plan/protocol.ts';
import { syncDaemonSet } from './daemonSetController.ts';
import { controllerOf, hasType, isClaim, isPod, isSet, selects, types, isAvailable } from '../model/item.ts';
import type { Item, PodItem, SetItem } from '../model/item.ts';
import { isUnchecked, Model, type ClusterState } from '../model/model.ts';
import { Rollout } from './rollout.ts';
import { syncStatefulSet } from './statefulSetController.ts';

/** The result of a simulation. */
export interface Outcome {
  readonly model: Model;
  /** The sets that the steps affect. */
  readonly rollouts: readonly Rollout[];
}

/**
 * Simulates the steps and all reactions of the controllers. It assumes that new pods become ready unless a claim is missing, and that
 * controllers act at the worst moment for availability. Where they wait for something that is broken now, it continues as if that had been
 * repaired, and marks all later effects as delayed. So are the effects of the steps that follow one which may never end.
 */
export function simulate(state: ClusterState, steps: readonly Step[]): Outcome {
  const simulation = new Simulation(state);
  for (const step of steps) simulation.run(step);
  simulation.waitUntil(() => false);
  return simulation;
}

/** Real controllers can re-create pods forever. A simulation that did so would block the worker. */
const MAX_CHANGED = 200_000;

class Simulation implements Outcome {
  readonly model: Model;
  readonly #rollouts = new Map<Item, Rollout>();

  constructor(state: ClusterState) {
    this.model = new Model(state);
  }

  get rollouts(): readonly Rollout[] {
    return [...this.model.active].map((set) => this.#rolloutOf(set));
  }

  run(step: Step): void {
    const { model } = this;
    const { object } = step;
    if (step.type === 'recreateSet') return this.#recreate(step);
    if (step.type === 'apply') return this.#apply(step);
    const item = model.items.get(object.uid ?? '');
    if (!item) return;
    const isGone = (): boolean => !model.items.has(item.uid);
    switch (step.type) {
      case 'patch':
        return this.#patch(item, step.patch);
      case 'growClaim':
        return this.#patch(item, { spec: { resources: { requests: { storage: step.size } } } });
      case 'addDebugContainer': {
        const { name, image } = step.container;
        return model.update(item, item.raw, [
          { path: `spec.ephemeralContainers[${name}].image`, from: '', to: image },
        ]);
      }
      case 'releaseFields':
        return;
      case 'retainClaims':
        return this.#retainClaims(item as SetItem & Item, step.claims);
      case 'evictPod':
        model.drained.add((item as PodItem).node);
        return this.#deletePod(item as PodItem, false);
      case 'deletePod':
        return this.#deletePod(item as PodItem, step.force === true);
      case 'replacePod': {
        const set = this.#activate(step.set);
        if (!set) return;
        const isReady = (): boolean => {
          const { pods } = this.#rolloutOf(set);
          const isUp = (pod: PodItem): boolean =>
            isAvailable(pod) && (model.isRecovered || !model.hasFailed(pod.node));
          return pods.length >= step.pods && pods.every(isUp);
        };
        if (!this.waitUntil(isReady)) return;
        model.delete(item);
        this.waitUntil(() => isGone() && isReady());
        return;
      }
      case 'deleteClaim':
        this.#activate(step.set);
        return model.delete(item);
      case 'delete':
        if (step.orphan) this.#orphanDependents(item);
        model.delete(item);
        this.waitUntil(isGone);
    }
  }

  /** Lets the controllers settle. If the condition doesn't hold then, repairs what blocks them. Returns whether it holds. */
  waitUntil(condition: () => boolean): boolean {
    this.#settle();
    if (condition()) return true;
    this.model.recover(this.rollouts.flatMap(({ pods }) => pods));
    this.#settle();
    return condition();
  }

  /** Time passes only when the controllers have nothing left to do, and pods end before new ones are ready. */
  #settle(): void {
    const { model } = this;
    const phases = [() => this.#sync(), () => model.finishDeletions(), () => model.startPods()];
    const changes = (phase: () => void): boolean => {
      const { version } = model;
      phase();
      return model.version !== version;
    };
    while (phases.some(changes))
      if (model.fates.size > MAX_CHANGED) throw new Error("The simulated controllers don't settle");
  }

  #sync(): void {
    for (const rollout of this.rollouts) {
      const { set } = rollout;
      const isClosed = this.model.named(types.Namespace, undefined, set.namespace ?? '')?.isTerminating;
      if (set.isTerminating || isClosed || isUnchecked(this.model.state, types.Pod, set.namespace)) continue;
      (set.kind === 'StatefulSet' ? syncStatefulSet : syncDaemonSet)(rollout);
    }
  }

  /** Lets the controller of a set react. Returns undefined if the set doesn't exist. */
  #activate({ uid = '' }: ObjectRef): (SetItem & Item) | undefined {
    const set = this.model.items.get(uid);
    if (!set || !isSet(set)) return undefined;
    this.model.active.add(set);
    return set;
  }

  #rolloutOf(set: SetItem & Item): Rollout {
    const { model } = this;
    return memo(
      this.#rollouts,
      set,
      () => new Rollout(model, set, (model.state.items.get(set.uid) ?? set) as SetItem),
    );
  }

  /** Controllers other than those of sets aren't simulated. They are assumed to create a successor. */
  #deletePod(pod: PodItem, force: boolean): void {
    const { model } = this;
    if (force) pod.hasGracePeriod = false;
    model.delete(pod);
    const controller = controllerOf(pod);
    const owner = model.items.get(controller?.uid ?? '');
    if (controller && !(owner && isSet(owner)) && !pod.hasEnded) model.note(pod, { successor: pod });
  }

  #patch(item: Item, patch: object): void {
    const raw = merged(item.raw, patch) as RawObject;
    this.model.update(item, raw, explainChange(item.raw, raw));
  }

  #apply({ object, after, changes }: StepOf<'apply'>): void {
    const { model } = this;
    const item = model.named(object, object.namespace, object.name);
    if (!item) model.create(object, after);
    else if (changes.length > 0) model.update(item, after, changes);
    const endsPods = changes.some(
      ({ path, to }) => path.startsWith('spec.template.') || (path === 'spec.replicas' && Number(to) === 0),
    );
    if (item && hasType(item, types.Deployment) && endsPods) this.#replacePodsOf(item);
  }

  /** Only approximates the rollout of a Deployment, to find the claims that disappear with its pods. */
  #replacePodsOf(deployment: Item): void {
    const { model } = this;
    const { selector, template, replicas } = (deployment.raw as Json<V1Deployment>).spec ?? {};
    for (const pod of [...model.items.values()].filter(isPod)) {
      const isOwn = pod.namespace === deployment.namespace && controllerOf(pod)?.kind === 'ReplicaSet';
      if (!isOwn || !selects(selector, pod)) continue;
      if (replicas === 0) {
        model.delete(pod, 'controller');
        continue;
      }
      const metadata = { namespace: pod.namespace, name: `${deployment.name}-*`, labels: pod.labels };
      const successor = model.create(types.Pod, { metadata, spec: template?.spec }) as PodItem;
      model.startPods([successor]);
      model.delete(pod, 'controller');
      model.note(pod, { successor });
    }
  }

  #orphanDependents(owner: Item): void {
    for (const item of this.model.dependentsOf(owner))
      this.model.setOwners(
        item,
        item.owners.filter(({ uid }) => uid !== owner.uid),
      );
  }

  #retainClaims(set: SetItem & Item, others: readonly string[]): void {
    const { model } = this;
    set.raw = merged(set.raw, { spec: { persistentVolumeClaimRetentionPolicy: RETAIN } }) as RawObject;
    for (const claim of [...model.items.values()].filter(isClaim)) {
      if (claim.namespace === set.namespace) model.setOwners(claim, retainedOwners(set, claim, others));
    }
  }

  /** The set keeps its item, because its successor adopts the same pods and revisions. */
  #recreate({ object, saved }: StepOf<'recreateSet'>): void {
    const { model } = this;
    const definition = definitionOf(saved);
    const item = model.named(object, object.namespace, object.name);
    if (!item) model.create(object, definition);
    else {
      if (item.uid === saved.set.uid) {
        this.#retainClaims(item as SetItem & Item, []);
        item.raw = model.state.items.get(item.uid)?.raw ?? item.raw;
        model.note(item, { successor: item });
        // A set doesn't adopt terminating pods.
        for (const pod of model.dependentsOf(item).filter((one) => isPod(one) && one.isTerminating)) {
          model.setOwners(pod, []);
          model.follow(pod);
        }
      }
      model.update(item, definition, explainChange({ spec: item.raw['spec'] }, { spec: definition.spec }));
    }
  }
}

export const RETAIN = { whenDeleted: 'Retain', whenScaled: 'Retain' };

/** Returns the owners that a claim keeps in the step `retainClaims`. */
export function retainedOwners(set: SetItem, claim: Item, others: readonly string[]): Item['owners'] {
  if (others.includes(claim.uid)) return [];
  const isOwn = isTemplateClaim(claim.name, set);
  return claim.owners.filter(({ uid, kind }) => uid !== set.uid && !(isOwn && kind === 'Pod'));
}
