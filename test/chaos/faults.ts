import { setTimeout as sleep } from 'node:timers/promises';
import type { V1PodList } from '@kubernetes/client-node';
import type { Draw } from './draw.ts';
import { BUFFER } from './network.ts';
import { runWithRetries } from './workload.ts';
import { rules, user, type World } from './world.ts';
import { stateRequests } from '../../src/state/protocol.ts';

export interface Fault {
  readonly what: string;
  readonly ms: number;
  begin(world: World): Promise<void> | void;
  end?(world: World): Promise<void> | void;
}

interface Kind {
  readonly weight: number;
  draw(draw: Draw): Omit<Fault, 'ms'> & { readonly ms?: number };
}

/**
 * How long a fault lasts if the worker is expected to detect it, in ms. The worker has 20 s to detect a dead
 * connection.
 */
const long = 24_000;

const network: readonly Kind[] = [
  {
    weight: 3,
    draw(draw) {
      const ms = draw.int(20, 400);
      return {
        what: `latency of ${ms} ms`,
        begin: (world) => void (world.network.latency = ms),
        end: (world) => void (world.network.latency = 0),
      };
    },
  },
  {
    weight: 2,
    draw(draw) {
      const rate = draw.int(1, 40);
      return {
        what: `${rate} KB/s`,
        begin: (world) => void (world.network.rate = 1024 * rate),
        end: (world) => void (world.network.rate = Infinity),
      };
    },
  },
  {
    weight: 4,
    draw(draw) {
      const share = draw.pick([0.3, 0.5, 1]);
      return { what: `${100 * share} % of connections reset`, begin: (world) => world.network.reset(share) };
    },
  },
  {
    weight: 3,
    draw(draw) {
      const [share, bytes] = [draw.pick([0.3, 1]), draw.int(0, 3000)];
      return {
        what: `${100 * share} % of connections truncated after ${bytes} bytes`,
        begin: (world) => world.network.truncate(bytes, share),
      };
    },
  },
  {
    weight: 4,
    draw(draw) {
      const links = draw.pick(['existing', 'new', 'all'] as const);
      const directions = draw.pick<readonly ('up' | 'down')[]>([['up'], ['down'], ['up', 'down']]);
      return {
        what: `${links} connections stall ${directions.join(' and ')}`,
        begin: (world) => world.network.hold(links, directions),
        end: (world) => world.network.release(),
      };
    },
  },
  {
    weight: 1,
    draw: (draw) => ({
      what: 'the network stalls',
      ms: draw.int(13_000, 30_000),
      begin: (world) => world.network.hold('all', ['up', 'down']),
      end: (world) => world.network.release(),
    }),
  },
  {
    weight: 1,
    draw: () => ({
      what: '1 Mbit/s with a deep buffer',
      ms: 10_000,
      begin: (world) => void Object.assign(world.network, { rate: 125_000, buffer: 4 << 20 }),
      end: (world) => void Object.assign(world.network, { rate: Infinity, buffer: BUFFER }),
    }),
  },
  {
    weight: 2,
    draw(draw) {
      const share = draw.pick([0.3, 1]);
      return {
        what: `${100 * share} % of connections silently lost`,
        begin: (world) => world.network.lose('existing', share),
      };
    },
  },
  {
    weight: 2,
    draw: () => ({
      what: 'new connections get no response',
      begin: (world) => world.network.lose('new'),
      end: (world) => world.network.release(),
    }),
  },
  {
    weight: 2,
    draw(draw) {
      const cut = draw.chance(0.7);
      return {
        what: `connections refused${cut ? ', open ones reset' : ''}`,
        begin({ network }) {
          network.refuse();
          if (cut) network.reset();
        },
        end: (world) => world.network.listen(),
      };
    },
  },
  {
    weight: 1,
    draw: () => ({
      what: 'the network is down',
      ms: long,
      begin: (world) => world.network.lose('all'),
      end: (world) => world.network.release(),
    }),
  },
];

const machine: readonly Kind[] = [
  {
    weight: 2,
    draw(draw) {
      const hours = draw.pick([0, 1, 12]);
      return {
        what: `the laptop sleeps${hours === 0 ? '' : ` ${hours} h`}`,
        begin({ sleepy, network }) {
          sleepy.sleep();
          network.lose('existing');
          // When the worker resumes, it handles this request before anything else.
          void sleepy.shiftClock(hours * 3_600_000);
        },
        end: (world) => world.sleepy.wake(),
      };
    },
  },
  {
    weight: 1,
    draw(draw) {
      const minutes = draw.pick([-90, -5, 5, 90]);
      return {
        what: `the clock changes by ${minutes} min`,
        begin: (world) => world.sleepy.shiftClock(minutes * 60_000),
      };
    },
  },
];

