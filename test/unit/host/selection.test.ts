import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import { UserError } from '../../../src/base/errors.ts';
import type { Row } from '../../../src/state/rows/rows.ts';
import { fake } from '../../support/fakeVscode.ts';
import { planRequests } from '../../../src/operations/plan/protocol.ts';
import { forwardRequests } from '../../../src/features/forward/protocol.ts';
import { podRequests } from '../../../src/operations/pods/protocol.ts';

const { copyForwardAddress } = await import('../../../src/features/forward/copyForwardAddress.ui.ts');
const { deletePod } = await import('../../../src/operations/pods/deletePod.ui.ts');
const { portForward } = await import('../../../src/features/forward/portForward.ui.ts');
const { stopForward } = await import('../../../src/features/forward/stopForward.ui.ts');

beforeEach(() => fake.reset());

const set = { kind: 'StatefulSet', context: 'test', namespace: 'shop', name: 'web', uid: 'web' };
const port = { name: 'http', port: 8080, protocol: 'TCP', container: 'main' };

function ordinalRow(ordinal: number, withPod = true): { row: Row } {
  const name = `web-${ordinal}`;
  const ref = { context: 'test', namespace: 'shop', name, uid: `uid-${ordinal}` };
  const pod = withPod ? { pod: { ref, ports: [port], containers: ['main'] } } : {};
  return {
    row: {
      kind: 'ordinal',
      key: name,
      set,
      ordinal,
      name,
      state: 'ready',
      reasons: [],
      ports: [port],
      ...pod,
    } as never,
  };
}

function forward(id: string, localPort: number): { row: Row } {
  const row = { kind: 'forward', id, key: id, address: '127.0.0.1', localPort, member: id, remotePort: 80 };
  return { row: { ...row, state: { is: 'listening' }, connections: 0 } as never };
}

const setRow = { row: { kind: 'statefulset', key: 'web', set } as never };
const claim = { row: { kind: 'claim', key: 'data', name: 'data-web-0' } as never };

/** A fake worker that records requests. `answer` returns the responses, and can throw. */
function deps(answer: (params: never) => unknown = () => undefined) {
  const sent: { readonly method: string; readonly params: unknown }[] = [];
  const request = async ({ method }: { method: string }, params: unknown): Promise<unknown> => {
    if (method === planRequests.checkChange.method) return false;
    if (method === planRequests.terminatingClaims.method) return { names: [] };
    sent.push({ method, params });
    return answer(params as never);
  };
  const worker = { running: true, request };
  const forwards = {
    start: (params: unknown) => request(forwardRequests.startForward, params),
    stop: (id: string) => request(forwardRequests.stopForward, { id }),
  };
  const views = { reveal: () => Promise.resolve() };
  return {
    sent,
    deps: {
      worker,
      forwards,
      views,
      settings: { cluster: { protectedContexts: [], kubeconfig: [] } },
    } as never,
  };
}

test('Delete Pod deletes all selected pods after one confirmation that names them', async () => {
  const { sent, deps: all } = deps();
  fake.reset('Delete');
  const pods = [ordinalRow(0), ordinalRow(1), ordinalRow(2)];
  await deletePod(all, pods[1], pods);
  assert.deepEqual(
    sent.map(({ method, params }) => [method, (params as { pod: { uid: string } }).pod.uid]),
    ['uid-0', 'uid-1', 'uid-2'].map((uid) => [podRequests.deletePod.method, uid]),
  );
  const [question = '', ...others] = fake.texts('dialog');
  assert.deepEqual(others, []);
  assert.match(question, /^Delete 3 pods\?\nshop\/web-0\nshop\/web-1\nshop\/web-2\n/);
});

test("Delete Pod ignores selected rows that aren't pods, such as the set of a selected pod", async () => {
  const { sent, deps: all } = deps();
  fake.reset('Delete');
  await deletePod(all, ordinalRow(0), [setRow, ordinalRow(0), claim, ordinalRow(1, false)]);
  assert.deepEqual(sent.length, 1);
  assert.match(fake.texts('dialog')[0] ?? '', /^Delete pod web-0\?/);
});

