import * as vscode from 'vscode';
import { cancelled } from '../../base/errors.ts';
import { containerPicker } from '../../host/pickContainer.ts';
import { selectedPods } from '../../host/pickers.ts';
import { rowOf } from '../../host/selection.ts';
import { assertPossible, type ConfirmDeps } from '../../operations/confirm.ui.ts';
import { startDebugger } from '../../operations/debug/startDebugger.ui.ts';
import type { Operation } from '../../operations/operation.ts';
import type { PodFacts } from '../../state/members/podState.ts';
import type { PodRef } from '../../state/objects/refs.ts';
import { showShell } from './openShell.ui.ts';

/** *Open Debug Container* adds or reuses an ephemeral container, and opens a shell in it. */
export async function openDebugContainer(deps: ConfirmDeps, arg?: unknown): Promise<void> {
  const row = rowOf(arg);
  const { pod, name } = row?.type === 'container' ? row : await containerToDebug(deps, arg);
  const container = await startDebugger(deps, pod, name);
  await showShell(deps.worker, { pod, container }, (label) => vscode.l10n.t('{0} (debug)', label));
}

async function containerToDebug(deps: ConfirmDeps, arg: unknown) {
  const [member] = await selectedPods(deps.worker, [arg], vscode.l10n.t('Open Debug Container'));
  const image = deps.settings.cluster.debugImage;
  return pickTarget(deps, member?.pod, (pod, container) => ({ type: 'debug', pod, container, image }));
}

/** Asks for the container of an operation, if the pod has several and the operation is possible. */
export async function pickTarget(
  deps: ConfirmDeps,
  pod: PodFacts | undefined,
  operationFor: (pod: PodRef, container: string) => Operation,
): Promise<{ readonly pod: PodRef; readonly name: string }> {
  if (!pod) throw cancelled();
  const { ref, containers } = pod;
  const operations = containers.map((container) => operationFor(ref, container));
  if (containers.length > 1) await assertPossible(deps, ref, operations);
  return { pod: ref, name: (await containerPicker()(pod)) ?? '' };
}
