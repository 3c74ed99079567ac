import * as vscode from 'vscode';
import { type Disposable, toDisposable } from '../base/disposable.ts';
import { cancelled, UserError } from '../base/errors.ts';
import { fittingLines } from '../base/shortened.ts';
import { visible } from '../base/visible.ts';
import { notify, showDialog, withProgress, withStatus } from '../host/notify.ts';
import { askText, type Choice, pick } from '../host/quickInput.ts';
import type { Settings } from '../host/settings.ts';
import type { WorkerClient } from '../host/workerClient.ts';
import { toYaml } from '../manifests/yaml/scalars.ts';
import { alarms, describePlace, dialogText, dialogTitle } from '../plans/dialog/dialogText.ts';
import type { Known } from '../plans/dialog/effectsText.ts';
import { gravestAction } from '../plans/dialog/extrasText.ts';
import { isDangerous } from '../plans/dialog/outcomes.ts';
import { sentences } from '../plans/dialog/riskType.ts';
import type { DescribedRisk } from '../plans/dialog/riskTypes.ts';
import { objectLabel } from '../plans/model/changeText.ts';
import { invalidError } from '../plans/model/errors.ts';
import { parseDefinition } from '../plans/model/savedSet.ts';
import type { Failure, Plan, Progress, RunResult, StepResults } from '../plans/plan.ts';
import { commonNamespace } from '../plans/planFacts.ts';
import { deletesData, findRefusal } from '../plans/planFacts.ts';
import { planText } from '../plans/planText.ts';
import { type ClusterRef, clusterRef } from '../state/objects/refs.ts';
import type { DiffDocuments } from './apply/diffDocuments.ui.ts';
import { kubectlText } from './kubectl/kubectl.ui.ts';
import { type Operation, subjectNames } from './operation.ts';
import type { PlanTabs } from './planTabs.ui.ts';
import { type PlannedCluster, planProgress, planRequests } from './protocol.ts';

export interface ConfirmDeps {
  readonly worker: WorkerClient;
  readonly settings: Settings;
  readonly differences: DiffDocuments;
  readonly planTabs: PlanTabs;
}

/** What a command adds to the dialog. Everything about consequences comes from the plan. */
export interface Question {
  readonly target: ClusterRef;
  readonly operation: Operation;
  /** Returns the question for a place such as `prod/shop`. */
  readonly message: (place: string, plan: Plan) => string;
  /** The label of the button that runs the plan, unless that does something graver. A preview has none. */
  readonly action: string | ((plan: Plan) => string) | undefined;
  /** The label if the plan loses data. */
  readonly losingAction?: string;
  /** The text that the user must type in a protected context. Defaults to the set or the context. */
  readonly name?: string;
  /** A line below the summary. It must say something about this case, not about the command. */
  readonly detail?: string | ((plan: Plan, cluster: ClusterRef) => string | undefined);
  /** The objects that the user has selected. If the question only counts them, the text names them. */
  readonly selection?: Known['selected'];
  /** Returns the fields and objects that the question already names. */
  known?(plan: Plan): Known;
  /** Returns what the user must decide before the dialog, if anything. */
  decision?(plan: Plan): Decision | undefined;
  /** Opens a comparison, which *Show Plan* puts beside the plan. */
  showDiff?(): Promise<unknown>;
  /** Called with each plan before it is shown. Can return a question to ask instead. */
  onPlan?(plan: Plan): Question | undefined | Promise<Question | undefined>;
  /** Called after the confirmation. Throws to prevent the run. */
  beforeRun?(): void;
  progressTitle?(context: string): string;
  onProgress?(progress: Progress): void;
  /** Offers *Try Again* if only some steps fail. */
  readonly canRetry?: boolean;
}

/** A quick pick between variants of a change. Enter chooses the first one, so it must be the safest. */
export interface Decision {
  readonly placeHolder: string;
  /** A choice without `instead` continues with the current question. */
  readonly choices: readonly (Choice & { readonly instead?: Question })[];
}

