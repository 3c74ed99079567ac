import assert from 'node:assert/strict';
import type { Cluster } from '../../dev/cluster/cluster.ts';
import { eventually } from '../../dev/lib/waiting.ts';
import type { Client } from '../../src/kube/client.ts';
import { parse } from '../../src/manifests/yaml/parse.ts';
import { findRefusal } from '../../src/plans/planFacts.ts';
import { applying, planWith, runSteps } from '../cluster/operations/clientSupport.ts';
import { written, type Manifest } from '../cluster/operations/deleteSupport.ts';

/** The changes that a user makes to a running scaffold. Each applies throughout the file. */
const edits: Readonly<Record<string, (text: string) => string>> = {
  tag: (text) => text.replaceAll(/^ +image: \S+:[\w.-]+/gm, '$&-2'),
  resources: (text) => text.replaceAll(/(?<= cpu: )\d+(?=m)/g, (cpu) => String(Number(cpu) + 10)),
  // A comment names the variable if the members are a fixed list.
  replicas: (text) =>
    text.replaceAll(/(?<=^ {2}replicas: )(?<!(?:VOTERS|ZOO_SERVERS).*\n.*)\d+/gm, (count) =>
      String(Number(count) + 2),
    ),
  configuration: (text) =>
    text
      .replaceAll(/^data:\n {2}\S+: \|\n/gm, '$&    # Changed.\n')
      .replaceAll(/^( +)env:\n/gm, '$&$1  - name: TZ\n$1    value: UTC\n'),
};

/** Runs _Apply Manifest_. Throws if it refuses the file, or has to re-create a workload. */
export async function applyManifest(client: Client, namespace: string, text: string): Promise<void> {
  const objects = parse(text).documents.flatMap((document) => document.objects);
  const operation = applying(namespace, ...objects.map((object) => written(object.toJs() as Manifest)));
  const plan = await planWith(client, operation);
  const refusal = findRefusal(plan);
  if (refusal) throw new Error(refusal.message);
  assert.ok(!plan.extras.some(({ type }) => type === 'recreateSets'), 'needs a re-creation');
  await runSteps(client, plan);
}

/**
 * Applies a running scaffold again after its Jobs have finished: unchanged, and with each edit that fits it.
 * kubectl is slow, so it applies all edits at once, and reverts them. Kube Sets applies one after the other.
 * Doesn't wait for rollouts. Returns the names of the edits, or throws those that failed.
 */
export async function applyEdits(
  cluster: Cluster,
  client: Client,
  namespace: string,
  text: string,
): Promise<string> {
  await eventually(`the Jobs of ${namespace}`, async () => {
    const jobs = await cluster.list<{ status?: { completionTime?: string } }>('jobs', namespace);
    return jobs.every(({ status }) => status?.completionTime);
  });
  let edited = text;
  const files = new Map([['unchanged', text]]);
  for (const [name, edit] of Object.entries(edits)) {
    const previous = edited;
    edited = edit(previous);
    if (edited !== previous) files.set(name, edited);
  }
  assert.ok(files.has('tag') && files.has('resources'), 'has no tag or no resources to edit');

  const failures = new Map<string, string>();
  for (const [name, input] of Object.entries({ unchanged: text, 'all edits': edited, reverted: text })) {
    const { code, stderr } = await cluster.kubectl(['apply', '--validate=false', '--filename=-'], { input });
    if (code !== 0) failures.set(`${name} (kubectl)`, stderr);
  }
  for (const [name, file] of files) {
    await applyManifest(client, namespace, file).catch((error: Error) =>
      failures.set(`${name} (Kube Sets)`, error.message),
    );
  }
  if (failures.size > 0)
    throw new Error(`${[...failures.keys()].join(', ')}: ${[...failures.values()].at(-1)}`);
  return [...files.keys()].join(', ');
}
