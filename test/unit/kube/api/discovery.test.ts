import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UserError } from '../../../../src/base/errors.ts';
import { objectPath } from '../../../../src/kube/api/discovery.ts';
import { apiPath } from '../../../../src/kube/api/paths.ts';
import { clientFor, FakeApiServer } from '../support.ts';
import { makePlan } from '../../../../src/operations/planners.worker.ts';

const configMap = { apiVersion: 'v1', kind: 'ConfigMap', text: '' };

test('rejects names and namespaces that would change the request path', async () => {
  await using server = await new FakeApiServer().start();
  server.handle = (_request, response, { pathname }) => {
    const body =
      pathname === '/api/v1'
        ? { resources: [{ name: 'configmaps', kind: 'ConfigMap', namespaced: true }] }
        : { kind: 'Namespace', metadata: { name: 'team', uid: 'the-namespace' } };
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  };
  const client = clientFor(server.url);
  const bad = [
    { name: '..', namespace: 'team' },
    { name: '.', namespace: 'team' },
    { name: '', namespace: 'team' },
    { name: 'a/b', namespace: 'team' },
    { name: '%2e%2e', namespace: 'team' },
    { name: 'a', namespace: '..' },
  ];
  const isBadName = (error: unknown): boolean => error instanceof UserError && error.reason === 'BadName';
  for (const { name, namespace } of bad) {
    const object = { ...configMap, name, namespace };
    await assert.rejects(objectPath(client, object, 'default'), isBadName, `${namespace}/${name}`);
    const operation = { type: 'delete', objects: [object], namespace: 'default', keep: 'nothing' } as const;
    await assert.rejects(makePlan(client, operation), isBadName);
    await assert.rejects(makePlan(client, { type: 'deletePods', pods: [object] }), isBadName);
  }
  for (const object of [{ namespace: '..' }, { namespace: 'team', name: '.' }])
    await assert.rejects(client.json({ path: apiPath('v1', 'secrets', object) }), isBadName);
  assert.deepEqual(server.requests, ['/api/v1'], 'only a discovery request');
  const good = { ...configMap, name: 'system:a..b', namespace: undefined };
  assert.deepEqual(await objectPath(client, good, 'team'), {
    path: '/api/v1/namespaces/team/configmaps/system%3Aa..b',
    namespace: 'team',
  });
  client.dispose();
});
