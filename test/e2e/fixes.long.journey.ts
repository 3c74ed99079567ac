import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { startCluster } from '../../dev/cluster/cluster.ts';
import { busybox } from '../../dev/cluster/realNode/images/busybox/image.ts';
import { workload } from '../../dev/cluster/workload.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { untilReady } from '../cluster/controllers.ts';
import { skip } from '../cluster/realNodeSupport.ts';
import { helm, inFolder } from '../support/helm.ts';
import { change } from './findings.ts';
import { journey, type Journey } from './journey.ts';

const namespace = 'fixes';
const title = "ends five incidents on a real node with the page's button and Save";
const ownCluster = () => startCluster({ nodes: 0, realNode: true, images: [busybox] });

function set(name: string, container: object = {}, spec: object = {}): object {
  return workload('StatefulSet', name, {
    spec: { replicas: 1, serviceName: name, ...spec },
    podSpec: {
      terminationGracePeriodSeconds: 1,
      containers: [{ name: 'main', image: busybox.name, command: ['sleep', '3600'], ...container }],
    },
  });
}

const [repository, tag = ''] = busybox.name.split(':');
const files = inFolder('chart', {
  'Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\n',
  'values.yaml': `image:\n  repository: ${repository}\n  tag: "${tag}"\n`,
  'templates/set.yaml': JSON.stringify(
    set(
      'typo',
      { image: '{{ .Values.image.repository }}:{{ .Values.image.tag }}' },
      { podManagementPolicy: 'Parallel' },
    ),
    undefined,
    2,
  ),
});

async function walk({ window, cluster, t }: Journey): Promise<void> {
  const propose = async (name: string, cause: RegExp, proposed: RegExp): Promise<void> => {
    await window.until(name, cause, 120_000);
    // Rows move while problems appear, so a click could miss.
    await window.palette('Go to Workload');
    await window.choose(name);
    await window.webview.getByRole('heading', { name, level: 1 }).waitFor();
    await window.milestone(`${name}-page`);
    await window.webview.getByRole('button', { name: 'Fix in Editor' }).first().click();
    await window.toast(/Proposed/);
    assert.match(await window.editorText(), proposed);
    assert.match((await window.selectedText()) ?? '', /^[\w.]+$/, 'only a value is selected');
    await window.milestone(`${name}-editor`);
    await window.command('notifications.clearAll');
  };
  const save = async (name: string, { isRunning = false } = {}): Promise<void> => {
    await window.page.keyboard.press('Control+S');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone(`${name}-plan`);
    await window.dialog('Apply');
    if (isRunning) {
      // The page comes back when the editor closes, and its focus would close a row's menu.
      await window.webview.getByRole('button', { name: 'Unblock Rollout' }).click();
      await window.dialog('Delete');
    }
    await untilReady(cluster, namespace, name);
  };
  const probe = (...command: string[]) => ({ exec: { command }, periodSeconds: 1 });
  await cluster.create(
    namespace,
    set('hungry', {
      command: [
        'sh',
        '-ec',
        'sleep 1; dd if=/dev/zero of=/dev/null bs=40M count=1; touch /dev/shm/ready; sleep 3600',
      ],
      resources: { limits: { memory: '32Mi' } },
      readinessProbe: probe('ls', '/dev/shm/ready'),
    }),
    set('large', { resources: { requests: { cpu: '1000' } } }),
    set('slow', {
      // It passes at first, because a pod that has never been ready is progressing for five minutes.
      readinessProbe: probe(
        'sh',
        '-c',
        'if [ -e /dev/shm/probed ]; then sleep 2; else touch /dev/shm/probed; fi',
      ),
      livenessProbe: { ...probe('true'), timeoutSeconds: 10 },
    }),
  );
  await window.openView('Kube Sets');

  await propose('large', /Insufficient cpu/, /cpu: \d+m/);
  await save('large');
  await propose('hungry', /OOMKilled/, /memory: 64Mi/);
  // Only a pod that keeps crashing is replaced.
  const restarts = '--output=jsonpath={.status.containerStatuses[0].restartCount}';
  await untilPasses(async () => {
    assert.ok(Number(await cluster.must(['-n', namespace, 'get', 'pod/hungry-0', restarts])) >= 2);
  }, 120_000);
  await save('hungry');

  const home = await mkdtemp(join(tmpdir(), 'kubesets-helm-'));
  t.after(() => rm(home, { recursive: true }));
  const upgrade = () =>
    helm(cluster.kubeconfig, home, ['upgrade', '-i', '-n', namespace, 'shop', join(window.folder, 'chart')]);
  await upgrade();
  await untilReady(cluster, namespace, 'typo');
  await window.openFile('chart/values.yaml');
  await change(window, tag, `${tag}O`);
  await upgrade();
  await propose('typo', /Registry|image|Rollout/i, /^image:.*\d"\n$/s);
  await window.page.keyboard.press('Control+S');
  await window.page.locator('.tab.dirty').waitFor({ state: 'detached' });
  await upgrade();
  await untilReady(cluster, namespace, 'typo');

  await propose('slow', /timed out/, /timeoutSeconds: 5/);
  await save('slow', { isRunning: true });

  await cluster.must(['taint', 'nodes', '--all', 'dedicated=db:NoSchedule']);
  await cluster.create(namespace, set('tainted'));
  await propose('tainted', /dedicated/, /key: dedicated/);
  await save('tainted');
}

if (skip) test(title, { skip });
else journey(namespace, title, { ownCluster, files }, walk);
