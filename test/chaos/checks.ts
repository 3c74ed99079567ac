import type { Row } from '../../src/views/rows/rows.ts';
import type { Api } from '../../dev/cluster/api.ts';
import { TestWorker } from '../support/worker.ts';
import { Screen } from './screen.ts';
import { Transfer } from './transfers.ts';
import { limit, within } from './within.ts';
import type { World } from './world.ts';
import { stateRequests } from '../../src/state/protocol.ts';
import { forwardRequests } from '../../src/features/forward/protocol.ts';

export const checks: Readonly<Record<string, (world: World) => Promise<string | undefined>>> = {
  live: ({ worker }) =>
    within(limit, () => {
      const watch = worker.state?.watch;
      return watch?.type === 'live' ? undefined : `not live again: ${JSON.stringify(watch)}`;
    }),

  async rows(world) {
    const fresh = new TestWorker({ kubeconfig: [world.kubeconfig.direct] });
    try {
      const screens = { sets: new Screen(fresh, 'sets'), nodes: new Screen(fresh, 'nodes') };
      await Promise.all([fresh.client.show('sets', true), fresh.client.show('nodes', true)]);
      await fresh.client.request(stateRequests.sets); // resolves when the first lists are complete
      await Promise.all([screens.sets.open(), screens.nodes.open()]);
      return await within(limit, async () => {
        for (const view of ['sets', 'nodes'] as const) {
          const expected = texts(screens[view].rows());
          const wrong = difference(texts(world.screens[view].rows()), expected);
          if (wrong !== undefined) return `${view}: ${wrong} (of a fresh session)`;
        }
        const wrong = difference(inRows(world.screens), await inCluster(world.api));
        return wrong === undefined ? undefined : `${wrong} (of the server)`;
      });
    } finally {
      fresh.dispose();
    }
  },

  async forward({ forward, worker }) {
    const began = performance.now();
    let transfer = new Transfer(forward, 'down', 100_000, 0);
    const wrong = await within(limit, () => {
      if (transfer.over && !transfer.complete && performance.now() - began < limit) {
        transfer = new Transfer(forward, 'down', 100_000, 0);
      }
      return transfer.complete ? undefined : 'no complete transfer';
    });
    transfer.close();
    if (wrong === undefined) return undefined;
    const [row] = await worker.client.request(forwardRequests.forwards);
    return `${wrong}: ${JSON.stringify(row)}`;
  },

  async log({ log, screens }) {
    const healed = performance.now();
    const silent = await within(limit, async () => {
      const db = screens.sets.rows().find((row) => row.type === 'ordinal' && row.name === 'db-0');
      if (log.denied && db?.type === 'ordinal' && db.pod) await log.follow(db.pod.ref);
      return log.receivedAt > healed ? undefined : 'no new line';
    });
    return log.faults.splice(0).join('; ') || silent;
  },
};

/**
 * Fields that can differ between two sessions. They depend on the session's history and the server's address.
 */
const own = new Set(['recreatedIn', 'clusterId']);

/** Formats the rows with one field per line, so that differences are easy to read. */
function texts(rows: readonly Row[]): readonly string[] {
  const plain = (fact: unknown): string =>
    JSON.stringify(fact, (key, part: unknown) => (own.has(key) ? undefined : part));
  return rows.flatMap((row) =>
    Object.entries(row)
      .filter(([name]) => !own.has(name))
      .map(([name, fact]) => `${row.key} ${name}: ${plain(fact)}`),
  );
}

function difference(got: readonly string[], expected: readonly string[]): string | undefined {
  const [had, wanted] = [new Set(got), new Set(expected)];
  const extra = got.find((text) => !wanted.has(text));
  const missing = expected.find((text) => !had.has(text));
  if (extra === undefined && missing === undefined) {
    return got.length === expected.length ? undefined : 'has duplicate rows';
  }
  return `has ${extra ?? 'nothing'} instead of ${missing ?? 'nothing'}`;
}

interface Listed {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid: string;
    readonly ownerReferences?: readonly { readonly uid: string }[];
  };
  readonly spec: { readonly nodeName?: string; readonly unschedulable?: boolean };
  readonly status: {
    readonly phase?: string;
    readonly containerStatuses?: readonly { readonly ready: boolean }[];
  };
}

/** Lists the API server's objects as lines of text, for comparison with the rows. */
async function inCluster(api: Api): Promise<readonly string[]> {
  const list = async (path: string): Promise<readonly Listed[]> =>
    (await api.get<{ readonly items: readonly Listed[] }>(path)).items;
  const [stateful, daemon, pods, nodes] = await Promise.all([
    list('/apis/apps/v1/statefulsets'),
    list('/apis/apps/v1/daemonsets'),
    list('/api/v1/pods?labelSelector=controller-revision-hash'),
    list('/api/v1/nodes'),
  ]);
  const sets = [...stateful, ...daemon];
  const uids = new Set(sets.map(({ metadata }) => metadata.uid));
  const names = new Set(nodes.map(({ metadata }) => metadata.name));
  const owned = pods.filter(({ metadata }) => uids.has(metadata.ownerReferences?.[0]?.uid ?? ''));
  return [
    ...sets.map(({ metadata: m }) => `set ${m.namespace}/${m.name} ${m.uid}`),
    ...owned.map(({ metadata: m, status }) => {
      const ready = status.containerStatuses?.filter((container) => container.ready).length ?? 0;
      return `pod ${m.namespace}/${m.name} ${m.uid} ready ${ready}`;
    }),
    ...nodes.map(({ metadata: m, spec }) => `node ${m.name}${spec.unschedulable ? ' cordoned' : ''}`),
    ...owned
      .filter(({ spec }) => names.has(spec.nodeName ?? ''))
      .map(({ metadata: m, spec }) => `on ${spec.nodeName}: ${m.uid}`),
  ];
}

/** Lists the objects that the rows show, in the same format as {@link inCluster}. */
function inRows({ sets, nodes }: World['screens']): readonly string[] {
  let node = '';
  return [
    ...sets.rows().flatMap((row) => {
      // An incident repeats the sets that it affects.
      if ('incident' in row) return [];
      if (row.type === 'statefulset' || row.type === 'daemonset') {
        return [`set ${row.set.namespace}/${row.set.name} ${row.set.uid}`];
      }
      if (!('pod' in row) || !row.pod || row.type === 'container') return [];
      const { ref, ready } = row.pod;
      return [`pod ${ref.namespace}/${ref.name} ${ref.uid} ready ${ready}`];
    }),
    ...nodes.rows().flatMap((row) => {
      if (row.type === 'nodePod') return [`on ${node}: ${row.pod.ref.uid}`];
      if (row.type !== 'node') return [];
      node = row.name;
      return [`node ${row.name}${row.unschedulable ? ' cordoned' : ''}`];
    }),
  ];
}
