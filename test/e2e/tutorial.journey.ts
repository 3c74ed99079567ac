import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { MongoClient } from 'mongodb';
import { type Cluster, startCluster } from '../../dev/cluster/cluster.ts';
import { findInstaller } from '../../dev/cluster/condaForge.ts';
import { hasMongo } from '../../dev/cluster/mongo.ts';
import { realNodeSupport } from '../../dev/cluster/realNode/support.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { errors } from './findings.ts';
import { journey, type Journey } from './journey.ts';
import { observe } from './observe.ts';
import { applyButton, assertNotStored, finishScaffold, generatedPassword } from './scaffold.ts';
import type { JourneyWindow } from './window.ts';

// Runs the complete tutorial in one window, from an empty folder to a clean cluster. If this machine can run
// a real node, the database's pods are real. Otherwise, the database runs as a local process that uses the
// claim's folder.
async function startDatabaseCluster(): Promise<Cluster> {
  const real = await realNodeSupport();
  if (!real.ok) console.error(`The database's pods are simulated: ${real.why} ${real.remedy}`);
  const realNode = real.ok && (await findInstaller()) !== undefined;
  return startCluster({ nodes: 6, realNode, databases: !realNode && (await hasMongo(console.error)) });
}

interface Identity {
  readonly uid: string;
  readonly claim: string;
}

async function identity(cluster: Cluster, pod: string, namespace: string): Promise<Identity> {
  const claim = `data-${pod}`;
  const found = await cluster.get<{ metadata: { uid: string } }>('pod', pod, namespace);
  const volume = await cluster.get<{ metadata: { uid: string } }>('pvc', claim, namespace);
  return { uid: found?.metadata.uid ?? '', claim: volume?.metadata.uid ?? '' };
}

/** Returns the names of all objects. They must be the same before the first step and after the clean-up. */
async function inventory(cluster: Cluster): Promise<readonly string[]> {
  const kinds =
    'namespaces,statefulsets,daemonsets,services,pods,pvc,pv,secrets,clusterroles,clusterrolebindings';
  const names = await cluster.must(['get', kinds, '--all-namespaces', '-o', 'name']);
  return names.split('\n').filter(Boolean).sort();
}

function refused(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    socket.once('connect', () => {
      socket.destroy();
      resolve(false);
    });
    socket.once('error', () => resolve(true));
  });
}

async function localPort(window: JourneyWindow, member: string): Promise<number> {
  const label = await untilPasses(async () => {
    const found = (await window.labels('Forwards')).find((l) => l.endsWith(`→ ${member}`));
    assert.ok(found, `a port forward to ${member}`);
    return found;
  });
  return parseInt(label);
}

/**
 * Waits for the last update of a rollout, that of the namespace's row. It reloads the pods' rows, so a menu
 * that is open at that moment needs one more click.
 */
async function untilNamespacesReady(window: JourneyWindow): Promise<void> {
  await untilPasses(async () => assert.doesNotMatch(await window.view('Sets').innerText(), /not ready/));
  await window.idle();
}

/** Checks that the linter finds nothing in the active editor. */
async function assertNoFindings(window: JourneyWindow): Promise<void> {
  const status = window.page.locator('[id="status.languageStatus"]');
  await status.click();
  await window.page.locator('.hover-language-status', { hasText: 'Kube Sets: no findings' }).waitFor();
  await window.page.keyboard.press('Escape');
}

