// Derives what happens to each workload. The dialog, Show Plan, `kube-sets plan` and agents all show this.
import * as l10n from '@vscode/l10n';
import { isSetKind } from '../../state/objects/refs.ts';
import { namesText, objectsText } from '../model/changeText.ts';
import { nameKey } from '../model/item.ts';
import type { ObjectRef } from '../model/refs.ts';
import { type Workload, workloadKey, workloadsOf } from '../model/workloads.ts';
import type { Doubt, Drain, Plan } from '../plan.ts';
import { hasRisk } from '../planFacts.ts';
import { compareKinds, type OutcomeKind, traitsOf } from './outcomeKinds.ts';
import { type Names, type RiskLevel, sentences, type Wording } from './riskType.ts';
import type { DescribedRisk } from './riskTypes.ts';

export interface Outcome extends Wording {
  readonly kind: OutcomeKind;
  readonly names: Names;
  /** Empty if it is about no workload in particular. */
  readonly workloads: readonly Workload[];
  readonly headline?: string | undefined;
  readonly message: string;
  readonly risk?: DescribedRisk;
}

const DEFAULT_KINDS: Record<RiskLevel, OutcomeKind> = {
  refusal: 'detail',
  data: 'dataAtRisk',
  availability: 'warning',
  other: 'note',
  note: 'note',
  detail: 'detail',
};

/** Returns all outcomes of a plan, the worst first. */
export function findOutcomes(plan: Plan): readonly Outcome[] {
  const { drain } = plan;
  const risks = plan.risks.filter(({ level }) => level !== 'refusal');
  const workloads = [...Object.values(plan.workloads ?? {}), ...plan.availability.map(({ set }) => set)];
  const sets = Map.groupBy(
    workloads.filter(({ kind }) => isSetKind(kind)),
    ({ name }) => name,
  );
  const ofRisks = risks.map((risk) => ofRisk(plan, sets, risk));
  const all = drain
    ? [...ofRisks.flatMap((one) => inDrain(drain, one)), ...drainOutcomes(plan, drain)]
    : ofRisks;
  // Beside a danger, it is enough that the effects name the pods.
  const ended = all.some(({ risk }) => risk && isDanger(risk)) ? [] : endedPods(plan);
  const isCalm = ({ risk }: Outcome): number => Number(!risk || !isDanger(risk));
  return withNamespaces([...all, ...ended]).toSorted(
    (a, b) => compareKinds(a.kind, b.kind) || isCalm(a) - isCalm(b) || (a.rank ?? 0) - (b.rank ?? 0),
  );
}

/** Returns whether Enter must not confirm a plan: it goes beyond kubectl, or has a grave consequence. */
export function isDangerous(plan: Plan): boolean {
  return plan.extras.length > 0 || plan.risks.some(isDanger) || endedPods(plan).length > 0;
}

/** Returns whether an outcome is a danger to data, an outage, a lost quorum or a blocked drain. */
export function isAlarming({ kind, risk }: Outcome): boolean {
  return traitsOf(kind).alarms === true || risk?.losesData === true;
}

/** Returns whether an outcome is grave enough to start a title. */
export function isGrave({ kind, risk }: Outcome): boolean {
  return compareKinds(kind, 'warning') < 0 || (risk !== undefined && isDanger(risk));
}

function isDanger({ headline, level, losesData }: DescribedRisk): boolean {
  return headline !== undefined || level === 'data' || losesData;
}

/** Returns the outcome of a risk. `sets` has the plan's sets by name. */
function ofRisk(plan: Plan, sets: ReadonlyMap<string, readonly Workload[]>, risk: DescribedRisk): Outcome {
  const { level, headline, message, objects = [], outcome = {} } = risk;
  const { set, namespace }: { code: string; set?: string; namespace?: string } = risk;
  const named = sets.get(set ?? '')?.filter((one) => one.namespace === (namespace ?? one.namespace)) ?? [];
  const workloads = outcome.workloads ?? (set === undefined ? workloadsOf(plan, objects) : named.slice(0, 1));
  const names = outcome.names ?? (set === undefined ? workloads.map(({ name }) => name) : [set]);
  const byLevel = level === 'other' && isDanger(risk) ? 'warning' : DEFAULT_KINDS[level];
  return { ...outcome, kind: outcome.kind ?? byLevel, names, workloads, headline, message, risk };
}

/** Adds the namespace to the names that several workloads have. */
function withNamespaces(outcomes: readonly Outcome[]): readonly Outcome[] {
  const byName = Map.groupBy(
    outcomes.flatMap(({ workloads }) => workloads),
    ({ name }) => name,
  );
  return outcomes.map((outcome) => {
    const [own] = outcome.workloads;
    const hasTwin = own && byName.get(own.name)?.some(({ namespace }) => namespace !== own.namespace);
    return hasTwin ? { ...outcome, names: outcome.names.map((name) => `${own.namespace}/${name}`) } : outcome;
  });
}

