import { setTimeout as sleep } from 'node:timers/promises';
import { IDLE_MS } from '../../src/kube/http/agents.ts';
import type { SleepyWorker } from './sleepyWorker.ts';
import { within } from './within.ts';

/** The maximum number of idle tunnels per port forward. They stay open for half a minute. */
const spareTunnels = 12;
/** How long to wait for idle connections to close, in ms. They outlast the idle tunnels of port forwards. */
const patience = IDLE_MS + 10_000;
/**
 * The number of bytes by which the heap may grow over many rounds. Changed objects and compiled code need
 * some memory.
 */
const growth = 10e6;

type Counts = Readonly<Record<string, number>>;

/** Tracks the worker's heap size and open resources, such as sockets, streams and timers. */
export class Resources {
  readonly #sleepy: SleepyWorker;
  #first: { readonly open: Counts; readonly heap: number } | undefined;

  constructor(sleepy: SleepyWorker) {
    this.#sleepy = sleepy;
  }

  /** Records the current resources as the baseline. */
  async begin(): Promise<void> {
    // The timer of the port forward's first idle tunnel would hide a leaked one.
    await sleep(32_000);
    this.#first = await this.#now();
  }

  /** Describes the resources that a round leaked. Returns undefined if there are none. */
  check(): Promise<string | undefined> {
    return within(patience, () => this.#more(spareTunnels));
  }

  /** Describes any leak of resources or memory. The cluster must have the same objects as at the baseline. */
  async end(): Promise<string | undefined> {
    const open = await within(patience, () => this.#more(0));
    const grown = (await this.#now()).heap - (this.#first?.heap ?? 0);
    return open ?? (grown > growth ? `the heap has grown by ${Math.round(grown / 1e6)} MB` : undefined);
  }

  async #now(): Promise<{ open: Counts; heap: number }> {
    const { resources, heap } = await this.#sleepy.held();
    return { open: resources, heap };
  }

  async #more(spare: number): Promise<string | undefined> {
    const { open } = await this.#now();
    const first = this.#first?.open ?? {};
    const more = Object.entries(open).filter(([name, count]) => count > (first[name] ?? 0) + spare);
    return more.map(([name, n]) => `${n} ${name}, at first ${first[name] ?? 0}`).join('; ') || undefined;
  }
}
