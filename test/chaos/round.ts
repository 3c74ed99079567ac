import { setTimeout as sleep } from 'node:timers/promises';
import { viewRequests } from '../../src/views/protocol.ts';
import { checks } from './checks.ts';
import { Draw } from './draw.ts';
import { drawFault, runFault } from './faults.ts';
import { Transfer } from './transfers.ts';
import { limit, lostConnectionLimit, within } from './within.ts';
import { runWithRetries, namespaces, type Workload } from './workload.ts';
import type { World } from './world.ts';
import { lookups, stateRequests } from '../../src/state/protocol.ts';

/** A step and its start time, in ms from the start of the round. */
interface Event {
  readonly at: number;
  readonly what: string;
  run(world: World): Promise<unknown>;
}

/**
 * Returns the random steps of a round. They depend on the seed and on the objects that earlier rounds
 * created.
 */
export function drawRound(seed: number, workload: Workload): readonly Event[] {
  const draw = new Draw(seed);
  const steps = Array.from({ length: draw.int(1, 5) }, () => workload.draw(draw));
  const work: Event = {
    at: draw.int(0, 2000),
    what: steps.map(({ what }) => what).join(', '),
    async run({ api }) {
      // Run the steps one after the other, because each one depends on the previous ones.
      for (const step of steps) await runWithRetries(api, step);
    },
  };
  const faults = Array.from({ length: draw.int(1, 3) }, (): Event => {
    const fault = drawFault(draw);
    const what = `${fault.what} for ${(fault.ms / 1000).toFixed(1)} s`;
    return { at: draw.int(0, 1500), what, run: (world) => runFault(fault, world) };
  });
  return [...faults, work].sort((a, b) => a.at - b.at);
}

export interface Verdict {
  /** Failures during the round, and problems that remain after it. */
  readonly wrong: readonly string[];
  /** The time that each check took to succeed, in ms. */
  readonly took: Readonly<Record<string, number>>;
}

/** Runs a round while the worker is in use, and then checks that everything has recovered. */
export async function runRound(world: World, events: readonly Event[]): Promise<Verdict> {
  const wrong = new Set<string>();
  const use = new Use(world, wrong);
  await Promise.all(
    events.map(async (event) => {
      await sleep(event.at);
      await event.run(world);
    }),
  );
  const took: Record<string, number> = {};
  const run = async (name: string, check: () => Promise<string | undefined>): Promise<void> => {
    const began = performance.now();
    const text = await check().catch((error: unknown) => String(error));
    took[name] = performance.now() - began;
    if (text !== undefined) wrong.add(`${name}: ${text}`);
  };
  await Promise.all([
    ...Object.entries(checks).map(([name, check]) => run(name, () => check(world))),
    run('use', () => use.end()),
  ]);
  // Must be last, because the checks themselves open connections.
  await run('resources', () => world.resources.check());
  return { wrong: [...wrong], took };
}

/** Simulates the user and their programs during a round, and checks conditions that must always hold. */
class Use {
  readonly #world: World;
  readonly #wrong: Set<string>;
  readonly #transfers: Transfer[] = [];
  readonly #asked = new Set<string>();
  readonly #timers: NodeJS.Timeout[];

  constructor(world: World, wrong: Set<string>) {
    this.#world = world;
    this.#wrong = wrong;
    this.#timers = [
      setInterval(() => this.#look(), 200),
      setInterval(() => this.#transfer(), 400),
      setInterval(() => this.#ask(), 300),
    ];
    this.#transfer();
  }

  /** Stops, and waits for pending requests. */
  async end(): Promise<string | undefined> {
    const [, ...others] = this.#timers;
    for (const timer of others) clearInterval(timer);
    const hanging = await within(lostConnectionLimit, () => {
      const open = [...this.#asked, ...this.#transfers.filter((t) => !t.over).map(({ what }) => what)];
      return open.length === 0 ? undefined : `hangs: ${open.join(', ')}`;
    });
    for (const timer of this.#timers) clearInterval(timer);
    const faults = this.#transfers.flatMap(({ what, fault }) => (fault ? [`transfer ${what} ${fault}`] : []));
    for (const transfer of this.#transfers) transfer.close();
    return [...faults, ...(hanging === undefined ? [] : [hanging])].join('; ') || undefined;
  }

  /** Checks that the worker reports `live` only if it has received data in the last 20 s. */
  #look(): void {
    const { worker, sleepy, network } = this.#world;
    if (worker.state?.watch.type !== 'live' || sleepy.awakeSince === undefined) return;
    const silence = performance.now() - Math.max(network.receivedAt, sleepy.awakeSince);
    if (silence > 21_500) this.#wrong.add('live, but no data was received for more than 20 s');
  }

  #transfer(): void {
    if (this.#transfers.length >= 8) return;
    const n = this.#transfers.length;
    this.#transfers.push(
      new Transfer(this.#world.forward, n % 3 === 2 ? 'up' : 'down', 10 ** (3 + (n % 4)), 500 * n),
    );
  }

  #ask(): void {
    const { client } = this.#world.worker;
    const [namespace] = namespaces;
    const all = {
      sets: () => client.request(stateRequests.sets),
      namespaces: () => client.request(stateRequests.namespaces),
      services: () => client.request(lookups.names, { apiVersion: 'v1', kind: 'Service', namespace }),
      members: () => client.request(viewRequests.members, { kind: 'StatefulSet', namespace, name: 'db' }),
    };
    for (const [name, ask] of Object.entries(all)) {
      if (this.#asked.has(name)) continue;
      this.#asked.add(name);
      const began = performance.now();
      void ask()
        .catch(() => undefined) // An error also counts as a response.
        .finally(() => {
          this.#asked.delete(name);
          const awake = performance.now() - Math.max(began, this.#world.sleepy.awakeSince ?? Infinity);
          if (awake > limit + 1000) this.#wrong.add(`the request ${name} took ${Math.round(awake)} ms`);
        });
    }
  }
}
