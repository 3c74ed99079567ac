import assert from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import { viewRequests } from '../../../src/views/protocol.ts';
import { present } from '../../../src/views/text/present.ts';
import { expandableClass } from '../../support/fakeResizer.ts';
import { fake } from '../../support/fakeVscode.ts';
import { notApplicable } from '../../support/skips.ts';
import { TestWorker } from '../../support/worker.ts';
import { minorVersionOf } from '../support.ts';
import { commandDeps } from './commandSupport.ts';
import {
  answering,
  assertDangerous,
  file,
  noClaims,
  Scenario,
  setRow,
  withImage,
} from './scenarioSupport.ts';

const { applyManifest } = await import('../../../src/operations/apply/applyManifest.ui.ts');
const { restartSet } = await import('../../../src/operations/rollout/restart.ui.ts');

// The updates of a StatefulSet that differ between versions of Kubernetes.

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const here = await Scenario.start(cluster, 'strategies');
const { namespace } = here;
const minorVersion = await minorVersionOf(cluster);
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
const deps = commandDeps(worker);
afterEach(() => cluster.delete('sts', '', namespace));
after(async () => {
  worker.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

test('a canary with a member down waits in 1.37, and costs the quorum in other versions', async (t) => {
  const servers = 'server.1=zk-0.zk:2888:3888 server.2=zk-1.zk:2888:3888 server.3=zk-2.zk:2888:3888';
  const set = await here.create('zk', {
    replicas: 3,
    image: 'zookeeper:3.9',
    spec: { updateStrategy: { rollingUpdate: { partition: 2 } } },
    container: {
      env: [{ name: 'ZOO_SERVERS', value: servers }],
      volumeMounts: [
        { name: 'data', mountPath: '/data' },
        { name: 'data', mountPath: '/datalog', subPath: 'log' },
      ],
    },
  });
  await here.failProbe('zk-0');
  const canary = await here.uid('pod', 'zk-2');
  const [dialog] = await answering(['Restart'], () => restartSet(deps, setRow(set)));
  t.diagnostic(JSON.stringify(dialog));
  if (minorVersion === 37) {
    assert.match(dialog.text, /can't finish while pod zk-0 isn't ready/);
    assert.doesNotMatch(dialog.text, /quorum/);
    // The controller reports the generation after the sync in which it would have deleted the pod.
    await here.change('zk', {});
    assert.equal(await here.uid('pod', 'zk-2'), canary);
  } else {
    assertDangerous(dialog, /^zk will lose its quorum\.$/);
    await here.gone('pod', 'zk-2', canary);
  }
});

for (const type of ['OnDelete', 'Recreate']) {
  const skip = type === 'Recreate' && minorVersion < 38 && notApplicable('needs Kubernetes 1.38');
  test(`the rejection of a switch to ${type} has a remedy that works`, { skip }, async (t) => {
    const name = type.toLowerCase();
    const apply = (spec: object) =>
      applyManifest(deps, file(here.manifest(name, { spec: { ...noClaims, ...spec } })));
    await answering(['Apply'], () => apply({}));
    await here.ready(name);
    fake.reset();
    await assert.rejects(apply({ updateStrategy: { type } }), ({ message }: Error) => {
      t.diagnostic(message);
      return message.includes('rollingUpdate: null');
    });
    await answering(['Apply'], () => apply({ updateStrategy: { type, rollingUpdate: null } }));
    assert.deepEqual((await here.set(name)).spec?.updateStrategy, { type });
  });
}

test("doesn't blame a live StatefulSet for the rollingUpdate of a manifest", async () => {
  const updateStrategy = { type: 'OnDelete', rollingUpdate: {} };
  const manifest = file(here.manifest('both', { spec: { ...noClaims, updateStrategy } }));
  await assert.rejects(applyManifest(deps, manifest), ({ message }: Error) => {
    assert.match(message, /only allowed for updateStrategy/);
    assert.doesNotMatch(message, /live StatefulSet/);
    return true;
  });
});

for (const podManagementPolicy of ['OrderedReady', 'Parallel']) {
  const skip = minorVersion < 38 && notApplicable('needs Kubernetes 1.38');
  test(
    `with Recreate and ${podManagementPolicy}, the rows wait for the last old pod`,
    { skip },
    async (t) => {
      const spec = { ...noClaims, podManagementPolicy, updateStrategy: { type: 'Recreate' } };
      await here.create('db', { replicas: 3, spec });
      const hold = (finalizers: readonly string[] | null) =>
        cluster.patch('pod', 'db-2', namespace, { metadata: { finalizers } });
      await hold(['example.com/wait']);
      try {
        await worker.client.request(viewRequests.show, { view: 'sets', visible: true });
        await here.change('db', withImage('db:2'));
        await untilPasses(async () => {
          const rows = (await worker.all('sets'))
            .filter(({ type }) => type === 'statefulset' || type === 'ordinal')
            .map(present)
            .map(({ label, description }) => `${label}  ${description}`);
          assert.match(rows[0] ?? '', /^db .*0\/3 updated/);
          for (const ordinal of [0, 1]) assert.match(rows[ordinal + 1] ?? '', /^db-\d +Waiting for db-2/);
          t.diagnostic(rows.join(' | '));
        });
      } finally {
        await hold(null);
      }
      await here.runs('db', ['db:2', 'db:2', 'db:2']);
      await cluster.delete('sts', 'db', namespace);
      await eventually('the pods are gone', async () => (await here.pods('db')).length === 0);
    },
  );
}
