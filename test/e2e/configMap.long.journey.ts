import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster } from '../../dev/cluster/cluster.ts';
import { redis } from '../../dev/cluster/realNode/images/redis/image.ts';
import { workload } from '../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../dev/lib/waiting.ts';
import { untilReady, type Pod } from '../cluster/controllers.ts';
import { skip } from '../cluster/realNodeSupport.ts';
import { journey, type Journey } from './journey.ts';

const namespace = 'config-map';
const title = "corrects a typo in Redis's ConfigMap in at most eight actions";
const ownCluster = () => startCluster({ nodes: 0, realNode: true, images: [redis] });

const data = { 'redis.conf': 'port 6379\nmaxmemroy 64mb\nappendonly yes\n' };
const podSpec = {
  terminationGracePeriodSeconds: 1,
  volumes: [{ name: 'config', configMap: { name: 'redis' } }],
  containers: [
    {
      name: 'redis',
      image: redis.name,
      args: ['redis-server', '/etc/redis/redis.conf'],
      volumeMounts: [{ name: 'config', mountPath: '/etc/redis' }],
      readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 1 },
    },
  ],
};

async function walk({ window, cluster }: Journey): Promise<void> {
  const { keyboard } = window.page;
  const button = (name: string) => window.webview.getByRole('button', { name }).first();
  const restarts = async () =>
    (await cluster.get<Pod>('pod', 'cache-0', namespace))?.status?.containerStatuses?.[0]?.restartCount ?? 0;
  let actions = 0;
  const act = <T>(action: Promise<T>): Promise<T> => action.finally(() => actions++);
  await cluster.create(
    namespace,
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'redis' }, data },
    workload('StatefulSet', 'cache', { spec: { replicas: 1 }, podSpec }),
    workload('StatefulSet', 'queue', { spec: { replicas: 0 }, podSpec }),
  );
  await window.openView('Kube Sets');
  await window.until('cache', /maxmemroy/, 60_000);

  await act(window.row('cache').locator('.label-name').click());
  await button('Edit ConfigMap redis').waitFor();
  await window.milestone('page');
  await act(button('Fix in Editor').click());
  await window.page.locator('.statusbar').getByText('9 selected').waitFor();
  await window.milestone('editor');
  await act(keyboard.insertText('maxmemory'));
  await act(keyboard.press('Control+S'));
  // The next start of the container could read the new file, so continue at the start of a long back-off.
  const before = Math.max(1, await restarts());
  await eventually('another crash', async () => (await restarts()) > before, 120_000);
  await window.milestone('plan');
  const { detail } = await act(window.dialog('Apply'));
  assert.match(detail, /Used by StatefulSet cache, StatefulSet queue/);
  await act(window.toast(/Restart cache/, 'Restart…'));
  await act(window.dialog('Restart'));
  await untilReady(cluster, namespace, 'cache');
  assert.equal(await restarts(), 0);
  assert.ok(actions <= 8);

  await button('Edit ConfigMap redis').press('Enter');
  await untilPasses(async () => assert.match(await window.editorText(), /live ConfigMap.*maxmemory 64mb/s));
}

if (skip) test(title, { skip });
else journey(namespace, title, { ownCluster }, walk);
