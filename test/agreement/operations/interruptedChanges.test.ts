import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { cancelled, UserError, type ErrorCode } from '../../../src/base/errors.ts';
import { applyAll } from '../../../src/operations/apply/apply.worker.ts';
import { growClaim, planGrow } from '../../../src/operations/volumes/growVolumes.worker.ts';
import { replaceSet } from '../../../src/operations/volumes/replaceSet.worker.ts';
import { Replacements } from '../../../src/operations/volumes/replacements.ui.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { expandableClass, fakeResizer } from '../../support/fakeResizer.ts';
import { fake, Uri } from '../../support/fakeVscode.ts';
import { eventually, TestWorker } from '../../support/worker.ts';
import { clientOf } from '../support.ts';
import { commandDeps } from './commandSupport.ts';
import { planRequests } from '../../../src/operations/plan/protocol.ts';
import { volumeRequests } from '../../../src/operations/volumes/protocol.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import type { Listed } from '../../../dev/cluster/objects.ts';

const { applyManifest } = await import('../../../src/operations/apply/applyManifest.ui.ts');
const { scaleSet } = await import('../../../src/operations/scale/scale.ui.ts');
const commands = await import('../../../src/operations/volumes/growVolumes.ui.ts');

// Runs Apply Manifest and Grow Volumes while requests are failing or other clients are changing the cluster.

const cluster = await sharedCluster();
const client = await clientOf(cluster.kubeconfig);
const ns = await testNamespace(cluster, 'interrupted');
const namespace = ns.name;
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
await cluster.apply(expandableClass);
after(async () => {
  worker.dispose();
  client.dispose();
  await ns[Symbol.asyncDispose]();
  await cluster.stop();
});

const POLICY = '.spec.persistentVolumeClaimRetentionPolicy.whenDeleted';
const SIZE = '.spec.volumeClaimTemplates[0].spec.resources.requests.storage';
const kubectl = (...args: string[]) => cluster.must(['-n', namespace, ...args]);
const read = (name: string, path: string) => kubectl('get', 'sts', name, '-o', `jsonpath={${path}}`);

function definition(name: string, spec: object = {}): string {
  const claim = {
    accessModes: ['ReadWriteOnce'],
    storageClassName: 'expandable',
    resources: { requests: { storage: '1024Ki' } },
  };
  return JSON.stringify({
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name, namespace, annotations: { 'meta.helm.sh/release-name': name } },
    spec: {
      replicas: 1,
      serviceName: name,
      podManagementPolicy: 'Parallel',
      persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete', whenScaled: 'Delete' },
      selector: { matchLabels: { app: name } },
      template: {
        metadata: { labels: { app: name } },
        spec: { terminationGracePeriodSeconds: 0, containers: [{ name: 'main', image: 'db' }] },
      },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
      ...spec,
    },
  });
}

async function apply(text: string, answers: readonly string[], deps = commandDeps(worker)): Promise<void> {
  fake.files = { '/a.yaml': text };
  fake.reset(...answers);
  await applyManifest(deps, new Uri('/a.yaml'));
}

async function create(name: string) {
  await apply(definition(name), ['Apply']);
  const { uid } = await eventually('the pod is ready', async () => {
    const live = await cluster.get<Listed & { status: { readyReplicas?: number } }>('sts', name, namespace);
    return live?.status.readyReplicas === 1 && live.metadata;
  });
  const { context } = await worker.client.request(stateRequests.where);
  const set = { kind: 'StatefulSet', context, namespace, name, uid } as const;
  return { set, ...(await planGrow(client, set, { template: 'data', size: '1.5Mi' })) };
}

async function runClipboard(t: TestContext): Promise<void> {
  const cwd = await mkdtemp(join(tmpdir(), 'kubesets-grow-'));
  t.after(() => rm(cwd, { recursive: true }));
  const env = { PATH: dirname(cluster.kubectlPath) };
  await promisify(execFile)('/bin/sh', ['-c', fake.clipboard], { cwd, env, timeout: 60_000 });
}

type Request = Parameters<typeof client.request>[0];

/** Makes `count` requests fail, starting at the first match. If `arrives` is set, the first request still reaches the server. */
function fail(
  t: TestContext,
  matches: (request: Request) => boolean,
  { code, count, arrives }: { code: ErrorCode; count: number; arrives?: true },
): void {
  const send = client.request.bind(client);
  let failed = 0;
  t.mock.method(client, 'request', async (request: Request) => {
    if (failed === count || (failed === 0 && !matches(request))) return send(request);
    if (failed++ === 0 && arrives) await send(request);
    throw new UserError({ code, message: 'Failed.' });
  });
}

