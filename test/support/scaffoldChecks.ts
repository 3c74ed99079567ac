import assert from 'node:assert/strict';
import { lint } from '../../src/manifests/lint/lint.ts';
import { parse } from '../../src/manifests/yaml/parse.ts';
import { elasticsearch } from '../../src/manifests/scaffold/elasticsearch.ts';
import { scaffold } from '../../src/manifests/scaffold/scaffold.ts';
import type { Answers, ScaffoldDefinition } from '../../src/manifests/scaffold/definition.ts';
import { knownKind } from '../../src/manifests/schema/kinds.ts';
import type { Api } from '../../dev/cluster/api.ts';
import { eventually } from '../../dev/lib/waiting.ts';
import { resourcePath } from './judge.ts';
import type { Cluster } from '../../dev/cluster/cluster.ts';

const random = (count: number): Uint8Array => crypto.getRandomValues(new Uint8Array(count));

/**
 * A generous time limit in ms. Operations that usually take seconds can take minutes during a whole test run.
 */
const patience = 300_000;
/** The pause between checks in ms. */
const interval = 100;

interface List<T> {
  readonly items: readonly T[];
}

interface SetObject {
  readonly metadata: { readonly name: string; readonly generation: number };
  readonly spec: { readonly replicas?: number; readonly volumeClaimTemplates?: readonly unknown[] };
  readonly status?: {
    readonly observedGeneration?: number;
    readonly readyReplicas?: number;
    readonly desiredNumberScheduled?: number;
    readonly numberReady?: number;
  };
}

interface Pod {
  readonly spec: { readonly nodeName?: string };
}

interface Node {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly taints?: readonly { readonly key: string }[] };
}

function movedTo(answers: Answers, namespace: string): Answers {
  return { ...answers, namespace, elasticsearchNamespace: namespace };
}

/**
 * Tests scaffolds with the linter, the API server and its controllers. Uses HTTP, because running kubectl
 * each time would take minutes.
 */
