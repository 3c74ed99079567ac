import * as l10n from '@vscode/l10n';
import { workloadUsesClaim } from '../../../state/needs/claims.ts';
import { isTemplateClaim } from '../../model/claimTemplates.ts';
import { groupOf, isAvailable, isPod, isSet, types } from '../../model/item.ts';
import type { Item, PodItem } from '../../model/item.ts';
import type { Model } from '../../model/model.ts';
import type { SimulatedChange, Threat } from '../surroundings.ts';
import { hasUnknownClaims, policyOf, replicasOf, withDependents } from './claims.ts';

// Threats from what Kubernetes' own controllers do beyond the simulation.

/** Finds the claims that a revision owns. The simulation doesn't follow revisionHistoryLimit. */
export function* oldRevisions({ model, rollouts }: SimulatedChange): Iterable<Threat> {
  for (const { set, revisions, initial, update } of rollouts) {
    if (update === initial) continue;
    const owners = revisions.flatMap(({ name }) => model.named(types.Revision, set.namespace, name) ?? []);
    const reason = l10n.t(
      'An old revision of {0} is deleted with what it owns (revisionHistoryLimit).',
      set.name,
    );
    yield { reason, objects: owners.flatMap((revision) => model.dependentsOf(revision)) };
  }
}

/** The fields that make the controller of each kind delete Jobs or pods. */
const EXPIRY_FIELDS: Readonly<Record<string, RegExp>> = {
  Job: /^spec\.(?:ttlSecondsAfterFinished|activeDeadlineSeconds|suspend|parallelism)$/,
  CronJob: /^spec\.\w+HistoryLimit$/,
};

/** Returns the Jobs and CronJobs that may delete objects after the change. */
export function changedJobs({ fates }: Model): readonly Item[] {
  return [...fates].flatMap(([item, { changes = [] }]) =>
    groupOf(item) === 'batch' && changes.some(({ path }) => EXPIRY_FIELDS[item.kind]?.test(path)) ? item : [],
  );
}

export function* expiringJobs({ model }: SimulatedChange): Iterable<Threat> {
  for (const job of changedJobs(model)) {
    const reason = l10n.t('{0} {1} may then delete the objects that it owns.', job.kind, job.name);
    yield { reason, objects: withDependents(model, job), isIncomplete: hasUnknownClaims(model, job) };
  }
}

/** Finds the stalled scale-downs of sets that the simulation doesn't follow. They may be waiting for a node, a Secret, or room in a quota. */
export function* stalledScaleDowns({ model, operation }: SimulatedChange): Iterable<Threat> {
  if (['drain', 'debug', 'browse'].includes(operation.type)) return;
  for (const set of [...model.items.values()].filter(isSet)) {
    if (model.active.has(set) || policyOf(set.raw).whenScaled !== 'Delete') continue;
    const isSurplus = (claim: string): boolean =>
      isTemplateClaim(claim, set) && !workloadUsesClaim(set.name, set.raw.spec ?? {}, claim);
    const pods = model.dependentsOf(set).filter(isPod);
    const wanted = pods.filter(({ claims }) => !claims.some(isSurplus));
    const isStalled =
      operation.type === 'cordon'
        ? pods.some(waitsForCordonedNode)
        : wanted.filter(isAvailable).length < replicasOf(set.raw) ||
          pods.some(({ failures }) => failures.length > 0);
    if (!isStalled) continue;
    const claims = pods.flatMap((pod) => (pod.isTerminating ? [] : model.claimsOf(pod)));
    const reason = l10n.t(
      '{0} has whenScaled: Delete and a stalled scale-down, which may now continue.',
      set.name,
    );
    yield { reason, objects: claims.filter(({ name }) => isSurplus(name)) };
  }
}

/** The text is from the scheduler's plugin NodeUnschedulable. */
function waitsForCordonedNode({ failures }: PodItem): boolean {
  return failures.some(
    (reason) => reason.type === 'unschedulable' && reason.message.includes('node(s) were unschedulable'),
  );
}