/** Returns the cluster of the selected objects. @throws UserError (`invalid`) if there are several */
export function commonTarget([first, ...others]: readonly [ClusterRef, ...ClusterRef[]]): ClusterRef {
  if (others.every(({ context, clusterId }) => context === first.context && clusterId === first.clusterId))
    return clusterRef(first);
  throw invalidError(
    vscode.l10n.t('The selected objects are in different contexts.'),
    vscode.l10n.t('Select objects of one context.'),
  );
}

/** A question with the plan that the worker has made for it. */
interface Proposal {
  readonly question: Question;
  readonly plan: Plan;
  readonly cluster: PlannedCluster;
  /** Why the dialog appears again. */
  readonly news?: readonly string[];
}

let runCount = 0;

/** The questions that are being planned, or whose dialog is open. */
const upcomingDialogs = new Set<string>();

/**
 * Plans an operation, shows the plan, and runs it once it is confirmed. Asks again only if it has new
 * terms by then: another write, more data at risk, or a new danger such as a lost quorum.
 * Returns the plan that was confirmed. A plan without steps needs no confirmation.
 * @throws UserError if the plan is refused or a step fails, or `cancelled`
 */
export async function confirmPlan(deps: ConfirmDeps, firstQuestion: Question): Promise<Plan> {
  const reservation = reserveDialog(firstQuestion);
  return confirmAndRun(deps, firstQuestion, reservation).finally(() => reservation.dispose());
}

/**
 * Rejects the same question until the result is disposed. A double click starts a command twice, and the
 * second plan can arrive after the first dialog has closed.
 * @throws UserError (`cancelled`)
 */
function reserveDialog({ target, operation }: Question): Disposable {
  // The name of a job is random.
  const key = JSON.stringify([target.context, { ...operation, job: undefined }]);
  if (upcomingDialogs.has(key)) throw cancelled();
  upcomingDialogs.add(key);
  return toDisposable(() => upcomingDialogs.delete(key));
}

async function confirmAndRun(
  deps: ConfirmDeps,
  firstQuestion: Question,
  reservation: Disposable,
): Promise<Plan> {
  let proposal = await propose(deps, firstQuestion);
  const decision = proposal.question.decision?.(proposal.plan);
  proposal = await askForDecision(deps, proposal, decision);
  assertNotUnderWay(proposal);
  let confirmedTerms: readonly string[] = [];
  for (;;) {
    proposal = await askForDecision(deps, proposal, retainDecision(proposal));
    const { question, plan, cluster } = proposal;
    const isPreview = question.action === undefined;
    if (plan.steps.length === 0 && !isPreview) return plan;

    await askForConfirmation(deps, proposal, reservation);
    confirmedTerms = [...new Set([...confirmedTerms, ...plan.terms])];
    const result = await requestRun(deps, proposal, confirmedTerms);
    if ('changed' in result) {
      // Nothing has run: the worker has planned again, and found something that the user hasn't seen.
      proposal = await checkProposal(deps, { ...proposal, plan: result.changed, news: result.news });
      continue;
    }
    if (result.failures.length === 0) return plan;

    await offerRetryOrThrow(proposal, result);
    proposal = await propose(deps, { ...question, target: cluster });
  }
}

/** Without force, deleting an object again changes nothing. @throws UserError (`invalid`) */
function assertNotUnderWay({ question: { operation }, plan: { steps } }: Proposal): void {
  const [first, second] = steps;
  const isForced = operation.type === 'deletePods' && operation.force;
  if (!first || isForced || !steps.every(({ isUnderWay }) => isUnderWay)) return;
  throw invalidError(
    second
      ? vscode.l10n.t('These {0} objects are already being deleted.', steps.length)
      : vscode.l10n.t('{0} is already being deleted.', objectLabel(first.object)),
    operation.type === 'deletePods'
      ? vscode.l10n.t("If the deletion doesn't finish, the workload's page shows why.")
      : vscode.l10n.t("If the deletion doesn't finish, check for finalizers."),
  );
}

/** These refusals don't depend on a number, size or revision, unlike a rejection by admission. */
const REFUSALS_FOR_EVERY_ANSWER = [
  'forbidden',
  'managed',
  'terminating',
  'not-ready',
  'no-member',
  'no-peer',
  'no-revision',
  'no-repair',
  'no-debugging',
  'copy-running',
  'restore-unfinished',
];

