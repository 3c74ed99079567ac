import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { selectedSet } from '../../host/pickers.ts';
import { pick } from '../../host/quickInput.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { parseOrdinal } from '../../state/objects/names.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import { checkClaims, confirmChange, type Change, type ConfirmDeps } from '../plan/confirm.ui.ts';
import { type SetSpec, planRequests, setPermission } from '../plan/protocol.ts';
import { rolloutRequests } from './protocol.ts';

/** *Hold Rollout* keeps the remaining pods at their current revision. If no rollout is in progress, it holds all pods. */
export async function holdRollout(deps: ConfirmDeps, arg?: unknown): Promise<void> {
  const { set, spec, outdated } = await read(deps, arg, vscode.l10n.t('Hold Rollout'));
  const to = outdated ?? spec.pods;
  if (to <= spec.partition) {
    throw new UserError({
      code: 'invalid',
      message:
        spec.partition > 0
          ? vscode.l10n.t('The rollout of {0} is already on hold.', set.name)
          : vscode.l10n.t('All pods of {0} are already updated.', set.name),
    });
  }
  const last = podName(set, spec, to - 1);
  const claims = await checkClaims(deps, set, [set]);
  await change(deps, set, spec, to, {
    message: vscode.l10n.t('Hold the rollout of StatefulSet {0}?', set.name),
    action: vscode.l10n.t('Hold'),
    claims,
    detail: [
      ...(claims.areKept ? [] : [vscode.l10n.t('Holding the rollout deletes no pods.')]),
      outdated === undefined
        ? vscode.l10n.t(
            "Changes to its pod template won't affect any pods until you choose Continue Rollout.",
          )
        : to === 1
          ? vscode.l10n.t('{0} keeps its revision until you choose Continue Rollout.', last)
          : vscode.l10n.t(
              'The pods from {0} to {1} keep their revision until you choose Continue Rollout.',
              podName(set, spec, 0),
              last,
            ),
    ],
  });
}

/** *Continue Rollout*: updates only the next pod, or all remaining pods. */
export async function continueRollout(deps: ConfirmDeps, arg?: unknown): Promise<void> {
  const title = vscode.l10n.t('Continue Rollout');
  const { set, spec } = await read(deps, arg, title);
  const held = Math.min(spec.partition, spec.pods);
  if (held === 0) {
    throw new UserError({
      code: 'invalid',
      message: vscode.l10n.t("The rollout of {0} isn't on hold.", set.name),
    });
  }
  const next = podName(set, spec, held - 1);
  const all = {
    label: vscode.l10n.t('All pods'),
    description: vscode.l10n.t('{0} remaining', held),
    to: 0,
  };
  const one = {
    label: vscode.l10n.t('Only {0}', next),
    description: vscode.l10n.t('as a canary'),
    to: held - 1,
  };
  const { to } =
    held === 1
      ? all
      : await pick([one, all], { title, placeHolder: vscode.l10n.t('Select the pods to update') });
  const claims = await checkClaims(deps, set, [
    { ...set, lowest: spec.firstOrdinal + to, highest: spec.firstOrdinal + held - 1 },
  ]);
  await change(deps, set, spec, to, {
    message: vscode.l10n.t('Continue the rollout of StatefulSet {0}?', set.name),
    action: vscode.l10n.t('Continue'),
    claims,
    detail: [continuationText(next, podName(set, spec, to), spec, claims.areKept)],
  });
}

function continuationText(
  from: string,
  to: string,
  { maxUnavailable }: SetSpec,
  keepsVolumes: boolean,
): string {
  if (from === to) {
    return keepsVolumes
      ? vscode.l10n.t('If {0} is outdated, it will be re-created with the same name and volumes.', from)
      : vscode.l10n.t('If {0} is outdated, it will be re-created.', from);
  }
  const range = keepsVolumes
    ? vscode.l10n.t(
        'Outdated pods from {0} to {1} will be re-created with the same names and volumes.',
        from,
        to,
      )
    : vscode.l10n.t('Outdated pods from {0} to {1} will be re-created.', from, to);
  return `${range} ${vscode.l10n.t('At most {0} will be unavailable at a time.', maxUnavailable)}`;
}

interface Rollout {
  readonly set: SetRef;
  readonly spec: SetSpec;
  /** The number of pods up to and including the last outdated pod. Undefined if no rollout is in progress. */
  readonly outdated: number | undefined;
}

async function read({ worker }: { worker: WorkerClient }, arg: unknown, title: string): Promise<Rollout> {
  const set = await selectedSet(worker, arg, title, 'StatefulSet');
  const [spec, [, ...older]] = await Promise.all([
    worker.request(planRequests.setSpec, { set }),
    worker.request(rolloutRequests.revisions, { set }),
  ]);
  if (spec.updatesOnDelete) {
    throw new UserError({
      code: 'invalid',
      message: vscode.l10n.t("{0} doesn't use rolling updates: its update strategy is OnDelete.", set.name),
    });
  }
  const ordinals = older.flatMap(({ pods }) => pods.map((name) => parseOrdinal(set.name, name) ?? 0));
  const outdated = ordinals.length === 0 ? undefined : Math.max(...ordinals) + 1 - spec.firstOrdinal;
  return { set, spec, outdated };
}

function podName({ name }: SetRef, { firstOrdinal }: SetSpec, offset: number): string {
  return `${name}-${firstOrdinal + offset}`;
}

function change(
  deps: ConfirmDeps,
  set: SetRef,
  { partition: from, generation }: SetSpec,
  to: number,
  question: Pick<Change, 'message' | 'action' | 'detail' | 'claims'>,
): Promise<void> {
  const patch = `spec: {updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: ${to}}}}`;
  return confirmChange(deps, {
    ...question,
    name: set.name,
    target: set,
    namespace: set.namespace,
    needs: [setPermission(set, 'patch')],
    kubectl: [['-n', set.namespace, 'patch', `statefulset/${set.name}`, '-p', patch]],
    run: (dryRun) => deps.worker.request(rolloutRequests.setPartition, { set, generation, from, to, dryRun }),
  });
}
