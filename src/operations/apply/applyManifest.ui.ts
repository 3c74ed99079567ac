import * as vscode from 'vscode';
import { cancelled, UserError } from '../../base/errors.ts';
import { notify, showDialog, showStatus, withStatus } from '../../host/notify.ts';
import { listNames } from '../../host/selection.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { ManifestObject } from '../../kube/api/types.ts';
import { type SetRef, isSetKind } from '../../state/objects/refs.ts';
import { stateRequests, type Where } from '../../state/protocol.ts';
import { changeText, objectLabel } from '../plan/changeText.ts';
import { checkClaims, type ClaimCheck, confirm, confirmChange, confirmName } from '../plan/confirm.ui.ts';
import { kubectlText, specPatch, type KubectlCommand } from '../plan/kubectl.ui.ts';
import { planRequests } from '../plan/protocol.ts';
import {
  replaceCommands,
  replacePermissions,
  replaceSet,
  type ReplaceDeps,
} from '../volumes/growVolumes.ui.ts';
import { volumeRequests, type ReplacePlan } from '../volumes/protocol.ts';
import {
  affectedPods,
  conflictLines,
  isScaleConflict,
  showFindings,
  throwIfFailed,
} from './applyOutcomes.ts';
import { showDiff, type DiffDeps } from './diffManifest.ui.ts';
import { openManifests, type OpenManifest } from './manifestDocument.ui.ts';
import { applyRequests, type ApplyOutcome } from './protocol.ts';

interface Deps extends DiffDeps, ReplaceDeps {
  readonly views: { openSets(sets: readonly Omit<SetRef, 'uid'>[]): Promise<void> };
}

const CLUSTER_WIDE: ReadonlySet<string> = new Set([
  'Namespace',
  'ClusterRole',
  'ClusterRoleBinding',
  'PersistentVolume',
  'StorageClass',
  'PriorityClass',
  'CustomResourceDefinition',
]);

/** *Apply Manifest* validates the manifest with a dry run and applies it after confirmation. */
export async function applyManifest(deps: Deps, ...args: readonly unknown[]): Promise<void> {
  const { worker } = deps;
  const manifests = await openManifests(args, worker);
  const objects = manifests.flatMap((manifest) => manifest.objects);
  const where = await worker.request(stateRequests.where);
  const dryRun = (force: readonly boolean[]): Promise<readonly ApplyOutcome[]> =>
    Promise.resolve(
      withStatus(vscode.l10n.t('Checking the manifest in {0}…', where.context), () =>
        worker.request(applyRequests.apply, { objects, where, dryRun: true, force }),
      ),
    );
  let tried = await dryRun([]);
  let plans = await planReplacements(deps, where, manifests, tried);
  const force = await askAboutConflicts(objects, tried);
  if (force.includes(true)) {
    // Repeat the dry run, because the server reports no changes or other errors for an object with a conflict.
    tried = await dryRun(force);
    plans = await planReplacements(deps, where, manifests, tried);
  }
  if (plans.length > 0) {
    for (const plan of plans) await checkReplacement(deps, plan);
    for (const plan of plans) await offerReplacement(deps, plan);
    tried = await dryRun(force);
    showFindings(deps, manifests, tried);
  }
  throwIfFailed(objects, tried, 'conflict');
  if (tried.every((outcome) => outcome.is === 'unchanged')) {
    void notify(
      'information',
      plans.length > 0
        ? vscode.l10n.t(
            'Re-created {0}. The manifest has no other changes.',
            listNames(plans.map(({ set }) => set.name)),
          )
        : vscode.l10n.t('No changes: {0} already matches the manifest.', where.context),
    );
    return;
  }
  const claims = await checkClaims(deps, where, affectedPods(objects, tried, where.namespace));
  await agree(deps, where, manifests, { tried, force, claims });
  assertUnedited(manifests);
  assertSameEffect(objects, tried, await dryRun(force));
  await claims.assertUnchanged();
  const done = await applyUntilDone(deps, where, objects, force);
  showFindings(deps, manifests, done);
  throwIfFailed(objects, done, 'conflict');
  showStatus(
    objects.length === 1
      ? vscode.l10n.t('Applied 1 object to {0}', where.context)
      : vscode.l10n.t('Applied {0} objects to {1}', objects.length, where.context),
  );
  const sets: readonly Omit<SetRef, 'uid'>[] = objects.flatMap(
    ({ kind, name, namespace = where.namespace }) =>
      isSetKind(kind) ? [{ context: where.context, kind, namespace, name }] : [],
  );
  if (sets.length === 0) return;
  await vscode.commands.executeCommand('kubesets.sets.focus', { preserveFocus: true });
  await deps.views.openSets(sets);
}

