import assert from 'node:assert/strict';
import { after, before, describe, test, type TestContext } from 'node:test';
import type { V1Pod } from '@kubernetes/client-node';
import { type Cluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { busybox } from '../../../dev/cluster/realNode/images/busybox/image.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import type { OpenLog } from '../../../src/features/logs/logs.ts';
import { logData, logRequests } from '../../../src/features/logs/protocol.ts';
import { toPageLocation } from '../../../src/features/page/pageLocation.ts';
import type { LiveDocuments } from '../../../src/features/yaml/liveDocuments.ui.ts';
import { rowSeverity } from '../../../src/views/rows/rowCause.ts';
import { isMember, isSetRow } from '../../../src/views/rows/rows.ts';
import { present } from '../../../src/views/text/present.ts';
import { openLog } from '../../support/logs.ts';
import { selectedText, TestPage } from '../../support/page.ts';
import { TestWorker } from '../../support/worker.ts';
import { commandDeps } from '../operations/commandSupport.ts';
import { answering } from '../operations/scenarioSupport.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';

const { showYaml } = await import('../../../src/features/yaml/showYaml.ui.ts');
const { findPodWithCause } = await import('../../../src/host/pickers.ts');
const { deletePod } = await import('../../../src/operations/pods/deletePod.ui.ts');
const { rollBack } = await import('../../../src/operations/rollout/revisions.ui.ts');

// Updates a DaemonSet with maxSurge on the real node, so that the node has two of its pods.

/** Crashes unless EXPORTER is otlp. It numbers its lines, and begins with more of them than a log's tail. */
const SCRIPT = `
  trap 'echo bye; exit' TERM
  [ "$EXPORTER" = otlp ] || { echo "Error: unknown exporter $EXPORTER"; exit 1; }
  i=\${BURST:-0}; seq 1 $i | sed 's/^/line /'
  while true; do i=$((i + 1)); echo "line $i"; sleep 0.2; done`;

describe('the second pod of a node', { skip }, () => {
  let cluster: Cluster;
  before(async () => (cluster = await realNodeCluster()));
  after(() => cluster.stop());

  /** Starts the DaemonSet, and a worker for an administrator or for a user with the role `view`. */
  async function setUp(t: TestContext, user?: 'viewer') {
    const space = await testNamespace(cluster, 'second-pod');
    const namespace = space.name;
    const kubectl = (command: string) => cluster.must(['-n', namespace, ...command.split(' ')]);
    const container = {
      name: 'agent',
      image: busybox.name,
      command: ['sh', '-c', SCRIPT],
      env: [{ name: 'EXPORTER', value: 'otlp' }],
      readinessProbe: { exec: { command: ['true'] }, initialDelaySeconds: 1, periodSeconds: 1 },
    };
    await cluster.create(
      namespace,
      workload('DaemonSet', 'collector', {
        spec: { updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } },
        podSpec: { nodeSelector: { 'kubernetes.io/hostname': 'real-1' }, containers: [container] },
      }),
    );
    await kubectl('create rolebinding view --clusterrole=view --user=viewer');
    const kubeconfig = user ? await cluster.user(user) : cluster.kubeconfig;
    const worker = new TestWorker({ kubeconfig: [kubeconfig], namespaces: [namespace] });
    t.after(async () => {
      worker.dispose();
      await space.remove();
    });
    for (const view of ['sets', 'nodes'] as const) await worker.client.show(view, true);
    await kubectl('rollout status daemonset/collector');

    const setRow = () => eventually('the set', async () => (await worker.all('sets')).find(isSetRow));
    const podRows = async (view: 'sets' | 'nodes' = 'sets') =>
      (await worker.all(view)).filter(isMember).flatMap((row) => (row.pod ? { ...row, pod: row.pod } : []));
    const texts = new Map<string, string>();
    worker.client.on(
      logData,
      ({ id, text, starts }) => void texts.set(id, starts ? text : texts.get(id) + text),
    );
    return {
      namespace,
      worker,
      kubectl,
      setRow,
      podRows,
      /** Starts an update that fails, and returns the rows of the old pod and of the crashing one. */
      breakUpdate: async () => {
        await kubectl('set env daemonset/collector EXPORTER=wrong');
        return untilPasses(async () => {
          const [old, crashing, third] = await podRows();
          assert.ok(old && crashing && !third);
          assert.match(present(crashing).description, /unknown exporter wrong/);
          return { old, crashing };
        });
      },
      /** Opens a log, and returns a function that waits until it has a text. */
      follow: async (id: string, of: OpenLog['of']) => {
        texts.set(id, '');
        await worker.client.request(logRequests.openLog, openLog(of, { id }));
        return (text: string) => eventually(text, () => texts.get(id)?.includes(text) && texts.get(id));
      },
    };
  }

  for (const user of [undefined, 'viewer'] as const) {
    test(`shows a crashing pod in the tree, on the page and in the log (${user ?? 'administrator'})`, async (t) => {
      const { worker, setRow, podRows, breakUpdate, follow } = await setUp(t, user);
      const { old, crashing } = await breakUpdate();
      const set = await setRow();
      assert.deepEqual([present(old).label, present(old).description], ['real-1', 'Ready · old revision']);
      assert.equal(present(crashing).label, 'real-1 (new)');
      assert.deepEqual([set.ready, set.updated], [1, 0]);
      assert.equal((await findPodWithCause(worker.client, set))?.ref.uid, crashing.pod.ref.uid);
      for (const row of [set, old, crashing])
        t.diagnostic(`${present(row).label} | ${present(row).description}`);

      const { name } = crashing.pod.ref;
      const inNodes = (await podRows('nodes')).find(({ pod }) => pod.ref.name === name) ?? assert.fail();
      for (const row of [crashing, inNodes]) {
        const page = new TestPage(worker, set.set, { selected: toPageLocation(row)?.selected ?? '' });
        await page.until((shown) => {
          const lines = shown.members.slice(0, 2).map((line) => `${line.name} ${line.isOutdated}`);
          assert.deepEqual(lines, ['real-1 true', 'real-1 (new) false']);
          assert.ok(selectedText(shown).includes(`Pod: ${name}`));
        });
        let yaml = '';
        const open: LiveDocuments['open'] = async (_name, _key, read) => void (yaml = await read(false));
        await showYaml({ worker: worker.client, yaml: { open } as LiveDocuments }, { row });
        assert.ok(yaml.includes(`name: ${name}\n`), yaml);
      }

      const untilLogged = await follow('set', { set: set.set, containers: [] });
      await untilLogged(`${name} Error: unknown exporter wrong`);
      await untilLogged(`${old.pod.ref.name} line `);
    });
  }

  test('Delete Pod and Roll Back say which pod they delete, and leave the other one alone', async (t) => {
    const { namespace, worker, setRow, podRows, breakUpdate, follow } = await setUp(t);
    const deps = commandDeps(worker);
    const { old, crashing } = await breakUpdate();
    // A plan sees no crash while the container runs, and its first restart comes without a back-off.
    await eventually('the second crash', async () => {
      const pod = await cluster.get<V1Pod>('pod', crashing.pod.ref.name, namespace);
      const { restartCount = 0, state } = pod?.status?.containerStatuses?.[0] ?? {};
      return restartCount > 0 && !state?.running;
    });
    const [ofOld] = await answering([], () => deletePod(deps, { row: old }));
    assert.ok(ofOld.text.includes(`Delete pod ${old.pod.ref.name} in `), ofOld.text);
    assert.match(
      ofOld.text,
      /^collector on real-1 probably won't come back|Won't return: collector on real-1/,
    );

    const untilLogged = await follow('pod', { pods: [{ pod: crashing.pod.ref, containers: [] }] });
    await untilLogged('unknown exporter');
    const [ofNew] = await answering(['Delete'], () => deletePod(deps, { row: crashing }));
    assert.ok(ofNew.text.includes(`Delete pod ${crashing.pod.ref.name} in `), ofNew.text);
    assert.match(ofNew.text, /^The new pod of collector on real-1 probably won't come back/);
    // The log of the crashing pod goes on with its successor, and not with the healthy pod.
    assert.ok(!(await untilLogged('was re-created')).includes(old.pod.ref.name));
    await untilPasses(async () => {
      const [, next, third] = await podRows();
      assert.ok(next?.state === 'failing' && next.pod.ref.uid !== crashing.pod.ref.uid && !third);
    });

    const row = await setRow();
    const [ofRollBack] = await answering(['Revision 1', 'Roll Back'], () => rollBack(deps, { row }));
    assert.match(ofRollBack.text, /Deletes the new pod on node real-1/);
    await untilPasses(async () => {
      const rows = (await podRows()).map((one) => [one.pod.ref.uid, present(one).description]);
      assert.deepEqual(rows, [[old.pod.ref.uid, 'Ready']]);
    });
    for (const { text } of [ofOld, ofNew, ofRollBack]) t.diagnostic(text);
  });

  for (const clicked of ['old', 'crashing'] as const) {
    test(`Delete Pod on the ${clicked} pod deletes no other one if the update goes on meanwhile`, async (t) => {
      const { namespace, worker, kubectl, breakUpdate } = await setUp(t);
      const row = (await breakUpdate())[clicked];
      const podsOnServer = async () =>
        (await cluster.list('pods', namespace)).map(({ metadata }) => [
          metadata.uid,
          metadata.deletionTimestamp,
        ]);
      let survivors: unknown;
      const finishUpdate = async () => {
        await kubectl('set env daemonset/collector EXPORTER=otlp BURST=1');
        await kubectl('rollout status daemonset/collector');
        await eventually('one pod is left', async () => (await podsOnServer()).length === 1);
        survivors = await podsOnServer();
      };
      await assert.rejects(
        answering([finishUpdate, 'Delete'], () => deletePod(commandDeps(worker), { row })),
        { message: new RegExp(row.pod.ref.name) },
      );
      assert.deepEqual(await podsOnServer(), survivors);
    });
  }

  test('healthy updates are no problem, and the log has each line of each pod once', async (t) => {
    const { worker, kubectl, setRow, podRows, follow } = await setUp(t);
    const untilLogged = await follow('set', { set: (await setRow()).set, containers: [] });
    const nameOfOnlyPod = () =>
      eventually('one ready pod', async () => {
        const [row, second] = await podRows();
        return !second && row?.state === 'ready' && row.pod.updated && row.pod.ref.name;
      });
    const names = [await nameOfOnlyPod()];
    await untilLogged(`${names[0]} line 1\n`);
    for (const burst of [3000, 2]) {
      await kubectl(`set env daemonset/collector BURST=${burst}`);
      await untilLogged(`[Pod ${names.at(-1)} has ended.]`);
      names.push(await nameOfOnlyPod());
    }
    const log = await untilLogged(`${names.at(-1)} line 20\n`);
    for (const name of names) {
      const lines = log.split('\n').filter((line) => line.startsWith(`${name} `));
      const numbered = lines.filter((line) => line !== `${name} bye`);
      assert.deepEqual(
        numbered,
        numbered.map((_, i) => `${name} line ${i + 1}`),
      );
      assert.equal(lines.length - numbered.length, name === names.at(-1) ? 0 : 1);
    }
    assert.doesNotMatch(log, /re-created|replacement|missing/);
    const pushed = worker.changes.flatMap(({ changes }) => changes.flatMap(({ row }) => row ?? []));
    const severities = new Set(pushed.filter(isSetRow).map(rowSeverity));
    assert.deepEqual([...severities].sort(), ['ok', 'progressing']);
    assert.ok(pushed.every((row) => !('recreatedIn' in row)));
  });
});
