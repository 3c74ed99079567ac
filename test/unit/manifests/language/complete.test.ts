import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { ClusterNameLookup } from '../../../../src/manifests/language/sources.ts';
import { accepting, labels, offered } from './support.ts';

const set = (spec: string, container = '', pod = ''): string => `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: db
  namespace: data
spec:
${spec}  selector:
    matchLabels:
      app: db
  template:
    metadata:
      labels:
        app: db
        tier: back
    spec:
${pod}      containers:
        - name: db
          image: registry.example/db:1
          ports:
            - name: sql
              containerPort: 5432
            - containerPort: 9187
${container}  volumeClaimTemplates:
    - metadata:
        name: data
`;

const service = `apiVersion: v1
kind: Service
metadata:
  name: db-pods
spec:
  clusterIP: None
  selector:
    app: db
`;

const secret = `apiVersion: v1
kind: Secret
metadata:
  name: login
stringData:
  user: admin
  password: x
`;

describe('completing keys', () => {
  test('offers the missing fields of a map, required ones first', async () => {
    const found = await labels(set('').replace('          image: registry.example/db:1\n', '          ¦\n'));
    assert.equal(found[0], 'image');
    assert.ok(found.includes('livenessProbe'));
    for (const there of ['name', 'ports']) assert.ok(!found.includes(there), there);
  });

  test('shows the type of each field, and whether it is required', async () => {
    const found = await offered(set('').replace('image: registry.example/db:1', 'im¦'));
    assert.equal(found.find(({ label }) => label === 'image')?.detail, 'string, required');
    assert.equal(found.find(({ label }) => label === 'env')?.detail, '[]EnvVar');
  });

  test('inserts the next line for maps and lists', async () => {
    assert.match(
      await accepting(set('  ¦\n'), 'updateStrategy'),
      /\n {2}updateStrategy:\n {4}\n {2}selector/,
    );
    assert.match(await accepting(set('  ¦\n'), 'serviceName'), /\n {2}serviceName: \n {2}selector/);
    assert.match(await accepting(set('', '          env¦\n'), 'envFrom'), /\n {10}envFrom:\n {12}- \n/);
  });

  test('adds the missing dash of a list item', async () => {
    const text = await accepting(set('', '          env:\n            ¦\n'), 'name');
    assert.match(text, /env:\n {12}- name: \n/);
  });

  describe('completing keys below the dash of a list item', () => {
    test('offers a new item, and the fields of the current item with the correct indentation', async () => {
      const text = set('', '          env:\n            - name: A\n            ¦\n');
      assert.deepEqual(await labels(text), ['value', 'valueFrom', '-']);
      assert.match(await accepting(text, 'value'), /- name: A\n {14}value: \n/);
      assert.match(await accepting(text, 'valueFrom'), /- name: A\n {14}valueFrom:\n {16}\n/);
      assert.match(await accepting(text, '-'), /- name: A\n {12}- \n/);
      assert.match(await accepting(text.replace('¦', 'val¦'), 'value'), /- name: A\n {14}value: \n/);
    });

    test('offers only fields if the item continues below', async () => {
      const text = set('', '          env:\n            - name: A\n            ¦\n              value: x\n');
      assert.deepEqual(await labels(text), ['valueFrom']);
      assert.deepEqual(await labels(text.replace('¦', 'v¦')), ['valueFrom']);
    });

    test('if lists are not indented, offers the fields of the item before the fields of the map', async () => {
      const text = service + '  ports:\n  - port: 80\n  ¦\n';
      const found = await labels(text);
      assert.deepEqual(found.slice(0, 3), ['appProtocol', 'name', 'nodePort']);
      assert.ok(found.indexOf('targetPort') < found.indexOf('-'));
      assert.ok(found.indexOf('-') < found.indexOf('externalName'));
      assert.match(await accepting(text, 'externalName'), /\n {2}externalName: \n/);
      assert.match(await accepting(text, '-'), /\n {2}- \n/);
    });

    test('offers only a new item in a list of strings', async () => {
      assert.deepEqual(await labels(set('', '          args:\n            - a\n            ¦\n')), ['-']);
    });
  });

  test('works inside brackets', async () => {
    const text = set('  updateStrategy: {¦}\n');
    assert.deepEqual(await labels(text), ['rollingUpdate', 'type']);
    assert.match(await accepting(text, 'rollingUpdate'), /updateStrategy: \{rollingUpdate: \{\}\}/);
  });

  test('replaces a key that has a colon', async () => {
    assert.match(await accepting(set('  repl¦icaz: 3\n'), 'replicas'), /\n {2}replicas: 3\n/);
  });

  test('offers no keys or enum values if another language server does', async () => {
    assert.deepEqual(
      (await labels(set('  ¦\n'), { fields: false })).filter((label) => !label.startsWith('k8s-')),
      [],
    );
    assert.deepEqual(await labels(set('  podManagementPolicy: ¦\n'), { fields: false }), []);
  });

  test('offers nothing in block scalars and comments, or if the result would be invalid', async () => {
    for (const text of [
      'apiVersion: v1\nkind: ConfigMap\ndata:\n  a: |\n    b: c\n    ¦',
      `${set('')}# se¦`,
      set('  replicas: 1\n      ¦\n'),
      set('').replace('          ports:\n', '          ports:\n        ¦\n'),
    ]) {
      assert.deepEqual(await labels(text), [], text);
    }
  });
});

