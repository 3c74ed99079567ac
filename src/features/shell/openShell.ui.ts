import * as vscode from 'vscode';
import { type ErrorData, UserError, withRemedy } from '../../base/errors.ts';
import { visible, visibleLine, withoutLinks } from '../../base/visible.ts';
import { notify } from '../../host/notify.ts';
import { containerPicker } from '../../host/pickContainer.ts';
import { selectedPods } from '../../host/pickers.ts';
import { forEachSelected, rowsOf } from '../../host/selection.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { PodRef } from '../../state/objects/refs.ts';
import { streamEnded } from '../../state/protocol.ts';
import { isMember } from '../../views/rows/rows.ts';
import { NO_SHELL } from './noShell.ts';
import { shellData, shellRequests, type ShellTarget } from './protocol.ts';

let count = 0;

export async function openShell(
  { worker }: { worker: WorkerClient },
  ...args: readonly unknown[]
): Promise<void> {
  const rows = rowsOf(args[0], args[1]);
  const containers = rows.filter((row) => row.type === 'container');
  for (const { pod, name } of containers) await showShell(worker, { pod, container: name });
  if (containers.length > 0 && !rows.some(isMember)) return;
  const pickContainer = containerPicker({ needsRunning: true });
  await forEachSelected(
    await selectedPods(worker, args, vscode.l10n.t('Open Shell')),
    ({ pod }) => pod.ref.name,
    async ({ pod }) => showShell(worker, { pod: pod.ref, container: await pickContainer(pod) }),
  );
}

export async function showShell(
  worker: WorkerClient,
  target: ShellTarget,
  titleOf = (label: string): string => label,
  greeting: readonly string[] = [],
): Promise<void> {
  const podLabel = await worker.request(shellRequests.podLabel, target.pod);
  const title = titleOf(`${podLabel} · ${target.pod.namespace}`);
  const pty = new Shell(worker, target, greeting);
  vscode.window
    .createTerminal({ name: withoutLinks(title), iconPath: new vscode.ThemeIcon('terminal'), pty })
    .show();
}

async function offerDebugContainer(pod: PodRef, name: string, problem: string): Promise<void> {
  const open = vscode.l10n.t('Open Debug Container');
  const message = vscode.l10n.t('{0}: {1} A debug container brings its own tools.', pod.name, problem);
  if ((await notify('warning', message, open)) === open)
    await vscode.commands.executeCommand('kubesets.openDebugContainer', {
      row: { type: 'container', pod, name },
    });
}

class Shell implements vscode.Pseudoterminal {
  readonly #worker: WorkerClient;
  readonly #target: ShellTarget;
  readonly #greeting: readonly string[];
  readonly #id = `shell-${++count}`;
  readonly #write = new vscode.EventEmitter<string>();
  readonly #close = new vscode.EventEmitter<number | void>();
  readonly #subscriptions: { dispose(): void }[] = [];
  #ended = false;
  readonly onDidWrite = this.#write.event;
  readonly onDidClose = this.#close.event;

  constructor(worker: WorkerClient, target: ShellTarget, greeting: readonly string[]) {
    this.#worker = worker;
    this.#target = target;
    this.#greeting = greeting;
  }

  open(size: vscode.TerminalDimensions | undefined): void {
    for (const line of this.#greeting) this.#write.fire(`${visibleLine(line)}\r\n`);
    this.#subscriptions.push(
      this.#worker.on(shellData, async ({ id, text }) => {
        if (id !== this.#id) return;
        this.#write.fire(text);
        // Extension terminals have no flow control. As a substitute, send a no-op command after the text and
        // wait for its response.
        await vscode.commands.executeCommand('noop').then(undefined, () => undefined);
      }),
      this.#worker.on(streamEnded, ({ id, error }) => {
        if (id !== this.#id) return;
        if (error) this.#fail(error);
        else this.#end(vscode.l10n.t('The shell ended.'));
      }),
      this.#worker.onDidDie(() => this.#end(vscode.l10n.t('The connection was lost.'))),
    );
    const { columns = 80, rows = 24 } = size ?? {};
    const request = { ...this.#target, id: this.#id, columns, rows };
    this.#send(this.#worker.request(shellRequests.openShell, request));
  }

  handleInput(text: string): void {
    if (this.#ended) this.#close.fire();
    else this.#send(this.#worker.request(shellRequests.writeShell, { id: this.#id, text }));
  }

  setDimensions({ columns, rows }: vscode.TerminalDimensions): void {
    if (!this.#ended)
      this.#send(this.#worker.request(shellRequests.resizeShell, { id: this.#id, columns, rows }));
  }

  close(): void {
    if (!this.#ended && this.#worker.running) {
      this.#send(this.#worker.request(shellRequests.closeShell, { id: this.#id }));
    }
    this.#ended = true;
    for (const subscription of this.#subscriptions) subscription.dispose();
  }

  #send(request: Promise<unknown>): void {
    request.catch((error: unknown) => {
      if (error instanceof UserError) this.#fail(error.toData());
      else this.#end(String(error));
    });
  }

  #fail(error: ErrorData): void {
    const { pod, container } = this.#target;
    if (!this.#ended && error.reason === NO_SHELL && container !== undefined)
      void offerDebugContainer(pod, container, error.message);
    this.#end(withRemedy(error));
  }

  /** Keeps the terminal open until the user presses a key, so that the output can still be read. */
  #end(text: string): void {
    if (this.#ended) return;
    this.#ended = true;
    const hint = vscode.l10n.t('Press any key to close this terminal.');
    this.#write.fire(`\r\n\x1b[2m${visible(text)}\r\n${hint}\x1b[0m\r\n`);
  }
}
