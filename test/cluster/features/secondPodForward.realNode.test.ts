import assert from 'node:assert/strict';
import { after, before, describe, test, type TestContext } from 'node:test';
import { type Cluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { busybox } from '../../../dev/cluster/realNode/images/busybox/image.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import { forwardRequests, type StartForward } from '../../../src/features/forward/protocol.ts';
import { type ForwardRow, isMember, isSetRow, type Row } from '../../../src/views/rows/rows.ts';
import { present } from '../../../src/views/text/present.ts';
import { fake } from '../../support/fakeVscode.ts';
import { TestPage } from '../../support/page.ts';
import { TestWorker } from '../../support/worker.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';
import { Caller } from './forwardSupport.ts';

const { changeForwardPorts, portForward } = await import('../../../src/features/forward/portForward.ui.ts');

// Updates a DaemonSet with maxSurge on the real node. Each pod answers with its name. A new pod runs, but
// isn't ready until the test creates a file in it.

const container = {
  name: 'status',
  image: busybox.name,
  command: ['sh', '-c', 'hostname > /tmp/index.html; exec httpd -f -p 8181 -h /tmp'],
  env: [{ name: 'READY_FILE', value: '/tmp/index.html' }],
  ports: [{ containerPort: 8181 }],
  readinessProbe: { exec: { command: ['sh', '-c', 'test -f $READY_FILE'] }, periodSeconds: 1 },
};

/** Returns the name of the pod that answers, or the code of the error. */
async function answerOf({ localPort }: ForwardRow): Promise<string | undefined> {
  const caller = new Caller(localPort);
  caller.socket.write('GET / HTTP/1.0\r\n\r\n');
  await eventually('the end of the connection', () => caller.over);
  return caller.text.split('\r\n\r\n')[1]?.trim() ?? caller.error;
}

async function run(command: typeof portForward, worker: TestWorker, row?: Row, ...answers: string[]) {
  fake.reset(...answers);
  const log = { error: (message: string) => worker.log.push(`error ${message}`) };
  const deps = { worker: worker.client, forwards: worker.forwards, views: { reveal: () => undefined }, log };
  const started = await command(deps as never, row && { row });
  assert.ok(started?.type === 'forward');
  return started;
}

async function forwardsOf({ client }: TestWorker): Promise<readonly ForwardRow[]> {
  return (await client.request(forwardRequests.forwards)).filter((row) => row.type === 'forward');
}

describe('a port forward to the new pod of a node', { skip }, () => {
  let cluster: Cluster;
  before(async () => (cluster = await realNodeCluster()));
  after(() => cluster.stop());

  async function setUp(t: TestContext) {
    const space = await testNamespace(cluster, 'second-forward');
    t.after(() => space.remove());
    const kubectl = (command: string) => cluster.must(['-n', space.name, ...command.split(' ')]);
    const openWindow = (): TestWorker => {
      const opened = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [space.name] });
      t.after(() => opened.dispose());
      return opened;
    };
    await cluster.create(
      space.name,
      workload('DaemonSet', 'status', {
        spec: { updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } },
        podSpec: {
          nodeSelector: { 'kubernetes.io/hostname': 'real-1' },
          terminationGracePeriodSeconds: 1,
          containers: [container],
        },
      }),
    );
    const worker = openWindow();
    for (const view of ['sets', 'nodes'] as const) await worker.client.show(view, true);
    await kubectl('rollout status daemonset/status');
    await kubectl('set env daemonset/status READY_FILE=/tmp/ready');

    /** Waits until a new pod other than `previous` listens, and returns the rows and names of both pods. */
    const untilSurged = (previous?: string) =>
      untilPasses(async () => {
        const [oldRow, newRow, third] = (await worker.all('sets')).filter(isMember).filter(({ pod }) => pod);
        assert.ok(oldRow?.pod && newRow?.pod && !third);
        assert.equal(present(newRow).label, 'real-1 (new)');
        const [oldName, newName] = [oldRow.pod.ref.name, newRow.pod.ref.name];
        assert.notEqual(newName, previous);
        await kubectl(`exec ${newName} -- test -s /tmp/index.html`);
        return { oldRow, newRow, oldName, newName };
      });
    return { worker, openWindow, kubectl, untilSurged, ...(await untilSurged()) };
  }

  test('reaches that pod from each of its rows and from the pickers, and names it', async (t) => {
    const { worker, oldRow, newRow, oldName, newName } = await setUp(t);
    const toNode = await run(portForward, worker, oldRow);
    const setRow = (await worker.all('sets')).find(isSetRow) ?? assert.fail();
    const isOfNewPod = (row: Row): boolean => isMember(row) && row.pod?.ref.name === newName;
    const page = new TestPage(worker, setRow.set);
    const ways: Readonly<Record<string, readonly [row: Row | undefined, ...answers: string[]]>> = {
      'the Sets view': [newRow],
      'the Nodes view': [
        await eventually('the row', async () => (await worker.all('nodes')).find(isOfNewPod)),
      ],
      'the page': [await eventually('the line', () => page.rows.find(isOfNewPod))],
      "the set's picker": [setRow, 'real-1 (new)'],
      'the palette': [undefined, 'status', 'real-1 (new)'],
    };
    for (const [way, [row, ...answers]] of Object.entries(ways)) {
      const forward = await run(portForward, worker, row, ...answers);
      assert.deepEqual([await answerOf(forward), await answerOf(toNode)], [newName, oldName], way);
      assert.equal(present(forward).shortLabel, `${forward.localPort} → ${newName}`, way);
      await worker.forwards.stop(forward.id);
    }

    const forward = await run(portForward, worker, newRow);
    const changed = await run(changeForwardPorts, worker, forward, `${forward.localPort + 100}:8181`);
    assert.notEqual(changed.localPort, forward.localPort);
    assert.equal(await answerOf(changed), newName);
  });

  test('stays with that pod after a reload and when it takes over, and ends with it', async (t) => {
    const { worker, openWindow, kubectl, oldRow, newRow, oldName, newName } = await setUp(t);
    await run(portForward, worker, oldRow);
    await run(portForward, worker, newRow);
    const saved = new Map(
      JSON.parse(JSON.stringify([...worker.forwards.wanted])) as [string, StartForward][],
    );
    worker.dispose();
    const reloaded = openWindow();
    assert.deepEqual(await reloaded.forwards.restore(saved), { forwards: 2, lost: [] });
    const rowTo = async (member: string): Promise<ForwardRow> =>
      (await forwardsOf(reloaded)).find((row) => row.member === member) ?? assert.fail(member);
    const [toNode, toPod] = [await rowTo('status on real-1'), await rowTo(newName)];
    assert.deepEqual([await answerOf(toNode), await answerOf(toPod)], [oldName, newName]);

    await kubectl(`exec ${newName} -- touch /tmp/ready`);
    await kubectl(`wait --for=delete pod/${oldName}`);
    assert.deepEqual([await answerOf(toNode), await answerOf(toPod)], [newName, newName]);

    await kubectl(`delete pod ${newName}`);
    const closed = `Closed: Pod ${newName} no longer exists.`;
    await untilPasses(async () => assert.ok(present(await rowTo(newName)).description.endsWith(closed)));
    assert.equal(await answerOf(toPod), 'ECONNREFUSED');
    assert.notEqual((await rowTo('status on real-1')).state.type, 'closed');
  });

  test("doesn't continue with the next new pod, even if it starts from an outdated row", async (t) => {
    const { worker, kubectl, untilSurged, newRow, newName } = await setUp(t);
    const first = await run(portForward, worker, newRow);
    await kubectl(`delete pod ${newName}`);
    const next = await untilSurged(newName);
    assert.equal(await answerOf(first), 'ECONNREFUSED');

    const late = await run(portForward, worker, newRow);
    assert.deepEqual(fake.texts('warning'), [`Pod ${newName} no longer exists.`]);
    assert.equal(await answerOf(late), 'ECONNREFUSED');
    assert.equal(await answerOf(await run(portForward, worker, next.newRow)), next.newName);
  });
});
