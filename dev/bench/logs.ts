import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ensureBinaries } from '../cluster/binaries.ts';
import { startCluster, type Cluster } from '../cluster/cluster.ts';
import { type JourneyWindow, openWindow } from '../../test/e2e/window.ts';
import { loggingPods, openLog } from '../../test/support/logs.ts';
import { TestWorker } from '../../test/support/worker.ts';
import { percentile, round } from './statistics.ts';
import type { BenchResult } from './types.ts';
import { eventually } from '../lib/waiting.ts';
import { logRequests, logData } from '../../src/features/logs/protocol.ts';

const PODS = 50;
/** The number of lines in each pod's log before it is opened. */
const EARLIER = 10_000;
/** The number of times that each tool reads these lines. */
const ROUNDS = 3;
/** The number of new lines that are written one by one. */
const SINGLE = 20;
const SECONDS = 10;
/** The number of lines that each pod writes per second. */
const RATE = 200;
/**
 * The busy logs that a window shows: the number of pods that write, their total lines per second, and the
 * budget (ms) for the median delay. A tab has 5,000 lines, unless a filter for the new lines makes it short.
 */
const BUSY = [
  { pods: 1, rate: 90, budget: 1_000 },
  { pods: PODS, rate: 90, budget: 1_000 },
  { pods: PODS, rate: 1_000, budget: 1_000 },
  { pods: PODS, rate: PODS * RATE },
  { pods: PODS, rate: 90, budget: 200, filter: 'short' },
];
/** A frame that takes this long (ms) has missed its turn at 60 Hz. */
const LATE_FRAME = 25;
const PEER = 'kubectl logs';

interface Reader extends AsyncDisposable {
  /**
   * Waits until this many lines have arrived and the latest one contains `last`. Resolves with the time of
   * arrival.
   */
  received(lines: number, last: string): Promise<number>;
  /** The time between writing and receiving each new line, in ms. */
  readonly delays: readonly number[];
}

/**
 * Measures how fast the logs of 50 pods are read, and how soon new lines arrive when the pods write 10,000
 * lines per second. `kubectl logs --prefix` reads the same logs, but doesn't merge them by time. Then
 * measures busy logs in a real window.
 */
export async function run(): Promise<BenchResult[]> {
  const cluster = await startCluster({ nodes: 4 });
  const folder = await mkdtemp(join(tmpdir(), 'kubesets-bench-logs-'));
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
  try {
    await cluster.must(['create', 'namespace', 'bench']);
    const pods = await loggingPods(cluster, 'bench', folder, PODS);
    const earlier = Array.from({ length: EARLIER }, (_, i) => `line ${i} ${'.'.repeat(80)}`);
    for (let i = 0; i < PODS; i++) await pods.write(i, ...earlier);
    let lastLine = 'the last of the earlier lines';
    for (let i = 0; i < PODS; i++) await pods.write(i, lastLine);
    let lines = PODS * (EARLIER + 1);
    await cluster.must(['-n', 'bench', 'rollout', 'status', 'sts/web', '--timeout=60s']);
    const { kubectl } = await ensureBinaries(() => undefined);
    const readers = { ours: () => readOurs(worker, folder), peer: () => readWithKubectl(kubectl, cluster) };
    const results = {
      ours: { speeds: [] as number[], single: [] as readonly number[], many: [] as readonly number[] },
      peer: { speeds: [] as number[], single: [] as readonly number[], many: [] as readonly number[] },
    };
    for (let round = 1; round <= ROUNDS; round++) {
      for (const who of ['ours', 'peer'] as const) {
        const started = performance.now();
        await using reader = await readers[who]();
        const ended = await reader.received(lines, lastLine);
        results[who].speeds.push(lines / ((ended - started) / 1_000));
        if (round < ROUNDS) continue;
        const caughtUp = reader.delays.length;
        for (let i = 0; i < SINGLE; i++) {
          await pods.write(i, `at ${Date.now()} `);
          await sleep(700);
        }
        const single = reader.delays.length;
        await write(pods);
        lastLine = `the last line for ${who}`;
        await pods.write(0, lastLine);
        lines += SINGLE + PODS * SECONDS * RATE + 1;
        await reader.received(lines, lastLine);
        results[who].single = reader.delays.slice(caughtUp, single);
        results[who].many = reader.delays.slice(single);
      }
    }
    const { ours, peer } = results;
    const compare = (name: string, unit: string, a: number, b: number, note: string): BenchResult => ({
      name: `logs: ${name}`,
      unit,
      ours: round(a),
      peer: round(b),
      peerName: PEER,
      ratio: round(a / b),
      note,
    });
    return [
      compare(
        'reading 50 pods',
        'lines/s',
        percentile(ours.speeds, 0.5),
        percentile(peer.speeds, 0.5),
        `${EARLIER} lines of each pod; median of ${ROUNDS} rounds in turn`,
      ),
      compare(
        'a new line, p50',
        'ms',
        percentile(ours.single, 0.5),
        percentile(peer.single, 0.5),
        'in a quiet log',
      ),
      ...[0.5, 0.99].map((share) =>
        compare(
          `one of many new lines, p${share * 100}`,
          'ms',
          percentile(ours.many, share),
          percentile(peer.many, share),
          `${PODS * RATE} lines per second; ours are merged by time and measured before the editor`,
        ),
      ),
      ...(await inWindow(cluster, pods)),
    ];
  } finally {
    worker.dispose();
    await cluster.stop();
    await rm(folder, { recursive: true });
  }
}

