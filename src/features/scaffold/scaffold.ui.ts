import * as vscode from 'vscode';
import { completeStep } from '../../host/walkthrough.ts';
import type { MakeCommand } from '../../host/command.ts';

// The supported systems are loaded when a scaffold command first runs.

/** *Scaffold StatefulSet*: asks a few questions, and saves a manifest with tab stops. Works without a cluster and in Restricted Mode. */
export const scaffoldStatefulSet: MakeCommand = (deps) => ({
  id: 'kubesets.scaffoldStatefulSet',
  async run(target) {
    const { runScaffold } = await import('./runScaffold.ui.ts');
    await runScaffold('StatefulSet', vscode.l10n.t('Scaffold StatefulSet'), deps, target);
    completeStep('write');
  },
});

/** *Scaffold DaemonSet*. For network plugins, which have their own installers, shows the installation commands instead. */
export const scaffoldDaemonSet: MakeCommand = (deps) => {
  return {
    id: 'kubesets.scaffoldDaemonSet',
    async run(target) {
      const { runScaffold } = await import('./runScaffold.ui.ts');
      await runScaffold('DaemonSet', vscode.l10n.t('Scaffold DaemonSet'), deps, target);
      completeStep('write');
    },
  };
};
