import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake } from '../../../support/fakeVscode.ts';
import { planRequests } from '../../../../src/operations/plan/protocol.ts';
import { stateRequests } from '../../../../src/state/protocol.ts';
import { podRequests } from '../../../../src/operations/pods/protocol.ts';

const { restartSet } = await import('../../../../src/operations/rollout/restart.ui.ts');

const set = { context: 'ctx', namespace: 'shop', kind: 'StatefulSet', name: 'db', uid: 'set' };
const failedNode = { code: 'nodeNotReady', isAvailable: true };

/**
 * Restarts a set that uses the OnDelete update strategy. Returns the write requests, each with the pods' states at the time it was sent.
 */
async function restart(...states: readonly string[]): Promise<readonly string[]> {
  const current = [...states];
  const sent: string[] = [];
  const members = (): object[] =>
    current.map((state, i) => ({
      ...{ kind: 'ordinal', name: `db-${i}`, state, reasons: state === 'notReady' ? [failedNode] : [] },
      ...(state === 'waiting' ? {} : { pod: { ref: { ...set, name: `db-${i}` }, node: `n${i}` } }),
    }));
  const request = ({ method }: { method: string }, params: { pod: { name: string } }): Promise<unknown> => {
    if (method === planRequests.setSpec.method) return Promise.resolve({ updatesOnDelete: true });
    if (method === stateRequests.members.method) return Promise.resolve({ members: members() });
    if (method === podRequests.firstUnready.method) {
      const result = members().find((_, i) => current[i] !== 'ready');
      // Simulate the controller, which makes all pods ready.
      if (sent.length > 0) current.fill('ready');
      return Promise.resolve(result);
    }
    if (method === planRequests.checkChange.method) return Promise.resolve(false);
    if (method === planRequests.terminatingClaims.method) return Promise.resolve({ names: [] });
    const { name } = params.pod;
    if (current[Number(name.slice(3))] === 'starting') {
      current.fill('ready');
      return Promise.resolve(false);
    }
    sent.push(`${method} ${name} (${current.join()})`);
    if (method === podRequests.deletePod.method) current[Number(name.slice(3))] = 'missing';
    return Promise.resolve({});
  };
  fake.reset('Restart');
  const deps = { worker: { request }, settings: { cluster: { kubeconfig: [] } } };
  await restartSet(deps as never, { row: { kind: 'statefulset', set } });
  return sent;
}

test("first restarts pods that aren't ready, then the others one by one", async () => {
  assert.deepEqual(await restart('ready', 'failing', 'ready'), [
    'pod/delete db-1 (ready,failing,ready)',
    'pod/replace db-2 (ready,ready,ready)',
    'pod/replace db-0 (ready,ready,ready)',
  ]);
  assert.match(fake.texts('dialog')[0] ?? '', /These pods aren't ready and will be deleted first: db-1\./);
});

test("restarts the only pod although it isn't ready", async () => {
  assert.deepEqual(await restart('failing', 'waiting'), ['pod/delete db-0 (failing,waiting)']);
});

test('says that there is nothing to restart', async () => {
  await assert.rejects(restart('waiting'), { message: 'db currently has no pod.' });
});

test('restarts a pod in turn if it has become ready since the confirmation', async () => {
  assert.deepEqual(await restart('ready', 'starting'), [
    'pod/replace db-1 (ready,ready)',
    'pod/replace db-0 (ready,ready)',
  ]);
});

test('warns that the restart waits for failed nodes', async () => {
  await restart('failing', 'notReady');
  assert.match(fake.texts('dialog')[0] ?? '', /The restart waits for these nodes, which aren't ready: n1\./);
});
