import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Disposable } from '../../../../src/base/disposable.ts';
import { Emitter } from '../../../../src/base/emitter.ts';
import type { UserError } from '../../../../src/base/errors.ts';
import { followLog, type LogOptions } from '../../../../src/features/logs/followLog.worker.ts';
import { parseLine, type LogLine } from '../../../../src/features/logs/logLines.ts';
import { FakeClock } from '../../fakeClock.ts';
import { FakeLog } from './fakeLog.ts';
import { answerStatus, clientFor, FakeApiServer } from '../../kube/support.ts';
import { fc } from '../../../support/fastCheck.ts';
import { rounds } from '../../../support/seed.ts';
import { chanceToTransfer, until } from '../../waiting.ts';

const pod = { context: '', namespace: 'n', name: 'web-0', uid: 'u' };

/** A clock that skips each pause. */
class FakeHastyClock extends FakeClock {
  override after(ms: number, run: () => void): Disposable {
    setImmediate(() => this.advance(ms));
    return super.after(ms, run);
  }
}

/** Follows the fake pod's log. */
async function follow(log: FakeLog, options: Partial<LogOptions> = {}) {
  const server = await new FakeApiServer().start();
  server.handle = log.handle;
  const client = clientFor(server.url);
  const clock = new FakeHastyClock();
  const abort = new AbortController();
  const received = { text: '', ends: [] as (UserError | undefined)[] };
  const onLines = (lines: readonly LogLine[]) =>
    void (received.text += lines.map(({ raw }) => `${parseLine(raw).text}\n`).join(''));
  const done = followLog(client, { pod, container: 'main', onLines, clock, ...options }, abort.signal).then(
    () => void (abort.signal.aborted || received.ends.push(undefined)),
    (error: UserError) => void received.ends.push(error),
  );
  return {
    received,
    server,
    client,
    clock,
    /** The lines of the log, without notices in brackets. */
    lines: () =>
      received.text
        .replace(/^\[.*\]\n/gm, '')
        .split('\n')
        .slice(0, -1),
    async [Symbol.asyncDispose]() {
      abort.abort();
      await done;
      client.dispose();
      await server[Symbol.asyncDispose]();
    },
  };
}

test('shows each line once, even if timestamps go backwards', async () => {
  const log = new FakeLog();
  for (const time of [10, 12, 11, 3, 3, 12]) log.write(`at ${time}`, time);
  await using followed = await follow(log);
  await until('the lines are shown', () => followed.lines().length === 6);
  log.write('before the connection is lost', 2);
  await until('the next line is shown', () => followed.lines().length === 7);
  log.disconnect();
  log.write('after the clock was set back', 1);
  await until('the last line is shown', () => followed.lines().at(-1) === 'after the clock was set back');
  assert.deepEqual(followed.lines(), log.texts);
});

test('keeps the order of lines if the clock was set back while the connection was cut', async () => {
  const log = new FakeLog();
  log.write('first', 10);
  await using followed = await follow(log);
  await until('the line is shown', () => followed.lines().length === 1);
  log.disconnect();
  log.write('second', 5);
  log.write('third', 10);
  await until('all lines are shown', () => followed.lines().length === 3);
  assert.equal(followed.received.text, 'first\nsecond\nthird\n');
});

test('switches an open log to short requests when a gateway turns out to hold back streams', async () => {
  const log = new FakeLog();
  log.write('first', 10);
  await using followed = await follow(log);
  await until('the line is shown', () => followed.lines().length === 1);
  followed.client.isBuffered = true;
  await until('it polls', () => followed.server.requests.some((url) => /log\?(?!.*follow)/.test(url)));
  for (const count of [1, 300]) {
    for (let i = 0; i < count; i++) log.write(`line ${log.texts.length}`, 5);
    await until('all lines are shown', () => followed.lines().length >= log.texts.length);
  }
  assert.equal(followed.received.text, `${log.texts.join('\n')}\n`);
});

