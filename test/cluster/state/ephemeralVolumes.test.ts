import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { shellRequests } from '../../../src/features/shell/protocol.ts';
import { rowCause } from '../../../src/views/rows/rowCause.ts';
import type { Row } from '../../../src/views/rows/rows.ts';
import { present } from '../../../src/views/text/present.ts';
import { selectedText, TestPage } from '../../support/page.ts';
import { TestWorker } from '../../support/worker.ts';
import { claimSpec, noClaims, Scenario, type SetOptions } from '../operations/scenarioSupport.ts';

// The real controllers create and bind the claims of generic ephemeral volumes.

const cluster = await sharedCluster();
const here = await Scenario.start(cluster, 'ephemeral');
const { namespace } = here;
after(async () => {
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

function withEphemeralVolume(spec: object): SetOptions {
  return {
    spec: noClaims,
    pod: { volumes: [{ name: 'scratch', ephemeral: { volumeClaimTemplate: { spec } } }] },
    container: { volumeMounts: [{ name: 'scratch', mountPath: '/scratch' }] },
  };
}

async function openView(t: TestContext): Promise<TestWorker> {
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
  t.after(() => worker.dispose());
  await worker.client.show('sets', true);
  return worker;
}

function untilRow(worker: TestWorker, label: string, description: RegExp): Promise<Row> {
  const matches = (row: Row): boolean =>
    present(row).label === label && description.test(present(row).description);
  return eventually(`${label}: ${description}`, async () => (await worker.all('sets')).find(matches));
}

test('a missing storage class has the same cause as in a claim template', async (t) => {
  const spec = { ...claimSpec, storageClassName: 'missing' };
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec }];
  // The first worker gets the pods as JSON from its watch, and the second one as protobuf from its list.
  const watching = await openView(t);
  await cluster.create(namespace, here.manifest('template', { spec: { volumeClaimTemplates } }));
  const expected = rowCause(await untilRow(watching, 'template-0', /"missing"/));
  await cluster.create(namespace, here.manifest('ephemeral', withEphemeralVolume(spec)));
  await untilRow(watching, 'ephemeral-0', /^/);
  await eventually('the claim', () => here.get('pvc', 'ephemeral-0-scratch'));
  const listing = await openView(t);

  for (const worker of [watching, listing]) {
    const cause = rowCause(await untilRow(worker, 'ephemeral-0', /"missing"/));
    assert.deepEqual([cause?.code, cause?.object?.name], [expected?.code, 'ephemeral-0-scratch']);
    await untilRow(worker, 'ephemeral-0-scratch', /^Pending · .* · ephemeral$/);
  }
});

test('the claim has a row, is on the page, can be measured, and goes with its pod', async (t) => {
  await here.create('cache', withEphemeralVolume({ ...claimSpec, storageClassName: 'standard' }));
  const worker = await openView(t);
  const row = await untilRow(worker, 'cache-0-scratch', /^Bound/);
  assert.ok(row.type === 'claim' && row.mountedBy && row.member === undefined);

  const member = await untilRow(worker, 'cache-0', /^/);
  assert.ok(member.type === 'ordinal');
  await new TestPage(worker, member.set, { selected: 'cache-0' }).until((page) => {
    assert.match(selectedText(page), /^Claim cache-0-scratch: Bound · .* · ephemeral$/m);
    assert.match(selectedText(page), /^IP addresses/m);
    assert.doesNotMatch(selectedText(page), /^Volumes/m);
  });

  // A simulated pod can't run df, but the request gets as far as its container.
  await assert.rejects(
    worker.client.request(shellRequests.measureVolume, { pod: row.mountedBy, claim: row.name }),
    (error: Error) => !error.message.includes('No running container mounts it'),
  );

  await here.change('cache', { replicas: 0 });
  await eventually('the claim is gone', async () => {
    const claims = (await worker.all('sets')).filter((one) => one.type === 'claim');
    assert.ok(claims.every(({ retained }) => retained === undefined));
    return claims.every(({ name }) => name !== row.name) && !(await here.get('pvc', row.name));
  });
});

test("a claim that has the name of the pod's ephemeral claim is the cause", async (t) => {
  const metadata = { name: 'taken-0-scratch' };
  await cluster.create(namespace, {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata,
    spec: claimSpec,
  });
  await cluster.create(namespace, here.manifest('taken', withEphemeralVolume(claimSpec)));
  const cause = rowCause(await untilRow(await openView(t), 'taken-0', /is taken/));
  assert.deepEqual([cause?.code, cause?.object?.name], ['claim-name-taken', 'taken-0-scratch']);
});

test('a quota that rejects the ephemeral claim is the cause', async (t) => {
  const hard = { 'scarce.storageclass.storage.k8s.io/requests.storage': '0' };
  const metadata = { name: 'scarce' };
  await cluster.create(namespace, { apiVersion: 'v1', kind: 'ResourceQuota', metadata, spec: { hard } });
  await eventually('the usage of the quota', async () => {
    const quota = await here.get<{ status?: { used?: object } }>('quota', 'scarce');
    return quota?.status?.used;
  });
  const volume = withEphemeralVolume({ ...claimSpec, storageClassName: 'scarce' });
  await cluster.create(namespace, here.manifest('limited', volume));
  const cause = rowCause(await untilRow(await openView(t), 'limited-0', /Quota exceeded: requests.storage/));
  assert.equal(cause?.code, 'quota-exceeded');
});
