import { fork, type ChildProcess } from 'node:child_process';
import {
  createMessageConnection,
  IPCMessageReader,
  IPCMessageWriter,
  type MessageConnection,
} from 'vscode-jsonrpc/node';
import type { Held } from './workerThread.ts';
import type { WorkerThread } from '../../src/rpc/thread.ts';

/** Runs the real worker in a separate process that can be suspended like a laptop. */
export class SleepyWorker implements WorkerThread {
  readonly connection: MessageConnection;
  readonly #child: ChildProcess;
  /** The time of the last resume (performance.now()); undefined while suspended. */
  awakeSince: number | undefined = performance.now();

  constructor(script: URL) {
    this.#child = fork(new URL('workerProcess.ts', import.meta.url), [script.href], {
      execArgv: ['--expose-gc', '--disable-warning=ExperimentalWarning'],
    });
    this.connection = createMessageConnection(
      new IPCMessageReader(this.#child),
      new IPCMessageWriter(this.#child),
    );
  }

  onExit(listener: (code: number) => void): void {
    this.#child.once('exit', (code) => listener(code ?? 1));
  }

  terminate(): void {
    this.#child.kill('SIGKILL');
  }

  sleep(): void {
    this.awakeSince = undefined;
    this.#child.kill('SIGSTOP');
  }

  wake(): void {
    this.#child.kill('SIGCONT');
    this.awakeSince = performance.now();
  }

  async shiftClock(ms: number): Promise<void> {
    await this.connection.sendRequest('chaos/shiftClock', ms);
  }

  held(): Promise<Held> {
    return this.connection.sendRequest('chaos/held');
  }
}
