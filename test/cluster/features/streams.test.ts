import assert from 'node:assert/strict';
import { appendFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LogRange } from '../../../src/features/logs/logs.ts';
import { logRequests, logData } from '../../../src/features/logs/protocol.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { held, released } from '../../../dev/cluster/kwok.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { openLog } from '../../support/logs.ts';
import { TestWorker } from '../../support/worker.ts';
import { shellRequests, shellData } from '../../../src/features/shell/protocol.ts';
import { streamEnded } from '../../../src/state/protocol.ts';
import { rounds } from '../../support/seed.ts';
import { untilReady } from '../controllers.ts';

// Tests logs and shells through the real worker thread. The measured memory includes both threads.
const cluster = await sharedCluster();
const folder = await mkdtemp(join(tmpdir(), 'kube-sets-streams-'));
after(async () => {
  await rm(folder, { recursive: true });
  await cluster.stop();
});

/** Creates a StatefulSet `web` with one pod, whose log is a local file. */
async function openPod(annotations: Record<string, string> = {}) {
  const namespace = await testNamespace(cluster, 'streams');
  const file = join(folder, `${namespace.name}.log`);
  await writeFile(file, '');
  await cluster.mapLogs({ namespace: namespace.name, name: 'web-0', file });
  const set = workload('StatefulSet', 'web', {
    spec: { serviceName: 'web' },
    podAnnotations: annotations,
    podSpec: { containers: [{ name: 'main', image: 'web:1' }] },
  });
  await cluster.create(namespace.name, set);
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace.name] });
  const received = { text: '', characters: 0, messages: 0, ends: 0 };
  const receive = ({ text }: { text: string }): void => {
    received.messages++;
    received.characters += text.length;
    received.text = (received.text + text).slice(-1_000_000);
  };
  worker.client.on(logData, receive);
  worker.client.on(shellData, receive);
  worker.client.on(streamEnded, () => received.ends++);
  await worker.client.show('sets', true);
  const pod = await eventually('the pod has a row', async () => {
    const member = (await worker.all('sets')).find((row) => row.type === 'ordinal');
    return member?.pod?.ref;
  });
  return {
    received,
    worker,
    pod,
    file,
    namespace: namespace.name,
    /** Lets a pod with the annotations {@link held} start, as soon as it exists. */
    release: async (): Promise<void> => {
      await eventually('the pod', () => cluster.get('pod', 'web-0', namespace.name));
      await cluster.patch('pod', 'web-0', namespace.name, released);
    },
    openLog: (range: LogRange = {}) => worker.client.request(logRequests.openLog, openLog(pod, { range })),
    /** Returns all lines of the log, including those that the editor doesn't show. */
    savedLog: async (): Promise<string> => {
      const path = `${file}.saved`;
      await worker.client.request(logRequests.saveLog, { id: 'log', path });
      return readFile(path, 'utf8');
    },
    async [Symbol.asyncDispose]() {
      worker.dispose();
      await namespace[Symbol.asyncDispose]();
    },
  };
}

const record = (text: string, tag = 'F'): string =>
  `${new Date().toISOString().replace('Z', '000000Z')} stdout ${tag} ${text}\n`;

const lines = (from: number, count: number): string[] =>
  Array.from({ length: count }, (_, i) => `line ${from + i}`);

/** Waits until `done` returns true. Returns the peak memory growth during that time, in MB. */
async function growth(done: () => boolean | Promise<boolean>): Promise<number> {
  const before = process.memoryUsage.rss();
  let most = before;
  while (!(await done())) {
    most = Math.max(most, process.memoryUsage.rss());
    await sleep(20);
  }
  return (most - before) / 1e6;
}

test('shows why a pod is pending, and then its log', async () => {
  await using opened = await openPod(held);
  await appendFile(opened.file, record('started'));
  await opened.openLog();
  await eventually('the reason', () => opened.received.text.includes('web-0: ContainerCreating…'));
  await opened.release();
  await eventually('the log', () => opened.received.text.endsWith('started\n'));
  assert.match(
    opened.received.text,
    /^(\[Waiting for web-0: .*…\]\n)*\[Waiting for web-0: ContainerCreating…\]\nstarted\n$/,
  );
});

