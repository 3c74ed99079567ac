import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import { unreadyLabel } from '../../../dev/cluster/kwok.ts';
import { expandableClass, fakeResizer } from '../../support/fakeResizer.ts';
import { fake, Uri } from '../../support/fakeVscode.ts';
import type { Change } from '../../support/recordingProxy.ts';
import { eventually } from '../../support/worker.ts';
import { commandDeps, type OperationCommand } from './commandSupport.ts';
import { labelOf, RecordedWorker } from './deleteSupport.ts';
import { fc } from '../../support/fastCheck.ts';
import { rounds, seed } from '../../support/seed.ts';
import type { SetRef } from '../../../src/state/objects/refs.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { rolloutRequests } from '../../../src/operations/rollout/protocol.ts';

const { applyManifest } = await import('../../../src/operations/apply/applyManifest.ui.ts');
const { continueRollout } = await import('../../../src/operations/rollout/holdRollout.ui.ts');
const { deleteRows } = await import('../../../src/operations/delete/deleteRows.ui.ts');
const { failoverDrill } = await import('../../../src/operations/pods/failoverDrill.ui.ts');
const { forceDeletePod } = await import('../../../src/operations/pods/forceDeletePod.ui.ts');
const { growVolumes } = await import('../../../src/operations/volumes/growVolumes.ui.ts');
const { restartSet } = await import('../../../src/operations/rollout/restart.ui.ts');
const { rollBack } = await import('../../../src/operations/rollout/revisions.ui.ts');
const { unblockRollout } = await import('../../../src/operations/rollout/unblockRollout.ui.ts');

// Tests the commands that replace pods, using random StatefulSets. Each command must replace exactly the pods listed in its dialog, and
// change nothing else. destructive.test.ts does the same for commands that delete objects.

const cluster = await sharedCluster();
after(() => cluster.stop());

const shapeArbitrary = fc.record({
  replicas: fc.integer({ min: 2, max: 3 }),
  start: fc.constantFrom(0, 4),
  partition: fc.nat(1),
});

type Shape = typeof shapeArbitrary extends fc.Arbitrary<infer T> ? T : never;

interface Operation {
  readonly command: OperationCommand;
  readonly answers: readonly string[];
  readonly onDelete?: true;
  /** The spec fields to set in the manifest that the command applies. */
  readonly applies?: object;
  /** The templates to apply before the command, in this order. Pods with a broken template never become ready. */
  readonly before?: readonly ('new' | 'broken' | 'old')[];
  /** The expected requests, in addition to deletions of the listed pods. */
  readonly sends?: readonly string[];
}

const operations: Readonly<Record<string, Operation>> = {
  restart: { command: restartSet, answers: ['Dry Run', 'Restart'], sends: ['PATCH StatefulSet'] },
  'restart-each': { command: restartSet, answers: ['Dry Run', 'Restart'], onDelete: true },
  'roll-back': {
    command: rollBack,
    answers: ['Revision 1', 'Dry Run', 'Roll Back'],
    before: ['new'],
    sends: ['PATCH StatefulSet'],
  },
  unblock: { command: unblockRollout, answers: ['Dry Run', 'Delete'], before: ['broken', 'old'] },
  drill: { command: failoverDrill, answers: ['Each pod in turn', 'Dry Run', 'Run Drill'] },
  force: { command: forceDeletePod, answers: ['Force Delete…', 'Dry Run', 'Force Delete'] },
  grow: { command: growVolumes, answers: ['2Mi', 'Dry Run', 'Grow'], sends: ['DELETE StatefulSet'] },
  continue: {
    command: continueRollout,
    answers: ['All pods', 'Dry Run', 'Continue'],
    before: ['new'],
    sends: ['PATCH StatefulSet'],
  },
  'apply-fewer': {
    command: applyManifest,
    answers: ['Take Over These Fields', 'Apply'],
    applies: { replicas: 1 },
    sends: ['PATCH StatefulSet'],
  },
  'apply-immutable': {
    command: applyManifest,
    answers: ['Dry Run', 'Re-create'],
    applies: { podManagementPolicy: 'Parallel' },
    sends: ['DELETE StatefulSet'],
  },
  orphan: {
    command: deleteRows,
    answers: ['Dry Run', 'Delete, Keep Pods', 'Delete, Keep Pods'],
    sends: ['DELETE StatefulSet'],
  },
};

