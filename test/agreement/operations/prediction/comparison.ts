import type { Effect } from '../../../../src/operations/model/consequences.ts';
import type { Plan } from '../../../../src/operations/plan/protocol.ts';
import { isReady, type Live, type View } from './observer.ts';

// Compares a plan with what has happened. Each function returns the differences.

const label = ({ kind, metadata }: Live): string => `${kind} ${metadata.name}`;
const revisionOf = ({ metadata }: Live): string => metadata.labels?.['controller-revision-hash'] ?? '';

/** A DaemonSet's pod may not be scheduled yet. */
function nodeOf({ spec }: Live): string | undefined {
  const terms =
    spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  return terms?.[0]?.matchFields?.[0]?.values?.[0];
}

/** Returns whether a plan names an obstacle that stays when the broken pods and nodes are repaired. */
export function hasLastingObstacle({ effects, risks }: Plan): boolean {
  const codes = effects.flatMap(({ obstacle }) => obstacle?.code ?? []);
  const isOnlyWaiting = codes.length > 0 && codes.every((code) => code === 'waiting');
  return risks.some(({ code }) => code === 'obstacle') && !isOnlyWaiting;
}

/** The delayed effects are due only after the broken pods and nodes are repaired. */
interface Moment {
  readonly includesDelayed: boolean;
}

export class Comparison {
  /** The number of replicas before the change. */
  readonly replicas: number | undefined;
  readonly #plan: Plan;
  readonly #view: View;
  readonly #before: ReadonlyMap<string, Live>;

  /** Remembers the objects as they are now. */
  constructor(plan: Plan, view: View) {
    this.#plan = plan;
    this.#view = view;
    this.#before = new Map(view.objects);
    this.replicas = view.named('StatefulSet', 'db')?.spec?.replicas;
  }

  /** Finds the effects that haven't happened. */
  missing(moment: Moment): readonly string[] {
    return this.#dueEffects(moment).flatMap((effect) =>
      this.#hasHappened(effect, moment) ? [] : `predicted, but didn't happen: ${JSON.stringify(effect)}`,
    );
  }

  /** Finds the pods that have started although the plan names an obstacle. */
  falseObstacles(moment: Moment): readonly string[] {
    return this.#dueEffects(moment)
      .filter((effect) => effect.obstacle && !this.#promisesStart(effect, moment))
      .filter((effect) => this.#newObjects(effect).some(isReady))
      .map((effect) => `started despite an obstacle: ${JSON.stringify(effect)}`);
  }

  #dueEffects({ includesDelayed }: Moment): readonly Effect[] {
    return this.#plan.effects.filter(({ isDelayed }) => includesDelayed || !isDelayed);
  }

  /** Returns whether the plan says that an effect has led to a new object by now, and to a ready one if it is a pod. */
  #promisesStart({ action, obstacle, revision }: Effect, { includesDelayed }: Moment): boolean {
    if (!obstacle) return action === 'create' || action === 'recreate';
    // A pod that waits for one with a lasting obstacle never gets a revision.
    return obstacle.code === 'waiting' && revision !== undefined && includesDelayed;
  }

  /** Finds what has happened although the plan doesn't list it, or lists it differently. */
  surprises(): readonly string[] {
    const { effects, kept } = this.#plan;
    const { objects } = this.#view;
    const gone = [...this.#before.values()].filter(({ metadata: { uid, deletionTimestamp } }) => {
      const now = objects.get(uid);
      return !now || (now.metadata.deletionTimestamp !== undefined && deletionTimestamp === undefined);
    });
    // The pods of a DaemonSet are identified by their nodes. A node without a pod has failed, and gets one when it is repaired.
    const effectOn = (object: Live): Effect | undefined =>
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
        nodes.has(nodeOf(object)),
    );
    const announced = new Set(
      effects.flatMap((effect) =>
        effect.action === 'create' || effect.action === 'recreate' || effect.obstacle
          ? this.#newObjects(effect)
          : [],
      ),
    );
    // These don't need a new confirmation if a colleague has added them: revisions, and the pods in a namespace that is deleted.
    const deletesNamespace = effects.some(({ kind, action }) => kind === 'Namespace' && action === 'delete');
    const isImplied = ({ kind }: Live): boolean =>
      kind === 'ControllerRevision' || (kind === 'Pod' && deletesNamespace);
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
  #dataLoss(object: Live, effectOn: (object: Live) => Effect | undefined): readonly string[] {
    if (object.kind !== 'PersistentVolumeClaim' || this.#view.objects.has(object.metadata.uid)) return [];
    const volume = this.#view.named('PersistentVolume', object.spec?.volumeName ?? '');
    const isLost = volume?.spec?.persistentVolumeReclaimPolicy !== 'Retain';
    const isSaid =
      effectOn(object)?.losesData === true && this.#plan.risks.some(({ code }) => code === 'data-loss');
    return isLost === isSaid
      ? []
      : [`data ${isLost ? 'lost' : 'kept'}, but the plan says otherwise: ${label(object)}`];
  }

  #hasHappened(effect: Effect, moment: Moment): boolean {
    const { action, uid = '', isDelayed } = effect;
    if (action === 'update') return true;
    const old = this.#view.objects.get(uid);
    // A claim stays for as long as a pod of someone else uses it.
    const isHeld =
      isDelayed && this.#plan.risks.some(({ code }) => code === 'claim-terminating') && effect.kind !== 'Pod';
    if (old && !(isHeld && old.metadata.deletionTimestamp)) return false;
    const added = this.#newObjects(effect).filter((object) => this.#hasRevision(object, effect));
    if (!this.#promisesStart(effect, moment)) return action === 'delete' || added.length > 0;
    return added.some((object) => object.kind !== 'Pod' || isReady(object));
  }

  #newObjects({ kind, name, node }: Effect): readonly Live[] {
    const added = this.#view.all(kind).filter(({ metadata }) => !this.#before.has(metadata.uid));
    if (node !== undefined) return added.filter((pod) => nodeOf(pod) === node);
    // The claims of a DaemonSet's new pods have random names, too.
    const pattern = new RegExp(`^${name.replace('*', '\\w+')}$`);
    return added.filter(({ metadata }) => pattern.test(metadata.name));
  }

  #hasRevision(object: Live, { revision }: Effect): boolean {
    if (revision === undefined) return true;
    const known = [...this.#before.values()]
      .filter(({ kind }) => kind === 'ControllerRevision')
      .map(({ metadata }) => metadata.name);
    const actual = known.find((name) => name.endsWith(revisionOf(object))) ?? 'new';
    return actual === revision;
  }
}
