import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { forwardRequests } from '../../../../src/features/forward/protocol.ts';
import { present } from '../../../../src/views/text/present.ts';
import { window } from '../../../support/fakeVscode.ts';
import { TestWorker } from '../../../support/worker.ts';
import { FakeApiServer } from '../../kube/support.ts';
import { until } from '../../waiting.ts';

const { showForwardStatus } = await import('../../../../src/features/forward/forwardStatus.ui.ts');

test('rows and the status bar name the context of a forward while another one is selected', async (t) => {
  const metadata = { namespace: 'shop', name: 'db', uid: 'u', resourceVersion: '1' };
  const set = { metadata, spec: { replicas: 1, selector: {}, template: { spec: { containers: [] } } } };
  const api = new FakeApiServer();
  api.handle = (_request, response, { pathname, searchParams }) => {
    if (searchParams.has('watch')) return response.flushHeaders();
    const items = pathname.endsWith('/statefulsets') ? [set] : [];
    response.end(JSON.stringify({ metadata: { resourceVersion: '1' }, items, status: { allowed: true } }));
  };
  await using server = await api.start();
  const folder = await mkdtemp(join(tmpdir(), 'kubesets-context-'));
  t.after(() => rm(folder, { recursive: true }));
  const kubeconfig = join(folder, 'config');
  const config = {
    clusters: [{ name: 'c', cluster: { server: server.url } }],
    users: [{ name: 'u', user: {} }],
    contexts: ['prod', 'staging'].map((name) => ({ name, context: { cluster: 'c', user: 'u' } })),
  };
  await writeFile(kubeconfig, JSON.stringify(config));
  const worker = new TestWorker({ kubeconfig: [kubeconfig], context: 'prod' });
  t.after(() => worker.dispose());
  const { client, forwards } = worker;
  const item = { text: '', show: t.mock.fn(), hide: t.mock.fn(), dispose: t.mock.fn() };
  t.mock.method(window, 'createStatusBarItem', () => item);
  const status = showForwardStatus({ worker: client, forwards, log: console as never });
  t.after(() => status.dispose());

  await client.show('sets', true);
  const target = { context: 'prod', namespace: 'shop' };
  await forwards.connectByName({ ...target, namespaces: ['shop'], localPort: 0 });
  for (const member of [
    { type: 'set', setKind: 'StatefulSet', set: 'db' },
    { type: 'pod', name: 'web' },
  ] as const)
    await forwards.start({ identity: { ...target, member, remotePort: 80 }, localPort: 0 });

  for (const [context, mark] of [
    ['prod', ''],
    ['staging', ' (prod)'],
    ['prod', ''],
  ] as const) {
    worker.settings = { ...worker.settings, context };
    await client.configure();
    await until(`the status in ${context}`, () => item.text === `$(arrow-swap) 3 port forwards${mark}`);
    const labels = async () => {
      const topRows = await client.request(forwardRequests.forwards);
      const children = topRows.flatMap((row) => (row.type === 'forwardSet' ? row.forwards : []));
      return [...topRows, ...children].map((row) => present(row).label.replace(/^\d+/, ''));
    };
    const targets = ['names in shop', 'shop/db', 'shop/web', 'shop/db-0'];
    const expected = targets.map((name) => `${mark} → ${name}`).join();
    await until(expected, async () => (await labels()).join() === expected);
  }

  const member = { type: 'pod', name: 'web' } as const;
  await forwards.start({ identity: { ...target, context: 'staging', member, remotePort: 80 }, localPort: 0 });
  await until('the status of both', () => item.text === '$(arrow-swap) 4 port forwards (1 in staging)');
});
