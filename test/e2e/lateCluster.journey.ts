import assert from 'node:assert/strict';
import { copyFile } from 'node:fs/promises';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { proxied } from '../support/proxiedCluster.ts';
import { journey } from './journey.ts';
import { finishScaffold } from './scaffold.ts';

const namespace = 'late-cluster';

journey(
  namespace,
  'follows the kubeconfig without a visible view: a cluster that comes up later, and a new context',
  { newWindow: 'trusted', closesWindow: true },
  async ({ window, cluster, kubeconfig }) => {
    await using placeholder = await proxied(cluster);
    placeholder.disconnect();
    await copyFile(placeholder.kubeconfig, kubeconfig);
    await window.palette('Scaffold StatefulSet');
    await window.choose('MongoDB');
    await finishScaffold(window);
    await window.palette('Apply Manifest');
    await window.toast(/refused/);

    await copyFile(cluster.kubeconfig, kubeconfig);
    await window.palette('Apply Manifest');
    assert.match((await window.dialog('Cancel')).message, /^Apply /);

    const config = ['--kubeconfig', kubeconfig, 'config'];
    const ofContext = (field: string) =>
      cluster.must([...config, 'view', '--minify', '-o', `jsonpath={.contexts[0].context.${field}}`]);
    const entry = ['--cluster', await ofContext('cluster'), '--user', await ofContext('user')];
    await cluster.must([...config, 'set-context', 'added', ...entry]);
    await window.palette('Select Context');
    await window.choose('added');
    await window.openView('Kube Sets');
    await untilPasses(async () => assert.equal(await window.headline(), 'added'));
  },
);
