import * as vscode from 'vscode';
import { formatDuration } from '../../base/duration.ts';
import { cancelled, hasCode, UserError } from '../../base/errors.ts';
import { systemClock } from '../../base/timers.ts';
import { poll } from '../../base/waiting.ts';
import { withProgress, type ReportProgress } from '../../host/notify.ts';
import { setPath, selectedSet } from '../../host/pickers.ts';
import { pick } from '../../host/quickInput.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { type PodRef, type SetRef, setKinds } from '../../state/objects/refs.ts';
import { stateRequests } from '../../state/protocol.ts';
import { present } from '../../state/rows/present.ts';
import { checkClaims, confirmChange, type ConfirmDeps } from '../plan/confirm.ui.ts';
import type { KubectlCommand } from '../plan/kubectl.ui.ts';
import { planRequests } from '../plan/protocol.ts';
import { deletions } from '../rollout/rolloutText.ts';
import { podRequests, type Recovery } from './protocol.ts';

/** *Run Failover Drill* deletes a set's pods one at a time, and reports how the set recovered. */
export async function failoverDrill(deps: ConfirmDeps, arg?: unknown): Promise<void> {
  const { worker } = deps;
  const title = vscode.l10n.t('Run Failover Drill');
  const set = await selectedSet(worker, arg, title);
  if (await worker.request(planRequests.checkChange, { target: set, needs: [] })) {
    throw new UserError({
      code: 'forbidden',
      message: vscode.l10n.t('{0} is a protected context. Run failover drills elsewhere.', set.context),
    });
  }
  const pods = await readyPods(deps, set);
  const each = { label: vscode.l10n.t('Each pod in turn'), description: String(pods.length), pods };
  const choices = pods.map((pod) => ({ label: pod.name, description: '', pods: [pod] }));
  const chosen = await pick(pods.length > 1 ? [...choices, each] : choices, {
    title,
    placeHolder: vscode.l10n.t('Select the pods to delete'),
  });
  const [only] = chosen.pods;
  await confirmChange(deps, {
    message:
      chosen.pods.length === 1
        ? vscode.l10n.t(
            'Delete pod {0} to test the failover of {1} {2}?',
            only?.name ?? '',
            set.kind,
            set.name,
          )
        : vscode.l10n.t(
            'Delete {0} pods one at a time to test the failover of {1} {2}?',
            chosen.pods.length,
            set.kind,
            set.name,
          ),
    detail: [
      vscode.l10n.t(
        '{0} {1} will re-create each pod. The drill continues when the new pod is ready.',
        set.kind,
        set.name,
      ),
      vscode.l10n.t('Open connections will be closed.'),
    ],
    claims: await checkClaims(deps, set, chosen.pods),
    action: vscode.l10n.t('Run Drill'),
    name: set.name,
    target: set,
    namespace: set.namespace,
    needs: [{ verb: 'delete', resource: 'pods', namespace: set.namespace }],
    kubectl: replacementCommands(set, chosen.pods, pods.length),
    run: (dryRun) => (dryRun ? tryDeletion(deps, chosen.pods) : run(deps, set, chosen.pods)),
  });
}

export function replacementCommands(
  set: SetRef,
  pods: readonly PodRef[],
  all = pods.length,
): readonly KubectlCommand[] {
  return deletions(pods).flatMap((deletion) => [deletion, waitCommand(set, all)]);
}

export function waitCommand(set: SetRef, pods: number): KubectlCommand {
  const condition = `--for=jsonpath={.status.${setKinds[set.kind].readyField}}=${pods}`;
  return ['-n', set.namespace, 'wait', condition, setPath(set), '--timeout=-1s'];
}

/** Replaces pods one after the other. Before each replacement, waits until all pods of the set are ready. */
export async function replaceInTurn(
  deps: ConfirmDeps,
  title: string,
  set: SetRef,
  pods: readonly PodRef[],
  onRecovery: (recovery: Recovery) => void = () => undefined,
): Promise<void> {
  await withProgress(title, async (report, token) => {
    for (const [done, pod] of pods.entries()) {
      try {
        await untilReady(deps, set, report, token);
        report(pod.name, 100 / pods.length);
        onRecovery(await deps.worker.request(podRequests.replacePod, { pod }, token));
      } catch (error) {
        if (done === 0 || !hasCode(error, 'conflict')) throw error;
        const remedy = vscode.l10n.t('Stopped after re-creating {0} of {1} pods.', done, pods.length);
        throw new UserError({ code: error.code, message: error.message, remedy }, { cause: error });
      }
    }
  });
}

/** The polling interval in ms. */
const POLL_INTERVAL = 500;