/** Throws if a document was edited after its diff was shown. */
function assertUnedited(manifests: readonly OpenManifest[]): void {
  const edited = manifests.some(({ document, manifest }) => document && document.getText() !== manifest.text);
  if (!edited) return;
  throw new UserError({
    code: 'conflict',
    message: vscode.l10n.t('The manifest was edited in the meantime. Nothing was applied.'),
    remedy: vscode.l10n.t('Run Apply Manifest again.'),
  });
}

/** Throws if applying would no longer do what the user has confirmed. */
function assertSameEffect(
  objects: readonly ManifestObject[],
  shown: readonly ApplyOutcome[],
  now: readonly ApplyOutcome[],
): void {
  throwIfFailed(objects, now, 'conflict');
  const effect = (outcome: ApplyOutcome | undefined): string => {
    const changes = outcome && 'changes' in outcome ? outcome.changes : [];
    // Ignore new values. A webhook may generate them for each request.
    return JSON.stringify([
      outcome?.is,
      changes?.map((one) => (one.is === 'field' ? [one.path, one.from] : one)),
    ]);
  };
  const changed = objects.find((_, i) => effect(shown[i]) !== effect(now[i]));
  if (!changed) return;
  throw new UserError({
    code: 'conflict',
    message: vscode.l10n.t(
      "{0} was changed in the meantime. The manifest wasn't applied.",
      objectLabel(changed),
    ),
    remedy: vscode.l10n.t('Run Apply Manifest again.'),
  });
}

function isImmutable(outcome: ApplyOutcome | undefined): boolean {
  return (
    outcome?.is === 'failed' &&
    outcome.causes.length > 0 &&
    outcome.causes.every(({ message }) => /updates to statefulset spec|immutable/i.test(message))
  );
}

/** Plans to re-create StatefulSets whose immutable fields change. @throws UserError for any other error in the manifests */
async function planReplacements(
  deps: Deps,
  where: Where,
  manifests: readonly OpenManifest[],
  tried: readonly ApplyOutcome[],
): Promise<readonly ReplacePlan[]> {
  const objects = manifests.flatMap((manifest) => manifest.objects);
  const plans = await Promise.all(
    objects.map(async (object, i) =>
      isImmutable(tried[i]) ? deps.worker.request(volumeRequests.planReplace, { object, where }) : null,
    ),
  ).catch((error: unknown) => {
    showFindings(deps, manifests, tried);
    throw error;
  });
  const rest = tried.map((outcome, i): ApplyOutcome => (plans[i] ? { is: 'deferred' } : outcome));
  showFindings(deps, manifests, rest);
  throwIfFailed(objects, rest);
  return plans.filter((plan) => plan !== null);
}

/** Validates the new set. The server checks some fields only on creation, and kubectl would have deleted the old set by then. */
async function checkReplacement(
  { worker }: { worker: WorkerClient },
  { set, manifest }: ReplacePlan,
): Promise<void> {
  await worker.request(planRequests.checkChange, { target: set, needs: replacePermissions(set) });
  await worker.request(volumeRequests.replaceSet, { set, manifest, dryRun: true });
}