test('never loses or repeats a line after a broken connection', async () => {
  const step = fc.oneof(
    { weight: 4, arbitrary: fc.record({ text: fc.constantFrom('a', 'b', ''), time: fc.nat(3) }) },
    { weight: 1, arbitrary: fc.constant('disconnect' as const) },
    { weight: 1, arbitrary: fc.constant('restart' as const) },
    { weight: 1, arbitrary: fc.constant('read' as const) },
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 25 }), async (steps) => {
      const log = new FakeLog();
      let written = 0;
      // Times can repeat and go back within a run, but no two runs have a line with the same time.
      let start = 0;
      await using followed = await follow(log, { fromStart: true });
      const caughtUp = (): Promise<boolean> =>
        until('all lines are shown', () => followed.lines().length >= log.texts.length);
      log.write('the beginning', 0);
      await caughtUp();
      for (const next of steps) {
        if (next === 'disconnect') log.disconnect();
        else if (next === 'read') await caughtUp();
        else if (next === 'restart') {
          // The kubelet keeps only one previous log.
          await until('this run is read', () => log.isFollowed);
          await caughtUp();
          log.disconnect();
          log.write(`last words ${++written}`, start + 1);
          log.restart();
          start += 10;
        } else log.write(`${next.text}${next.text && ++written}`, start + next.time);
      }
      log.write('the end', 0);
      await until('the end is shown', () => followed.lines().at(-1) === 'the end');
      assert.deepEqual(followed.lines(), log.texts);
    }),
    { numRuns: rounds(25, 250) },
  );
});

test("ends after reading the previous container's log, or a time range that includes a restart", async () => {
  const log = new FakeLog();
  log.write('crash 10', 10);
  log.write('crash 20', 20);
  log.restart();
  log.write('running 30', 30);
  log.write('running 400', 400);
  for (const [range, expected] of [
    [{ previous: true }, ['crash 10', 'crash 20']],
    [{ previous: true, since: 15_000 }, ['crash 20']],
    [{ since: 15_000, until: 35_000 }, ['crash 20', 'running 30']],
  ] as const) {
    await using followed = await follow(log, { range });
    await until('the log has ended', () => followed.received.ends.length > 0);
    assert.deepEqual(followed.lines(), expected);
  }
});

test('says that a container has no previous log if it was never restarted', async () => {
  await using followed = await follow(new FakeLog(), { range: { previous: true } });
  await until('the log has ended', () => followed.received.ends.length > 0);
  assert.equal(followed.received.ends[0]?.message, "The container hasn't been restarted.");
});

test('loses no lines if the pod writes thousands of them during an outage', async () => {
  const log = new FakeLog();
  log.write('before', 1);
  await using followed = await follow(log);
  await until('the line is shown', () => followed.lines().length === 1);
  log.disconnect();
  for (let i = 0; i < 6_000; i++) log.write(`line ${i}`, 2);
  await until('the last line is shown', () => followed.lines().at(-1) === 'line 5999');
  assert.equal(followed.received.text.includes('missing'), false);
  assert.deepEqual(followed.lines(), log.texts);
});

test('reports why a pod is pending, and follows its log when the container runs', async () => {
  const log = new FakeLog();
  log.state = { waiting: { reason: 'ContainerCreating' } };
  const changed = new Emitter<void>();
  await using followed = await follow(log, { clock: new FakeClock(), onDidChangePod: changed.event });
  await until('the reason is shown', () => followed.received.text !== '');
  assert.equal(followed.received.text, '[Waiting for web-0: ContainerCreating…]\n');
  log.state = { running: {} };
  log.write('started', 1);
  changed.fire();
  await until('the log is shown', () => followed.lines().length === 1);
  assert.equal(followed.received.text, '[Waiting for web-0: ContainerCreating…]\nstarted\n');
});

