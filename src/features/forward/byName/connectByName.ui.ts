import * as vscode from 'vscode';
import { ifForbidden } from '../../../base/errors.ts';
import { visible, withoutLinks } from '../../../base/visible.ts';
import type { Choices } from '../../../host/choices.ts';
import type { CommandId } from '../../../host/contributions.ts';
import { notify } from '../../../host/notify.ts';
import { pickMany } from '../../../host/quickInput.ts';
import { rowsOf } from '../../../host/selection.ts';
import type { WorkerClient } from '../../../host/workerClient.ts';
import { type ClusterRef, clusterRef, shortName } from '../../../state/objects/refs.ts';
import { selectedNamespaces, stateRequests } from '../../../state/protocol.ts';
import { isSetRow, type NamesRow, type Row } from '../../../views/rows/rows.ts';
import type { Views } from '../../tree/views.ui.ts';
import type { ForwardClient } from '../forwardClient.ts';
import { nameRequests } from './protocol.ts';

interface Deps {
  readonly worker: WorkerClient;
  readonly forwards: ForwardClient;
  readonly choices: Choices;
  readonly views: Pick<Views, 'reveal'>;
}

/** *Connect by Name* starts a proxy that reaches Services and pods by their cluster DNS names. */
export async function connectByName(deps: Deps, clicked?: unknown, selected?: unknown): Promise<NamesRow> {
  const row = await start(deps, rowsOf(clicked, selected));
  void explain(row);
  return row;
}

/** Nothing uses the proxy by itself, so say how to use it. */
async function explain(row: NamesRow): Promise<void> {
  const commands = new Map<string, CommandId>([
    [vscode.l10n.t('Open Terminal'), 'kubesets.openNamesTerminal'],
    [vscode.l10n.t('Copy Connection String'), 'kubesets.copyForwardConnection'],
  ]);
  const message = vscode.l10n.t(
    'Names such as my-service.{0} now work in programs that use the SOCKS5 proxy on localhost:{1}. Open a terminal that is set up for it, or copy a connection string for MongoDB.',
    row.namespaces[0] ?? '',
    row.localPort,
  );
  const command = commands.get((await notify('information', message, ...commands.keys())) ?? '');
  if (command) await vscode.commands.executeCommand(command, { row });
}

/**
 * *Open Terminal with Cluster Names* opens a terminal in which programs use the proxy. Starts the proxy if
 * necessary.
 */
export async function openNamesTerminal(deps: Deps, clicked?: unknown, selected?: unknown): Promise<void> {
  const { worker } = deps;
  const row = rowsOf(clicked, selected).find((candidate) => candidate.type === 'names');
  if (!row) return;
  const { username, password } = await worker.request(nameRequests.credentials, { id: row.id });
  const at = `${username}:${password}@127.0.0.1:${row.localPort}`;
  const namespaces = row.namespaces.map(visible).join(', ');
  const terminal = vscode.window.createTerminal({
    name: withoutLinks(`${namespaces} (${shortName(row)})`),
    iconPath: new vscode.ThemeIcon('globe'),
    env: environment(at, new URL(row.server).hostname),
    message: vscode.l10n.t(
      'In this terminal, programs that use ALL_PROXY, such as curl, can reach Services and pods in {0} (context {1}) by name. The proxy rejects all other hosts.',
      namespaces,
      visible(row.context),
    ),
    // A restored terminal would have an outdated password.
    isTransient: true,
  });
  terminal.show();
}

/**
 * Returns the proxy variables in upper and lower case, because some programs read only one of the two.
 * Replaces the user's NO_PROXY, which often exempts cluster names from proxies.
 */
function environment(at: string, apiServer: string): Record<string, string | null> {
  const variables = {
    ALL_PROXY: `socks5h://${at}`,
    // Unset the user's HTTP proxies, which take precedence over ALL_PROXY.
    HTTPS_PROXY: null,
    HTTP_PROXY: null,
    NO_PROXY: ['localhost', '127.0.0.1', '::1', apiServer].join(','),
  };
  const lowercase = Object.entries(variables).map(([name, value]) => [name.toLowerCase(), value] as const);
  return { ...variables, ...Object.fromEntries(lowercase) };
}

async function start({ worker, forwards, choices, views }: Deps, rows: readonly Row[]): Promise<NamesRow> {
  const where = await worker.request(stateRequests.where);
  const selected = rows.flatMap(locationOf);
  const namespaces =
    selected.length > 0
      ? [...new Set(selected.map(({ namespace }) => namespace))]
      : await chooseNamespaces(worker, selectedNamespaces(choices, where.context) ?? [where.namespace]);
  const [only, ...others] = namespaces;
  const row = await forwards.connectByName({
    ...clusterRef(selected[0]?.target ?? where),
    namespaces,
    namespace: only !== undefined && others.length === 0 ? only : where.namespace,
  });
  await vscode.commands.executeCommand('kubesets.forwards.focus', { preserveFocus: true });
  await views.reveal('forwards', [row.key]);
  // Only the rows of the view have short names.
  return row.context === where.context ? { ...row, contextLabel: where.contextLabel } : row;
}

function locationOf(row: Row): readonly { readonly namespace: string; readonly target: ClusterRef }[] {
  if (row.type === 'namespace') return [{ namespace: row.name, target: { context: row.context } }];
  if (isSetRow(row)) return [{ namespace: row.set.namespace, target: row.set }];
  return [];
}

/** Asks for namespaces. If the user isn't allowed to list them, returns `current`. */
async function chooseNamespaces(
  worker: WorkerClient,
  current: readonly string[],
): Promise<readonly string[]> {
  const names = await worker.request(stateRequests.namespaces).catch(ifForbidden(current));
  if (names.length < 2) return names;
  const chosen = await pickMany(
    names.map((label) => ({ label, picked: current.includes(label) })),
    {
      title: vscode.l10n.t('Connect by Name'),
      placeHolder: vscode.l10n.t('Select the namespaces to connect to'),
    },
  );
  return chosen.map(({ label }) => label);
}
