import assert from 'node:assert/strict';
import { appendFile, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import type { UserError } from '../../../src/base/errors.ts';
import { followLog } from '../../../src/features/logs/followLog.worker.ts';
import { openShell, type ShellListener } from '../../../src/features/shell/openShell.worker.ts';
import { parseLine, type LogLine } from '../../../src/features/logs/logLines.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { RawObject } from '../../../src/kube/api/types.ts';
import { clientOf, statefulSet, TestProxy } from '../support.ts';
import type { PodRef } from '../../../src/state/objects/refs.ts';
import { connectionsTo } from '../../support/openSockets.ts';

const cluster = await sharedCluster();
const folder = await mkdtemp(join(tmpdir(), 'kubesets-streams-'));
after(async () => {
  await rm(folder, { recursive: true });
  await cluster.stop();
});

const posix = {
  skip: process.platform === 'win32' ? 'the shell of simulated pods runs on this machine' : false,
};

async function runningPod(namespace: string): Promise<PodRef> {
  await cluster.api.apply(`/apis/apps/v1/namespaces/${namespace}/statefulsets/db`, statefulSet('db', 1));
  const uid = await eventually('the pod runs', async () => {
    const pod = await cluster.get<RawObject & { status?: { phase?: string } }>('pod', 'db-0', namespace);
    return pod?.status?.phase === 'Running' && pod.metadata?.uid;
  });
  return { context: '', namespace, name: 'db-0', uid };
}

const textOf = (lines: readonly LogLine[]): string =>
  lines.map(({ raw }) => `${parseLine(raw).text}\n`).join('');

function follow(client: Awaited<ReturnType<typeof clientOf>>, pod: PodRef, container?: string) {
  const controller = new AbortController();
  const received = { text: '', ends: [] as (UserError | undefined)[] };
  const onLines = (lines: readonly LogLine[]) => void (received.text += textOf(lines));
  const done = followLog(client, { pod, container, onLines, clock: client.clock }, controller.signal).then(
    () => void (controller.signal.aborted || received.ends.push(undefined)),
    (error: UserError) => void received.ends.push(error),
  );
  return { received, done, stop: () => controller.abort() };
}

interface Ended {
  text: string;
  ends: Parameters<ShellListener['onEnd']>[0][];
}

function listener(): Ended & ShellListener {
  const received: Ended = { text: '', ends: [] };
  return Object.assign(received, {
    onText: (text: string) => void (received.text += text),
    onEnd: (end: Ended['ends'][number]) => void received.ends.push(end),
  });
}

describe('logs and shells', { concurrency: 5 }, () => {
  test('follows a log across a lost connection, without missing or repeated lines', async () => {
    await using ns = await testNamespace(cluster, 'log');
    await using proxy = await new TestProxy().start();
    const client = await clientOf(cluster.kubeconfig, undefined, { proxyUrl: proxy.url() });
    const pod = await runningPod(ns.name);
    const file = join(folder, 'db-0.log');
    let count = 0;
    const write = async (lines: number): Promise<void> => {
      for (let i = 0; i < lines; i++) {
        await appendFile(
          file,
          `${new Date().toISOString().replace('Z', '000000Z')} stdout F line ${count++}\n`,
        );
      }
    };
    const expected = (): string => Array.from({ length: count }, (_, i) => `line ${i}\n`).join('');
    await writeFile(file, '');
    await write(3);
    await cluster.mapLogs({ namespace: ns.name, name: 'db-0', file });
    await eventually('the log is mapped', async () =>
      (await cluster.must(['logs', 'db-0', '-n', ns.name])).startsWith('line 0'),
    );
    const log = follow(client, pod);
    await eventually('the first lines arrive', () => log.received.text === expected());
    await write(2);
    await eventually('the next lines arrive', () => log.received.text === expected());
    proxy.cut();
    await write(3);
    const lines = (): string => log.received.text.replace(/^\[.*\]\n/gm, '');
    await eventually('the lines written during the outage arrive', () => lines() === expected()).catch(
      () => undefined,
    );
    assert.equal(lines(), expected());
    await write(1);
    await eventually('the next line arrives', () => lines() === expected());
    log.stop();
    await log.done;
    assert.deepEqual(log.received.ends, [], 'no end is reported after stopping');
    client.dispose();
    await eventually('all connections are closed', () => connectionsTo(proxy.url()) === 0);
  });

  test('reports missing containers and replaced pods instead of their logs', async () => {
    await using ns = await testNamespace(cluster, 'logend');
    const client = await clientOf(cluster.kubeconfig);
    const pod = await runningPod(ns.name);
    const wrong = follow(client, pod, 'none');
    await wrong.done;
    assert.equal(wrong.received.ends[0]?.code, 'invalid');
    assert.match(wrong.received.ends[0]?.message ?? '', /container none is not valid/);
    const stale = follow(client, { ...pod, uid: 'another' });
    await stale.done;
    assert.equal(stale.received.ends[0]?.code, 'not-found');
    client.dispose();
  });

  test('runs commands in a shell, and reports its exit code', posix, async () => {
    await using ns = await testNamespace(cluster, 'shell');
    // The proxy tells this client's connections from those of concurrent tests.
    await using proxy = await new TestProxy().start();
    const client = await clientOf(cluster.kubeconfig, undefined, { proxyUrl: proxy.url() });
    const pod = await runningPod(ns.name);
    const received = listener();
    const shell = await openShell(client, pod, undefined, { columns: 91, rows: 33 }, received);
    await shell.write('echo "sum=$((40 + 2)) ünï"\n');
    await eventually('the shell responds', () => received.text.includes('sum=42 ünï'));
    await shell.write('exit 7\n');
    await eventually('the shell ends', () => received.ends.length === 1);
    assert.deepEqual(received.ends, [{ exitCode: 7 }]);
    await eventually('the connection is closed', () => connectionsTo(proxy.url()) === 0);
    await assert.rejects(
      openShell(client, { ...pod, uid: 'x' }, undefined, { columns: 1, rows: 1 }, listener()),
      {
        code: 'not-found',
      },
    );
    const closed = listener();
    const other = await openShell(client, pod, 'main', { columns: 80, rows: 24 }, closed);
    other.close();
    await eventually('the connection is closed', () => connectionsTo(proxy.url()) === 0);
    assert.deepEqual(closed.ends, []);
    client.dispose();
  });

  test('loses no output of a shell if the reader is slow', posix, async () => {
    await using ns = await testNamespace(cluster, 'slow');
    const client = await clientOf(cluster.kubeconfig);
    const pod = await runningPod(ns.name);
    let bytes = '';
    let end: unknown;
    const shell = await openShell(
      client,
      pod,
      undefined,
      { columns: 80, rows: 24 },
      {
        onText: async (text) => {
          bytes += text;
          await new Promise((resolve) => setTimeout(resolve, 1));
        },
        onEnd: (e) => (end = e),
      },
    );
    await shell.write(
      'stty -echo 2>/dev/null; i=0; while [ $i -lt 5000 ]; do echo "row-$i-end"; i=$((i+1)); done\n',
    );
    // End the shell only after reading everything. KWOK discards the terminal's remaining output when the
    // last process ends.
    await eventually('the last row', () => bytes.includes('row-4999-end'), 60_000);
    await shell.write('exit 0\n');
    await eventually('the shell ends', () => end !== undefined, 60_000);
    assert.deepEqual(end, { exitCode: 0 });
    const rows = [...bytes.matchAll(/row-(\d+)-end/g)].map((m) => Number(m[1]));
    assert.deepEqual(
      rows,
      Array.from({ length: 5000 }, (_, i) => i),
    );
    client.dispose();
  });

  test('interrupts a command even if the reader is slow', posix, async () => {
    await using ns = await testNamespace(cluster, 'interrupt');
    const client = await clientOf(cluster.kubeconfig);
    const pod = await runningPod(ns.name);
    const received = { text: '', ends: 0 };
    const slow: ShellListener = {
      onText: async (text) => {
        received.text = (received.text + text).slice(-10_000);
        await new Promise((resolve) => setTimeout(resolve, 100));
      },
      onEnd: () => received.ends++,
    };
    const shell = await openShell(client, pod, undefined, { columns: 80, rows: 24 }, slow);
    // Ctrl-C needs a controlling terminal, which KWOK doesn't provide.
    await shell.write('exec setsid --ctty --wait sh\n');
    await shell.write('yes\n');
    await eventually('the command writes', () => received.text.includes('y\r\ny\r\n'));
    await new Promise((resolve) => setTimeout(resolve, 2_000));
    // One Ctrl-C skips the backlog for at most a second. A busy machine needs several.
    await eventually('the next command is executed', async () => {
      await shell.write('\x03');
      await shell.write('echo $((6 * 7)) is the answer\n');
      await new Promise((resolve) => setTimeout(resolve, 1_500));
      return received.text.includes('42 is the answer');
    });
    await shell.write('exit\n');
    await eventually('the shell ends', () => received.ends === 1);
    client.dispose();
  });
});