test("reports why a pod isn't scheduled", async () => {
  const log = new FakeLog();
  log.state = undefined;
  log.phase = 'Pending';
  log.conditions = [{ type: 'PodScheduled', status: 'False', message: '0/1 nodes are available' }];
  await using followed = await follow(log);
  await until('the reason is shown', () => followed.received.text !== '');
  assert.equal(followed.received.text, '[Waiting for web-0: 0/1 nodes are available…]\n');
});

test('ends when the pod has finished', async () => {
  const log = new FakeLog();
  log.write('done', 1);
  log.state = { terminated: { exitCode: 0 } };
  log.phase = 'Succeeded';
  log.disconnect();
  await using followed = await follow(log);
  await until('the log has ended', () => followed.received.ends.length > 0);
  assert.deepEqual([followed.received.text, followed.received.ends], ['done\n', [undefined]]);
});

const REMOVED = 'unable to retrieve container logs for containerd://5f1c';
const GAP = 'Some lines of web-0 may be missing here.';
const RUNS = '[Some lines of web-0 are missing here: its earlier runs are no longer available.]';
const TAIL = '[Earlier lines of web-0 are omitted. To read them, use Select Log Time Range.]';
const IN_LINE = '[Some lines of web-0 may be missing here: its log ends in the middle of a line.]';
const IN_BURST = '[Some lines of web-0 may be missing here: the container ended during a burst of output.]';
const RESTARTED = '[web-0 was restarted: exit code 1.]';

test("reports the kubelet's error for a removed container, unless its log was read to the end", async () => {
  for (const [interrupt, expected] of [
    ['end', 'bye\n'],
    ['disconnect', `bye\n[${GAP} The kubelet reports: ${REMOVED}]\n`],
  ] as const) {
    const log = new FakeLog();
    log.write('bye', 1);
    await using followed = await follow(log);
    await until('the line is shown', () => followed.lines().length === 1);
    followed.server.handle = (request, response, url) => {
      if (!url.pathname.endsWith('/log')) return log.handle(request, response, url);
      log.phase = 'Succeeded';
      response.end(REMOVED);
    };
    log[interrupt]();
    await until('the log has ended', () => followed.received.ends.length > 0);
    assert.equal(followed.received.text, expected);
  }
});

test("never shows an error of the kubelet as the container's line", async () => {
  const watcher = 'failed to create fsnotify watcher: too many open files';
  const notFound = 'rpc error: code = NotFound desc = an error occurred when try to find container "5f1c"';
  for (const [body, expected] of [
    [REMOVED, `[${GAP} The kubelet reports: ${REMOVED}]\n`],
    [`1970-01-01T00:00:01Z up\n${watcher}`, `up\n[${GAP} The kubelet reports: ${watcher}]\n`],
    [`1970-01-01T00:00:01Z fatal${notFound}`, `fatal\n${IN_LINE}\n`],
    [
      '1970-01-01T00:00:01Z fatalfailed to watch directory "/a": no such file or directory',
      `fatal\n${IN_LINE}\n`,
    ],
    [`1970-01-01T00:00:01Z ${REMOVED}\n`, `${REMOVED}\n`],
  ]) {
    const log = new FakeLog();
    log.phase = 'Failed';
    await using followed = await follow(log);
    followed.server.handle = (request, response, url) =>
      url.pathname.endsWith('/log') ? response.end(body) : log.handle(request, response, url);
    await until('the log has ended', () => followed.received.ends.length > 0);
    assert.equal(followed.received.text, expected);
  }
});

test('reports that lines may be missing if the pod was deleted during an outage', async () => {
  for (const [interrupt, expected] of [
    ['end', 'first\n'],
    ['disconnect', `first\n[${GAP}]\n`],
  ] as const) {
    const log = new FakeLog();
    log.write('first', 1);
    await using followed = await follow(log);
    await until('the line is shown', () => followed.lines().length === 1);
    followed.server.handle = (_request, response) => answerStatus(response, 404, 'NotFound');
    log[interrupt]();
    await until('the log has ended', () => followed.received.ends.length > 0);
    assert.equal(followed.received.text, expected);
  }
});

