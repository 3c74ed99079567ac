import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { V1PersistentVolumeClaim, V1Pod, V1StatefulSet } from '@kubernetes/client-node';
import { CancellationTokenSource } from 'vscode-jsonrpc';
import { type Cluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { addDisk, diskFolder } from '../../../dev/cluster/realNode/disks.ts';
import { busybox } from '../../../dev/cluster/realNode/images/busybox/image.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { isHelperName } from '../../../src/domain/names.ts';
import { planProgress } from '../../../src/operations/protocol.ts';
import { findRefusal } from '../../../src/plans/planFacts.ts';
import { readMark, summarizeMarks } from '../../../src/state/objects/restoreMark.ts';
import { proxied } from '../../support/proxiedCluster.ts';
import { TestWorker } from '../../support/worker.ts';
import { perform, planOf, runPlan } from './commandSupport.ts';

/** The progress messages at which a stage of either command has begun. */
export const stages = {
  'the trial': /^Trying/,
  'the stop': /^Waiting for db-/,
  'the start of a temporary pod': /: starting a temporary pod/,
  'the first copy': /^data-db-\d: \d/,
  'the last copy': /^data-db-0.*data-db-1: \d/,
};
/** Only a restore has these. */
export const laterStages = { 'the swap': /^Swapping/, 'the deletion of the old files': /^Deleting/ };
export const faults = ['Cancel', 'a cut connection', 'a killed temporary pod', 'a reload'] as const;
type Stage = keyof typeof stages | keyof typeof laterStages;
type Fault = (typeof faults)[number];

const CLAIMS = ['data-db-0', 'data-db-1'];
/** More than the buffers on the way hold, so that a fault hits the copy. */
const FILE_BYTES = 24 << 20;
const md5 = (data: Buffer): string => createHash('md5').update(data).digest('hex');

/** Each pod logs the checksum of the data on which it starts. */
const podSpec = {
  containers: [
    {
      name: 'main',
      image: busybox.name,
      command: ['sh', '-c', 'cat /data/rows | md5sum; trap "sleep 1; exit" TERM; sleep 9999 & wait'],
      volumeMounts: [{ name: 'data', mountPath: '/data' }],
    },
  ],
};

/** Interrupts a command on a set of two, checks what it leaves, goes back if it can, and runs it again. */
export async function interrupt(
  t: TestContext,
  cluster: Cluster,
  type: 'backUp' | 'restore',
  stage: Stage,
  fault: Fault,
): Promise<void> {
  const space = await testNamespace(cluster, 'cut');
  t.after(() => space.remove());
  const namespace = space.name;
  await using proxy = await proxied(cluster);
  const openWindow = (): TestWorker => {
    const worker = new TestWorker({ kubeconfig: [proxy.kubeconfig], namespaces: [namespace] });
    t.after(() => worker.dispose());
    return worker;
  };
  const fileOf = (claim: string): string => join(diskFolder(cluster, namespace, claim), 'rows');
  const fill = (): Promise<string[]> =>
    Promise.all(
      CLAIMS.map(async (claim) => {
        const data = randomBytes(FILE_BYTES);
        await writeFile(fileOf(claim), data);
        return md5(data);
      }),
    );
  const pods = () => cluster.list<V1Pod>('pods', namespace);
  const liveSet = async () => (await cluster.get<V1StatefulSet>('sts', 'db', namespace)) ?? assert.fail();
  const untilRunning = () =>
    eventually('two ready pods', async () => (await liveSet()).status?.readyReplicas === 2, 120_000, 500);
  const onDisk = () => Promise.all(CLAIMS.map(async (claim) => md5(await readFile(fileOf(claim)))));
  const marks = async () =>
    summarizeMarks((await cluster.list<V1PersistentVolumeClaim>('pvc', namespace)).map(readMark))?.data;

  for (const claim of CLAIMS) await addDisk(cluster, namespace, claim);
  const saved = await fill();
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec }];
  await cluster.apply(
    workload('StatefulSet', 'db', { namespace, podSpec, spec: { replicas: 2, volumeClaimTemplates } }),
  );
  await untilRunning();
  const set = { kind: 'StatefulSet', namespace, name: 'db' } as const;
  const place = await mkdtemp(join(cluster.dir, 'backups-'));
  const operation = { type, set, folder: join(place, 'first'), image: busybox.name };
  let worker = openWindow();
  if (type === 'restore') await perform(worker, { ...operation, type: 'backUp' });
  await untilRunning();
  const before = type === 'restore' ? await fill() : saved;

  let isHit = false;
  const reached = Promise.withResolvers<'reached'>();
  worker.client.on(planProgress, ({ message }) => {
    if (!{ ...stages, ...laterStages }[stage].test(message)) return;
    reached.resolve('reached');
    if (!isHit) proxy.network.rate = 100_000;
  });
  const cancellation = new CancellationTokenSource();
  const ended = Promise.allSettled([
    runPlan(worker, operation, await planOf(worker, operation), cancellation.token),
  ]);
  assert.equal(await Promise.race([reached.promise, ended]), 'reached');
  if (fault === 'Cancel') cancellation.cancel();
  else if (fault === 'a reload') {
    worker.dispose();
    worker = openWindow();
  } else if (fault === 'a cut connection') {
    proxy.disconnect();
    await new Promise((resolve) => setTimeout(resolve, 3_000));
    await proxy.network.listen();
  } else {
    const findPods = async () => {
      const names = (await pods()).map(({ metadata }) => metadata?.name ?? '').filter(isHelperName);
      return names.length > 0 && names;
    };
    const names = await eventually('a temporary pod', findPods, 60_000);
    await cluster.must([
      'delete',
      'pod',
      ...names,
      '-n',
      namespace,
      '--grace-period=1',
      '--ignore-not-found',
    ]);
  }
  isHit = true;
  proxy.network.rate = Infinity;
  const [result] = await ended;
  t.diagnostic(result.status === 'rejected' ? String(result.reason) : JSON.stringify(result.value));

  const isComplete = result.status === 'fulfilled' && 'done' in result.value && result.value.done === 1;
  const scalingRefusal = async () =>
    findRefusal(await planOf(worker, { type: 'scale', set, replicas: 2 }))?.code;
  if (fault === 'a reload') {
    await eventually(
      'the note is stale',
      async () => (await scalingRefusal()) !== 'copy-running',
      90_000,
      2_000,
    );
    const data = await marks();
    if (data)
      assert.deepEqual([await scalingRefusal(), (await liveSet()).spec?.replicas], ['restore-unfinished', 0]);
    if (data === 'intact' || data === 'mixed') {
      await perform(worker, { type: 'undoRestore', set, image: busybox.name });
      await untilRunning();
    }
    assert.deepEqual(await onDisk(), data === 'committed' ? saved : before);
  } else {
    assert.equal(await marks(), undefined);
    await untilRunning();
    assert.deepEqual(await onDisk(), isComplete ? saved : before);
  }
  if (!(await marks()))
    for (const claim of CLAIMS)
      assert.deepEqual((await readdir(diskFolder(cluster, namespace, claim))).sort(), ['lost+found', 'rows']);

  assert.ok(!isComplete || !stage.endsWith('copy'), 'the fault has hit the copy');
  if (type === 'backUp') {
    const visible = (await readdir(place)).filter((name) => fault !== 'a reload' || !name.startsWith('.'));
    assert.deepEqual(visible, isComplete ? ['first'] : []);
    operation.folder = join(place, 'second');
  }
  await perform(worker, operation);
  assert.deepEqual(
    (await readdir(place)).filter((name) => name.startsWith('.')),
    [],
  );
  await untilRunning();
  const logOf = (pod: string) => cluster.must(['logs', '-n', namespace, pod]);
  const seen = await Promise.all(
    ['db-0', 'db-1'].map((pod) =>
      eventually('a checksum', async () => (await logOf(pod)).slice(0, 32) || false),
    ),
  );
  assert.deepEqual([seen, await marks()], [saved, undefined]);
  await rm(place, { recursive: true });
}