/** Pods that are deleted for good on request are no risk, but Enter must not confirm it. */
function endedPods(plan: Plan): readonly Outcome[] {
  // A drain has a risk for each pod that it loses, and also evicts finished ones.
  if (plan.drain) return [];
  const pods = plan.effects.filter(({ kind }) => kind === 'Pod');
  const created = new Set(pods.filter(({ action }) => action === 'create').map(nameKey));
  const ended = pods
    .filter((pod) => pod.action === 'delete' && !created.has(nameKey(pod)))
    .filter(({ cause }) => cause !== 'controller' && cause !== 'terminating');
  if (ended.length === 0) return [];
  const workloads = workloadsOf(plan, ended);
  const names = workloads.map(({ name }) => name);
  const isNamed = names.length === 0 || ended.every(({ cause }) => cause === undefined);
  const subject = isNamed ? objectsText(ended, 3) : l10n.t('The pods of {0}', namesText(names, 3));
  const message = hasRisk(plan, 'managed')
    ? l10n.t("{0} won't come back until the next deployment.", subject)
    : l10n.t("{0} won't come back.", subject);
  return [{ kind: 'staysDown', names, workloads, headline: message, message, reason: '' }];
}

function inDrain(drain: Drain, outcome: Outcome): readonly Outcome[] {
  const { risk, kind } = outcome;
  // The drain itself lists the pods that wait.
  if (risk?.code === 'obstacle' && risk.awaitsUncordon && !risk.condition) return [];
  // It doesn't matter where a pod that stays could start. A finalizer is among the blockers.
  if (risk?.code === (risk?.condition ? 'obstacle' : 'finalizer')) return [{ ...outcome, kind: 'detail' }];
  if (risk?.code === 'drain-outage')
    return risk.deployments.map((workload) => {
      const message = traitsOf(kind).title?.(workload.name, true) ?? '';
      return { ...outcome, names: [workload.name], workloads: [workload], headline: message, message };
    });
  if (kind !== 'down' && kind !== 'noQuorum') return [outcome];
  const keys = outcome.workloads.map(workloadKey);
  const { unready = [] } = drain.sets.find(({ set }) => keys.includes(workloadKey(set))) ?? {};
  if (unready.length === 0) return [outcome];
  const cause = l10n.t('Not ready now: {0}.', objectsText(unready, 3));
  const [reason, message] = [sentences(outcome.reason, cause), sentences(outcome.message, cause)];
  return [{ ...outcome, reason, message }];
}

function drainOutcomes(plan: Plan, drain: Drain): readonly Outcome[] {
  const about = (kind: OutcomeKind, pods: readonly ObjectRef[], message: string): Outcome => {
    const workloads = workloadsOf(plan, pods);
    return { kind, names: pods.map(({ name }) => name), workloads, message };
  };
  const waiting = (kind: 'waitsForNode' | 'waitsForRoom', pods: readonly ObjectRef[]): Outcome[] =>
    pods.map((pod) => ({ ...about(kind, [pod], pod.name), reason: '' }));
  const { pinned, starting, doubt, otherCordons } = drain;
  const mayFinish = !hasRisk(plan, 'drain-blocked');
  return [
    ...drain.sets.flatMap((set) => fewerReady(plan, set)),
    ...waiting('waitsForNode', drain.waiting),
    ...waiting('waitsForRoom', drain.crowdedOut),
    doubt && mayFinish && about('unchecked', [], doubtText(doubt)),
    starting.length > 0 &&
      mayFinish &&
      about('note', [], l10n.t('The drain waits for the start of {0}.', objectsText(starting, 3))),
    ...otherCordons.slice(0, 1).map((cordon) => about('wayOut', [], uncordonText(cordon))),
    pinned.length > 0 &&
      otherCordons.length === 0 &&
      about(
        'wayOut',
        pinned,
        l10n.t("If the node won't return, use Replace Volume for {0}.", objectsText(pinned, 3)),
      ),
  ].filter((outcome) => typeof outcome === 'object');
}

/** The loss of one member is what any drain costs. */
function fewerReady({ risks }: Plan, { set, fewest, replicas, unready }: Drain['sets'][number]): Outcome[] {
  const isStated = (risk: DescribedRisk): boolean =>
    risk.code === 'majority' && !risk.condition && risk.set === set.name && risk.namespace === set.namespace;
  if (fewest === 0 || fewest >= replicas - 1 || risks.some(isStated)) return [];
  const headline = l10n.t('{0} drops to {1} of {2} ready pods.', set.name, fewest, replicas);
  const reason = unready.length > 0 ? l10n.t('Not ready now: {0}.', objectsText(unready, 3)) : '';
  const [aside, message] = [l10n.t('{0} of {1}', fewest, replicas), sentences(headline, reason)];
  return [{ kind: 'fewerReady', names: [set.name], workloads: [set], headline, aside, reason, message }];
}

function uncordonText({ node, pods, arePinned }: Drain['otherCordons'][number]): string {
  return sentences(
    pods.length === 1
      ? l10n.t('First uncordon {0}: {1} waits for it.', node, objectsText(pods))
      : l10n.t('First uncordon {0}: {1} pods wait for it.', node, pods.length),
    arePinned && l10n.t("If that node won't return, use Replace Volume."),
  );
}

function doubtText({ type, names }: Doubt): string {
  const list = namesText(names, 3);
  switch (type) {
    case 'return':
      return l10n.t('The drain should finish, but {0} may return, because the cordon is tolerated.', list);
    case 'lists':
      return l10n.t("The drain should finish, but these couldn't be read: {0}.", list);
    case 'scheduler':
      return l10n.t("The drain should finish, but the scheduler of {0} wasn't checked.", list);
    case 'rule':
      return l10n.t("The drain should finish, but a scheduling rule of {0} wasn't checked.", list);
    case 'limit':
      return l10n.t('The drain should finish, but not all nodes were checked for room for {0}.', list);
    case 'rivals':
      return l10n.t('The drain should finish, unless other evicted pods take the place of {0}.', list);
  }
}
