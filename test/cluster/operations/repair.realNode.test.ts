import assert from 'node:assert/strict';
import { after, before, describe, test, type TestContext } from 'node:test';
import { testNamespace, type Cluster } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { cancelled } from '../../../src/base/errors.ts';
import { fileRequests } from '../../../src/features/files/protocol.ts';
import { shellData, shellRequests } from '../../../src/features/shell/protocol.ts';
import { changes, type ApiRequest } from '../../../src/kube/api/api.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { findRefusal } from '../../../src/plans/planFacts.ts';
import { runningContainers } from '../../../src/plans/steps/helpers/podContainers.ts';
import { viewRequests } from '../../../src/views/protocol.ts';
import { present } from '../../../src/views/text/present.ts';
import { distrolessSet } from '../../support/distrolessSet.ts';
import { RESTRICTED, restrictedContainer, restrictedSet } from '../../support/repairSets.ts';
import { testVolume } from '../../support/testVolume.ts';
import { TestWorker } from '../../support/worker.ts';
import { isReady, type Pod } from '../controllers.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';
import { clientOf } from '../support.ts';
import { performWith, planWith, runSteps } from './clientSupport.ts';
import { riskCodes } from './commandSupport.ts';

const patiently: typeof eventually = (what, probe) => eventually(what, probe, 180_000);

/** Logs each of its writes, and keeps writing until it is killed. */
const writer = (name: string): string =>
  `trap '' TERM; while :; do echo ${name} >> /data/writes; sleep 0.1; done`;
/** Passes only after a repair. */
const readinessProbe = { exec: { command: ['grep', '-q', 'repair', '/data/writes'] }, periodSeconds: 1 };
const server = {
  command: ['sh', '-c', writer('server')],
  env: [{ name: 'MODE', value: 'on' }],
  readinessProbe,
};
const isRunning = (pod: Pod): boolean => runningContainers(pod).includes('main');
const crashing = { command: ['sh', '-c', 'echo server >> /data/writes; grep -q repair /data/writes'] };
/** Fails at once the first time, and then after writing for 20 seconds. */
const slowRetry = `grep -q repair /data/writes && exit
  mkdir /data/tried || for i in $(seq 200); do echo server >> /data/writes; sleep 0.1; done; exit 1`;

