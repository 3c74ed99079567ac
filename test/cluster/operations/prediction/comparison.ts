import type { V1PodSpec } from '@kubernetes/client-node';
import type { Json } from '../../../../src/kube/api/types.ts';
import { isReady, type Live, type View } from './observer.ts';
import { creationObstacles, startObstacles } from './realObstacles.ts';
import type { Scenario } from './scenarios.ts';
import { unlistedChanges } from './specChanges.ts';
import { hasExactlyItsOrdinals } from './unfinishedWork.ts';
import type { World } from './world.ts';
import type { Plan, DescribedEffect } from '../../../../src/plans/plan.ts';

// Compares a plan with what has happened. Each function returns the differences.

const label = ({ kind, metadata }: Live): string => `${kind} ${metadata.name}`;
const revisionOf = ({ metadata }: Live): string => metadata.labels?.['controller-revision-hash'] ?? '';

/** A DaemonSet's pod may not be scheduled yet. */
function nodeOf({ spec }: Live): string | undefined {
  const terms =
    spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  return terms?.[0]?.matchFields?.[0]?.values?.[0];
}

/** A pod gets no revision if it waits for one with a lasting obstacle, or if its quota stays full. */
function returnsAfterRepair({ obstacle, revision }: DescribedEffect): boolean {
  return ['waiting', 'quota-exceeded'].includes(obstacle?.code ?? '') && revision !== undefined;
}

/** Returns whether a plan names an obstacle that stays when the broken pods and nodes are repaired. */
export function hasLastingObstacle({ effects, risks }: Plan): boolean {
  const blocked = effects.filter(({ obstacle }) => obstacle);
  const isOnlyWaiting = blocked.length > 0 && blocked.every(returnsAfterRepair);
  return risks.some(({ code }) => code === 'obstacle') && !isOnlyWaiting;
}

/**
 * Returns what is left to chance, so that only numbers can be compared. A DaemonSet replaces its pods in
 * random order, so no plan can say at which pod its rollout gets stuck, or on which node it surges. And any
 * pod or claim of a batch can get the last of a quota.
 */
function chanceIn({ steps, effects, risks }: Plan, { set, obstacles }: Scenario): Chance {
  if (!risks.some(({ code }) => code === 'obstacle')) return 'nothing';
  const isByController = ({ kind, uid }: DescribedEffect): boolean =>
    kind === 'Pod' && uid !== undefined && !steps.some(({ object }) => object.uid === uid);
  if (set.kind === 'DaemonSet' && effects.some(isByController)) return 'deletions and creations';
  const hasBatches = set.kind === 'DaemonSet' || set.podManagementPolicy === 'Parallel';
  if (hasBatches && obstacles.quota) return 'creations';
  const addsPod = effects.some(({ kind, action }) => kind === 'Pod' && action === 'create');
  return set.kind === 'DaemonSet' && set.surges && addsPod ? 'surge nodes' : 'nothing';
}

type Chance = 'nothing' | 'surge nodes' | 'creations' | 'deletions and creations';

/** Returns whether an object is a pod, or is deleted with one. */
function goesWithPod({ kind, name }: { readonly kind: string; readonly name: string }): boolean {
  return kind === 'Pod' || kind === 'PersistentVolume' || name === 'certificate' || name.endsWith('-scratch');
}

/** The kinds whose spec only the operation changes. */
const kindsWithSpec = ['StatefulSet', 'DaemonSet', 'PersistentVolumeClaim', 'PersistentVolume', 'Service'];

/** The delayed effects are due only after the broken pods and nodes are repaired. */
interface Moment {
  readonly includesDelayed: boolean;
}

export class Comparison {
  /** The number of replicas before the change. */
  readonly replicas: number | undefined;
  readonly #plan: Plan;
  readonly #world: World;
  readonly #view: View;
  readonly #chance: Chance;
  readonly #before: ReadonlyMap<string, Live>;

  /** Remembers the objects as they are now. */
  constructor(plan: Plan, world: World) {
    const { view } = world;
    this.#plan = plan;
    this.#world = world;
    this.#chance = chanceIn(plan, world.scenario);
    this.#view = view;
    this.#before = new Map(view.objects);
    this.replicas = view.named('StatefulSet', 'db')?.spec?.replicas;
  }