/** Writes 50 KB within one second. */
function writeBurst(log: FakeLog, seconds: number): void {
  for (let i = 0; i < 500; i++) log.write(`${i} ${'.'.repeat(70)}`, seconds);
}

const exitedAt = (seconds: number) => ({
  terminated: { exitCode: 1, finishedAt: new Date(seconds * 1000).toISOString() },
});

test('reports that the last lines of a deleted pod may be cut off, unless it was quiet', async () => {
  for (const [last, quietMs, expected] of [
    ['', 0, `bye\n${IN_BURST}\n`],
    ['1970-01-01T00:00:01Z hal', 60_000, `bye\nhal\n${IN_LINE}\n`],
    ['', 60_000, 'bye\n'],
  ] as const) {
    const log = new FakeLog();
    await using followed = await follow(log);
    await until('the log is followed', () => log.isFollowed);
    writeBurst(log, 1);
    log.write('bye', 1);
    await until('the last line is shown', () => followed.lines().includes('bye'));
    followed.clock.advance(quietMs);
    followed.server.handle = (_request, response) => answerStatus(response, 404, 'NotFound');
    log.end(last);
    await until('the log has ended', () => followed.received.ends.length > 0);
    assert.equal(followed.received.text.slice(followed.received.text.indexOf('bye')), expected);
  }
});

test('reports each run that has ended during a burst once, also in the previous log', async () => {
  for (const [endedAt, notices] of [
    [1, [IN_BURST]],
    [60, []],
  ] as const) {
    const log = new FakeLog();
    writeBurst(log, 1);
    log.restart();
    log.lastState = exitedAt(endedAt);
    const noticesIn = ({ text }: { text: string }) => text.match(/^\[.*\]$/gm) ?? [];
    await using previous = await follow(log, { range: { previous: true } });
    await until('the log has ended', () => previous.received.ends.length > 0);
    assert.deepEqual(noticesIn(previous.received), notices);

    writeBurst(log, 100);
    log.state = exitedAt(100);
    await using live = await follow(log, { fromStart: true });
    await until(
      'the second run is read',
      () => live.received.text.endsWith(`${IN_BURST}\n`) && live.lines().length === 1_000,
    );
    live.server.handle = (_request, response) => answerStatus(response, 404, 'NotFound');
    await until('the log has ended', () => live.received.ends.length > 0);
    assert.deepEqual(noticesIn(live.received), [...notices, RESTARTED, IN_BURST]);
  }
});

test("doesn't report the end of a run that is after the time range", async () => {
  const log = new FakeLog();
  log.write('wanted', 1);
  writeBurst(log, 30);
  log.state = exitedAt(30);
  await using followed = await follow(log, { range: { since: 0, until: 10_000 } });
  await until('the log has ended', () => followed.received.ends.length > 0);
  assert.equal(followed.received.text, 'wanted\n');
});

test('says that earlier lines exist only if the tail has cut them', async () => {
  for (const previous of [false, true]) {
    for (const [tail, expected] of [
      [3, 'a\nb\nc\n'],
      [2, `${TAIL}\nb\nc\n`],
    ] as const) {
      const log = new FakeLog();
      for (const text of ['a', 'b', 'c']) log.write(text, 1);
      if (previous) log.restart();
      await using followed = await follow(log, { tail, range: { previous } });
      await until('the last line is shown', () => followed.lines().includes('c'));
      assert.equal(followed.received.text, expected);
    }
  }
});

test('reads all lines of a container that starts after its log was opened', async () => {
  const log = new FakeLog();
  log.state = { waiting: { reason: 'ContainerCreating' } };
  await using followed = await follow(log, { tail: 1 });
  await until('the reason is shown', () => followed.received.text !== '');
  for (const text of ['a', 'b', 'c']) log.write(text, 1);
  log.state = { running: {} };
  await until('the last line is shown', () => followed.lines().includes('c'));
  assert.deepEqual(followed.lines(), log.texts);
});

