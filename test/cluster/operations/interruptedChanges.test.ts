import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { CancellationTokenSource } from 'vscode-jsonrpc';
import { UserError, type ErrorCode } from '../../../src/base/errors.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { SavedSet } from '../../../src/plans/model/savedSet.ts';
import { expandableClass, fakeResizer } from '../../support/fakeResizer.ts';
import { fake, Uri } from '../../support/fakeVscode.ts';
import { TestWorker } from '../../support/worker.ts';
import { clientOf } from '../support.ts';
import { commandDeps, savedSetsOf, shownCommands } from './commandSupport.ts';
import { planProgress, planRequests } from '../../../src/operations/protocol.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { untilGrown } from '../../../src/plans/steps/growClaim.worker.ts';
import { recreateSet } from '../../../src/plans/steps/recreateSet.worker.ts';
import { applying, performWith, planWith } from './clientSupport.ts';
import { ApiError } from '../../../src/kube/http/serverErrors.ts';
import { untilReady } from '../controllers.ts';

const { applyManifest } = await import('../../../src/operations/apply/applyManifest.ui.ts');
const { scaleSet } = await import('../../../src/operations/scale/scale.ui.ts');
const { offerResume } = await import('../../../src/operations/volumes/resume.ui.ts');
const { growVolumes } = await import('../../../src/operations/volumes/growVolumes.ui.ts');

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
const RETAIN = 'spec: {persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}}';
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
  const { uid } = (await untilReady(cluster, namespace, name)).metadata;
  const { context } = await worker.client.request(stateRequests.where);
  const set = { kind: 'StatefulSet', context, namespace, name, uid } as const;
  const { steps } = await planWith(client, { type: 'grow', set, template: 'data', size: '1.5Mi' });
  const growth = steps.find((step) => step.type === 'growClaim') ?? assert.fail();
  const recreation = steps.find((step) => step.type === 'recreateSet') ?? assert.fail();
  const unfinished = new Map<string, SavedSet>();
  const savedSets = {
    save: (saved: SavedSet) => Promise.resolve(void unfinished.set(saved.set.uid, saved)),
    forget: (saved: SavedSet) => Promise.resolve(void unfinished.delete(saved.set.uid)),
  };
  return {
    set,
    growth,
    saved: recreation.saved,
    unfinished,
    recreate: () => recreateSet(client, recreation, { savedSets }),
  };
}

/** Returns dependencies that run a kubectl command between the confirmation and the run. */
function interfering(...args: string[]): ReturnType<typeof commandDeps> {
  return commandDeps(worker, async (method) => {
    if (method === planRequests.run.method) await kubectl(...args);
  });
}

async function runClipboard(t: TestContext): Promise<void> {
  const cwd = await mkdtemp(join(tmpdir(), 'kubesets-grow-'));
  t.after(() => rm(cwd, { recursive: true }));
  const env = { PATH: dirname(cluster.kubectlPath) };
  await writeFile(join(cwd, 'a.yaml'), fake.files['/a.yaml'] ?? '');
  const script = shownCommands().replace('/a.yaml', 'a.yaml');
  await promisify(execFile)('/bin/sh', ['-c', script], { cwd, env, timeout: 60_000 });
}

type Request = Parameters<typeof client.request>[0];

/**
 * Makes `count` requests fail, starting at the first match. If `arrives` is set, the first request still
 * reaches the server.
 */
function fail(
  t: TestContext,
  matches: (request: Request) => boolean,
  { code, count, arrives, status }: { code: ErrorCode; count: number; arrives?: true; status?: number },
): void {
  const send = client.request.bind(client);
  let failed = 0;
  t.mock.method(client, 'request', async (request: Request) => {
    if (failed === count || (failed === 0 && !matches(request))) return send(request);
    if (failed++ === 0 && arrives) await send(request);
    const data = { code, message: 'Failed.' };
    throw status === undefined
      ? new UserError(data)
      : new ApiError(data, { status, body: undefined, retryAfter: undefined });
  });
}

const isDelete = ({ method }: Request): boolean => method === 'DELETE';

test('completes a re-creation if the server is lost at the deletion', async (t) => {
  const { recreate, unfinished } = await create('lost');
  fail(t, isDelete, { code: 'unreachable', count: 3, arrives: true });
  await recreate();
  assert.deepEqual([await read('lost', SIZE), unfinished.size], ['1536Ki', 0]);
});

