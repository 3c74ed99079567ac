import assert from 'node:assert/strict';
import { unreadyLabel } from '../../dev/cluster/kwok.ts';
import { workload } from '../../dev/cluster/workload.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { expandableClass, fakeResizer } from '../support/fakeResizer.ts';
import { journey } from './journey.ts';

const namespace = 'rollout';

function database(version: number, { broken = false, partition = 0 } = {}): object {
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  return workload('StatefulSet', 'db', {
    namespace,
    spec: {
      replicas: 2,
      serviceName: 'db',
      updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition } },
      volumeClaimTemplates: [
        { metadata: { name: 'data' }, spec: { ...claim, storageClassName: 'expandable' } },
      ],
    },
    podLabels: broken ? { [unreadyLabel]: 'true' } : {},
    podSpec: { terminationGracePeriodSeconds: 0, containers: [{ name: 'main', image: `db:${version}` }] },
  });
}

journey(
  namespace,
  'holds, continues and unblocks a rollout, grows volumes, tests the failover, and deletes the StatefulSet',
  {},
  async ({ window, cluster, t }) => {
    const get = (what: string, path: string): Promise<string> =>
      cluster.must(['-n', namespace, 'get', what, '-o', `jsonpath=${path}`]);
    const images = (): Promise<string> => get('pods', '{.items[*].spec.containers[*].image}');
    await cluster.apply(expandableClass);
    await cluster.apply(database(1));
    await window.openView('Kube Sets');
    await window.expand(namespace);
    await window.until('db', /2\/2 ready/);
    await window.expand('db');
    await window.until('db-1', 'Ready');

    await window.menu('db', 'Hold Rollout');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('hold');
    assert.match(
      (await window.dialog('Hold')).detail,
      /aren't updated until you choose Continue Rollout: db-0, db-1/,
    );
    await untilPasses(async () =>
      assert.match(JSON.stringify(await cluster.get('sts', 'db', namespace)), /"partition":2/),
    );
    await cluster.apply(database(2, { partition: 2 }));
    await window.until('db', /0\/2 updated · rollout on hold/);
    await window.until('db-0', /old revision/);

    await window.menu('db', 'Continue Rollout');
    await window.choose('Only db-1');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('continue');
    await window.dialog('Continue');
    await untilPasses(async () => assert.equal(await images(), 'db:1 db:2'));
    await window.until('db-1', /^Ready(?!.*old revision)/);
    await window.menu('db', 'Continue Rollout');
    await window.dialog('Continue');
    await untilPasses(async () => assert.equal(await images(), 'db:2 db:2'));
    await window.until('db', /2\/2 ready/);

    await cluster.apply(database(3, { broken: true }));
    await window.until('db', /rollout blocked/i, 90_000);
    await window.milestone('blocked');
    await window.menu('db', 'Unblock Rollout');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('unblock-template');
    assert.match((await window.dialog('Cancel')).message, /aren't becoming ready/);
    await cluster.apply(database(2));
    await window.until('db-1', /old revision/);
    await window.until('db', /rollout blocked/i);
    await window.menu('db', 'Unblock Rollout');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('unblock');
    const { message } = await window.dialog('Delete');
    assert.match(message, /Delete pod db-\d to unblock the rollout/);
    await window.until('db', /2\/2 ready/);

    const resizer = fakeResizer(cluster, namespace);
    t.after(() => resizer[Symbol.asyncDispose]());
    await window.menu('db', 'Grow Volumes');
    await window.type('2Mi');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('grow');
    const pods = await get('pods', '{.items[*].metadata.uid}');
    // A finalizer pauses the deletion, so that the window closes before the StatefulSet is created again.
    const setFinalizers = (...finalizers: readonly string[]): Promise<string> => {
      const patch = JSON.stringify({ metadata: { finalizers } });
      return cluster.must(['-n', namespace, 'patch', 'statefulset/db', '--type=merge', '-p', patch]);
    };
    await setFinalizers('example.com/pause');
    assert.match((await window.dialog('Grow and Re-create')).detail, /data-db-0, data-db-1/);
    await window.choose("Don't Retain Volumes");
    const changed = await window.dialog('Grow and Re-create');
    assert.match(changed.message, /example\.com\/pause/);
    assert.match(changed.detail, /^New: /);
    await untilPasses(async () => {
      const deletion = await get('statefulset/db', '{.metadata.deletionTimestamp} {.metadata.finalizers[*]}');
      assert.match(deletion, /Z example\.com\/pause$/);
    });
    await window.reload();
    await window.toast(/Interrupted while re-creating/);
    await setFinalizers();
    assert.equal(await get('statefulsets', '{.items[*].metadata.name}'), '');
    await window.milestone('resume');
    await window.toast(/Interrupted while re-creating/, 'Resume…');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('resume-plan');
    await window.dialog('Resume');
    await untilPasses(async () => {
      const size = '{.spec.volumeClaimTemplates[0].spec.resources.requests.storage}';
      assert.equal(await get('statefulset/db', size), '2Mi');
    });
    assert.equal(await get('pods', '{.items[*].metadata.uid}'), pods);
    await setFinalizers();
    await resizer[Symbol.asyncDispose]();

    // The new StatefulSet has a row of its own.
    await window.until('db', /2\/2 ready/);
    await window.expand('db');
    await window.until('db-1', 'Ready');
    await window.menu('db', 'Run Failover Drill');
    await window.choose('Each pod in turn');
    await window.dialog('Run Drill');
    const report = window.page.frameLocator('iframe.webview.ready:visible').frameLocator('#active-frame');
    await report.getByRole('heading', { name: 'Failover drill: StatefulSet db' }).waitFor();
    await window.milestone('drill');
    assert.deepEqual(await report.locator('td:first-child').allInnerTexts(), ['db-1', 'db-0']);

    // VS Code passes no row to a command while it reloads the row's parent, so wait for the drill's last
    // changes.
    await window.openView('Kube Sets');
    await window.until('db-0', /^Ready · re-created/);
    await window.until(namespace, /^1 workload$/);
    await window.until('db', /2\/2 ready/);
    await window.menu('db', 'Delete Workload');
    await window.choices.filter({ hasText: 'Delete Without Pods' }).waitFor();
    await window.milestone('kind-of-deletion');
    await window.choose('Delete Without Pods');
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('delete');
    await window.dialog('Delete Without Pods');
    await untilPasses(async () => {
      assert.equal(await get('statefulsets', '{.items[*].metadata.name}'), '');
      assert.equal(await get('pods', '{.items[*].metadata.name}'), 'db-0 db-1');
    });
  },
);
