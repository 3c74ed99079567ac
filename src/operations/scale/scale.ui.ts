import * as vscode from 'vscode';
import { selectedSet } from '../../host/pickers.ts';
import { askText } from '../../host/quickInput.ts';
import { claimBase } from '../../state/objects/names.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import { rangeText } from '../plan/changeText.ts';
import { checkClaims, confirmChange, type ConfirmDeps } from '../plan/confirm.ui.ts';
import { type SetSpec, planRequests, setPermission } from '../plan/protocol.ts';
import { scaleRequests } from './protocol.ts';

export async function scaleSet({ worker, settings }: ConfirmDeps, arg?: unknown): Promise<void> {
  const set = await selectedSet(worker, arg, vscode.l10n.t('Scale'), 'StatefulSet');
  const spec = await worker.request(planRequests.setSpec, { set });
  const from = spec.pods;
  const text = await askText({
    title: vscode.l10n.t('Scale {0}', set.name),
    prompt: vscode.l10n.t('Number of pods. Currently: {0}', from),
    value: String(from),
    problemOf: (value) =>
      /^\d{1,4}$/.test(value.trim()) ? undefined : vscode.l10n.t('Enter a number from 0 to 9999.'),
  });
  const to = Number(text);
  if (to === from) return;
  const removed = to < from ? [{ ...set, lowest: spec.firstOrdinal + to }] : [];
  const claims = await checkClaims({ worker }, set, removed);
  await confirmChange(
    { worker, settings },
    {
      message: vscode.l10n.t('Scale StatefulSet {0} from {1} to {2}?', set.name, from, to),
      detail: [...consequences(set, spec, to, claims.areKept)],
      claims,
      action: vscode.l10n.t('Scale'),
      name: set.name,
      target: set,
      namespace: set.namespace,
      needs: [setPermission(set, 'patch', 'scale')],
      kubectl: [['-n', set.namespace, 'scale', `statefulset/${set.name}`, `--replicas=${to}`]],
      run: (dryRun) =>
        worker.request(scaleRequests.scaleSet, { set, generation: spec.generation, from, to, dryRun }),
    },
  );
}

function* consequences(set: SetRef, spec: SetSpec, to: number, keepsVolumes: boolean): Generator<string> {
  const { pods: from, firstOrdinal: first } = spec;
  if (to > from) yield vscode.l10n.t('{0} more pods will be created.', to - from);
  else {
    const removed = (parent: string): string =>
      rangeText({ parent, highest: first + from - 1, lowest: first + to });
    yield vscode.l10n.t('These pods will be deleted: {0}.', removed(set.name));
    if (from - to > 1) {
      yield spec.parallel
        ? vscode.l10n.t('They are deleted all at once (podManagementPolicy: Parallel).')
        : vscode.l10n.t('They are deleted one at a time, in this order.');
    }
    if (spec.claimTemplates.length > 0 && (spec.deletesClaims || keepsVolumes)) {
      const claims = spec.claimTemplates.map((name) => removed(claimBase(name, set.name))).join(', ');
      yield spec.deletesClaims
        ? vscode.l10n.t(
            'Their volume claims will be deleted, too (whenScaled: Delete): {0}. Their data is lost.',
            claims,
          )
        : vscode.l10n.t('Their volume claims are kept and will be reused when you scale up: {0}.', claims);
    }
    if (to > 0 && to * 2 <= from) {
      yield vscode.l10n.t(
        'If this application needs a quorum, it will stop working: {0} is not a majority of {1}.',
        to,
        from,
      );
    }
  }
  if (spec.autoscaler !== undefined) {
    yield vscode.l10n.t('HorizontalPodAutoscaler {0} may revert this change.', spec.autoscaler);
  }
}
