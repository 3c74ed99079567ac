import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { Client } from '../../../src/kube/client.ts';
import { FakeClock } from '../fakeClock.ts';
import { FakeApiServer, targetFor } from './support.ts';

/** Starts a server that answers the first `failures` requests with `status` and `Retry-After`. */
async function serve(t: TestContext, status: number, seconds: number, failures = Infinity) {
  const server = await new FakeApiServer().start();
  const clock = new FakeClock();
  const times: number[] = [];
  server.handle = (_request, response) => {
    if (times.push(clock.now()) > failures) response.end('{}');
    else response.writeHead(status, { 'retry-after': String(seconds) }).end('Try again later.');
  };
  const client = new Client(targetFor(server.url), { env: {}, log: () => undefined, clock });
  t.after(async () => {
    client.dispose();
    await server[Symbol.asyncDispose]();
  });
  const send = (method: 'GET' | 'PATCH') => clock.advanceDuring(client.json({ method, path: '/' }));
  return { send, times };
}

for (const [method, status] of [
  ['GET', 429],
  ['PATCH', 429],
  ['GET', 503],
] as const) {
  test(`repeats ${method} after ${status}, when Retry-After has passed`, async (t) => {
    const { send, times } = await serve(t, status, 3, 1);
    await send(method);
    const [first = 0, second = 0] = times;
    assert.ok(second - first >= 3000);
  });
}

test("doesn't repeat a write that may have happened", async (t) => {
  const { send, times } = await serve(t, 503, 1);
  await assert.rejects(send('PATCH'), { code: 'server' });
  assert.equal(times.length, 1);
});

test("gives up if the server asks for more than a minute's wait", async (t) => {
  const { send, times } = await serve(t, 429, 3600);
  await assert.rejects(send('GET'), { code: 'busy' });
  assert.equal(times.length, 1);
});
