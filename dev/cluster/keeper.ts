import { spawn, type ChildProcess } from 'node:child_process';
import { openSync, closeSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pidsFile, writeWhole } from './state.ts';
import { signal } from './processes.ts';
import { eventually } from '../lib/waiting.ts';

/** A process to run. If `again` is set, the process is restarted whenever it exits. */
export interface Kept {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly again?: boolean;
  /** Receives each line of the output. The log file then has only the errors. */
  readonly onLine?: (line: string) => void;
}

/** Runs and ends the processes of one cluster. Each has its own log file. */
export class Keeper {
  readonly #dir: string;
  readonly #specs = new Map<string, Kept>();
  readonly #children = new Map<string, ChildProcess>();
  readonly #stopped = new Set<string>();
  #ending = false;

  constructor(dir: string) {
    this.#dir = dir;
  }

  start(kept: Kept): void {
    this.#specs.set(kept.name, kept);
    this.#stopped.delete(kept.name);
    if (this.#ending || this.#children.has(kept.name)) return;
    const log = openSync(this.logFile(kept.name), 'a');
    const child = spawn(kept.command, kept.args, {
      cwd: this.#dir,
      stdio: ['ignore', kept.onLine ? 'pipe' : log, log],
      // Less frequent garbage collection saves processor time at the cost of memory.
      env: { GOGC: '400', ...process.env, ...kept.env },
    });
    closeSync(log);
    if (kept.onLine && child.stdout) createInterface({ input: child.stdout }).on('line', kept.onLine);
    this.#children.set(kept.name, child);
    child.once('error', (error) => console.error(`${kept.name}: ${error.message}`));
    // The last lines can arrive after the exit.
    child.once(kept.onLine ? 'close' : 'exit', (code: number | null, reason: string | null) => {
      if (this.#children.get(kept.name) === child) this.#children.delete(kept.name);
      if (this.#ending) return;
      console.error(`${kept.name} ended: ${reason ?? code}`);
      if (!kept.again || this.#stopped.has(kept.name)) return;
      setTimeout(() => {
        if (!this.#stopped.has(kept.name)) this.start(kept);
      }, 500);
    });
    this.#remember();
  }

  restart(name: string): void {
    const spec = this.#specs.get(name);
    if (!spec) throw new Error(`${name} was never started`);
    this.start(spec);
  }

  /** Kills a process. It isn't restarted automatically. */
  async kill(name: string, signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    this.#stopped.add(name);
    this.#children.get(name)?.kill(signal);
    await eventually(`${name} to end`, () => !this.#children.has(name), 30_000);
  }

  signal(name: string, signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#children.get(name)?.kill(signal);
  }

  runs(name: string): boolean {
    return this.#children.has(name);
  }

  async end(): Promise<void> {
    this.#ending = true;
    for (const child of [...this.#children.values()].reverse()) {
      if (child.pid !== undefined) signal(child.pid, 'SIGKILL');
    }
    await eventually('the processes to end', () => this.#children.size === 0, 10_000);
  }

  logFile(name: string): string {
    return join(this.#dir, 'log', `${name}.log`);
  }

  /** Returns the end of a process's log, for error messages. */
  tail(name: string): string {
    return readFileSync(this.logFile(name), 'utf8').split('\n').slice(-15).join('\n');
  }

  #remember(): void {
    const pids = [process.pid, ...[...this.#children.values()].map((child) => child.pid)];
    writeWhole(pidsFile(this.#dir), JSON.stringify(pids));
  }
}
