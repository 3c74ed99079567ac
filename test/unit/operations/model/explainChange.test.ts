import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explainChange } from '../../../../src/operations/model/explainChange.ts';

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
