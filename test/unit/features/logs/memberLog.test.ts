import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseLine, type LogLine } from '../../../../src/features/logs/logLines.ts';
import type { DaemonSet, StatefulSet } from '../../../../src/state/objects/objects.ts';
import { MemberLog } from '../../../../src/features/logs/memberLog.worker.ts';
import type { Session } from '../../../../src/state/session/session.ts';
import { Store } from '../../../../src/state/store/store.ts';
import { FakeLog } from './fakeLog.ts';
import { answerStatus, clientFor, FakeApiServer } from '../../kube/support.ts';
import { daemonSet, orphaned, pod, statefulSet } from '../../state/support.ts';
import { FakeClock } from '../../fakeClock.ts';

/**
 * Follows the log of the pod `old` (UID `a`). Its replacement is the pod `name` (UID `b`) on the same node.
 * Both belong to `owner`.
 */
async function follow(owner: StatefulSet | DaemonSet, old: string, name: string) {
  const server = await new FakeApiServer().start();
  const logs = new Map([[old, new FakeLog('a')]]);
  server.handle = (request, response, url) => {
    const log = logs.get(url.pathname.split('/')[6] ?? '');
    if (log) log.handle(request, response, url);
    else answerStatus(response, 404, 'NotFound');
  };
  const store = new Store('c');
  let isListed = false;
  const client = clientFor(server.url);
  const session = { store, client, listed: () => isListed } as unknown as Session;
  const abort = new AbortController();
  const clock = new FakeClock();
  let text = '';
  const ref = { context: 'c', namespace: 'shop', name: old, uid: 'a' };
  const write = (lines: readonly LogLine[]): undefined =>
    void (text += lines.map(({ raw }) => `${parseLine(raw).text}\n`).join(''));
  const deps = {
    session,
    clock,
    merge: { add: () => ({ write, dispose: () => undefined }) },
    range: {},
    isEachNamed: false,
    isNamespaceNamed: false,
    lineages: new Map(),
    containersOf: () => ['main'],
    takesError: () => false,
    needsSuccessor: () => true,
    onDidChangeState: () => undefined,
  };
  const done = new MemberLog(deps, ref, ['main']).follow(false, abort.signal);
  done.catch(() => undefined);
  return {
    clock,
    received: () => text,
    first: logs.get(old),
    list(...pods: readonly ReturnType<typeof pod>[]) {
      isListed = true;
      const source = owner.kind === 'DaemonSet' ? 'daemonsets' : 'statefulsets';
      store.apply('sets', source, { type: 'replace', objects: [owner] });
      store.apply('pods', 'pods', { type: 'replace', objects: pods });
    },
    /** Deletes the set, and creates `again` instead. */
    applyAgain(again: StatefulSet | DaemonSet) {
      owner = again;
    },
    forget() {
      isListed = false;
      store.forget('pods', 'pods');
    },
    replace(): FakeLog {
      const log = new FakeLog('b');
      for (const one of logs.values()) one.disconnect();
      logs.delete(old);
      logs.set(name, log);
      return log;
    },
    async [Symbol.asyncDispose]() {
      abort.abort();
      await assert.rejects(done, { code: 'cancelled' });
      client.dispose();
      await server[Symbol.asyncDispose]();
    },
  };
}

test('follows the next pod on the same node, even if the pods are listed after the log is opened', async () => {
  const set = daemonSet({ name: 'agent' });
  await using followed = await follow(set, 'agent-x1', 'agent-x2');
  followed.first?.write('old', 1);
  await followed.clock.advanceUntil('the log is shown', () => followed.received() === 'old\n');
  followed.list(pod('agent-x1', set, { uid: 'a' }), pod('agent-y', set, { node: 'n2' }));
  const next = followed.replace();
  next.write('first line', 2);
  followed.list(pod('agent-y', set, { node: 'n2' }), pod('agent-x2', set, { uid: 'b' }));
  await followed.clock.advanceUntil("the successor's log is shown", () =>
    followed.received().endsWith('first line\n'),
  );
  assert.match(followed.received(), /Pod agent-x1 has ended.*\n\[Pod agent-x2 was re-created/);
});

test('shows the whole log of a pod that was re-created while the connection was lost', async () => {
  const set = statefulSet({ name: 'web' });
  await using followed = await follow(set, 'web-0', 'web-0');
  followed.list(pod('web-0', set, { uid: 'a' }));
  followed.first?.write('old', 1);
  await followed.clock.advanceUntil('the log is shown', () => followed.received() === 'old\n');
  followed.forget();
  const next = followed.replace();
  for (let i = 0; i < 6_000; i++) next.write(`line ${i}`, 2);
  await followed.clock.advanceUntil('the end is noticed', () => followed.received().includes('has ended'));
  followed.list(pod('web-0', set, { uid: 'b' }));
  await followed.clock.advanceUntil('the last line is shown', () =>
    followed.received().endsWith('line 5999\n'),
  );
  assert.match(followed.received(), /was re-created\.\]\nline 0\nline 1\n/);
});

for (const [create, old, name] of [
  [statefulSet, 'web-0', 'web-0'],
  [daemonSet, 'web-x1', 'web-x2'],
] as const) {
  const [set, again] = [create(), create({ uid: 'again' })];
  const first = pod(old, set, { uid: 'a', labels: { 'controller-revision-hash': 'web-5d8f' } });
  for (const [how, versions] of [
    ['deleted', [first]],
    ['deleted before its orphaned pod', [first, orphaned(first)]],
  ] as const) {
    test(`follows the new pod of a ${set.kind} that was ${how}, and applied again`, async () => {
      await using followed = await follow(set, old, name);
      for (const version of versions) followed.list(version);
      followed.first?.write('old', 1);
      await followed.clock.advanceUntil('the log is shown', () => followed.received() === 'old\n');
      followed.applyAgain(again);
      followed.list();
      followed.replace().write('first line', 2);
      await followed.clock.advanceUntil('the end is noticed', () =>
        followed.received().includes('has ended'),
      );
      followed.list(pod(name, again, { uid: 'b' }));
      await followed.clock.advanceUntil("the successor's log is shown", () =>
        followed.received().endsWith('first line\n'),
      );
    });
  }
}

test("doesn't return to a predecessor that is still terminating on the same node", async () => {
  const set = daemonSet();
  const stuck = pod('web-x0', set, { deleting: true, created: 600 });
  await using followed = await follow(set, 'web-x1', 'web-x2');
  followed.list(stuck, pod('web-x1', set, { uid: 'a' }));
  followed.first?.write('old', 1);
  await followed.clock.advanceUntil('the log is shown', () => followed.received() === 'old\n');
  followed.list(stuck);
  followed.replace().write('first line', 2);
  await followed.clock.advanceUntil('the end is noticed', () => followed.received().includes('has ended'));
  followed.list(stuck, pod('web-x2', set, { uid: 'b' }));
  await followed.clock.advanceUntil("the successor's log is shown", () =>
    followed.received().endsWith('first line\n'),
  );
  assert.doesNotMatch(followed.received(), /web-x0/);
});
