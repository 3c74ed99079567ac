import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { after, before, describe, test } from 'node:test';
import type { NodeMemberRow, Row, OrdinalRow } from '../../../src/state/rows/rows.ts';
import { present } from '../../../src/state/rows/present.ts';
import { startCluster, type Cluster } from '../../../dev/cluster/cluster.ts';
import { checkServiceAccounts } from '../../../dev/cluster/components.ts';
import { brokenSets, claimTemplate, type Broken } from '../../support/brokenSets.ts';
import { causesPage, kubectlOutput, type Comparison } from '../../support/causesPage.ts';
import { eventually, TestWorker } from '../../support/worker.ts';

// Tests what the tree shows for broken sets, with the real controllers, scheduler and admission plugins.

/** The number of characters that fit in a tree row. */
const VISIBLE = 40;

const namespaceOf = (index: number): string => `causes-${index}`;

function objects(index: number, broken: Broken): readonly object[] {
  const { kind = 'StatefulSet', spec, labels, annotations, pod, container, others = [] } = broken;
  const name = namespaceOf(index);
  const metadata = { name: 'web', namespace: name };
  const set = {
    apiVersion: 'apps/v1',
    kind,
    metadata,
    spec: {
      selector: { matchLabels: { app: 'web' } },
      template: {
        metadata: { labels: { app: 'web', ...labels }, ...(annotations ? { annotations } : {}) },
        spec: { containers: [{ name: 'main', image: 'web:1', ...container }], ...pod },
      },
      ...spec,
    },
  };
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
  const compared: Comparison[] = [];

  before(async () => {
    cluster = await startCluster({ nodes: 4, apiServerFlags: [checkServiceAccounts] });
    await cluster.apply(...cases.flatMap(([, broken], index) => objects(index, broken)));
    worker = new TestWorker({ kubeconfig: [cluster.kubeconfig] });
    await worker.client.show('sets', true);
    await eventually('live', () => worker.state?.watch.is === 'live');
  });

  after(async () => {
    worker.dispose();
    await cluster.stop();
  });

  async function rowsOf(
    namespace: string,
  ): Promise<{ set: Row; members: readonly (OrdinalRow | NodeMemberRow)[] } | undefined> {
    const above = (await worker.children('sets')).find(
      (row) => row.kind === 'namespace' && row.name === namespace,
    );
    const [set] = above ? await worker.children('sets', above.key) : [];
    if (!set) return undefined;
    const members = (await worker.children('sets', set.key)).filter(
      (row) => row.kind === 'ordinal' || row.kind === 'nodeMember',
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
          // A failing readiness probe isn't reported until the container has run for 30 s.
        },
        60_000,
      ).catch((error: unknown) => assert.fail(`${String(error)}\nbut:\n${seen.join('\n')}`));
      compared.push(await comparison(what, namespace, broken));
    });
  }

  test('names a missing default storage class as the cause', async () => {
    const classes = await cluster.must(['get', 'storageclass', '-o', 'name']);
    const annotation = 'storageclass.kubernetes.io/is-default-class-';
    await cluster.must(['annotate', ...classes.trim().split('\n'), annotation]);
    const row = 'No default storage class';
    const broken = { cause: /default storage class/, row, spec: claimTemplate({}) };
    const namespace = namespaceOf(cases.length);
    await cluster.apply(...objects(cases.length, broken));
    await eventually(row, async () => {
      const [member] = (await rowsOf(namespace))?.members ?? [];
      return member && present(member).description.startsWith(row);
    });
    compared.push(await comparison('No default StorageClass', namespace, broken));
  });

  test('most rows name the cause, and docs/causes.md is current', async () => {
    const named = compared.filter(({ row, cause }) => cause.test(row));
    assert.equal(compared.length, cases.length + 1);
    assert.ok(named.length >= compared.length - 2, `only ${named.length} of ${compared.length}`);
    const file = new URL('../../../docs/causes.md', import.meta.url);
    const page = await readFile(file, 'utf8');
    const { serverVersion } = JSON.parse(await cluster.must(['version', '-o', 'json'])) as {
      readonly serverVersion: { readonly major: string; readonly minor: string };
    };
    const version = `${serverVersion.major}.${serverVersion.minor}`;
    // The messages depend on the version of Kubernetes.
    if (page !== '' && !page.includes(`Kubernetes ${version}`)) return;
    const current = causesPage(compared, version);
    if (page === current) return;
    await writeFile(file, current);
    assert.fail('docs/causes.md was outdated. It has been updated: review and commit it.');
  });

  async function comparison(name: string, namespace: string, { cause }: Broken): Promise<Comparison> {
    const { set } = (await rowsOf(namespace)) ?? {};
    assert.ok(set);
    const row = present(set).description.split(' · ', 1).join().slice(0, VISIBLE);
    return { name, cause, row, ...(await kubectlOutput(cluster, namespace, cause)) };
  }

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
    if (status) {
      const patch = [
        'patch',
        'pod',
        'web-0',
        '--subresource=status',
        '--type=merge',
        '-p',
        JSON.stringify({ status }),
      ];
      await cluster.must(['-n', namespace, ...patch]);
    }
    if (!event) return;
    const now = new Date().toISOString();
    const involvedObject = { kind: 'Pod', name: 'web-0', namespace, uid: pod.metadata.uid };
    const object = {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name: 'web-0.1', namespace },
      type: 'Warning',
    };
    await cluster.must(['create', '-f', '-'], {
      input: JSON.stringify({
        ...object,
        ...event,
        involvedObject,
        source: { component: 'kubelet' },
        firstTimestamp: now,
        lastTimestamp: now,
        count: 3,
      }),
    });
  }
});
