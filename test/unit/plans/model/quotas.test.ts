import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nano } from '../../../../src/domain/quantity.ts';
import type { SimulatedObject } from '../../../../src/plans/model/item.ts';
import { Quotas } from '../../../../src/plans/model/quotas.ts';
import { computeUsage } from '../../../../src/plans/model/quotaUsage.ts';
import { item } from '../support.ts';

const cpu = (amount: number, more: object = {}) => ({
  resources: { requests: { cpu: String(amount) } },
  ...more,
});
const podWith = (name: string, spec: object): SimulatedObject => item('Pod', name, {}, { spec });
const cpuOf = (spec: object): number =>
  Number((computeUsage(podWith('a', spec)).get('requests.cpu') ?? 0n) / nano);

function quotasOf(spec: object, used: object, ...others: readonly SimulatedObject[]): Quotas {
  const items = [item('Quota', 'limit', {}, { spec, status: { used } }), ...others];
  return new Quotas(new Map(items.map((one) => [one.uid, one])), items);
}

test('a pod needs the most that runs at one time, and its overhead', () => {
  const sidecar = cpu(1, { restartPolicy: 'Always' });
  assert.equal(cpuOf({ containers: [cpu(1), cpu(2)], initContainers: [sidecar] }), 4);
  assert.equal(cpuOf({ containers: [cpu(1)], initContainers: [sidecar, cpu(5)] }), 6);
  assert.equal(cpuOf({ containers: [cpu(1)], initContainers: [cpu(5), sidecar] }), 5);
  assert.equal(cpuOf({ containers: [{ resources: { limits: { cpu: '3' } } }], overhead: { cpu: '1' } }), 4);
  assert.equal(cpuOf({ containers: [cpu(1)], ...cpu(8) }), 8);
});

test('a deleted pod makes room for one of its size', () => {
  const old = podWith('old', { containers: [cpu(2)] });
  const quotas = quotasOf({ hard: { 'requests.cpu': '4' } }, { 'requests.cpu': '4' }, old);
  const [same, larger] = [
    podWith('same', { containers: [cpu(2)] }),
    podWith('larger', { containers: [cpu(3)] }),
  ];
  assert.deepEqual(quotas.exceededBy(same), ['requests.cpu']);
  quotas.release(old);
  assert.deepEqual([quotas.exceededBy(same), quotas.exceededBy(larger)], [[], ['requests.cpu']]);
});

test('a quota applies only to the pods in its scope', () => {
  const matchExpressions = [{ scopeName: 'PriorityClass', operator: 'In', values: ['high'] }];
  const quotas = quotasOf(
    { hard: { pods: '0' }, scopes: ['NotBestEffort'], scopeSelector: { matchExpressions } },
    {},
  );
  const exceeded = (spec: object) => quotas.exceededBy(podWith('a', spec));
  assert.deepEqual(exceeded({ priorityClassName: 'high', containers: [cpu(1)] }), ['pods']);
  assert.deepEqual(exceeded({ priorityClassName: 'low', containers: [cpu(1)] }), []);
  assert.deepEqual(exceeded({ priorityClassName: 'high', containers: [{}] }), []);
});