/** @throws UserError (`cancelled`) unless the set was re-created */
async function offerReplacement(
  deps: Deps,
  { set, manifest, fields, changes, managers }: ReplacePlan,
): Promise<void> {
  const { spec } = JSON.parse(manifest) as { readonly spec: Record<string, unknown> };
  const patch = specPatch(Object.fromEntries(fields.map((field) => [field, spec[field] ?? null])));
  const claims = await checkClaims(deps, set, [set]);
  let replaced: Promise<void> | undefined;
  await confirmChange(deps, {
    claims,
    message: vscode.l10n.t('Re-create StatefulSet {0}? Its pods keep running.', set.name),
    detail: [
      vscode.l10n.t("The manifest changes {0}, which can't be changed in place.", fields.join(', ')),
      ...(changes.length > 0 ? [changes.map((change) => changeText([change]))] : []),
      claims.areKept
        ? vscode.l10n.t(
            'The StatefulSet will be deleted and re-created with the new values. Its pods and claims are kept. You will be asked to confirm the other changes next.',
          )
        : vscode.l10n.t(
            'The StatefulSet will be deleted and re-created with the new values. You will be asked to confirm the other changes next.',
          ),
      ...(fields.includes('volumeClaimTemplates')
        ? [vscode.l10n.t('Existing claims keep their size. To change it, use Grow Volumes.')]
        : []),
      ...(managers.length > 0
        ? [
            vscode.l10n.t(
              '{0} manages this StatefulSet. Make the same change in {0}. Otherwise, the next update from {0} will fail.',
              managers.join(', '),
            ),
          ]
        : []),
    ],
    action: vscode.l10n.t('Re-create'),
    name: set.name,
    target: set,
    namespace: set.namespace,
    needs: replacePermissions(set),
    kubectl: replaceCommands({ set, manifest }, ['--type=merge', '-p', patch], `${set.name}-re-created.yaml`),
    run: async (dryRun) => {
      // Only the dry run detects a retention policy that was changed while the dialog was open.
      await deps.worker.request(volumeRequests.replaceSet, { set, manifest, dryRun: true });
      if (!dryRun) await (replaced = replaceSet(deps, { set, manifest }));
    },
  });
  if (replaced === undefined) throw cancelled();
}

/** Applies the objects. After a failure, shows what was applied, and lets the user try the rest again. */
async function applyUntilDone(
  { worker }: { worker: WorkerClient },
  where: Where,
  objects: readonly ManifestObject[],
  force: readonly boolean[],
): Promise<readonly ApplyOutcome[]> {
  const done = new Map<ManifestObject, ApplyOutcome>();
  for (;;) {
    const left = objects.filter((object) => !isApplied(done.get(object)));
    const forced = left.map((object) => force[objects.indexOf(object)] === true);
    const outcomes = await withStatus(vscode.l10n.t('Applying to {0}…', where.context), () =>
      worker.request(applyRequests.apply, { objects: left, where, dryRun: false, force: forced }),
    );
    left.forEach((object, i) => {
      const outcome = outcomes[i];
      if (outcome) done.set(object, outcome);
    });
    const all = objects.flatMap((object) => done.get(object) ?? []);
    const failed = objects.filter((object) => !isApplied(done.get(object)));
    if (failed.length === 0 || failed.length === objects.length) return all;
    const again = vscode.l10n.t('Try Again');
    const answer = await showDialog({
      message: vscode.l10n.t(
        '{0} of {1} objects were applied to {2}.',
        objects.length - failed.length,
        objects.length,
        where.context,
      ),
      detail: [
        failed.map((object) => {
          const outcome = done.get(object);
          const error = outcome && 'error' in outcome ? outcome.error : undefined;
          return [`${objectLabel(object)}:`, error?.message, error?.remedy].join(' ').trim();
        }),
        objects
          .filter((object) => !failed.includes(object))
          .map((object) => vscode.l10n.t('{0}: applied', objectLabel(object))),
        vscode.l10n.t('"Try Again" applies only the objects that failed.'),
      ],
      actions: [again],
    });
    if (answer !== again) return all;
  }
}

function isApplied(outcome: ApplyOutcome | undefined): boolean {
  return outcome !== undefined && ['created', 'configured', 'unchanged'].includes(outcome.is);
}

/** Asks whether to take over fields from other tools. Returns the answer for each object. */
async function askAboutConflicts(
  objects: readonly ManifestObject[],
  outcomes: readonly ApplyOutcome[],
): Promise<readonly boolean[]> {
  const lines = conflictLines(objects, outcomes);
  if (lines.length === 0) return [];
  const isScaled = outcomes.every(
    (one) => one.is !== 'conflict' || (one.causes.length > 0 && one.causes.every(isScaleConflict)),
  );
  const takeOver = vscode.l10n.t('Take Over These Fields');
  const answer = await showDialog({
    message: isScaled
      ? vscode.l10n.t(
          'The number of replicas was changed with Scale. Use the number in the manifest instead?',
        )
      : vscode.l10n.t('Other tools manage fields that this manifest sets.'),
    detail: [lines],
    actions: [takeOver],
  });
  if (answer !== takeOver) throw cancelled();
  return outcomes.map((outcome) => outcome.is === 'conflict');
}

