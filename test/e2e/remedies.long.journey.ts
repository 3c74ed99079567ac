import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { kwokObject, unreadyLabel } from '../../dev/cluster/kwok.ts';
import { workload } from '../../dev/cluster/workload.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { journey } from './journey.ts';

const namespace = 'remedies';

function statefulSet(name: string, spec: object, pod: object = {}, labels: object = {}): object {
  const containers = ['proxy', 'main'].map((container) => ({ name: container, image: 'app:1' }));
  return workload('StatefulSet', name, { spec, podLabels: labels, podSpec: { containers, ...pod } });
}

const storage = { accessModes: ['ReadWriteOnce'], storageClassName: 'standard' };
const zone = { key: 'topology.kubernetes.io/zone', operator: 'In', values: ['c'] };
const lostVolume = {
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: 'disk-in-c' },
  spec: {
    ...storage,
    capacity: { storage: '1Gi' },
    persistentVolumeReclaimPolicy: 'Delete',
    claimRef: { namespace, name: 'data-db-1' },
    csi: { driver: 'disk.example.com', volumeHandle: 'c' },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [zone] }] } },
  },
};
const claim = {
  metadata: { name: 'data' },
  spec: { ...storage, resources: { requests: { storage: '1Gi' } } },
};

const container = { image: 'app:1', imageID: '', restartCount: 0, ready: false };
/** The status that a kubelet would write. */
const crashing = {
  containerStatuses: [
    { ...container, name: 'proxy', ready: true, state: { running: {} } },
    {
      ...container,
      name: 'main',
      restartCount: 3,
      state: { waiting: { reason: 'CrashLoopBackOff' } },
      lastState: { terminated: { reason: 'Error', exitCode: 1 } },
    },
  ],
};

journey(
  namespace,
  'repairs workloads with the buttons of their causes',
  { settings: { 'workbench.hover.delay': 500 } },
  async ({ window, cluster, t }) => {
    const folder = await mkdtemp(join(tmpdir(), 'kube-sets-remedies-'));
    t.after(() => rm(folder, { recursive: true }));
    const file = join(folder, 'cart.log');
    await writeFile(file, `${new Date().toISOString()} stdout F FATAL: no such role\n`);
    const logs = [{ containers: ['main'], previousLogsFile: file }];
    await cluster.apply(kwokObject('Logs', { namespace, name: 'cart-0' }, { logs }));
    await cluster.create('', lostVolume);
    // Until the controller has seen the volume, it would provision another one for the claim.
    await cluster.must(['wait', '--for=jsonpath={.status.phase}=Available', 'pv/disk-in-c']);
    await cluster.create(
      namespace,
      statefulSet('cart', {}, {}, { [unreadyLabel]: 'true' }),
      statefulSet('db', { replicas: 2, volumeClaimTemplates: [claim] }),
      statefulSet('queue', {}, { nodeSelector: { 'kubernetes.io/hostname': 'cordoned-1' } }),
    );
    await window.openView('Kube Sets');
    await untilPasses(async () =>
      assert.match(JSON.stringify(await cluster.get('pod', 'cart-0', namespace)), /"phase":"Running"/),
    );
    await cluster.patch('pod', 'cart-0/status', namespace, { status: crashing });

    await window.until('cart', /exit code 1/i);
    await window.inline('cart', 'Show Log of Previous Container');
    await untilPasses(async () => assert.match(await window.editorText(), /FATAL: no such role/));
    assert.deepEqual(await window.tabs(), ['cart-0.main.previous']);
    await window.milestone('previous-log');

    await window.expand('queue');
    await window.until('queue-0', 'Node cordoned-1 is cordoned');
    await window.menu('queue', 'Uncordon');
    assert.match((await window.dialog('Cancel')).message, /^Uncordon node cordoned-1 in \S+\?$/);
    await window.inline('queue-0', 'Uncordon');
    await window.dialog('Uncordon');
    await window.until('queue', '1/1 ready');

    await window.until('db', "No node in the volume's zone c");
    await window.expand('db');
    await window.expand('db-1');
    await window.row('data-db-1').waitFor();
    await window.menu('data-db-1', 'Replace Volume');
    const question =
      /^The old data will no longer be mounted\. Replace volume claim data-db-1 of pod db-1 in /;
    assert.match((await window.dialog('Cancel')).message, question);
    await window.moreActions('db', 'Replace Volume');
    assert.match((await window.dialog('Cancel')).message, question);
    await window.row('db-1').locator('.label-name').hover();
    await window.page.locator('.monaco-hover', { hasText: /Next step: .*Replace Volume/ }).waitFor();
    await window.milestone('next-step');
    await window.inline('db', 'Replace Volume');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('replace-volume');
    const { message, detail } = await window.dialog('Replace');
    assert.match(message, question);
    assert.match(detail, /data-db-1 starts empty\.[^]*db-1 must get its data back from its peers/);
    await window.until('db', /^2\/2 ready/);
    assert.match(JSON.stringify(await cluster.get('pv', 'disk-in-c')), /"phase":"Released"/);
    await cluster.patch('node', 'cordoned-1', undefined, { spec: { unschedulable: true } });
    await cluster.delete('pv', 'disk-in-c');
    await window.noToasts();
  },
);
