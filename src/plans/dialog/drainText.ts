// A drain affects many workloads, so its dialog has one line for each subject instead of one for each risk.
import * as l10n from '@vscode/l10n';
import { namesText, objectsText } from '../model/changeText.ts';
import { type ObjectRef, stepObjects } from '../model/refs.ts';
import type { Doubt, Drain, Plan } from '../plan.ts';
import { hasRisk } from './planText.ts';
import { sentences } from './riskType.ts';
import type { DescribedRisk } from './riskTypes.ts';

const MAX_SETS = 6;

/** Returns undefined if the drain can't finish. A risk then says why. */
export function verdictText(plan: Plan, { waiting, crowdedOut, starting, doubt }: Drain): string | undefined {
  if (hasRisk(plan, 'drain-blocked')) return undefined;
  const [forNode, forRoom, awaited] = [waiting, crowdedOut, starting].map((pods) =>
    objectsText(pods, MAX_SETS),
  ) as [string, string, string];
  const roomText =
    crowdedOut.length > 0 && l10n.t('{0} will wait until there is room, or a node is added.', forRoom);
  if (!doubt && starting.length === 0 && waiting.length > 0)
    return sentences(l10n.t('The drain will finish, but {0} will wait for the node.', forNode), roomText);
  return sentences(
    doubt && doubtText(doubt),
    doubt && starting.length > 0 && l10n.t('It waits for the start of {0}.', awaited),
    !doubt &&
      (starting.length > 0
        ? l10n.t('The drain will finish after the start of {0}.', awaited)
        : l10n.t('The drain will finish.')),
    waiting.length > 0 && l10n.t('{0} will wait for the node.', forNode),
    roomText,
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

/** Returns the risks that the verdict and {@link evictionText} don't state, with one for all `emptyDir`s. */
export function remainingRisks({ risks }: Plan): readonly DescribedRisk[] {
  const isStated = (risk: DescribedRisk): boolean =>
    risk.code === 'obstacle'
      ? risk.awaitsUncordon === true
      : ['no-ready-pod', 'majority', 'primary', 'finalizer'].includes(risk.code);
  // Of a pod that stays, it doesn't matter where it could start.
  const shown = risks.filter((risk) => (risk.condition ? risk.code !== 'obstacle' : !isStated(risk)));
  const emptyDirs = shown.flatMap((risk) => (risk.code === 'empty-dir' && !risk.condition ? risk : []));
  const [first, ...others] = emptyDirs;
  if (!first) return shown;
  const names = emptyDirs.map(({ name, volumes }) => `${name} (${namesText(volumes, 3)})`);
  const brief = l10n.t('Lost volumes: {0}.', namesText(names, MAX_SETS));
  return shown
    .filter((risk) => !others.includes(risk as typeof first))
    .map((risk) => (risk === first ? { ...first, brief } : risk));
}

/** Says how many pods are evicted, and how many of each set stay ready, the worst first. */
export function evictionText(plan: Plan, { isCordoned, held, sets }: Drain): string {
  const count = stepObjects(plan.steps, 'evictPod').length;
  const facts = plan.risks.filter(({ condition }) => condition === undefined);
  const losesQuorum = ({ name, namespace }: ObjectRef): boolean =>
    facts.some((risk) => risk.code === 'majority' && risk.set === name && risk.namespace === namespace);
  const hasTwins = new Set(sets.map(({ set }) => set.name)).size < sets.length;
  const texts = sets
    .toSorted((a, b) => a.fewest / a.replicas - b.fewest / b.replicas)
    .map(({ set, fewest, replicas }) => {
      const name = hasTwins ? `${set.namespace}/${set.name}` : set.name;
      return losesQuorum(set)
        ? l10n.t('{0} of {1} in {2} (no quorum)', fewest, replicas, name)
        : l10n.t('{0} of {1} in {2}', fewest, replicas, name);
    });
  const shown = texts.slice(0, MAX_SETS).join(', ');
  const list = texts.length > MAX_SETS ? l10n.t('{0} and {1} more', shown, texts.length - MAX_SETS) : shown;
  const primaries = facts.flatMap((risk) => (risk.code === 'primary' ? risk.objects : []));
  return sentences(
    changeText(isCordoned, count, held.length > 0),
    sets.length > 0 && l10n.t('Pods that stay ready: {0}.', list),
    primaries.length > 0 &&
      l10n.t('Writes can fail when it evicts a primary: {0}.', objectsText(primaries, 3)),
  );
}

function changeText(isCordoned: boolean, count: number, mayStop: boolean): string {
  if (count === 0) return isCordoned ? l10n.t('This evicts no pod.') : l10n.t('This only cordons the node.');
  const all = count === 1 ? l10n.t('1 pod') : l10n.t('{0} pods', count);
  const pods = mayStop && count > 1 ? l10n.t('up to {0}', all) : all;
  return isCordoned
    ? l10n.t('This evicts {0}.', pods)
    : l10n.t('This cordons the node, and evicts {0}.', pods);
}
