import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { build } from 'esbuild';
import { root } from '../../../../dev/lib/paths.ts';
import { dryRun, STRATEGIC_MERGE_PATCH } from '../../../../src/kube/api/api.ts';
import { allItems, ifExists, typedClients } from '../../../../src/kube/api/typedClients.ts';
import { Client } from '../../../../src/kube/client.ts';
import { answerStatus, FakeApiServer, targetFor } from '../support.ts';

const pod = { namespace: 'shop', name: 'db-0' };

/** Starts a server under a path prefix that records requests and responds with an empty object. */
async function connect(isReadOnly = false) {
  const server = await new FakeApiServer().start();
  const received: (string | undefined)[][] = [];
  server.handle = (request, response) =>
    void text(request).then((body) => {
      received.push([request.method, request.url, request.headers['content-type'], body]);
      response.end('{}');
    });
  const deps = { env: {}, log: () => undefined, isReadOnly: () => isReadOnly };
  const client = new Client(targetFor(`${server.url}/prefix`), deps);
  return {
    server,
    client,
    received,
    async [Symbol.asyncDispose]() {
      client.dispose();
      await server[Symbol.asyncDispose]();
    },
  };
}

test('sends merge patches unless another type is set', async () => {
  await using api = await connect();
  const request = { name: 'N:1', body: { spec: { future: null } } };
  for (const contentType of [undefined, STRATEGIC_MERGE_PATCH])
    await (await typedClients(api.client, { contentType })).core.patchNode(request);
  assert.deepEqual(api.received, [
    ['PATCH', '/prefix/api/v1/nodes/N%3A1', 'application/merge-patch+json', '{"spec":{"future":null}}'],
    ['PATCH', '/prefix/api/v1/nodes/N%3A1', STRATEGIC_MERGE_PATCH, '{"spec":{"future":null}}'],
  ]);
});

test('a read-only context allows only dry runs, which keep the preconditions of a deletion', async () => {
  await using api = await connect(true);
  const request = { ...pod, body: { preconditions: { uid: 'u' } } };
  const { core } = await typedClients(api.client);
  await assert.rejects(core.deleteNamespacedPod(request), { reason: 'ReadOnlyContext' });
  await (await typedClients(dryRun(api.client))).core.deleteNamespacedPod(request);
  const body = '{"preconditions":{"uid":"u"},"dryRun":["All"]}';
  assert.deepEqual(api.received, [
    ['DELETE', '/prefix/api/v1/namespaces/shop/pods/db-0?dryRun=All', 'application/json', body],
  ]);
});

test('sends no request for a name that would change the path', async () => {
  await using api = await connect();
  const { core } = await typedClients(api.client);
  for (const name of ['', '.', '..', 'a/log', '%2e%2e']) {
    await assert.rejects(core.deleteNamespacedPod({ ...pod, name }), { reason: 'BadName' });
    await assert.rejects(core.deleteNamespacedPod({ ...pod, namespace: name }), { reason: 'BadName' });
    assert.equal(await ifExists(core.readNamespacedPod({ ...pod, name })), undefined);
  }
  assert.deepEqual(api.received, []);
});

test("rejects with the transport's errors, and obeys signals and timeouts", async () => {
  await using api = await connect();
  const read = async (options = {}): Promise<unknown> =>
    ifExists((await typedClients(api.client, options)).core.readNamespacedPod(pod));
  api.server.handle = (_request, response) => answerStatus(response, 404, 'NotFound');
  assert.equal(await read(), undefined);
  api.server.handle = (_request, response) => answerStatus(response, 429, 'TooManyRequests', 'wait');
  await assert.rejects(read(), { status: 429, message: 'The server is busy: wait' });
  api.server.handle = (_request, response) => response.end('<html>');
  await assert.rejects(read(), { message: /^Not a Kubernetes API server/ });
  api.server.handle = () => undefined;
  await assert.rejects(read({ timeout: 20 }), { code: 'timeout', message: /within 0\.02 s/ });
  const abort = new AbortController();
  api.server.handle = () => abort.abort();
  await assert.rejects(read({ signal: abort.signal }), { code: 'cancelled' });
});

test('lists all pages', async () => {
  await using api = await connect();
  const named = (...names: string[]): object[] => names.map((name) => ({ metadata: { name } }));
  const pages: Record<string, object> = {
    first: { metadata: { continue: 'a+/=' }, items: named('a', 'skipped') },
    'a+/=': { metadata: { continue: 'last' }, items: null },
    last: { metadata: {}, items: named('b') },
  };
  api.server.handle = (_request, response, { searchParams }) =>
    response.end(JSON.stringify(pages[searchParams.get('continue') ?? 'first']));
  const { core } = await typedClients(api.client);
  const namespaces = await allItems(
    (page) => core.listNamespace(page),
    ({ metadata }) => metadata?.name !== 'skipped',
  );
  assert.deepEqual(
    namespaces.map(({ metadata }) => metadata?.name),
    ['a', 'b'],
  );
});

test("only the worker loads the generated clients, on demand and without the library's HTTP client", async () => {
  const { metafile, outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: ['src/worker.ts', 'src/extension.ts'],
    outdir: 'unwritten',
    write: false,
    metafile: true,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    external: ['vscode', 'undici', 'ws'],
  });
  const loadedBy = (entry: string, onDemand: boolean): readonly string[] => {
    const files = new Set([entry]);
    for (const file of files)
      for (const { path, kind } of metafile.inputs[file]?.imports ?? [])
        if (onDemand || kind !== 'dynamic-import') files.add(path);
    return [...files].filter((file) => file.includes('client-node/dist/gen/'));
  };
  assert.deepEqual(loadedBy('src/extension.ts', true), []);
  assert.deepEqual(loadedBy('src/worker.ts', false), []);
  assert.ok(loadedBy('src/worker.ts', true).length > 0);
  for (const { path, text: code } of outputFiles)
    assert.ok(!code.includes('IsomorphicFetchHttpLibrary'), path);
});
