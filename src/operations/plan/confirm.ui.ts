import * as vscode from 'vscode';
import { cancelled, UserError } from '../../base/errors.ts';
import { notify, showDialog, showStatus, withStatus, type Dialog } from '../../host/notify.ts';
import { askText, pick } from '../../host/quickInput.ts';
import type { Settings } from '../../host/settings.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { Permission } from '../../kube/api/types.ts';
import { type ClusterRef, clusterRef } from '../../state/objects/refs.ts';
import { kubectlText, type KubectlCommand } from './kubectl.ui.ts';
import { planRequests, type AffectedPods, type TerminatingClaims } from './protocol.ts';
import { listNames } from '../../host/selection.ts';

export interface ConfirmDeps {
  readonly worker: WorkerClient;
  readonly settings: Settings;
}

export interface Confirmation extends Dialog {
  /** The text that the user must type to confirm in a protected context. */
  readonly name: string;
  readonly target: ClusterRef;
  readonly needs?: readonly Permission[];
  /** Actions that change nothing. They don't require typing the name in a protected context. */
  readonly harmless?: readonly string[];
}

/**
 * Returns the index of the chosen action. Fails without asking if the context is read-only or a permission is missing.
 * @throws UserError (`cancelled`) if the user doesn't agree
 */
export async function confirm(deps: ConfirmDeps, question: Confirmation): Promise<number> {
  const isProtected = await check(deps, question);
  const answer = await showDialog(question);
  if (answer === undefined) throw cancelled();
  if (isProtected && !question.harmless?.includes(answer)) await confirmByName(question);
  return question.actions.indexOf(answer);
}

export interface ChangeAction {
  /** The button that makes the change. */
  readonly action: string;
  /** The equivalent kubectl commands. Empty if there are none. */
  readonly kubectl: readonly KubectlCommand[];
  readonly needs?: readonly Permission[];
  /** Sends the change to the server. In a dry run, the server only validates it. */
  run(dryRun: boolean): Promise<unknown>;
}

/** A change that the user can also validate on the server, or copy as kubectl commands. */
export interface Change extends ChangeAction, Omit<Confirmation, 'actions' | 'needs' | 'harmless'> {
  /** Required if the change deletes or re-creates pods. Its warning comes first, and Enter then doesn't confirm. */
  readonly claims?: ClaimCheck | undefined;
  readonly others?: readonly ChangeAction[];
  /** Set to false to prevent the Enter key from confirming the change. */
  readonly isDefault?: boolean;
  /** True if the editor behind the dialog shows the change. */
  readonly hasDiff?: boolean;
  readonly namespace?: string;
  /** The location to show instead of the context and namespace. */
  readonly where?: string;
}

/** Makes a change after the user has confirmed it. @throws UserError (`cancelled`) if they don't */
export async function confirmChange(deps: ConfirmDeps, change: Change): Promise<void> {
  const { target, claims, others = [] } = change;
  const isProtected = await check(deps, change);
  const choices: readonly ChangeAction[] = [change, ...others];
  const tryIt = vscode.l10n.t('Dry Run');
  const copy = vscode.l10n.t('Copy as kubectl');
  const harmless = [tryIt, ...(choices.some(({ kubectl }) => kubectl.length > 0) ? [copy] : [])];
  const buttons = choices.map(({ action }) => action);
  const actions = isDefault(change) ? [...buttons, ...harmless] : [...harmless, ...buttons];
  let passed: readonly string[] = [];
  for (;;) {
    const detail = [claims?.warning ?? [], passed, change.detail, location(change)].flat();
    const answer = await (change.hasDiff ? showAboveDiff : showDialog)({
      message: change.message,
      detail,
      actions,
    });
    if (answer === undefined) throw cancelled();
    if (answer === copy) return copyCommands(deps, change, choices);
    const chosen = choices.find(({ action }) => action === answer);
    if (chosen) {
      if (chosen !== change) await check(deps, { target, ...chosen });
      if (isProtected) await confirmByName(change);
      await claims?.assertUnchanged();
      await chosen.run(false);
      return;
    }
    const tried = await choose(choices, vscode.l10n.t('Select the change to check'));
    await withStatus(vscode.l10n.t('Dry run in {0}…', target.context), () => tried.run(true));
    passed = [
      choices.length === 1
        ? vscode.l10n.t('Dry run: the API server accepts this change.')
        : vscode.l10n.t('Dry run: the API server accepts "{0}".', tried.action),
    ];
  }
}

function location({ where, target, namespace }: Change): string {
  if (where !== undefined) return where;
  return namespace === undefined
    ? vscode.l10n.t('Context {0}', target.context)
    : vscode.l10n.t('Context {0}, namespace {1}', target.context, namespace);
}

