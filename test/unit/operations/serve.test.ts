import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Operation } from '../../../src/operations/operation.ts';
import { planRequests } from '../../../src/operations/protocol.ts';
import { servePlans } from '../../../src/operations/serve.worker.ts';
import { apiWithSet, db, editing, type FakeApi } from '../plans/fakeApi.ts';

const target = { context: 'ctx', clusterId: 'first' };

/** Serves plans from a fake session. `sent` has the worker's requests to the other thread. */
function serve(api: FakeApi, protectedContexts: readonly string[] = []) {
  const handlers = new Map<unknown, (params: object, signal: AbortSignal) => Promise<unknown>>();
  const sent: unknown[] = [];
  const router = {
    on: handlers.set.bind(handlers),
    notify: () => undefined,
    request: async (_type: unknown, params: unknown) => void sent.push(params),
  };
  const sessions = {
    settings: { protectedContexts },
    openForCluster: async () => ({ client: api.client, store: target, target: api.target }),
    isReadOnly: () => false,
    keepAliveDuring: (_session: unknown, work: () => unknown) => work(),
  };
  servePlans({ router, sessions } as never, { backupsOf: () => assert.fail } as never);
  const run = async (operation: Operation) => {
    const handler = handlers.get(planRequests.run) ?? assert.fail();
    const request = { target, operation, confirmed: await api.plan(operation), id: 'run' };
    return api.during(handler(request, new AbortController().signal));
  };
  return { run, sent };
}

test('runs no failover drill in a protected context, even if it is confirmed', async () => {
  const { run } = serve(apiWithSet(), ['ctx']);
  await assert.rejects(run({ type: 'drill', set: db }), {
    code: 'forbidden',
    message: /is a protected context/,
  });
});

test('saves a set with the identity of its cluster, so that it is resumed only there', async () => {
  const api = apiWithSet();
  const { run, sent } = serve(api);
  await run(editing(api, { serviceName: 'other' }));
  assert.partialDeepStrictEqual(sent[0], { saved: { set: target }, isDone: false });
});
