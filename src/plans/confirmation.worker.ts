import { hash } from 'node:crypto';
import * as l10n from '@vscode/l10n';
import { RESTARTED_AT } from '../state/objects/templateChange.ts';
import { type DescribedRisk, describeRisk, type Risk } from './dialog/riskTypes.ts';
import type { Draft } from './draft.worker.ts';
import { changeText, describeChanges, objectLabel, shortChangeText } from './model/changeText.ts';
import type { Effect } from './model/consequences.ts';
import type { Change } from './model/diff.ts';
import { hasType, isClaim, isPod, nameKey, type PodItem, stepObject, types } from './model/item.ts';
import type { ObjectRef } from './model/refs.ts';
import type { Confirmed } from './plan.ts';
import { type Forecast, type Prediction, predictionOf } from './risks/prediction.ts';
import { findRisks } from './risks/risks.ts';
import { combineEffects } from './simulation/combineFutures.worker.ts';
import { deletesClaimOrData } from './simulation/dataAtStake.ts';
import type { Future } from './simulation/future.ts';
import { simulate } from './simulation/simulate.worker.ts';
import { handlerOf, type Step } from './steps/table.worker.ts';

// The user confirms a decision, not a forecast. Its terms are the data at stake, the dangers and the writes.
// A later plan needs another confirmation only if it has a new term.

interface Term {
  readonly key: string;
  /** The keys of lesser terms that are confirmed with this one. */
  readonly covers?: readonly string[];
  /** What the next dialog says if the term is new. The details of a risk follow in its own line. */
  readonly news: string;
  /** Of the new terms with the same subject, only the first one is told. */
  readonly subject?: string;
}

/** What confirming a plan means. */
export interface Confirmation extends Pick<Confirmed, 'terms' | 'sparedPods'> {
  /** Returns a sentence for each thing that the user hasn't confirmed yet, the gravest first. */
  readonly findNews: (confirmed: Confirmed) => readonly string[];
}

/** Returns the terms of a plan, and the check of an earlier confirmation against them. Reads nothing. */
export function confirmationOf({ healed }: Prediction, risks: readonly Risk[], draft: Draft): Confirmation {
  const described = risks.map(describeRisk);
  const terms: readonly Term[] = [
    ...deletedData(healed),
    ...described.flatMap(dataRiskTerms),
    ...described.flatMap(dangerTerms),
    ...lostPods(healed),
    // Pods come and go on a node. If the eviction of one has a price, that is a term of its own.
    ...healed.steps.filter(({ type }) => type !== 'evictPod').flatMap(stepTerms),
    ...overwrittenFields(healed),
    ...stagedTemplates(healed),
    ...draftTerms(draft),
    ...(draft.terms ?? []),
    ...described.flatMap(keptNamespaceTerms),
  ];
  const podsWithData = described.some(affectsEachPod)
    ? healed.rollouts.flatMap(({ initialPods }) => initialPods)
    : [];
  const deletedPods = deletedPodUids(healed);

  const findNews = (confirmed: Confirmed): readonly string[] => {
    const confirmedKeys = new Set(confirmed.terms);
    const spared = new Set(confirmed.sparedPods);
    const furtherPods = podsWithData.filter(({ uid }) => spared.has(uid) && deletedPods.has(uid));
    const newTerms = [...terms.filter(({ key }) => !confirmedKeys.has(key)), ...furtherPods.map(podDataTerm)];
    if (newTerms.length === 0) return [];
    const unavoidable = unavoidableKeys(healed);
    const ownTerms = newTerms.filter(({ key }) => !unavoidable.has(key));
    const bySubject = Map.groupBy(ownTerms, ({ subject, news }) => subject ?? news);
    return [...bySubject.values()].flatMap(([first]) => first?.news ?? []);
  };

  const keys = terms.flatMap(({ key, covers = [] }) => [key, ...covers]);
  const sparedPods = podsWithData.map(({ uid }) => uid).filter((uid) => !deletedPods.has(uid));
  return { terms: [...new Set(keys)].sort(), sparedPods, findNews };
}

/**
 * Leaves out the replacement of a pod that began to fail while the dialog was open. kubectl wouldn't replace
 * it, so it must not hold up the confirmed change.
 */
export function withoutNewUnblocking(draft: Draft, { terms }: Confirmed): Draft {
  const isUnblocking = (step: Step) => step.type === 'deletePod' && step.onlyIfFailing;
  const isConfirmed = (step: Step) => stepTerms(step).every(({ key }) => terms.includes(key));
  const steps = draft.steps.filter((step) => !isUnblocking(step) || isConfirmed(step));
  const isDeleted = (pod: string) => steps.some(({ object }) => object.name === pod);
  const risks = draft.risks?.filter((risk) => risk.code !== 'more-blockers' || isDeleted(risk.pod));
  return { ...draft, steps, risks };
}

function deletedPodUids({ model }: Future): ReadonlySet<string> {
  return new Set(
    model
      .deleted({ exceptTerminating: true })
      .filter(isPod)
      .map(({ uid }) => uid),
  );
}

