import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { UserError } from '../../../../src/base/errors.ts';
import { Credentials } from '../../../../src/kube/auth/credentials.ts';
import { findCommand, runExecPlugin } from '../../../../src/kube/auth/execPlugin.ts';
import type { ExecEntry, UserEntry } from '../../../../src/kube/auth/types.ts';
import { FakeClock } from '../../fakeClock.ts';
import { folder, plugin, posix, prints } from './plugins.ts';
import { answerStatus, clientFor, FakeApiServer, targetFor, testCertificate } from '../support.ts';
import { until } from '../../waiting.ts';

function credentials(
  user: Partial<UserEntry>,
  clock = new FakeClock(),
  files: Record<string, string> = {},
): Credentials {
  return new Credentials(targetFor('https://h', user), {
    clock,
    env: { PATH: process.env['PATH'] },
    log: () => undefined,
    isReachable: () => Promise.resolve(true),
    readFile: (path) => {
      const text = files[path];
      return text === undefined
        ? Promise.reject(Object.assign(new Error('none'), { code: 'ENOENT' }))
        : Promise.resolve(text);
    },
  });
}

const TIMEOUT = 600_000;

const run = (entry: ExecEntry, onOutput?: () => void) =>
  runExecPlugin(
    entry,
    targetFor('https://h').cluster,
    { env: { PATH: process.env['PATH'] }, timeout: TIMEOUT, ca: 'CA', onOutput },
    new AbortController().signal,
  );

async function failure(entry: ExecEntry, onOutput?: () => void): Promise<UserError> {
  const error: unknown = await run(entry, onOutput).then(
    () => undefined,
    (e: unknown) => e,
  );
  assert.ok(error instanceof UserError, String(error));
  assert.equal(error.code, 'credentials');
  assert.ok(error.remedy);
  return error;
}

test('sends tokens, passwords and impersonation as headers', async () => {
  const header = async (user: Partial<UserEntry>) => (await credentials(user).current()).headers;
  assert.deepEqual(await header({ token: 't' }), { authorization: 'Bearer t' });
  assert.deepEqual(await header({ username: 'u', password: 'p' }), { authorization: 'Basic dTpw' });
  assert.deepEqual(
    await header({ token: 't', as: { user: 'x', uid: '1', groups: ['a', 'b'], extra: { 'Sc/o': ['y'] } } }),
    {
      authorization: 'Bearer t',
      'impersonate-user': 'x',
      'impersonate-uid': '1',
      'impersonate-group': ['a', 'b'],
      'impersonate-extra-sc%2Fo': ['y'],
    },
  );
});

test('prefers a token file to a token, and rereads it after a minute', async () => {
  const clock = new FakeClock();
  const files = { '/t': 'one\n' };
  const kept = credentials({ token: 'old', tokenFile: '/t' }, clock, files);
  const first = await kept.current();
  assert.deepEqual(first.headers, { authorization: 'Bearer one' });
  files['/t'] = 'two';
  clock.advance(59_000);
  assert.equal(await kept.current(), first, 'the same object while nothing has changed');
  clock.advance(1_000);
  assert.deepEqual((await kept.current()).headers, { authorization: 'Bearer two' });
  const missing = credentials({ tokenFile: '/none' });
  await assert.rejects(
    missing.current(),
    (e: unknown) => e instanceof UserError && e.code === 'credentials' && e.message.includes('/none'),
  );
});

test('uses the token or certificate from a plugin', posix, async () => {
  const token = await plugin(prints({ token: 'T', expirationTimestamp: '2030-01-01T00:00:00Z' }));
  assert.deepEqual(await run(token), { token: 'T', expires: Date.parse('2030-01-01T00:00:00Z') });
  const cert = await plugin(
    prints({ clientCertificateData: 'C', clientKeyData: 'K' }, 'client.authentication.k8s.io/v1beta1'),
    {
      apiVersion: 'client.authentication.k8s.io/v1beta1',
    },
  );
  assert.deepEqual(await run(cert), { cert: 'C', key: 'K' });
});

