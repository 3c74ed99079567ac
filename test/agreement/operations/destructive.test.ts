import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { CancellationTokenSource, type CancellationToken } from 'vscode-jsonrpc';
import type { CommandFunction } from '../../../src/host/command.ts';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { fake, Uri } from '../../support/fakeVscode.ts';
import { eventually } from '../../support/worker.ts';
import { labelOf, RecordedWorker, written } from './deleteSupport.ts';
import { buildWorld, worldArbitrary, type Existing, type World, type WorldPlan } from './deleteWorlds.ts';
import { fc } from '../../support/fastCheck.ts';
import { rounds, seed } from '../../support/seed.ts';
import type { SetRef } from '../../../src/state/objects/refs.ts';
import {
  type DeleteRequest,
  deleteRequests,
  deleteProgress,
} from '../../../src/operations/delete/protocol.ts';
import { podRequests } from '../../../src/operations/pods/protocol.ts';

const { deleteManifest } = await import('../../../src/operations/delete/deleteManifest.ui.ts');
const { deletePod } = await import('../../../src/operations/pods/deletePod.ui.ts');
const { deleteRows } = await import('../../../src/operations/delete/deleteRows.ui.ts');
const { scaleSet } = await import('../../../src/operations/scale/scale.ui.ts');

// Runs every command that deletes something, on random clusters with random manifests. The API server must receive exactly the
// requests that the confirmation listed, and all other objects must still exist afterwards.

const cluster = await sharedCluster();
after(() => cluster.stop());

/** The expected results of a command, according to its confirmation. */
interface Outcome {
  /** The expected requests, such as `DELETE StatefulSet shop/db`. The command must send all of them unless it is interrupted. */
  readonly requests: readonly string[];
  /** Requests that may be missing, because the controller may have deleted the object first. */
  readonly allowed: readonly string[];
  readonly interrupted: boolean;
  /** Returns whether the confirmation listed the deletion of this object. */
  readonly isListed: (object: Existing) => boolean;
}

/** Asserts that a command sent exactly the confirmed requests, and that all other objects still exist. */
async function check(
  { proxy }: RecordedWorker,
  before: readonly Existing[],
  later: () => Promise<readonly Existing[]>,
  outcome: Outcome,
): Promise<void> {
  const sent = proxy.changes.splice(0).filter(({ method }) => method !== 'POST');
  const labels = sent.map(({ method, path }) => `${method} ${labelOf(path)}`);
  const { requests: expected, allowed, interrupted, isListed } = outcome;
  const surprising = labels.filter((label) => !expected.includes(label) && !allowed.includes(label));
  assert.deepEqual(surprising, [], 'not confirmed');
  if (!interrupted)
    assert.deepEqual(
      expected.filter((label) => !labels.includes(label)),
      [],
      'confirmed, but not sent',
    );
  assert.equal(new Set(labels).size, labels.length, 'sent twice');
  for (const { method, path, body } of sent) {
    const uid = method === 'DELETE' ? body.preconditions?.uid : body.metadata?.uid;
    assert.ok(uid, `${method} ${path} could hit a successor`);
  }
  if (!interrupted) {
    const listed = new Set(before.filter(isListed).map(({ uid }) => uid));
    // The garbage collector deletes the claims of ephemeral volumes a moment later.
    await eventually(
      'everything listed is deleted',
      async () => !(await later()).some(({ uid }) => listed.has(uid)),
    );
  }
  const now = new Map((await later()).map((object) => [object.uid, object]));
  for (const object of before.filter((one) => !isListed(one))) {
    const found = now.get(object.uid);
    assert.ok(found && !found.deleting, `${object.label} was to be kept`);
    for (const owner of found.owners)
      assert.ok(now.has(owner), `${object.label} will be deleted with its owner`);
  }
}

