import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { UserError, type ErrorCode } from '../../../../src/base/errors.ts';
import { kubeconfigPaths, loadKubeconfig, type Kubeconfig } from '../../../../src/kube/auth/kubeconfig.ts';

const A = resolve('/home/me/.kube/a');
const B = resolve('/srv/b');

function load(files: Record<string, string>, paths = Object.keys(files)): Promise<Kubeconfig> {
  return loadKubeconfig(paths, {
    readFile: (path) => {
      const text = files[path];
      if (text === undefined) return Promise.reject(Object.assign(new Error('none'), { code: 'ENOENT' }));
      return Promise.resolve(text);
    },
  });
}

function fails(code: ErrorCode, ...parts: string[]) {
  return (error: unknown): boolean => {
    assert.ok(error instanceof UserError, String(error));
    assert.equal(error.code, code);
    for (const part of parts) assert.ok(error.message.includes(part), `${error.message} lacks ${part}`);
    return true;
  };
}

const whole = (name: string, server: string): string => `
apiVersion: v1
kind: Config
current-context: ${name}
clusters: [{name: ${name}, cluster: {server: "${server}"}}]
users: [{name: ${name}, user: {token: secret-${name}}}]
contexts: [{name: ${name}, context: {cluster: ${name}, user: ${name}, namespace: ns-${name}}}]
`;

test('removes the user name and password from the address of a server', async () => {
  const addresses = {
    'https://me:hunter2@host:6443/a%40b': 'https://host:6443/a%40b',
    'HTTPS://me:hun@ter2@host': 'https://host',
    'https://hunter2@host': 'https://host',
    'me:hunter2@host:8080': 'http://host:8080',
  };
  for (const [written, server] of Object.entries(addresses)) {
    const config = await load({ [A]: whole('a', written) });
    assert.deepEqual([config.contexts[0]?.server, config.target().cluster.server], [server, server]);
  }
  // With all but the first, a URL parser takes `me` for the host.
  for (const password of ['hunter/2', '/hunter', '#hunter', '?hunter', '123/hunter', '2@a/hunter']) {
    const invalid = await load({ [A]: whole('a', `https://me:${password}@host`) });
    assert.doesNotMatch(inspect(invalid.contexts), /hunter/);
    assert.throws(() => invalid.target(), fails('bad-kubeconfig', 'invalid server address'));
  }
});

test('reads the files in KUBECONFIG, or else ~/.kube/config', async () => {
  const separator = process.platform === 'win32' ? ';' : ':';
  assert.deepEqual(await kubeconfigPaths([], { KUBECONFIG: ['/a', '', '/b'].join(separator) }, '/home/me'), [
    '/a',
    '/b',
  ]);
  assert.deepEqual(
    (await kubeconfigPaths([], {}, '/home/me')).map((p) => resolve(p)),
    [resolve('/home/me/.kube/config')],
  );
});

test('names the setting that allows a kubeconfig on another host, such as WSL', async () => {
  const blocked = Object.assign(new Error('blocked'), { code: 'ERR_UNC_HOST_NOT_ALLOWED' });
  await assert.rejects(loadKubeconfig([A], { readFile: () => Promise.reject(blocked) }), {
    remedy: /security\.allowedUNCHosts/,
  });
});

test('takes each entry from the first file that has it, without merging fields', async () => {
  const config = await load({
    [A]: `
clusters: [{name: red, cluster: {server: https://one}}]
users: [{name: red, user: {username: a}}]
`,
    [B]: `
current-context: ctx
clusters: [{name: red, cluster: {server: https://two, insecure-skip-tls-verify: true}}]
users: [{name: red, user: {token: t, client-certificate: c.pem}}]
contexts: [{name: ctx, context: {cluster: red, user: red}}]
`,
  });
  const target = config.target();
  assert.equal(config.currentContext, 'ctx');
  assert.equal(target.cluster.server, 'https://one');
  assert.equal(target.cluster.insecure, false);
  assert.deepEqual(target.user, { name: 'red', username: 'a' });
  assert.deepEqual(config.files, [A, B]);
});

test('uses the first current-context that is set', async () => {
  const config = await load({ [A]: whole('one', 'https://one'), [B]: whole('two', 'https://two') });
  assert.equal(config.currentContext, 'one');
  assert.deepEqual(
    config.contexts.map((c) => [c.name, c.namespace, c.server, c.current]),
    [
      ['one', 'ns-one', 'https://one', true],
      ['two', 'ns-two', 'https://two', false],
    ],
  );
  assert.equal(config.target('two').user.token, 'secret-two');
});

