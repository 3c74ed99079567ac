import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { sharedCluster, testNamespace } from '../../dev/cluster/cluster.ts';
import { eventually } from './driver.ts';
import { statefulSet } from './sets.ts';
import { journey } from './window.ts';

const cluster = await sharedCluster();
const folder = await mkdtemp(join(tmpdir(), 'kube-sets-restricted-'));
after(() => rm(folder, { recursive: true, force: true }));
const namespace = await testNamespace(cluster, 'restricted');
after(() => namespace.remove());
await cluster.must(['-n', namespace.name, 'create', '-f', '-'], {
  input: JSON.stringify(statefulSet('web', 1, { ports: [8080] })),
});

// The API server would reject this, because the template's labels don't match the selector.
const manifest = `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: web
  namespace: ${namespace.name}
spec:
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: wbe
    spec:
      containers:
      - name: main
        image: busybox:1.37
        ports:
        - containerPort: 8080
`;
await writeFile(join(folder, 'web.yaml'), manifest);

journey(
  'supports writing manifests in Restricted Mode, and connects after the workspace is trusted',
  import.meta.filename,
  { env: { KUBECONFIG: cluster.kubeconfig }, restricted: true, folder },
  async (window) => {
    await window.openView('Kube Sets');
    await eventually(async () =>
      assert.match(await window.welcome(), /Restricted Mode.*Manage Workspace Trust/s),
    );
    await window.screenshot('no-cluster');

    // Scaffolds, findings and quick fixes are available.
    await window.view('Sets').getByRole('button', { name: 'Scaffold StatefulSet' }).click();
    await window.choose('MongoDB');
    for (const n of [2, 3, 4, 5, 6, 7]) {
      await window.page.locator('.quick-input-title', { hasText: `(${n}/` }).waitFor();
      await window.accept();
    }
    await window.page.locator('.view-line', { hasText: 'kind: Namespace' }).waitFor();
    await window.page.waitForTimeout(1000);
    assert.match(await window.editorText(), /kind: StatefulSet/);

    await window.openFile('web.yaml');
    await eventually(async () =>
      assert.match((await window.problems()).join('\n'), /selector requires app=web/),
    );
    await window.palette('View: Hide Panel');
    await window.cursorAt('wbe');
    await window.screenshot('finding');
    await window.quickFix(/Change the template's labels/);
    await eventually(async () => assert.doesNotMatch(await window.editorText(), /wbe/));

    // A command that requires a cluster explains why it isn't available.
    await window.cursorAt('kind: StatefulSet');
    await window.quickFix(/Port Forward to web-0/);
    assert.match(
      await window.toast(/Restricted Mode/),
      /aren't available in Restricted Mode.*Trust the workspace/,
    );
    await window.screenshot('port-forward-refused');
    assert.deepEqual(await window.labels(), []);
    await window.palette('Notifications: Clear All Notifications');

    // After the workspace is trusted, the rows appear automatically.
    await window.view('Sets').getByRole('button', { name: 'Manage Workspace Trust' }).click();
    const trust = window.page.getByRole('button', { name: 'Trust', exact: true });
    await trust.waitFor();
    await window.screenshot('trust');
    await trust.click();
    await window.openView('Kube Sets');
    await window.until('web', /1\/1 ready/);
    assert.equal(await window.welcome(), '');
    await window.screenshot('trusted');
  },
);
