import * as l10n from '@vscode/l10n';
import { type ErrorData, withRemedy } from '../../base/errors.ts';
import { isSameJson } from '../../base/json.ts';
import { discoverResource } from '../../kube/api/discovery.ts';
import type { ManifestObject, RawObject } from '../../kube/api/types.ts';
import { sentences } from '../../plans/dialog/riskType.ts';
import type { Risk } from '../../plans/dialog/riskTypes.ts';
import { type Draft, refused } from '../../plans/draft.worker.ts';
import { objectLabel } from '../../plans/model/changeText.ts';
import { applyOrder } from '../../plans/model/deleteOrder.ts';
import { diff } from '../../plans/model/diff.ts';
import { invalidError } from '../../plans/model/errors.ts';
import { type AnySet, hasType, nameKey, stepObject, types } from '../../plans/model/item.ts';
import { lastApplied } from '../../plans/model/lastApplied.ts';
import { merged } from '../../plans/model/mergePatch.ts';
import type { StepObject } from '../../plans/model/refs.ts';
import { parseDefinition, REPLACEABLE } from '../../plans/model/savedSet.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { isTerminating, type Trial, tryAll } from '../../plans/steps/helpers/clientSideApply.worker.ts';
import type { KubectlCommand } from '../../plans/steps/helpers/kubectl.ts';
import { parseDocument, withoutNulls } from '../../plans/steps/helpers/parseDocument.ts';
import type { RecreateSetStep } from '../../plans/steps/recreateSet.worker.ts';
import type { Step } from '../../plans/steps/table.worker.ts';
import { isSetKind } from '../../state/objects/refs.ts';
import type { OperationOf } from '../operation.ts';
import { withUnblocking } from '../rollout/unblocking.worker.ts';
import {
  immutablePart,
  planRecreation,
  recreationRisks,
  standInVolumes,
} from '../volumes/planRecreation.worker.ts';
import { firstFailure } from './applyOutcomes.ts';
import { planSecrets } from './planSecrets.worker.ts';

/** A dry run, and the step that has to come first if the manifest changes immutable fields. */
interface Planned extends Trial {
  readonly recreation?: RecreateSetStep;
}

/** Plans to apply manifests like `kubectl apply`. It has no steps if nothing would change. */
export async function planApply(snapshot: Snapshot, operation: OperationOf<'apply'>): Promise<Draft> {
  const { objects, namespace } = operation;
  const { client, signal } = snapshot;
  const tried = await tryAll(client, objects, {
    defaultNamespace: namespace,
    signal,
    checker: snapshot.checker,
  });
  const all: Planned[] = [];
  for (const trial of tried) all.push((await withRecreation(snapshot, trial, namespace)) ?? trial);
  return { ...(await planTrials(snapshot, operation, all)), trials: all };
}

async function planTrials(
  snapshot: Snapshot,
  operation: OperationOf<'apply'>,
  all: readonly Planned[],
): Promise<Draft> {
  const { objects, namespace, problems = [] } = operation;
  const outcomes = all.map(({ outcome }) => outcome);
  const skipped = findSkipped(all);
  const applicable = all.filter((trial) => !skipped.includes(trial));
  const failure = firstFailure(
    applicable.map(({ object }) => object),
    applicable.map(({ outcome }) => outcome),
  );
  if (failure) {
    // kubectl would apply the other objects.
    const message = sentences(failure.message, objects.length > 1 && l10n.t('Nothing was applied.'));
    return rejected({ ...failure, message }, outcomes);
  }
  const secrets = await planSecrets(snapshot, applicable, namespace);
  if (all.every(isUnchanged)) return { ...secrets, outcomes };
  const steps: Step[] = [];
  const documents = new Map<string, ManifestObject>();
  for (const planned of applyOrder(applicable.map((trial) => ({ ...trial, kind: trial.object.kind })))) {
    const more = await planSteps(snapshot, planned, namespace);
    const [{ object }] = more as [Step];
    const earlier = documents.get(nameKey(object));
    if (earlier && !isSameJson(parseDocument(earlier), parseDocument(planned.object)))
      return refusedDuplicate(object);
    if (!earlier) steps.push(...more);
    documents.set(nameKey(object), planned.object);
  }
  // Like those of the manifest, a Secret follows its namespace, and comes before the pods that read it.
  const firstSet = steps.findIndex(({ object }) => isSetKind(object.kind));
  steps.splice(firstSet, 0, ...secrets.steps);
  const warnings = outcomes.filter((outcome) => 'warnings' in outcome).flatMap((outcome) => outcome.warnings);
  for (const warning of warnings) snapshot.warnings.add(warning);
  const risks = [
    ...(secrets.risks ?? []),
    ...(steps.every(changesNoField) ? [{ code: 'only-recorded' } as const] : []),
    ...(all.some(({ isEstimate }) => isEstimate) ? [{ code: 'unchecked', type: 'admission' } as const] : []),
    ...skipped.map(({ object }): Risk => ({ code: 'not-applied', label: objectLabel(object) })),
    ...problems.map((finding): Risk => ({ code: 'lint', finding })),
    ...all.flatMap(({ recreation, before }) => (recreation ? recreationRisks(recreation, before) : [])),
  ];
  const command = all.some((trial) => trial.differsFromKubectl) ? undefined : applyCommand(operation, steps);
  return withUnblocking(snapshot, { steps, outcomes, risks, command });
}

function isUnchanged({ outcome, recreation }: Planned): boolean {
  return outcome.type === 'unchanged' && !recreation;
}