function manifest(
  name: string,
  namespace: string,
  { replicas, start, partition }: Shape,
  template: 'new' | 'broken' | 'old',
): object {
  const { onDelete, before = [] } = operations[name] ?? {};
  const rollingUpdate = {
    partition: before.includes('broken') ? 0 : name === 'continue' ? replicas : partition,
  };
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name, namespace },
    spec: {
      replicas,
      serviceName: name,
      ordinals: { start },
      updateStrategy: onDelete ? { type: 'OnDelete' } : { type: 'RollingUpdate', rollingUpdate },
      selector: { matchLabels: { app: name } },
      template: {
        metadata: { labels: { app: name, ...(template === 'broken' ? { [unreadyLabel]: 'true' } : {}) } },
        spec: { terminationGracePeriodSeconds: 0, containers: [{ name: 'main', image: `db:${template}` }] },
      },
      volumeClaimTemplates: [
        {
          metadata: { name: 'data' },
          spec: {
            accessModes: ['ReadWriteOnce'],
            storageClassName: 'expandable',
            resources: { requests: { storage: '1Mi' } },
          },
        },
      ],
    },
  };
}

/** Returns the names of the pods that the dialog lists as deleted or re-created. `all` contains every pod in the set. */
function listedPods(dialog: string, all: readonly string[]): readonly string[] {
  const count = /(\d+) pods(?: will be deleted)? one at a time/.exec(dialog)?.[1];
  if (count !== undefined) {
    assert.equal(Number(count), all.length);
    return all;
  }
  const removed = /replicas \d+ → \d+: (.*) will be deleted/.exec(dialog)?.[1];
  if (removed !== undefined) return removed.split(', ');
  const [, from, to] = /^(?:The|Outdated) pods from (\S+) to (\S+) will be re-created/m.exec(dialog) ?? [];
  if (from !== undefined && to !== undefined) return all.slice(all.indexOf(to), all.indexOf(from) + 1);
  const [, one] = /^Force delete pod (\S+)\?/.exec(dialog) ?? /^(\S+) will be re-created/m.exec(dialog) ?? [];
  if (one !== undefined) return [one];
  return [...dialog.matchAll(/^(\S+-\d+): /gm)].map(([, name = '']) => name);
}

function fileFor({ kind, name, namespace }: SetRef, spec: object): Uri {
  fake.files = {
    '/set.yaml': JSON.stringify({ apiVersion: 'apps/v1', kind, metadata: { name, namespace }, spec }),
  };
  return new Uri('/set.yaml');
}

function assertPinned(sent: readonly Change[]): void {
  for (const { method, path, body } of sent)
    assert.ok(body.preconditions?.uid ?? body.metadata?.uid, `${method} ${path} could hit a successor`);
}

test('commands replace exactly the pods that were confirmed', async (t) => {
  await using product = await RecordedWorker.start(cluster, 'default');
  await cluster.apply(expandableClass);
  for (const [round, shape] of fc.sample(shapeArbitrary, { seed, numRuns: rounds(1, 3) }).entries())
    await t.test(`round ${round}: ${JSON.stringify(shape)}`, () => check(product, shape));
});

