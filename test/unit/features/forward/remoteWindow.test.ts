import assert from 'node:assert/strict';
import { afterEach, test, type TestContext } from 'node:test';
import manifest from '../../../../package.json' with { type: 'json' };
import { commands, env, fake } from '../../../support/fakeVscode.ts';

const { copyForwardAddress } = await import('../../../../src/features/forward/copyForwardAddress.ui.ts');
const { copyForwardConnection } =
  await import('../../../../src/features/forward/copyForwardConnection.ui.ts');
const { openInMongoDB } = await import('../../../../src/features/forward/openInMongoDB.ui.ts');

afterEach(() => {
  fake.reset();
  env.remoteName = undefined;
});

const REMOTE = "On the remote machine, such as in this window's terminal";
const row = { type: 'forward', id: 'id', key: 'id', address: '127.0.0.1', localPort: 27017, member: 'db-0' };
const worker = {
  request: (_: unknown, { address }: { address: string }) =>
    Promise.resolve({ text: `mongodb://${address}`, warnings: [] }),
} as never;

function tunnelAt(t: TestContext, url: string): void {
  env.remoteName = 'ssh-remote';
  const { host, pathname } = new URL(url);
  t.mock.method(env, 'asExternalUri', () =>
    Promise.resolve({ authority: host, path: pathname, toString: () => url }),
  );
}

async function copied(command: typeof copyForwardConnection, ...answers: string[]): Promise<string> {
  fake.reset(...answers);
  await command({ worker }, { row });
  return fake.clipboard;
}

test('in a remote window, the extension runs where the files are', () => {
  assert.deepEqual(manifest.extensionKind, ['workspace']);
});

test('asks where the client runs if the tunnel has another port', async (t) => {
  tunnelAt(t, 'http://127.0.0.1:27018/');
  assert.equal(await copied(copyForwardAddress, 'On this computer'), 'localhost:27018');
  assert.equal(await copied(copyForwardAddress, REMOTE), 'localhost:27017');
  assert.equal(await copied(copyForwardConnection, 'On this computer'), 'mongodb://localhost:27018');
  assert.equal(await copied(copyForwardConnection, REMOTE), 'mongodb://localhost:27017');
});

test("doesn't ask if the address is the same on both machines", async (t) => {
  tunnelAt(t, 'http://127.0.0.1:27017/');
  assert.equal(await copied(copyForwardAddress), 'localhost:27017');
});

test('offers a URL for browsers as an address, but not in a connection string', async (t) => {
  tunnelAt(t, 'https://27017.example.test/');
  assert.equal(await copied(copyForwardAddress, 'In a browser'), 'https://27017.example.test/');
  assert.equal(await copied(copyForwardConnection, REMOTE), 'mongodb://localhost:27017');
  assert.deepEqual(fake.texts('pick'), [`Where does the client run?\n${REMOTE}`]);
});

test("gives MongoDB's extension the address on the remote machine", async (t) => {
  tunnelAt(t, 'http://127.0.0.1:27018/');
  fake.extensions = ['mongodb.mongodb-vscode'];
  const { mock } = t.mock.method(commands, 'executeCommand');
  await openInMongoDB({ worker }, { row });
  assert.partialDeepStrictEqual(mock.calls[0]?.arguments[1], {
    connectionString: 'mongodb://localhost:27017',
  });
});
