import assert from 'node:assert/strict';
import { isSameJson } from '../../../src/base/json.ts';
import { type Api, type ApiRequest, type ApiResponse, changes } from '../../../src/kube/api/api.ts';
import { apiPath, apiRoot } from '../../../src/kube/api/paths.ts';
import type { Permission, RawObject } from '../../../src/kube/api/types.ts';
import type { Client } from '../../../src/kube/client.ts';
import { ServerClock } from '../../../src/kube/http/serverClock.ts';
import { fromResponse } from '../../../src/kube/http/serverErrors.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import { makePlan } from '../../../src/operations/planners.worker.ts';
import { findRefusal } from '../../../src/plans/planFacts.ts';
import { type AnySet, types } from '../../../src/plans/model/item.ts';
import { merged } from '../../../src/plans/model/mergePatch.ts';
import type { RunnablePlan } from '../../../src/plans/plan.worker.ts';
import { type Runner, runPlan } from '../../../src/plans/run.worker.ts';
import { fakeWatches } from '../../support/fakeWatches.ts';
import { FakeClock } from '../fakeClock.ts';

type TypeName = keyof typeof types;

const CLUSTER_SCOPED = new Set([
  'Node',
  'Namespace',
  'PersistentVolume',
  'StorageClass',
  'ClusterRole',
  'ClusterRoleBinding',
]);
const REASONS = {
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'NotFound',
  409: 'Conflict',
  422: 'Invalid',
  429: 'TooManyRequests',
  503: 'ServiceUnavailable',
};

export function apiError(code: keyof typeof REASONS, reason = REASONS[code]): Error {
  const text = JSON.stringify({ kind: 'Status', code, reason, message: reason });
  return fromResponse({ status: code, contentType: 'application/json', text }, 'https://fake');
}

/** Names an object in namespace `shop`, whose UID is its name. */
export function ref(type: TypeName, name: string) {
  const namespace = CLUSTER_SCOPED.has(types[type].kind) ? undefined : 'shop';
  return { ...types[type], namespace, name, uid: name };
}

export function ownedBy(type: TypeName, name: string): object {
  const { apiVersion, kind } = types[type];
  return { metadata: { ownerReferences: [{ apiVersion, kind, name, uid: name, controller: true }] } };
}

export const terminating = { metadata: { deletionTimestamp: '1970-01-01T00:00:00Z' } };

function pathOf(type: TypeName, name: string): string {
  return apiPath(types[type].apiVersion, types[type].resource, ref(type, name));
}

/**
 * A fake API server in memory, for changes between two requests. It checks preconditions, but has no
 * controllers and no finalizers, and selects only by one label or the node.
 */
