import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { startCluster } from '../../dev/cluster/cluster.ts';
import { workload } from '../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../dev/lib/waiting.ts';
import { isReady, type Pod } from '../cluster/controllers.ts';
import { skip } from '../cluster/realNodeSupport.ts';
import { helm, inFolder } from '../support/helm.ts';
import { type Journey, journey } from './journey.ts';

const namespace = 'last-day';
const title = 'a new window shows a kill for memory and an upgrade by Helm, and one click their details';

/** Exceeds its limit only in its first run. */
const script = 'if [ ! -e /state/ran ]; then touch /state/ran; exec tail /dev/zero; fi; exec sleep 9999';
const orders = workload('StatefulSet', 'orders', {
  podSpec: {
    terminationGracePeriodSeconds: 1,
    containers: [
      {
        name: 'main',
        image: 'busybox:1.37',
        command: ['sh', '-c', script],
        resources: { limits: { memory: '32Mi' } },
        volumeMounts: [{ name: 'state', mountPath: '/state' }],
      },
    ],
    volumes: [{ name: 'state', emptyDir: {} }],
  },
});

const files = inFolder('cache', {
  'Chart.yaml': 'apiVersion: v2\nname: cache\nversion: 1.0.0\n',
  'values.yaml': 'mode: slow\n',
  'templates/set.yaml': JSON.stringify(
    workload('StatefulSet', 'cache', {
      podSpec: {
        terminationGracePeriodSeconds: 1,
        containers: [
          {
            name: 'main',
            image: 'busybox:1.37',
            command: ['sleep', '9999'],
            env: [{ name: 'MODE', value: '{{ .Values.mode }}' }],
          },
        ],
      },
    }),
    undefined,
    2,
  ),
});

async function walk({ window, cluster }: Journey): Promise<void> {
  const release = async (...args: readonly string[]): Promise<void> => {
    const chart = join(window.folder, 'cache');
    await helm(cluster.kubeconfig, window.temp, [
      'upgrade',
      '--install',
      'cache',
      chart,
      '-n',
      namespace,
      ...args,
    ]);
    await cluster.must(['rollout', 'status', 'sts/cache', '-n', namespace]);
  };
  await cluster.create(namespace, orders);
  await release();
  await eventually(
    'the container has recovered',
    async () => {
      const pod = await cluster.get<Pod>('pod', 'orders-0', namespace);
      return isReady(pod) && pod?.status?.containerStatuses?.[0]?.restartCount === 1;
    },
    120_000,
  );
  await release('--set', 'mode=fast');

  await window.reload();
  await window.openView('Kube Sets');
  await window.until('orders', /^1\/1 ready · OOMKilled (just now|\dm ago)$/);
  await window.until('cache', /^1\/1 ready · changed (just now|\dm ago)$/);
  await window.until(namespace, '1 had a restart · 2 workloads');
  const changes = window.webview.getByRole('table', { name: 'Recent changes' });
  await window.row('cache').locator('.label-name').click();
  await changes.getByText('main: env[MODE].value slow → fast').waitFor();
  await window.webview.getByText(/^Last changed by helm /).waitFor();
  await window.milestoneInThemes('upgraded');
  await window.row('orders').locator('.label-name').click();
  await changes.getByText('OOMKilled (limit 32Mi)').waitFor();
  await window.milestoneInThemes('killed');
  await changes.getByRole('button', { name: 'Fix in Editor' }).click();
  await untilPasses(async () => assert.match(await window.editorText(), /memory: 64Mi/));

  await window.palette('Go to Workload');
  const choices = window.page.locator('.quick-input-list .monaco-list-row');
  await choices.nth(1).waitFor();
  assert.match((await choices.allInnerTexts()).join(), /^orders.*OOMKilled.*cache.*changed/s);
  await window.page.keyboard.press('Escape');
}

const ownCluster = () => startCluster({ nodes: 0, realNode: true });
if (skip) test(title, { skip });
else journey(namespace, title, { ownCluster, files }, walk);
