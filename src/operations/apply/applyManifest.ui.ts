import * as vscode from 'vscode';
import { notify, showStatus } from '../../host/notify.ts';
import { completeStep } from '../../host/walkthrough.ts';
import type { Manifest } from '../../manifests/yaml/parse.ts';
import { sentences } from '../../plans/dialog/riskType.ts';
import { conflictError } from '../../plans/model/errors.ts';
import { type NamedSet, stepObjects } from '../../plans/model/refs.ts';
import type { Plan } from '../../plans/plan.ts';
import { hasRisk, mayLoseData } from '../../plans/planFacts.ts';
import { isSetKind, type SetRef, shortName } from '../../state/objects/refs.ts';
import type { Where } from '../../state/protocol.ts';
import { findTarget, sourcesText, type TargetDeps } from '../../targets/findTarget.ui.ts';
import type { Target } from '../../targets/target.ui.ts';
import type { Question } from '../confirm.ui.ts';
import { restart } from '../rollout/restart.ui.ts';
import { confirmRecreation, type RecreateDeps } from '../volumes/resume.ui.ts';
import { type DiffDeps, showDiff, showFindings, unchangedText } from './diffManifest.ui.ts';
import { type OpenManifest, openManifests } from './manifestDocument.ui.ts';

export interface ApplyDeps extends DiffDeps, RecreateDeps {
  /** Returns the linter's errors for objects that the server accepts, but that can't work. */
  runtimeErrors(file: { uri: string; manifest: Manifest }): Promise<readonly string[]>;
}

interface Deps extends ApplyDeps, Omit<TargetDeps, keyof ApplyDeps> {
  readonly views: { openSets(sets: readonly Omit<SetRef, 'uid'>[]): Promise<void> };
}

/** *Apply Manifest* plans with a dry run, and applies the manifest after confirmation. */
export async function applyManifest(deps: Deps, ...args: readonly unknown[]): Promise<void> {
  const target = await findTarget(deps, args, { title: vscode.l10n.t('Apply Manifest'), changes: true });
  const { where } = target;
  const manifests = await openManifests(target, deps.worker);
  const errors = manifests.map(({ source, manifest }) =>
    deps.runtimeErrors({ uri: String(source.uri), manifest }),
  );
  const problems = (await Promise.all(errors))
    .flat()
    .map((error) => vscode.l10n.t('Pods may not start: {0}', error));
  const plan = await confirmRecreation(deps, question(deps, target, manifests, [...new Set(problems)]));
  completeStep('apply');
  const applied = [...stepObjects(plan.steps, 'apply'), ...stepObjects(plan.steps, 'generateSecret')];
  if (applied.length === 0) {
    const messagesOf = (wanted: string): readonly string[] =>
      plan.risks.filter(({ code }) => code === wanted).map(({ message }) => message);
    const warnings = messagesOf('password-empty');
    const text = sentences(...warnings, unchangedText(target), ...messagesOf('unchecked'));
    void notify(warnings.length > 0 ? 'warning' : 'information', text);
    return;
  }
  showStatus(
    applied.length === 1
      ? vscode.l10n.t('Applied 1 object to {0}', shortName(where))
      : vscode.l10n.t('Applied {0} objects to {1}', applied.length, shortName(where)),
  );
  const sets = applied.flatMap(({ kind, namespace = '', name }) =>
    isSetKind(kind) ? [{ context: where.context, kind, namespace, name }] : [],
  );
  if (sets.length > 0) {
    await vscode.commands.executeCommand('kubesets.sets.focus', { preserveFocus: true });
    await deps.views.openSets(sets);
  }
  await offerRestart(deps, where, plan);
}

function question(
  deps: Deps,
  target: Target,
  manifests: readonly OpenManifest[],
  problems: readonly string[],
): Question {
  const { where } = target;
  const objects = manifests.flatMap((manifest) => manifest.objects);
  const sources = sourcesText(target);
  const only = objects.length === 1 && sources === undefined ? objects[0] : undefined;
  const what = only
    ? `${only.kind} ${only.name}`
    : (sources ?? fileNameOf(manifests) ?? vscode.l10n.t('{0} objects', objects.length));
  return {
    target: where,
    operation: {
      type: 'apply',
      objects,
      namespace: where.namespace,
      problems,
      files: fileArguments(manifests),
    },
    message: (place) => vscode.l10n.t('Apply {0} to {1}?', what, place),
    known: () => ({ changed: only }),
    action: vscode.l10n.t('Apply'),
    canRetry: true,
    showDiff: () => showDiff(deps, target, objects),
    beforeRun: () => assertUnedited(manifests),
    onPlan: (plan) => void showFindings(deps, manifests, plan.outcomes ?? []),
  };
}

function fileNameOf(manifests: readonly OpenManifest[]): string | undefined {
  const file = manifests.length === 1 ? manifests[0]?.document?.uri : undefined;
  return file?.scheme === 'file' ? file.path.split('/').at(-1) : undefined;
}

/** Throws if a document was edited after its plan was shown. */
function assertUnedited(manifests: readonly OpenManifest[]): void {
  if (!manifests.some((manifest) => manifest.isEdited())) return;
  throw conflictError(
    vscode.l10n.t('The manifest was edited in the meantime. Nothing was applied.'),
    vscode.l10n.t('Run Apply Manifest again.'),
  );
}

/** Returns kubectl's arguments for the manifests, or undefined unless all are saved files. */
function fileArguments(manifests: readonly OpenManifest[]): readonly string[] | undefined {
  if (manifests.some(({ isMoved }) => isMoved)) return undefined;
  // kubectl can't apply a kustomization together with other manifests.
  const only = manifests.length === 1 ? manifests[0]?.source : undefined;
  if (only?.type === 'overlay') return ['-k', only.uri.fsPath];
  const files = manifests.flatMap(({ document }) =>
    document?.uri.scheme === 'file' && !document.isDirty ? ['-f', document.uri.fsPath] : [],
  );
  return files.length === manifests.length * 2 ? files : undefined;
}

async function offerRestart(deps: Deps, where: Where, { risks }: Plan): Promise<void> {
  const stale = risks.filter(({ code }) => code === 'stale-environment');
  const users = stale.flatMap(({ objects = [] }) => objects);
  const sets = new Map(users.map((set) => [set.uid, { ...set, uid: undefined } as NamedSet]));
  if (sets.size === 0 || mayLoseData({ risks }) || hasRisk({ risks }, 'obstacle')) return;
  const message = stale.map((risk) => risk.message).join(' ');
  if (await notify('information', message, vscode.l10n.t('Restart…')))
    await restart(deps, where, [...sets.values()]);
}