async function agree(
  deps: Deps,
  where: Where,
  manifests: readonly OpenManifest[],
  { tried, force, claims }: { tried: readonly ApplyOutcome[]; force: readonly boolean[]; claims: ClaimCheck },
): Promise<void> {
  const objects = manifests.flatMap((manifest) => manifest.objects);
  const words: Readonly<Record<string, string>> = {
    created: vscode.l10n.t('new'),
    deferred: vscode.l10n.t('checked when you apply it'),
    configured: vscode.l10n.t('changed'),
    unchanged: vscode.l10n.t('unchanged'),
  };
  const lines = objects.map((object, i) => {
    const outcome = tried[i];
    const changes = outcome && 'changes' in outcome ? changeText(outcome.changes ?? [], claims.areKept) : '';
    return `${objectLabel(object)} — ${changes || (words[outcome?.is ?? ''] ?? '')}`;
  });
  const warnings = tried.flatMap((outcome) => ('warnings' in outcome ? outcome.warnings : []));
  const named = objects.every((object) => object.namespace !== undefined || CLUSTER_WIDE.has(object.kind));
  const command = applyCommand(manifests, where, force.includes(true));
  const showChanges = vscode.l10n.t('Show Diff');
  const copy = vscode.l10n.t('Copy as kubectl');
  const question = {
    message:
      objects.length === 1
        ? vscode.l10n.t('Apply 1 object to {0}?', where.context)
        : vscode.l10n.t('Apply {0} objects to {1}?', objects.length, where.context),
    detail: [
      ...claims.warning,
      lines,
      ...(named ? [] : [vscode.l10n.t('Objects without a namespace are applied to {0}.', where.namespace)]),
      ...(warnings.length > 0 ? [vscode.l10n.t('Warnings from the server: {0}', warnings.join('; '))] : []),
      vscode.l10n.t('Server {0}', where.server),
    ],
    actions: [vscode.l10n.t('Apply'), showChanges, ...(command ? [copy] : [])],
    harmless: [showChanges, copy],
    name: where.context,
    target: where,
  };
  const answer = await confirm(deps, question);
  if (answer === 0) return;
  if (command && answer === 2) {
    await vscode.env.clipboard.writeText(kubectlText([command], where, deps.settings.cluster));
    showStatus(vscode.l10n.t('Copied to the clipboard. Nothing was changed.'));
    throw cancelled();
  }
  await showDiff(deps, where, objects);
  // A modal dialog would cover the diff.
  const apply = vscode.l10n.t('Apply');
  if ((await notify('information', question.message, apply)) !== apply) throw cancelled();
  await confirmName(deps, question);
}

/** Returns a command that applies the same files, or undefined if some objects aren't in a saved file. */
function applyCommand(
  manifests: readonly OpenManifest[],
  { namespace }: Where,
  force: boolean,
): KubectlCommand | undefined {
  // kubectl can't apply a kustomization together with other manifests.
  const folder = manifests.length === 1 ? manifests[0]?.folder : undefined;
  const files = folder
    ? ['-k', folder.fsPath]
    : manifests.flatMap(({ document }) =>
        document?.uri.scheme === 'file' && !document.isDirty ? ['-f', document.uri.fsPath] : [],
      );
  if (files.length < manifests.length * 2) return undefined;
  const objects = manifests.flatMap((manifest) => manifest.objects);
  const others = objects.some((object) => object.namespace !== undefined && object.namespace !== namespace);
  const unnamed = objects.some((object) => object.namespace === undefined && !CLUSTER_WIDE.has(object.kind));
  // With `-n`, kubectl rejects objects in other namespaces.
  if (others && unnamed) return undefined;
  const options = ['--server-side', '--field-manager=kube-sets', ...(force ? ['--force-conflicts'] : [])];
  return [...(others ? [] : ['-n', namespace]), 'apply', ...options, ...files];
}