function readDialog(
  text: string,
  claims: 'keep' | 'delete',
  before: readonly Existing[],
): Omit<Outcome, 'interrupted'> {
  const [, ...all] = text.split('\n').filter(Boolean);
  const texts = all.filter((line) =>
    /^(To keep|Ephemeral|Skipped objects|Server|"Delete, Keep Pods") /.test(line),
  );
  const lists = all.filter((line) => !texts.includes(line));
  const heading = lists.findIndex((line) => line.endsWith('also deletes:'));
  const lines = lists
    .slice(0, claims === 'keep' && heading >= 0 ? heading : undefined)
    .filter((line) => !line.endsWith('also deletes:'))
    .map((line) => line.replace(/^\d+\. /, ''));
  const listed = new Set<string>();
  const namespaces = new Set<string>();
  const groups = new Set<string>();
  const sent: string[] = [];
  for (const line of lines) {
    const grouped = /^PersistentVolumeClaims in (\S+): (.*)$/.exec(line);
    if (grouped) {
      for (const name of grouped[2]?.split(', ') ?? [])
        listed.add(`PersistentVolumeClaim ${grouped[1]}/${name}`);
      continue;
    }
    const [, label = '', kind, name = '', more] = /^((\S+) (\S+))( and .*)?$/.exec(line) ?? [];
    assert.ok(label, line);
    listed.add(label);
    sent.push(`DELETE ${label}`);
    if (kind === 'Namespace') namespaces.add(name);
    if (kind === 'CustomResourceDefinition' && more) groups.add(name.replace('gadgets.', ''));
  }
  const ephemeral = texts.flatMap(
    (text) => /^Ephemeral volumes .*: (.*)$/.exec(text)?.[1]?.split(', ') ?? [],
  );
  // The claims of a deleted namespace don't need separate requests.
  for (const label of listed) {
    const namespace = /^PersistentVolumeClaim (\S+)\//.exec(label)?.[1] ?? '';
    if (!sent.includes(`DELETE ${label}`) && !namespaces.has(namespace)) sent.push(`DELETE ${label}`);
  }
  const detached = texts.flatMap((text) =>
    claims === 'keep' ? (/Retain on (.*)\.$/.exec(text)?.[1] ?? []) : [],
  );
  const owners = new Set(before.filter(({ label }) => detached.includes(label)).map(({ uid }) => uid));
  return {
    requests: [...sent, ...detached.map((label) => `PATCH ${label}`)],
    allowed: before
      .filter((one) => one.owners.some((uid) => owners.has(uid)))
      .map(({ label }) => `PATCH ${label}`),
    isListed: ({ label, namespace, group, name }) =>
      listed.has(label) ||
      namespaces.has(namespace ?? '') ||
      groups.has(group) ||
      (label.startsWith('PersistentVolumeClaim') && ephemeral.includes(`${namespace}/${name}`)),
  };
}

interface Person {
  readonly button: string;
  /** A change in the cluster while the dialog is open. */
  readonly meanwhile?: () => Promise<void>;
  readonly token?: CancellationToken;
}

/** Runs a command of the extension with the real worker and a fake editor. */
async function runCommand(
  { worker: { client } }: RecordedWorker,
  command: CommandFunction,
  args: readonly unknown[],
  { button, meanwhile, token }: Person,
): Promise<void> {
  const worker = {
    on: client.on.bind(client),
    request: async (type: typeof deleteRequests.delete, params: DeleteRequest): Promise<void> => {
      if (([deleteRequests.delete, podRequests.deletePod] as readonly unknown[]).includes(type))
        await meanwhile?.();
      return client.request(type, params, token);
    },
  };
  fake.reset(button);
  await command(
    { worker, settings: { cluster: { protectedContexts: [], kubeconfig: [] } } } as never,
    ...args,
  );
}

