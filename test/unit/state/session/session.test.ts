import assert from 'node:assert/strict';
import type { ServerResponse } from 'node:http';
import { test } from 'node:test';
import { formatKey } from '../../../../src/views/rows/keys.ts';
import type { Row } from '../../../../src/views/rows/rows.ts';
import { RowService } from '../../../../src/views/rowService.worker.ts';
import { Session } from '../../../../src/state/session/session.ts';
import { answerStatus, clientFor, FakeApiServer, targetFor } from '../../kube/support.ts';
import { FakeClock } from '../../fakeClock.ts';
import { until } from '../../waiting.ts';

const set = {
  metadata: { uid: 's', name: 'web', namespace: 'shop', resourceVersion: '1' },
  spec: { replicas: 2, template: { spec: { containers: [{ name: 'main' }] } } },
  status: { readyReplicas: 1 },
};

/** A session on a fake API server with one StatefulSet in namespace `shop`. */
class Bench implements AsyncDisposable {
  readonly server = new FakeApiServer();
  readonly clock = new FakeClock();
  session!: Session;
  rows!: RowService;
  /** Overrides the response to a list request. Return false to use the default response. */
  answer: (resource: string, response: ServerResponse, namespaced: boolean) => boolean = () => false;
  /** The result of SelfSubjectAccessReviews. */
  allowed = false;
  podWatch: ServerResponse | undefined;
  setWatch: ServerResponse | undefined;

  async start(): Promise<this> {
    await this.server.start();
    this.server.handle = (_request, response, url) => {
      if (url.pathname.endsWith('selfsubjectaccessreviews')) {
        return response.end(JSON.stringify({ status: { allowed: this.allowed } }));
      }
      if (url.searchParams.has('watch') && url.pathname.endsWith('/pods')) this.podWatch = response;
      if (url.searchParams.has('watch') && url.pathname.endsWith('/statefulsets')) this.setWatch = response;
      if (url.searchParams.has('watch')) return response.writeHead(200).flushHeaders();
      const resource = url.pathname.split('/').at(-1) ?? '';
      if (this.answer(resource, response, url.pathname.includes('/namespaces/'))) return undefined;
      const items = resource === 'statefulsets' && !url.pathname.includes('/default/') ? [set] : [];
      return response.end(JSON.stringify({ metadata: { resourceVersion: '1' }, items }));
    };
    const { clock } = this;
    const client = clientFor(this.server.url);
    this.session = new Session({ target: targetFor(this.server.url), client, clock, log: () => undefined });
    this.rows = new RowService(this.session, clock, () => undefined);
    this.session.start();
    return this;
  }

  pods(): readonly Row[] {
    return this.rows.children('sets', formatKey({ type: 'set', context: 'ctx', uid: 's' }));
  }

  states(): readonly string[] {
    return this.pods().map((row) => (row.type === 'ordinal' ? row.state : row.type));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.rows.dispose();
    this.session.dispose();
    await this.server[Symbol.asyncDispose]();
  }
}

test('shows pods as loading, not as missing, until the pod list is complete', async () => {
  await using bench = new Bench();
  let pods: ServerResponse | undefined;
  bench.answer = (resource, response) => {
    if (resource === 'pods') pods = response;
    return resource === 'pods';
  };
  await bench.start();
  await until('the StatefulSet is there', () => bench.pods().length > 0 && pods !== undefined);
  assert.deepEqual(bench.states(), ['loading', 'loading']);
  const [namespace] = bench.rows.children('sets', '');
  const [row] = bench.rows.children('sets', namespace?.key ?? '');
  assert.ok(
    row?.type === 'statefulset' && row.ready === 1 && !row.unready,
    'uses the count of the controller',
  );
  const changed: string[] = [];
  bench.rows.onDidChange(({ changes }) => changed.push(...changes.map(({ key }) => key)));
  pods?.end(JSON.stringify({ metadata: { resourceVersion: '1' }, items: [] }));
  await until('the pods are listed', () => bench.session.listed(['pods'], 'shop'));
  bench.clock.advance(200);
  assert.ok(changed.length > 0, 'an empty list is a change, too');
  assert.deepEqual(bench.states(), ['missing', 'waiting']);
});