describe('Repair Pod on a real node', { skip, concurrency: true }, () => {
  let cluster: Cluster;
  before(async () => void (cluster = await realNodeCluster()));
  after(() => cluster.stop());

  async function start(
    t: TestContext,
    set: object,
    hasStarted: (pod: Pod) => unknown,
    labels: Record<string, string> = RESTRICTED,
  ) {
    const space = await testNamespace(cluster, 'repair', labels);
    const client = await clientOf(cluster.kubeconfig);
    t.after(() => {
      client.dispose();
      return space.remove();
    });
    const namespace = space.name;
    await cluster.create(namespace, set);
    const pods = () => cluster.list<Pod>('pods', namespace);
    const { name, uid } = (
      await patiently('the pod has started', async () => (await pods()).find(hasStarted))
    ).metadata;
    const pod = { namespace, name, uid };
    const exec = (podName: string, container: string, script: string) =>
      cluster.must(['exec', '-n', namespace, podName, '-c', container, '--', 'sh', '-c', script]);
    return {
      client,
      namespace,
      pods,
      pod,
      repair: { type: 'repair', pod, container: 'main' } satisfies Operation,
      finish: { type: 'finishRepair', pod } satisfies Operation,
      /**
       * Makes the repair container outlast its grace period. Needs `shareProcessNamespace`, because process 1
       * ignores the signal.
       */
      freeze: (container = '') =>
        exec(name, container, 'for id in $(pidof sh); do [ $id = $$ ] || kill -STOP $id; done; true'),
      /** Starts a writer in the repair container, and returns its user and variable. */
      write: (container = '') =>
        exec(
          name,
          container,
          `echo repair >> /data/writes; (${writer('repair')}) >/dev/null 2>&1 & echo $(id -u) $MODE`,
        ),
      /** Waits until the new server has written for two seconds, and returns the writers in order. */
      async writers() {
        const next = await patiently('the new pod', async () =>
          (await pods()).find((one) => one.metadata.uid !== uid && isReady(one)),
        );
        const untilWritten = 'while tail -n 20 /data/writes | grep -q repair; do sleep 0.1; done';
        return (await exec(next.metadata.name, 'main', `${untilWritten}; uniq /data/writes | xargs`)).trim();
      },
    };
  }

  const hasRestarted = ({ status = {} }: Pod) =>
    [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])].some(
      ({ restartCount }) => restartCount,
    );
  const sidecar = restrictedContainer({ ...server, name: 'sidecar', restartPolicy: 'Always' });
  const crashLoop = { ...server, command: ['sh', '-ec', `${crashing.command[2]}; ${writer('server')}`] };
  const cases: readonly (readonly [string, object, (pod: Pod) => unknown])[] = [
    [
      'a sidecar, and no grace period',
      restrictedSet('db', server, { initContainers: [sidecar], terminationGracePeriodSeconds: 0 }),
      isRunning,
    ],
    ['a crash loop', restrictedSet('db', crashLoop), hasRestarted],
    [
      'a failing init container',
      restrictedSet('db', server, { initContainers: [restrictedContainer({ ...crashing, name: 'init' })] }),
      hasRestarted,
    ],
    [
      // The kubelet stops all other containers before it starts an ephemeral one, so only this case depends
      // on our wait.
      'a failing init container that is still running',
      restrictedSet('db', server, {
        initContainers: [restrictedContainer({ name: 'init', command: ['sh', '-c', slowRetry] })],
      }),
      (pod) => hasRestarted(pod) && runningContainers(pod).length > 0,
    ],
  ];
  for (const [title, set, hasStarted] of cases) {
    test(`has one writer at a time with ${title}`, async (t) => {
      const world = await start(t, set, hasStarted);
      const { debugContainer } = await performWith(world.client, world.repair);
      assert.equal((await world.write(debugContainer)).trim(), '999 on');
      await performWith(world.client, world.finish);
      assert.equal(await world.writers(), 'server repair server');
    });
  }

  test('has one writer at a time on the host path of a DaemonSet with maxSurge', async (t) => {
    const hostPath = { path: `/var/log/repair-${crypto.randomUUID()}`, type: 'DirectoryOrCreate' };
    const podSpec = {
      ...restrictedSet('', server).spec.template.spec,
      securityContext: {},
      shareProcessNamespace: true,
      terminationGracePeriodSeconds: 10,
      volumes: [{ name: 'data', hostPath }],
    };
    const spec = { updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } };
    // The level `restricted` forbids host paths.
    const world = await start(t, workload('DaemonSet', 'agent', { podSpec, spec }), isRunning, {});
    const { debugContainer } = await performWith(world.client, world.repair);
    await world.freeze(debugContainer);
    await world.write(debugContainer);
    await performWith(world.client, world.finish);
    assert.equal(await world.writers(), 'server repair server');
  });

  test('continues after an interruption at each write, and shows the repair to a new window', async (t) => {
    const world = await start(t, restrictedSet('db', server), isRunning);
    const { client, namespace, pod, repair } = world;
    const send = client.request.bind(client);
    const interruptAfter = async (operation: Operation, write: RegExp): Promise<void> => {
      const { mock } = t.mock.method(client, 'request', async (request: ApiRequest) => {
        const response = await send(request);
        if (changes(request) && write.test(JSON.stringify(request.body))) throw cancelled();
        return response;
      });
      await assert.rejects(performWith(client, operation), { code: 'cancelled' });
      mock.restore();
    };
    for (const write of [/"check-/, /Stopped-For-Repair/, /"repair-/]) await interruptAfter(repair, write);
    await world.write((await performWith(client, repair)).debugContainer);
    assert.deepEqual((await planWith(client, repair)).steps, []);

    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
    t.after(() => worker.dispose());
    await worker.client.request(viewRequests.show, { view: 'sets', visible: true });
    const rows = await patiently('the rows', async () => {
      const text = JSON.stringify((await worker.all('sets')).map(present));
      return text.includes('Stopped for repair since') && text;
    });
    assert.doesNotMatch(rows, /image|CrashLoop/i);
    const set = { kind: 'StatefulSet', namespace, name: 'db' } as const;
    const others: Operation[] = [
      { type: 'deletePods', pods: [pod] },
      { type: 'restart', sets: [set] },
      { type: 'scale', set, replicas: 0 },
    ];
    for (const other of others)
      assert.ok(riskCodes(await planWith(client, other)).includes('ends-repair'), other.type);

    await interruptAfter(world.finish, /activeDeadlineSeconds/);
    assert.equal(await world.writers(), 'server repair server');
  });

  test('repairs a crashing pod that is ready for a moment', async (t) => {
    const set = restrictedSet('db', { command: ['sh', '-c', 'sleep 8; exit 1'] });
    const world = await start(t, set, (pod) => hasRestarted(pod) && isReady(pod));
    await performWith(world.client, world.repair);
    assert.match(JSON.stringify(await world.pods()), /Stopped-For-Repair/);
  });

  test("doesn't stop a pod that has become ready since the plan", async (t) => {
    const world = await start(t, restrictedSet('db', server), isRunning);
    const plan = await planWith(world.client, world.repair);
    await world.write('main');
    await patiently('the pod is ready', async () => (await world.pods()).every(isReady));
    await assert.rejects(runSteps(world.client, plan), /db-0 is ready/);
    assert.doesNotMatch(JSON.stringify(await world.pods()), /Stopped-For-Repair/);
  });

  test('raises an alarm if someone restores the image, and can stop the pod again', async (t) => {
    const { client, namespace, pod, pods, repair, write } = await start(
      t,
      restrictedSet('db', server),
      isRunning,
    );
    const image = (await pods())[0]?.spec?.containers?.[0]?.image;
    const { debugContainer: container } = await performWith(client, repair);
    await write(container);
    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
    t.after(() => worker.dispose());
    const volume = await testVolume(worker, namespace, 'data-db-0');
    let output = '';
    worker.client.on(shellData, ({ text }) => void (output += text));
    const shell = { id: 'repair', pod: { ...volume, ...pod }, container, columns: 80, rows: 24 };
    await worker.client.request(shellRequests.openShell, { ...shell, isRepair: true });
    await patiently('the prompt', () => output.includes('$'));
    assert.doesNotMatch(output, /Stop your repair tools/);

    await cluster.must(['set', 'image', '-n', namespace, 'pod/db-0', `main=${image}`]);
    assert.ok((await worker.client.request(fileRequests.use, volume)).usedBy);
    await patiently('the alarm in the terminal', () => output.includes('Stop your repair tools'));
    await patiently('the pod is ready', async () => (await pods()).every(isReady));
    await worker.client.request(viewRequests.show, { view: 'sets', visible: true });
    await patiently('the alarm in the rows of the set and the pod', async () => {
      const rows = (await worker.all('sets')).filter((row) => /Data at risk/.test(present(row).description));
      return rows.map(({ type }) => type).join() === 'statefulset,ordinal';
    });
    await performWith(client, repair);
    assert.deepEqual((await pods()).map(runningContainers), [[]]);
  });

  test('stops nothing without a shell, or if admission rejects the pod', async (t) => {
    const { client, repair, pods, namespace } = await start(
      t,
      distrolessSet('app', { securityContext: { runAsUser: 1 }, readinessProbe }),
      isRunning,
      {},
    );
    await assert.rejects(performWith(client, repair), /lacks \/bin\/sh/);
    await cluster.patch('namespace', namespace, undefined, { metadata: { labels: RESTRICTED } });
    const refusal = await patiently('a refusal', async () => findRefusal(await planWith(client, repair)));
    assert.match(refusal.message, /violates PodSecurity.*Nothing was stopped/);
    assert.deepEqual((await pods()).map(runningContainers), [['main']]);
  });

  test("is refused if a volume doesn't mount", async (t) => {
    const set = restrictedSet(
      'db',
      { volumeMounts: [{ name: 'key', mountPath: '/key' }] },
      { volumes: [{ name: 'key', secret: { secretName: 'none' } }] },
    );
    const { client, repair } = await start(t, set, ({ status }) => status?.containerStatuses);
    assert.match(findRefusal(await planWith(client, repair))?.message ?? '', /can't start containers yet/);
  });
});
