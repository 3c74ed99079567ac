import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { sharedCluster } from '../../../../dev/cluster/cluster.ts';
import { workload } from '../../../../dev/cluster/workload.ts';
import { expandableClass } from '../../../support/fakeResizer.ts';
import { clientOf } from '../../support.ts';
import { performWith } from '../clientSupport.ts';
import { claim, deleting, type Manifest, service, simple } from '../deleteSupport.ts';
import { noClaims, Scenario } from '../scenarioSupport.ts';

// Deletes a file with Kube Sets in one namespace, and with kubectl in another. While its pod is still
// ending, kubectl applies a second file. Both namespaces must end alike.

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const client = await clientOf(cluster.kubeconfig);
after(() => {
  client.dispose();
  return cluster.stop();
});

const podSpec = { containers: [{ name: 'main', image: 'db:1' }] };

/** What the second file has apart from the objects that both share, and what that adds to the namespace. */
const successors: Record<
  string,
  { readonly object: (here: Scenario) => Manifest; readonly names: readonly string[] }
> = {
  'the same file': {
    object: (here) => here.manifest('db', { spec: noClaims }),
    names: ['statefulset.apps/db'],
  },
  'a renamed set': {
    object: (here) => here.manifest('store', { spec: noClaims }),
    names: ['statefulset.apps/store'],
  },
  'another kind of workload': {
    object: () => workload('Deployment', 'db', { podSpec }),
    names: ['deployment.apps/db'],
  },
  'a set with a claim': {
    object: (here) => here.manifest('store'),
    names: ['statefulset.apps/store', 'persistentvolumeclaim/data-store-0'],
  },
  'only a claim': { object: () => claim('backup'), names: ['persistentvolumeclaim/backup'] },
};

function kubectl({ namespace }: Scenario, args: readonly string[], objects: readonly Manifest[]) {
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects });
  return cluster.kubectl([...args, '-n', namespace, '-f', '-'], { input });
}

/** Deletes objects, and calls `onWait` if it has to wait for one. */
type Tool = (here: Scenario, objects: readonly Manifest[], onWait: () => void) => Promise<unknown>;

const withKubeSets: Tool = ({ namespace }, objects, onWait) =>
  performWith(client, deleting(namespace, objects), {
    report: ({ message }) => {
      if (message.startsWith('Waiting')) onWait();
    },
  });

const withKubectl: Tool = async (here, objects, onWait) => {
  assert.equal((await kubectl(here, ['delete', '--wait=false'], objects)).code, 0);
  onWait();
  if (objects.some(({ kind }) => kind === 'Namespace')) await here.gone('namespace', here.namespace);
};

async function outcomeOf(tool: Tool, successor: (here: Scenario) => Manifest, hasNamespace: boolean) {
  await using here = await Scenario.start(cluster, 'meanwhile');
  const { namespace } = here;
  const shared = [
    ...(hasNamespace ? [simple('Namespace', namespace)] : []),
    here.object('v1', 'Secret', 'db'),
    simple('ConfigMap', 'db'),
    service('db'),
  ];
  const first = [...shared, here.manifest('db', { spec: noClaims })];
  const setFinalizers = (finalizers: readonly string[] | null) =>
    cluster.patch('pod', 'db-0', namespace, { metadata: { finalizers } });
  await kubectl(here, ['apply'], first);
  await here.ready('db');
  const oldPod = await here.uid('pod', 'db-0');
  await setFinalizers(['test.example/hold']);

  const waiting = Promise.withResolvers<void>();
  const deletion = tool(here, first, waiting.resolve);
  await Promise.race([waiting.promise, deletion]);
  const second = successor(here);
  const { stderr } = await kubectl(here, ['apply'], [...shared, second]);
  const isRejected = stderr.includes('because it is being terminated');
  if (!isRejected && second.metadata.name === 'store') await here.ready('store');
  await setFinalizers(null);
  await deletion;
  await here.gone('pod', 'db-0', oldPod);

  const kinds = 'secret,configmap,service,statefulset,deployment,pvc';
  const listed = await cluster.must(['get', kinds, '-n', namespace, '-o', 'name']);
  return { isRejected, names: listed.split('\n').filter((name) => name && !name.includes('kube-root-ca')) };
}

describe('a file that is applied during a deletion ends as with kubectl', { concurrency: 3 }, () => {
  for (const [title, { object, names }] of Object.entries(successors)) {
    for (const hasNamespace of [false, true]) {
      test(`${title}, ${hasNamespace ? 'with' : 'without'} a Namespace`, async () => {
        const [ours, theirs] = await Promise.all([
          outcomeOf(withKubeSets, object, hasNamespace),
          outcomeOf(withKubectl, object, hasNamespace),
        ]);
        const intact = ['secret/db', 'configmap/db', 'service/db', ...names];
        assert.deepEqual(theirs, { isRejected: hasNamespace, names: hasNamespace ? [] : intact });
        assert.deepEqual(ours, theirs);
      });
    }
  }
});
