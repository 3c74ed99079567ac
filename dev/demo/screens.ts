import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startCluster, type Cluster } from '../cluster/cluster.ts';
import { delays, unreadyLabel } from '../cluster/kwok.ts';
import { daemonSet, statefulSet } from '../../test/e2e/sets.ts';
import { openWindow, type JourneyWindow } from '../../test/e2e/window.ts';
import { runNode } from '../lib/child.ts';
import { root } from '../lib/paths.ts';

// Takes pictures of the extension in all themes, with a 300-pixel sidebar: `node dev/demo/screens.ts`. Saves them in test/artifacts/screens.

const namespace = 'shop';
const sidebarWidth = 300;

interface Template {
  readonly metadata: { labels: object; annotations?: object };
  readonly spec: { readonly containers: readonly [object] };
}

/** Returns the set with changes to its pod template. */
function change(set: object, pod: object, container: object = {}, metadata: object = {}): object {
  const { spec, ...rest } = set as { readonly spec: { readonly template: Template } };
  const { template } = spec;
  const containers = [{ ...template.spec.containers[0], ...container }];
  return {
    ...rest,
    spec: {
      ...spec,
      template: {
        metadata: { ...template.metadata, ...metadata },
        spec: { ...template.spec, containers, ...pod },
      },
    },
  };
}

const keepsStarting = { annotations: { [delays.ready]: '1h' } };
const claim = {
  metadata: { name: 'data' },
  spec: {
    accessModes: ['ReadWriteOnce'],
    storageClassName: 'fast',
    resources: { requests: { storage: '10Gi' } },
  },
};

function withClaim(set: object): object {
  const { spec, ...rest } = set as { readonly spec: object };
  return { ...rest, spec: { ...spec, volumeClaimTemplates: [claim] } };
}

const sets = [
  statefulSet('web', 3, { ports: [8080, 9090] }),
  change(statefulSet('search', 3), {}, { resources: { requests: { cpu: '100' } } }),
  change(statefulSet('orders', 2), {}, { image: 'shop/orders:2' }, keepsStarting),
  change(statefulSet('mongodb', 3), {}, {}, keepsStarting),
  change(statefulSet('payments', 1), {}, {}, { labels: { app: 'payments', [unreadyLabel]: 'true' } }),
  withClaim(statefulSet('archive', 1)),
  change(statefulSet('cart', 1), { priorityClassName: 'high' }),
  daemonSet('fluentd'),
];

const manifest = `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: search
  namespace: ${namespace}
spec:
  replica: 3
  serviceName: search
  selector:
    matchLabels:
      app: search
  template:
    metadata:
      labels:
        app: search
    spec:
      containers:
        - name: main
          image: busybox:1.37
          ports:
            - containerPort: "80"
          resources:
            requests:
              cpu: 100
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: fluentd
  namespace: ${namespace}
spec:
  selector:
    matchLabels:
      app: fluentd
  template:
    metadata:
      labels:
        app: fluentd
    spec:
      nodeSelector:
        disk: ssd
      containers:
        - name: main
          image: busybox:1.37
`;

async function setStatus(cluster: Cluster, pod: string, status: object): Promise<void> {
  await cluster.must([
    '-n',
    namespace,
    'wait',
    `pod/${pod}`,
    '--for=condition=PodScheduled',
    '--timeout=60s',
  ]);
  await sleep(3000); // wait until the simulated kubelet has written its status
  const patch = ['--subresource=status', '--type=merge', '-p', JSON.stringify({ status })];
  await cluster.must(['-n', namespace, 'patch', 'pod', pod, ...patch]);
}

const notRunning = (more: object): object => ({
  containerStatuses: [
    { name: 'main', image: '', imageID: '', ready: false, started: false, restartCount: 0, ...more },
  ],
});

