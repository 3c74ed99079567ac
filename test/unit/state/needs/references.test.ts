import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findPodReferences } from '../../../../src/state/needs/references.ts';

test('lists the ConfigMaps and Secrets of variables and mounts', () => {
  const references = findPodReferences({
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
    { kind: 'ConfigMap', name: 'settings', key: undefined, isOptional: false, isReadOnce: true },
    { kind: 'Secret', name: 'login', key: 'password', isOptional: false, isReadOnce: true },
    { kind: 'Secret', name: 'certificate', key: undefined, isOptional: false, isReadOnce: false },
    { kind: 'ConfigMap', name: 'scripts', key: undefined, isOptional: false, isReadOnce: true },
  ]);
});

test('lists the keys of projected volumes, and which are optional', () => {
  const sources = [
    { secret: { name: 'login', items: [{ key: 'user' }, { key: 'password' }] } },
    { configMap: { name: 'extra', optional: true } },
  ];
  const references = findPodReferences({
    containers: [{ volumeMounts: [{ name: 'all' }] }],
    volumes: [{ name: 'all', projected: { sources } }],
  });
  assert.deepEqual(
    references.map(({ name, key, isOptional }) => [name, key, isOptional]),
    [
      ['login', 'user', false],
      ['login', 'password', false],
      ['extra', undefined, true],
    ],
  );
});
