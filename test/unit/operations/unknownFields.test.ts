import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { typedClients } from '../../../src/kube/api/typedClients.ts';
import { applyOnce } from '../../../src/plans/steps/helpers/clientSideApply.worker.ts';
import { runPlan, type Runner } from '../../../src/plans/run.worker.ts';
import { Snapshot } from '../../../src/plans/preflight/snapshot.worker.ts';
import { planRollBack } from '../../../src/operations/rollout/planRollout.worker.ts';
import { listRevisions } from '../../../src/operations/rollout/serve.worker.ts';
import { planGrow } from '../../../src/operations/volumes/planVolumes.worker.ts';
import { recreateSet } from '../../../src/plans/steps/recreateSet.worker.ts';
import { answerStatus, clientFor, FakeApiServer } from '../kube/support.ts';
import { planWith } from './support.ts';

// A newer server has fields that @kubernetes/client-node doesn't know. A real server can't be made to have
// one.

const set = { kind: 'StatefulSet', context: 'ctx', namespace: 'shop', name: 'db', uid: 's' } as const;
const template = { spec: { containers: [{ name: 'main', futureField: 'kept' }] } };
const oldTemplate = { spec: { containers: [{ name: 'old', futureField: 'kept' }] } };
const claim = { metadata: { name: 'data' }, spec: { resources: { requests: { storage: '1Gi' } } } };
const manifest = {
  ...set,
  apiVersion: 'apps/v1',
  text: JSON.stringify({ spec: { template: oldTemplate } }),
};

/** Serves one StatefulSet with two revisions, and records the pod templates that it receives. */
async function serve() {
  const server = await new FakeApiServer().start();
  const client = clientFor(server.url);
  const templates: unknown[] = [];
  let live: object | undefined = {
    metadata: { namespace: 'shop', name: 'db', uid: 's', generation: 1 },
    spec: { template, volumeClaimTemplates: [claim] },
  };
  const revisions = [1, 2].map((revision) => ({
    metadata: {
      namespace: 'shop',
      name: `db-${revision}`,
      uid: `db-${revision}`,
      ownerReferences: [{ uid: 's', controller: true }],
    },
    revision,
    data: { spec: { template: revision === 1 ? oldTemplate : template } },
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
  const { apps } = await typedClients(served.client);
  assert.equal(
    JSON.stringify((await apps.readNamespacedStatefulSet(set)).spec?.template),
    '{"spec":{"containers":[{"name":"main"}]}}',
  );
});

test('re-creating a StatefulSet keeps unknown fields', async () => {
  await using served = await serve();
  const { client } = served;
  const {
    steps: [step],
  } = await planGrow(new Snapshot(client), { type: 'grow', set, template: 'data', size: '2Gi' });
  assert.equal(step?.type, 'recreateSet');
  const ignore = (): Promise<void> => Promise.resolve();
  await recreateSet(client, step, { savedSets: { save: ignore, forget: ignore } });
  // A dry run validates the new set first.
  assert.deepEqual(served.templates, [template, template]);
});

test('revisions show unknown fields, and rolling back keeps them', async () => {
  await using served = await serve();
  const [newest] = await listRevisions(served.client, set);
  assert.match(newest?.template ?? '', /futureField: kept/);
  const { client } = served;
  const operation = { type: 'rollBack', set, revision: 'db-1' } as const;
  const { steps } = await planRollBack(new Snapshot(client), operation);
  const runner: Partial<Runner> = { client, signal: new AbortController().signal, report: () => undefined };
  await runPlan(runner as Runner, planWith({ steps }));
  assert.deepEqual(served.templates, [{ ...oldTemplate, $patch: 'replace' }]);
});

test('applying a manifest keeps unknown fields', async () => {
  await using served = await serve();
  await applyOnce(served.client, manifest, { dryRun: false, defaultNamespace: 'shop' });
  assert.deepEqual(served.templates, [oldTemplate]);
});
