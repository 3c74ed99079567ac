import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { NodeMemberRow, Row, OrdinalRow } from '../../../src/views/rows/rows.ts';
import { present } from '../../../src/views/text/present.ts';
import { exclusiveCluster, type Cluster } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { brokenSets, claimTemplate, type Broken } from '../../support/brokenSets.ts';
import { TestWorker } from '../../support/worker.ts';

// Tests what the tree shows for broken sets, with the real controllers, scheduler and admission plugins.

/** The number of characters that fit in a tree row. */
const VISIBLE = 40;

const run = crypto.randomUUID().slice(0, 6);
const namespaceOf = (index: number): string => `causes-${run}-${index}`;

function objects(index: number, broken: Broken): readonly object[] {
  const { kind = 'StatefulSet', spec, labels, annotations, pod, container, others = [] } = broken;
  const name = namespaceOf(index);
  const set = workload(kind, 'web', {
    namespace: name,
    spec,
    podLabels: labels,
    podAnnotations: annotations,
    podSpec: { containers: [{ name: 'main', image: 'web:1', ...container }], ...pod },
  });
  return [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels: broken.namespaceLabels ?? {} } },
    ...others.map((object) => {
      const named = object as { readonly kind: string; readonly metadata: object };
      const cluster = named.kind === 'ValidatingWebhookConfiguration';
      return { ...named, metadata: { ...named.metadata, ...(cluster ? {} : { namespace: name }) } };
    }),
    set,
  ];
}

describe('rows start with the cause', () => {
  let cluster: Cluster;
  let worker: TestWorker;
  const cases = Object.entries(brokenSets);

  before(async () => {
    cluster = await exclusiveCluster();
    await create(...cases.map(([, broken], index) => objects(index, broken)));
    worker = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
    await worker.client.show('sets', true);
    await eventually('live', () => worker.state?.watch.type === 'live');
  });

  after(async () => {
    worker.dispose();
    for (let index = 0; index <= cases.length; index++) await cluster.removeNamespace(namespaceOf(index));
    await cluster.delete('validatingwebhookconfiguration', 'dead');
    await cluster.stop();
  });

  /**
   * Creates the result of {@link objects}. The sets come last, because admission must be ready before their
   * pods are created.
   */
  async function create(...all: readonly (readonly object[])[]): Promise<void> {
    await cluster.apply(...all.flatMap((each) => each.slice(0, -1)));
    const sets = all.flatMap((each) => each.slice(-1)) as { metadata: { namespace: string } }[];
    for (const { namespace } of sets.map(({ metadata }) => metadata)) {
      await eventually('the ServiceAccount', () => cluster.get('serviceaccount', 'default', namespace));
      await eventually('the status of quotas', async () => {
        const quotas = await cluster.list<{ status: { used?: object } }>('resourcequotas', namespace);
        return quotas.every(({ status }) => status.used);
      });
    }
    await cluster.apply(...sets);
  }

  async function rowsOf(
    namespace: string,
  ): Promise<{ set: Row; members: readonly (OrdinalRow | NodeMemberRow)[] } | undefined> {
    const above = (await worker.children('sets')).find(
      (row) => row.type === 'namespace' && row.name === namespace,
    );
    const [set] = above ? await worker.children('sets', above.key) : [];
    if (!set) return undefined;
    const members = (await worker.children('sets', set.key)).filter(
      (row) => row.type === 'ordinal' || row.type === 'nodeMember',
    );
    return { set, members };
  }

  for (const [index, [what, broken]] of cases.entries()) {
    test(what, async () => {
      const namespace = namespaceOf(index);
      if (broken.status ?? broken.event) await play(namespace, broken);
      let seen: readonly string[] = [];
      const wanted = broken.row.slice(0, VISIBLE);
      await eventually(
        `“${wanted}”`,
        async () => {
          const rows = await rowsOf(namespace);
          if (!rows) return false;
          const troubled = rows.members.filter(({ state }) => state !== 'ready' && state !== 'waiting');
          seen = [...troubled, rows.set].map((row) => present(row).description);
          const right = troubled.filter((row) => present(row).description.startsWith(wanted));
          const enough = broken.everywhere ? right.length === rows.members.length : right.length === 1;
          return enough && present(rows.set).description.startsWith(wanted);
        },
        60_000,
      ).catch((error: unknown) => assert.fail(`${String(error)}\nbut:\n${seen.join('\n')}`));
    });
  }

  test('names a missing default storage class as the cause', async (t) => {
    const setDefault = (is: boolean): Promise<void> =>
      cluster.patch('storageclass', 'standard', undefined, {
        metadata: { annotations: { 'storageclass.kubernetes.io/is-default-class': String(is) } },
      });
    await setDefault(false);
    t.after(() => setDefault(true));
    const row = 'No default storage class';
    const broken = { row, spec: claimTemplate({}) };
    const namespace = namespaceOf(cases.length);
    await create(objects(cases.length, broken));
    await eventually(row, async () => {
      const [member] = (await rowsOf(namespace))?.members ?? [];
      return member && present(member).description.startsWith(row);
    });
  });

  /** Simulates the kubelet: writes the status and events of the set's first pod. */
  async function play(namespace: string, { status, event }: Broken): Promise<void> {
    interface Started {
      readonly metadata: { readonly uid: string };
      readonly status?: { readonly startTime?: string };
    }
    const pod = await eventually('the pod is on a node', async () => {
      const found = await cluster.get<Started>('pod', 'web-0', namespace);
      return found?.status?.startTime ? found : undefined;
    });
    if (status) await cluster.patch('pod', 'web-0/status', namespace, { status });
    if (!event) return;
    const now = new Date().toISOString();
    const involvedObject = { kind: 'Pod', name: 'web-0', namespace, uid: pod.metadata.uid };
    const object = {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name: 'web-0.1', namespace },
      type: 'Warning',
    };
    await cluster.create(namespace, {
      ...object,
      ...event,
      involvedObject,
      source: { component: 'kubelet' },
      firstTimestamp: now,
      lastTimestamp: now,
      count: 3,
    });
  }
});
