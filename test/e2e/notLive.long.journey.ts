import assert from 'node:assert/strict';
import { copyFile } from 'node:fs/promises';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { statefulSet } from './sets.ts';
import { journey } from './journey.ts';

const namespace = 'not-live';

journey(
  namespace,
  'marks the views as not live for a role without "watch", and still shows changes',
  { noKubeconfig: true },
  async ({ window, cluster, kubeconfig }) => {
    await cluster.create(namespace, statefulSet('web', 2));
    const resources = '--resource=statefulsets,daemonsets,pods,nodes,persistentvolumeclaims,events';
    await cluster.must(['create', 'clusterrole', namespace, '--verb=get,list', resources]);
    await cluster.must([
      'create',
      'clusterrolebinding',
      namespace,
      `--clusterrole=${namespace}`,
      '--user=lister',
    ]);
    await untilPasses(() => cluster.must(['auth', 'can-i', 'list', 'pods', '--as=lister']));
    await copyFile(await cluster.user('lister'), kubeconfig);

    await window.openView('Kube Sets');
    await window.command('kubesets.refresh');
    await window.until('Not live', /^No permission to watch /);
    await window.until('web', /2\/2 ready/);
    await untilPasses(async () => assert.match(await window.headline(), / · not live$/));
    await window.expand('web');
    await cluster.patch('statefulset', 'web', namespace, { spec: { replicas: 3 } });
    await window.until('web', /3\/3 ready/);
    await window.milestone('not-live');
    await window.noToasts();
  },
);
