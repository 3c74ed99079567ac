import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import type * as vscode from 'vscode';
import { createMessageConnection, type MessageConnection } from 'vscode-jsonrpc/node';

/**
 * The folder of the extension that connects to a {@link Bridge}. It reads the path of the socket from
 * `KUBESETS_BRIDGE`.
 */
export const bridgeExtension = join(import.meta.dirname, 'bridge');

/**
 * Calls VS Code's API in the extension host of a window. Unlike a keystroke, a call doesn't depend on the
 * focus, and reports its end.
 */
export class Bridge {
  readonly #server: Server;
  #connection: MessageConnection | undefined;

  /** Listens on a Unix socket. Only the user may have access to its folder. */
  constructor(path: string) {
    this.#server = createServer((socket) => {
      const connection = createMessageConnection(socket, socket);
      // Rejects the calls in progress.
      connection.onClose(() => connection.dispose());
      connection.listen();
      this.#connection = connection;
    }).listen(path);
  }

  get isConnected(): boolean {
    return this.#connection !== undefined;
  }

  /** Resolves when the next extension host has connected. Rejects after `timeout` ms. */
  async nextConnection(timeout: number): Promise<void> {
    await once(this.#server, 'connection', { signal: AbortSignal.timeout(timeout) });
  }

  /**
   * Runs a function in the extension host. It can't use variables from outside, and its arguments and result
   * must be JSON.
   */
  async run<Args extends readonly unknown[], Result>(
    work: (api: typeof vscode, ...args: Args) => Result | PromiseLike<Result>,
    ...args: Args
  ): Promise<Result> {
    if (!this.#connection) throw new Error("The extension host hasn't connected.");
    const request = { source: String(work), args };
    return (await this.#connection.sendRequest<{ result: Result }>('run', request)).result;
  }

  close(): void {
    this.#server.close();
  }
}
