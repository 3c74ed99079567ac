import assert from 'node:assert/strict';
import { after, suite, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { unreadyLabel } from '../../../dev/cluster/kwok.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { planProgress } from '../../../src/operations/protocol.ts';
import { perform } from './commandSupport.ts';
import { RecordedWorker } from './deleteSupport.ts';
import { noClaims, onDelete, Scenario } from './scenarioSupport.ts';

// Restart of an OnDelete set must delete a pod only while the others are ready, whatever its watches show.

const cluster = await sharedCluster();
after(() => cluster.stop());

type Fault = (proxy: RecordedWorker['proxy'], failProbe: () => Promise<void>) => void;

const faults: Readonly<Record<string, Fault>> = {
  /** The watches end when the first step has found all pods ready, and can't start again. */
  'the watches fail': (proxy, failProbe) => {
    let hasFailed = false;
    proxy.throttles = async (url) => {
      if (url.includes('endpointslices') && !hasFailed) {
        hasFailed = true;
        proxy.endWatches();
        await failProbe();
      }
      return hasFailed && url.includes('watch=');
    };
  },
  'EndpointSlices keep failing': (proxy, failProbe) => {
    let failure: Promise<void> | undefined;
    proxy.throttles = async (url) => {
      if (!url.includes('endpointslices')) return false;
      await (failure ??= failProbe());
      return true;
    };
  },
};

suite('Restart asks the server before each deletion', { concurrency: 2 }, () => {
  for (const [name, fault] of Object.entries(faults)) {
    test(`if ${name}`, async () => {
      await using here = await Scenario.start(cluster, 'stale');
      const set = await here.create('db', { replicas: 3, spec: { ...noClaims, ...onDelete } });
      await using recorded = await RecordedWorker.start(cluster, here.namespace);
      const { proxy, worker } = recorded;
      const messages: string[] = [];
      worker.client.on(planProgress, ({ message }) => void messages.push(message));
      fault(proxy, () => here.failProbe('db-0'));

      const restarting = perform(worker, { type: 'restart', sets: [set] });
      const isDeleting = () => proxy.changes.some(({ method }) => method === 'DELETE');
      await eventually(
        'Restart waits or deletes',
        () => messages.includes('Waiting for db-0') || isDeleting(),
      );
      assert.deepEqual(recorded.changes(), []);

      proxy.throttles = (url) => url.includes('endpointslices');
      await cluster.patch('pod', 'db-0', here.namespace, { metadata: { labels: { [unreadyLabel]: null } } });
      await restarting;
      assert.deepEqual(
        recorded.changes(),
        ['db-2', 'db-1', 'db-0'].map((pod) => `DELETE Pod ${here.namespace}/${pod}`),
      );
    });
  }
});
