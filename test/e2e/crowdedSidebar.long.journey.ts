import assert from 'node:assert/strict';
import { startCluster } from '../../dev/cluster/cluster.ts';
import { nodeObject } from '../../dev/cluster/nodes.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { type Journey, journey } from './journey.ts';
import { statefulSet } from './sets.ts';

async function addNodes({ window, cluster }: Journey): Promise<void> {
  const assertNodes = (expected: readonly string[]): Promise<void> =>
    untilPasses(async () => assert.deepEqual(await window.labels('Nodes'), expected));
  await window.openFile('notes.txt');
  await window.openView('Kube Sets');
  await window.unfold('Nodes');
  await window.fold('Sets');
  await assertNodes(['worker-1', 'control-plane-1']);

  const added = Array.from({ length: 20 }, (_, i) => `pool-${10 + i}`);
  await cluster.create('', ...added.map((name) => nodeObject(name)));
  await cluster.setNodeReady('worker-1', true);
  await untilPasses(async () => assert.doesNotMatch(await window.view('Nodes').innerText(), /not ready/i));
  await assertNodes(['worker-1', 'control-plane-1', ...added]);
  await window.milestone('new-nodes');
  await window.page.locator('.editor-instance .view-line').first().click();
  await assertNodes(['control-plane-1', ...added, 'worker-1']);
  await window.milestone('sorted-nodes');
  await window.unfold('Sets');
  await window.fold('Nodes');
}

async function tellNamesApart({ window, cluster }: Journey): Promise<void> {
  const parts = [
    'postgresql-primary',
    'postgresql-replica',
    'redis-cache',
    'kafka-broker',
    'elasticsearch-data',
  ];
  const places = ['prod-eu-west-1', 'prod-us-east-2', 'staging-eu-west-1', 'staging-us-east-2'];
  for (const team of ['payments', 'search']) {
    await cluster.create('', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: `team-${team}` } });
    const names = places.flatMap((place) => parts.map((part) => `acme-${team}-${place}-${part}`));
    await cluster.create(`team-${team}`, ...names.map((name) => statefulSet(name, 1)));
  }
  await untilPasses(async () => {
    const sets = (await window.rowsInSight()).filter(({ level }) => level === 2).slice(0, 20);
    assert.equal(new Set(sets.map(({ label }) => label)).size, 20);
    for (const { label, description } of sets) assert.match(description, /^1\/1/, label);
  });
  for (const part of ['data', 'broker', 'primary', 'replica', 'cache'])
    await window.expand(`…staging-eu…${part}`);
  await untilPasses(async () => {
    const pods = (await window.rowsInSight()).filter(({ level }) => level === 3).map(({ label }) => label);
    assert.equal(new Set(pods).size, 5);
    for (const pod of pods) assert.match(pod, /^…pa.*staging-eu….+0$/);
  });
  await window.milestoneInThemes('long-names');
}

async function loseConnection({ window, cluster }: Journey): Promise<void> {
  const item = window.page.locator('.statusbar-item[id$="kubesets.context"]');
  await cluster.killApiServer();
  await item.filter({ hasText: '(disconnected)' }).locator('.codicon-debug-disconnect').waitFor();
  assert.match((await item.getAttribute('aria-label')) ?? '', /, disconnected/);
  await window.milestone('disconnected');
  await cluster.startApiServer();
  await item.filter({ hasNotText: '(' }).locator('.codicon-server-environment').waitFor();
}

journey(
  'crowded',
  'keeps new nodes in order, tells long names apart, and shows a lost connection in the status bar',
  { files: { 'notes.txt': 'Notes\n' }, ownCluster: () => startCluster({ nodes: 2 }), closesWindow: true },
  async (context) => {
    await context.cluster.setNodeReady('worker-1', false);
    await addNodes(context);
    await tellNamesApart(context);
    await loseConnection(context);
  },
);