test('reports the runs that it has missed, and reads the previous one from its start', async () => {
  for (const first of [[], ['first']]) {
    const log = new FakeLog();
    for (const text of first) log.write(text, 1);
    await using followed = await follow(log, { tail: 1 });
    await until('the log is followed', () => log.isFollowed && followed.lines().length === first.length);
    for (const run of [2, 3, 4]) {
      log.restart();
      for (const text of ['a', 'b']) log.write(`${run}${text}`, run);
    }
    await until('the last line is shown', () => followed.lines().includes('4b'));
    assert.equal(followed.received.text, [...first, RUNS, '3a', '3b', RESTARTED, '4a', '4b\n'].join('\n'));
  }
});

test('keeps the runs apart if the container restarts just before its log is requested', async () => {
  const log = new FakeLog();
  log.write('first run', 1);
  await using followed = await follow(log);
  followed.server.handle = (request, response, url) => {
    if (url.pathname.endsWith('/log') && log.texts.length === 1) {
      log.restart();
      log.write('second run', 2);
    }
    log.handle(request, response, url);
  };
  await until('the log is followed', () => followed.lines().includes('second run'));
  assert.equal(followed.received.text, `first run\n${RESTARTED}\nsecond run\n`);
});

test("waits for a status that doesn't show the restart yet, but not forever", async () => {
  for (const [staleReads, expected] of [
    [4, `first run\n${RESTARTED}\nsecond run\n`],
    [Infinity, `first run\n[${GAP}]\nsecond run\n`],
  ] as const) {
    const log = new FakeLog();
    log.write('first run', 1);
    log.restart();
    log.write('second run', 2);
    let reads = 0;
    await using followed = await follow(log);
    followed.server.handle = (request, response, url) => {
      const isStale = !url.pathname.endsWith('/log') && reads++ < staleReads;
      (isStale ? new FakeLog() : log).handle(request, response, url);
    };
    await until('the log is followed', () => followed.lines().includes('second run'));
    assert.equal(followed.received.text, expected);
  }
});

test('repeats no run when a status that was overdue shows the restart', async () => {
  const log = new FakeLog();
  for (let i = 0; i < 12_000; i++) log.write(`first ${i}`, 1);
  log.restart();
  for (let i = 0; i < 12_000; i++) log.write(`second ${i}`, 2);
  let isStale = true;
  await using followed = await follow(log, { fromStart: true });
  followed.server.handle = (request, response, url) =>
    (isStale && !url.pathname.endsWith('/log') ? new FakeLog() : log).handle(request, response, url);
  await until('the second run is shown', () => followed.received.text.endsWith('second 11999\n'));
  isStale = false;
  log.disconnect();
  log.write('last', 3);
  await until('the last line is shown', () => followed.received.text.endsWith('last\n'));
  assert.ok(followed.lines().join() === log.texts.join(), `${followed.lines().length} lines`);
});

test("doesn't take a run that has just crashed for the one before it", async () => {
  const [log, stale] = [new FakeLog(), new FakeLog()];
  stale.restart();
  log.restart();
  log.write('second run', 2);
  log.state = { waiting: { reason: 'CrashLoopBackOff' } };
  let reads = 0;
  await using followed = await follow(log);
  followed.server.handle = (request, response, url) => {
    const isStale = !url.pathname.endsWith('/log') && reads++ < 4;
    (isStale ? stale : log).handle(request, response, url);
  };
  await until('the reason is shown', () => followed.received.text.includes('CrashLoopBackOff'));
  assert.ok(followed.received.text.startsWith(`[${GAP}]\nsecond run\n[Waiting`), followed.received.text);
});