function podDataTerm({ uid, name }: PodItem): Term {
  return { key: uid, news: l10n.t('The data of {0} is at risk, too.', name) };
}

function keyOf(...parts: readonly unknown[]): string {
  return JSON.stringify(parts);
}

/** A volume counts with its claim, and an ephemeral claim with its pod. */
function deletedData({ effects, model }: Forecast): readonly Term[] {
  const ephemeralClaims = model.ephemeralClaimUids();
  return effects
    .filter(deletesClaimOrData)
    .filter(({ cause, uid }) => cause !== 'reclaim' && !ephemeralClaims.has(uid))
    .map((effect) => ({
      key: keyOf('deleted', effect.uid, effect.losesData),
      subject: nameKey(effect),
      covers: [keyOf('deleted', effect.uid, false)],
      news: effect.losesData
        ? l10n.t('{0} will be deleted with its data.', objectLabel(effect))
        : l10n.t('{0} will be deleted.', objectLabel(effect)),
    }));
}

/**
 * Returns whether a risk is about what any pod of a workload loses when it is replaced. Its confirmation also
 * holds for the pods that a rollout creates meanwhile, but not for those that the confirmed plan spared.
 */
function affectsEachPod(risk: DescribedRisk): boolean {
  if (risk.code === 'data-loss') return risk.type === 'ephemeral';
  return ['empty-dir', 'container-files', 'host-path', 'data-unmounted'].includes(risk.code);
}

/** Every value of a risk to data counts. Each item of a list is a term, so the list may get shorter. */
function dataRiskTerms(risk: DescribedRisk): readonly Term[] {
  if (risk.level !== 'data' || repeatsDeletedData(risk)) return [];
  const { message, headline, outcome: _outcome, condition: _condition, objects = [], ...values } = risk;
  const fields = Object.entries<unknown>({ ...values, objects: objects.map(nameKey) });
  const podFields = affectsEachPod(risk) ? ['objects', 'pods', 'nodes'] : [];
  const decisive = fields.filter(([name]) => !podFields.includes(name)).map(([, value]) => value);
  const scalars = decisive.filter((value) => !Array.isArray(value));
  const items = decisive.filter((value) => Array.isArray(value)).flat();
  const keys = [keyOf(scalars), ...items.map((item) => keyOf(scalars, item))];
  return keys.map((key) => ({ key, news: headline ?? message }));
}

function repeatsDeletedData(risk: DescribedRisk): boolean {
  if (risk.code === 'data-loss') return ['claims', 'terminating', 'objects'].includes(risk.type);
  return risk.code === 'volume-released' || risk.code === 'volume-gone';
}

/** Any other danger is confirmed for its workload, whichever pods and numbers it names later. */
function dangerTerms(risk: DescribedRisk): readonly Term[] {
  if (risk.level === 'data' || risk.headline === undefined) return [];
  const { namespace, set, name, first }: Record<string, unknown> = { ...risk };
  const keyFor = (...danger: readonly string[]) => keyOf(...danger, namespace, set ?? name ?? first);
  const term = { key: keyFor(risk.code), news: risk.headline };
  const lasting = { ...term, key: keyFor(risk.code, 'lasting'), covers: [term.key] };
  if (risk.code === 'no-ready-pod')
    return [{ ...(risk.isTemporary ? term : lasting), covers: [term.key, keyFor('majority')] }];
  if (risk.code === 'obstacle')
    return [{ ...(risk.reason.type === 'waitsForOrdinal' ? term : lasting), subject: risk.positions[0] }];
  return [term];
}

/** Returns the terms for the pods that a step deletes, and that don't come back. */
function lostPods(healed: Forecast): readonly Term[] {
  const isFinished = ({ uid = '' }: Effect): boolean =>
    (healed.model.state.items.get(uid) as PodItem | undefined)?.hasEnded === true;
  const pods = effectsOfSteps(healed).filter(
    (effect) => hasType(effect, types.Pod) && effect.action === 'delete' && !isFinished(effect),
  );
  return pods.map(({ uid, name, node, obstacle }) => {
    const subject = node ?? name;
    const waitingKey = keyOf('waits', uid);
    if (obstacle?.code === 'waiting')
      return { key: waitingKey, subject, news: l10n.t('{0} will wait for another pod.', name) };
    return {
      key: keyOf('lost', uid),
      covers: [waitingKey],
      subject,
      news: l10n.t("{0} won't come back.", name),
    };
  });
}