const isDelete = ({ method }: Request): boolean => method === 'DELETE';

test('completes a re-creation if the server is lost at the deletion', async (t) => {
  const { set, manifest } = await create('lost');
  fail(t, isDelete, { code: 'unreachable', count: 3, arrives: true });
  await replaceSet(client, set, manifest);
  assert.equal(await read('lost', SIZE), '1536Ki');
});

test('restores the retention policy after a failed re-creation, or reports it as unfinished', async (t) => {
  const { set, manifest } = await create('denied');
  fail(t, isDelete, { code: 'forbidden', count: 1 });
  await assert.rejects(replaceSet(client, set, manifest), { code: 'forbidden', reason: undefined });
  assert.equal(await read('denied', POLICY), 'Delete');
  t.mock.reset();
  fail(t, isDelete, { code: 'unauthorized', count: Infinity, arrives: true });
  await assert.rejects(replaceSet(client, set, manifest), { reason: 'SetUnfinished' });
});

test('Resume keeps the definition after a failure, and requires the name in a protected context', async (t) => {
  const { set, manifest } = await create('resume');
  await kubectl('delete', 'sts/resume', '--cascade=orphan');
  const stored = new Map<string, unknown>();
  const replacements = new Replacements({
    get: stored.get.bind(stored),
    update: stored.set.bind(stored),
  } as never);
  await replacements.add({ set, manifest });
  const offline = commandDeps(worker, () =>
    Promise.reject(new UserError({ code: 'unreachable', message: 'Offline.' })),
  );
  await assert.rejects(commands.replaceSet({ ...offline, replacements }, { set, manifest }));
  assert.equal(replacements.unfinished.length, 1);

  const guarded = new TestWorker({ ...worker.settings, protectedContexts: ['*'] });
  t.after(() => guarded.dispose());
  fake.reset('Resume', 'resume');
  commands.resumeReplacements({ ...commandDeps(guarded), replacements });
  await eventually('the set is re-created', () => replacements.unfinished.length === 0);
  assert.match(fake.texts('input').join(), /Type resume to continue/);
  assert.equal(await read('resume', SIZE), '1536Ki');
});

test('shows the consequences of taking over fields, and stops if they change', async () => {
  await create('scaled');
  await kubectl('scale', 'sts/scaled', '--replicas=2');
  await assert.rejects(apply(definition('scaled'), ['Take Over These Fields', 'Copy as kubectl']));
  assert.match(fake.texts('dialog').join(), /scaled-1 will be deleted, including volume claims and data/);
  assert.match(fake.clipboard, /--force-conflicts/);
  const deps = commandDeps(worker, async (method) => {
    if (method === planRequests.checkChange.method) await kubectl('scale', 'sts/scaled', '--replicas=3');
  });
  await assert.rejects(
    apply(definition('scaled'), ['Take Over These Fields', 'Apply'], deps),
    /changed in the meantime/,
  );
  assert.equal(await read('scaled', '.spec.replicas'), '3');
});

test('re-creates a set for a removed field, but only if the manifest has no other errors', async () => {
  const { set } = await create('removed');
  const text = definition('removed', { podManagementPolicy: undefined });
  await assert.rejects(apply(`${text}\n---\n${definition('bad', { replicas: -1 })}`, ['Re-create']), /bad/);
  await assert.rejects(apply(text, ['Copy as kubectl']), { code: 'cancelled' });
  assert.equal(await read('removed', '.metadata.uid'), set.uid);
  await apply(text, ['Dry Run', 'Re-create']);
  assert.match(fake.texts('dialog').join(), /changes podManagementPolicy, which.*Helm manages/s);
  assert.match(fake.texts('information').join(), /^Re-created removed/);
});

test('explains a changed selector, and a conflict with Scale', async () => {
  const { set } = await create('own');
  const selector = { matchExpressions: [{ key: 'app', operator: 'Exists' }] };
  await assert.rejects(apply(definition('own', { selector }), []), /selector of StatefulSet own/);
  fake.reset('2', 'Scale');
  await scaleSet(commandDeps(worker), { row: { kind: 'statefulset', set } });
  await assert.rejects(apply(definition('own'), []), { code: 'cancelled' });
  assert.match(fake.texts('dialog').join(), /replicas was changed with Scale.*replicas: changed with Scale/s);
});

