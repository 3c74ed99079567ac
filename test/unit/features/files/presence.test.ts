import assert from 'node:assert/strict';
import { test } from 'node:test';
import { presenceOf } from '../../../../src/features/files/volumes.worker.ts';
import { answerStatus, clientFor, FakeApiServer } from '../../kube/support.ts';

const claim = { context: 'ctx', namespace: 'shop', name: 'data', uid: '1' };

test('a volume is gone only if the server has no object with its UID', async (t) => {
  const api = new FakeApiServer();
  await using server = await api.start();
  const client = clientFor(server.url);
  t.after(() => client.dispose());
  for (const volume of [claim, { ...claim, podVolume: 'logs' }]) {
    for (const [answer, expected] of [
      ['1', 'exists'],
      ['2', 'gone'],
      [404, 'gone'],
      [403, 'unknown'],
      [500, 'unknown'],
    ] as const) {
      api.handle = (_request, response) =>
        typeof answer === 'number'
          ? answerStatus(response, answer, answer === 404 ? 'NotFound' : 'Failure')
          : response
              .setHeader('content-type', 'application/json')
              .end(JSON.stringify({ metadata: { uid: answer } }));
      assert.equal(await presenceOf({ client, signal: t.signal }, volume), expected, String(answer));
    }
  }
});