describe('completing values', () => {
  test('offers enum values', async () => {
    assert.deepEqual(await labels(set('  podManagementPolicy: ¦\n')), ['OrderedReady', 'Parallel']);
    assert.deepEqual(await labels(set('', '          imagePullPolicy:¦\n')), [
      'Always',
      'IfNotPresent',
      'Never',
    ]);
    assert.match(await accepting(set('  podManagementPolicy:¦\n'), 'Parallel'), /Policy: Parallel\n/);
    assert.deepEqual(await labels(set('', '', '      restartPolicy: ¦\n')), ['Always']);
    assert.deepEqual(await labels(set('', '          tty: ¦\n')), ['true', 'false']);
  });

  test('for serviceName, offers the Services in the file and in the workspace', async () => {
    const text = `${set('  serviceName: d¦\n')}---\n${service}`;
    assert.deepEqual(await labels(text), ['db-pods']);
    assert.deepEqual(await labels(set('  serviceName: ¦\n'), { others: [service] }), ['db-pods']);
    const elsewhere = service.replace('name: db-pods', 'name: db-pods\n  namespace: elsewhere');
    assert.deepEqual(await labels(set('  serviceName: ¦\n'), { others: [elsewhere] }), []);
  });

  test('offers volumes and claim templates as names of mounts', async () => {
    const mounts = '          volumeMounts:\n            - name: ¦\n';
    const text = set('', mounts, '      volumes:\n        - name: tmp\n          emptyDir: {}\n');
    assert.deepEqual(await labels(text), ['data', 'tmp']);
  });

  test('completes selectors with the labels of pods, and vice versa', async () => {
    const selector = service.replace('    app: db\n', '    ¦\n');
    assert.deepEqual(await labels(selector, { others: [set('')] }), ['app: db', 'tier: back']);
    assert.deepEqual(await labels(service.replace('app: db', 'app: ¦'), { others: [set('')] }), ['db']);
    const template = set('').replace('        app: db\n        tier: back\n', '        ¦\n');
    assert.deepEqual(await labels(template), ['app: db']);
    const number = set('').replaceAll('app: db', 'app: "1"');
    assert.match(await accepting(selector, 'app: 1', { others: [number] }), /app: '1'/);
  });

  test('offers Secrets, ConfigMaps and their keys', async () => {
    const env = (rest: string): string =>
      set(
        '',
        `          env:\n            - name: A\n              valueFrom:\n                secretKeyRef:\n${rest}`,
      );
    const others = [secret];
    assert.deepEqual(await labels(env('                  name: ¦\n'), { others }), ['login']);
    const key = env('                  name: login\n                  key: ¦\n');
    assert.deepEqual(await labels(key, { others }), ['user', 'password']);
    const volume =
      '      volumes:\n        - name: a\n          secret:\n            secretName: login\n            items:\n              - key: ¦\n';
    assert.deepEqual(await labels(set('', '', volume), { others }), ['user', 'password']);
    assert.deepEqual(await labels(set('', '', '      imagePullSecrets: [{name: ¦}]\n'), { others }), [
      'login',
    ]);
  });

  test('offers ports by name', async () => {
    const probe = '          livenessProbe:\n            tcpSocket:\n              port: ¦\n';
    assert.deepEqual(await labels(set('', probe)), ['sql', '9187']);
    assert.match(await accepting(set('', probe), '9187'), /port: 9187\n/);
    assert.deepEqual(await labels(`${service}  ports:\n    - targetPort: ¦\n`, { others: [set('')] }), [
      'sql',
      '9187',
    ]);
  });

  test('offers names from a connected cluster', async () => {
    const cluster: ClusterNameLookup = {
      names: async (kind) =>
        kind === 'StorageClass' ? ['fast'] : kind === 'Namespace' ? ['prod'] : undefined,
      keys: async () => ['tls.crt'],
      nodeLabels: async () => new Map([['disk', ['ssd']]]),
    };
    const text = set('').replace('name: data\n', 'name: data\n      spec:\n        storageClassName: ¦\n');
    assert.deepEqual(await labels(text, { cluster }), ['fast']);
    assert.deepEqual(await labels(set('').replace('namespace: data', 'namespace: ¦'), { cluster }), [
      'prod',
      'default',
      'kube-system',
    ]);
    const node = '      nodeSelector:\n        ¦\n';
    assert.equal((await labels(set('', '', node), { cluster }))[0], 'disk: ssd');
    const key =
      '      imagePullSecrets: []\n      volumes:\n        - name: a\n          secret:\n            secretName: far\n            items: [{key: ¦}]\n';
    assert.deepEqual(await labels(set('', '', key), { cluster }), ['tls.crt']);
  });

  test('keeps quotes', async () => {
    assert.match(
      await accepting(`${set('  serviceName: "d¦"\n')}---\n${service}`, 'db-pods'),
      /serviceName: "db-pods"\n/,
    );
  });
});

