import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import { isSameJson } from '../../base/json.ts';
import { parseOrdinal } from '../../domain/names.ts';
import { isInRange } from '../../state/members/ordinalMembers.ts';
import { claimTemplateNames } from '../../state/needs/claims.ts';
import { trimStatefulSet } from '../../state/objects/trim.ts';
import type { AnySet, Item, SetItem } from '../../plans/model/item.ts';
import { definitionOf, type REPLACEABLE } from '../../plans/model/savedSet.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { bytes } from '../../plans/steps/growClaim.worker.ts';
import type { RecreateSetStep } from '../../plans/steps/recreateSet.worker.ts';
import type { Risk } from '../../plans/dialog/riskTypes.ts';

// What Apply Manifest and Edit Workload share when they change the immutable fields of a StatefulSet.

type Spec = NonNullable<AnySet['spec']>;

/** Says that a set is re-created, and what that means for its claims. */
export function recreationRisk({ object, saved }: RecreateSetStep, { spec: old = {} }: AnySet = {}): Risk {
  const { spec = {} } = definitionOf(saved);
  const sentences = [
    l10n.t(
      'StatefulSet {0} is re-created and adopts its pods, because immutable fields change.',
      object.name,
    ),
  ];
  if (!isSameJson(claimTemplateNames(old), claimTemplateNames(spec)))
    sentences.push(l10n.t('No data is copied to the claims of a new or renamed template.'));
  else if (
    !isSameJson(replaceableFields(old).volumeClaimTemplates, replaceableFields(spec).volumeClaimTemplates)
  )
    sentences.push(
      l10n.t('Bound claims keep their size and storage class. To change the size, use Grow Volumes.'),
    );
  return { code: 'immutable', level: 'other', message: sentences.join(' ') };
}

/**
 * A re-created set gets its other changes in a second step. With `Parallel`, it would finish a blocked scale-down before that.
 * @throws UserError if it could then delete pods or claims that `wanted` keeps
 */
export function assertNoScaleDownBetween(snapshot: Snapshot, set: SetItem & Item, wanted: Spec): void {
  const { spec: old = {} } = set.raw;
  if (wanted.podManagementPolicy !== 'Parallel' || old.podManagementPolicy === 'Parallel') return;
  const range = trimStatefulSet(set.raw);
  if (snapshot.podsOf(set).every(({ name }) => isInRange(range, parseOrdinal(set.name, name) ?? -1))) return;
  const fields = ['replicas', 'ordinals', 'persistentVolumeClaimRetentionPolicy'] as const;
  const changed = fields.find((field) => !isSameJson(old[field], wanted[field]));
  if (changed === undefined) return;
  throw new UserError({
    code: 'invalid',
    message: l10n.t(
      '{0} is scaling down, and Parallel would finish that before {1} changes.',
      set.name,
      changed,
    ),
    remedy: l10n.t('Change {0} first, and podManagementPolicy afterward.', changed),
  });
}

/** Returns the replaceable fields, with the server's defaults filled in. */
export function replaceableFields(spec: Spec): Record<(typeof REPLACEABLE)[number], unknown> {
  return {
    serviceName: spec.serviceName ?? '',
    podManagementPolicy: spec.podManagementPolicy ?? 'OrderedReady',
    volumeClaimTemplates: (spec.volumeClaimTemplates ?? []).map(({ metadata = {}, spec: claim = {} }) => {
      const resources = [claim.resources?.requests, claim.resources?.limits].map((amounts) =>
        bytes(amounts?.storage),
      );
      return [
        metadata.name,
        metadata.labels ?? {},
        metadata.annotations ?? {},
        { volumeMode: 'Filesystem', ...claim, resources },
      ];
    }),
  };
}