const userActions: readonly Kind[] = [
  {
    weight: 2,
    draw: () => ({
      what: 'the login expires, and is renewed in a terminal',
      ms: 8_000,
      begin: (world) => world.plugin.signOut(),
      end: (world) => world.plugin.signIn(),
    }),
  },
  {
    weight: 2,
    draw: () => ({
      what: 'Refresh',
      // Don't wait for the refresh, because it may need the network.
      begin: ({ worker }) => void worker.client.request(stateRequests.refresh).catch(() => undefined),
    }),
  },
  {
    weight: 1,
    draw: () => ({
      what: 'the views are hidden',
      begin: ({ worker }) => showViews(worker, false),
      end: ({ worker }) => showViews(worker, true),
    }),
  },
];

async function showViews({ client }: World['worker'], visible: boolean): Promise<void> {
  await Promise.all([client.show('sets', visible), client.show('nodes', visible)]);
}

/** Finishes the deletions of pods that the API server was killed in. KWOK leaves them to the server. */
async function finishDeletions({ api }: World): Promise<void> {
  for (const { metadata = {} } of (await api.get<V1PodList>('/api/v1/pods')).items) {
    const { namespace, name, uid, deletionGracePeriodSeconds } = metadata;
    if (deletionGracePeriodSeconds === 0)
      await api.delete(`/api/v1/namespaces/${namespace}/pods/${name}`, { preconditions: { uid } });
  }
}

const flowControl = '/apis/flowcontrol.apiserver.k8s.io/v1';

const server: readonly Kind[] = [
  {
    weight: 1,
    draw: () => ({
      what: 'the API server is killed',
      begin: (world) => world.cluster.killApiServer(),
      async end(world) {
        await world.cluster.startApiServer();
        await change(world, finishDeletions);
      },
    }),
  },
  {
    weight: 2,
    draw(draw) {
      const paused = draw.chance(0.1) ? { ms: long } : {};
      return {
        what: 'the API server is paused',
        ...paused,
        begin: (world) => world.cluster.pause('kube-apiserver'),
        end: (world) => world.cluster.resume('kube-apiserver'),
      };
    },
  },
  {
    weight: 1,
    draw: () => ({
      what: 'etcd is paused',
      begin: (world) => world.cluster.pause('etcd'),
      end: (world) => world.cluster.resume('etcd'),
    }),
  },
  { weight: 2, draw: () => ({ what: 'etcd is compacted', begin: (world) => world.cluster.compact() }) },
  {
    weight: 2,
    draw: () => ({
      what: 'the API server is busy (429)',
      begin: (world) =>
        change(world, async ({ api }) => {
          await api.apply(`${flowControl}/prioritylevelconfigurations/${user}`, nothingAllowed);
          await api.apply(`${flowControl}/flowschemas/${user}`, forUser);
        }),
      end: (world) =>
        change(world, async ({ api }) => {
          await api.delete(`${flowControl}/flowschemas/${user}`);
          await api.delete(`${flowControl}/prioritylevelconfigurations/${user}`);
        }),
    }),
  },
  {
    weight: 2,
    draw(draw) {
      const left = draw.pick<readonly [string, readonly string[]]>([
        ['all permissions are revoked', []],
        ['nodes are forbidden', ['pods', 'persistentvolumeclaims', 'events', 'statefulsets', 'daemonsets']],
        ['pods are forbidden', ['nodes', 'persistentvolumeclaims', 'events', 'statefulsets', 'daemonsets']],
      ]);
      const [what, resources] = left;
      return {
        what,
        begin: (world) => grant(world, resources.length === 0 ? [] : [{ ...rules[0], resources }]),
        end: (world) => grant(world, rules),
      };
    },
  },
];

const nothingAllowed = {
  apiVersion: 'flowcontrol.apiserver.k8s.io/v1',
  kind: 'PriorityLevelConfiguration',
  metadata: { name: user },
  spec: {
    type: 'Limited',
    limited: { nominalConcurrencyShares: 0, borrowingLimitPercent: 0, limitResponse: { type: 'Reject' } },
  },
};

const forUser = {
  apiVersion: 'flowcontrol.apiserver.k8s.io/v1',
  kind: 'FlowSchema',
  metadata: { name: user },
  spec: {
    matchingPrecedence: 2,
    priorityLevelConfiguration: { name: user },
    rules: [
      {
        subjects: [{ kind: 'User', user: { name: user } }],
        resourceRules: [
          { verbs: ['*'], apiGroups: ['*'], resources: ['*'], namespaces: ['*'], clusterScope: true },
        ],
      },
    ],
  },
};

function grant(world: World, allowed: readonly object[]): Promise<void> {
  const path = `/apis/rbac.authorization.k8s.io/v1/clusterroles/${user}`;
  return change(world, ({ api }) => api.mergePatch(path, { rules: allowed }));
}

function change(world: World, run: (world: World) => Promise<unknown>): Promise<void> {
  return runWithRetries(world.api, { what: '', run: () => run(world) });
}

const kinds = [...network, ...machine, ...userActions, ...server];

export function drawFault(draw: Draw): Fault {
  const ms = draw.int(200, 2500);
  return { ms, ...draw.weighted(kinds).draw(draw) };
}

export async function runFault(fault: Fault, world: World): Promise<void> {
  await fault.begin(world);
  await sleep(fault.ms);
  await fault.end?.(world);
}
