import * as vscode from 'vscode';
import { completeStep } from '../../host/walkthrough.ts';
import { runScaffold, type ScaffoldDeps } from './runScaffold.ui.ts';

/** *Scaffold StatefulSet*: asks a few questions, and saves a manifest with tab stops. Works without a cluster and in Restricted Mode. */
export async function scaffoldStatefulSet(deps: ScaffoldDeps, target?: unknown): Promise<void> {
  await runScaffold('StatefulSet', vscode.l10n.t('Scaffold StatefulSet'), deps, target);
  completeStep('write');
}

/** *Scaffold DaemonSet*. For network plugins, which have their own installers, shows the installation commands instead. */
export async function scaffoldDaemonSet(deps: ScaffoldDeps, target?: unknown): Promise<void> {
  await runScaffold('DaemonSet', vscode.l10n.t('Scaffold DaemonSet'), deps, target);
  completeStep('write');
}
