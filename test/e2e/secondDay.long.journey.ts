import assert from 'node:assert/strict';
import { MongoClient } from 'mongodb';
import { startCluster } from '../../dev/cluster/cluster.ts';
import { realNodeSupport } from '../../dev/cluster/realNode/support.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { journey } from './journey.ts';
import { finishScaffold, generatedPassword } from './scaffold.ts';
import type { JourneyWindow } from './window.ts';

const realNode = await realNodeSupport();
const START_TIMEOUT_MS = 120_000;

async function scaffoldMongo(window: JourneyWindow): Promise<string> {
  await window.palette('Scaffold StatefulSet');
  await window.choose('1 database');
  return finishScaffold(window);
}

/** Forwards a port to the first pod, and returns a client for it. */
async function connect(window: JourneyWindow, password: string): Promise<MongoClient> {
  await window.menu('mongodb-0', 'Port Forward');
  const port = parseInt(await window.view('Forwards').getByText('→ mongodb-0').innerText());
  return new MongoClient(`mongodb://root:${password}@localhost:${port}/?directConnection=true`);
}

async function saveText(window: JourneyWindow, text: string): Promise<void> {
  await window.bridge.run(async ({ Range, window: { activeTextEditor } }, newText) => {
    const editor = activeTextEditor!;
    await editor.edit((builder) => builder.replace(new Range(0, 0, editor.document.lineCount, 0), newText));
    await editor.document.save();
  }, text);
}

journey(
  'second-day',
  'keeps a database readable after a second scaffold, a lost Secret, a restart and a clean-up',
  { ownCluster: () => startCluster({ nodes: 0, realNode: realNode.ok }) },
  async ({ window, cluster, t }) => {
    if (!realNode.ok) return t.skip(realNode.why);
    await window.openView('Kube Sets');
    const manifest = await scaffoldMongo(window);
    await window.palette('Apply Manifest');
    await window.dialog('Apply');
    await window.until('mongodb-0', /^Ready/, START_TIMEOUT_MS);
    const password = await generatedPassword(cluster);
    await using client = await connect(window, password);
    const order = { item: 'book' };
    await client.db('shop').collection('orders').insertOne(order);
    const assertReadable = async (reader: MongoClient) =>
      assert.deepEqual(await reader.db('shop').collection('orders').findOne(), order);

    // The second scaffold shares nothing with the first.
    await scaffoldMongo(window);
    await window.palette('Apply Manifest');
    const second = await window.dialog('Apply');
    assert.equal(second.message, 'Apply mongodb2.yaml to kube-sets?');
    assert.match(second.detail, /^Creates namespace mongodb2/);
    await window.until('mongodb2-0', /^Ready/, START_TIMEOUT_MS);
    await assertReadable(client);

    // The Secret is lost, so Apply Manifest would generate another password.
    await cluster.delete('secret', 'mongodb-root', 'mongodb');
    await window.openFile('mongodb.yaml');
    await saveText(window, manifest.replace('replicas: 1', 'replicas: 2'));
    await window.palette('Apply Manifest');
    const defaultButton = window.page.locator('.monaco-dialog-box .monaco-button:focus');
    assert.notEqual(await defaultButton.innerText(), 'Apply');
    await window.milestone('lost-secret');
    const changed = await window.dialog('Cancel');
    assert.match(changed.message, /^The new password may not open the existing data\./);
    const literal = `--from-literal=password=${password}`;
    await cluster.must(['-n', 'mongodb', 'create', 'secret', 'generic', 'mongodb-root', literal]);
    await window.palette('Apply Manifest');
    assert.doesNotMatch((await window.dialog('Apply')).detail, /password/);
    await window.row('mongodb-1').waitFor();
    await window.noToasts();
    await window.until('mongodb-1', /^Ready/, START_TIMEOUT_MS);
    await assertReadable(client);

    await window.openFile('mongodb.yaml');
    await window.cursorAt('kind: StatefulSet');
    await window.page.locator('.codelens-decoration a:visible', { hasText: 'Restart' }).click();
    await window.dialog('Restart');
    await window.until('mongodb-0', /re-created in/, START_TIMEOUT_MS);
    await assertReadable(client);
    await client.close();

    await window.openFile('mongodb.yaml');
    await window.palette('Delete Manifest Objects');
    await window.choose('Delete, Keep Claims');
    await window.dialog('Delete, Keep Claims');
    await untilPasses(
      async () =>
        assert.equal(
          await cluster.must(['-n', 'mongodb', 'get', 'sts,pods,secrets,services', '-o=name']),
          'secret/mongodb-root\n',
        ),
      START_TIMEOUT_MS,
    );

    await window.palette('Apply Manifest');
    assert.doesNotMatch((await window.dialog('Apply')).detail, /password/);
    await window.until('mongodb-1', /^Ready/, START_TIMEOUT_MS);
    await using laterClient = await connect(window, password);
    await assertReadable(laterClient);
    await window.noToasts();
  },
);