describe('completing whole objects', () => {
  for (const typed of ['kind: Stat¦', 'Stat¦', '---\nStat¦\n', '# mine\nkind: ¦']) {
    test(`replaces ${JSON.stringify(typed)}`, async () => {
      const text = await accepting(typed, 'StatefulSet', { fields: false });
      assert.match(text, /^(?:---\n|# mine\n)?apiVersion: v1\nkind: Service\n[^]*\nkind: StatefulSet\n/);
      assert.doesNotMatch(text, /Stat\n|kind: kind/);
    });
  }

  test('finds objects by the prefix of their snippet', async () => {
    for (const typed of ['¦', 'k8s-name¦', `${service}---\nk8s-name¦`]) {
      assert.match(await accepting(typed, 'Namespace'), /^(?:[^]*\n---\n)?apiVersion: v1\nkind: Namespace\n/);
    }
    const found = await offered('k8s-name¦');
    assert.match(found.find(({ label }) => label === 'Namespace')?.filter ?? '', /^k8s-namespace$/);
  });

  test('works in an empty document between other documents', async () => {
    const text = await accepting(`${service}---\nkind: Dae¦\n---\n${secret}`, 'DaemonSet');
    assert.match(
      text,
      /app: db\n---\napiVersion: apps\/v1\nkind: DaemonSet\n[^]*---\napiVersion: v1\nkind: Secret/,
    );
  });

  test('offers only the kind, with its apiVersion, if the document has other fields', async () => {
    assert.match(
      await accepting('metadata: {}\nkind: Dae¦\n', 'DaemonSet'),
      /\napiVersion: apps\/v1\nkind: DaemonSet\n/,
    );
    assert.deepEqual(await labels('apiVersion: policy/v1\nkind: ¦'), ['PodDisruptionBudget']);
    assert.deepEqual(await labels('kind: CronJob\napiVersion: ¦'), ['batch/v1']);
  });
});
