import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, suite, test } from 'node:test';
import { sharedCluster, testNamespace } from '../../../../dev/cluster/cluster.ts';
import { UserError } from '../../../../src/base/errors.ts';
import { parse } from '../../../../src/manifests/yaml/parse.ts';
import { toYaml } from '../../../../src/manifests/yaml/scalars.ts';
import { findRefusal } from '../../../../src/plans/planFacts.ts';
import { difference, merged, SERVER_METADATA } from '../../../../src/plans/model/mergePatch.ts';
import type { RawObject } from '../../../../src/kube/api/types.ts';
import { helm } from '../../../support/helm.ts';
import { seeded } from '../../../support/random.ts';
import { rounds, seed } from '../../../support/seed.ts';
import { untilObserved } from '../../controllers.ts';
import { clientOf } from '../../support.ts';
import { applying, planWith, runSteps } from '../clientSupport.ts';
import { written, type Manifest } from '../deleteSupport.ts';
import { changed, pick, type Random } from './changes.ts';

// Gives an object the same random history in two namespaces. Where one uses Apply Manifest, the other uses
// plain `kubectl apply -f`. `KUBESETS_MANIFESTS=<folder>` selects other manifests than the fixtures.

const cluster = await sharedCluster();
const client = await clientOf(cluster.kubeconfig);
after(async () => {
  client.dispose();
  await cluster.stop();
});

/** kubectl sends another kind of patch for custom resources. */
const custom = { apiVersion: 'apply.kubesets.test/v1', kind: 'Replica' };
const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
await cluster.apply({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'replicas.apply.kubesets.test' },
  spec: {
    group: 'apply.kubesets.test',
    scope: 'Namespaced',
    names: { plural: 'replicas', kind: custom.kind },
    versions: [{ name: 'v1', served: true, storage: true, schema }],
  },
});

const SETS = ['StatefulSet', 'DaemonSet'];
const OTHERS = ['Service', 'ConfigMap', 'Secret', 'Deployment', 'PodDisruptionBudget', 'Role', custom.kind];

