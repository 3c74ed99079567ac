import * as vscode from 'vscode';
import { cancelled, UserError } from '../../base/errors.ts';
import { visible } from '../../base/visible.ts';
import { diffScheme } from '../../host/contributions.ts';
import { notify, showDialog, showStatus, withProgress, withStatus } from '../../host/notify.ts';
import { askText } from '../../host/quickInput.ts';
import type { Settings } from '../../host/settings.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { toYaml } from '../../manifests/yaml/scalars.ts';
import { clusterRef, type ClusterRef } from '../../state/objects/refs.ts';
import type { DiffDocuments } from '../apply/diffDocuments.ui.ts';
import { objectLabel } from '../model/changeText.ts';
import type { Risk } from '../model/consequences.ts';
import type { Operation } from '../model/operation.ts';
import { definitionOf } from '../model/savedSet.ts';
import { kubectlText } from './kubectl.ui.ts';
import { losesData, planText, refusalOf, summaryOf } from './planText.ts';
import { planProgress, planRequests } from './protocol.ts';
import type { Failure, Plan, PlannedCluster, Progress, RunResult } from './protocol.ts';

export interface ConfirmDeps {
  readonly worker: WorkerClient;
  readonly settings: Settings;
  readonly differences: DiffDocuments;
}

/** What a command adds to the dialog. Everything about consequences comes from the plan. */
export interface Question {
  readonly target: ClusterRef;
  readonly operation: Operation;
  readonly message: string;
  /** The label of the button that runs the plan. The dialog extends it if data is lost. A preview has none. */
  readonly action: string | ((plan: Plan) => string) | undefined;
  /** The text that the user must type in a protected context. Defaults to the context. */
  readonly name?: string | undefined;
  /** A paragraph below the summary. */
  readonly detail?: string | undefined;
  /** Buttons that switch to another question. */
  alternatives?(plan: Plan): readonly (readonly [label: string, question: Question])[];
  showDiff?(): Promise<unknown>;
  /** Called with each plan before it is shown. Can return a question to ask instead. */
  onPlan?(plan: Plan): Question | undefined | Promise<Question | undefined>;
  /** Called after the confirmation. Throws to prevent the run. */
  beforeRun?(): void;
  onProgress?(progress: Progress): void;
  /** Offers *Try Again* if only some steps fail. */
  readonly canRetry?: boolean;
}

/** Returns the cluster of the selected objects. @throws UserError (`invalid`) if they are in different clusters */
export function targetOf([first, ...others]: readonly [ClusterRef, ...ClusterRef[]]): ClusterRef {
  if (others.every(({ context, clusterId }) => context === first.context && clusterId === first.clusterId))
    return clusterRef(first);
  throw new UserError({
    code: 'invalid',
    message: vscode.l10n.t('The selected objects are in different contexts.'),
    remedy: vscode.l10n.t('Select objects of one context.'),
  });
}

interface Asked {
  readonly question: Question;
  readonly plan: Plan;
  readonly cluster: PlannedCluster;
  /** The first paragraph of the dialog. */
  readonly note?: string;
}

let runs = 0;

/**
 * Plans an operation, shows the plan, and runs it after the user has confirmed it. Asks again if the plan has changed by then. Returns the
 * plan that ran, without asking if it has no steps.
 * @throws UserError if the plan is refused or a step fails, or `cancelled`
 */
export async function confirmPlan(deps: ConfirmDeps, first: Question): Promise<Plan> {
  let asked = await planned(deps, first);
  for (;;) {
    const { question, plan, cluster } = asked;
    const instead = await question.onPlan?.(plan);
    if (instead) {
      asked = await planned(deps, { ...instead, target: cluster });
      continue;
    }
    const refusal = refusalOf(plan);
    if (refusal) return refuse(refusal, cluster);
    if (plan.steps.length === 0 && question.action !== undefined) return plan;
    const answer = await ask(deps, asked);
    if (typeof answer === 'object') {
      asked = await planned(deps, { ...answer, target: cluster });
      continue;
    }
    const result = await run(deps, asked, answer === 'dryRun');
    if ('changed' in result) {
      asked = {
        ...asked,
        plan: result.changed,
        note: vscode.l10n.t('The cluster has changed. Review the new plan.'),
      };
    } else if (answer === 'dryRun') {
      asked = { ...asked, note: vscode.l10n.t('Dry run: the API server accepts this change.') };
    } else if (result.failures.length === 0) return plan;
    else {
      await assertRetry(asked, result);
      asked = await planned(deps, { ...question, target: cluster });
    }
  }
}

async function planned({ worker }: ConfirmDeps, question: Question): Promise<Asked> {
  const { operation } = question;
  const target = clusterRef(question.target);
  const title = vscode.l10n.t('Checking the effects in {0}…', target.context);
  return {
    question,
    ...(await withStatus(title, () => worker.request(planRequests.plan, { target, operation }))),
  };
}

