import * as l10n from '@vscode/l10n';
import { isClaim, isPod, isSet, types } from '../../model/item.ts';
import type { Item } from '../../model/item.ts';
import { deletedBy, type SimulatedChange, type Threat } from '../surroundings.ts';
import { claimsOf, hasUnknownClaims, mayUseClaims } from './claims.ts';
import { claimsOfResource, isGitOps, isHarmless, mayHaveOperator } from './customResources.ts';
import type { FieldChange } from '../../model/changeText.ts';

// Threats from operators and finalizers.

/** Finds the deleted objects whose finalizer or operator can clean up claims. */
export function* cleanups(change: SimulatedChange): Iterable<Threat> {
  const { model } = change;
  for (const item of deletedBy(change).filter((one) => !isHarmless(one) && !isGitOps(one))) {
    const [finalizer] = item.finalizers;
    const isWorkload = isPod(item) || isSet(item);
    const isIncomplete = hasUnknownClaims(model, item);
    if (finalizer !== undefined && isWorkload) {
      const reason = l10n.t('The controller of finalizer {0} cleans up after the deletion.', finalizer);
      yield { reason, objects: claimsOf(model, item), isIncomplete: isIncomplete && mayUseClaims(item) };
    } else if (finalizer !== undefined) {
      const reason = l10n.t('Finalizer {0} cleans up after {1} {2}.', finalizer, item.kind, item.name);
      // A finalizer can do anything, so no claim of the same deletion is safe.
      const others = claimsOfDeletion(change);
      yield { reason, objects: [...claimsOfResource(model, item), ...others], isIncomplete };
    } else if (mayHaveOperator(item)) {
      const reason = l10n.t('The operator of {0} {1} may clean up after it.', item.kind, item.name);
      yield { reason, objects: claimsOfResource(model, item), isIncomplete };
    }
  }
}

/** The controller of a finalizer can't tell a re-creation from a deletion. */
export function* finalizedRecreations({ model }: SimulatedChange): Iterable<Threat> {
  for (const [set, { successor }] of model.fates) {
    const [finalizer] = set.finalizers;
    if (!isSet(set) || !successor || finalizer === undefined) continue;
    const reason = l10n.t(
      'Re-creating {0} waits until the controller of finalizer {1} has cleaned up.',
      set.name,
      finalizer,
    );
    yield { reason, objects: claimsOf(model, set), isIncomplete: hasUnknownClaims(model, set) };
  }
}

/** Returns the claims of the deleted pods and sets, and those that the operation names but skips. */
function claimsOfDeletion(change: SimulatedChange): readonly Item[] {
  const { model, operation } = change;
  const workloads = deletedBy(change).filter((item) => isPod(item) || isSet(item));
  const named =
    operation.type === 'delete'
      ? operation.objects
          .filter(isClaim)
          .map(({ name, namespace }) => model.named(types.Claim, namespace ?? operation.namespace, name))
      : [];
  return [
    ...workloads.flatMap((workload) => claimsOf(model, workload)),
    ...named.flatMap((claim) => model.state.items.get(claim?.uid ?? '') ?? []),
  ];
}

const COUNT_FIELD =
  /(?:replicas|members|instances|nodes|shards|servers)(?:Count)?$|(?:^|\.|cluster|replica|member|node|shard|instance)(?:count|size)$/i;

function isLowered({ from, to }: FieldChange): boolean {
  return Boolean(from) && Boolean(to) && Number(to) < Number(from);
}

/** Finds the custom resources that get fewer members. ECK, cass-operator and others then delete the claims of these members. */
export function* shrinkingResources({ model }: SimulatedChange): Iterable<Threat> {
  for (const [item, { changes = [], isCreated }] of model.fates) {
    if (isCreated || changes.length === 0 || !mayHaveOperator(item)) continue;
    const before = model.state.items.get(item.uid)?.raw['spec'];
    const hasFewer = changes.some((change) => COUNT_FIELD.test(change.path) && isLowered(change));
    if (!hasFewer && !losesGroup(before, item.raw['spec'])) continue;
    const reason = l10n.t(
      '{0} {1} gets fewer members, and its operator may clean up after those that it removes.',
      item.kind,
      item.name,
    );
    yield { reason, objects: claimsOfResource(model, item), isIncomplete: hasUnknownClaims(model, item) };
  }
}

/** Returns whether a list in a spec loses a named group of members, such as one of the `nodeSets` of Elasticsearch. */
function losesGroup(before: unknown, after: unknown): boolean {
  const groupsOf = (spec: unknown): readonly string[] =>
    Object.entries(spec ?? {}).flatMap(([field, list]: [string, unknown]) =>
      (Array.isArray(list) ? (list as readonly ({ readonly name?: string } | null)[]) : [])
        .filter((group) => Object.keys(group ?? {}).some((key) => COUNT_FIELD.test(key)))
        .map((group) => `${field} ${group?.name}`),
    );
  const remaining = groupsOf(after);
  return groupsOf(before).some((group) => !remaining.includes(group));
}
