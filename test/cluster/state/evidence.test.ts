import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { unreadyLabel } from '../../../dev/cluster/kwok.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import { pageRequests } from '../../../src/features/page/protocol.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { cliStatus, statuses } from '../../support/causeCases.ts';
import { startNginx } from '../../support/nginx.ts';
import { TestPage } from '../../support/page.ts';
import { TestWorker } from '../../support/worker.ts';
import { untilObserved, untilReady } from '../controllers.ts';
import { editWorld } from '../operations/editSupport.ts';
import { posix, READ, workspace } from '../features/accessSupport.ts';

// The statuses and logs of the kubelet are fakes.

const cluster = await sharedCluster();
after(() => cluster.stop());

async function crash(namespace: string, exitCode = 1): Promise<void> {
  await cluster.must(['-n', namespace, 'label', 'pod/web-0', `${unreadyLabel}=true`]);
  await cluster.must(['-n', namespace, 'wait', 'pod/web-0', '--for=condition=Ready=false']);
  const state = { terminated: { exitCode, reason: 'Error' } };
  const container = { name: 'main', image: 'web:1', imageID: '', ready: false, restartCount: 1, state };
  await cluster.patch('pod', 'web-0/status', namespace, { status: { containerStatuses: [container] } });
}

async function pageOfWeb(worker: TestWorker): Promise<TestPage> {
  await worker.client.show('pages', true);
  const set = await eventually('the set', async () => {
    const sets = await worker.client.request(stateRequests.sets);
    return sets.find(({ name }) => name === 'web');
  });
  return new TestPage(worker, set, { selected: 'web-0' });
}

test('a healthy set needs no requests apart from the lists', posix, async () => {
  await using space = await workspace(cluster);
  await using nginx = await startNginx(cluster, { directives: 'proxy_buffering off;' });
  await space.grant('ann', { '*': 'get,list,watch' });
  await space.logIn({ token: await space.token('ann') }, nginx.server);
  const [status] = await statuses(space.kubeconfig, '-n', space.namespace);
  assert.equal(status?.severity, 'ok');
  const reads = (await nginx.accessLog())
    .split('\n')
    .filter((line) => line.startsWith('GET /api') && !line.includes('watch='));
  assert.deepEqual(reads.map((line) => /(\w+)(?:\?| HTTP)/.exec(line)?.[1]).sort(), [
    'daemonsets',
    // The warnings of both kinds of sets and of claims, and the evictions.
    ...Array<string>(4).fill('events'),
    'nodes',
    'persistentvolumeclaims',
    'poddisruptionbudgets',
    'pods',
    'services',
    'statefulsets',
  ]);
});

test('a user who may not read logs is told so', async (t) => {
  await using space = await workspace(cluster);
  const { namespace, kubeconfig } = space;
  await space.write('FATAL: bad config');
  await crash(namespace);
  await space.grant('ann', { 'statefulsets,daemonsets,pods,events,services': 'get,list,watch' });
  await space.logIn({ token: await space.token('ann') });
  const summary = async () => (await statuses(kubeconfig, '-n', namespace))[0]?.cause?.summary;
  assert.equal(await summary(), "Exit code 1; the log couldn't be read");

  const worker = new TestWorker({ kubeconfig: [kubeconfig], namespaces: [namespace] });
  t.after(() => worker.dispose());
  const page = await pageOfWeb(worker);
  const shown = await page.until(({ problem }) =>
    assert.equal(problem?.summary, "Exit code 1; the log couldn't be read"),
  );
  assert.match(shown.problem?.remedy ?? '', /permission.*pods\/log/);
  assert.doesNotMatch(worker.log.join('\n'), /^error/m);

  await space.grant('ann', READ);
  assert.equal(await summary(), 'bad config (exit code 1)');
});

test('the page and its diagnosis have the masked log, and name the broken set in it', async (t) => {
  await using space = await workspace(cluster);
  const { namespace } = space;
  const podSpec = { nodeSelector: { disk: 'none' }, containers: [{ name: 'main', image: 'zk:1' }] };
  await cluster.create(namespace, workload('StatefulSet', 'zk', { namespace, podSpec }));
  await space.write('``` @channel password=hunter2');
  await space.write('ERROR zk:2181: connection refused');
  await crash(namespace);
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
  t.after(() => worker.dispose());
  const page = await pageOfWeb(worker);
  const shown = await page.until(({ problem }) => assert.equal(problem?.related?.name, 'zk'));
  assert.equal(shown.problem?.summary, "Can't reach zk, which is not ready");
  const subject = (await worker.client.request(stateRequests.sets)).find(({ name }) => name === 'web');
  assert.match(
    (await worker.client.request(pageRequests.diagnosis, { subject: subject ?? assert.fail() })).text,
    /\nLast log lines of main .*\n {2}''' @ channel password=\*{3}\n {2}ERROR zk/,
  );
});

test('a user who may not read events gets no other cause instead', async () => {
  await using space = await workspace(cluster);
  await space.write('Serving');
  await crash(space.namespace, 137);
  await space.grant('ann', { 'statefulsets,daemonsets,pods,pods/log': 'get,list,watch' });
  await space.logIn({ token: await space.token('ann') });
  const { code, stdout } = await cliStatus(space.kubeconfig, '-n', space.namespace);
  assert.equal(code, 1);
  assert.match(stdout, /SIGKILL \(exit code 137\); events couldn't be read[^]*Next step: .*permission/);
});

for (const hasRun of [true, false]) {
  test(`Roll Back ${hasRun ? 'is' : "isn't"} advised if the only pod ${hasRun ? 'has' : 'has never'} run`, async (t) => {
    const podSpec = hasRun ? {} : { nodeSelector: { disk: 'first' } };
    const { namespace, kubectl } = await editWorld(t, cluster, { spec: { replicas: 1 }, podSpec });
    if (hasRun) await untilReady(cluster, namespace, 'db');
    const template = { spec: { nodeSelector: { disk: 'second' } } };
    await cluster.patch('statefulset', 'db', namespace, { spec: { template } });
    await untilObserved(cluster, namespace);
    if (!hasRun) await kubectl('delete', 'pod', 'db-0');
    await untilPasses(async () => {
      const [status] = await statuses(cluster.kubeconfig, '-n', namespace);
      assert.equal(status?.cause?.summary, 'No node matches disk=second');
      assert.match(status.cause.remedy, hasRun ? /Roll Back/ : /affinity\. Show Revisions/);
      assert.match(
        status.cause.evidence,
        /The new template introduced this setting: nodeSelector disk=second\./,
      );
    });
  });
}