test("doesn't repeat a long run that the kubelet has sent before the status showed it", async () => {
  const log = new FakeLog();
  log.write('first run', 1);
  await using followed = await follow(log);
  await until('the line is shown', () => followed.lines().length === 1);
  // The previous container is gone, so its log can't reveal the restart.
  log.rotate();
  const stale = new FakeLog();
  let isStale = true;
  followed.server.handle = (request, response, url) =>
    (isStale && !url.pathname.endsWith('/log') ? stale : log).handle(request, response, url);
  log.restart();
  log.state = { running: { startedAt: new Date(5_000).toISOString() } };
  for (let i = 0; i < 12_000; i++) log.write(`line ${i}`, 5);
  await until('the second run is shown', () => followed.lines().length > 12_000 && log.isFollowed);
  isStale = false;
  log.disconnect();
  const requests = followed.server.requests.length;
  await until('it follows again', () => followed.server.requests.length > requests && log.isFollowed);
  log.write('last', 6);
  await until('the last line is shown', () => followed.lines().at(-1) === 'last');
  assert.equal(followed.lines().length, 12_002);
});

test('follows the container that replaces one that the runtime has lost', async () => {
  const log = new FakeLog();
  log.write('before the reboot', 1);
  await using followed = await follow(log);
  await until('the line is shown', () => followed.lines().length === 1);
  log.restart();
  log.state = { waiting: { reason: 'ContainerCreating' } };
  log.lastState = { terminated: { exitCode: 137, reason: 'ContainerStatusUnknown' } };
  await until('it waits', () => followed.received.text.includes('ContainerCreating'));
  log.state = { running: {} };
  log.write('after the reboot', 2);
  await until('the new line is shown', () => followed.lines().length === 2);
});

test('reports an error of the kubelet once, even if it ends every response', async () => {
  const log = new FakeLog();
  log.write('line 0', 0);
  await using followed = await follow(log);
  followed.server.handle = (request, response, url) => {
    if (url.searchParams.get('follow') !== 'true') return log.handle(request, response, url);
    url.searchParams.delete('follow');
    const end = response.end.bind(response);
    response.end = (() => end('failed to create fsnotify watcher: too many open files')) as typeof end;
    log.handle(request, response, url);
  };
  for (let i = 1; i < 4; i++) {
    await until('the error is shown', () => followed.received.text.includes('fsnotify'));
    log.write(`line ${i}`, i);
    await until('the line is shown', () => followed.lines().length === i + 1);
  }
  assert.equal(followed.received.text.match(/fsnotify/g)?.length, 1);
});

test('reports a gap if the log was rotated during an outage', async () => {
  for (const later of [[], ['later']]) {
    const log = new FakeLog();
    log.write('first', 1);
    await using followed = await follow(log);
    await until('the line is shown', () => followed.lines().length === 1);
    log.disconnect();
    log.write('lost', 2);
    log.rotate();
    for (const text of later) log.write(text, 3);
    log.restart();
    log.write('new', 4);
    await until('the new log is shown', () => followed.lines().includes('new'));
    assert.equal(followed.received.text, ['first', `[${GAP}]`, ...later, RESTARTED, 'new\n'].join('\n'));
  }
});

test('reads the log of a crashed container only once during its back-off', async () => {
  const log = new FakeLog();
  log.write('first crash', 1);
  log.restart();
  log.write('second crash', 2);
  log.state = { waiting: { reason: 'CrashLoopBackOff' } };
  log.lastState = { terminated: { exitCode: 137, reason: 'OOMKilled' } };
  log.disconnect();
  await using followed = await follow(log, { range: {} });
  await until('the reason is shown', () => followed.received.text.includes('CrashLoopBackOff'));
  const requests = followed.server.requests.length;
  await until('the pod is checked again', () => followed.server.requests.length >= requests + 3);
  const crashed = `${RUNS}\nsecond crash\n[Waiting for web-0: CrashLoopBackOff, exit code 137, OOMKilled…]\n`;
  assert.equal(followed.received.text, crashed);
  assert.equal(followed.server.requests.filter((path) => /\/log\?(?!.*limitBytes)/.test(path)).length, 1);
  log.state = { running: {} };
  log.restart();
  log.write('third start', 3);
  await until('the new log is shown', () => followed.received.text.endsWith('third start\n'));
  assert.equal(followed.received.text, `${crashed}[web-0 was restarted: exit code 1.]\nthird start\n`);
});

