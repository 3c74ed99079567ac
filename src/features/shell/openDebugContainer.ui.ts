import * as vscode from 'vscode';
import { selectedContainer } from '../../host/pickers.ts';
import { startDebugger } from '../../operations/debug/startDebugger.ui.ts';
import type { ConfirmDeps } from '../../operations/confirm.ui.ts';
import { showShell } from './openShell.ui.ts';

/** *Open Debug Container* adds an ephemeral container to a pod, or reuses an earlier one, and opens a shell in it. */
export async function openDebugContainer(deps: ConfirmDeps, arg?: unknown): Promise<void> {
  const { worker } = deps;
  const { pod, name } = await selectedContainer(worker, arg, vscode.l10n.t('Open Debug Container'));
  const container = await startDebugger(deps, pod, name);
  showShell(worker, pod, container, vscode.l10n.t('{0} (debug)', pod.name));
}
