import assert from 'node:assert/strict';
import { after, suite, test } from 'node:test';
import { sharedCluster } from '../../../../dev/cluster/cluster.ts';
import type { KubectlCommand } from '../../../../src/plans/steps/helpers/kubectl.ts';
import { expandableClass, fakeResizer } from '../../../support/fakeResizer.ts';
import { rounds } from '../../../support/seed.ts';
import { isReady, type Pod } from '../../controllers.ts';
import { clientOf } from '../../support.ts';
import { TestWorker } from '../../../support/worker.ts';
import { planWith } from '../clientSupport.ts';
import { perform } from '../commandSupport.ts';
import { cases, type Case } from './cases.ts';
import { deployers, healths, policies, Twin, type Setup, type State, type Values } from './twin.ts';
import { extrasText } from '../../../../src/plans/dialog/extrasText.ts';
import type { Operation } from '../../../../src/operations/operation.ts';
import type { Plan } from '../../../../src/plans/plan.ts';

// Runs an operation in one namespace and its kubectl commands in another, and then deploys to both again.

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const client = await clientOf(cluster.kubeconfig);
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: ['default'] });
after(async () => {
  worker.dispose();
  client.dispose();
  await cluster.stop();
});

/** Describes a state without what must differ between twins: namespaces, UIDs, times and managers' names. */
function comparable(
  { namespace, set: { kind } }: Twin,
  { set, pods, claims }: State,
  before: State,
): unknown {
  const old = [before.set ?? [], before.pods, before.claims].flat().map(({ metadata }) => metadata.uid);
  const identity = ({ metadata }: Pick<Pod, 'metadata'>) => ({
    name: kind === 'StatefulSet' ? metadata.name : undefined,
    isNew: !old.includes(metadata.uid),
    owners: metadata.ownerReferences?.map(({ name }) => name),
  });
  // Until a pod is ready, the controller tries only once to make the set the owner of its claim. That write
  // can conflict (`CreateStatefulPod`).
  const unready = pods.filter((pod) => !isReady(pod)).map(({ metadata }) => `data-${metadata.name}`);
  const certainOwners = (claim: Pick<Pod, 'metadata'>) =>
    (identity(claim).owners ?? []).filter(
      (owner) => owner !== 'db' || !unready.includes(claim.metadata.name),
    );
  const description = {
    set: set && {
      ...identity(set),
      labels: set.metadata.labels,
      annotations: set.metadata.annotations,
      spec: set.spec,
      ownership: set.metadata.managedFields
        ?.filter(({ subresource }) => subresource !== 'status')
        .map(({ operation, subresource, fieldsV1 }) => [
          operation,
          subresource,
          ...pathsOf(fieldsV1 as object),
        ])
        .sort(),
    },
    pods: pods.map((pod) => ({
      ...identity(pod),
      isReady: isReady(pod),
      annotations: pod.metadata.annotations,
      subdomain: pod.spec?.subdomain,
      containers: pod.spec?.containers?.map(({ image, env }) => ({ image, env })),
    })),
    claims: claims.map((claim) => ({
      ...identity(claim),
      owners: certainOwners(claim),
      spec: { ...claim.spec, volumeName: undefined },
    })),
  };
  return JSON.parse(
    JSON.stringify(description)
      .replaceAll(namespace, 'twin')
      .replaceAll(/(restartedAt":")[^"]+/g, '$1'),
  );
}

function pathsOf(fields: object, parent = ''): readonly string[] {
  const entries = Object.entries(fields) as [string, object][];
  return entries.length === 0
    ? [parent]
    : entries.flatMap(([key, inner]) => pathsOf(inner, `${parent}/${key}`));
}

/** Deploys the next version, and returns the fields whose conflicts have prevented that. */
async function conflictsOf(twin: Twin, values: Values | undefined): Promise<readonly string[]> {
  try {
    await twin.deploy(4, values);
    return [];
  } catch (error) {
    const fields =
      /Apply failed with \d+ conflict/.test(String(error)) && String(error).match(/ \.spec\.[\w.[\]="]+\w/g);
    if (!fields) throw error;
    return [...new Set(fields.map((field) => field.trim()))].sort();
  }
}

function writesOf(commands: readonly KubectlCommand[]): readonly string[] {
  return commands
    .filter((command) => !command.includes('wait') && !command.includes('--dry-run=client'))
    .map((command) =>
      command
        .slice(2)
        .filter((arg) => typeof arg === 'string')
        .join(' '),
    )
    .map((line) => line.replace(/ -.*/, '').replace(/\w+set\/db/, 'set'));
}

/** Returns the pods that the dialog names first. */
function namedPods({ extras }: Plan): readonly string[] {
  return extrasText(extras, true).match(/(?<![\w-])db-\w+/g) ?? [];
}

/** Runs the commands of a plan. Only what the dialog names first may go beyond the plain command. */
async function runCommands(twin: Twin, state: State, example: Case): Promise<void> {
  const plan = await planWith(client, await example.operation(twin, state));
  const deletions = namedPods(plan).map((name) => ['delete', `pod/${name}`, '--wait=false']);
  const commands = example.command
    ? [example.command(twin, state), ...deletions].map((args) => ['-n', twin.namespace, ...args])
    : plan.kubectl;
  const writes = writesOf(commands);
  const plain = writes.length - deletions.length;
  assert.match(writes.slice(0, plain).join(', '), example.writes);
  assert.deepEqual(
    writes.slice(plain).sort(),
    namedPods(plan).map((name) => `delete pod/${name}`),
  );
  assert.equal(/re-creates StatefulSet/.test(extrasText(plan.extras, true)), writes.includes('replace'));
  for (const command of commands) await twin.run(command);
}

/** Returns the pods that an operation deletes, although its plain command doesn't. */
function expectedReplacements({ type }: Operation, { kind, health, policy }: Setup, { pods }: State) {
  if (type === 'restart' && policy === 'OnDelete') return pods.map(({ metadata }) => metadata.name);
  const changesTemplate = ['apply', 'edit', 'restart', 'rollBack'].includes(type);
  const isBlocked = kind === 'StatefulSet' && policy === 'rolling' && health === 'crashing';
  return changesTemplate && isBlocked ? ['db-1'] : [];
}

async function compare(example: Case, setup: Setup): Promise<void> {
  await using ours = await Twin.start(cluster, setup);
  await using theirs = await Twin.start(cluster, setup);
  const both = <T>(action: (twin: Twin) => Promise<T>) => Promise.all([action(ours), action(theirs)]);
  let states = await both((twin) => twin.prepare(example.preparation, example.needsHistory));
  const assertSame = async (stage: string): Promise<void> => {
    const before = states;
    states = await both((twin) => twin.settled());
    assert.deepEqual(
      { [stage]: comparable(ours, states[0], before[0]) },
      { [stage]: comparable(theirs, states[1], before[1]) },
    );
  };

  const [initial] = states;
  const operation = await example.operation(ours, initial);
  {
    const resizer = ({ namespace }: Twin) =>
      operation.type === 'grow' ? fakeResizer(cluster, namespace) : undefined;
    await using _ours = resizer(ours);
    await using _theirs = resizer(theirs);
    const plan = await perform(worker, operation);
    assert.deepEqual(namedPods(plan), expectedReplacements(operation, setup, initial));
    await runCommands(theirs, states[1], example);
  }
  await assertSame('after the operation');
  // The controller of a DaemonSet or a Parallel set replaces unready pods by itself.
  if (
    setup.kind === 'StatefulSet' &&
    setup.policy !== 'Parallel' &&
    setup.health === 'unready' &&
    !['unblock', 'deletePods', 'delete'].includes(operation.type)
  ) {
    const uids = ({ pods }: State) => pods.map(({ metadata }) => metadata.uid);
    assert.deepEqual(uids(states[0]), uids(initial), 'A running pod was deleted');
  }

  const [conflicts, expected] = await both((twin) => conflictsOf(twin, example.nextValues));
  assert.deepEqual(conflicts, expected);
  if (operation.type === 'scale')
    assert.equal(conflicts.includes('.spec.replicas'), setup.deployer.isServerSide);
  await assertSame('after the next deployment');
  if (conflicts.length === 0) return;
  await both((twin) => twin.deploy(4, example.nextValues, '--force-conflicts'));
  await assertSame('after a forced deployment');
}

/** The short form has each type of operation, state of health, policy and way to deploy. */
const SHORT = [
  'Scale up with whenScaled: Delete, healthy rolling StatefulSet, helm server-side',
  'Restart, unready rolling StatefulSet, kubectl server-side',
  'Restart, crashing Parallel StatefulSet, kubectl client-side',
  'Restart with OnDelete, healthy OnDelete StatefulSet, helm client-side',
  'Restart with OnDelete and a corrected template, crashing OnDelete StatefulSet, kubectl client-side',
  'Roll Back, crashing rolling StatefulSet, helm server-side',
  'Roll Back, healthy rolling DaemonSet, helm client-side',
  'Hold Rollout, crashing rolling StatefulSet, kubectl server-side',
  'Continue Rollout, healthy rolling StatefulSet, kubectl client-side',
  'Unblock Rollout, unready rolling StatefulSet, kubectl server-side',
  'Delete Pod, crashing rolling DaemonSet, kubectl server-side',
  'Delete Workload, healthy rolling StatefulSet, kubectl server-side',
  'Apply, crashing rolling StatefulSet, kubectl client-side',
  'Apply, crashing OnDelete StatefulSet, kubectl server-side',
  'Edit, unready rolling StatefulSet, kubectl server-side',
  'Grow Volumes, healthy rolling StatefulSet, kubectl client-side',
  'Apply with re-creation, healthy rolling StatefulSet, helm server-side',
];

function setupsOf({ hasDaemonSet, values, ...example }: Case): readonly Setup[] {
  const kinds = ['StatefulSet', ...(hasDaemonSet ? (['DaemonSet'] as const) : [])] as const;
  return kinds.flatMap((kind) =>
    (example.policies ?? policies)
      .filter((policy) => policy !== 'Parallel' || kind === 'StatefulSet')
      .flatMap((policy) =>
        (example.healths ?? healths).flatMap((health) =>
          deployers.map((deployer) => ({ kind, policy, health, deployer, values })),
        ),
      ),
  );
}

const matrix = Object.entries(cases).flatMap(([name, example]) =>
  setupsOf(example).map((setup) => {
    const { kind, policy, health, deployer } = setup;
    const way = `${deployer.tool} ${deployer.isServerSide ? 'server' : 'client'}-side`;
    return { title: `${name}, ${health} ${policy} ${kind}, ${way}`, run: () => compare(example, setup) };
  }),
);

suite('an operation does the same as kubectl', { concurrency: 5 }, () => {
  const short = SHORT.map((wanted) => matrix.find(({ title }) => title === wanted) ?? assert.fail(wanted));
  const ordered = [...new Set([...short, ...matrix])];
  for (const { title, run } of ordered.slice(0, rounds(short.length, matrix.length))) test(title, run);
});