export class FakeApi implements Api {
  readonly #time = new FakeClock();
  readonly #objects = new Map<string, AnySet>();
  #version = 0;
  readonly server = 'https://fake';
  readonly target = { context: { name: 'ctx' } };
  readonly clock = new ServerClock(this.#time);
  /** The accepted writes without dry runs, such as `DELETE db-0`. */
  readonly writes: string[] = [];
  /** If false, sets keep their `observedGeneration`. */
  observesChanges = true;
  /** Runs before each request. It can change objects, or throw. */
  onRequest: (request: ApiRequest) => void = () => undefined;
  /** Answers access reviews. */
  isAllowed = (_permission: Permission): boolean => true;
  /** Changes a patched object before it is stored, like a mutating webhook. */
  admit = (object: RawObject): unknown => object;

  get(type: TypeName, name: string): AnySet | undefined {
    return this.#objects.get(pathOf(type, name));
  }

  /** Creates or patches an object as another user. */
  put(type: TypeName, name: string, ...patches: readonly object[]): void {
    const { apiVersion, kind, namespace, uid } = ref(type, name);
    const before = this.get(type, name) ?? { apiVersion, kind, metadata: { namespace, name, uid } };
    this.#store(pathOf(type, name), patches.reduce<unknown>(merged, before) as AnySet);
  }

  remove(type: TypeName, name: string): void {
    this.#objects.delete(pathOf(type, name));
  }

  /** Runs `action` once, right before the first write with this method that isn't a dry run. */
  beforeFirst(method: ApiRequest['method'], action: () => void): void {
    this.onRequest = (request) => {
      if (request.method !== method || !changes(request)) return;
      this.onRequest = () => undefined;
      action();
    };
  }

  failLists(type: TypeName, code: 403 | 503): void {
    this.onRequest = ({ method = 'GET', path }) => {
      if (method === 'GET' && path.endsWith(`/${types[type].resource}`)) throw apiError(code);
    };
  }

  pass(ms: number): void {
    this.#time.advance(ms);
  }

  /** Lets time pass until the work is done. */
  during<T>(work: Promise<T>): Promise<T> {
    return this.#time.advanceDuring(work, 1_000);
  }

  get client(): Client {
    return this as Api as Client;
  }

  plan(operation: Operation): Promise<RunnablePlan> {
    return this.during(makePlan(this.client, operation));
  }

  runner(more: Partial<Runner> = {}): Runner {
    return {
      client: this.client,
      signal: new AbortController().signal,
      savedSets: { save: () => Promise.resolve(), forget: () => Promise.resolve() },
      watches: fakeWatches,
      report: () => undefined,
      findUnready: () => Promise.resolve(undefined),
      copyVolumes: () => assert.fail('No volume may be copied'),
      replacePod: () => assert.fail('No pod may be replaced'),
      ...more,
    };
  }

  /** Runs a plan without planning again, and returns the messages of its failures. */
  async run(plan: RunnablePlan, more?: Partial<Runner>): Promise<string> {
    assert.equal(findRefusal(plan), undefined);
    const { failures } = await this.during(runPlan(this.runner(more), plan));
    return failures.map(({ error }) => error.message).join('\n');
  }

  async json<T>(request: ApiRequest): Promise<T> {
    return (await this.request<T>(request)).body;
  }

  async request<T>(request: ApiRequest): Promise<ApiResponse<T>> {
    this.onRequest(request);
    const { method = 'GET' } = request;
    const body = method === 'GET' ? this.#read(request) : this.#write(request);
    return { status: 200, warnings: [], body: structuredClone(body) as T };
  }

  #read({ path, query }: ApiRequest): object {
    const known = Object.values(types);
    if (path === '/version') return { minor: '36' };
    if (path.startsWith('/openapi/')) return {};
    if (path.endsWith('/limitranges')) return { items: [] };
    if (path === '/apis') return { groups: [{ versions: [{ groupVersion: 'apps/v1' }] }] };
    const resources = known
      .filter(({ apiVersion }) => apiRoot(apiVersion) === path)
      .map(({ kind, resource: name }) => {
        return { kind, name, namespaced: !CLUSTER_SCOPED.has(kind), verbs: ['list', 'delete'] };
      });
    if (resources.length > 0) return { resources };
    const listed = known.find(({ resource }) => path.endsWith(`/${resource}`));
    if (!listed) return this.#existing(path);
    const [, key, value] = /^([\w-]+)=([\w-]+)$/.exec(String(query?.['labelSelector'])) ?? [];
    const node = /^spec\.nodeName=([^,]*)$/.exec(String(query?.['fieldSelector']))?.[1];
    const items = [...this.#objects.values()]
      .filter(({ kind, metadata }) => kind === listed.kind && (!key || metadata?.labels?.[key] === value))
      .filter(({ spec }) => node === undefined || ((spec as { nodeName?: string }).nodeName ?? '') === node);
    return { metadata: {}, items };
  }

  #write(request: ApiRequest): object {
    const { method, body: sent } = request;
    const text = typeof sent === 'string' ? sent : JSON.stringify(sent);
    const body = JSON.parse(text) as AnySet & { preconditions?: AnySet['metadata'] };
    if (request.path.endsWith('/eviction')) {
      const { deleteOptions } = body as { deleteOptions?: object };
      const path = request.path.replace(/\/eviction$/, '');
      const query = request.query ?? {};
      this.#write({ ...request, method: 'DELETE', path, query, body: deleteOptions });
      return { ...body, kind: 'Eviction' };
    }
    if (request.path.endsWith('accessreviews')) {
      const { resourceAttributes } = body.spec as { resourceAttributes: Permission };
      return { status: { allowed: this.isAllowed(resourceAttributes) } };
    }
    const path =
      method === 'POST'
        ? `${request.path}/${body.metadata?.name}`
        : request.path.replace(/\/(?:scale|ephemeralcontainers)$/, '');
    if (method === 'POST' && changes(request) && this.#objects.has(path))
      throw apiError(409, 'AlreadyExists');
    const live = method === 'POST' ? { metadata: { uid: `new-${this.#version}` } } : this.#existing(path);
    const expected = body.preconditions ?? body.metadata ?? {};
    for (const field of ['uid', 'resourceVersion'] as const)
      if (expected[field] && expected[field] !== live.metadata?.[field]) throw apiError(409);
    const result = method === 'DELETE' ? live : (this.admit(merged(live, body) as RawObject) as AnySet);
    if (!changes(request)) return result;
    this.writes.push(`${method} ${result.metadata?.name}`);
    if (method !== 'DELETE') return this.#store(path, result);
    this.#objects.delete(path);
    return result;
  }

  #existing(path: string): AnySet {
    const object = this.#objects.get(path);
    if (!object) throw apiError(404);
    return object;
  }

