import assert from 'node:assert/strict';
import { startCluster } from '../../dev/cluster/cluster.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { chartFiles, inFolder } from '../support/helm.ts';
import { errors } from './findings.ts';
import { finishScaffold } from './scaffold.ts';
import { statefulSet } from './sets.ts';
import { journey } from './journey.ts';

const namespace = 'restricted';

// The API server would reject this, because the template's labels don't match the selector.
const manifest = `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: web
  namespace: ${namespace}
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

const kustomized = {
  'shop/kustomization.yaml': 'namespace: shop\nresources: [namespace.yaml]\n',
  'shop/namespace.yaml': 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: _\n',
};

journey(
  namespace,
  'supports writing manifests in Restricted Mode, and applies one after the workspace is trusted',
  {
    // Other journeys create the namespace mongodb, too.
    ownCluster: () => startCluster({ hostAccess: true }),
    newWindow: 'restricted',
    files: { 'web.yaml': manifest, ...kustomized, ...inFolder('db', chartFiles) },
    settings: { 'kubesets.clusterDomain': 'corp.example' },
  },
  async ({ window, cluster }) => {
    await cluster.create(namespace, statefulSet('web', 1, { ports: [8080] }));
    await window.openView('Kube Sets');
    // In a new window, the Nodes view is open.
    await window.view('Nodes').locator('.pane-header[aria-expanded=true]').waitFor();
    await untilPasses(async () =>
      assert.match(await window.welcome(), /Restricted Mode.*Manage Workspace Trust/s),
    );
    await window.milestone('no-cluster');

    // Scaffolds, findings and quick fixes are available.
    await window.view('Sets').getByRole('button', { name: 'Scaffold StatefulSet' }).click();
    await window.choose('Replica set');
    assert.match(await finishScaffold(window), /mongodb-0\.mongodb\.mongodb\.svc\.corp\.example:/);

    await window.openFile('web.yaml');
    await untilPasses(async () =>
      assert.match((await window.problems()).join('\n'), /selector requires app=web/),
    );
    await window.hidePanel();
    await window.cursorAt('wbe');
    await window.milestone('finding');
    await window.quickFix(/Change the template's labels/);
    await untilPasses(async () => assert.doesNotMatch(await window.editorText(), /wbe/));

    // A command that requires a cluster explains why it isn't available.
    await window.cursorAt('kind: StatefulSet');
    await window.quickFix(/Port Forward to a Pod of web/);
    assert.match(
      await window.toast(/Restricted Mode/),
      /aren't available in Restricted Mode.*Trust the workspace/,
    );
    await window.milestone('port-forward-refused');
    assert.deepEqual(await window.labels(), []);
    await window.command('notifications.clearAll');

    // Without a build, what a kustomization could repair is only a warning.
    await window.openFile('shop/namespace.yaml');
    await errors(window, /namespace\.yaml: _: .* A kustomization may change this/, { andWarnings: true });
    await errors(window, /^$/);

    await window.openFile('db/values.yaml');
    await window.command('kubesets.showRenderedChart');
    await window.toast(/Charts aren't rendered in Restricted Mode/);
    await window.command('notifications.clearAll');

    // Tools for language models are refused, even the one that needs no cluster.
    for (const tool of ['list_problems', 'explain_workload', 'preview_operation', 'lint_manifest'])
      await assert.rejects(window.tool(tool, { path: `${window.folder}/web.yaml` }), /Restricted Mode/);

    // The second of the first steps leads to trusting the folder. Then the rows appear automatically.
    await window.openFile('mongodb.yaml');
    await window.palette('Apply Manifest');
    await window.toast(/Restricted Mode/);
    await window.milestone('apply-refused');
    await window.toast(/Restricted Mode/, 'Manage Workspace Trust');
    const trust = window.page.getByRole('button', { name: 'Trust', exact: true });
    await trust.waitFor();
    await window.milestone('trust');
    await trust.click();
    await window.openView('Kube Sets');
    await window.until('web', /1\/1 ready/);
    assert.equal(await window.welcome(), '');
    assert.match(await window.tool('explain_workload', { namespace, name: 'web' }), /web: 1\/1 ready/);
    await window.milestone('trusted');

    await window.command('workbench.action.closeActiveEditor');
    await window.palette('Apply Manifest');
    assert.match((await window.dialog('Apply')).detail, /Creates namespace mongodb, StatefulSet mongodb/);
    await window.until('mongodb-2', /^Ready/);
    await window.milestone('applied');
  },
);