/** Offers to open the resource of an operator, and throws. */
function refuse({ code, message, objects: [set] = [] }: Risk, cluster: ClusterRef): never {
  if (code !== 'managed' || !set)
    throw new UserError({ code: code === 'forbidden' ? code : 'invalid', reason: code, message });
  const open = vscode.l10n.t('Show Managing Resource');
  const row = { type: set.kind.toLowerCase(), set: { ...set, ...clusterRef(cluster) } };
  void notify('warning', message, open).then(
    (answer) => answer === open && vscode.commands.executeCommand('kubesets.showManager', { row }),
  );
  throw cancelled();
}

type Answer = 'run' | 'dryRun' | Question;

/** Shows the dialog until the user has decided. @throws UserError (`cancelled`) */
async function ask(deps: ConfirmDeps, asked: Asked): Promise<Answer> {
  const { question, plan, note } = asked;
  const buttons = new Map(buttonsOf(deps, asked));
  const detail = [note, ...summaryOf(plan), question.detail, location(asked)].filter(
    (part) => part !== undefined,
  );
  for (;;) {
    const label = await showDialog({ message: question.message, detail, actions: [...buttons.keys()] });
    const click = buttons.get(label ?? '');
    if (!click) throw cancelled();
    const answer = await click();
    if (answer) return answer;
  }
}

/** Without an answer, the dialog is shown again. */
type Button = readonly [label: string, click: () => Answer | Promise<Answer | undefined>];

function buttonsOf(deps: ConfirmDeps, asked: Asked): readonly Button[] {
  const { question, plan, cluster } = asked;
  const { message, operation, action } = question;
  const agree = async (): Promise<Answer> => {
    if (cluster.isProtected) await confirmByName(message, question.name ?? cluster.context, cluster);
    question.beforeRun?.();
    return 'run';
  };
  // A dialog would cover the editor and prevent scrolling.
  const review = (open: () => Promise<unknown> | undefined) => async (): Promise<undefined> => {
    await open();
    if (!(await wantsBack(message))) throw cancelled();
  };
  const changing = [
    ...actionOf(asked).map((label): Button => [label, agree]),
    ...[...retainOffer(asked), ...(question.alternatives?.(plan) ?? [])].map(([label, next]): Button => [
      label,
      () => next,
    ]),
  ];
  const harmless: Button[] = [[vscode.l10n.t('Show Plan'), review(() => openPlan(deps, asked))]];
  if (question.showDiff) harmless.push([vscode.l10n.t('Show Diff'), review(() => question.showDiff?.())]);
  // The plan of a manifest is the result of a dry run.
  if (action !== undefined && operation.type !== 'apply')
    harmless.push([vscode.l10n.t('Dry Run'), () => 'dryRun']);
  if (plan.kubectl.length > 0)
    harmless.push([vscode.l10n.t('Copy as kubectl'), () => copyCommands(deps, asked)]);
  // Enter chooses the first button.
  return plan.risks.some(({ level }) => level === 'data')
    ? [...harmless, ...changing]
    : [...changing, ...harmless];
}

/** The notification hides after a few seconds, so closing the editor also returns to the dialog. */
async function wantsBack(message: string): Promise<boolean> {
  const closing = Promise.withResolvers<true>();
  const subscription = vscode.window.tabGroups.onDidChangeTabs(({ closed }) => {
    const inputs = closed.map(
      ({ input }) => input as { uri?: vscode.Uri; modified?: vscode.Uri } | undefined,
    );
    if (inputs.some((input) => (input?.uri ?? input?.modified)?.scheme === diffScheme)) closing.resolve(true);
  });
  try {
    const answer = notify('information', message, vscode.l10n.t('Back to Dialog'));
    return Boolean(await Promise.race([answer, closing.promise]));
  } finally {
    subscription.dispose();
  }
}

function actionOf({ question: { action, operation }, plan }: Asked): readonly string[] {
  if (action === undefined) return [];
  const label = typeof action === 'string' ? action : action(plan);
  if (losesData(plan)) return [vscode.l10n.t('{0} and Lose Data', label)];
  return [operation.retainVolumes ? vscode.l10n.t('Retain and {0}', label) : label];
}

/** Offers to keep the volumes of claims that disappear although the user didn't ask to delete them. */
function retainOffer({ question, plan }: Asked): readonly (readonly [string, Question])[] {
  const { operation, action } = question;
  const isMeant = operation.type === 'delete' && operation.keep === 'nothing';
  // Replace Volume already retains the volumes that it can.
  if (isMeant || operation.type === 'replaceVolume') return [];
  if (action === undefined || !plan.effects.some(({ cause }) => cause === 'reclaim')) return [];
  return [
    [
      vscode.l10n.t('Retain Volumes First…'),
      { ...question, operation: { ...operation, retainVolumes: true } },
    ],
  ];
}

