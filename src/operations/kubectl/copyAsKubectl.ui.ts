import * as vscode from 'vscode';
import { shortListText } from '../../base/listText.ts';
import { showStatus } from '../../host/notify.ts';
import { setPath, selectedSet } from '../../host/pickers.ts';
import { pick } from '../../host/quickInput.ts';
import { rowsOf } from '../../host/selection.ts';
import type { Settings } from '../../host/settings.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { PortFacts } from '../../state/objects/objects.ts';
import type { SetRef, ClusterRef } from '../../state/objects/refs.ts';
import type { Row } from '../../views/rows/rows.ts';
import { kubectlText } from './kubectl.ui.ts';

/** The details of a pod or set that are needed to build kubectl commands. */
interface KubectlObject {
  readonly target: ClusterRef;
  readonly namespace: string;
  /** The object as a kubectl argument, for example `pod/web-0`. */
  readonly path: string;
  /** The container to use for logs and shells, if the pod has more than one. */
  readonly container?: string;
  readonly ports: readonly PortFacts[];
}

export async function copyAsKubectl(
  { worker, settings }: { worker: WorkerClient; settings: Settings },
  clicked?: unknown,
  selected?: unknown,
): Promise<void> {
  const title = vscode.l10n.t('Copy as kubectl');
  const rows = rowsOf(clicked, selected).flatMap((row) => objectOf(row) ?? []);
  const objects = rows.length > 0 ? rows : [setObject(await selectedSet(worker, clicked, title), [])];
  const choices = kubectlChoices(objects).map(({ label, commands }) => {
    const lines = objects.map(({ target }, i) => kubectlText([commands[i] ?? []], target, settings.cluster));
    return { label, description: shortListText(objects.map(({ path }) => path)), text: lines.join('\n') };
  });
  const { text } = await pick(choices, { title, placeHolder: vscode.l10n.t('Select a command') });
  await vscode.env.clipboard.writeText(text);
  showStatus(vscode.l10n.t('Copied to the clipboard.'));
}

/** Returns the commands to choose from. Each choice has one command per object. */
function kubectlChoices(
  objects: readonly KubectlObject[],
): readonly { readonly label: string; readonly commands: readonly (readonly string[])[] }[] {
  const choice = (label: string, argsOf: (object: KubectlObject) => readonly string[]) => ({
    label: `kubectl ${label}`,
    commands: objects.map((object) => ['-n', object.namespace, label, ...argsOf(object)]),
  });
  const inContainer = ({ container }: KubectlObject): readonly string[] =>
    container === undefined ? [] : ['-c', container];
  const hasPorts = objects.every(({ ports }) => ports.some(isTcp));
  return [
    choice('get', ({ path }) => [path, '-o', 'wide']),
    choice('describe', ({ path }) => [path]),
    choice('logs', (object) => [object.path, ...inContainer(object), '--tail=100', '-f']),
    choice('exec', (object) => ['-it', object.path, ...inContainer(object), '--', 'sh']),
    ...(hasPorts
      ? [
          choice('port-forward', ({ path, ports }) => [
            path,
            ...ports.filter(isTcp).map(({ port }) => String(port)),
          ]),
        ]
      : []),
    choice('delete', ({ path }) => [path]),
  ];
}

function isTcp({ protocol }: PortFacts): boolean {
  return protocol === 'TCP';
}

function objectOf(row: Row): KubectlObject | undefined {
  switch (row.type) {
    case 'statefulset':
    case 'daemonset':
      return setObject(row.set, row.ports);
    case 'ordinal':
    case 'nodeMember':
    case 'nodePod': {
      if (!row.pod) return undefined;
      const { ref, containers, ports } = row.pod;
      const [container, ...others] = containers;
      return {
        target: ref,
        namespace: ref.namespace,
        path: `pod/${ref.name}`,
        ...(container !== undefined && others.length > 0 ? { container } : {}),
        ports,
      };
    }
    default:
      return undefined;
  }
}

function setObject(set: SetRef, ports: readonly PortFacts[]): KubectlObject {
  return { target: set, namespace: set.namespace, path: setPath(set), ports };
}