test('ignores missing files if at least one exists', async () => {
  const config = await load({ [B]: whole('two', 'https://two') }, [A, B]);
  assert.deepEqual(config.files, [B]);
  await assert.rejects(load({}, [A, B]), fails('no-kubeconfig', A, 'No kubeconfig found'));
});

test('reports the path of an empty file', async () => {
  for (const text of ['', '\n\n', '# only a comment\n', '---\n']) {
    await assert.rejects(load({ [A]: text }), fails('no-kubeconfig', A, 'Empty'));
  }
});

test('reports a malformed file with path and line, without its content', async () => {
  const text = 'clusters:\n- name: x\n  cluster: {server: [1\nusers: secret-token-value\n';
  await assert.rejects(load({ [A]: text }), (error: unknown) => {
    fails('bad-kubeconfig', A, 'line 4')(error);
    assert.ok(!JSON.stringify((error as UserError).toData()).includes('secret'));
    return true;
  });
  await assert.rejects(load({ [A]: 'just words' }), fails('bad-kubeconfig', A));
  await assert.rejects(load({ [A]: 'clusters: {}' }), fails('bad-kubeconfig', 'clusters must be a list'));
});

test('never includes the text of the file in a syntax error', async () => {
  const before = `users:\n- name: me\n  user:\n`;
  const mistakes = [
    '    password: !hunter2!a x', // an unknown tag handle
    '    password: *hunter2', // an alias without an anchor
    '    password: {hunter2: 1',
    '%hunter2 x',
    '    token: "hunter2', // an unterminated string
    '    password: @hunter2',
    '    password: !<hunter2 x',
    '    password: a: hunter2',
    '    password: "\\hunter2"',
  ];
  for (const mistake of mistakes) {
    await assert.rejects(load({ [A]: before + mistake }), (error: unknown) => {
      fails('bad-kubeconfig', A, 'line ')(error);
      assert.doesNotMatch(inspect(error, { depth: 9 }), /hunter2/, mistake);
      return true;
    });
  }
});

test('names a field of the wrong type, without its value', async () => {
  await assert.rejects(
    load({ [A]: 'users: [{}, {name: b, user: {password: 20260101}}]' }),
    (error: unknown) => {
      assert.doesNotMatch(inspect(error), /20260101/);
      return fails('bad-kubeconfig', 'users[1].user.password must be a string')(error);
    },
  );
});

test('rejects duplicate names in a file, like kubectl', async () => {
  const text = `
contexts: [{name: c, context: {cluster: a, user: u}}, {name: c, context: {cluster: b, user: u}}]`;
  await assert.rejects(load({ [A]: text }), fails('bad-kubeconfig', 'duplicate name "c"'));
});

test('reports a missing or invalid context, cluster or user', async () => {
  const text = whole('one', 'https://one');
  const without = (part: string): Promise<Kubeconfig> => load({ [A]: text.replace(part, '[]') });
  const clusters = '[{name: one, cluster: {server: "https://one"}}]';
  const users = '[{name: one, user: {token: secret-one}}]';
  const noCluster = await without(clusters);
  assert.throws(() => noCluster.target(), fails('bad-kubeconfig', 'Cluster "one"'));
  const noUser = await without(users);
  assert.throws(() => noUser.target(), fails('bad-kubeconfig', 'User "one"'));
  const good = await load({ [A]: text });
  assert.throws(() => good.target('other'), fails('bad-kubeconfig', '"other"', A));
  const ftp = await load({ [A]: whole('one', 'ftp://one') });
  assert.throws(() => ftp.target(), fails('bad-kubeconfig', 'address'));
  const noCurrent = await load({ [A]: text.replace('current-context: one', '') });
  assert.throws(() => noCurrent.target(), fails('no-kubeconfig', 'current context'));
  const none = await load({ [A]: 'apiVersion: v1\nkind: Config\n' });
  assert.throws(() => none.target(), fails('no-kubeconfig', 'No contexts'));
});

test('rejects a certificate authority together with insecure-skip-tls-verify, like kubectl', async () => {
  const cluster = (fields: string): Promise<Kubeconfig> =>
    load({ [A]: whole('one', 'https://one').replace('server:', `${fields}, server:`) });
  for (const ca of ['certificate-authority: ca.pem', 'certificate-authority-data: QQ==']) {
    const both = await cluster(`insecure-skip-tls-verify: true, ${ca}`);
    assert.throws(() => both.target(), fails('bad-kubeconfig', 'insecure-skip-tls-verify', '"one"'));
    assert.equal((await cluster(ca)).target().cluster.insecure, false);
  }
  assert.equal((await cluster('insecure-skip-tls-verify: true')).target().cluster.insecure, true);
});