test(
  'runs a plugin without a shell, with its arguments, environment and KUBERNETES_EXEC_INFO',
  posix,
  async () => {
    const out = join(folder, 'got');
    const entry = await plugin(
      `printf '%s\\n' "$1" "$NAME" "$KUBERNETES_EXEC_INFO" > '${out}'\n${prints({ token: 'T' })}`,
      {
        args: ['$(touch /tmp/never); `x` "'],
        env: { NAME: 'v $HOME' },
        provideClusterInfo: true,
      },
    );
    await run(entry);
    const [arg, env, info] = (await readFile(out, 'utf8')).split('\n');
    assert.equal(arg, '$(touch /tmp/never); `x` "');
    assert.equal(env, 'v $HOME');
    assert.deepEqual(JSON.parse(info ?? ''), {
      kind: 'ExecCredential',
      apiVersion: 'client.authentication.k8s.io/v1',
      spec: {
        interactive: false,
        cluster: { server: 'https://h', 'certificate-authority-data': Buffer.from('CA').toString('base64') },
      },
    });
  },
);

test('looks up a command without a path only in PATH, not in the current folder', posix, async (t) => {
  const entry = await plugin(prints({ token: 'T' }));
  const bare = { ...entry, command: entry.command.slice(folder.length + 1) };
  const previous = process.cwd();
  process.chdir(folder);
  t.after(() => process.chdir(previous));
  assert.ok((await failure(bare)).message.includes('not found'));
  for (const PATH of ['.', '', ':/usr/bin'])
    assert.equal(await findCommand(bare.command, { PATH }), undefined, PATH);
  assert.deepEqual(await run({ ...bare, env: { PATH: `${folder}:${process.env['PATH']}` } }), { token: 'T' });
});

test('reports why a plugin failed, without secrets, and with a fitting remedy', posix, async () => {
  const entry = await plugin('echo "\x1b[31mlogin first\x1b[0m token=abcdef123456" >&2; exit 3', {
    installHint: 'install X',
  });
  const error = await failure(entry);
  assert.match(error.message, /exit code 3.*\nlogin first token=\*\*\*$/s);
  assert.match(error.remedy ?? '', /kubectl auth whoami/);
  const missing = await failure({ ...entry, command: join(folder, 'none') });
  assert.match(missing.message, /not found/);
  assert.equal(missing.remedy, 'install X');
  const interactive = await failure({ ...entry, interactiveMode: 'Always' });
  assert.match(interactive.message, /requires a terminal/);
  assert.match(interactive.remedy ?? '', /interactiveMode/);
  assert.match(
    (await failure({ ...entry, apiVersion: 'client.authentication.k8s.io/v1alpha1' })).message,
    /v1alpha1/,
  );
});

test("masks a plugin's error output before shortening it, and keeps the cause readable", posix, async () => {
  const token = `eyJhbGciOiJSUzI1NiJ9.${'hunter2'.repeat(300)}.c2lnbmF0dXJl`;
  const cause = 'failed to get token: lookup my-long-organization.okta-emea.com: no such host';
  const { message } = await failure(await plugin(`echo "rejected ${token} ${cause}" >&2; exit 1`));
  assert.equal(message.split('\n')[1], `rejected *** ${cause}`);
});

test("rejects plugin output that isn't a credential, without showing it", posix, async () => {
  const garbage = [
    'echo secret-garbage',
    'echo "{}"',
    'true',
    prints({}),
    prints({ token: 'secret' }, 'v9'),
    'echo null',
  ];
  for (const script of garbage) {
    const error = await failure(await plugin(script));
    assert.ok(!error.message.includes('secret'), error.message);
  }
  assert.match((await failure(await plugin('yes | head -c 3000000'))).message, /too large/);
});

test('on a fake macOS, reports why a plugin failed that has just ended', posix, async (t) => {
  const kill = t.mock.method(process, 'kill', () => {
    throw Object.assign(new Error('kill EPERM'), { code: 'EPERM' });
  });
  assert.match((await failure(await plugin('exit 3'))).message, /exit code 3/);
  assert.equal(kill.mock.callCount(), 1);
});