journey(
  'tutorial',
  'completes the tutorial, from an empty folder to a clean cluster',
  { ownCluster: startDatabaseCluster },
  async ({ window, cluster, t }) => {
    if (!(await hasMongo(console.error))) return t.skip('MongoDB is required');
    const before = await inventory(cluster);
    await window.openView('Kube Sets');
    await window.view('Sets').getByText('No StatefulSets or DaemonSets in the selected namespaces').waitFor();
    await window.milestone('empty');

    const began = performance.now();
    const ordinals = ['mongodb-0', 'mongodb-1', 'mongodb-2'];
    const { actions, warnings } = await observe(window, async () => {
      await window.page.keyboard.press('F1');
      await window.input.fill('>Kube Sets: Scaffold StatefulSet');
      await window.choose('Kube Sets: Scaffold StatefulSet');
      await window.question(1).waitFor();
      await window.milestone('systems');
      await window.accept();
      assert.match(await finishScaffold(window), /These are independent databases/);
      await window.milestone('scaffold');

      // Apply: the server validates the manifest before the confirmation.
      await applyButton(window).click();
      await window.page.locator('.monaco-dialog-box').waitFor();
      await window.milestone('apply');
      const asked = await window.dialog('Apply');
      assert.match(asked.message, /Apply mongodb\.yaml to kube-sets\?$/);
      assert.match(
        asked.detail,
        /^Creates .*StatefulSet mongodb[^]* generates a random password in Secret mongodb-root\./,
      );

      // The pods appear in order, including those that don't exist yet.
      await window.row('mongodb-2').waitFor();
      await window.milestone('slots');
      const pods = (await window.labels()).filter((label) => /^mongodb-\d$/.test(label));
      assert.deepEqual(pods, ordinals);
      for (const member of ordinals) await window.until(member, /^Ready/, 60_000);
      await untilNamespacesReady(window);
      await window.milestone('ready');

      await window.menu('mongodb-0', 'Port Forward');
      await localPort(window, 'mongodb-0');
    });
    assert.equal(actions.length, 9, actions.join('\n'));
    assert.deepEqual(warnings, []);
    assert.equal((await window.lenses())[0], 'Port Forward');
    assert.ok(await applyButton(window).isVisible(), 'Apply Manifest stays in sight');
    await assertNoFindings(window);
    const password = await generatedPassword(cluster);
    const created = await Promise.all(
      ordinals.map(async (member) => {
        const pod = await cluster.get<{ metadata: { creationTimestamp: string } }>('pod', member, 'mongodb');
        return Date.parse(pod?.metadata.creationTimestamp ?? '');
      }),
    );
    assert.deepEqual(created, [...created].sort(), 'created in order');

    await window.moreActions('mongodb', 'Copy Password');
    await window.toast('Copied the password of user "root" of mongodb/mongodb from Secret mongodb');
    assert.equal(await window.page.evaluate<string>('navigator.clipboard.readText()'), password);
    await window.command('notifications.clearAll');

    const port = await localPort(window, 'mongodb-0');
    await window.milestone('forward');
    const forwards = 'Forwards';
    const row = (await window.labels(forwards)).find((label) => label.endsWith('→ mongodb-0'));
    await window.menu(row ?? 'mongodb-0', 'Copy Connection String', forwards);
    const uri = `mongodb://root:${encodeURIComponent(password)}@localhost:${port}/?directConnection=true`;
    await untilPasses(async () =>
      assert.equal(await window.page.evaluate<string>('navigator.clipboard.readText()'), uri),
    );
    const mongo = new MongoClient(uri, { serverSelectionTimeoutMS: 30_000 });
    t.after(() => mongo.close());
    const orders = mongo.db('shop').collection('orders');
    await orders.insertMany(Array.from({ length: 100 }, (_, n) => ({ n })));
    assert.equal(await orders.countDocuments(), 100);
    const seconds = ((performance.now() - began) / 1000).toFixed(0);
    t.diagnostic(`From the first command to the first data, without typing: ${seconds} s`);
    const first = await identity(cluster, 'mongodb-0', 'mongodb');

    // Delete the pod. It is re-created with a new UID and the same claim, so the data is still readable
    // through the same port forward.
    await window.menu('mongodb-0', 'Delete Pod');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('delete-pod');
    const warned = await window.dialog('Delete');
    assert.match(warned.message, /Delete pod mongodb-0 in kube-sets\/mongodb\?$/);
    assert.match(warned.detail, /Re-creates pod mongodb-0\..*\sKeeps volume claim \S+-mongodb-0/);
    await window.until('mongodb-0', /re-created in/, 60_000);
    await window.milestone('back');
    const second = await identity(cluster, 'mongodb-0', 'mongodb');
    assert.notEqual(second.uid, first.uid, 'a new pod');
    assert.equal(second.claim, first.claim, 'the same claim');
    assert.equal(await untilPasses(() => orders.countDocuments(), 30_000), 100, 'the data is still there');

    await assertNotStored(window, [password]);

    // Fluentd runs on all eligible nodes. Excluded nodes show their taint.
    await window.palette('Scaffold DaemonSet');
    await window.choose('Fluentd');
    assert.match(await finishScaffold(window), /kind: DaemonSet/);
    await window.milestone('scaffold-fluentd');
    await assertNoFindings(window);
    await window.cursorAt('kind: DaemonSet');
    assert.doesNotMatch((await window.lightbulb('Apply Manifest')).join(), /Port Forward/);
    await window.page.keyboard.press('Escape');

    // The palette also has Apply Manifest while another tab is active.
    await window.command('workbench.action.files.newUntitledFile');
    await window.palette('Apply Manifest');
    await window.choose('fluentd.yaml');
    const fluentd = await window.dialog('Apply');
    assert.match(fluentd.message, /^Apply fluentd\.yaml to/);
    assert.match(fluentd.detail, /DaemonSet fluentd/);
    await window.until('fluentd', /^(\d+)\/\1 ready · created [^·]+ · 2 excluded/, 60_000);
    await window.expand('fluentd');
    await window.expand('Excluded');
    await window.until('database-1', /Taint dedicated=database:NoSchedule not tolerated/);
    await window.milestone('fluentd');

    // Add a node. Its row appears, and then its pod.
    await cluster.addNode('worker-9');
    await window.until('worker-9', /^Ready/, 30_000);
    await window.milestone('node-added');

    // Forward the port again and delete another pod, this time with the lightbulb menu in the manifest.
    await window.openFile('mongodb.yaml');
    await window.cursorAt('kind: StatefulSet');
    await window.quickFix(/Port Forward to a Pod of mongodb/);
    await window.choices.filter({ hasText: 'mongodb-2' }).waitFor();
    await window.accept();
    await window.cursorAt('kind: StatefulSet');
    await window.quickFix(/Delete Pod…/);
    await window.choose('mongodb-1');
    await window.dialog('Delete');
    await window.until('mongodb-1', /re-created in/, 60_000);
    assert.deepEqual(await window.labels('Forwards'), ['mongodb', row], 'the same port forward');

    await window.command('kubesets.nodes.focus');
    for (const file of ['mongodb.yaml', 'fluentd.yaml']) {
      await window.openFile(file);
      await window.palette('Delete Manifest Objects');
      if (file === 'mongodb.yaml') await window.choose('Delete with Data');
      await window.page.locator('.monaco-dialog-box').waitFor();
      await window.milestone(`delete-${file.replace('.yaml', '')}`);
      await window.dialog(file === 'mongodb.yaml' ? 'Delete with Data' : 'Delete');
      const name = file.replace('.yaml', '');
      await window.row(name).waitFor({ state: 'detached', timeout: 90_000 });
    }
    await mongo.close();
    // Deleting the workload has stopped its port forward.
    await window.view('Forwards').getByText('No port forwards').waitFor();
    assert.ok(await refused(port), 'the port is closed');
    await untilPasses(async () => {
      assert.equal(await window.view('Nodes').locator('.monaco-list-row[aria-expanded]').count(), 0);
      const labels = await window.view('Nodes').locator('.monaco-list-row .label-name').all();
      const boxes = await Promise.all(labels.map((label) => label.boundingBox({ timeout: 5_000 })));
      assert.equal(new Set(boxes.map((box) => box?.x)).size, 1, 'the nodes are aligned');
    });
    await cluster.removeNode('worker-9');
    await untilPasses(async () => assert.deepEqual(await inventory(cluster), before), 60_000);
    await window.noToasts();
    await window.milestone('clean');
  },
);