/** Returns the objects that can exist in two namespaces at once, by kind. */
async function readManifests(folder: string): Promise<ReadonlyMap<string, readonly Manifest[]>> {
  const files = (await readdir(folder, { recursive: true })).filter((file) => /\.ya?ml$/.test(file)).sort();
  const texts = await Promise.all(files.map((file) => readFile(join(folder, file), 'utf8')));
  const objects = texts
    .flatMap((text) => parse(text).documents.flatMap((document) => document.objects))
    .filter(({ name, apiVersion }) => name !== undefined && /^(?:[\w.]+\/)?v1$/.test(apiVersion))
    .map((object) => merged(object.toJs(), { metadata: { namespace: null, finalizers: null } }) as Manifest)
    .filter((object) => !/"(?:NodePort|LoadBalancer)"|"clusterIP":"\d/.test(JSON.stringify(object)));
  const resources = objects.filter(({ kind }) => SETS.includes(kind)).map((set) => ({ ...set, ...custom }));
  return Map.groupBy([...objects, ...resources], ({ kind }) => kind);
}

const manifests = await readManifests(
  process.env['KUBESETS_MANIFESTS'] ?? join(import.meta.dirname, '../../../fixtures'),
);

/** Picks an object that the server accepts. Two of three are sets. */
async function pickManifest(random: Random): Promise<Manifest> {
  for (let attempt = 0; attempt < 100; attempt++) {
    const manifest = pick(random, manifests.get(pick(random, pick(random, [SETS, SETS, OTHERS]))) ?? []);
    const options = { input: JSON.stringify(manifest) };
    if (manifest && (await cluster.kubectl(['create', '--dry-run=server', '-f', '-'], options)).code === 0)
      return manifest;
  }
  throw new Error('The server accepts none of the manifests');
}

/** One of the two namespaces. Methods that change the object return their error, or '' after a success. */
class Side implements AsyncDisposable {
  readonly namespace: string;
  readonly #chart: string;
  readonly #object: Manifest;

  constructor(namespace: string, chart: string, object: Manifest) {
    this.namespace = namespace;
    this.#chart = chart;
    this.#object = object;
  }

  static async start(object: Manifest): Promise<Side> {
    const { name } = await testNamespace(cluster, 'history');
    // Pods would only cost time.
    const spec = { hard: { pods: '0', persistentvolumeclaims: '0' } };
    await cluster.create(name, { apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'none' }, spec });
    const chart = await mkdtemp(join(tmpdir(), 'kubesets-history-'));
    await mkdir(join(chart, 'templates'));
    await writeFile(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: app\nversion: 1.0.0\n');
    await writeFile(join(chart, 'templates/object.yaml'), '{{ .Files.Get "object.yaml" }}');
    return new Side(name, chart, object);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await cluster.removeNamespace(this.namespace);
    await rm(this.#chart, { recursive: true });
  }

  async kubectl(args: readonly string[], manifest?: Manifest): Promise<string> {
    const { kind, metadata } = this.#object;
    const target = manifest ? ['-f', '-'] : [`${kind}/${metadata.name}`];
    const options = { input: manifest && toYaml(manifest) };
    const { code, stderr } = await cluster.kubectl(['-n', this.namespace, ...args, ...target], options);
    return code === 0 ? '' : stderr;
  }

  async helm(args: readonly string[], manifest: Manifest): Promise<string> {
    await writeFile(join(this.#chart, 'object.yaml'), toYaml(manifest));
    const upgrade = ['upgrade', '--install', 'app', this.#chart, '-n', this.namespace, '--take-ownership'];
    const flags = ['--disable-openapi-validation', ...args];
    return helm(cluster.kubeconfig, join(this.#chart, '.home'), [...upgrade, ...flags]).then(
      () => '',
      String,
    );
  }

  /** Where kubectl fails, a plan can offer a re-creation. That counts as a failure, too. */
  async applyManifest(manifest: Manifest): Promise<string> {
    const operation = applying(this.namespace, { ...written(manifest), text: toYaml(manifest) });
    try {
      const plan = await planWith(client, operation);
      if (plan.extras.some(({ type }) => type === 'recreateSets')) return 'Needs a re-creation';
      const refusal = findRefusal(plan);
      // Here, kubectl is wrong (applySharedKeys.test.ts). Use it on both sides, so that they stay equal.
      if (plan.trials?.some((trial) => trial.differsFromKubectl))
        return await this.kubectl(['apply'], manifest);
      if (!refusal) await runSteps(client, plan);
      return refusal?.message ?? '';
    } catch (error) {
      if (error instanceof UserError) return error.message;
      throw error;
    }
  }

  read(): Promise<RawObject | undefined> {
    return cluster.get(this.#object.kind.toLowerCase(), this.#object.metadata.name, this.namespace);
  }

  /** Returns the object and the owners of its fields, without what the server and controllers choose. */
  async comparable(): Promise<unknown> {
    const live = await this.read();
    if (!live) return undefined;
    const owners = live.metadata?.managedFields
      ?.filter(({ manager }) => manager !== 'kube-controller-manager')
      .map((entry) => [`${entry.manager} ${entry.operation} ${entry.subresource}`, entry.fieldsV1] as const);
    const description = {
      object: withoutServerFields(live),
      generation: live.kind === 'Deployment' ? undefined : live.metadata?.generation,
      owners: Object.fromEntries(owners ?? []) as object,
    };
    return JSON.parse(JSON.stringify(description).replaceAll(this.namespace, 'twin'));
  }
}

function withoutServerFields(live: RawObject): object {
  const hasAddress = live.kind === 'Service' && !JSON.stringify(live['spec']).includes('"clusterIP":"None"');
  return merged(live, {
    metadata: { ...SERVER_METADATA, annotations: { 'deployment.kubernetes.io/revision': null } },
    ...(hasAddress && { spec: { clusterIP: null, clusterIPs: null } }),
    status: null,
  }) as object;
}

const APPLY_MANIFEST = 'Apply Manifest';

const deployments = [
  'kubectl apply',
  'kubectl apply',
  'kubectl apply --server-side',
  'kubectl apply --server-side --force-conflicts',
  'helm --server-side=false',
  'helm --server-side=true',
  'helm --server-side=true --force-conflicts',
];

/** Returns three to six steps. At least one is Apply Manifest, and the first tries to create the object. */
function pickSteps({ kind }: Manifest, random: Random): readonly string[] {
  const operations = [
    'edit',
    'edit',
    ...(['StatefulSet', 'Deployment'].includes(kind) ? ['kubectl scale --replicas=4'] : []),
    ...(SETS.includes(kind) ? ['kubectl rollout undo'] : []),
  ];
  const first = pick(random, [APPLY_MANIFEST, 'kubectl create', 'kubectl create', ...deployments]);
  const later = Array.from({ length: pick(random, [1, 2, 3, 4]) }, () =>
    pick(random, pick(random, [[APPLY_MANIFEST], deployments, operations])),
  );
  return [first, ...later.toSpliced(Math.floor(random() * (later.length + 1)), 0, APPLY_MANIFEST)];
}

const counts = { applies: 0, succeeded: 0 };

async function compareHistory(random: Random, report: (line: string) => void): Promise<void> {
  const original = await pickManifest(random);
  const steps = pickSteps(original, random);
  report(`${original.kind} ${original.metadata.name}: ${steps.join(', ')}`);
  await using ours = await Side.start(original);
  await using theirs = await Side.start(original);
  const both = <T>(action: (side: Side) => Promise<T>) => Promise.all([action(ours), action(theirs)]);
  const run = async (step: string, manifest: Manifest): Promise<readonly [string, string]> => {
    if (step === APPLY_MANIFEST)
      return Promise.all([ours.applyManifest(manifest), theirs.kubectl(['apply'], manifest)]);
    if (step === 'edit') {
      const live = withoutServerFields((await theirs.read()) ?? {});
      const patch = JSON.stringify(difference(live, changed(live, random)));
      const patchFor = ({ namespace }: Side) => patch.replaceAll(theirs.namespace, namespace);
      return both((side) => side.kubectl(['patch', '--type=merge', '-p', patchFor(side)]));
    }
    const [program, ...args] = step.split(' ');
    if (program === 'helm') return both((side) => side.helm(args, manifest));
    return both((side) => side.kubectl(args, /apply|create/.test(step) ? manifest : undefined));
  };

  const versions = [original];
  for (const [at, step] of steps.entries()) {
    // A deployment can repeat the last version, or return to an earlier one, as after a hot fix.
    const latest = versions.at(-1) ?? original;
    const next = changed(latest, random);
    const manifest = pick(random, [next, next, next, latest, pick(random, versions)]);
    // Otherwise, a controller could skip a revision on one side.
    await both(({ namespace }) => untilObserved(cluster, namespace));
    const errors = await run(step, manifest);
    const stage = `step ${at + 1} (${step})`;
    assert.equal(errors[0] === '', errors[1] === '', `Only one ${stage} has failed: ${errors.join('')}`);
    const [actual, expected] = await both((side) => side.comparable());
    assert.deepEqual({ [stage]: actual }, { [stage]: expected });
    if (errors[0] === '' && /apply|helm/i.test(step)) versions.push(manifest);
    if (step !== APPLY_MANIFEST) continue;
    counts.applies++;
    if (errors[0] === '') counts.succeeded++;
  }
}

suite('Apply Manifest has the result of kubectl apply', { concurrency: 3 }, () => {
  for (let i = 0; i < rounds(15, 200); i++)
    test(`history ${i} of seed ${seed}`, (t) =>
      compareHistory(seeded(seed + i), (line) => t.diagnostic(line)));
});

test('most of the applies succeed, so that the histories show something', (t) => {
  t.diagnostic(`${counts.succeeded} of ${counts.applies} applies have succeeded`);
  assert.ok(counts.succeeded > counts.applies / 2);
});
