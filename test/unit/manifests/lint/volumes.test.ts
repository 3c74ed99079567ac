import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setExample } from '../../../support/examples.ts';
import { find, fixed } from './support.ts';

const levels = (code: string, text: string, ...others: string[]): string =>
  find(text, others)
    .filter((finding) => finding.code === code)
    .map(({ severity }) => severity)
    .join();

function set(image: string, path: string, { pod = '', container = '', claim = '' } = {}): string {
  const mounts = path && `volumeMounts:\n- {name: data, mountPath: ${path}}\n`;
  const spec = `volumeClaimTemplates:\n- metadata: {name: data}\n  spec: {${claim}}`;
  return setExample('StatefulSet', { image, pod, spec, container: mounts + container });
}

const object = (kind: string, rest: string): string =>
  `apiVersion: ${kind === 'StorageClass' ? 'storage.k8s.io/' : ''}v1\nkind: ${kind}\nmetadata: {name: a}\n${rest}\n`;

describe('fs-group-missing', () => {
  const code = 'fs-group-missing';

  it('knows the users of images', () => {
    for (const [image, user] of Object.entries({
      'elasticsearch:7.17.0': 1000,
      'opensearchproject/opensearch': 1000,
      'apache/kafka:4.0.0': 1000,
      'confluentinc/cp-kafka:7.5.0': 1000,
      'bitnamilegacy/redis:7': 1001,
      'quay.io/prometheus/prometheus:v3.0.0': 65534,
      'grafana/grafana:11.0.0': 472,
      'grafana/grafana:5.1.3': 472,
      'apache/nifi:1.14.0': 1000,
      'apache/nifi-registry': 1000,
    })) {
      assert.match(fixed(set(image, '/a'), /Set fsGroup/), new RegExp(`fsGroup: ${user}\n`), image);
    }
    for (const image of [
      'mongo:8',
      'grafana/grafana:5.0.0',
      'confluentinc/cp-kafka:5.5.0',
      'acme/kafka',
      'bitnami/kubectl',
    ])
      assert.equal(levels(code, set(image, '/a')), '', image);
  });

  it('accepts other ways to get access', () => {
    const init = (command: string): string =>
      `initContainers: [{name: a, image: a, command: [${command}], volumeMounts: [{name: data, mountPath: /a}]}]`;
    for (const parts of [
      { pod: init('chown, x, /a') },
      { container: 'securityContext: {runAsUser: 0}' },
      { container: 'env: [{name: TAKE_FILE_OWNERSHIP, value: x}]' },
      { claim: 'storageClassName: local-path' },
    ])
      assert.equal(levels(code, set('elasticsearch:7.17.0', '/a', parts)), '');
    assert.equal(levels(code, set('elasticsearch:7.17.0', '/a', { pod: init('ls, /a') })), 'warning');
  });
});

describe('data-at-volume-root', () => {
  const code = 'data-at-volume-root';
  const path = '/var/lib/postgresql/data';

  it('reports only servers that fail', () => {
    for (const [image, directory, level] of [
      ['postgres:17', path, 'warning'],
      ['pgvector/pgvector:pg16', path, 'warning'],
      ['postgres:17', `${path}, subPath: a`, ''],
      ['postgres:18', '/var/lib/postgresql', ''],
      ['mysql:5.7.44', '/var/lib/mysql', 'warning'],
      ['mysql:5.6', '/var/lib/mysql', ''],
      ['mysql:8.4', '/var/lib/mysql', ''],
      ['confluentinc/cp-kafka:7.5.0', '/var/lib/kafka/data', 'warning'],
    ] as const)
      assert.equal(levels(code, set(image, directory)), level, image);
  });

  it('accepts volumes without lost+found', () => {
    const text = set('postgres:17', path, { claim: 'storageClassName: a' });
    assert.equal(levels(code, text, object('StorageClass', 'provisioner: ebs.csi.aws.com')), 'warning');
    for (const other of [
      object('StorageClass', 'provisioner: efs.csi.aws.com'),
      object('StorageClass', 'parameters: {fsType: xfs}'),
      object('PersistentVolume', 'spec: {storageClassName: a, hostPath: {path: /a}}'),
    ])
      assert.equal(levels(code, text, other), '', other);
  });

  it('looks for PGDATA in envFrom', () => {
    const text = set('postgres:17', path, { container: 'envFrom: [{configMapRef: {name: a}}]' });
    assert.equal(levels(code, text), '');
    assert.equal(levels(code, text, object('ConfigMap', `data: {PGDATA: ${path}/a}`)), '');
    assert.equal(levels(code, text, object('ConfigMap', 'data: {POSTGRES_DB: a}')), 'warning');
  });

  it('has a fix that leaves the data in place', () => {
    const text = fixed(set('postgres:17', path), /lost\+found/);
    assert.equal(levels(code, text), '');
    assert.doesNotMatch(text, /PGDATA|subPath/);
  });
});

