import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { readSet } from '../../../src/operations/plan/sets.worker.ts';
import { listRevisions, rollBack } from '../../../src/operations/rollout/rollout.worker.ts';
import { planGrow } from '../../../src/operations/volumes/growVolumes.worker.ts';
import {
  planReplace,
  replaceSet,
  tryReplacement,
} from '../../../src/operations/volumes/replaceSet.worker.ts';
import { apply } from '../../../src/operations/apply/apply.worker.ts';
import { answerStatus, clientFor, FakeApiServer } from '../kube/support.ts';

// A newer server has fields that @kubernetes/client-node doesn't know. A real server can't be made to have one.

const set = { kind: 'StatefulSet', context: 'ctx', namespace: 'shop', name: 'db', uid: 's' } as const;
const template = { spec: { containers: [{ name: 'main', futureField: 'kept' }] } };
const claim = { metadata: { name: 'data' }, spec: { resources: { requests: { storage: '1Gi' } } } };
const manifest = {
  ...set,
  apiVersion: 'apps/v1',
  text: JSON.stringify({ spec: { serviceName: 'new', template } }),
};

/** Serves one StatefulSet with two revisions, and records the pod templates that it receives. */
async function serve() {
  const server = await new FakeApiServer().start();
  const client = clientFor(server.url);
  const templates: unknown[] = [];
  let live: object | undefined = {
    metadata: { namespace: 'shop', name: 'db', uid: 's' },
    spec: { template, volumeClaimTemplates: [claim] },
  };
  const revisions = [1, 2].map((revision) => ({
    metadata: { name: `db-${revision}`, ownerReferences: [{ uid: 's' }] },
    revision,
    data: { spec: { template } },
  }));
  const resources = [{ name: 'statefulsets', kind: 'StatefulSet', namespaced: true }];
  server.handle = (request, response, { pathname, searchParams }) =>
    void text(request).then((sent) => {
      const body = JSON.parse(sent || '{}') as { spec?: { template?: unknown } };
      if (body.spec?.template) templates.push(body.spec.template);
      if (!searchParams.has('dryRun') && request.method === 'DELETE') live = undefined;
      if (!searchParams.has('dryRun') && request.method === 'POST') live = body;
      const list = { resources, items: pathname.endsWith('/controllerrevisions') ? revisions : [] };
      const answer = request.method === 'DELETE' ? {} : pathname.endsWith('/db') ? live : list;
      if (answer) response.end(JSON.stringify(answer));
      else answerStatus(response, 404, 'NotFound');
    });
  return {
    client,
    templates,
    async [Symbol.asyncDispose]() {
      client.dispose();
      await server[Symbol.asyncDispose]();
    },
  };
}

test('the generated clients drop the field that these tests use', async () => {
  await using served = await serve();
  assert.equal(
    JSON.stringify((await readSet(served.client, set)).spec?.template),
    '{"spec":{"containers":[{"name":"main"}]}}',
  );
});

test('re-creating a StatefulSet keeps unknown fields', async () => {
  for (const plan of ['grow', 'replace']) {
    await using served = await serve();
    const { client } = served;
    const planned = await (plan === 'grow'
      ? planGrow(client, set, { template: 'data', size: '2Gi' })
      : planReplace(client, manifest));
    await tryReplacement(client, set, planned?.manifest ?? '');
    await replaceSet(client, set, planned?.manifest ?? '');
    // Both calls validate the new set in a dry run.
    assert.deepEqual(served.templates, [template, template, template], plan);
  }
});

test('revisions show unknown fields, and rolling back keeps them', async () => {
  await using served = await serve();
  const [newest] = await listRevisions(served.client, set);
  assert.match(newest?.template ?? '', /futureField: kept/);
  await rollBack(served.client, set, { from: 'db-2', to: 'db-1' });
  assert.deepEqual(served.templates, [template]);
});

test('applying a manifest keeps unknown fields', async () => {
  await using served = await serve();
  await apply(served.client, manifest, { dryRun: false, force: false, defaultNamespace: 'shop' });
  assert.deepEqual(served.templates, [template]);
});