function isDefault(change: Change): boolean {
  return change.isDefault !== false && change.claims?.areKept !== false;
}

/** Shows a dialog with a button that hides it temporarily. While open, the dialog covers the diff and prevents scrolling. */
async function showAboveDiff(dialog: Dialog): Promise<string | undefined> {
  const showDiff = vscode.l10n.t('Show Diff');
  for (;;) {
    const answer = await showDialog({ ...dialog, actions: [...dialog.actions, showDiff] });
    if (answer !== showDiff) return answer;
    if (!(await notify('information', dialog.message, vscode.l10n.t('Continue')))) return undefined;
  }
}

async function choose(choices: readonly ChangeAction[], placeHolder: string): Promise<ChangeAction> {
  const [only, ...more] = choices;
  if (only && more.length === 0) return only;
  const items = choices.map((choice) => ({ label: choice.action, choice }));
  return (await pick(items, { placeHolder })).choice;
}

async function copyCommands(
  { settings }: ConfirmDeps,
  { target }: Change,
  choices: readonly ChangeAction[],
): Promise<void> {
  const offered = choices.filter(({ kubectl }) => kubectl.length > 0);
  const { kubectl } = await choose(offered, vscode.l10n.t('Select a command'));
  await vscode.env.clipboard.writeText(kubectlText(kubectl, target, settings.cluster));
  showStatus(vscode.l10n.t('Copied to the clipboard. Nothing was changed.'));
}

/** Asks the user to type a name if the context is protected. Use it for changes that were confirmed without a dialog. */
export async function confirmName(deps: ConfirmDeps, question: Confirmation): Promise<void> {
  if (await check(deps, question)) await confirmByName(question);
}

function check(
  { worker }: ConfirmDeps,
  { target, needs = [] }: Pick<Confirmation, 'target' | 'needs'>,
): Promise<boolean> {
  return worker.request(planRequests.checkChange, { target, needs });
}

async function confirmByName({
  message,
  name,
  target,
}: Pick<Confirmation, 'message' | 'name' | 'target'>): Promise<void> {
  const typed = await askText({
    title: message,
    prompt: vscode.l10n.t('{0} is a protected context. Type {1} to continue.', target.context, name),
    ignoreFocusOut: true,
    problemOf: (value) => (value === name ? undefined : vscode.l10n.t('Type {0} exactly.', name)),
  });
  if (typed !== name) throw cancelled();
}

/** The state of the claims of the pods that a change deletes or re-creates. */
export interface ClaimCheck {
  /** True if none of the claims is being deleted. Only then may a dialog promise that volumes are kept. */
  readonly areKept: boolean;
  /** The first paragraphs of the dialog. Empty if `areKept` is true. */
  readonly warning: readonly string[];
  /** Reads the claims again. @throws UserError (`conflict`) if a claim was deleted that the warning didn't count */
  assertUnchanged(): Promise<void>;
}

/** Asks the server whether claims of these pods are being deleted. @throws UserError if it can't be reached */
export async function checkClaims(
  { worker }: { worker: WorkerClient },
  target: ClusterRef,
  pods: readonly AffectedPods[],
): Promise<ClaimCheck> {
  const read = async (): Promise<TerminatingClaims> =>
    pods.length === 0
      ? { names: [] }
      : worker.request(planRequests.terminatingClaims, { target: clusterRef(target), pods });
  const { names, error } = await read();
  const warning = [
    ...(names.length > 0 ? [lossText(names)] : []),
    ...(error === undefined
      ? []
      : [
          vscode.l10n.t(
            "Couldn't check whether volume claims are being deleted. If they are, their data is lost with the pods. {0}",
            error,
          ),
        ]),
  ];
  return {
    areKept: warning.length === 0,
    warning,
    async assertUnchanged() {
      const added = (await read()).names.find((name) => !names.includes(name));
      if (added === undefined) return;
      throw new UserError({
        code: 'conflict',
        message: vscode.l10n.t('Volume claim {0} is now being deleted. Your change was canceled.', added),
      });
    },
  };
}

function lossText(names: readonly string[]): string {
  return names.length === 1
    ? vscode.l10n.t(
        'Data loss: volume claim {0} is being deleted. Its data will be lost when the pods that use it are deleted or re-created. Back up the data first, or set the reclaim policy of its PersistentVolume to Retain.',
        listNames(names),
      )
    : vscode.l10n.t(
        'Data loss: volume claims {0} are being deleted. Their data will be lost when the pods that use them are deleted or re-created. Back up the data first, or set the reclaim policy of their PersistentVolumes to Retain.',
        listNames(names),
      );
}