test('Delete Pod asks for a pod if a set is selected without any of its pods', async () => {
  const other = { ...ordinalRow(0).row, set: { ...set, uid: 'other', name: 'other' } };
  const { sent, deps: all } = deps(() => ({
    set,
    ports: [],
    members: [ordinalRow(4).row, ordinalRow(5).row],
  }));
  fake.reset('web-5', 'Delete');
  await deletePod(all, { row: other }, [{ row: other }, setRow]);
  assert.match(fake.texts('dialog')[0] ?? '', /^Delete 2 pods\?\nshop\/web-0\nshop\/web-5\n/);
  assert.equal(sent.filter(({ method }) => method === podRequests.deletePod.method).length, 2);
});

test("deletes the other pods if one can't be deleted, and reports that one", async () => {
  const { sent, deps: all } = deps(({ pod }: { pod: { name: string } }) => {
    if (pod.name === 'web-1') throw new UserError({ code: 'conflict', message: 'The pod was re-created.' });
  });
  fake.reset('Delete');
  const pods = [ordinalRow(0), ordinalRow(1), ordinalRow(2)];
  await assert.rejects(deletePod(all, pods[0], pods), { message: 'web-1: The pod was re-created.' });
  assert.equal(sent.length, 3);
});

test("uses only the clicked row if it isn't selected", async () => {
  const { sent, deps: all } = deps();
  fake.reset('Delete');
  // VS Code passes no selection if the clicked row isn't selected.
  await deletePod(all, ordinalRow(7), undefined);
  assert.deepEqual(
    sent.map(({ params }) => (params as { pod: { name: string } }).pod.name),
    ['web-7'],
  );
});

test('Port Forward starts a forward for each selected pod, each on its own port', async () => {
  const { sent, deps: all } = deps(({ localPort }: { localPort: number }) => ({
    key: '',
    id: '',
    localPort,
  }));
  await portForward(all, ordinalRow(0), [ordinalRow(0), ordinalRow(1), ordinalRow(2, false)]);
  assert.deepEqual(
    sent.map(({ params }) => (params as { localPort: number }).localPort),
    [8080, 8081, 8082],
  );
  assert.deepEqual(fake.shown, [], 'nothing to ask');
});

test('Stop Port Forward and Copy Address apply to all selected forwards', async () => {
  const { sent, deps: all } = deps();
  const rows = [forward('a', 8080), forward('b', 8081)];
  await copyForwardAddress(all, rows[0], rows);
  assert.equal(fake.clipboard, 'localhost:8080\nlocalhost:8081');
  await stopForward(all, rows[1], rows);
  assert.deepEqual(
    sent.map(({ params }) => params),
    [{ id: 'a' }, { id: 'b' }],
  );
});

test("Delete Pod doesn't promise a new pod on a node that isn't ready", async () => {
  const facts = { kind: 'nodeMember', node: 'n1', state: 'notReady', reasons: [{ code: 'nodeNotReady' }] };
  fake.reset('Delete');
  await deletePod(deps().deps, {
    row: { ...ordinalRow(0).row, ...facts, set: { ...set, kind: 'DaemonSet' } },
  });
  assert.match(fake.texts('dialog').join(), /until node n1 is ready again/);
  const rows = [ordinalRow(0), ordinalRow(1)].map(({ row }) => {
    assert.ok(row.kind === 'ordinal');
    return { row: { ...row, reasons: facts.reasons, pod: { ...row.pod, node: 'n1' } } };
  });
  fake.reset('Delete');
  await deletePod(deps().deps, rows[0], rows);
  const said = fake.texts('dialog').join();
  assert.deepEqual(said.match(/Node n1 is not ready|Data outside/g), [
    'Node n1 is not ready',
    'Data outside',
  ]);
});
