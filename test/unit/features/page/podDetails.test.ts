import assert from 'node:assert/strict';
import { test } from 'node:test';
import { containerFact, dnsNames, volumeLines } from '../../../../src/features/page/podDetails.ts';
import type { ContainerFacts } from '../../../../src/state/objects/objects.ts';

test('lists the DNS names of a pod and of the Services that select it', () => {
  const service = (name: string, clusterIP: string, selector: object | null): object => ({
    metadata: { name, namespace: 'shop' },
    spec: { clusterIP, selector },
  });
  const services = [
    service('public', '10.0.0.1', { app: 'web' }),
    service('web', 'None', { app: 'web' }),
    service('other', 'None', { app: 'other' }),
    service('external', 'None', null),
  ];
  const metadata = { labels: { app: 'web' } };
  const pod = { kind: 'Pod', metadata, spec: { hostname: 'web-0', subdomain: 'web' } };
  assert.deepEqual(dnsNames(pod, services), ['web-0.web.shop.svc', 'public.shop.svc', 'web.shop.svc']);
});

test('names the source of each volume, except for claims and the service account token', () => {
  const volumes = [
    { name: 'data', persistentVolumeClaim: { claimName: 'data-web-0' } },
    { name: 'scratch', ephemeral: {} },
    { name: 'tls', secret: { secretName: 'web-tls' } },
    { name: 'tmp', emptyDir: {} },
    { name: 'kube-api-access-x7', projected: {} },
  ];
  assert.deepEqual(volumeLines({ spec: { volumes } }), ['tls: secret web-tls', 'tmp: emptyDir']);
});

const container: ContainerFacts = {
  name: 'main',
  init: false,
  sidecar: false,
  ready: false,
  started: false,
  restarts: 0,
  state: 'absent',
  resources: { requests: { cpu: '100m' }, limits: { memory: '1Gi' } },
};

test('describes how a container last exited, and keeps each text on one line', () => {
  const crashed: ContainerFacts = {
    ...container,
    state: 'waiting',
    reason: 'CrashLoopBackOff',
    message: 'back-off\nDNS names',
    restarts: 4,
    lastReason: 'OOMKilled',
    lastExitCode: 137,
    lastFinished: 0,
  };
  assert.deepEqual(containerFact(crashed, { image: 'web:2' }, undefined, 180_000)[0]?.lines, [
    'web:2 · CrashLoopBackOff · 4 restarts',
    'back-off DNS names',
    'Last exit: OOMKilled, exit code 137 · 3m ago',
    'Requests: cpu 100m · Limits: memory 1Gi',
  ]);
});

test('shows the usage of a container instead of its requests', () => {
  const usage = { cpu: { used: 20, request: 100 }, memory: { used: 30, limit: 256 } };
  assert.deepEqual(containerFact({ ...container, init: true }, undefined, usage, 0), [
    {
      label: 'Init container main',
      lines: ['Not started', 'CPU 20m (request 100m) · Memory 30Mi (limit 256Mi)'],
    },
  ]);
});