test('restores the retention policy after a failed re-creation, or reports it as unfinished', async (t) => {
  const { recreate, unfinished } = await create('denied');
  fail(t, isDelete, { code: 'forbidden', count: 1, status: 403 });
  await assert.rejects(recreate(), { code: 'forbidden', reason: undefined });
  assert.deepEqual([await read('denied', POLICY), unfinished.size], ['Delete', 0]);
  t.mock.reset();
  const other = await create('logged-out');
  fail(t, isDelete, { code: 'unauthorized', count: Infinity, arrives: true });
  await assert.rejects(other.recreate(), { code: 'unauthorized' });
  assert.equal(other.unfinished.size, 1);
});

test('Resume keeps the definition after a failure, and requires the name in a protected context', async (t) => {
  const { saved } = await create('resume');
  await kubectl('patch', 'sts/resume', '-p', RETAIN);
  await kubectl('delete', 'sts/resume', '--cascade=orphan');
  const guarded = new TestWorker({ ...worker.settings, protectedContexts: ['*'] });
  t.after(() => guarded.dispose());
  const savedSets = savedSetsOf(guarded);
  await savedSets.update({ saved, isDone: false });
  fake.reset('Resume…');
  offerResume(
    commandDeps(guarded, () => Promise.reject(new UserError({ code: 'unreachable', message: 'Offline.' }))),
  );
  await eventually('Resume is offered again', () => fake.texts('warning').length === 2);
  assert.equal(savedSets.unfinished.length, 1);

  fake.reset('Resume…', 'Resume', 'resume');
  offerResume(commandDeps(guarded));
  await eventually('the set is re-created', () => savedSets.unfinished.length === 0);
  assert.match(fake.texts('input').join(), /Type resume to continue/);
  assert.equal(await read('resume', SIZE), '1536Ki');
});

test('shows the consequences of undoing a scale-up, and asks again if they change', async () => {
  await create('scaled');
  await kubectl('scale', 'sts/scaled', '--replicas=2');
  await untilReady(cluster, namespace, 'scaled');
  await assert.rejects(apply(definition('scaled'), ["Don't Retain Volumes", 'Show Plan']), {
    code: 'cancelled',
  });
  assert.match(fake.texts('dialog').join(), /data-scaled-1 \(1Mi\) will be deleted/);
  assert.match(shownCommands(), / apply -f /);
  const deps = interfering('scale', 'sts/scaled', '--replicas=3');
  await assert.rejects(
    apply(definition('scaled'), ["Don't Retain Volumes", 'Delete Data', "Don't Retain Volumes"], deps),
    {
      code: 'cancelled',
    },
  );
  assert.match(fake.texts('dialog')[1] ?? '', /replicas 3 → 1/);
  assert.equal(await read('scaled', '.spec.replicas'), '3');
});

test('re-creates a set for a removed field, but only if the manifest has no other errors', async () => {
  const { set } = await create('removed');
  const text = definition('removed', { podManagementPolicy: undefined });
  await assert.rejects(apply(`${text}\n---\n${definition('bad', { replicas: -1 })}`, ['Apply']), /bad/);
  await assert.rejects(apply(text, ['Show Plan']), { code: 'cancelled' });
  assert.equal(await read('removed', '.metadata.uid'), set.uid);
  await apply(text, ['Apply and Re-create']);
  assert.match(fake.texts('dialog').join(), /podManagementPolicy Parallel → OrderedReady.*Helm/s);
  assert.equal(await read('removed', '.spec.podManagementPolicy'), 'OrderedReady');
});

test('explains the changed selector of a DaemonSet', async () => {
  const agent = (spec: object) => {
    const podSpec = { nodeSelector: { pool: 'none' }, containers: [{ name: 'main', image: 'agent:1' }] };
    return JSON.stringify(workload('DaemonSet', 'agent', { namespace, spec, podSpec }));
  };
  await apply(agent({}), ['Apply']);
  await assert.rejects(
    apply(agent({ selector: { matchExpressions: [{ key: 'app', operator: 'Exists' }] } }), []),
    {
      message: /selector of DaemonSet agent can't be changed/,
      remedy: /create a DaemonSet with another name/,
    },
  );
});

test('explains a changed selector, and that a manifest reverts Scale', async () => {
  const { set } = await create('own');
  const selector = { matchExpressions: [{ key: 'app', operator: 'Exists' }] };
  await assert.rejects(apply(definition('own', { selector }), []), /selector of StatefulSet own/);
  fake.reset('2', 'Scale');
  await scaleSet(commandDeps(worker), { row: { type: 'statefulset', set } });
  await untilReady(cluster, namespace, 'own');
  await assert.rejects(apply(definition('own'), ["Don't Retain Volumes"]), { code: 'cancelled' });
  assert.match(fake.texts('dialog').join(), /replicas 2 → 1/);
});

