import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { setPath, selectedSets } from '../../host/pickers.ts';
import { forEachSelected } from '../../host/selection.ts';
import { isAvailable } from '../../state/members/podState.ts';
import type { PodRef, SetRef } from '../../state/objects/refs.ts';
import { stateRequests } from '../../state/protocol.ts';
import { checkClaims, confirmChange, type ConfirmDeps } from '../plan/confirm.ui.ts';
import { planRequests } from '../plan/protocol.ts';
import { replaceInTurn, replacementCommands, tryDeletion, waitCommand } from '../pods/failoverDrill.ui.ts';
import { podRequests } from '../pods/protocol.ts';
import { rolloutRequests } from './protocol.ts';
import { deletions, rolloutPermissions, rolloutPods, rolloutText } from './rolloutText.ts';

export async function restartSet(deps: ConfirmDeps, ...args: readonly unknown[]): Promise<void> {
  const { worker } = deps;
  const sets = await selectedSets(worker, args, vscode.l10n.t('Restart'));
  const [first] = sets;
  const found = await Promise.all(
    sets.map(async (set) => ({ set, spec: await worker.request(planRequests.setSpec, { set }) })),
  );
  const manual = found.find(({ spec }) => spec.updatesOnDelete)?.set;
  const one = sets.length === 1;
  if (manual && one) return restartOnDelete(deps, manual);
  if (manual) {
    throw new UserError({
      code: 'invalid',
      message: vscode.l10n.t('The update strategy of {0} is OnDelete.', manual.name),
      remedy: vscode.l10n.t('Restart {0} separately.', manual.name),
    });
  }
  const claims = await checkClaims(
    deps,
    first,
    found.map(({ set, spec }) => rolloutPods(set, spec)),
  );
  await confirmChange(deps, {
    message: one
      ? vscode.l10n.t('Restart the pods of {0} {1}?', first.kind, first.name)
      : vscode.l10n.t('Restart the pods of {0} workloads?', sets.length),
    detail: [
      ...found.flatMap(({ set, spec }) => {
        const lines = rolloutText(set, spec, claims.areKept);
        return one ? lines : [`${set.kind} ${set.namespace}/${set.name}: ${lines.join(' ')}`];
      }),
      vscode.l10n.t('Open connections will be closed. Port forwards reconnect automatically.'),
    ],
    claims,
    action: vscode.l10n.t('Restart'),
    name: one ? first.name : first.context,
    target: first,
    ...(one ? { namespace: first.namespace } : {}),
    needs: found.flatMap(({ set, spec }) => rolloutPermissions(set, spec.unready)),
    kubectl: found.flatMap(({ set, spec }) => [
      ['-n', set.namespace, 'rollout', 'restart', setPath(set)],
      ...deletions(spec.unready),
    ]),
    run: (dryRun) =>
      forEachSelected(
        found,
        ({ set }) => set.name,
        ({ set, spec: { generation, unready } }) =>
          worker.request(rolloutRequests.restartSet, { set, generation, unready, dryRun }),
      ),
  });
}

/** With the update strategy OnDelete, the controller replaces only pods that are deleted. */
async function restartOnDelete(deps: ConfirmDeps, set: SetRef): Promise<void> {
  const { worker } = deps;
  const { members } = await worker.request(stateRequests.members, set);
  const found = members.flatMap((member) => {
    const isReady = isAvailable(member) || member.reasons.some(({ code }) => code === 'settling');
    return member.pod ? [{ pod: member.pod.ref, isReady }] : [];
  });
  const pods = found.map(({ pod }) => pod);
  if (pods.length === 0) {
    throw new UserError({
      code: 'no-such-member',
      message: vscode.l10n.t('{0} currently has no pod.', set.name),
    });
  }
  const unready = found.flatMap(({ pod, isReady }) => (isReady ? [] : [pod]));
  const ready = found.flatMap(({ pod, isReady }) => (isReady ? [pod] : [])).reverse();
  const failedNodes = new Set(
    members.flatMap(({ pod, reasons }) =>
      reasons.some(({ code }) => code === 'nodeNotReady') ? (pod?.node ?? []) : [],
    ),
  );
  await confirmChange(deps, {
    message: vscode.l10n.t('Restart the pods of {0} {1}?', set.kind, set.name),
    detail: [
      pods.length === 1
        ? vscode.l10n.t('Its update strategy is OnDelete. 1 pod will be deleted.')
        : vscode.l10n.t(
            'Its update strategy is OnDelete. {0} pods will be deleted one at a time. Each replacement must be ready before the next pod is deleted.',
            pods.length,
          ),
      ...(unready.length > 0
        ? [
            vscode.l10n.t(
              "These pods aren't ready and will be deleted first: {0}.",
              unready.map(({ name }) => name).join(', '),
            ),
          ]
        : []),
      ...(failedNodes.size > 0
        ? [
            vscode.l10n.t(
              "The restart waits for these nodes, which aren't ready: {0}.",
              [...failedNodes].join(', '),
            ),
          ]
        : []),
      vscode.l10n.t('Open connections will be closed. Port forwards reconnect automatically.'),
    ],
    claims: await checkClaims(deps, set, pods),
    action: vscode.l10n.t('Restart'),
    name: set.name,
    target: set,
    namespace: set.namespace,
    needs: [{ verb: 'delete', resource: 'pods', namespace: set.namespace }],
    kubectl: [
      ...deletions(unready),
      ...(unready.length > 0 && ready.length > 0 ? [waitCommand(set, members.length)] : []),
      ...replacementCommands(set, ready, members.length),
    ],
    run: async (dryRun) => {
      if (dryRun) return tryDeletion(deps, pods);
      const deleted = new Set<PodRef>();
      for (const pod of unready)
        if (await worker.request(podRequests.deletePod, { pod, unlessReady: true })) deleted.add(pod);
      const rest = pods.filter((pod) => !deleted.has(pod)).reverse();
      if (rest.length > 0) await replaceInTurn(deps, vscode.l10n.t('Restarting {0}', set.name), set, rest);
    },
  });
}