test("shows a re-created pod's log from its first line", async () => {
  await using opened = await openPod(held);
  await opened.release();
  await appendFile(opened.file, record('old'));
  await opened.openLog();
  await eventually("the first pod's log", () => opened.received.text.endsWith('old\n'));
  await cluster.must(['-n', opened.namespace, 'delete', 'pod', 'web-0', '--grace-period=0', '--force']);
  await eventually('the end', () => opened.received.text.includes('has ended'));
  const all = lines(0, 20_000);
  await writeFile(opened.file, all.map((line) => record(line)).join(''));
  await opened.release();
  await eventually('the last line', () => opened.received.text.endsWith('line 19999\n'));
  const [, successor = ''] = (await opened.savedLog()).split('[Pod web-0 was re-created.]\n');
  assert.equal(successor.replace(/^\[Waiting.*\n/gm, ''), all.map((line) => `${line}\n`).join(''));
});

test('sends a burst of lines in few messages', async (t) => {
  await using opened = await openPod();
  // Wait until the log is followed. Of earlier lines, only the latest would be read.
  await appendFile(opened.file, record('started'));
  await opened.openLog();
  await eventually('the first line', () => opened.received.text.endsWith('started\n'));
  const all = lines(0, 20_000);
  for (let i = 0; i < all.length; i += 100)
    await appendFile(
      opened.file,
      all
        .slice(i, i + 100)
        .map((line) => record(line))
        .join(''),
    );
  await eventually('the last line', () => opened.received.text.endsWith('line 19999\n'));
  const [, burst = ''] = (await opened.savedLog()).split('started\n');
  assert.deepEqual(burst.split('\n').slice(0, -1), all);
  t.diagnostic(`${opened.received.messages} messages for 20,000 lines`);
  assert.ok(opened.received.messages < 200, `${opened.received.messages} messages`);
});

test('needs little memory for a log of 200 MB without line breaks', async (t) => {
  await using opened = await openPod();
  const part = record('0'.repeat(16_000), 'P').repeat(250);
  for (let i = 0; i < 50; i++) await appendFile(opened.file, part);
  await appendFile(opened.file, `${record('')}${record('the end')}`);
  await opened.openLog({ since: 0 });
  const mb = await growth(() => opened.received.text.endsWith('the end\n'));
  t.diagnostic(`${mb.toFixed(0)} MB more`);
  assert.ok(mb < 200, `${mb} MB`);
});

const posix = {
  skip: process.platform === 'win32' ? 'the shell of simulated pods runs on this machine' : false,
};

test('a shell ends when its own context becomes read-only, and takes no more input', posix, async () => {
  await using opened = await openPod();
  await untilReady(cluster, opened.namespace, 'web');
  const { worker, pod, received } = opened;
  const messages: (string | undefined)[] = [];
  worker.client.on(streamEnded, ({ error }) => messages.push(error?.message));
  const type = (text: string): Promise<void> =>
    worker.client.request(shellRequests.writeShell, { id: 'shell', text });
  const configure = (readOnlyContexts: readonly string[]): Promise<void> => {
    worker.settings = { ...worker.settings, readOnlyContexts };
    return worker.client.configure();
  };
  await worker.client.request(shellRequests.openShell, {
    id: 'shell',
    pod,
    container: 'main',
    columns: 80,
    rows: 24,
  });
  await configure(['another']);
  await type('echo $((6 * 7)) is the answer\n');
  await eventually('the answer', () => received.text.includes('42 is the answer'));
  await configure([pod.context]);
  await type('echo late; exit\n');
  await eventually('the shell has ended', () => messages.length > 0);
  assert.deepEqual(messages, [`The shell ended, because context ${pod.context} is now read-only.`]);
  assert.doesNotMatch(received.text, /late/);
});

for (const command of ['yes', 'cat /dev/zero']) {
  test(`a shell that runs \`${command}\` uses little memory and can be interrupted`, posix, async (t) => {
    await using opened = await openPod();
    await eventually('the pod runs', async () => {
      const pod = await cluster.get<{ status?: { phase?: string } }>('pod', 'web-0', opened.namespace);
      return pod?.status?.phase === 'Running';
    });
    const { client } = opened.worker;
    const type = (text: string): Promise<void> =>
      client.request(shellRequests.writeShell, { id: 'shell', text });
    await client.request(shellRequests.openShell, {
      id: 'shell',
      pod: opened.pod,
      container: 'main',
      columns: 80,
      rows: 24,
    });
    // Ctrl-C needs a controlling terminal, which KWOK doesn't provide.
    await type('exec setsid --ctty --wait bash\n');
    await type(`${command}\n`);
    await eventually('the command writes', () => opened.received.characters > 1e6);
    const end = Date.now() + rounds(1_500, 4_000);
    const mb = await growth(() => Date.now() > end);
    const interrupted = Date.now();
    await type('\u0003');
    await type('echo $((6 * 7)) is the answer\n');
    await eventually('the prompt', () => opened.received.text.includes('42 is the answer'));
    const ms = Date.now() - interrupted;
    await type('exit\n');
    await eventually('the shell has ended', () => opened.received.ends === 1);
    t.diagnostic(
      `${mb.toFixed(0)} MB more for ${(opened.received.characters / 1e6).toFixed(0)} million characters in ${opened.received.messages} messages; interrupted after ${ms} ms`,
    );
    assert.ok(mb < 200, `${mb} MB`);
  });
}
