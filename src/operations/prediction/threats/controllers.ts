import * as l10n from '@vscode/l10n';
import { workloadUsesClaim } from '../../../state/needs/claims.ts';
import { isTemplateClaim } from '../../model/claimTemplates.ts';
import { groupOf, isPod, isSet, types } from '../../model/item.ts';
import type { Item } from '../../model/item.ts';
import type { Model } from '../../model/model.ts';
import type { SimulatedChange, Threat } from '../surroundings.ts';
import { hasUnknownClaims, policyOf, withDependents } from './claims.ts';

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

/** The fields that make the controllers of Jobs and CronJobs delete Jobs or pods. */
const EXPIRY_FIELD =
  /^spec\.(?:ttlSecondsAfterFinished|activeDeadlineSeconds|suspend|parallelism|\w+HistoryLimit)$/;

/** Returns the Jobs and CronJobs that may delete objects after the change. */
export function changedJobs({ fates }: Model): readonly Item[] {
  return [...fates].flatMap(([item, { changes = [] }]) =>
    groupOf(item) === 'batch' && changes.some(({ path }) => EXPIRY_FIELD.test(path)) ? item : [],
  );
}

export function* expiringJobs({ model }: SimulatedChange): Iterable<Threat> {
  for (const job of changedJobs(model)) {
    const reason = l10n.t('{0} {1} may then delete the objects that it owns.', job.kind, job.name);
    yield { reason, objects: withDependents(model, job), isIncomplete: hasUnknownClaims(model, job) };
  }
}

/** Finds the scale-downs of sets that the simulation doesn't follow. They may be waiting for a node, a Secret, or room in a quota. */
export function* unfinishedScaleDowns({ model, operation }: SimulatedChange): Iterable<Threat> {
  if (operation.type === 'drain' || operation.type === 'debug') return;
  for (const set of [...model.items.values()].filter(isSet)) {
    if (model.active.has(set) || policyOf(set.raw).whenScaled !== 'Delete') continue;
    const surplus = model
      .dependentsOf(set)
      .filter(isPod)
      .flatMap((pod) => (pod.isTerminating ? [] : model.claimsOf(pod)))
      .filter(
        ({ name }) => isTemplateClaim(name, set) && !workloadUsesClaim(set.name, set.raw.spec ?? {}, name),
      );
    const reason = l10n.t(
      '{0} has whenScaled: Delete and an unfinished scale-down, which may now continue.',
      set.name,
    );
    yield { reason, objects: surplus };
  }
}
