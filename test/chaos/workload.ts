import { setTimeout as sleep } from 'node:timers/promises';
import { ApiError, type Api } from '../../dev/cluster/api.ts';
import { notReadyLabel } from '../../dev/cluster/kwok.ts';
import { nodeObject } from '../../dev/cluster/nodes.ts';
import { eventually } from '../../dev/lib/waiting.ts';
import type { Draw } from './draw.ts';

export const namespaces = ['chaos-a', 'chaos-b', 'chaos-c'] as const;
/** The port that every pod exposes. On `db-0`, it leads to a server run by this test. */
export const podPort = 8080;

interface SetSpec {
  readonly name: string;
  readonly replicas: number;
  readonly claims?: boolean;
  readonly parallel?: boolean;
  readonly settle?: number;
}

export function statefulSet({ name, replicas, claims, parallel, settle = 0 }: SetSpec): object {
  const claim = {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
  };
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name },
    spec: {
      replicas,
      serviceName: name,
      minReadySeconds: settle,
      podManagementPolicy: parallel ? 'Parallel' : 'OrderedReady',
      selector: { matchLabels: { app: name } },
      template: template(name),
      ...(claims ? { volumeClaimTemplates: [claim] } : {}),
    },
  };
}

function daemonSet(name: string, tolerates: boolean): object {
  const pods = template(name);
  const tolerations = tolerates ? [{ operator: 'Exists' }] : [];
  return {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { name },
    spec: {
      selector: { matchLabels: { app: name } },
      template: { ...pods, spec: { ...pods.spec, tolerations } },
    },
  };
}

const template = (name: string) => ({
  metadata: { labels: { app: name } },
  spec: { containers: [{ name: 'main', image: 'main:1', ports: [{ containerPort: podPort }] }] },
});

/**
 * Returns the StatefulSet used for the port forward and the log. It runs on a node that the steps never
 * change.
 */
export function database(): object {
  const set = statefulSet({ name: 'db', replicas: 1, claims: true }) as {
    spec: { template: { spec: object } };
  };
  Object.assign(set.spec.template.spec, {
    nodeSelector: { 'kubernetes.io/hostname': 'database-1' },
    tolerations: [{ operator: 'Exists' }],
  });
  return set;
}

/** A change to the cluster by a user or controller. */
export interface Step {
  readonly what: string;
  run(api: Api): Promise<unknown>;
}

interface Live {
  readonly kind: 'statefulsets' | 'daemonsets';
  readonly namespace: string;
  readonly name: string;
  readonly replicas: number;
}

/** The expected objects after all steps so far. */
export class Workload {
  sets: readonly Live[] = [];
  nodes: readonly string[] = [];
  #named = 0;

  name(prefix: string): string {
    return `${prefix}-${++this.#named}`;
  }

  draw(draw: Draw): Step {
    for (;;) {
      const step = draw.weighted(steps).draw(this, draw);
      if (step) return step;
    }
  }

  /** Removes everything that the steps have left in the cluster. */
  async undo(api: Api): Promise<void> {
    const remove = (path: string): Promise<void> =>
      // Without a grace period, a pod also disappears from a broken or deleted node.
      runWithRetries(api, { what: `delete ${path}`, run: () => api.delete(path, { gracePeriodSeconds: 0 }) });
    for (const path of [...this.sets.map(pathOf), ...this.nodes.map(nodePath)]) await remove(path);
    await api.mergePatch(nodePath(firstNode), {
      metadata: { labels: { [notReadyLabel]: null } },
      spec: { unschedulable: null, taints: null },
    });
    await eventually('only the pod and the claim of db are left', async () => {
      const paths = await leftovers(api);
      for (const path of paths) await remove(path);
      return paths.length === 0;
    });
  }
}

/** Returns the paths of all pods and claims, except those of {@link database}. */
async function leftovers(api: Api): Promise<readonly string[]> {
  const paths: string[] = [];
  for (const namespace of namespaces) {
    for (const resource of ['pods', 'persistentvolumeclaims']) {
      const path = `/api/v1/namespaces/${namespace}/${resource}`;
      const { items } = await api.get<{ items: { metadata: { name: string } }[] }>(path);
      paths.push(...items.map(({ metadata }) => `${path}/${metadata.name}`));
    }
  }
  return paths.filter((path) => !path.endsWith('db-0'));
}

const pathOf = ({ kind, namespace, name }: Live): string =>
  `/apis/apps/v1/namespaces/${namespace}/${kind}/${name}`;
const podPath = (namespace: string, name: string): string => `/api/v1/namespaces/${namespace}/pods/${name}`;
const nodePath = (name: string): string => `/api/v1/nodes/${name}`;

/** A node that always exists and accepts all pods. */
const firstNode = 'worker-1';

