import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { busybox } from '../../../dev/cluster/realNode/images/busybox/image.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { dialogText, dialogTitle } from '../../../src/plans/dialog/dialogText.ts';
import { TestWorker } from '../../support/worker.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';
import { planOf, runPlan } from './commandSupport.ts';
import { noClaims, ordered, type Pod, Scenario } from './scenarioSupport.ts';

after(async () => skip || (await realNodeCluster()).stop());

const SERVER = `
trap exit TERM
[ "$MODE" = typo ] && echo 'Unknown mode: typo' && exit 1
touch /dev/shm/ready; sleep 3600 & wait`;

test(
  'Delete Pod tells the truth before and after the ConfigMap of an update is corrected',
  { skip },
  async (t) => {
    const cluster = await realNodeCluster();
    await using here = await Scenario.start(cluster, 'stuck-pod');
    const { namespace } = here;
    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: ['default'] });
    t.after(() => worker.dispose());
    const manifest = (envFrom: readonly object[]) =>
      here.manifest('db', {
        replicas: 2,
        image: busybox.name,
        spec: { ...noClaims, ...ordered },
        pod: { nodeSelector: { 'kubernetes.io/hostname': 'real-1' }, terminationGracePeriodSeconds: 1 },
        container: {
          command: ['sh', '-c', SERVER],
          envFrom,
          readinessProbe: {
            exec: { command: ['ls', '/dev/shm/ready'] },
            periodSeconds: 1,
            timeoutSeconds: 20,
          },
        },
      });
    const setMode = (MODE: string) =>
      cluster.apply(here.object('v1', 'ConfigMap', 'settings', { data: { MODE } }));
    /** Waits for the second crash, after which the kubelet pauses for ten seconds. */
    const untilCrashing = (predecessor?: string) =>
      eventually(
        'db-1 crashes',
        async () => {
          const pod = await here.get<Pod>('pod', 'db-1');
          const { restartCount = 0, state } = pod?.status?.containerStatuses?.[0] ?? {};
          return pod?.metadata.uid !== predecessor && restartCount > 0 && !state?.running;
        },
        120_000,
      );
    const deleteStuckPod = async (): Promise<{ uid: string; dialog: string }> => {
      const uid = await here.uid('pod', 'db-1');
      const operation = { type: 'deletePods', pods: [{ namespace, name: 'db-1', uid }] } as const;
      const plan = await planOf(worker, operation);
      assert.deepEqual(await runPlan(worker, operation, plan), { done: 1, failures: [] });
      const dialog = [dialogTitle('Delete pod db-1?', plan), ...dialogText(plan)].join('\n');
      t.diagnostic(dialog);
      return { uid, dialog };
    };

    await cluster.apply(manifest([]));
    await here.ready('db');
    const healthy = await here.uid('pod', 'db-0');
    await setMode('typo');
    await cluster.apply(manifest([{ configMapRef: { name: 'settings' } }]));
    await untilCrashing();

    const before = await deleteStuckPod();
    assert.deepEqual(before.dialog.split('\n'), [
      "db-1 probably won't come back: Exit code 1. Delete pod db-1?",
      'db-1 already fails this way.',
      'Deletes pod db-1.',
      'If db-1 becomes ready, the rollout goes on.',
    ]);
    await untilCrashing(before.uid);
    assert.equal(await here.uid('pod', 'db-0'), healthy);

    await setMode('fast');
    const corrected = await deleteStuckPod();
    assert.deepEqual(corrected.dialog.split('\n'), [
      'Delete pod db-1?',
      'Re-creates pod db-1.',
      'If db-1 becomes ready, the rollout goes on.',
    ]);
    await here.gone('pod', 'db-0', healthy);
    await here.ready('db');
  },
);