type Pods = Awaited<ReturnType<typeof loggingPods>>;

/** Measures in a real window how soon the lines of a busy log are in the editor, and how it draws them. */
async function inWindow(cluster: Cluster, pods: Pods): Promise<BenchResult[]> {
  const window = await openWindow({ name: 'bench-logs', env: { KUBECONFIG: cluster.kubeconfig } });
  try {
    await window.openView('Kube Sets');
    await window.menu('web', 'Show Pod Logs');
    await window.page.locator('.tabs-container .tab.active', { hasText: 'web.pods.log' }).waitFor();
    await pods.write(0, 'the window is open');
    await eventually(
      'the latest line',
      async () => (await window.editorText()).includes('window is open'),
      60_000,
    );
    await sleep(5_000);
    const lateFrames = (name: string, times: readonly number[]): BenchResult => ({
      name: `logs: late frames, ${name}`,
      unit: '%',
      ours: round((100 * times.filter((ms) => ms > LATE_FRAME).length) / times.length),
      note: `of ${times.length} frames in ${SECONDS} s; p95 ${round(percentile(times, 0.95))} ms, longest ${round(Math.max(...times))} ms`,
    });
    const results = [lateFrames('no new lines', await frameTimes(window))];
    for (const busy of BUSY) {
      const name = `${busy.rate} lines/s of ${busy.pods} of ${PODS} pods${busy.filter ? ', short log' : ''}`;
      if (busy.filter) {
        await window.palette('Filter Log');
        await window.type(busy.filter);
        await eventually('the filter', async () => (await window.editorText()).includes('[Filter:'), 60_000);
      }
      const [delays, times] = await Promise.all([
        delaysInEditor(window),
        frameTimes(window),
        writeEvenly(pods, busy),
      ]);
      results.push(
        {
          name: `logs: a new line in the editor, p50, ${name}`,
          unit: 'ms',
          ours: round(percentile(delays, 0.5)),
          note: `until VS Code has changed the document; p99 ${round(percentile(delays, 0.99))} ms of ${delays.length} lines; budget ${busy.budget ?? 'none'}`,
        },
        lateFrames(name, times),
      );
    }
    await window.screenshot('log');
    return results;
  } finally {
    await window.close();
  }
}

/** Returns the time from writing each new line until it is in the document, in ms. */
function delaysInEditor({ bridge }: JourneyWindow): Promise<readonly number[]> {
  return bridge.run(
    async ({ workspace }, ms) => {
      const delays: number[] = [];
      let latest = Date.now();
      const subscription = workspace.onDidChangeTextDocument(({ document }) => {
        if (document.uri.scheme !== 'kubesets-log') return;
        const [now, known] = [Date.now(), latest];
        for (let line = document.lineCount - 2; line >= 0; line--) {
          const at = Number(/ at (\d{13}) /.exec(document.lineAt(line).text)?.[1] ?? 0);
          if (at <= known) break;
          latest = Math.max(latest, at);
          delays.push(now - at);
        }
      });
      await new Promise((resolve) => setTimeout(resolve, ms));
      subscription.dispose();
      return delays;
    },
    (SECONDS + 2) * 1_000,
  );
}