/** All kinds of steps. `draw` returns undefined if a step isn't possible now. */
const steps: readonly {
  readonly weight: number;
  draw(workload: Workload, draw: Draw): Step | undefined;
}[] = [
  {
    weight: 3,
    draw(workload, draw) {
      if (workload.sets.length >= 8) return undefined;
      const namespace = draw.pick(namespaces);
      const name = workload.name('web');
      const replicas = draw.int(0, 4);
      const set = { kind: 'statefulsets', namespace, name, replicas } as const;
      const settle = draw.chance(0.2) ? 2 : 0;
      const object = statefulSet({ ...set, settle, claims: draw.chance(0.5), parallel: draw.chance(0.5) });
      workload.sets = [...workload.sets, set];
      return { what: `create ${name} with ${replicas} pods`, run: (api) => api.apply(pathOf(set), object) };
    },
  },
  {
    weight: 1,
    draw(workload, draw) {
      if (workload.sets.filter(({ kind }) => kind === 'daemonsets').length >= 2) return undefined;
      const name = workload.name('agent');
      const set = { kind: 'daemonsets', namespace: draw.pick(namespaces), name, replicas: 0 } as const;
      const object = daemonSet(name, draw.chance(0.5));
      workload.sets = [...workload.sets, set];
      return { what: `create ${name}`, run: (api) => api.apply(pathOf(set), object) };
    },
  },
  {
    weight: 5,
    draw(workload, draw) {
      const set = draw.pick(workload.sets.filter(({ kind }) => kind === 'statefulsets'));
      if (!set) return undefined;
      const replicas = draw.int(0, 6);
      workload.sets = workload.sets.map((other) => (other === set ? { ...set, replicas } : other));
      return {
        what: `scale ${set.name} to ${replicas}`,
        run: (api) => api.mergePatch(pathOf(set), { spec: { replicas } }),
      };
    },
  },
  {
    weight: 2,
    draw(workload, draw) {
      const set = draw.pick(workload.sets);
      if (!set) return undefined;
      workload.sets = workload.sets.filter((other) => other !== set);
      const propagation = draw.pick(['Foreground', 'Background']);
      return {
        what: `delete ${set.name} (${propagation})`,
        run: (api) => api.delete(`${pathOf(set)}?propagationPolicy=${propagation}`),
      };
    },
  },
  {
    weight: 2,
    draw(workload, draw) {
      const set = draw.pick(workload.sets);
      if (!set) return undefined;
      const annotations = { round: String(draw.int(0, 1e9)) };
      return {
        what: `restart ${set.name}`,
        run: (api) => api.mergePatch(pathOf(set), { spec: { template: { metadata: { annotations } } } }),
      };
    },
  },
  {
    weight: 4,
    draw(workload, draw) {
      const set = draw.pick(workload.sets.filter(({ replicas }) => replicas > 0));
      if (!set) return undefined;
      const pod = `${set.name}-${draw.int(0, set.replicas - 1)}`;
      return { what: `delete ${pod}`, run: (api) => api.delete(podPath(set.namespace, pod)) };
    },
  },
  {
    weight: 2,
    draw: () => ({ what: 'delete db-0', run: (api) => api.delete(podPath(namespaces[0], 'db-0')) }),
  },
  {
    weight: 1,
    draw(workload, draw) {
      const set = draw.pick(workload.sets.filter(({ kind }) => kind === 'statefulsets'));
      if (!set) return undefined;
      const claim = `data-${set.name}-${draw.int(0, 5)}`;
      const path = `/api/v1/namespaces/${set.namespace}/persistentvolumeclaims/${claim}`;
      return { what: `delete ${claim}`, run: (api) => api.delete(path) };
    },
  },
  {
    weight: 2,
    draw(workload) {
      if (workload.nodes.length >= 4) return undefined;
      const name = workload.name('node');
      workload.nodes = [...workload.nodes, name];
      return { what: `add ${name}`, run: (api) => api.apply(nodePath(name), nodeObject(name)) };
    },
  },
  {
    weight: 1,
    draw(workload, draw) {
      const name = draw.pick(workload.nodes);
      if (name === undefined) return undefined;
      workload.nodes = workload.nodes.filter((other) => other !== name);
      return { what: `remove ${name}`, run: (api) => api.delete(nodePath(name)) };
    },
  },
  {
    weight: 3,
    draw(workload, draw) {
      const name = draw.pick([firstNode, ...workload.nodes]);
      const [what, patch] = draw.pick<[string, object]>([
        ['cordon', { spec: { unschedulable: true } }],
        ['uncordon', { spec: { unschedulable: null } }],
        ['taint', { spec: { taints: [{ key: 'chaos', effect: 'NoSchedule' }] } }],
        ['untaint', { spec: { taints: null } }],
        ['break', { metadata: { labels: { [notReadyLabel]: 'true' } } }],
        ['repair', { metadata: { labels: { [notReadyLabel]: null } } }],
      ]);
      return { what: `${what} ${name}`, run: (api) => api.mergePatch(nodePath(name), patch) };
    },
  },
];

/** Runs a step, and retries while the API server is unavailable. Ignores objects that are already deleted. */
export async function runWithRetries(api: Api, step: Step): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      await step.run(api);
      return;
    } catch (error) {
      if (error instanceof ApiError && error.status === 404) return;
      if (tries === 100) throw error;
      await sleep(200);
    }
  }
}