  /** Finds the effects that haven't happened. */
  missing(moment: Moment): readonly string[] {
    return [
      ...this.#dueEffects(moment).flatMap((effect) =>
        this.#hasHappened(effect, moment) ? [] : `predicted, but didn't happen: ${JSON.stringify(effect)}`,
      ),
      ...this.#counts(moment).flatMap(({ what, actual, predicted }) =>
        actual < predicted ? `only ${actual} ${what}, not ${predicted}` : [],
      ),
    ];
  }

  /** Finds everything that has happened against the plan. Call it when the controllers have settled. */
  surprises(moment: Moment): readonly string[] {
    return [
      ...this.#unlistedObjects(),
      ...this.#unlistedChanges(),
      ...this.#hiddenData(),
      ...this.#dueEffects(moment).flatMap((effect) => this.#falseObstacle(effect, moment)),
      ...this.#counts({ includesDelayed: true }).flatMap(({ what, actual, predicted }) =>
        actual > predicted ? `${actual} ${what}, not ${predicted}` : [],
      ),
    ];
  }

  /**
   * Compares the risk `obstacle` with the set after all repairs. It is all that a plan says about a new pod
   * that the server rejects.
   */
  obstacleRisk(): readonly string[] {
    const { set, pods } = this.#world;
    if (!set || set.metadata.deletionTimestamp || this.#plan.availability.length === 0) return [];
    const { spec = {}, status = {} } = set;
    if (hasLastingObstacle(this.#plan)) {
      const isComplete =
        pods.every(isReady) &&
        (set.kind === 'StatefulSet'
          ? hasExactlyItsOrdinals(set, pods)
          : (status.updatedNumberScheduled ?? 0) === status.desiredNumberScheduled);
      return isComplete ? ['the plan names an obstacle, but all pods have started'] : [];
    }
    const start = spec.ordinals?.start ?? 0;
    return Array.from({ length: spec.replicas ?? 0 }, (_, offset) => `db-${start + offset}`)
      .filter((name) => !this.#view.named('Pod', name))
      .flatMap((name) =>
        creationObstacles(set, name, this.#view)
          .filter((code) => code !== 'claim-terminating')
          .map((code) => `the plan names no obstacle, but ${name} has one: ${code}`),
      );
  }

  /** Returns the numbers that are compared instead of names. */
  #counts(moment: Moment): readonly { what: string; actual: number; predicted: number }[] {
    if (this.#chance === 'nothing') return [];
    const effects = this.#dueEffects(moment);
    const pods = effects.filter(({ kind }) => kind === 'Pod');
    const claims = effects.filter(({ kind }) => kind === 'PersistentVolumeClaim');
    const newPods = {
      what: 'new pods',
      actual: this.#added('Pod').length,
      predicted: pods.filter(({ action }) => action === 'create' || action === 'recreate').length,
    };
    return [
      ...(this.#chance === 'surge nodes' ? [newPods] : []),
      {
        what: 'deleted pods',
        actual: this.#gone().filter(({ kind }) => kind === 'Pod').length,
        predicted: pods.filter(({ action }) => action === 'delete' || action === 'recreate').length,
      },
      {
        what: 'new ready pods',
        actual: this.#added('Pod').filter(isReady).length,
        predicted: pods.filter((effect) => this.#promisesStart(effect, moment)).length,
      },
      {
        what: 'new claims',
        actual: this.#added('PersistentVolumeClaim').length,
        predicted: claims.filter(({ action }) => action === 'create').length,
      },
    ];
  }

  #isCreationRandom({ kind }: { readonly kind: string }): boolean {
    return this.#chance !== 'nothing' && (kind === 'Pod' || kind === 'PersistentVolumeClaim');
  }

  #isDeletionRandom(object: { readonly kind: string; readonly name: string }): boolean {
    return this.#chance === 'deletions and creations' && goesWithPod(object);
  }

  /** Returns the objects that have been deleted, even if they are still terminating. */
  #gone(): readonly Live[] {
    return [...this.#before.values()].filter(({ metadata: { uid, deletionTimestamp } }) => {
      const now = this.#view.objects.get(uid);
      return !now || (now.metadata.deletionTimestamp !== undefined && deletionTimestamp === undefined);
    });
  }

  #added(kind: string): readonly Live[] {
    return this.#view.all(kind).filter(({ metadata }) => !this.#before.has(metadata.uid));
  }

  #unlistedChanges(): readonly string[] {
    return [...this.#before.values()].flatMap((old) => {
      if (!kindsWithSpec.includes(old.kind)) return [];
      const { uid, name } = old.metadata;
      const now = old.kind === 'StatefulSet' ? this.#view.named(old.kind, name) : this.#view.objects.get(uid);
      const effect = this.#plan.effects.find((one) => one.uid === uid);
      if (!now || effect?.action === 'delete') return [];
      // A webhook that has appeared after the plan needs no new confirmation if it only changes a new value.
      const hasValues = !this.#world.scenario.colleague;
      const listed = (effect?.changes ?? []).map((change) => (hasValues ? change : { path: change.path }));
      return unlistedChanges(old, now, listed).map(
        (text) => `changed, but not listed: ${label(old)} ${text}`,
      );
    });
  }

  /** Compares the risk `data-unmounted` with the mounts of the new pods, and of the template. */
  #hiddenData(): readonly string[] {
    const seesData = (spec: Json<V1PodSpec> | undefined) =>
      spec?.containers?.[0]?.volumeMounts?.some(
        ({ mountPath, subPath }) => mountPath === '/data' && !subPath,
      );
    if (this.#plan.risks.some(({ code }) => code === 'data-unmounted')) {
      const { template, ordinals } = this.#world.set?.spec ?? {};
      const isSame = seesData(template?.spec) && (ordinals?.start ?? 0) === this.#world.scenario.set.start;
      return isSame ? ['the plan warns of unmounted data, but the mount is the same'] : [];
    }
    return this.#added('Pod').flatMap((pod) => {
      const claim = this.#view.named('PersistentVolumeClaim', `data-${pod.metadata.name}`);
      const isHidden = claim && this.#before.has(claim.metadata.uid) && !seesData(pod.spec);
      return isHidden ? `no longer sees its data, without a warning: ${label(pod)}` : [];
    });
  }

  /** Reports a pod that has started despite its obstacle, or that has another one. */
  #falseObstacle(effect: DescribedEffect, moment: Moment): readonly string[] {
    const { obstacle, name } = effect;
    if (!obstacle || this.#promisesStart(effect, moment)) return [];
    const [pod] = this.#newObjects(effect);
    if (pod && isReady(pod))
      return this.#isCreationRandom(pod) ? [] : [`started despite an obstacle: ${JSON.stringify(effect)}`];
    if (obstacle.code === 'waiting') return [];
    const { set, obstacles } = this.#world;
    const codes = pod
      ? startObstacles(pod, this.#view, obstacles.isPoolTainted)
      : creationObstacles(set, name, this.#view);
    // Any pod can get the last of a quota, and then meets the obstacle that the plan names for another one.
    const peers =
      this.#isCreationRandom(effect) && this.#world.scenario.obstacles.quota ? this.#plan.effects : [effect];
    const isPredicted = peers.some((peer) => peer.obstacle && codes.includes(peer.obstacle.code));
    // There is no event for a pod that the controller hasn't tried to create.
    if (codes.length === 0 || isPredicted) return [];
    return [`the obstacle of ${name} is ${[...new Set(codes)].join(' or ')}, not ${obstacle.code}`];
  }

  #dueEffects({ includesDelayed }: Moment): readonly DescribedEffect[] {
    // Repairs don't remove the obstacles that hold back a loss of data.
    return this.#plan.effects.filter(
      ({ kind, isDelayed, obstacle }) => !isDelayed || (includesDelayed && (kind === 'Pod' || !obstacle)),
    );
  }

  /**
   * Returns whether the plan says that an effect has led to a new object by now, and to a ready one if it is
   * a pod.
   */
  #promisesStart(effect: DescribedEffect, { includesDelayed }: Moment): boolean {
    if (effect.obstacle) return includesDelayed && returnsAfterRepair(effect);
    return effect.action === 'create' || effect.action === 'recreate';
  }

  /** Finds the deleted and created objects that the plan doesn't list, or lists differently. */
  #unlistedObjects(): readonly string[] {
    const { effects, kept } = this.#plan;
    const { objects } = this.#view;
    const gone = this.#gone().filter(
      ({ kind, metadata: { name } }) => !this.#isDeletionRandom({ kind, name }),
    );
    // The pods of a DaemonSet are identified by their nodes. A node without a pod has failed, and gets one
    // when it is repaired.
    const effectOn = (object: Live): DescribedEffect | undefined =>
      effects.find(
        ({ uid, node, action }) =>
          (uid === object.metadata.uid || (node !== undefined && node === nodeOf(object))) &&
          (action === 'delete' || action === 'recreate'),
      );
    const nodes = new Set([undefined, ...[...this.#before.values()].map(nodeOf)]);
    const added = [...objects.values()].filter(
      (object) =>
        !this.#before.has(object.metadata.uid) &&
        ['Pod', 'PersistentVolumeClaim', 'StatefulSet'].includes(object.kind) &&
        !this.#isCreationRandom(object) &&
        nodes.has(nodeOf(object)),
    );
    const announced = new Set(
      effects.flatMap((effect) =>
        effect.action === 'create' || effect.action === 'recreate' || effect.obstacle
          ? this.#newObjects(effect)
          : [],
      ),
    );
    // These don't need a new confirmation if a colleague has added them: revisions, and the pods and quotas
    // in a namespace that is deleted.
    const deletesNamespace = effects.some(({ kind, action }) => kind === 'Namespace' && action === 'delete');
    const isImplied = ({ kind }: Live): boolean =>
      kind === 'ControllerRevision' || (['Pod', 'ResourceQuota'].includes(kind) && deletesNamespace);
    return [
      ...gone.flatMap((object) =>
        effectOn(object) || isImplied(object) ? [] : `deleted, but not listed: ${label(object)}`,
      ),
      ...gone.flatMap((object) =>
        kept.some(({ uid }) => uid === object.metadata.uid)
          ? `deleted, but listed as kept: ${label(object)}`
          : [],
      ),
      ...gone.flatMap((object) => this.#dataLoss(object, effectOn)),
      ...added.flatMap((object) =>
        announced.has(object) ? [] : `created, but not listed: ${label(object)}`,
      ),
    ];
  }

  /** The data of a claim is lost if its volume is deleted. */
  #dataLoss(object: Live, effectOn: (object: Live) => DescribedEffect | undefined): readonly string[] {
    if (object.kind !== 'PersistentVolumeClaim' || this.#view.objects.has(object.metadata.uid)) return [];
    const volume = this.#view.named('PersistentVolume', object.spec?.volumeName ?? '');
    const isLost = volume?.spec?.persistentVolumeReclaimPolicy !== 'Retain';
    const isSaid =
      effectOn(object)?.losesData === true && this.#plan.risks.some(({ code }) => code === 'data-loss');
    return isLost === isSaid
      ? []
      : [`data ${isLost ? 'lost' : 'kept'}, but the plan says otherwise: ${label(object)}`];
  }

  #hasHappened(effect: DescribedEffect, moment: Moment): boolean {
    const { action, uid = '', isDelayed } = effect;
    if (action === 'update' || this.#isDeletionRandom(effect)) return true;
    const old = this.#view.objects.get(uid);
    // A claim stays for as long as a pod of someone else uses it.
    const isHeld =
      isDelayed && this.#plan.risks.some(({ code }) => code === 'claim-terminating') && effect.kind !== 'Pod';
    if (old && !(isHeld && old.metadata.deletionTimestamp)) return false;
    if (this.#isCreationRandom(effect)) return true;
    const added = this.#newObjects(effect).filter((object) => this.#hasRevision(object, effect));
    if (!this.#promisesStart(effect, moment)) return action === 'delete' || added.length > 0;
    return added.some((object) => object.kind !== 'Pod' || isReady(object));
  }

  #newObjects({ kind, name, node }: DescribedEffect): readonly Live[] {
    const added = this.#added(kind);
    if (node !== undefined) return added.filter((pod) => nodeOf(pod) === node);
    // The claims of a DaemonSet's new pods have random names, too.
    const pattern = new RegExp(`^${name.replace('*', '\\w+')}$`);
    return added.filter(({ metadata }) => pattern.test(metadata.name));
  }

  #hasRevision(object: Live, { revision }: DescribedEffect): boolean {
    if (revision === undefined) return true;
    const known = [...this.#before.values()]
      .filter(({ kind }) => kind === 'ControllerRevision')
      .map(({ metadata }) => metadata.name);
    const actual = known.find((name) => name.endsWith(revisionOf(object))) ?? 'new';
    return actual === revision;
  }
}
