import assert from 'node:assert/strict';
import { test } from 'node:test';
import { referencesOf } from '../../../../src/state/needs/references.ts';

test('lists the ConfigMaps and Secrets of variables and mounts', () => {
  const references = referencesOf({
    containers: [
      {
        envFrom: [{ configMapRef: { name: 'settings' } }],
        env: [{ value: 'plain' }, { valueFrom: { secretKeyRef: { name: 'login', key: 'password' } } }],
        volumeMounts: [{ name: 'tls' }, { name: 'tmp' }],
      },
    ],
    initContainers: [{ volumeMounts: [{ name: 'scripts', subPath: 'init.sh' }] }],
    volumes: [
      { name: 'tls', secret: { secretName: 'certificate' } },
      { name: 'scripts', configMap: { name: 'scripts' } },
      { name: 'tmp', emptyDir: {} },
    ],
  });
  assert.deepEqual(references, [
    { kind: 'ConfigMap', name: 'settings', key: undefined, isReadOnce: true },
    { kind: 'Secret', name: 'login', key: 'password', isReadOnce: true },
    { kind: 'Secret', name: 'certificate', key: undefined, isReadOnce: false },
    { kind: 'ConfigMap', name: 'scripts', key: undefined, isReadOnce: true },
  ]);
});