/** Returns the times between frames. */
function frameTimes({ page }: JourneyWindow): Promise<readonly number[]> {
  return page.evaluate<number[]>(`new Promise((resolve) => {
    const times = [];
    const end = performance.now() + ${SECONDS * 1_000};
    let last = performance.now();
    const next = (now) => {
      times.push(now - last);
      last = now;
      if (now < end) requestAnimationFrame(next);
      else resolve(times);
    };
    requestAnimationFrame(next);
  })`);
}

/** Lets the pods write in turn, 90 times per second. */
async function writeEvenly(pods: Pods, busy: (typeof BUSY)[number]): Promise<void> {
  const turnsPerSecond = 90;
  const started = performance.now();
  for (let turn = 1, written = 0; turn <= SECONDS * turnsPerSecond; turn++) {
    const length = Math.round((turn * busy.rate) / turnsPerSecond) - written;
    written += length;
    const text = `at ${Date.now()} ${(busy.filter ?? '').padEnd(80, '.')}`;
    await pods.write(turn % busy.pods, ...Array<string>(length).fill(text));
    await sleep(Math.max(0, started + (turn * 1_000) / turnsPerSecond - performance.now()));
  }
}

async function write(pods: Pods): Promise<void> {
  const started = performance.now();
  const rounds = SECONDS * 4;
  for (let i = 1; i <= rounds; i++) {
    const lines = Array.from({ length: RATE / 4 }, () => `at ${Date.now()} ${'.'.repeat(80)}`);
    await Promise.all(Array.from({ length: PODS }, (_, pod) => pods.write(pod, ...lines)));
    await sleep(Math.max(0, started + i * 250 - performance.now()));
  }
}

function timesOf(text: string): readonly number[] {
  return [...text.matchAll(/ at (\d{13}) /g)].map(([, at]) => Number(at));
}

async function readOurs(worker: TestWorker, folder: string): Promise<Reader> {
  await worker.client.show('sets', true);
  const set = await eventually('the set has a row', async () => {
    const row = (await worker.all('sets')).find(({ type }) => type === 'statefulset');
    return row && 'set' in row ? row.set : undefined;
  });
  const delays: number[] = [];
  const lastLines: string[] = [];
  worker.client.on(logData, ({ text }) => {
    lastLines.push(...(text.match(/the last .*/g) ?? []));
    delays.push(...timesOf(text).map((at) => Date.now() - at));
  });
  await worker.client.request(logRequests.openLog, openLog({ set, containers: [] }, { range: { since: 0 } }));
  return {
    delays,
    async received(lines, last) {
      // The editor gets only the latest lines, so count the lines of the saved log.
      await eventually(last, () => lastLines.includes(last), 60_000);
      const path = join(folder, 'saved.log');
      return eventually(`${lines} lines`, async () => {
        const now = performance.now();
        await worker.client.request(logRequests.saveLog, { id: 'log', path });
        return (await readFile(path, 'utf8')).split('\n').length > lines && now;
      });
    },
    [Symbol.asyncDispose]: () => worker.client.request(logRequests.closeLog, { id: 'log' }),
  };
}

async function readWithKubectl(kubectl: string, { kubeconfig }: Cluster): Promise<Reader> {
  const selection = ['--selector=app=web', '--tail=-1', `--max-log-requests=${PODS}`];
  const child = spawn(
    kubectl,
    ['--kubeconfig', kubeconfig, '-n', 'bench', 'logs', '--follow', '--prefix', '--timestamps', ...selection],
    { stdio: ['ignore', 'pipe', 'inherit'] },
  );
  const reader = { lines: 0, delays: [] as number[] };
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    reader.lines += text.split('\n').length - 1;
    reader.delays.push(...timesOf(text).map((at) => Date.now() - at));
  });
  await once(child, 'spawn');
  return {
    delays: reader.delays,
    async received(lines) {
      await eventually(`${lines} lines`, () => reader.lines >= lines, 60_000);
      return performance.now();
    },
    async [Symbol.asyncDispose]() {
      child.kill();
      await once(child, 'exit');
    },
  };
}