test('pushes the first sets without a delay', async () => {
  await using bench = await new Bench().start();
  assert.deepEqual(bench.rows.children('sets', ''), []);
  const changed: string[] = [];
  bench.rows.onDidChange(({ changes }) => changed.push(...changes.map(({ key }) => key)));
  await until('the sets are listed', () => bench.session.listed(['statefulsets', 'daemonsets'], 'shop'));
  assert.deepEqual(changed, ['']);
});

test('reports that the last set is gone, and that there is one again', async () => {
  await using bench = await new Bench().start();
  await until('the watches', () => bench.session.state.watch.type === 'live' && bench.setWatch !== undefined);
  let isEmpty = false;
  bench.session.onDidChange(() => (isEmpty = bench.session.state.empty));
  for (const type of ['DELETED', 'ADDED']) {
    bench.setWatch?.write(`${JSON.stringify({ type, object: set })}\n`);
    await until('the change of the state', () => isEmpty === (type === 'DELETED'));
  }
});

test('checks the pods of ready sets only after all pods have loaded', async (t) => {
  await using bench = new Bench();
  let pods: ServerResponse | undefined;
  const list = (...items: object[]): string => JSON.stringify({ metadata: { resourceVersion: '1' }, items });
  const status = { readyReplicas: 2, numberReady: 2, desiredNumberScheduled: 2 };
  bench.answer = (resource, response) => {
    if (resource === 'pods') pods = response;
    else if (!resource.endsWith('sets')) return false;
    else response.end(list({ ...set, metadata: { ...set.metadata, uid: resource }, status }));
    return true;
  };
  await bench.start();
  const podsOf = t.mock.method(bench.session.store, 'podsOf');
  const rows = (): readonly Row[] =>
    bench.rows.children('sets', formatKey({ type: 'namespace', context: 'ctx', name: 'shop' }));
  await until('the sets are there', () => rows().length === 2 && pods !== undefined);
  assert.ok(rows().every((row) => 'ready' in row && row.ready === 2 && row.expandable));
  assert.equal(podsOf.mock.callCount(), 0);
  pods?.end(list());
  await until('the pods are listed', () => bench.session.listed(['pods'], 'shop'));
  assert.deepEqual(
    rows().map((row) => 'ready' in row && row.ready),
    [0, 0],
  );
});

test('shows the first pods of a long list, and applies later lists at once', async () => {
  await using bench = new Bench();
  const pages: ServerResponse[] = [];
  bench.answer = (resource, response) => {
    if (resource === 'pods') pages.push(response);
    return resource === 'pods';
  };
  const ownerReferences = [{ kind: 'StatefulSet', name: 'web', uid: 's', controller: true }];
  const pod = (name: string, uid = name): object => ({
    metadata: { uid, name, namespace: 'shop', resourceVersion: '1', ownerReferences },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
  });
  await bench.start();
  await until('the first page is requested', () => pages.length === 1);
  pages[0]?.end(JSON.stringify({ metadata: { resourceVersion: '1', continue: 'x' }, items: [pod('web-0')] }));
  await until('the first pod is there', () => bench.states()[0] === 'ready' && pages.length === 2);
  assert.deepEqual(bench.states(), ['ready', 'loading']);
  pages[1]?.end(JSON.stringify({ metadata: { resourceVersion: '1' }, items: [] }));
  await until('the pods are listed', () => bench.session.listed(['pods'], 'shop'));
  assert.deepEqual(bench.states(), ['ready', 'missing']);

  await until('the pods are watched', () => bench.podWatch !== undefined);
  bench.podWatch?.end(
    `${JSON.stringify({ type: 'ERROR', object: { kind: 'Status', code: 410, reason: 'Expired' } })}\n`,
  );
  await until('the pods are listed again', () => pages.length === 3);
  const seen: string[] = [];
  const { store } = bench.session;
  store.onDidChange(() =>
    seen.push(
      store
        .podsOf('s')
        .map(({ meta }) => meta.uid)
        .join(),
    ),
  );
  pages[2]?.end(
    JSON.stringify({ metadata: { resourceVersion: '2', continue: 'x' }, items: [pod('web-0', 'new')] }),
  );
  await until('the last page is requested', () => pages.length === 4);
  pages[3]?.end(JSON.stringify({ metadata: { resourceVersion: '2' }, items: [] }));
  await until('the old pod is gone', () => !store.pod('web-0'));
  assert.deepEqual(seen, ['new']);
});