async function createProblems(cluster: Cluster): Promise<void> {
  await cluster.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
  await cluster.apply(
    ...sets.map((set) => ({ ...set, metadata: { ...(set as { metadata: object }).metadata, namespace } })),
  );
  const message =
    'Back-off pulling image "shop/orders:2": ErrImagePull: rpc error: code = NotFound desc = failed to resolve reference "docker.io/shop/orders:2": not found';
  await setStatus(
    cluster,
    'orders-0',
    notRunning({ state: { waiting: { reason: 'ImagePullBackOff', message } } }),
  );
  const exit = {
    exitCode: 1,
    reason: 'Error',
    message: 'FATAL: password authentication failed for user "shop"',
  };
  await setStatus(
    cluster,
    'payments-0',
    notRunning({
      restartCount: 7,
      state: {
        waiting: { reason: 'CrashLoopBackOff', message: 'back-off 5m0s restarting failed container' },
      },
      lastState: { terminated: { ...exit, finishedAt: new Date().toISOString() } },
    }),
  );
}

async function takePictures(window: JourneyWindow, cluster: Cluster): Promise<void> {
  const { page } = window;
  const escape = (): Promise<void> => page.keyboard.press('Escape');
  await window.openView('Kube Sets');
  await window.fold('Nodes');
  await window.row('web').waitFor();
  await window.resizeSidebar(sidebarWidth);
  await window.until('payments', /password/, 120_000);
  await window.screenshot('sets');
  for (const set of ['search', 'payments', 'orders', 'mongodb', 'fluentd', 'cart']) await window.expand(set);
  await sleep(500);
  await window.screenshot('pods');
  await window.hover('search-0');
  await window.screenshot('hover-pod');
  await window.hover('payments');
  await window.screenshot('hover-set');

  await window.unfold('Port Forwards');
  await window.unfold('Nodes');
  await sleep(500);
  await window.screenshot('nodes-and-no-forwards');
  await window.palette('Port Forward');
  await window.choices.first().waitFor();
  await window.screenshot('pick-set');
  await window.choose('web');
  await window.choices.filter({ hasText: 'web-0' }).waitFor();
  await window.screenshot('pick-pod');
  await window.choose('web-0');
  await window.choose('8080');
  await window.view('Port Forwards').locator('.monaco-list-row').first().waitFor();
  await window.screenshot('forward');

  await window.theme('Dark Modern');
  await window.palette('Scale');
  await window.choices.first().waitFor();
  await window.choose('web');
  await sleep(1000);
  await window.screenshot('scale');
  await escape();
  await window.palette('Delete Pod');
  await window.choose('web');
  await window.choose('web-0');
  await page.locator('.monaco-dialog-box').waitFor();
  await window.screenshot('delete-pod');
  await window.dialog('Cancel');

  await page.keyboard.press('Control+p');
  await window.input.fill('search.yaml');
  await window.choose('search.yaml');
  await page.locator('.codelens-decoration a', { hasText: 'ready' }).first().waitFor();
  await window.problems();
  await window.screenshot('manifest');
  await page.locator('.codelens-decoration a', { hasText: 'ready' }).first().hover();
  await sleep(1000);
  await window.screenshot('hover-lens');
  await page.keyboard.press('Control+j');

  await cluster.must(['-n', namespace, 'rollout', 'restart', 'statefulset/web', 'daemonset/fluentd']);
  await sleep(400);
  await window.screenshot('restart');

  for (const theme of ['Dark High Contrast', 'Light High Contrast'] as const) {
    await window.theme(theme);
    await window.screenshot('contrast');
    await window.hover('orders-0');
    await window.screenshot('contrast-hover');
    await window.palette('Select Namespaces');
    await window.choices.first().waitFor();
    await window.screenshot('contrast-pick');
    await escape();
    await window.menu('cart', 'Restart');
    await page.locator('.monaco-dialog-box').waitFor();
    await window.screenshot('contrast-dialog');
    await window.dialog('Cancel');
  }
}

await runNode(['scripts/build.ts'], { cwd: root });
const folder = await mkdtemp(join(tmpdir(), 'kube-sets-screens-'));
const cluster = await startCluster({ nodes: 6 });
try {
  await createProblems(cluster);
  await writeFile(join(folder, 'search.yaml'), manifest);
  const window = await openWindow({
    name: 'screens',
    folder,
    env: { KUBECONFIG: cluster.kubeconfig },
    settings: { 'workbench.colorTheme': 'Light Modern', 'editor.minimap.enabled': false },
  });
  try {
    await takePictures(window, cluster);
  } catch (error) {
    console.error(`Logs: ${await window.capture()}`);
    throw error;
  } finally {
    await window.close();
  }
} finally {
  await cluster.stop();
  await rm(folder, { recursive: true, force: true });
}