test('kills a plugin that hangs, and its child processes', posix, async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const pids = join(folder, 'pids');
  const entry = await plugin(`sleep 600 & echo $! > '${pids}'; echo waiting >&2; wait`);
  const error = await failure(entry, () => t.mock.timers.tick(TIMEOUT));
  assert.match(error.message, /no response within 600 s.*\nwaiting/s);
  const child = Number(await readFile(pids, 'utf8'));
  await until('the child is gone', () => !alive(child));
});

/** Returns whether a process is running. Zombies don't count. */
function alive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return process.platform !== 'linux' || !/\) [ZX] /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch (error) {
    if (['ESRCH', 'ENOENT'].includes((error as NodeJS.ErrnoException).code ?? '')) return false;
    throw error;
  }
}

test(
  'runs a plugin once for simultaneous requests, and again when the credential expires',
  posix,
  async () => {
    const clock = new FakeClock();
    const entry = await plugin(prints({ token: 'T', expirationTimestamp: new Date(600_000).toISOString() }));
    const kept = credentials({ exec: entry }, clock);
    const all = await Promise.all(Array.from({ length: 8 }, () => kept.current()));
    assert.equal(new Set(all).size, 1);
    assert.equal(await entry.runs(), 1);
    clock.advance(569_000);
    await kept.current();
    assert.equal(await entry.runs(), 1);
    clock.advance(2_000);
    await kept.current();
    assert.equal(await entry.runs(), 2);
  },
);

test('reruns a plugin only once if several requests get a 401', posix, async () => {
  const entry = await plugin(
    `${'n=$(wc -l < "$0.runs"); '}echo "{\\"kind\\":\\"ExecCredential\\",\\"apiVersion\\":\\"client.authentication.k8s.io/v1\\",\\"status\\":{\\"token\\":\\"T$((n))\\"}}"`,
  );
  const { ca, ...tls } = await testCertificate();
  await using server = await new FakeApiServer(tls).start();
  const seen: string[] = [];
  server.handle = (request, response) => {
    seen.push(request.headers.authorization ?? '');
    if (request.headers.authorization !== 'Bearer T2') return answerStatus(response, 401, 'Unauthorized');
    response.end('{"ok":true}');
  };
  const client = clientFor(server.url, { exec: entry }, { caData: Buffer.from(ca).toString('base64') });
  try {
    const answers = await Promise.all(
      Array.from({ length: 6 }, () => client.json<{ ok: boolean }>({ path: '/x' })),
    );
    assert.ok(answers.every((a) => a.ok));
    assert.equal(await entry.runs(), 2);
    assert.deepEqual([...new Set(seen)], ['Bearer T1', 'Bearer T2']);
    server.handle = (_request, response) => answerStatus(response, 401, 'Unauthorized');
    await assert.rejects(
      client.json({ path: '/x' }),
      (e: unknown) => e instanceof UserError && e.code === 'unauthorized',
    );
    assert.equal(await entry.runs(), 2, 'not again for a credential that was just replaced');
  } finally {
    client.dispose();
  }
});

test('cancels a request while a plugin hangs, and kills the plugin on dispose', posix, async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const pids = join(folder, 'hanging');
  const entry = await plugin(`echo $$ > '${pids}'; sleep 600`);
  const client = clientFor('https://127.0.0.1:1', { exec: entry });
  const controller = new AbortController();
  const hanging = client.json({ path: '/x', signal: controller.signal });
  await until('it runs', () => existsSync(pids) && readFileSync(pids, 'utf8') !== '');
  controller.abort();
  await assert.rejects(hanging, (e: unknown) => e instanceof UserError && e.code === 'cancelled');
  // Time spent in the plugin doesn't count toward the request timeout.
  const later = client.json({ path: '/x', timeout: 50 });
  await setImmediate();
  t.mock.timers.tick(300);
  assert.equal(client.plugin, entry.command);
  client.dispose();
  await assert.rejects(later, (e: unknown) => e instanceof UserError && e.code === 'cancelled');
  const pid = Number(readFileSync(pids, 'utf8'));
  await until('the plugin is gone', () => !alive(pid));
});