test('names the init container that a pod waits for', async () => {
  const log = new FakeLog();
  log.phase = 'Pending';
  log.state = { waiting: { reason: 'PodInitializing' } };
  log.initContainerStatuses = [
    { name: 'copy', state: { terminated: { exitCode: 0, reason: 'Completed' } } },
    {
      name: 'migrate',
      state: { waiting: { reason: 'CrashLoopBackOff' } },
      lastState: { terminated: { exitCode: 2, reason: 'Error' } },
    },
    { name: 'warm-up', state: { waiting: { reason: 'PodInitializing' } } },
  ];
  await using followed = await follow(log);
  await until('the reason is shown', () => followed.received.text !== '');
  assert.equal(
    followed.received.text,
    '[Waiting for web-0: init container migrate, CrashLoopBackOff, exit code 2…]\n',
  );
});

test('stops reading from the server until the listener has processed the text', async () => {
  const server = await new FakeApiServer().start();
  let sent = 0;
  server.handle = (_request, response, url) => {
    if (!url.pathname.endsWith('/log'))
      return void response.end(JSON.stringify({ metadata: { uid: 'u' }, status: { phase: 'Running' } }));
    const write = (): void => {
      while (!response.destroyed && response.write('0'.repeat(100_000))) sent += 100_000;
      sent += 100_000;
    };
    response.on('drain', write);
    write();
  };
  const client = clientFor(server.url);
  const abort = new AbortController();
  const onLines = (): Promise<void> => new Promise(() => undefined);
  void followLog(client, { pod, container: 'main', onLines, clock: new FakeClock() }, abort.signal);
  await until('the server has sent something', () => sent > 0);
  await chanceToTransfer(60e6);
  assert.ok(sent < 20e6, `the server didn't wait, and sent ${sent} bytes`);
  abort.abort();
  client.dispose();
  await server[Symbol.asyncDispose]();
});

test('if stopped during a wait, leaves no timer and reports nothing', async () => {
  await using server = await new FakeApiServer().start();
  const clock = new FakeClock();
  server.handle = (_request, response) => answerStatus(response, 503, 'ServiceUnavailable');
  const client = clientFor(server.url);
  const controller = new AbortController();
  const options = { pod, container: undefined, onLines: () => undefined, clock };
  const done = followLog(client, options, controller.signal);
  await until('it waits', () => clock.pending === 1);
  controller.abort();
  await assert.doesNotReject(done);
  assert.equal(clock.pending, 0);
  client.dispose();
});

test('continues if a starting API server denies some requests, but ends if permission is missing', async () => {
  const log = new FakeLog();
  log.write('before the restart', 1);
  await using followed = await follow(log);
  await until('the line is shown', () => followed.lines().length === 1);
  let denials = 3;
  followed.server.handle = (request, response, url) => {
    if (denials-- > 0) answerStatus(response, 403, 'Forbidden');
    else log.handle(request, response, url);
  };
  log.disconnect();
  log.write('after the restart', 2);
  await until('the next line is shown', () => followed.lines().at(-1) === 'after the restart');
  denials = Infinity;
  log.disconnect();
  await until('the log ends', () => followed.received.ends.length === 1);
  assert.equal(followed.received.ends[0]?.code, 'forbidden');
});

test('keeps the time range after a broken connection or a restart', async () => {
  for (const interrupt of ['disconnect', 'restart'] as const) {
    for (const received of [[], ['first']]) {
      const log = new FakeLog();
      log.write('too old', 10);
      for (const text of received) log.write(text, 25);
      await using followed = await follow(log, { range: { since: 20_000 } });
      await until('the log is followed', () => log.isFollowed && followed.lines().length === received.length);
      log[interrupt]();
      log.write('new', 30);
      await until('the line is shown', () => followed.lines().includes('new'));
      assert.deepEqual(followed.lines(), [...received, 'new']);
      assert.doesNotMatch(followed.received.text, /may be missing/);
    }
  }
});