export class ScaffoldChecks {
  readonly #cluster: Cluster;
  readonly #api: Api;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#api = cluster.api;
  }

  linted(system: ScaffoldDefinition, answers: Answers): readonly string[] {
    const { text } = scaffold(system, answers, random);
    return lint({ uri: 'file:///scaffold.yaml', manifest: parse(text) }, [])
      .filter(({ severity }) => severity === 'error' || severity === 'warning')
      .map(({ code, path }) => `${code} ${path}`);
  }

  /**
   * Validates all objects with a strict dry run in the existing namespace `namespace`. Throws the server's
   * errors. Returns the number of objects.
   */
  async dryRun(system: ScaffoldDefinition, answers: Answers, namespace: string): Promise<number> {
    const { text } = scaffold(system, movedTo(answers, namespace), random);
    return (await this.#applyAll(text, namespace, '&dryRun=All')).length;
  }

  /** Creates a namespace for {@link dryRun}, and removes it afterwards. */
  async inNamespace<T>(look: (namespace: string) => Promise<T>): Promise<T> {
    const namespace = `scaffold-${crypto.randomUUID().slice(0, 6)}`;
    await this.#makeNamespace(namespace);
    try {
      return await look(namespace);
    } finally {
      await this.#cluster.removeNamespace(namespace);
    }
  }

  /**
   * Applies the scaffold with its own Namespace, waits for its controllers, and returns a summary. Before
   * returning, deletes everything and waits until the pods are gone, because the next scaffold may need the
   * same port on a node. Calls `whileRunning` before that.
   */
  async run(
    system: ScaffoldDefinition,
    answers: Answers,
    whileRunning?: (namespace: string, text: string) => Promise<void>,
  ): Promise<string> {
    const namespace = `scaffold-${crypto.randomUUID().slice(0, 6)}`;
    let paths: readonly string[] = [];
    try {
      const { text } = scaffold(system, movedTo(answers, namespace), random);
      if (answers['output'] === 'scaffold') await this.#prepareSharedNamespace(namespace, text);
      paths = await this.#applyAll(text, namespace, '');
      const summary =
        system.kind === 'StatefulSet'
          ? await this.#claimed(namespace)
          : await this.#placed(namespace, answers['nodes']);
      await whileRunning?.(namespace, text);
      return summary;
    } finally {
      await this.#remove(namespace, paths);
    }
  }

  async #makeNamespace(name: string): Promise<void> {
    const object = { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
    await this.#api.apply(`/api/v1/namespaces/${name}`, object);
  }

  /** Creates the namespace that a log agent shares, and labels it as the agent's comment says. */
  async #prepareSharedNamespace(namespace: string, agent: string): Promise<void> {
    const [first = ''] = scaffold(elasticsearch(), { namespace }, random).text.split(/^---\n/m);
    await this.#applyAll(first, namespace, '');
    const [command] = /(?<=^# kubectl )label .*/m.exec(agent) ?? assert.fail('No command for the label');
    await this.#cluster.must(command.split(' '));
  }

  /** Fails at once if admission rejects a pod, because waiting wouldn't help. */
  async #assertAdmitted(namespace: string): Promise<void> {
    const path = `/api/v1/namespaces/${namespace}/events?fieldSelector=reason=FailedCreate`;
    const { items } = await this.#list<{ readonly message: string }>(path);
    for (const { message } of items) assert.doesNotMatch(message, /insufficient quota|violates PodSecurity/);
  }

  async #applyAll(text: string, namespace: string, query: string): Promise<readonly string[]> {
    const paths: string[] = [];
    for (const document of text.split(/^---\n/m)) {
      const object = parse(document).documents[0]?.objects[0];
      const kind = object && knownKind(object.apiVersion, object.kind);
      assert.ok(object && kind, document);
      const path = `${resourcePath(kind, namespace)}/${object.name}`;
      await this.#api.apply(path, document, `&fieldValidation=Strict${query}`);
      paths.push(path);
    }
    return paths;
  }

  /** Waits until all pods of the StatefulSets are ready and all claims are bound. */
  async #claimed(namespace: string): Promise<string> {
    const sets = await eventually(
      `the pods of ${namespace}`,
      async () => {
        await this.#assertAdmitted(namespace);
        const { items } = await this.#list<SetObject>(`/apis/apps/v1/namespaces/${namespace}/statefulsets`);
        const done = items.every(
          ({ metadata, spec, status }) =>
            status?.observedGeneration === metadata.generation &&
            status.readyReplicas === (spec.replicas ?? 1),
        );
        return items.length > 0 && done ? items : undefined;
      },
      patience,
      interval,
    );
    const count = (of: (set: SetObject) => number): number => sets.reduce((sum, set) => sum + of(set), 0);
    const pods = count(({ spec }) => spec.replicas ?? 1);
    const claims = count(({ spec }) => (spec.replicas ?? 1) * (spec.volumeClaimTemplates?.length ?? 0));
    assert.ok(claims > 0, 'a volume for its data');
    const path = `/api/v1/namespaces/${namespace}/persistentvolumeclaims`;
    const found = await this.#list<{ readonly status: { readonly phase: string } }>(path);
    assert.deepEqual(
      found.items.map(({ status }) => status.phase),
      Array<string>(claims).fill('Bound'),
    );
    return `${pods} simulated pods ready, ${claims} claims bound`;
  }

  /** Waits until the DaemonSet's pods are ready on exactly the expected nodes. */
  async #placed(namespace: string, reach: string | undefined): Promise<string> {
    await eventually(
      `the pods of ${namespace}`,
      async () => {
        await this.#assertAdmitted(namespace);
        const { items } = await this.#list<SetObject>(`/apis/apps/v1/namespaces/${namespace}/daemonsets`);
        const { metadata, status } = items[0] ?? {};
        const all = status?.desiredNumberScheduled;
        const done =
          status?.observedGeneration === metadata?.generation && all && status?.numberReady === all;
        return items.length === 1 && done ? items : undefined;
      },
      patience,
      interval,
    );
    const pods = await this.#list<Pod>(`/api/v1/namespaces/${namespace}/pods`);
    const nodes = await this.#list<Node>('/api/v1/nodes');
    const running = new Set(pods.items.map((pod) => pod.spec.nodeName));
    const tainted = (key: string): readonly string[] =>
      nodes.items
        .filter((node) => node.spec.taints?.some((taint) => taint.key === key))
        .map((node) => node.metadata.name);
    const controlPlane = tainted('node-role.kubernetes.io/control-plane');
    const dedicated = tainted('dedicated');
    assert.ok(controlPlane.length > 0 && dedicated.length > 0, 'the cluster has nodes of both kinds');
    for (const node of controlPlane) assert.equal(running.has(node), reach !== 'ordinary', node);
    for (const node of dedicated) assert.equal(running.has(node), reach === 'every', node);
    return `${running.size} of ${nodes.items.length} nodes`;
  }

  #list<T>(path: string): Promise<List<T>> {
    return this.#api.get<List<T>>(path);
  }

  async #remove(namespace: string, paths: readonly string[]): Promise<void> {
    for (const path of paths.filter((each) => !each.includes('/namespaces/'))) await this.#api.delete(path);
    await this.#cluster.removeNamespace(namespace);
    await this.#api.delete(`/api/v1/namespaces/${namespace}/pods?gracePeriodSeconds=0`);
    await eventually(
      `the end of the pods of ${namespace}`,
      async () => {
        const { items } = await this.#list<Pod>(`/api/v1/namespaces/${namespace}/pods`);
        return items.length === 0 ? true : undefined;
      },
      patience,
      interval,
    );
  }
}