test('Grow Volumes rejects a smaller size, and explains how to finish after a cancellation', async () => {
  const { set } = await create('half');
  await kubectl('annotate', 'sts/half', 'meta.helm.sh/release-name-');
  const deps = commandDeps(worker);
  // No resizer runs, so the first step doesn't end until it is canceled.
  const request = async (type: typeof planRequests.run, params: never): Promise<unknown> => {
    if (type !== planRequests.run) return deps.worker.request(type, params);
    const begun = new Promise<void>((resolve) => worker.client.on(planProgress, () => resolve()));
    const source = new CancellationTokenSource();
    void begun.then(() => source.cancel());
    return worker.client.request(type, params, source.token);
  };
  const grow = async (...answers: string[]) => {
    fake.reset(...answers);
    await growVolumes({ ...deps, worker: { ...deps.worker, request } } as never, {
      row: { type: 'statefulset', set },
    });
  };
  await assert.rejects(grow('1M'), { code: 'cancelled' });
  assert.match(fake.texts('input').join(), /at least 1Mi/);
  await grow('1024Ki');
  await assert.rejects(grow('2Mi', 'Grow and Re-create'), { code: 'cancelled' });
  assert.match(fake.texts('information').join(), /run More Actions > Grow Volumes again and enter 2Mi/);
});

test('stops applying when the connection is lost', async (t) => {
  const objects = ['a', 'b', 'c'].map((name) => ({
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    name,
    namespace,
    text: definition(name, { replicas: 0 }),
  }));
  const isWrite = ({ method, body, query }: Request): boolean =>
    method === 'POST' && String(body).includes('"name":"b"') && !query?.['dryRun'];
  fail(t, isWrite, { code: 'unreachable', count: 1 });
  await assert.rejects(performWith(client, applying(namespace, ...objects)), { code: 'unreachable' });
  const found = await Promise.all(objects.map(({ name }) => cluster.get('sts', name, namespace)));
  assert.deepEqual(found.map(Boolean), [true, false, false]);
});

test('stops waiting for a claim if its new size is infeasible', async () => {
  const { growth } = await create('full');
  const status = {
    allocatedResources: { storage: '2Mi' },
    allocatedResourceStatuses: { storage: 'ControllerResizeInfeasible' },
  };
  await kubectl('patch', 'pvc/data-full-0', '--subresource=status', '-p', JSON.stringify({ status }));
  await assert.rejects(
    untilGrown(
      client,
      { ...growth, size: '2Mi' },
      { signal: AbortSignal.timeout(30_000), report: () => undefined },
    ),
    /can't grow/,
  );
});

test('the kubectl commands of Grow Volumes have the same result', async (t) => {
  const { set } = await create('manual');
  fake.reset('1.5Mi', 'Show Plan');
  await assert.rejects(growVolumes(commandDeps(worker), { row: { type: 'statefulset', set } }), {
    code: 'cancelled',
  });
  assert.match(shownCommands(), /wait persistentvolumeclaim.* &&\n.*whenDeleted.*Retain/s);
  await using _resizer = fakeResizer(cluster, namespace);
  await runClipboard(t);
  assert.deepEqual([await read('manual', SIZE), await read('manual', POLICY)], ['1536Ki', 'Delete']);
});

test("doesn't offer to re-create a set with values that are invalid in a new set", async () => {
  await create('typo');
  await assert.rejects(apply(definition('typo', { serviceName: 'A_b' }), ['Show Plan']), /A_b/);
  assert.deepEqual(fake.texts('dialog'), []);
});

test("doesn't revert a retention policy that was changed during the confirmation", async () => {
  await create('kept');
  const deps = interfering('patch', 'sts/kept', '-p', RETAIN);
  await assert.rejects(apply(definition('kept', { serviceName: 'other' }), ['Apply and Re-create'], deps), {
    code: 'cancelled',
  });
  assert.match(fake.texts('dialog')[1] ?? '', /gets whenDeleted: Delete/);
  assert.equal(await read('kept', POLICY), 'Retain');
});

test('the kubectl commands of a re-creation work without double quotes, which Windows shells mishandle', async (t) => {
  await create('copied');
  const text = definition('copied', { serviceName: 'no', podManagementPolicy: undefined });
  await assert.rejects(apply(text.replace('1024Ki', '2Mi'), ['Show Plan']), { code: 'cancelled' });
  assert.match(fake.texts('dialog').join(), /size 1Mi → 2Mi/);
  assert.doesNotMatch(shownCommands(), /"/);
  await runClipboard(t);
  const paths = [SIZE, POLICY, '.spec.serviceName', '.spec.podManagementPolicy'];
  assert.deepEqual(await Promise.all(paths.map((path) => read('copied', path))), [
    '2Mi',
    'Delete',
    'no',
    'OrderedReady',
  ]);
});
