import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nameRequests } from '../../../../../src/features/forward/byName/protocol.ts';
import { fake, window } from '../../../../support/fakeVscode.ts';
import { forwardRequests } from '../../../../../src/features/forward/protocol.ts';
import { stateRequests } from '../../../../../src/state/protocol.ts';

const { openNamesTerminal } = await import('../../../../../src/features/forward/byName/connectByName.ui.ts');

interface Terminal {
  readonly name: string;
  readonly message: string;
  readonly env: Readonly<Record<string, string>>;
}

const proxy = (context: string, localPort: number): object => ({
  type: 'names',
  context,
  localPort,
  namespaces: ['shop'],
  server: 'https://api.example:6443',
  state: { type: 'listening' },
  connections: 0,
});

/** Runs the command from the palette in the context `staging`. A new proxy gets port 2000. */
async function open(...running: readonly object[]): Promise<Terminal> {
  const answers = new Map<unknown, unknown>([
    [forwardRequests.forwards, running],
    [stateRequests.where, { context: 'staging', namespace: 'shop' }],
    [stateRequests.namespaces, ['shop']],
    [nameRequests.credentials, { username: 'u', password: 'p' }],
  ]);
  const worker = {
    request: (type: unknown) => Promise.resolve(answers.get(type)),
  };
  const forwards = {
    connectByName: ({ context }: { context: string }) => Promise.resolve(proxy(context, 2000)),
  };
  const shown: Terminal[] = [];
  Object.assign(window, { createTerminal: (options: Terminal) => ({ show: () => shown.push(options) }) });
  await openNamesTerminal({ worker, forwards, choices: {}, views: { reveal: () => undefined } } as never);
  assert.ok(shown[0]);
  return shown[0];
}

test('sets the proxy variables of the terminal in upper and lower case', async () => {
  const { env } = await open(proxy('staging', 1080));
  for (const [name, value] of Object.entries({
    ALL_PROXY: 'socks5h://u:p@127.0.0.1:1080',
    HTTPS_PROXY: 'http://u:p@127.0.0.1:1080',
    HTTP_PROXY: 'http://u:p@127.0.0.1:1080',
    NO_PROXY: 'localhost,127.0.0.1,::1,api.example',
  }))
    assert.deepEqual([env[name], env[name.toLowerCase()]], [value, value]);
});

test("starts a proxy instead of using another context's proxy, and names the context", async () => {
  const { name, message, env } = await open(proxy('prod', 1080));
  assert.match(env['ALL_PROXY'] ?? '', /:2000$/);
  assert.equal(name, 'shop (staging)');
  assert.match(message, /context staging/);
});

test('offers only the proxies of the selected context', async () => {
  fake.reset('1082 → names in shop');
  await open(proxy('prod', 1080), proxy('staging', 1081), proxy('staging', 1082));
  assert.match(fake.texts('pick').join(), /context staging\n1081 .*\n1082 .*$/);
});
