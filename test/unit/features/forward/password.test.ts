import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromStatus } from '../../../../src/kube/http/serverErrors.ts';
import { readPassword } from '../../../../src/features/forward/password.worker.ts';
import { hasLogin } from '../../../../src/systems/connectionStrings.ts';

const secrets: Record<string, Record<string, string>> = {
  db: { password: 'p@ss w', root: 'r00t', file: 'from-file\n', empty: '', list: 'one,two' },
  all: { MYSQL_USER: 'shop', MYSQL_PASSWORD: 'of-shop', MYSQL_ROOT_PASSWORD: 'of-root' },
};

/** Reads the password of a pod spec from a fake API server, which denies the Secret `hidden`. */
async function passwordOf(podSpec: object, settings = {}) {
  const json = async ({ path }: { path: string }) => {
    const name = /\/secrets\/([^/?]+)/.exec(path)?.[1];
    if (!name) return { metadata: { uid: 'u' }, spec: { template: { spec: podSpec } } };
    assert.notDeepEqual(settings, { readSecrets: false });
    if (!secrets[name]) throw fromStatus({ code: name === 'hidden' ? 403 : 404, message: name }, 'server');
    const entries = Object.entries(secrets[name]).map(([key, value]) => [key, btoa(value)]);
    return { data: Object.fromEntries(entries) as object };
  };
  const sessions = { openForCluster: () => Promise.resolve({ client: { json } }), settings };
  const set = { kind: 'StatefulSet', context: 'c', namespace: 'shop', name: 'db', uid: 'u' } as const;
  const { username, password, sources } = await readPassword(sessions as never, set, AbortSignal.any([]));
  return [username, password, ...sources];
}

const fromSecret = (name: string, key = 'password', secret = 'db') => ({
  name,
  valueFrom: { secretKeyRef: { name: secret, key } },
});
const running = (image: string, env: readonly object[], more = {}) => ({
  containers: [{ name: 'main', image, env, ...more }],
});

for (const [title, [podSpec, expected]] of Object.entries({
  MongoDB: [
    running('mongo:8', [
      { name: 'MONGO_INITDB_ROOT_USERNAME', value: 'admin' },
      fromSecret('MONGO_INITDB_ROOT_PASSWORD'),
    ]),
    ['admin', 'p@ss w', 'Secret db'],
  ],
  "MySQL's root": [
    running('mysql:8', [fromSecret('MYSQL_ROOT_PASSWORD', 'root')]),
    ['root', 'r00t', 'Secret db'],
  ],
  "MySQL's user, through envFrom": [
    running('mysql:8', [], { envFrom: [{ secretRef: { name: 'all' } }] }),
    ['shop', 'of-shop', 'Secret all'],
  ],
  "Redis's option": [
    running('redis:8', [fromSecret('AUTH')], { args: ['--requirepass', '$(AUTH)'] }),
    ['default', 'p@ss w', 'Secret db'],
  ],
  'a mounted file': [
    {
      ...running('postgres:17', [{ name: 'POSTGRES_PASSWORD_FILE', value: '/s/file' }], {
        volumeMounts: [{ name: 's', mountPath: '/s' }],
      }),
      volumes: [{ name: 's', secret: { secretName: 'db' } }],
    },
    ['postgres', 'from-file', 'Secret db'],
  ],
  'the pod template': [
    running('postgres:17', [{ name: 'POSTGRES_PASSWORD', value: 'plain' }]),
    ['postgres', 'plain'],
  ],
  'a system without connection strings': [
    running('rabbitmq:4', [
      { name: 'RABBITMQ_DEFAULT_USER', value: 'mq' },
      fromSecret('RABBITMQ_DEFAULT_PASS'),
    ]),
    ['mq', 'p@ss w', 'Secret db'],
  ],
  "Kafka's first user": [
    running('bitnami/kafka:3', [
      { name: 'KAFKA_CLIENT_USERS', value: 'a,b' },
      fromSecret('KAFKA_CLIENT_PASSWORDS', 'list'),
    ]),
    ['a', 'one', 'Secret db'],
  ],
  'a server behind a script with its image': [
    {
      containers: [
        { name: 'backup', image: 'postgres:17', command: ['sh', '-c', 'sleep 1000'] },
        { name: 'main', image: 'postgres:17', env: [fromSecret('POSTGRES_PASSWORD')] },
      ],
    },
    ['postgres', 'p@ss w', 'Secret db'],
  ],
} as const))
  test(`finds the password of ${title}`, async () => assert.deepEqual(await passwordOf(podSpec), expected));

test('a row offers the command only if its template may have a password', () => {
  for (const [container, expected] of [
    [{ image: 'zookeeper:3.9' }, false],
    [{ image: 'app:1', env: [fromSecret('POSTGRES_PASSWORD')] }, false],
    [{ image: 'postgres:17', env: [fromSecret('POSTGRES_PASSWORD')] }, true],
    [{ image: 'postgres:17', env: [{ name: 'POSTGRES_PASSWORD_FILE', value: '/s' }] }, true],
    [{ image: 'postgres:17', envFrom: [{ secretRef: { name: 'db' } }] }, true],
    [{ image: 'redis:8', env: [fromSecret('AUTH')], args: ['--requirepass', '$(AUTH)'] }, true],
    [{ image: 'redis:8', args: ['--requirepass', 'plain'] }, true],
  ] as const)
    assert.equal(hasLogin(container), expected, JSON.stringify(container));
});

test('says why there is no password', async () => {
  const postgres = (key: string, secret: string) =>
    running('postgres:17', [fromSecret('POSTGRES_PASSWORD', key, secret)]);
  await assert.rejects(passwordOf(running('app:1', [])), /isn't a known system/);
  await assert.rejects(passwordOf(running('redis:8', [])), /No password was found/);
  await assert.rejects(passwordOf(postgres('empty', 'db')), /No password was found/);
  await assert.rejects(passwordOf(postgres('password', 'gone')), /Secret gone doesn't exist/);
  await assert.rejects(passwordOf(postgres('password', 'hidden')), /permission to read Secret shop\/hidden/);
  await assert.rejects(passwordOf(postgres('password', 'db'), { readSecrets: false }), /readSecrets is off/);
});