/**
 * Plans sample answers to a question, so that a command that can't work says so before it asks. With
 * `isAnyRefusalFinal`, no answer changes what the server is asked.
 * @throws UserError like {@link confirmPlan} for the first sample, if none of them can work
 */
export async function assertPossible(
  deps: ConfirmDeps,
  target: ClusterRef,
  samples: readonly Operation[],
  { isAnyRefusalFinal = false } = {},
): Promise<void> {
  const mayWork = (plan: Plan): boolean => {
    const refusal = findRefusal(plan);
    if (refusal) return !isAnyRefusalFinal && !REFUSALS_FOR_EVERY_ANSWER.includes(refusal.code);
    return plan.steps.length > 0;
  };
  let firstResult;
  for (const sample of samples) {
    const [result] = await Promise.allSettled([requestPlan(deps, target, sample)]);
    if (result.status === 'fulfilled' && mayWork(result.value.plan)) return;
    firstResult ??= result;
  }
  if (!firstResult) return;
  if (firstResult.status === 'rejected') throw firstResult.reason;
  const { plan, cluster } = firstResult.value;
  const refusal = findRefusal(plan);
  if (refusal) refuse(refusal, cluster);
}

export async function requestPlan({ worker }: ConfirmDeps, target: ClusterRef, operation: Operation) {
  return withStatus(vscode.l10n.t('Checking the effects…'), () =>
    worker.request(planRequests.plan, { target: clusterRef(target), operation }),
  );
}

async function propose(deps: ConfirmDeps, question: Question): Promise<Proposal> {
  const { plan, cluster } = await requestPlan(deps, question.target, question.operation);
  return checkProposal(deps, { question, plan, cluster });
}

/** Lets the command react to a new plan. @throws UserError if the plan is refused */
async function checkProposal(deps: ConfirmDeps, proposal: Proposal): Promise<Proposal> {
  const { question, plan, cluster } = proposal;
  const otherQuestion = await question.onPlan?.(plan);
  if (otherQuestion) return propose(deps, { ...otherQuestion, target: cluster });
  const refusal = findRefusal(plan);
  if (refusal) refuse(refusal, cluster);
  return proposal;
}

/** Returns the plan of the variant that the user chooses. @throws UserError (`cancelled`) */
async function askForDecision(
  deps: ConfirmDeps,
  proposal: Proposal,
  decision: Decision | undefined,
): Promise<Proposal> {
  if (!decision || proposal.plan.steps.length === 0) return proposal;
  const { choices, placeHolder } = decision;
  const { instead } = await pick(choices, { title: questionText(proposal), placeHolder });
  if (!instead) return proposal;
  // The news of one variant may be false for another.
  const news = proposal.news && [vscode.l10n.t('The cluster has changed since you confirmed.')];
  const variant = await propose(deps, { ...instead, target: proposal.cluster });
  return { ...variant, news };
}

/** Offers to keep the volumes of claims that may be deleted as a side effect. */
function retainDecision({ question, plan }: Proposal): Decision | undefined {
  const { operation, action } = question;
  if (action === undefined || operation.retainVolumes) return undefined;
  const isLossIntended = operation.type === 'delete' && operation.keep === 'nothing';
  // Replace Volume already retains the volumes that it can.
  const isSideEffect =
    !isLossIntended &&
    operation.type !== 'replaceVolume' &&
    plan.effects.some(({ cause }) => cause === 'reclaim');
  const isAtRisk = plan.risks.some((risk) => 'canRetain' in risk && risk.canRetain);
  if (!isSideEffect && !isAtRisk) return undefined;
  return {
    placeHolder: vscode.l10n.t('Select what happens to the data if a volume claim is deleted'),
    choices: [
      {
        label: vscode.l10n.t('Retain Volumes First'),
        detail: vscode.l10n.t('Sets their reclaim policy to Retain, so the data stays if a claim is deleted'),
        instead: { ...question, operation: { ...operation, retainVolumes: true } },
      },
      {
        label: vscode.l10n.t("Don't Retain Volumes"),
        detail: vscode.l10n.t('The data is deleted with its claim'),
      },
    ],
  };
}