  #store(path: string, object: AnySet): AnySet {
    const before = this.#objects.get(path);
    const generation = (before?.metadata?.generation ?? 0) + Number(!isSameJson(before?.spec, object.spec));
    const stored = merged(object, {
      metadata: { generation, resourceVersion: String(++this.#version) },
      status: this.observesChanges ? { observedGeneration: generation } : {},
    }) as AnySet;
    this.#objects.set(path, stored);
    return stored;
  }
}

export const db = { ...ref('StatefulSet', 'db'), kind: 'StatefulSet' } as const;

export const claimSpec = { storageClassName: 'fast', resources: { requests: { storage: '1Gi' } } };

export function readiness(isReady: boolean): object {
  return {
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }] },
  };
}

export const crashing = merged(readiness(false), {
  status: { containerStatuses: [{ name: 'main', state: { waiting: { reason: 'CrashLoopBackOff' } } }] },
}) as object;

export function podUsing(claimName: string): object {
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName } }];
  return { spec: { nodeName: 'n1', containers: [{ name: 'main', image: 'app:1' }], volumes } };
}

export function addClaim(api: FakeApi, name: string, ...patches: readonly object[]): void {
  const volumeName = `pv-${name}`;
  const claimRef = { namespace: 'shop', name, uid: name };
  api.put('Claim', name, { spec: { ...claimSpec, volumeName }, status: { phase: 'Bound' } }, ...patches);
  api.put('Volume', volumeName, { spec: { claimRef, persistentVolumeReclaimPolicy: 'Delete' } });
}

/** Returns a server with the StatefulSet `db`, its two ready pods, and their claims and volumes. */
export function apiWithSet(spec: object = {}): FakeApi {
  const api = new FakeApi();
  const labels = { app: 'db' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image: 'app:1' }] } };
  const defaults = {
    replicas: 2,
    selector: { matchLabels: labels },
    template,
    updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 0 } },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimSpec }],
  };
  const status = { currentRevision: 'db-a', updateRevision: 'db-a' };
  api.put('Node', 'n1', { status: { conditions: [{ type: 'Ready', status: 'True' }] } });
  api.put('StorageClass', 'fast', { provisioner: 'fake' });
  api.put('StatefulSet', 'db', { spec: defaults, status }, { spec });
  const data = { spec: api.get('StatefulSet', 'db')?.spec };
  api.put('Revision', 'db-a', ownedBy('StatefulSet', 'db'), { revision: 1, data });
  for (const name of ['db-0', 'db-1']) {
    const metadata = { labels: { ...labels, 'controller-revision-hash': 'db-a' } };
    api.put(
      'Pod',
      name,
      { metadata },
      ownedBy('StatefulSet', 'db'),
      podUsing(`data-${name}`),
      readiness(true),
    );
    addClaim(api, `data-${name}`);
  }
  return api;
}

/** Returns the deletion of objects, like that of their rows. */
export function deleting(
  keep: 'data' | 'pods' | 'nothing',
  ...objects: readonly ReturnType<typeof ref>[]
): Operation {
  return { type: 'delete', namespace: 'shop', keep, objects: objects.map((one) => ({ ...one, text: '' })) };
}

/** Returns the operation that makes a change to the spec of `db` in Edit Workload. */
export function editing(api: FakeApi, spec: object): Operation {
  const base = api.get('StatefulSet', 'db') ?? {};
  return { type: 'edit', set: db, base, edited: merged(base, { spec }) as RawObject };
}