test('rejects a user with both a token and a password, like kubectl', async () => {
  const text = whole('one', 'https://one');
  const both = await load({ [A]: text.replace('{token:', '{username: me, password: p, token:') });
  assert.throws(() => both.target(), fails('bad-kubeconfig', 'token', '"one"'));
});

test('resolves paths relative to their file', async () => {
  const config = await load({
    [B]: `
current-context: c
clusters:
- {name: c, cluster: {server: "https://h", certificate-authority: pki/ca.pem, tls-server-name: api, proxy-url: "http://p:1"}}
users:
- name: u
  user:
    tokenFile: ../token
    client-certificate: /abs/cert.pem
    client-key: key.pem
    as: me
    as-uid: '77'
    as-groups: [g1, g2]
    as-user-extra: {scope: [x, z]}
contexts:
- {name: c, context: {cluster: c, user: u}}
`,
  });
  const { user, cluster } = config.target();
  assert.equal(cluster.caFile, resolve('/srv/pki/ca.pem'));
  assert.equal(cluster.tlsServerName, 'api');
  assert.equal(cluster.proxyUrl, 'http://p:1');
  assert.equal(user.tokenFile, resolve('/token'));
  assert.equal(user.certFile, '/abs/cert.pem');
  assert.equal(user.keyFile, resolve('/srv/key.pem'));
  assert.deepEqual(user.as, { user: 'me', uid: '77', groups: ['g1', 'g2'], extra: { scope: ['x', 'z'] } });
});

test('resolves an exec command relative to its file only if it contains a slash', async () => {
  const exec = (command: string): string => `
current-context: c
clusters: [{name: c, cluster: {server: "https://h", extensions: [{name: client.authentication.k8s.io/exec, extension: {audience: z}}]}}]
users:
- name: u
  user:
    exec: {apiVersion: client.authentication.k8s.io/v1beta1, command: ${command}, args: [a, '1'], env: [{name: NAME, value: v}], provideClusterInfo: true, installHint: get it}
contexts: [{name: c, context: {cluster: c, user: u}}]`;
  const relative = (await load({ [B]: exec('./bin/login') })).target();
  assert.deepEqual(relative.user.exec, {
    apiVersion: 'client.authentication.k8s.io/v1beta1',
    command: resolve('/srv/bin/login'),
    args: ['a', '1'],
    env: { NAME: 'v' },
    provideClusterInfo: true,
    interactiveMode: 'IfAvailable',
    installHint: 'get it',
    folder: resolve('/srv'),
  });
  assert.deepEqual(relative.cluster.execConfig, { audience: 'z' });
  assert.equal((await load({ [B]: exec('login') })).target().user.exec?.command, 'login');
});

test('finds the entries of a context that an earlier file hides, unless they are equal', async () => {
  const k3s = (context: string, server: string, token = 'same'): string => `
clusters: [{name: default, cluster: {server: "${server}"}}]
users: [{name: default, user: {token: ${token}, exec: {command: login}}}]
contexts: [{name: ${context}, context: {cluster: default, user: default}}]
`;
  const hiddenAfterProd = async (second: string, context: string) =>
    (await load({ [A]: k3s('prod', 'https://prod'), [B]: second })).hiddenEntries(context);
  const hidden = (type: string, name = 'default') => ({ type, name, file: B, hiddenBy: A });

  assert.deepEqual(await hiddenAfterProd(k3s('test', 'https://test'), 'test'), [hidden('cluster')]);
  assert.deepEqual(await hiddenAfterProd(k3s('test', 'https://test'), 'prod'), []);
  assert.deepEqual(await hiddenAfterProd(k3s('test', 'https://prod'), 'test'), []);
  assert.deepEqual(await hiddenAfterProd(k3s('test', 'https://prod', 'other'), 'test'), [hidden('user')]);
  assert.deepEqual(await hiddenAfterProd(k3s('prod', 'https://test'), 'prod'), [hidden('cluster')]);
  assert.deepEqual(await hiddenAfterProd(whole('prod', 'https://test'), 'prod'), [hidden('context', 'prod')]);
});