async function untilReady(
  { worker }: { worker: WorkerClient },
  set: SetRef,
  report: ReportProgress,
  token: vscode.CancellationToken,
): Promise<void> {
  const isReady = async (): Promise<boolean> => {
    if (token.isCancellationRequested) throw cancelled();
    const unready = await worker.request(podRequests.firstUnready, { set }, token);
    if (unready) report(vscode.l10n.t('Waiting for {0}', present(unready).label));
    return !unready;
  };
  await poll(isReady, { clock: systemClock, interval: POLL_INTERVAL });
}

/** Lists the pods, the highest ordinal first. @throws UserError if one isn't ready */
async function readyPods({ worker }: { worker: WorkerClient }, set: SetRef): Promise<readonly PodRef[]> {
  const { members } = await worker.request(stateRequests.members, set);
  const unready = members.find(({ state }) => state !== 'ready');
  if (unready || members.length === 0) {
    throw new UserError({
      code: 'invalid',
      message: vscode.l10n.t("{0} isn't ready.", unready ? present(unready).label : set.name),
      remedy: vscode.l10n.t('Wait until all pods of {0} are ready.', set.name),
    });
  }
  return members.flatMap(({ pod }) => pod?.ref ?? []).reverse();
}

export async function tryDeletion(
  { worker }: { worker: WorkerClient },
  pods: readonly PodRef[],
): Promise<void> {
  for (const pod of pods) await worker.request(podRequests.deletePod, { pod, dryRun: true });
}

async function run(deps: ConfirmDeps, set: SetRef, pods: readonly PodRef[]): Promise<void> {
  const date = new Date();
  const recoveries: Recovery[] = [];
  const title = vscode.l10n.t('Failover drill of {0}', set.name);
  try {
    await replaceInTurn(deps, title, set, pods, (recovery) => recoveries.push(recovery));
  } finally {
    // Show the report even after a failure or cancellation.
    if (recoveries.length > 0) {
      const content = report(set, recoveries, date);
      await vscode.window.showTextDocument(
        await vscode.workspace.openTextDocument({ language: 'markdown', content }),
      );
    }
  }
}

/** Returns the report as Markdown. The context name is the only name that can contain Markdown syntax. */
export function report(set: SetRef, recoveries: readonly Recovery[], date: Date): string {
  const columns = [
    vscode.l10n.t('Pod'),
    vscode.l10n.t('Ready after'),
    vscode.l10n.t('Time without Service endpoints'),
    vscode.l10n.t('Port forward'),
    vscode.l10n.t('Node'),
    vscode.l10n.t('Volumes'),
  ];
  const row = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [
    `# ${vscode.l10n.t('Failover drill: {0} {1}', set.kind, set.name)}`,
    '',
    `- ${vscode.l10n.t('Context: {0}', code(set.context))}`,
    `- ${vscode.l10n.t('Namespace: {0}', code(set.namespace))}`,
    `- ${vscode.l10n.t('Date: {0}', date.toISOString())}`,
    '',
    row(columns),
    row(columns.map(() => '---')),
    ...recoveries.map((one) => row(cells(one))),
    '',
    vscode.l10n.t(
      'In the Volumes column, "same as before" means that the new pod has the same claims and PersistentVolumes. The drill doesn\'t read their data.',
    ),
    '',
  ].join('\n');
}

function cells({ pod, readyAfter, withoutEndpoints, forward, nodes, volumes }: Recovery): readonly string[] {
  const [before, after] = nodes;
  const services = Object.entries(withoutEndpoints ?? {});
  const lost = volumes.filter(({ isKept }) => !isKept);
  return [
    pod,
    seconds(readyAfter),
    services.length === 0
      ? withoutEndpoints
        ? vscode.l10n.t('no Service')
        : vscode.l10n.t('unknown: no permission to read EndpointSlices')
      : services.map(([name, ms]) => `${name}: ${ms === 0 ? vscode.l10n.t('none') : seconds(ms)}`).join(', '),
    forward
      ? forward.cut === 1
        ? vscode.l10n.t('unavailable for {0}, 1 connection closed', seconds(forward.waited))
        : vscode.l10n.t('unavailable for {0}, {1} connections closed', seconds(forward.waited), forward.cut)
      : vscode.l10n.t('none'),
    before === after ? before : `${before} → ${after}`,
    volumes.length === 0
      ? vscode.l10n.t('none')
      : lost.length === 0
        ? vscode.l10n.t('same as before')
        : vscode.l10n.t('lost: {0}', lost.map(({ claim }) => claim).join(', ')),
  ];
}

function seconds(ms: number): string {
  return ms < 60_000 ? vscode.l10n.t('{0} s', (ms / 1000).toFixed(1)) : formatDuration(ms);
}

function code(text: string): string {
  return `\`${text.replaceAll('`', "'")}\``;
}
