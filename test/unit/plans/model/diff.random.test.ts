import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../support/fastCheck.ts';
import { diff } from '../../../../src/plans/model/diff.ts';
import { changeText, describeChanges } from '../../../../src/plans/model/changeText.ts';

test('omits the values that can be credentials, and keeps the others', () => {
  const pod = (n: number) => ({
    metadata: { annotations: { note: `a${n}` }, labels: { tier: `a${n}` } },
    spec: {
      containers: [
        {
          name: 'main',
          env: [{ name: 'A', value: `a${n}` }],
          readinessProbe: { httpGet: { httpHeaders: [{ name: 'X-Pin', value: `a${n}` }] } },
        },
      ],
      volumes: [
        { name: 'share', csi: { volumeAttributes: { password: `a${n}`, source: `smb://me:a${n}@files` } } },
        { name: 'keys', secret: { secretName: `a${n}` } },
      ],
    },
  });
  const changes = describeChanges(diff(pod(1), pod(2)), 'Pod');
  assert.equal(changes.length, 7);
  assert.deepEqual(
    changes.filter(({ from, to }) => from ?? to),
    ['metadata.labels.tier', 'spec.volumes[keys].secret.secretName'].map((path) => ({
      path,
      from: 'a1',
      to: 'a2',
    })),
  );
});

test('ignores the order of keys, even in lists whose items have no names', () => {
  const pod = (toleration: object, port: object) => ({
    spec: { tolerations: [toleration], containers: [{ name: 'main', ports: [port] }] },
  });
  const before = pod({ key: 'a', effect: 'NoSchedule' }, { protocol: 'TCP', containerPort: 80 });
  const same = pod({ effect: 'NoSchedule', key: 'a' }, { containerPort: 80, protocol: 'TCP' });
  assert.deepEqual(diff(before, same), []);
  const other = pod({ effect: 'NoExecute', key: 'a' }, { containerPort: 80, protocol: 'TCP' });
  assert.partialDeepStrictEqual(diff(before, other), [{ path: ['spec', 'tolerations'] }]);
});

test('reports swapped items, but no new order for an added one', () => {
  const env = (...names: string[]) => ({ env: names.map((name) => ({ name })) });
  assert.equal(changeText(describeChanges(diff(env('A', 'B'), env('B', 'A')), 'Pod')), 'env reordered');
  assert.deepEqual(diff(env('A', 'B'), env('A', 'C', 'B')), [
    { type: 'value', path: ['env', { name: 'C' }], before: undefined, after: { name: 'C' } },
  ]);
});

test('is empty exactly if the objects are equal', async () => {
  // With so few values, many pairs are equal, or differ only in their order.
  const item = fc.record({ name: fc.constantFrom('A', 'B'), value: fc.constantFrom(0, '0') });
  const value = fc.oneof(fc.array(item, { maxLength: 3 }), item, fc.constantFrom('', false, {}));
  await fc.assert(
    fc.property(fc.array(value, { minLength: 20, maxLength: 20 }), (values) => {
      for (const a of values) {
        for (const b of values)
          assert.equal(diff({ spec: a }, { spec: b }).length === 0, JSON.stringify(a) === JSON.stringify(b));
      }
    }),
  );
});

test('says that the key of a Secret is removed, without its value', () => {
  assert.equal(changeText(describeChanges(diff({ data: { key: 'x' } }, {}), 'Secret')), 'data.key removed');
});