test("doesn't show lines from before the tail after a restart", async () => {
  const log = new FakeLog();
  for (let i = 0; i < 10; i++) log.write(`line ${i}`, 1);
  await using followed = await follow(log, { tail: 2, range: {} });
  await until('the tail is shown', () => followed.lines().length === 2);
  log.restart();
  log.write('new', 20);
  await until('the new log is shown', () => followed.lines().includes('new'));
  assert.equal(followed.received.text, `${TAIL}\nline 8\nline 9\n${RESTARTED}\nnew\n`);
});

test('shows the last lines before a restart, even if the first request for them fails', async () => {
  const log = new FakeLog();
  log.write('first', 1);
  await using followed = await follow(log);
  await until('the line is shown', () => followed.lines().length === 1);
  let failures = 1;
  followed.server.handle = (request, response, url) => {
    if (url.searchParams.has('previous') && failures-- > 0) answerStatus(response, 502, 'BadGateway');
    else log.handle(request, response, url);
  };
  log.disconnect();
  log.write('panic', 2);
  log.restart();
  log.write('new', 3);
  await until('the new log is shown', () => followed.lines().includes('new'));
  assert.ok(followed.received.text.endsWith(`panic\n${RESTARTED}\nnew\n`), followed.received.text);
});

test('shows all lines that were added to an empty log during an outage', async (t) => {
  const log = new FakeLog();
  await using followed = await follow(log, { tail: 2 });
  const stream = t.mock.method(followed.client, 'stream');
  await until('the log is followed', () => log.isFollowed);
  // The client has received the headers.
  await (stream.mock.calls[0] ?? assert.fail()).result;
  log.disconnect();
  for (const text of ['a', 'b', 'c']) log.write(text, Math.floor(Date.now() / 1000));
  await until('the last line is shown', () => followed.lines().includes('c'));
  assert.deepEqual(followed.lines(), log.texts);
  assert.doesNotMatch(followed.received.text, /may be missing/);
});

test('shows each line once if a restarted container has already crashed again', async () => {
  const log = new FakeLog();
  log.write('first crash', 1);
  await using followed = await follow(log);
  await until('the line is shown', () => followed.lines().length === 1);
  log.restart();
  log.write('second crash', 2);
  log.state = { waiting: { reason: 'CrashLoopBackOff' } };
  await until('the reason is shown', () => followed.received.text.includes('CrashLoopBackOff'));
  assert.deepEqual(followed.lines(), log.texts);
});

test("doesn't take a timestamp from the middle of a long line", async () => {
  for (const forged of ['2026-99-99T99:99:99Z', '2999-01-01T00:00:00Z']) {
    const log = new FakeLog();
    log.write('x'.repeat((256 << 10) - '1970-01-01T00:00:01.000000000Z '.length) + forged, 1);
    await using followed = await follow(log);
    await until('the line is shown', () => followed.lines().length === 2);
    log.disconnect();
    for (let i = 0; i < 5_001; i++) log.write(`line ${i}`, 2);
    await until('all lines are shown', () => followed.lines().length === 5_003);
    assert.equal(followed.lines()[1], `... ${forged}`);
  }
});

test('reads only the latest lines if the connection breaks before the first line', async () => {
  const log = new FakeLog();
  for (let i = 0; i < 100; i++) log.write(`line ${i}`, i);
  await using followed = await follow(log, { tail: 2 });
  followed.server.handle = (request, response, url) => {
    if (!url.pathname.endsWith('/log')) return log.handle(request, response, url);
    followed.server.handle = log.handle;
    response.write('1970-', () => response.destroy());
  };
  await until('the last line is shown', () => followed.lines().includes('line 99'));
  assert.deepEqual(followed.lines(), ['line 98', 'line 99']);
});