async function checkDeleteManifest(product: RecordedWorker, world: World, plan: WorldPlan): Promise<void> {
  let before = await world.snapshot();
  fake.files = { '/all.yaml': world.manifest.map((object) => JSON.stringify(object)).join('\n---\n') };
  const args = [new Uri('/all.yaml')];
  const buttons = (await product.plan(world.manifest.map(written))).dialog?.buttons;
  const { label, claims } = buttons?.[plan.button % buttons.length] ?? {};
  if (!label || !claims) {
    await assert.rejects(runCommand(product, deleteManifest, args, { button: '' }), { code: 'not-found' });
    const left = world.manifest.filter(({ kind, metadata: { name, namespace } }) =>
      before.some((one) => one.kind === kind && one.name === name && one.namespace === namespace),
    );
    assert.deepEqual(left, [], 'nothing was offered');
    return;
  }
  let outcome: Omit<Outcome, 'interrupted'> | undefined;
  let victim: Existing | undefined;
  const source = new CancellationTokenSource();
  const subscription = product.worker.client.on(deleteProgress, ({ done }) => {
    if (plan.event === 'cancelled' && done > 0) source.cancel();
  });
  const meanwhile = async (): Promise<void> => {
    const read = readDialog(fake.texts('dialog')[0] ?? '', claims, before);
    outcome = read;
    victim =
      plan.event === 'replaced'
        ? before.find((one) => one.kind === 'ConfigMap' && read.requests.includes(`DELETE ${one.label}`))
        : undefined;
    if (!victim) return;
    await cluster.must(['-n', victim.namespace ?? '', 'delete', 'configmap', victim.name]);
    await cluster.must(['-n', victim.namespace ?? '', 'create', 'configmap', victim.name]);
    before = await world.snapshot();
  };
  const person = { button: label, meanwhile, token: source.token };
  const failure = await runCommand(product, deleteManifest, args, person).then(
    () => undefined,
    (error: unknown) => (error as { readonly code?: string }).code ?? String(error),
  );
  subscription.dispose();
  assert.ok(outcome, failure);
  const { isListed } = outcome;
  if (claims === 'keep') {
    const lost = before.filter((one) => one.kind.startsWith('PersistentVolume') && isListed(one));
    assert.deepEqual(
      lost.filter(({ name }) => !name.endsWith('-scratch')),
      [],
      'Keep Claims keeps all data',
    );
  }
  if (victim) {
    const last = product.proxy.changes.at(-1);
    assert.deepEqual([failure, labelOf(last?.path ?? ''), last?.status], ['conflict', victim.label, 409]);
  } else if (failure !== undefined) assert.deepEqual([failure, plan.event], ['cancelled', 'cancelled']);
  await check(product, before, world.snapshot, {
    ...outcome,
    interrupted: failure !== undefined,
    isListed: (object) => isListed(object) && object.label !== victim?.label,
  });
}

test('destructive commands do exactly what was confirmed', async (t) => {
  await using product = await RecordedWorker.start(cluster, 'default');
  for (const [round, plan] of fc.sample(worldArbitrary, { seed, numRuns: rounds(5, 10) }).entries()) {
    await t.test(`round ${round}`, async () => {
      await using main = await testNamespace(cluster, 'main');
      await using other = await testNamespace(cluster, 'other');
      const world = await buildWorld(cluster, plan, { main: main.name, other: other.name });
      try {
        product.worker.settings = { ...product.worker.settings, namespaces: [main.name] };
        await product.worker.client.configure();
        await checkDeletePod(product, world, plan);
        await checkScale(product, world, plan);
        await checkDeleteSet(product, world, plan);
        await checkDeleteManifest(product, world, plan);
      } finally {
        await world.remove();
      }
    });
  }
});

async function checkDeletePod(product: RecordedWorker, world: World, plan: WorldPlan): Promise<void> {
  const set = plan.sets.find(({ replicas, member }) => replicas > 0 && member === 'main');
  if (!set) return;
  const [namespace] = product.worker.settings.namespaces ?? [];
  assert.ok(namespace);
  const name = `${set.name}-0`;
  const uid = async (): Promise<string | undefined> =>
    (await cluster.get<{ metadata: { uid: string } }>('pod', name, namespace))?.metadata.uid;
  const pod = { context: 'recorded', namespace, name, uid: (await uid()) ?? '' };
  const before = await world.snapshot();
  // Deleting a pod also deletes its ephemeral volumes.
  const isListed = ({ label }: Existing): boolean =>
    label === `PersistentVolumeClaim ${namespace}/${name}-scratch`;
  const row = {
    kind: 'ordinal',
    set: { kind: 'StatefulSet', name: set.name },
    name,
    state: 'ready',
    reasons: [],
    pod: { ref: pod },
  };
  const run = (): Promise<void> => runCommand(product, deletePod, [{ row }], { button: 'Delete' });
  await run();
  const [dialog = ''] = fake.texts('dialog');
  const [, named] = /^Delete pod (\S+)\?/.exec(dialog) ?? [];
  const [, where] = /namespace (\S+)$/.exec(dialog) ?? [];
  const outcome = { requests: [`DELETE Pod ${where}/${named}`], allowed: [], interrupted: false, isListed };
  await eventually('the successor is ready', async () => {
    const now = await uid();
    const live = await cluster.get<{ status: { readyReplicas?: number } }>(
      'statefulset',
      set.name,
      namespace,
    );
    return now !== undefined && now !== pod.uid && live?.status.readyReplicas === set.replicas;
  });
  await check(product, before, world.snapshot, outcome);
  // Repeating the command must not delete the replacement.
  await assert.rejects(run(), { code: 'conflict' });
  await check(product, await world.snapshot(), world.snapshot, { ...outcome, isListed: () => false });
}

