import assert from 'node:assert/strict';
import { afterEach, test } from 'node:test';
import { commands, fake } from '../../../support/fakeVscode.ts';

const { openInMongoDB } = await import('../../../../src/features/forward/openInMongoDB.ui.ts');

afterEach(() => fake.reset());

const row = {
  type: 'forward',
  id: 'id',
  address: '127.0.0.1',
  localPort: 27018,
  context: 'kind',
  namespace: 'shop',
  member: 'db-0',
};

const worker = {
  request: (_: unknown, { address }: { address: string }) =>
    Promise.resolve({ text: `mongodb://u:p@${address}`, warnings: [] }),
} as never;

test("passes the connection string to MongoDB's extension, but only if that is installed", async (t) => {
  const { mock } = t.mock.method(commands, 'executeCommand');
  await assert.rejects(openInMongoDB({ worker }, { row }), /isn't installed/);
  assert.equal(mock.callCount(), 0);
  fake.extensions = ['mongodb.mongodb-vscode'];
  await openInMongoDB({ worker }, { row });
  assert.deepEqual(mock.calls[0]?.arguments, [
    'mdb.connectWithURI',
    { connectionString: 'mongodb://u:p@localhost:27018', name: 'shop/db-0 (kind)', reuseExisting: true },
  ]);
});