const fixtures = join(import.meta.dirname, '../fixtures/tutorial');
const pastedFiles = Object.fromEntries(
  readdirSync(fixtures).map((name) => [`pasted/${name}`, readFileSync(join(fixtures, name), 'utf8')]),
);

async function clickInEditor({ page }: JourneyWindow, word: string): Promise<void> {
  await page.locator('.editor-instance .view-lines').getByText(word).click();
}

async function runOnFolder(window: JourneyWindow, command: string): Promise<void> {
  await window.openView('Explorer');
  await window.page.getByRole('treeitem', { name: 'pasted' }).click({ button: 'right' });
  await window.clickMenuItem(command);
}

/**
 * Writes to mongodb-0 through its port forward, lets `deletePod` replace the pod, and reads the data again.
 */
async function assertDataSurvives(
  { window, cluster }: Journey,
  deletePod: () => Promise<void>,
): Promise<void> {
  const port = await localPort(window, 'mongodb-0');
  await using mongo = new MongoClient(`mongodb://root:password@localhost:${port}/?directConnection=true`);
  const orders = mongo.db('shop').collection('orders');
  const { insertedId } = await orders.insertOne({});
  const podUid = async () => (await identity(cluster, 'mongodb-0', 'mongodb-app')).uid;
  const oldUid = await podUid();
  await deletePod();
  const { detail } = await window.dialog('Delete');
  assert.match(detail, /^Re-creates pod mongodb-0\..*\sKeeps volume claim/);
  await untilPasses(async () => assert.notEqual(await podUid(), oldUid));
  await untilPasses(async () => assert.ok(await orders.findOne({ _id: insertedId })));
  await window.until('mongodb-0', /re-created in/);
}