function questionText({ question, plan, cluster }: Proposal): string {
  return question.message(describePlace(plan, cluster.label), plan);
}

function detailText({ question: { detail }, plan, cluster }: Proposal): string | undefined {
  return typeof detail === 'function' ? detail(plan, cluster) : detail;
}

/** Offers to open the resource of an operator, and throws. */
function refuse({ code, message, objects: [set] = [] }: DescribedRisk, cluster: ClusterRef): never {
  if (code !== 'managed' || !set)
    throw new UserError({ code: code === 'forbidden' ? code : 'invalid', reason: code, message });
  const open = vscode.l10n.t('Show Managing Resource');
  const row = { type: set.kind.toLowerCase(), set: { ...set, ...clusterRef(cluster) } };
  void notify('warning', message, open).then(
    (answer) => answer === open && vscode.commands.executeCommand('kubesets.showManager', { row }),
  );
  throw cancelled();
}

/** Lets the user confirm the plan in the dialog or in its tab. @throws UserError (`cancelled`) */
async function askForConfirmation(
  deps: ConfirmDeps,
  proposal: Proposal,
  reservation: Disposable,
): Promise<void> {
  const { question, plan, cluster, news } = proposal;
  const message = dialogTitle(questionText(proposal), plan);
  const known = { ...question.known?.(plan), selected: question.selection };
  const detail = [dialogText(plan, { news, note: detailText(proposal), known })];
  const showPlan = vscode.l10n.t('Show Plan');
  // Enter chooses the first button.
  const actions = isDangerous(plan)
    ? [showPlan, ...actionLabels(proposal)]
    : [...actionLabels(proposal), showPlan];
  const answer = await showDialog({ message, detail, actions, isRoutine: !alarms(plan) });
  // A tab can stay open for long, and must not block its command.
  reservation.dispose();
  const isConfirmed = answer === showPlan ? await askInTab(deps, proposal) : answer !== undefined;
  if (!isConfirmed) throw cancelled();
  if (cluster.isProtected) await confirmByName(message, nameToType(proposal), cluster);
  question.beforeRun?.();
}

function nameToType({ question, cluster }: Proposal): string {
  if (question.name !== undefined) return question.name;
  if ('set' in question.operation) return question.operation.set.name;
  return cluster.context;
}

function actionLabels({ question, plan }: Proposal): readonly string[] {
  const { action } = question;
  if (action === undefined) return [];
  if (deletesData(plan)) return [question.losingAction ?? vscode.l10n.t('Delete Data')];
  const label = typeof action === 'string' ? action : action(plan);
  return [gravestAction(plan.extras, label)];
}

function locationText({ plan, cluster: { context, server } }: Proposal): string {
  const namespace = commonNamespace(plan);
  return namespace === undefined
    ? vscode.l10n.t('Context {0} ({1})', context, server)
    : vscode.l10n.t('Context {0} ({1}), namespace {2}', context, server, namespace);
}

/** Returns a title such as `Plan: Drain worker-2`. */
function tabTitle({ question: { action, operation }, plan }: Proposal): string {
  const [first = '', ...others] = subjectNames(operation);
  const subject = others.length === 0 ? first : vscode.l10n.t('{0} and {1} more', first, others.length);
  const verb = typeof action === 'function' ? action(plan) : action;
  return verb === undefined
    ? vscode.l10n.t('Plan: {0}', subject)
    : vscode.l10n.t('Plan: {0} {1}', verb, subject);
}

