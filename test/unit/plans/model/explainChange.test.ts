import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explainChange } from '../../../../src/plans/model/explainChange.ts';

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
  const changes = explainChange(pod(1), pod(2));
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
  assert.deepEqual(explainChange(before, same), []);
  const other = pod({ effect: 'NoExecute', key: 'a' }, { containerPort: 80, protocol: 'TCP' });
  assert.deepEqual(explainChange(before, other), [{ path: 'spec.tolerations' }]);
});
