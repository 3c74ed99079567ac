import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type LogPods, type LogSource, logTitle, sourceId } from '../../../../src/features/logs/logs.ts';
import type { Row } from '../../../../src/views/rows/rows.ts';
import { fake } from '../../../support/fakeVscode.ts';

const { showPodLogs, showPreviousLog } = await import('../../../../src/features/logs/showPodLogs.ui.ts');

const set = { kind: 'StatefulSet', context: 'c', namespace: 'shop', name: 'web', uid: 'web' };

function pod(ordinal: number, containers: readonly string[] = ['main'], uid = `uid-${ordinal}`): Row {
  const name = `web-${ordinal}`;
  const ref = { context: 'c', namespace: 'shop', name, uid };
  const facts = {
    ref,
    containers,
    status: 'Running',
    ready: 1,
    total: 1,
    restarts: 0,
    created: 0,
    ports: [],
  };
  return { type: 'ordinal', key: name, name, set, ordinal, state: 'ready', pod: facts } as never;
}

/** The keys of the logs from the last call of `opened`. */
let keys: readonly string[] = [];

/** Runs the command and returns the name and pods of each opened log. */
async function opened(rows: readonly Row[], ...answers: readonly string[]) {
  fake.reset(...answers);
  const logs: LogSource[] = [];
  const podLogs = { open: (log: (typeof logs)[0]) => Promise.resolve(void logs.push(log)) };
  const members = [pod(0, ['main', 'agent']), pod(1, ['main', 'agent'])];
  const request = (_: unknown, { name }: typeof set) =>
    Promise.resolve({ set, members: name === 'empty' ? [] : members, containers: ['main', 'backup'] });
  const worker = { request };
  const nodes = rows.map((row) => ({ row }));
  await showPodLogs({ worker, podLogs } as never, nodes[0], nodes);
  keys = logs.map(sourceId);
  return logs.map(({ of, ...source }) => ({
    name: logTitle({ of, ...source }, 0),
    pods: 'set' in of ? of.set.name : of.pods.map((one) => one.pod.name),
    containers: 'set' in of ? of.containers : of.pods.map(({ containers }) => containers.join()),
  }));
}

test('opens the log of one pod, and merges the logs of several', async () => {
  assert.deepEqual(await opened([pod(0)]), [{ name: 'web-0.log', pods: ['web-0'], containers: ['main'] }]);
  assert.deepEqual(await opened([pod(0), pod(1), pod(2)]), [
    { name: 'web-0+2.pods.log', pods: ['web-0', 'web-1', 'web-2'], containers: ['main', 'main', 'main'] },
  ]);
});

test('opens the log of a whole set, and asks only once which containers to show', async () => {
  const row = { type: 'statefulset', set } as never;
  assert.deepEqual(await opened([row], 'All containers'), [
    { name: 'web.pods.log', pods: 'web', containers: ['main', 'agent'] },
  ]);
  assert.deepEqual(await opened([pod(0, ['main', 'agent']), pod(1, ['main', 'agent'])], 'agent'), [
    { name: 'web-0+1.agent.pods.log', pods: ['web-0', 'web-1'], containers: ['agent', 'agent'] },
  ]);
  assert.equal(fake.texts('pick').length, 1);
  const [one] = await opened([pod(0, ['main', 'agent'])], 'agent');
  assert.equal(one?.name, 'web-0.agent.log');
  const [ofSet] = await opened([row], 'agent');
  assert.equal(ofSet?.name, 'web.agent.pods.log');
});

test("offers a container that only a node's new pod has for the log of a set", async () => {
  fake.reset('sidecar');
  const members = [pod(0), { ...pod(1, ['main', 'sidecar']), type: 'nodeMember', second: 'new' }];
  const worker = { request: () => Promise.resolve({ set, members, containers: [] }) };
  const logs: LogPods[] = [];
  const podLogs = { open: ({ of }: { of: LogPods }) => Promise.resolve(void logs.push(of)) };
  await showPodLogs({ worker, podLogs } as never, { row: { type: 'daemonset', set } });
  assert.deepEqual(logs, [{ set, containers: ['sidecar'] }]);
});

test('opens a separate log for other containers of the same pods', async () => {
  const pods = [pod(0, ['main', 'agent']), pod(1, ['main', 'agent'])];
  await opened(pods, 'agent');
  const agents = keys;
  await opened(pods, 'main');
  assert.notDeepEqual(keys, agents);
  await opened(pods, 'agent');
  assert.deepEqual(keys, agents);
});

test("offers the template's containers if a set has no pods", async () => {
  const [log] = await opened([{ type: 'statefulset', set: { ...set, name: 'empty' } } as never], 'backup');
  assert.deepEqual(log?.containers, ['backup']);
});

test("opens the current or previous log of a container's row without asking", async () => {
  const ref = { context: 'c', namespace: 'shop', name: 'web-0', uid: 'uid-0' };
  const row = { type: 'container', pod: ref, name: 'agent', restarts: 1 };
  assert.deepEqual(await opened([row as never]), [
    { name: 'web-0.agent.log', pods: ['web-0'], containers: ['agent'] },
  ]);
  const logs: unknown[] = [];
  const open = ({ of, range }: { of: LogPods; range: object }) =>
    Promise.resolve(void logs.push({ of, range }));
  await showPreviousLog({ podLogs: { open } } as never, { row });
  assert.deepEqual(logs, [
    { of: { pods: [{ pod: ref, containers: ['agent'] }] }, range: { previous: true } },
  ]);
});

test('returns to the log of all containers after the pod was re-created with another one', async () => {
  await opened([pod(0, ['main', 'agent'])], 'All containers');
  const before = keys;
  await opened([pod(0, ['main', 'agent', 'added'], 'next')], 'All containers');
  assert.deepEqual(keys, before);
});
