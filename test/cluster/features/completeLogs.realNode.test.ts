import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { type Cluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import type { LogPods, LogRange } from '../../../src/features/logs/logs.ts';
import { logData, logRequests } from '../../../src/features/logs/protocol.ts';
import { streamEnded } from '../../../src/state/protocol.ts';
import { isSetRow } from '../../../src/views/rows/rows.ts';
import { openLog } from '../../support/logs.ts';
import { seeded } from '../../support/random.ts';
import { rounds, seed } from '../../support/seed.ts';
import { TestWorker } from '../../support/worker.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';
import { type NumberedLine, NumberedPods } from './numberedPods.ts';

// Takes the logs of a pod and of its set through random steps, and compares them with kubectl's. Each line
// must be there once, or a notice must stand at its place.

const STEPS = 5;
/** The numbers of lines in a run: a few, more than the tail of a pod among others, and more than any tail. */
const LENGTHS = [3, 3_000, 5_500];
const GAP = /^\[(?:Earlier|Some) lines of (\S+) /;

/** A tab with a log. Like the real one, it never changes its pods or its range. */
interface Tab {
  readonly id: string;
  readonly of: LogPods;
  readonly range: LogRange;
  /** The lines that kubectl has had since the tab was opened, by run. */
  readonly expected: Map<string, readonly NumberedLine[]>;
  /** The runs that had begun when the tab was opened. A tail must not cut any others. */
  readonly existing: ReadonlySet<string>;
  shown: string;
  hasEnded: boolean;
}

/** Returns a log with only the first and last line of each series of consecutive lines. */
function outline(saved: string): string {
  const lines = saved.split('\n');
  const shifted = (line: string, by: number): string =>
    line.replace(/\d+(?=\.$)/, (n) => String(Number(n) + by));
  return lines
    .filter((line, i) => lines[i - 1] !== shifted(line, -1) || lines[i + 1] !== shifted(line, 1))
    .slice(0, 80)
    .join('\n');
}

/** Compares a saved log with kubectl's lines. `onlyPod` is the pod of a log whose lines name none. */
function assertComplete(saved: string, { expected, existing }: Tab, onlyPod: string | undefined): void {
  const latest = new Map<string, number>();
  /** The notice about a gap since the last line of each pod. */
  const gaps = new Map<string, string>();
  // A busy containerd drops the end of the output if a container exits, even in the middle of a line.
  const isFragment = (line: string): boolean => {
    const text = onlyPod ? line : line.slice(line.indexOf(' ') + 1);
    return !text.endsWith('.') && [...latest].some(([run, last]) => `${run} ${last + 1}`.startsWith(text));
  };
  for (const line of saved.split('\n').slice(0, -1)) {
    const [, podWithGap] = GAP.exec(line) ?? [];
    if (podWithGap) gaps.set(podWithGap, line);
    if (/^\[.*\]$/.test(line) || isFragment(line)) continue;
    const [, pod = onlyPod ?? '', run = '', number] =
      /^(?:(\S+) )?(\S+\/\d+) (\d+)\.$/.exec(line) ?? assert.fail(`Not from the container: ${line}`);
    const next = (latest.get(run) ?? (expected.get(run)?.[0]?.number ?? 1) - 1) + 1;
    assert.ok(Number(number) >= next || !latest.has(run), `Repeated or out of order: ${line}`);
    if (Number(number) > next && (expected.has(run) || latest.has(run))) {
      const gap = gaps.get(pod) ?? assert.fail(`No notice for the lines from ${next} before: ${line}`);
      assert.ok(existing.has(run), `A run that began in the open log is cut: ${gap} ${line}`);
    }
    gaps.delete(pod);
    latest.set(run, Number(number));
  }
  // The network doesn't fail here, so no notice can stand for the end of a run.
  for (const [run, lines] of expected) {
    const { pod, number } = lines.at(-1) ?? assert.fail();
    assert.ok((latest.get(run) ?? 0) >= number, `${pod} ${run} ends at ${latest.get(run)}, not ${number}`);
  }
}

function isIn({ since = 0, until = Infinity }: LogRange): (line: NumberedLine) => boolean {
  return ({ at }) => at >= since && at < until;
}

describe('a log is complete, or says what is missing', { skip, concurrency: 10 }, () => {
  let cluster: Cluster;
  let space: Awaited<ReturnType<typeof testNamespace>>;
  let worker: TestWorker;
  let folder: string;
  const tabsById = new Map<string, Tab>();

  before(async () => {
    cluster = await realNodeCluster();
    space = await testNamespace(cluster, 'complete-logs');
    folder = await mkdtemp(join(tmpdir(), 'kubesets-complete-logs-'));
    worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [space.name] });
    worker.client.on(logData, ({ id, text, starts }) => {
      const tab = tabsById.get(id);
      if (tab) tab.shown = (starts ? '' : tab.shown) + text;
    });
    worker.client.on(streamEnded, ({ id }) => {
      const tab = tabsById.get(id);
      if (tab) tab.hasEnded = true;
    });
    await worker.client.show('sets', true);
  });

  after(async () => {
    worker.dispose();
    await rm(folder, { recursive: true });
    await space.remove();
    await cluster.stop();
  });

  /** Returns the first pod of a set, and the set. */
  async function sourcesOf(name: string, pods: NumberedPods): Promise<readonly LogPods[]> {
    const { name: first, uid } = await pods.running(0);
    const { set } = await eventually('the row of the set', async () =>
      (await worker.all('sets')).filter(isSetRow).find((row) => row.set.name === name),
    );
    const pod = { context: set.context, namespace: set.namespace, name: first, uid };
    return [{ pods: [{ pod, containers: [] }] }, { set, containers: [] }];
  }

  async function close(tabs: readonly Tab[]): Promise<void> {
    for (const { id } of tabs) await worker.client.request(logRequests.closeLog, { id });
  }

  /** Returns the steps of a sequence. A change of the pods resolves without waiting for the log. */
  function stepsOf(name: string, pods: NumberedPods, sources: readonly LogPods[], random: () => number) {
    const below = (count: number): number => Math.floor(random() * count);
    const began = Date.now();
    const second = (from: number): number => Math.ceil((from + random() * (Date.now() - from)) / 1000) * 1000;
    /** The tabs that follow new lines. They stay open while other tabs read the past. */
    let live: readonly Tab[] = [];

    /** Adds kubectl's lines to those that the tabs must have. */
    async function expect(tabs: readonly Tab[]): Promise<void> {
      for (let ordinal = 0; ordinal < pods.replicas; ordinal++) {
        const [previous, current] = [await pods.previousLines(ordinal), await pods.lines(ordinal)];
        for (const { of, range, expected } of tabs) {
          for (const all of range.previous ? [previous] : [previous, current]) {
            const lines = all.filter(isIn(range));
            if (lines[0] && ('set' in of || ordinal === 0)) expected.set(lines[0].run, lines);
          }
        }
      }
    }

    async function compare(tabs: readonly Tab[]): Promise<void> {
      for (const tab of tabs) {
        const { range } = tab;
        const path = join(folder, tab.id);
        let saved = '';
        await untilPasses(async () => {
          await worker.client.request(logRequests.saveLog, { id: tab.id, path });
          saved = await readFile(path, 'utf8');
          assertComplete(saved, tab, 'pods' in tab.of ? tab.of.pods[0]?.pod.name : undefined);
          const belowHeading = saved.slice(saved.indexOf('\n') + 1);
          const lines = belowHeading.replace(/^(?:\[Only lines .*\]\n)+/, '');
          assert.equal(
            lines !== belowHeading,
            Boolean(range.previous ?? range.since),
            'The file names its range',
          );
          assert.ok(lines.endsWith(tab.shown) && (tab.shown !== '' || lines === ''), 'The editor differs');
        }, 30_000).catch((error: Error) =>
          assert.fail(`${error.message}\n${tab.id} ${JSON.stringify(range)}\n${outline(saved)}`),
        );
      }
    }

    async function open(range: LogRange): Promise<readonly Tab[]> {
      const existing = new Set<string>();
      const tabs = sources.map((of) => {
        const id = `${name}.${tabsById.size}`;
        const tab: Tab = { id, of, range, expected: new Map(), existing, shown: '', hasEnded: false };
        tabsById.set(id, tab);
        return tab;
      });
      await expect(tabs);
      for (const [i, { id, of, expected }] of tabs.entries()) {
        if (range.since === undefined) for (const run of expected.keys()) existing.add(run);
        await worker.client.request(logRequests.openLog, openLog(of, { id, range, origin: live[i]?.id }));
      }
      await compare(tabs);
      return tabs;
    }

    /** Continues in new tabs, and closes the others. */
    async function follow(range: LogRange): Promise<void> {
      const tabs = await open(range);
      await close(live);
      live = tabs;
    }

    /** Reads a range that ends. */
    async function visit(past: LogRange): Promise<void> {
      const tabs = await open(past);
      await eventually('the logs have ended', () => tabs.every(({ hasEnded }) => hasEnded));
      await close(tabs);
    }

    return {
      crash: () => pods.crash(below(pods.replicas)),
      recreate: () => pods.recreate(below(pods.replicas)),
      scale: () => pods.scale(pods.replicas === 1 ? 2 : 1),
      previous: () => visit({ ...live[0]?.range, previous: true }),
      past: () => {
        const since = second(began - 5_000);
        return visit({ since, until: second(since) + 1_000 });
      },
      since: () => follow({ since: random() < 0.5 ? 0 : second(began - 5_000) - 1_000 }),
      latest: () => follow({}),
      save: () => expect(live).then(() => compare(live)),
      close: () => close(live),
    };
  }

  for (let round = 0; round < rounds(6, 100); round++) {
    test(`sequence ${round} of seed ${seed}`, async (t) => {
      const random = seeded(seed + round);
      const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)] as T;
      const name = `s${round}`;
      const options = { length: LENGTHS[round % LENGTHS.length] ?? 0, failingRun: pick([0, 0, 1, 2]) };
      const changes = ['crash', 'recreate', 'scale'] as const;
      const reads = ['previous', 'past', 'since', 'latest', 'save'] as const;
      const names = Array.from({ length: STEPS }, () => (random() < 0.6 ? pick(changes) : pick(reads)));
      names.push(pick(['previous', 'past']));
      t.diagnostic(`${JSON.stringify(options)} ${names.join(' ')}`);
      const pods = new NumberedPods(cluster, { namespace: space.name, name, ...options });
      await pods.create();
      t.after(() => pods.remove());
      const steps = stepsOf(name, pods, await sourcesOf(name, pods), random);
      t.after(steps.close);
      await steps.latest();
      for (const step of names) {
        // Compare before a tab is closed, and note the lines that it must keep.
        if (step !== 'save' && reads.some((read) => read === step)) await steps.save();
        await steps[step]();
      }
      await steps.save();
    });
  }
});
