import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { exclusiveCluster } from '../../../../dev/cluster/cluster.ts';
import { delays } from '../../../../dev/cluster/kwok.ts';
import { workload } from '../../../../dev/cluster/workload.ts';
import { eventually } from '../../../../dev/lib/waiting.ts';
import { seeded } from '../../../support/random.ts';
import { rounds, seed } from '../../../support/seed.ts';
import { clientOf } from '../../support.ts';
import { planWith } from '../clientSupport.ts';
import { pick, type Random } from '../kubectl/changes.ts';
import { Scenario, type Pod } from '../scenarioSupport.ts';

// Compares Preview Drain with the dry run of `kubectl drain`, for random pods on a node.

const NODE = 'drained-1';
const DRAIN = ['drain', NODE, '--ignore-daemonsets', '--dry-run=server'];
const cluster = await exclusiveCluster();
await cluster.addNode(NODE);
const here = await Scenario.start(cluster, 'drain');
const { namespace } = here;
const client = await clientOf(cluster.kubeconfig);
after(async () => {
  client.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.removeNode(NODE);
  await cluster.stop();
});

const containers = [{ name: 'main', image: 'app:1' }];
const volumes = [{ name: 'tmp', emptyDir: {} }];
const podSpec = { containers, volumes, nodeSelector: { 'kubernetes.io/hostname': NODE } };
await cluster.create(namespace, workload('DaemonSet', 'agent', { namespace, podSpec }));
await here.runs('agent', ['app:1']);

/** The garbage collector ignores owners of an unknown kind, and deletes the orphan. */
const owner = { apiVersion: 'drain.kubesets.test/v1', kind: 'Pool', name: 'other', uid: 'other' };
const origins = {
  bare: {},
  owned: { ownerReferences: [owner] },
  controlled: { ownerReferences: [{ ...owner, controller: true }] },
  custom: { ownerReferences: [{ ...owner, kind: 'DaemonSet', controller: true }] },
  orphan: { ownerReferences: [{ ...owner, apiVersion: 'apps/v1', kind: 'DaemonSet', controller: true }] },
  mirror: { annotations: { 'kubernetes.io/config.mirror': 'hash' } },
};

function randomPod(random: Random, at: number) {
  const [origin, fields] = pick(
    random,
    Object.entries<{ annotations?: object; [key: string]: unknown }>(origins),
  );
  const states = ['Running', 'Running', 'Terminating', 'Succeeded', 'Failed'];
  const state = origin === 'orphan' ? 'Terminating' : pick(random, states);
  const hasEmptyDir = random() < 0.5;
  const name = `${origin}-${state.toLowerCase()}-${hasEmptyDir ? 'tmp' : 'none'}-${at}`;
  const annotations = { ...fields.annotations, [delays.terminate]: '1h' };
  const metadata = { ...fields, name, annotations, labels: { app: 'random' } };
  const spec = { nodeName: NODE, containers, volumes: hasEmptyDir ? volumes : [] };
  return { name, state, manifest: { apiVersion: 'v1', kind: 'Pod', metadata, spec } };
}

async function start({ name, state, manifest }: ReturnType<typeof randomPod>): Promise<void> {
  await cluster.create(namespace, manifest);
  if (state === 'Terminating') return cluster.delete('pod', name, namespace);
  await eventually(
    `${name} runs`,
    async () => (await here.get<Pod>('pod', name))?.status?.phase === 'Running',
  );
  await cluster.patch('pod', `${name}/status`, namespace, { status: { phase: state } });
}

function podsIn(output: string): readonly string[] {
  return [...new Set(output.match(new RegExp(`(?<=${namespace}/)[\\w-]+`, 'g')))].sort();
}

/** kubectl names only the first option that a pod needs, so this passes the other one. */
async function refusedWith(option: string): Promise<readonly string[]> {
  const { code, stderr } = await cluster.kubectl([...DRAIN, option]);
  return code === 0 ? [] : podsIn(stderr);
}

for (let i = 0; i < rounds(6, 60); i++) {
  test(`Preview Drain names the pods that kubectl refuses: node ${i} of seed ${seed}`, async (t) => {
    const random = seeded(seed + i);
    t.after(() => cluster.must(['-n', namespace, 'delete', 'pods', '-l', 'app=random', '--force']));
    await Promise.all(
      Array.from({ length: pick(random, [2, 5, 8]) }, (_, at) => start(randomPod(random, at))),
    );
    const { risks, steps, kubectl } = await planWith(client, {
      type: 'drain',
      node: NODE,
      onlyPreviews: true,
    });
    const [command = []] = kubectl as readonly (readonly string[])[];
    for (const [code, option, other] of [
      ['drain-force', '--force', '--delete-emptydir-data'],
      ['drain-empty-dir', '--delete-emptydir-data', '--force'],
    ] as const) {
      const refused = await refusedWith(other);
      const { message = '', objects = [] } = risks.find((risk) => risk.code === code) ?? {};
      assert.deepEqual(objects.map(({ name }) => name).sort(), refused, option);
      for (const name of refused) assert.ok(message.includes(name), message);
      assert.equal(command.includes(option), refused.length > 0, command.join(' '));
    }
    const evicted = podsIn(await cluster.must(steps.length > 0 ? command : DRAIN));
    assert.deepEqual(steps.map(({ object }) => object.name).sort(), evicted);
  });
}