/** Opens the whole plan, and returns whether the user confirms it there. */
async function askInTab({ planTabs, settings }: ConfirmDeps, proposal: Proposal): Promise<boolean> {
  const { question, plan, news = [] } = proposal;
  const definition = savedDefinitionLines(question.operation);
  const text = planText(plan, [
    ['kubectl', kubectlLines(settings, proposal)],
    [vscode.l10n.t('Saved definition'), definition],
  ]);
  const title = dialogTitle(questionText(proposal), plan);
  const changes = news.map((line) => vscode.l10n.t('New: {0}', line));
  const hint =
    question.action === undefined
      ? vscode.l10n.t('This is only a preview.')
      : vscode.l10n.t('Nothing has changed yet. Use the buttons above, or run Confirm Plan or Cancel Plan.');
  const header = [title, changes, locationText(proposal), detailText(proposal) ?? [], hint]
    .flat()
    .map(visible)
    .join('\n');
  await question.showDiff?.();
  return planTabs.ask({
    title: tabTitle(proposal),
    text: `${header}\n\n${text}`,
    action: actionLabels(proposal)[0],
    isBeside: question.showDiff !== undefined,
  });
}

function savedDefinitionLines(operation: Operation): readonly string[] {
  if (operation.type !== 'resume') return [];
  const { spec } = parseDefinition(operation.saved);
  return toYaml(spec)
    .trimEnd()
    .split('\n')
    .map((line) => `| ${line}`);
}

/** Returns the equivalent commands, or the reason why the user's shell can't run them. */
function kubectlLines(settings: Settings, { plan, cluster }: Proposal): readonly string[] {
  if (plan.kubectl.length === 0) return [];
  try {
    return kubectlText(plan.kubectl, cluster, settings.cluster).split('\n');
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return [error.message, error.remedy ?? []].flat();
  }
}

/** Makes the user type a name, as protected contexts require. @throws UserError (`cancelled`) */
export async function confirmByName(
  title: string,
  name: string,
  { label }: Pick<PlannedCluster, 'label'>,
): Promise<void> {
  const answer = await askText({
    title,
    prompt: vscode.l10n.t('{0} is a protected context. Type {1} to continue.', label, name),
    ignoreFocusOut: true,
    validate: (value) => (value === name ? undefined : vscode.l10n.t('Type {0} exactly.', name)),
  });
  if (answer !== name) throw cancelled();
}

/** Asks the worker (serve.worker.ts) to run the operation on the confirmed terms, and shows the progress. */
async function requestRun(
  { worker }: ConfirmDeps,
  { question, plan, cluster }: Proposal,
  terms: readonly string[],
): Promise<RunResult> {
  runCount++;
  const id = `run-${runCount}`;
  const request = {
    target: clusterRef(cluster),
    operation: question.operation,
    confirmed: { terms, sparedPods: plan.sparedPods },
    id,
  };
  const title = question.progressTitle?.(cluster.label) ?? vscode.l10n.t('Changing {0}', cluster.label);
  if (!plan.steps.some(({ isSlow }) => isSlow))
    return withStatus(title, () => worker.request(planRequests.run, request));
  return withProgress(title, async (report, token) => {
    let reportedSteps = 0;
    const subscription = worker.on(planProgress, (progress) => {
      if (progress.id !== id) return;
      const addedPercent = ((progress.done - reportedSteps) / plan.steps.length) * 100;
      report(progress.message, addedPercent);
      reportedSteps = progress.done;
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
async function offerRetryOrThrow(
  { question, plan }: Proposal,
  { done, failures }: StepResults,
): Promise<void> {
  const [{ error }] = failures as [Failure];
  const objects = new Set(plan.steps.map(({ object }) => objectLabel(object)));
  // If all steps have run, only the wait for their result has failed.
  if ((objects.size === 1 && done === 0) || done === plan.steps.length) throw new UserError(error);
  const lines = failures.map((failure) => `${objectLabel(failure.object)}: ${failure.error.message}`);
  const progress = vscode.l10n.t('Completed {0} of {1} steps.', done, plan.steps.length);
  if (question.canRetry && done > 0) {
    const actions = [vscode.l10n.t('Try Again')];
    const detail = [fittingLines(lines), error.remedy ?? []];
    const answer = await showDialog({ message: progress, detail, actions });
    if (answer) return;
    throw cancelled();
  }
  // Show a remedy only if it applies to all failures.
  const isCommon = failures.every((failure) => failure.error.remedy === error.remedy);
  const remedy = sentences(done > 0 && progress, isCommon && error.remedy);
  throw new UserError({ ...error, message: lines.join(' '), remedy });
}