journey(
  'pasted-tutorial',
  'completes the classic tutorial, pasted with its mistakes, in the tree and with the lightbulb',
  {
    files: pastedFiles,
    // The real node has no substitutes for the tutorial's images.
    ownCluster: async () => startCluster({ nodes: 3, databases: await hasMongo(console.error) }),
  },
  async (context) => {
    const { window, cluster, t } = context;
    if (!(await hasMongo(console.error))) return t.skip('MongoDB is required');
    const before = await inventory(cluster);
    for (const file of Object.keys(pastedFiles).sort()) {
      await window.openFile(file);
      await window.page.locator('.editor-actions').getByRole('button', { name: 'Apply Manifest' }).waitFor();
    }
    await errors(window, /^.*requires MONGO_INITDB_ROOT_USERNAME.*$/);

    const tree = await observe(window, async () => {
      await clickInEditor(window, 'MONGO_INITDB_ROOT_PASSWORD');
      await window.quickFix(/Add MONGO_INITDB_ROOT_USERNAME/);
      // This mistake doesn't stop the tutorial, but clients of the Service would see different data.
      await errors(window, /^.*Creates 2 separate servers.*$/, { andWarnings: true });

      await runOnFolder(window, 'Apply Manifest');
      const { message, detail } = await window.dialog('Apply');
      assert.equal(message, 'Apply 7 objects to kube-sets?');
      assert.match(detail, /^Creates .*\s+The volumes are new and empty\.$/);
      await window.until('fluentd', /^([1-9])\/\1 ready/);
      await window.until('mongodb', /^2\/2 ready/);
      await untilNamespacesReady(window);

      await window.menu('mongodb-0', 'Port Forward');
      await assertDataSurvives(context, () => window.menu('mongodb-0', 'Delete Pod'));
    });

    await window.command('kubesets.stopAllForwards');
    await window.view('Forwards').getByText('No port forwards').waitFor();
    const lightbulb = await observe(window, async () => {
      await clickInEditor(window, 'apps/v1');
      await window.quickFix(/Port Forward/);
      await window.choose('mongodb-0');
      await assertDataSurvives(context, async () => {
        await window.quickFix(/Delete Pod/);
        await window.choose('mongodb-0');
      });
    });

    const cleanUp = await observe(window, async () => {
      await runOnFolder(window, 'Delete Manifest Objects');
      await window.choose('Delete with Data');
      await window.dialog('Delete with Data');
      await untilPasses(async () => assert.deepEqual(await inventory(cluster), before), 90_000);
    });

    const actions = [...tree.actions, ...cleanUp.actions];
    assert.equal(actions.length, 16, actions.join('\n'));
    assert.equal(lightbulb.actions.length, 8, lightbulb.actions.join('\n'));
    assert.deepEqual([...tree.warnings, ...lightbulb.warnings], []);
    assert.equal(cleanUp.warnings.length, 1, cleanUp.warnings.join('\n'));
    assert.match(cleanUp.warnings.join(), /mongodb will lose data\. Delete /);
    assert.doesNotMatch(cleanUp.warnings.join(), /can't predict/);
  },
);
