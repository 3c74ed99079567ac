import * as vscode from 'vscode';
import { DisposableStore } from '../../base/disposable.ts';
import type { ErrorData } from '../../base/errors.ts';
import { sentence } from '../../base/text.ts';
import { withoutIcons } from '../../base/visible.ts';
import type { CommandId } from '../../host/contributions.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { connectionChanged, type ConnectionState } from '../../state/protocol.ts';
import { connectionNote } from './connectionText.ts';

/** Shows the context, its namespaces and its connection in the status bar while a session is running. */
export class StatusItem extends DisposableStore {
  readonly #item: vscode.StatusBarItem;

  constructor(worker: Pick<WorkerClient, 'on' | 'onDidDie'>) {
    super();
    this.#item = this.add(
      vscode.window.createStatusBarItem('kubesets.context', vscode.StatusBarAlignment.Left),
    );
    this.add(worker.on(connectionChanged, (state) => this.#update(state)));
    this.add(worker.onDidDie(() => this.#item.hide()));
  }

  #update(state: ConnectionState): void {
    const { context, watch, isProtected, isOutdated, error } = state;
    if (context === undefined || error || watch.type === 'idle') {
      this.#item.hide();
      return;
    }
    const namespaces = namespacesText(state);
    const location = (name: string): string => withoutIcons([name, namespaces].filter(Boolean).join(' · '));
    const notes = notesOf(state);
    this.#item.text = [
      iconOf(state),
      location(state.contextLabel ?? context),
      ...notes.map((note) => `(${note})`),
    ].join(' ');
    const command: CommandId = isOutdated ? 'kubesets.refresh' : 'kubesets.selectContext';
    this.#item.command = command;
    const hint = isOutdated
      ? vscode.l10n.t('The kubeconfig has changed. Refresh to use it.')
      : vscode.l10n.t('Kube Sets: Select Context');
    const failure = failureOf(state);
    const lines = [vscode.l10n.t('Context {0}', context), failure && sentence(failure.message), hint];
    this.#item.tooltip = lines
      .filter((line) => line !== undefined)
      .map(withoutIcons)
      .join('\n');
    this.#item.accessibilityInformation = {
      label: [vscode.l10n.t('Kubernetes context {0}', location(context)), ...notes].join(', '),
      role: 'button',
    };
    this.#item.backgroundColor = isProtected
      ? new vscode.ThemeColor('statusBarItem.warningBackground')
      : undefined;
    this.#item.show();
  }
}

function notesOf(state: ConnectionState): readonly string[] {
  return [
    connectionNote(state),
    state.isOutdated && vscode.l10n.t('kubeconfig changed'),
    state.isProtected && vscode.l10n.t('protected'),
    state.readOnly && vscode.l10n.t('read-only'),
  ].filter((note) => typeof note === 'string');
}

function failureOf({ watch }: ConnectionState): ErrorData | undefined {
  if (watch.type === 'retrying') return watch.why;
  if (watch.type === 'denied') return watch.what;
  return watch.type === 'live' ? watch.polled : undefined;
}

function iconOf({ watch, isOutdated, readOnly }: ConnectionState): string {
  // A click then refreshes, which may also restore the connection.
  if (isOutdated) return '$(refresh)';
  if (watch.type === 'retrying') return '$(debug-disconnect)';
  if (watch.type === 'denied') return '$(circle-slash)';
  if (watch.type === 'connecting') return '$(sync~spin)';
  if (readOnly) return '$(lock)';
  return '$(server-environment)';
}

/** Names what the views show. Manifests without a namespace go to the default one. */
function namespacesText({ namespace = 'default', namespaces }: ConnectionState): string {
  if (namespaces) return namespaces.join(', ');
  return namespace === 'default'
    ? vscode.l10n.t('all namespaces')
    : vscode.l10n.t('all namespaces (default: {0})', namespace);
}
