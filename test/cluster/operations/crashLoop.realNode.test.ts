import assert from 'node:assert/strict';
import { test } from 'node:test';
import { busybox } from '../../../dev/cluster/realNode/images/busybox/image.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { TestWorker } from '../../support/worker.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';
import { applying } from './clientSupport.ts';
import { perform, planOf } from './commandSupport.ts';
import { written } from './deleteSupport.ts';
import { noClaims, ordered, Scenario, type Pod } from './scenarioSupport.ts';

test('a corrected manifest has one plan throughout a crash loop, and ends it', { skip }, async (t) => {
  await using cluster = await realNodeCluster();
  await using here = await Scenario.start(cluster, 'crash-loop');
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: ['default'] });
  t.after(() => worker.dispose());
  const running = (script: string) => {
    const readinessProbe = { exec: { command: ['ls', '/dev/shm/ready'] }, periodSeconds: 1 };
    const manifest = here.manifest('db', {
      image: busybox.name,
      spec: { ...noClaims, ...ordered },
      pod: { nodeSelector: { 'kubernetes.io/hostname': 'real-1' }, terminationGracePeriodSeconds: 1 },
      container: { command: ['sh', '-c', script], readinessProbe },
    });
    return applying(here.namespace, written(manifest));
  };
  await perform(worker, running('sleep 3; exit 1'));
  const corrected = running('touch /dev/shm/ready; sleep 3600');
  const fingerprints = new Set<string>();
  const hasCrashedThreeTimes = async (): Promise<boolean> => {
    const pod = await here.get<Pod>('pod', 'db-0');
    const { restartCount = 0, state } = pod?.status?.containerStatuses?.[0] ?? {};
    const crashes = restartCount + (state?.running ? 0 : 1);
    if (crashes >= 2) fingerprints.add((await planOf(worker, corrected)).fingerprint);
    return crashes >= 3;
  };
  await eventually('db-0 has crashed three times', hasCrashedThreeTimes, 120_000);
  const { extras, fingerprint } = await perform(worker, corrected);
  assert.deepEqual([...fingerprints], [fingerprint]);
  assert.deepEqual(extras, [{ type: 'replacePods', names: ['db-0'] }]);
  await here.ready('db');
});
