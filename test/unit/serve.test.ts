import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { MessageChannel } from 'node:worker_threads';
import { CancellationToken } from 'vscode-jsonrpc';
import { root } from '../../dev/lib/paths.ts';
import { connectTo } from '../../src/rpc/connection.ts';
import { request, type Request } from '../../src/rpc/messages.ts';
import { RequestRouter } from '../../src/rpc/requestRouter.ts';
import { serve } from '../../src/serve.ts';
import { FakeClock } from './fakeClock.ts';

type Exported = Request<never, unknown> | Record<string, Request<never, unknown>>;

const files = globSync('src/**/protocol.ts', { cwd: root }).map((file) => join(root, file));
const modules = await Promise.all(files.map((file) => import(pathToFileURL(file).href) as Promise<object>));
const exported = modules
  .flatMap((module) => Object.values(module) as Exported[])
  .filter((one) => !Array.isArray(one));
/** Requests to the worker are declared in groups, and all other messages individually. */
const requests = exported.flatMap((one) => ('method' in one ? [] : Object.values(one)));

test('no two messages have the same method', () => {
  const methods = [...requests, ...exported.filter((one) => 'method' in one)].map(({ method }) => method);
  assert.deepEqual(
    methods.filter((method, i) => methods.indexOf(method) !== i),
    [],
  );
});

test('serves every declared request, and rejects a second handler for it', (t) => {
  const { port1 } = new MessageChannel();
  t.after(() => port1.close());
  const router = new RequestRouter(connectTo(port1));
  const served = serve(router, {}, new FakeClock());
  t.after(() => served.dispose());
  assert.ok(requests.length > 30);
  for (const { method } of requests)
    assert.throws(() => router.on(request(method), () => null), /Duplicate method/, method);
});

test('aborts a request that was canceled while it was queued', async () => {
  let answer: unknown;
  const fakeConnection = {
    onRequest: (_method: string, handle: (token: CancellationToken) => unknown) =>
      (answer = handle(CancellationToken.Cancelled)),
  };
  new RequestRouter(fakeConnection as never).on(
    request<void, boolean>('wait'),
    (_params, signal) => signal.aborted,
  );
  assert.equal(await answer, true);
});