async function check({ worker, proxy }: RecordedWorker, shape: Shape): Promise<void> {
  await using namespace = await testNamespace(cluster, 'replace');
  const { client } = worker;
  worker.settings = { ...worker.settings, namespaces: [namespace.name] };
  await client.configure();
  await client.request(stateRequests.show, { view: 'sets', visible: true });
  const uids = async (kind: string): Promise<ReadonlyMap<string, string>> => {
    const all = await cluster.list(kind, namespace.name);
    return new Map(all.map(({ metadata }) => [metadata.name, metadata.uid]));
  };
  const names = Object.keys(operations);
  const apply = async (step: number): Promise<void> => {
    const due = names.flatMap((name) => {
      const template = ['old' as const, ...(operations[name]?.before ?? [])][step];
      return template ? [manifest(name, namespace.name, shape, template)] : [];
    });
    if (due.length > 0) await cluster.apply(...due);
  };
  const states = async (name: string): Promise<string> => {
    const wanted = { kind: 'StatefulSet', namespace: namespace.name, name } as const;
    const { members } = await client.request(stateRequests.members, wanted);
    return members.map((member) => `${member.state}${member.pod?.updated ? '' : ' outdated'}`).join();
  };
  const isReady = async (name: string): Promise<boolean> =>
    (await states(name)).split(',').every((state) => state.startsWith('ready'));
  await apply(0);
  await eventually(
    'the sets are listed',
    async () => (await client.request(stateRequests.sets)).length === names.length,
  );
  for (const name of names) await eventually(`${name} is ready`, () => isReady(name), 60_000);
  await apply(1);
  await eventually('a pod has the broken template', async () =>
    (await cluster.list('pods', namespace.name)).some(({ metadata }) => metadata.labels?.[unreadyLabel]),
  );
  await eventually('the others are updated', async () => {
    const updated = (await states('roll-back')).split(',').filter((state) => state === 'ready');
    return updated.length === shape.replicas - shape.partition;
  });
  await apply(2);

  const expected = new Map<string, readonly string[]>();
  const [before, claims] = [await uids('pods'), await uids('pvc')];
  for (const [name, { command, answers, applies, sends = [] }] of Object.entries(operations)) {
    const sets = await uids('statefulsets');
    const set: SetRef = {
      ...{ kind: 'StatefulSet', context: 'recorded', namespace: namespace.name },
      ...{ name, uid: sets.get(name) ?? assert.fail(name) },
    };
    if (name === 'unblock')
      await eventually('the rollout is blocked', () =>
        client.request(rolloutRequests.blockedRollout, { set }).then((blocked) => blocked?.by === 'outdated'),
      );
    const all = Array.from({ length: shape.replicas }, (_, i) => `${name}-${shape.start + i}`);
    const [first = ''] = all;
    const ref = { context: 'recorded', namespace: namespace.name, name: first, uid: before.get(first) };
    const row =
      name === 'force'
        ? { kind: 'ordinal', set, name: first, state: 'ready', pod: { ref } }
        : { kind: 'statefulset', set };
    proxy.changes.splice(0);
    fake.reset(...answers);
    const resizer = name === 'grow' ? fakeResizer(cluster, namespace.name) : undefined;
    await command(commandDeps(worker), applies ? fileFor(set, applies) : { row });
    await resizer?.[Symbol.asyncDispose]();
    const dialog = fake.texts('dialog').at(-1) ?? '';
    const listed = sends.includes('DELETE StatefulSet') ? [] : listedPods(dialog, all);
    expected.set(name, listed);
    const grown = /These claims will grow: (.*)\./.exec(dialog)?.[1]?.split(', ') ?? [];
    const at = (kind: string): string => `${kind} ${namespace.name}/`;
    const requested = [
      ...sends.map((what) => `${what} ${namespace.name}/${name}`),
      ...(sends.length > 0 ? [] : listed.map((pod) => `DELETE ${at('Pod')}${pod}`)),
      ...grown.map((claim) => `PATCH ${at('PersistentVolumeClaim')}${claim}`),
    ];
    const sent = proxy.changes.splice(0).filter(({ method }) => method !== 'POST');
    // Apply Manifest always does a dry run, and addresses objects by name.
    if (name !== 'apply-fewer') {
      assert.match(dialog, /^.*\nDry run: the API server accepts (this change|"Delete, Keep Pods")\./, name);
      assertPinned(sent);
    }
    // Ignore the requests that copy the field managers of the old StatefulSet to the new one.
    const labels = sent.map(({ method, path }) => `${method} ${labelOf(path)}`);
    const own = labels.filter(
      (label) => !['grow', 'apply-immutable'].includes(name) || !label.startsWith('PATCH StatefulSet'),
    );
    assert.deepEqual(own.toSorted(), requested.toSorted(), dialog);
  }
  const replaced = async (): Promise<string> => {
    const now = await uids('pods');
    return [...before]
      .flatMap(([name, uid]) => (now.get(name) === uid ? [] : [name]))
      .toSorted()
      .join();
  };
  const wanted = [...expected.values()].flat().toSorted().join();
  await eventually(`replaced: ${wanted}`, async () => (await replaced()) === wanted, 60_000);
  for (const name of names.filter((one) => one !== 'orphan' && one !== 'apply-fewer'))
    await eventually(`${name} is ready again`, () => isReady(name), 60_000);
  assert.equal(await replaced(), wanted, 'no others');
  assert.deepEqual(await uids('pvc'), claims);
}
