import assert from 'node:assert/strict';
import { startCluster } from '../../dev/cluster/cluster.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { catalogue } from '../../src/manifests/scaffold/catalogue.ts';
import { secretValues } from '../support/scaffoldSecret.ts';
import { journey } from './journey.ts';
import { assertNotStored, finishScaffold } from './scaffold.ts';

journey(
  'scaffolds',
  'applies every scaffold with its defaults, and saves no password',
  { ownCluster: () => startCluster({ hostAccess: true }) },
  async ({ window, cluster }) => {
    const values: string[] = [];
    await window.openView('Kube Sets');
    for (const { id, kind, title } of catalogue()) {
      await window.palette(`Scaffold ${kind}`);
      await window.question(1).waitFor();
      await window.input.fill(title);
      await window.choose(title);
      const text = await finishScaffold(window);
      assert.match(text, new RegExp(`kind: ${kind}`), id);
      // Fluentd's file already has the namespace of the log agents.
      if (id === 'filebeat') assert.doesNotMatch(text, /kind: Namespace/);
      await window.milestone(id);
      const [, namespace, secret] = / -n (\S+) create secret generic (\S+)/.exec(text) ?? [];
      if (namespace && secret) {
        await window.palette('Apply Manifest');
        await window.page.locator('.monaco-dialog-box').waitFor();
        await window.milestone(`${id}-apply`);
        assert.match((await window.dialog('Apply')).detail, new RegExp(`generates .* in Secret ${secret}`));
        values.push(...Object.values(await untilPasses(() => secretValues(cluster, namespace, secret))));
        await window.idle();
      }
      await window.closeEditors();
    }
    assert.equal(values.length, 6);
    await assertNotStored(window, values);
    await window.noToasts();
  },
);