/** Returns a reference to a set in the selected namespace. */
async function shownSet(product: RecordedWorker, plan: WorldPlan): Promise<SetRef | undefined> {
  const [namespace = ''] = product.worker.settings.namespaces ?? [];
  const name = plan.sets.find(({ member }) => member === 'main')?.name;
  if (name === undefined) return undefined;
  const live = await cluster.get<{ metadata: { uid: string } }>('statefulset', name, namespace);
  return { kind: 'StatefulSet', context: 'recorded', namespace, name, uid: live?.metadata.uid ?? '' };
}

async function checkDeleteSet(product: RecordedWorker, world: World, plan: WorldPlan): Promise<void> {
  const set = await shownSet(product, plan);
  if (!set) return;
  const before = await world.snapshot();
  const object = { ...set, apiVersion: 'apps/v1', text: '' };
  const buttons = (await product.plan([object])).dialog?.buttons ?? [];
  const { label, claims } = buttons[plan.button % buttons.length] ?? assert.fail('nothing to delete');
  let outcome: Omit<Outcome, 'interrupted'> | undefined;
  const meanwhile = (): Promise<void> => {
    outcome = readDialog(fake.texts('dialog')[0] ?? '', claims, before);
    return Promise.resolve();
  };
  await runCommand(product, deleteRows, [{ row: { kind: 'statefulset', set } }], {
    button: label,
    meanwhile,
  });
  const found = outcome ?? assert.fail('no dialog');
  assert.ok(found.requests.includes(`DELETE StatefulSet ${set.namespace}/${set.name}`));
  await check(product, before, world.snapshot, { ...found, interrupted: false });
}

async function checkScale(product: RecordedWorker, world: World, plan: WorldPlan): Promise<void> {
  const set = await shownSet(product, plan);
  const replicas = plan.sets.find(({ member }) => member === 'main')?.replicas ?? 0;
  if (!set || replicas === 0) return;
  const pods = async (): Promise<readonly string[]> => {
    const all = await cluster.list('pods', set.namespace);
    return all.flatMap(({ metadata }) => (metadata.labels?.['app'] === set.name ? [metadata.name] : []));
  };
  const before = await pods();
  const objects = await world.snapshot();
  fake.reset('0', 'Scale');
  const { client } = product.worker;
  const settings = { cluster: { protectedContexts: [], kubeconfig: [] } };
  await scaleSet({ worker: client, settings } as never, { row: { kind: 'statefulset', set } });
  const [, listed = ''] = /^These pods will be deleted: (.*)\.$/m.exec(fake.texts('dialog')[0] ?? '') ?? [];
  assert.deepEqual(listed.split(', ').sort(), before);
  const sent = product.proxy.changes.splice(0).filter(({ method }) => method !== 'POST');
  assert.deepEqual(
    sent.map(({ method, path, body }) => [method, path, body.metadata?.uid]),
    [['PATCH', `/apis/apps/v1/namespaces/${set.namespace}/statefulsets/${set.name}/scale`, set.uid]],
  );
  await eventually('the listed pods are deleted', async () => (await pods()).length === 0);
  // Scaling must not delete the claims, because the dialog didn't mention them. Ephemeral volumes always go with their pods.
  const ephemeral = before.map((pod) => `PersistentVolumeClaim ${set.namespace}/${pod}-scratch`);
  await check(product, objects, world.snapshot, {
    requests: [],
    allowed: [],
    interrupted: false,
    isListed: ({ label }) => ephemeral.includes(label),
  });
}
