import assert from 'node:assert/strict';
import { copyFile } from 'node:fs/promises';
import { MongoClient } from 'mongodb';
import { startCluster } from '../../dev/cluster/cluster.ts';
import { hasMongo } from '../../dev/cluster/mongo.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { journey } from './journey.ts';
import { observe } from './observe.ts';
import { applyButton, finishScaffold } from './scaffold.ts';

const namespace = 'shop-staging';

journey(
  namespace,
  "follows the README's first steps with only the role edit in one namespace, from a context without a namespace",
  {
    newWindow: 'trusted',
    ownCluster: async () => startCluster({ nodes: 3, databases: await hasMongo(console.error) }),
  },
  async ({ window, cluster, kubeconfig, t }) => {
    if (!(await hasMongo(console.error))) return t.skip('MongoDB is required');
    await cluster.must(['label', 'namespace', namespace, 'team=shop']);
    await cluster.must(['-n', namespace, 'create', 'rolebinding', 'dev', '--clusterrole=edit', '--user=dev']);
    await copyFile(await cluster.user('dev'), kubeconfig);
    const welcomes = (text: RegExp): Promise<void> =>
      untilPasses(async () => assert.match(await window.welcome(), text));
    const nodeOf = (pod: string) =>
      cluster.must(['-n', namespace, 'get', 'pod', pod, '-o', 'jsonpath={.spec.nodeName}']);
    const showsNodesOfPods = async (): Promise<void> => {
      const nodes = new Set(await Promise.all(['mongodb-0', 'mongodb-1', 'mongodb-2'].map(nodeOf)));
      const labels = [...[...nodes].sort(), "Can't list other nodes"];
      await untilPasses(async () => assert.deepEqual(await window.labels('Nodes'), labels));
    };
    const contents = () =>
      cluster.must(['-n', namespace, 'get', 'statefulsets,services,pods,pvc,secrets', '-o', 'name']);

    await window.palette('Select Namespaces');
    await window.validation("You don't have permission to list namespaces");
    await window.type(namespace);
    // The palette would cancel an input box that is still validating.
    await window.input.waitFor({ state: 'hidden' });
    await window.idle();

    const { warnings } = await observe(window, async () => {
      await window.palette('Scaffold StatefulSet');
      await window.choose('MongoDB');
      const manifest = await finishScaffold(window);
      assert.match(manifest, /^ {2}namespace: shop-staging$/m);
      assert.doesNotMatch(manifest, /^kind: Namespace$/m);

      await applyButton(window).click();
      await window.page.locator('.monaco-dialog-box').waitFor();
      await window.milestone('apply');
      const { detail } = await window.dialog('Apply');
      assert.match(
        detail,
        /^Creates .*StatefulSet mongodb.*\s+Kube Sets generates a random password in .*\s+The volumes are new .*$/,
      );
      for (const pod of ['mongodb-0', 'mongodb-1', 'mongodb-2']) await window.until(pod, /^Ready/, 60_000);
      await showsNodesOfPods();
      await window.expand(await nodeOf('mongodb-0'));
      await window.menu('mongodb-0', 'Port Forward', 'Nodes');
    });
    assert.deepEqual(warnings, []);

    const forward = await untilPasses(async () => {
      const label = (await window.labels('Forwards')).find((one) => one.endsWith('mongodb-0'));
      return label ?? assert.fail('No port forward to mongodb-0');
    });
    await window.row(forward, 'Forwards').and(window.page.locator('.selected')).waitFor();
    assert.match(forward, /^\d+ → mongodb-0$/);
    assert.deepEqual(
      (await window.rowsInSight('Forwards')).map(({ label }) => label),
      [namespace, forward],
    );
    await window.milestone('forward');
    await window.menu(forward, 'Copy Connection String', 'Forwards');
    const uri = await untilPasses(async () => {
      const text = await window.bridge.run(({ env }) => env.clipboard.readText());
      assert.match(text, /^mongodb:\/\/root:/);
      return text;
    });
    await using mongo = new MongoClient(uri);
    const notes = mongo.db('test').collection('notes');
    const { insertedId } = await notes.insertOne({ text: 'hello' });

    await window.menu('mongodb-0', 'Delete Pod');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('delete-pod');
    assert.partialDeepStrictEqual(await window.dialog('Delete'), {
      message: 'Delete pod mongodb-0 in kube-sets-dev/shop-staging?',
      detail:
        'Deletes pod mongodb-0 for re-creation. At least 2 pods stay ready.\nKeeps volume claim data-mongodb-0.',
    });
    await window.until('mongodb-0', /re-created in/, 60_000);
    await untilPasses(async () => assert.ok(await notes.findOne({ _id: insertedId })), 30_000);
    await mongo.close();
    await window.milestone('back');

    await window.palette('Delete Manifest Objects');
    await window.choose('Delete with Data');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('clean-up');
    // This user can't read whether the volumes are retained, so their password stays.
    assert.match((await window.dialog('Delete with Data')).detail, /Keeps Secret mongodb-root/);
    await untilPasses(async () => assert.equal((await contents()).trim(), 'secret/mongodb-root'), 90_000);
    await welcomes(/^No StatefulSets or DaemonSets/);
    await untilPasses(async () => assert.deepEqual(await window.labels('Nodes'), ["Can't show nodes"]));
    assert.partialDeepStrictEqual(await cluster.get('namespace', namespace), {
      metadata: { labels: { team: 'shop' } },
      status: { phase: 'Active' },
    });
    await window.noToasts();
    await window.milestone('clean');

    // This user can't create any other namespace either. Later journeys expect these answers.
    await window.closeEditors();
    await window.palette('Scaffold StatefulSet');
    await window.choose('MongoDB');
    for (const question of [2, 3]) {
      await window.question(question).waitFor();
      await window.input.fill('mongodb');
      await window.milestone(`question-${question}`);
      await window.accept();
    }
    await untilPasses(async () => assert.match(await window.editorText(), /^ {2}namespace: mongodb$/m));
    assert.doesNotMatch(await window.editorText(), /^kind: Namespace$/m);
    await window.palette('Select Namespaces');
    await window.validation("You don't have permission to list namespaces");
    await window.type('');
    await welcomes(/^Select a namespace in which you [^.]+\.\s+Select Namespaces/);
    await untilPasses(async () => {
      for (const view of ['Sets', 'Nodes'])
        assert.deepEqual([await window.message(view), await window.labels(view)], ['', []]);
    });
  },
);