/** Returns the keys of what the controllers would do to pods without the change, too. */
function unavoidableKeys(healed: Forecast): ReadonlySet<string> {
  // An empty patch lets the controller of a set run.
  const steps = healed.rollouts.map(({ set }): Step => ({
    type: 'patch',
    extra: false,
    object: stepObject(set),
    patch: {},
  }));
  const outcome = simulate(healed.model.state, steps);
  const { related, externalDeletions, claimUsers, rules } = healed;
  const effects = combineEffects(outcome);
  const unchanged = predictionOf(outcome, { effects, related, externalDeletions, claimUsers, rules });
  const risks = findRisks(unchanged);
  const described = risks.map(describeRisk);
  const doomedPods = deletedPodUids(outcome.healed);
  const deletesOtherPods = [...deletedPodUids(healed)].some((uid) => !doomedPods.has(uid));
  // A controller waits for the other pods, but a deletion takes its ready pod at once.
  const deletesPodNow = healed.steps.some(({ type }) => type === 'deletePod' || type === 'evictPod');
  const isOwn = ({ code }: DescribedRisk) =>
    deletesPodNow && (code === 'majority' || code === 'no-ready-pod');
  const terms = [
    ...described.filter((risk) => !isOwn(risk)).flatMap(dangerTerms),
    ...described.filter((risk) => affectsEachPod(risk) && !deletesOtherPods).flatMap(dataRiskTerms),
    ...stagedTemplates(unchanged.healed),
  ];
  return new Set([...doomedPods, ...terms.map(({ key }) => key)]);
}

function stepTerms(step: Step): readonly Term[] {
  const { type, object } = step;
  const subject = nameKey(object);
  const label = objectLabel(object);
  const identityNews =
    object.uid === undefined
      ? l10n.t('{0} no longer exists.', label)
      : l10n.t('{0} was created or replaced in the meantime.', label);
  return [
    {
      key: keyOf(type, subject),
      subject,
      news: l10n.t('The plan has another step: {0}.', handlerOf(step).text(step)),
    },
    { key: keyOf(type, subject, object.uid), subject, news: identityNews },
  ];
}

/** New values follow from the operation, or a webhook generates them, so only the old ones are compared. */
function overwrittenFields(healed: Forecast): readonly Term[] {
  // The changes of a replaced pod are those of its template.
  const updates = effectsOfSteps(healed).filter(
    (effect) => effect.action === 'update' || !hasType(effect, types.Pod),
  );
  return updates.flatMap(({ changes = [], ...object }) =>
    changes.map((change) => {
      // Keys leave the worker, and the value can be a credential.
      const oldValue = change.type === 'value' && hash('sha256', keyOf(change.before));
      const text = changeText(describeChanges([change], object.kind));
      return {
        key: keyOf('field', nameKey(object), change.path, oldValue, loweredPartition(change)),
        news: l10n.t("This may overwrite someone else's change to {0}: {1}.", objectLabel(object), text),
      };
    }),
  );
}

/**
 * A new template can wait for its pods: with OnDelete, or behind a partition. A plan that re-creates them
 * installs it, although no step writes it.
 */
function stagedTemplates({ rollouts, effects }: Forecast): readonly Term[] {
  const changesByUid = new Map(effects.map(({ uid, changes }) => [uid, changes]));
  return rollouts.flatMap(({ set, initialPods, initial, update }) => {
    const writesTemplate = update !== initial;
    if (writesTemplate) return [];
    // Pods of the same revision share one list of changes.
    const lists = new Set(initialPods.map(({ uid }) => changesByUid.get(uid)));
    return [...lists].flatMap((allChanges = []) => {
      const changes = allChanges.filter(({ path }) => path.at(-1) !== RESTARTED_AT);
      const text = shortChangeText(describeChanges(changes, 'Pod'));
      return changes.map((change) => ({
        key: keyOf('staged', nameKey(set), hash('sha256', keyOf(change))),
        subject: keyOf('staged', nameKey(set)),
        news: l10n.t('The template of {0} has changed, so this also applies: {1}.', set.name, text),
      }));
    });
  });
}

/** *Continue Rollout* derives this value from the number of replicas, which may have changed. */
function loweredPartition(change: Change): unknown {
  if (change.type !== 'value' || change.path.at(-1) !== 'partition') return undefined;
  return Number(change.after) < Number(change.before) ? change.after : undefined;
}

/** Returns the terms for what a command reports or opens afterward. */
function draftTerms({ kept = [], debugContainer }: Draft): readonly Term[] {
  if (debugContainer !== undefined)
    return [
      {
        key: keyOf('container', debugContainer),
        news: l10n.t("The pod's containers have changed, so this now uses {0}.", debugContainer),
      },
    ];
  const isSkipped = (object: ObjectRef): boolean => !isClaim(object) && !hasType(object, types.Pod);
  return kept.filter(isSkipped).map((object) => ({
    key: keyOf('skipped', object.uid),
    news: l10n.t('{0} stays, because deleting it could lose data.', objectLabel(object)),
  }));
}

function keptNamespaceTerms(risk: DescribedRisk): readonly Term[] {
  return risk.code === 'namespace-kept' ? [{ key: keyOf(risk.code, risk.name), news: risk.message }] : [];
}

function effectsOfSteps({ steps, effects }: Forecast): readonly Effect[] {
  const written = new Set(steps.map(({ object }) => nameKey(object)));
  return effects.filter((effect) => written.has(nameKey(effect)));
}