test('Grow Volumes rejects a smaller size, and explains how to finish after a cancellation', async () => {
  const { set } = await create('half');
  await kubectl('annotate', 'sts/half', 'meta.helm.sh/release-name-');
  const deps = commandDeps(worker, (method) =>
    method === volumeRequests.growClaim.method ? Promise.reject(cancelled()) : Promise.resolve(),
  );
  const grow = async (...answers: string[]) => {
    fake.reset(...answers);
    await commands.growVolumes(deps, { row: { kind: 'statefulset', set } });
  };
  await assert.rejects(grow('1M'), { code: 'cancelled' });
  assert.match(fake.texts('input').join(), /at least 1Mi/);
  await grow('1024Ki');
  await assert.rejects(grow('2Mi', 'Grow'), { code: 'cancelled' });
  assert.match(fake.texts('dialog').join(), /2Mi in your manifest/);
  assert.match(fake.texts('information').join(), /run Grow Volumes again and enter 2Mi/);
});

test('reports what was applied before the connection was lost', async (t) => {
  const objects = ['a', 'b', 'c'].map((name) => ({
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    name,
    namespace,
    text: definition(name, { replicas: 0 }),
  }));
  fail(t, ({ path }) => path.endsWith('/b'), { code: 'unreachable', count: 1 });
  const outcomes = await applyAll(client, objects, {
    dryRun: false,
    force: false,
    defaultNamespace: namespace,
  });
  assert.deepEqual(
    outcomes.map(({ is }) => is),
    ['created', 'failed', 'failed'],
  );
});

test('stops waiting for a claim if its new size is infeasible', async () => {
  const { claims } = await create('full');
  const status = {
    allocatedResources: { storage: '2Mi' },
    allocatedResourceStatuses: { storage: 'ControllerResizeInfeasible' },
  };
  await kubectl('patch', 'pvc/data-full-0', '--subresource=status', '-p', JSON.stringify({ status }));
  await assert.rejects(
    growClaim(client, claims[0] ?? assert.fail(), '2Mi', AbortSignal.timeout(30_000)),
    /can't grow/,
  );
});

test('the kubectl commands of Grow Volumes have the same result', async (t) => {
  const { set } = await create('manual');
  fake.reset('1.5Mi', 'Copy as kubectl');
  await commands.growVolumes(commandDeps(worker), { row: { kind: 'statefulset', set } });
  assert.match(fake.clipboard, /wait pvc.* &&\n.*whenDeleted: Retain/s);
  await using _resizer = fakeResizer(cluster, namespace);
  await runClipboard(t);
  assert.deepEqual([await read('manual', SIZE), await read('manual', POLICY)], ['1536Ki', 'Delete']);
});

test("doesn't offer to re-create a set with values that are invalid in a new set", async () => {
  await create('typo');
  await assert.rejects(apply(definition('typo', { serviceName: 'A_b' }), ['Copy as kubectl']), /A_b/);
  assert.deepEqual(fake.texts('dialog'), []);
});

test("doesn't revert a retention policy that was changed during the confirmation", async () => {
  await create('kept');
  let checks = 0;
  const patch = 'spec: {persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}}';
  const deps = commandDeps(worker, async (method) => {
    // The second check is the last request before the dialog.
    if (method === planRequests.checkChange.method && ++checks === 2)
      await kubectl('patch', 'sts/kept', '-p', patch);
  });
  await assert.rejects(
    apply(definition('kept', { serviceName: 'other' }), ['Re-create'], deps),
    /changed in the meantime/,
  );
  assert.equal(await read('kept', POLICY), 'Retain');
});

test('the kubectl commands of a re-creation work without double quotes, which Windows shells mishandle', async (t) => {
  await create('copied');
  const text = definition('copied', { serviceName: 'no', podManagementPolicy: undefined });
  await assert.rejects(apply(text.replace('1024Ki', '2Mi'), ['Copy as kubectl']), { code: 'cancelled' });
  assert.match(fake.texts('dialog').join(), /copied → no.*Parallel → OrderedReady.*\[data\] 1Mi → 2Mi/s);
  assert.doesNotMatch(fake.clipboard, /"/);
  await runClipboard(t);
  const paths = [SIZE, POLICY, '.spec.serviceName', '.spec.podManagementPolicy'];
  assert.deepEqual(await Promise.all(paths.map((path) => read('copied', path))), [
    '2Mi',
    'Delete',
    'no',
    'OrderedReady',
  ]);
});