/** As with kubectl, objects that are being deleted don't hold up the changes to the others. */
function findSkipped(trials: readonly Planned[]): readonly Planned[] {
  const terminating = trials.filter(isTerminating);
  const losesNamespace = terminating.some(({ object }) => hasType(object, types.Namespace));
  const hasOtherChanges = trials.some((trial) => !isTerminating(trial) && !isUnchanged(trial));
  return hasOtherChanges && !losesNamespace ? terminating : [];
}

/** Returns the draft for a manifest that the server doesn't accept. */
export function rejected(error: ErrorData, outcomes: Draft['outcomes']): Draft {
  return { ...refused(error.code === 'forbidden' ? 'forbidden' : 'rejected', withRemedy(error)), outcomes };
}

/** Controllers would act on each version, while the dry runs show only how each differs from the cluster. */
function refusedDuplicate(object: StepObject): Draft {
  const message = l10n.t(
    '{0} is defined twice, with different contents. Nothing was applied. Remove one definition.',
    objectLabel(object),
  );
  return refused('duplicate', message);
}

async function planSteps(
  snapshot: Snapshot,
  planned: Planned,
  defaultNamespace: string,
): Promise<readonly Step[]> {
  const { object: manifest, outcome, before, recreation, isKindNew } = planned;
  const { apiVersion, kind, name } = manifest;
  // The server knows the resource and the scope of a new kind only after its definition was applied.
  const resource =
    isKindNew && !planned.after
      ? undefined
      : await discoverResource(snapshot.client, manifest, snapshot.signal);
  const namespace = resource?.namespaced === false ? undefined : (manifest.namespace ?? defaultNamespace);
  const named = { apiVersion, kind, namespace, name, resource: resource?.name ?? kind.toLowerCase() };
  const live = before && stepObject(snapshot.include(named, before));
  const after = merged(planned.after ?? withoutNulls(parseDocument(manifest)), {
    metadata: { namespace, name },
  }) as RawObject;
  const current = recreation ? { ...before, spec: parseDefinition(recreation.saved).spec } : before;
  const changes = outcome.type === 'configured' ? diff(current, after) : [];
  const group = objectLabel(named);
  const object = live && !recreation ? live : named;
  return [
    ...(recreation ? [{ ...recreation, group }] : []),
    { type: 'apply', extra: false, object, group, manifest, changes, after, isKindNew },
  ];
}

function changesNoField(step: Step): boolean {
  return step.type === 'apply' && step.object.uid !== undefined && step.changes.length === 0;
}

/** Returns a command that applies the same files, if there is one. */
function applyCommand(
  { objects, namespace, files }: OperationOf<'apply'>,
  steps: readonly Step[],
): KubectlCommand | undefined {
  const applied = steps.filter((step) => step.type === 'apply');
  const others = objects.some((object) => object.namespace !== undefined && object.namespace !== namespace);
  const unnamed = applied.some(
    ({ manifest, object }) => manifest.namespace === undefined && object.namespace !== undefined,
  );
  // With `-n`, kubectl rejects objects in other namespaces.
  if (!files || (others && unnamed)) return undefined;
  return [...(others ? [] : ['-n', namespace]), 'apply', ...files];
}

/**
 * Plans to re-create a StatefulSet if the server has rejected a change of its immutable fields, and tries the
 * other changes without them. Returns undefined if that wouldn't help.
 * @throws UserError if the new set is invalid, or if the selector changes, because it may not match the
 * existing pods
 */
async function withRecreation(
  snapshot: Snapshot,
  trial: Trial,
  defaultNamespace: string,
): Promise<Planned | undefined> {
  const { client, signal } = snapshot;
  const { object, outcome } = trial;
  const causes = outcome.type === 'failed' ? outcome.causes : [];
  const isImmutable =
    causes.length > 0 &&
    causes.every(({ message }) => /updates to statefulset spec|immutable/i.test(message));
  const kind = (['StatefulSet', 'DaemonSet'] as const).find((setKind) => hasType(object, types[setKind]));
  if (!isImmutable || !kind) return undefined;
  const { namespace = defaultNamespace, name } = object;
  const set = await snapshot.set({ kind, namespace, name });
  const manifest: AnySet = parseDocument(object);
  const [old, next] = [set.raw.spec ?? {}, manifest.spec ?? {}];
  if (next.selector !== undefined && !isSameJson(old.selector, next.selector)) {
    throw invalidError(
      l10n.t("The selector of {0} {1} can't be changed.", kind, name),
      l10n.t('Restore spec.selector in the manifest, or create a {0} with another name.', kind),
    );
  }
  if (kind !== 'StatefulSet') return undefined;
  // An apply removes an omitted field only if the last one has set it.
  const { spec: last = {} }: AnySet = lastApplied(set.raw);
  const fields = REPLACEABLE.filter((field) => next[field] !== undefined || last[field] !== undefined);
  const standIns = standInVolumes(old, next);
  const text = JSON.stringify(
    standIns.addTo({ ...manifest, spec: { ...next, ...immutablePart(old, fields) } }),
  );
  const [rest] = (await tryAll(client, [{ ...object, text }], { defaultNamespace, signal })) as [Trial];
  if (!rest.after || !('warnings' in rest.outcome)) return { ...rest, object };
  const mutable = standIns.removeFrom(rest.after);
  const step = await planRecreation(snapshot, set, { ...mutable.spec, ...immutablePart(next, fields) });
  if (!step) return undefined;
  const after = { ...mutable, spec: { ...mutable.spec, ...immutablePart(parseDefinition(step.saved).spec) } };
  // An exported manifest names the old set, which the server would not accept for the new one.
  const withoutIdentity = merged(manifest, { metadata: { uid: null, resourceVersion: null } });
  return { ...rest, object: { ...object, text: JSON.stringify(withoutIdentity) }, after, recreation: step };
}
