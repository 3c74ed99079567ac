import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { openLog } from '../../../support/logs.ts';
import { TestWorker } from '../../../support/worker.ts';
import { FakeApiServer } from '../../kube/support.ts';
import { logRequests } from '../../../../src/features/logs/protocol.ts';
import { stateRequests, streamEnded } from '../../../../src/state/protocol.ts';
import { until } from '../../waiting.ts';

test('watches the namespaces of all pods whose log is open, even if the views show other namespaces', async () => {
  await using server = await new FakeApiServer().start();
  server.handle = (_request, response, url) => {
    if (url.searchParams.has('watch')) response.writeHead(200).flushHeaders();
    else response.end(JSON.stringify({ metadata: { resourceVersion: '1' }, items: [] }));
  };
  const folder = await mkdtemp(join(tmpdir(), 'kubesets-streams-'));
  const kubeconfig = join(folder, 'config');
  const context = { name: 'ctx', context: { cluster: 'c', user: 'u' } };
  await writeFile(
    kubeconfig,
    JSON.stringify({
      'current-context': 'ctx',
      clusters: [{ name: 'c', cluster: { server: server.url } }],
      users: [{ name: 'u' }],
      contexts: [context],
    }),
  );
  const worker = new TestWorker({ kubeconfig: [kubeconfig], namespaces: ['shown'] });
  try {
    const pods = ['one', 'two'].map((namespace) => ({
      pod: { context: 'ctx', namespace, name: 'web-0', uid: namespace },
      containers: [],
    }));
    await worker.client.request(logRequests.openLog, openLog({ pods }));
    const isWatched = (namespace: string): boolean =>
      server.requests.some((url) => url.startsWith(`/api/v1/namespaces/${namespace}/pods?`));
    await until('both namespaces are watched', () => isWatched('one') && isWatched('two'));
    await worker.client.show('sets', true);
    await until('the namespace of the view is watched', () => isWatched('shown'));
    const listed = server.requests.length;
    await worker.client.request(logRequests.closeLog, { id: 'log' });
    await worker.client.request(logRequests.openLog, openLog({ pods }));
    await until('both are watched again', () => {
      const again = server.requests.slice(listed);
      return ['one', 'two'].every((name) => again.some((url) => url.includes(`/namespaces/${name}/pods?`)));
    });
  } finally {
    worker.dispose();
    await rm(folder, { recursive: true });
  }
});

test('distinguishes renewed credentials from another user when a refresh ends a log', async (t) => {
  await using server = await new FakeApiServer().start();
  // This server can't name the user.
  server.handle = ({ method }, response) =>
    method === 'POST' ? response.writeHead(404).end() : response.writeHead(200).flushHeaders();
  const folder = await mkdtemp(join(tmpdir(), 'kubesets-streams-'));
  t.after(() => rm(folder, { recursive: true }));
  const kubeconfig = join(folder, 'config');
  const logIn = (name: string, token: string): Promise<void> =>
    writeFile(
      kubeconfig,
      JSON.stringify({
        'current-context': 'ctx',
        clusters: [{ name: 'c', cluster: { server: server.url } }],
        users: [{ name, user: { 'auth-provider': { name: 'oidc', config: { 'id-token': token } } } }],
        contexts: [{ name: 'ctx', context: { cluster: 'c', user: name } }],
      }),
    );
  await logIn('ann', 'old');
  const worker = new TestWorker({ kubeconfig: [kubeconfig] });
  t.after(() => worker.dispose());
  const set = { context: 'ctx', kind: 'StatefulSet', namespace: 'shop', name: 'web', uid: 's' } as const;
  for (const [user, expected] of [
    ['ann', /credentials were renewed/],
    ['bob', /another server or user/],
  ] as const) {
    await worker.client.request(logRequests.openLog, openLog({ set, containers: [] }));
    const ended = new Promise((resolve) =>
      worker.client.on(streamEnded, ({ error }) => resolve(error?.message)),
    );
    await logIn(user, 'new');
    await worker.client.request(stateRequests.refresh);
    assert.match(String(await ended), expected);
  }
});
