import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import type { Row } from '../../../../src/views/rows/rows.ts';
import { fake } from '../../../support/fakeVscode.ts';

const { copyAsKubectl } = await import('../../../../src/operations/kubectl/copyAsKubectl.ui.ts');

beforeEach(() => fake.reset());

const set = { kind: 'StatefulSet', context: 'my cluster', namespace: 'shop', name: 'web', uid: 'web' };
const ports = [
  { port: 8080, protocol: 'TCP', container: 'main' },
  { port: 53, protocol: 'UDP', container: 'main' },
];

function pod(ordinal: number, containers: readonly string[] = ['main']): { row: Row } {
  const ref = { context: 'my cluster', namespace: 'shop', name: `web-${ordinal}`, uid: `uid-${ordinal}` };
  return { row: { type: 'ordinal', set, ordinal, pod: { ref, ports, containers } } as never };
}

async function copied(label: string, ...rows: readonly { row: Row }[]): Promise<string> {
  fake.reset(label);
  await copyAsKubectl({ settings: { cluster: { kubeconfig: [] } } } as never, rows[0], rows);
  return fake.clipboard;
}

test('copies commands for a pod', async () => {
  const start = "kubectl --context 'my cluster' -n shop";
  assert.equal(await copied('kubectl get', pod(0)), `${start} get pod/web-0 -o wide`);
  assert.equal(await copied('kubectl logs', pod(0)), `${start} logs pod/web-0 --tail=100 -f`);
  assert.equal(await copied('kubectl exec', pod(0)), `${start} exec -it pod/web-0 -- sh`);
  assert.equal(await copied('kubectl port-forward', pod(0)), `${start} port-forward pod/web-0 8080`);
  assert.equal(
    await copied('kubectl exec', pod(0, ['db', 'agent'])),
    `${start} exec -it pod/web-0 -c db -- sh`,
  );
});

test('copies one line for each selected row', async () => {
  const start = "kubectl --context 'my cluster' -n shop delete";
  assert.equal(await copied('kubectl delete', pod(0), pod(2)), `${start} pod/web-0\n${start} pod/web-2`);
});

test('offers no port forward for a workload without ports', async () => {
  const row = { row: { type: 'statefulset', set, ports: [] } as never };
  assert.match(await copied('kubectl describe', row), /describe statefulset\/web$/);
  const [offered = ''] = fake.texts('pick');
  assert.match(offered, /kubectl delete/);
  assert.doesNotMatch(offered, /port-forward/);
});