function location({ plan, cluster: { context, server }, question: { operation } }: Asked): string {
  const [namespace, ...others] = new Set(plan.steps.flatMap(({ object }) => object.namespace ?? []));
  const where =
    namespace === undefined || others.length > 0
      ? vscode.l10n.t('Context {0}', context)
      : vscode.l10n.t('Context {0}, namespace {1}', context, namespace);
  // A file doesn't say which cluster it is meant for.
  return 'objects' in operation ? `${where} (${server})` : where;
}

async function openPlan({ differences, settings }: ConfirmDeps, asked: Asked): Promise<void> {
  const { question, plan, cluster } = asked;
  const { operation, message } = question;
  const definition =
    operation.type === 'resume' ? toYaml(definitionOf(operation.saved).spec).trimEnd().split('\n') : [];
  const text = planText(plan, [
    [
      'kubectl',
      plan.kubectl.length === 0 ? [] : kubectlText(plan.kubectl, cluster, settings.cluster).split('\n'),
    ],
    [vscode.l10n.t('Saved definition'), definition],
  ]);
  const hint = vscode.l10n.t('Nothing has changed yet. Close this editor to return to the dialog.');
  await differences.showText(
    vscode.l10n.t('Plan'),
    `${visible(message)}\n${visible(location(asked))}\n${hint}\n\n${text}`,
  );
}

/** @throws UserError (`cancelled`), always */
async function copyCommands({ settings }: ConfirmDeps, { plan, cluster }: Asked): Promise<never> {
  await vscode.env.clipboard.writeText(kubectlText(plan.kubectl, cluster, settings.cluster));
  const copied = vscode.l10n.t('Copied to the clipboard. Nothing was changed.');
  if (plan.steps.some(({ type }) => type === 'releaseFields')) {
    const warning = vscode.l10n.t(
      'After these commands, the next server-side apply, such as helm upgrade, may need --force-conflicts.',
    );
    void notify('information', `${copied} ${warning}`);
  } else showStatus(copied);
  throw cancelled();
}

async function confirmByName(title: string, name: string, { context }: ClusterRef): Promise<void> {
  const typed = await askText({
    title,
    prompt: vscode.l10n.t('{0} is a protected context. Type {1} to continue.', context, name),
    ignoreFocusOut: true,
    problemOf: (value) => (value === name ? undefined : vscode.l10n.t('Type {0} exactly.', name)),
  });
  if (typed !== name) throw cancelled();
}

async function run(
  { worker }: ConfirmDeps,
  { question, plan, cluster }: Asked,
  dryRun: boolean,
): Promise<RunResult> {
  const id = `run-${++runs}`;
  const request = {
    target: clusterRef(cluster),
    operation: question.operation,
    confirmed: { fingerprint: plan.fingerprint, availability: plan.availability },
    id,
    dryRun,
  };
  const title = dryRun
    ? vscode.l10n.t('Dry run in {0}…', cluster.context)
    : vscode.l10n.t('Changing {0}', cluster.context);
  if (dryRun || !plan.steps.some(({ isSlow }) => isSlow))
    return withStatus(title, () => worker.request(planRequests.run, request));
  return withProgress(title, async (report, token) => {
    let reported = 0;
    const subscription = worker.on(planProgress, (progress) => {
      if (progress.id !== id) return;
      report(progress.message, ((progress.done - reported) / plan.steps.length) * 100);
      reported = progress.done;
      question.onProgress?.(progress);
    });
    try {
      return await worker.request(planRequests.run, request, token);
    } finally {
      subscription.dispose();
    }
  });
}

/** @throws UserError with the failures, unless the user wants to try again */
async function assertRetry(
  { question, plan }: Asked,
  { done, failures }: { readonly done: number; readonly failures: readonly Failure[] },
): Promise<void> {
  const [{ error }] = failures as [Failure];
  const objects = new Set(plan.steps.map(({ object }) => objectLabel(object)));
  if (objects.size === 1 && done === 0) throw new UserError(error);
  const lines = failures.map((one) => `${objectLabel(one.object)}: ${one.error.message}`);
  const progress = vscode.l10n.t('Completed {0} of {1} steps.', done, plan.steps.length);
  if (question.canRetry && done > 0) {
    const actions = [vscode.l10n.t('Try Again')];
    if (await showDialog({ message: progress, detail: [lines, error.remedy ?? []], actions })) return;
    throw cancelled();
  }
  // Show a remedy only if it applies to all failures.
  const remedy = failures.every((one) => one.error.remedy === error.remedy) ? error.remedy : undefined;
  throw new UserError({
    ...error,
    message: lines.join(' '),
    remedy: [done > 0 && progress, remedy].filter(Boolean).join(' '),
  });
}