test('shows pods as unknown if the user has no permission to list them', async () => {
  await using bench = new Bench();
  bench.answer = (resource, response) => {
    if (resource === 'pods') answerStatus(response, 403, 'Forbidden');
    return resource === 'pods';
  };
  await bench.start();
  bench.session.setNamespaces(['shop'], []);
  await until('the pods are denied', () => bench.session.denied('pods', 'shop') !== undefined);
  await until('the StatefulSet is there', () => bench.pods().length > 0);
  assert.deepEqual(bench.states(), ['unknown', 'unknown']);
});

test('shows all namespaces again after a starting server denied access to them', async () => {
  await using bench = new Bench();
  let starting = true;
  bench.answer = (_resource, response, namespaced) => {
    if (starting && !namespaced) answerStatus(response, 403, 'Forbidden');
    return starting && !namespaced;
  };
  await bench.start();
  await until("only the context's namespace is shown", () => bench.session.namespaces?.[0] === 'default');
  starting = false;
  bench.allowed = true;
  await bench.clock.advanceUntil(
    'it checks the permission again',
    () => bench.session.namespaces === undefined,
    500,
  );
  await until('everything is listed', () => bench.session.state.watch.type === 'live');
  assert.equal(bench.pods().length, 2);
});

test('keeps the last known state of a starting pod during an outage, and catches up afterwards', async () => {
  await using bench = new Bench();
  const pod = {
    metadata: {
      uid: 'p',
      name: 'web-0',
      namespace: 'shop',
      creationTimestamp: new Date(0).toISOString(),
      ownerReferences: [{ kind: 'StatefulSet', name: 'web', uid: 's', controller: true }],
    },
    spec: { nodeName: 'n1', containers: [{ name: 'main' }] },
    status: { phase: 'Pending' },
  };
  bench.answer = (resource, response) =>
    resource === 'pods' &&
    Boolean(response.end(JSON.stringify({ metadata: { resourceVersion: '1' }, items: [pod] })));
  await bench.start();
  const { session, server, clock } = bench;
  await until('the watches', () => session.state.watch.type === 'live' && bench.podWatch !== undefined);
  const before = bench.pods();

  const { handle } = server;
  const investigated: string[] = [];
  let isDown = true;
  server.handle = (request, response, url) => {
    if (url.search.includes('involvedObject.uid')) investigated.push(url.search);
    return isDown ? answerStatus(response, 503, 'ServiceUnavailable') : handle(request, response, url);
  };
  bench.podWatch?.destroy();
  await until('the outage is noticed', () => session.state.watch.type === 'retrying');
  await clock.advanceUntil('five minutes have passed', () => clock.now() > 300_000, 10_000);
  assert.deepEqual(bench.pods(), before);
  assert.deepEqual(investigated, []);
  assert.equal(bench.rows.sources.now, 0, 'no limit for a starting pod can expire');

  isDown = false;
  await clock.advanceUntil('the pod is investigated', () => investigated.length > 0);
  assert.equal(bench.rows.sources.now, clock.date());
});