describe('data-not-kept', () => {
  const code = 'data-not-kept';

  it('mounts the claim that exists', () => {
    const pod = 'volumes: [{name: data, persistentVolumeClaim: {claimName: a}}]';
    for (const text of [set('mongo:8', ''), setExample('StatefulSet', { image: 'mongo:8', pod })])
      assert.match(fixed(text, /Mount claim/), /- name: data\n +mountPath: \/data\/db\n/);
    const parts = { container: '- {name: key, mountPath: /etc/key}' };
    assert.equal(fixed(set('mongo:8', '/a', parts), /Mount the claim/), set('mongo:8', '/data/db', parts));
  });

  it('leaves misspelled and misplaced mounts to other rules', () => {
    assert.equal(levels(code, set('mongo:8', '/data/db').replace('volumeMounts', 'volumeMount')), '');
    assert.equal(levels(code, set('mongo:8', '', { pod: 'volumeMounts: [{mountPath: /data/db}]' })), '');
  });

  it('knows the directory of a config server', () => {
    const parts = { container: 'args: [--configsvr]' };
    assert.equal(levels(code, set('mongo:8', '/data/configdb', parts)), '');
    assert.equal(levels(code, set('mongo:8', '/data/db', parts)), 'warning');
  });
});

it('hostpath-in-set: reports only the data of a database that can move', () => {
  const level = (image: string, pod = ''): string =>
    levels(
      'hostpath-in-set',
      setExample('StatefulSet', {
        image,
        pod: `volumes: [{name: a, hostPath: {path: /a}}]\n${pod}`,
        container: 'volumeMounts: [{name: a, mountPath: /data/db}]',
      }),
    );
  assert.deepEqual([level('mongo:8'), level('mongo:8', 'nodeName: a'), level('csi:1')], ['warning', '', '']);
});

it('node-logs-not-mounted: mounts the targets of links for any image', () => {
  for (const more of ['', '- {name: pods, hostPath: {path: /var/log/pods}}']) {
    const text = setExample('DaemonSet', {
      pod: `volumes:\n- {name: a, hostPath: {path: /var/log/containers/}}\n${more}`,
      container: 'volumeMounts:\n- {name: a, mountPath: /var/log/containers}',
    });
    assert.equal(levels('node-logs-not-mounted', text), 'warning');
    const after = fixed(text, /Mount the node's \/var\/log\/pods/);
    assert.equal(levels('node-logs-not-mounted', after), '');
    assert.equal(after.match(/hostPath/g)?.length, 2);
  }
});

it('volume-unused: reports a claim template that no other finding explains', () => {
  assert.equal(levels('volume-unused', set('web:1', '')), 'info');
  const mounted = set('web:1', '/a');
  for (const text of [mounted, set('mongo:8', ''), mounted.replace('data, mountPath', 'dat, mountPath')])
    assert.equal(levels('volume-unused', text), '');
});
