import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { cancelled, UserError } from '../../../src/base/errors.ts';
import type { RunnablePlan } from '../../../src/plans/plan.worker.ts';
import type { Runner } from '../../../src/plans/run.worker.ts';
import type { Step } from '../../../src/plans/steps/table.worker.ts';
import { planWith } from '../operations/support.ts';
import {
  addClaim,
  apiError,
  apiWithSet,
  db,
  deleting,
  editing,
  FakeApi,
  podUsing,
  readiness,
  ref,
  terminating,
} from './fakeApi.ts';

// These tests run a plan without planning again, so only the checks between its steps can stop it.

const onDelete = { updateStrategy: { type: 'OnDelete', rollingUpdate: null } };
const policy = (persistentVolumeReclaimPolicy: string) => ({ spec: { persistentVolumeReclaimPolicy } });

/** Returns a fake for the replacement of pods, which records their names. */
function fakeReplacement(afterEach: () => void = () => undefined) {
  const replaced: string[] = [];
  const replacePod: Runner['replacePod'] = async ({ name }) => {
    replaced.push(name);
    afterEach();
    return { pod: name, readyAfter: 0, withoutEndpoints: null, nodes: ['n1', 'n1'], volumes: [] };
  };
  return { replaced, replacePod };
}

describe('after a failed step', () => {
  const deletions = (...groups: readonly (string | undefined)[]) =>
    planWith({
      steps: groups.map((group, i) => ({
        type: 'deletePod',
        extra: false,
        object: ref('Pod', `p${i}`),
        group,
      })),
    });
  const lostConnection = new UserError({ code: 'unreachable', message: 'Lost.' });

  for (const [title, plan, error, writes] of [
    ['only the steps of other groups run', deletions('a', 'b', 'a'), apiError(403), ['DELETE p1']],
    ['nothing runs if it has no group', deletions(undefined, 'b'), apiError(403), []],
    ['nothing runs if the connection is lost', deletions('a', 'b'), lostConnection, []],
  ] as const) {
    test(title, async () => {
      const api = new FakeApi();
      for (const name of ['p0', 'p1', 'p2']) api.put('Pod', name);
      api.beforeFirst('DELETE', () => assert.fail(error));
      assert.equal(await api.run(plan), error.message);
      assert.deepEqual(api.writes, writes);
    });
  }
});

test('a canceled run starts no further step', async () => {
  const api = apiWithSet();
  const plan = await api.plan({ type: 'deletePods', pods: [ref('Pod', 'db-0'), ref('Pod', 'db-1')] });
  const abort = new AbortController();
  api.beforeFirst('DELETE', () => abort.abort(cancelled()));
  await assert.rejects(api.run(plan, { signal: abort.signal }), { code: 'cancelled' });
  assert.deepEqual(api.writes, ['DELETE db-0']);
});

describe('the deletion of a claim', () => {
  const cases: readonly (readonly [string, (api: FakeApi) => void, RegExp])[] = [
    [
      'its volume is no longer retained',
      (api) => api.put('Volume', 'pv-old', policy('Delete')),
      /would now also delete/,
    ],
    [
      'a pod has begun to use it',
      (api) => api.put('Pod', 'backup', podUsing('old')),
      /Pod backup uses volume claim/,
    ],
    ["claims can't be read", (api) => api.failLists('Claim', 503), /Can't read persistentvolumeclaims/],
  ];
  for (const [title, change, message] of cases) {
    test(`stops if ${title}`, async () => {
      const api = new FakeApi();
      addClaim(api, 'old');
      api.put('Volume', 'pv-old', policy('Retain'));
      const plan = await api.plan(deleting('nothing', ref('Claim', 'old')));
      change(api);
      assert.match(await api.run(plan), message);
      assert.deepEqual(api.writes, []);
    });
  }

  test('by Replace Volume stops if someone undoes the retention of its volume', async () => {
    const api = apiWithSet();
    const plan = await api.plan({
      type: 'replaceVolume',
      set: db,
      ordinal: 1,
      claims: [ref('Claim', 'data-db-1')],
    });
    const report: Runner['report'] = ({ done }) => {
      if (done === 1) api.put('Volume', 'pv-data-db-1', policy('Delete'));
    };
    assert.match(await api.run(plan, { report }), /would now also delete \S+ shop\/data-db-1/);
    assert.deepEqual(api.writes, ['PATCH pv-data-db-1']);
  });
});

describe('the deletion of several objects', () => {
  test('reads nothing between its requests, however long they take', async () => {
    const api = apiWithSet();
    api.put('ConfigMap', 'settings');
    const plan = await api.plan(deleting('data', db, ref('ConfigMap', 'settings')));
    const methods: string[] = [];
    api.onRequest = ({ method = 'GET' }) => {
      methods.push(method);
      api.pass(60_000);
    };
    assert.equal(await api.run(plan), '');
    assert.deepEqual(methods, ['DELETE', 'DELETE', 'GET', 'GET']);
  });

  test('stops before a volume that a new claim has taken in the meantime', async () => {
    const api = new FakeApi();
    api.put('ConfigMap', 'settings');
    api.put('Volume', 'pv-new', policy('Retain'));
    const plan = await api.plan(deleting('nothing', ref('ConfigMap', 'settings'), ref('Volume', 'pv-new')));
    api.beforeFirst('DELETE', () => {
      api.pass(60_000);
      addClaim(api, 'new');
    });
    assert.match(await api.run(plan), /would now also delete/);
    assert.deepEqual(api.writes, ['DELETE settings']);
  });
});

describe('after a slow step, a claim that is being deleted by now stops', () => {
  const container = { name: 'repair' };
  const plans: Readonly<Record<string, (api: FakeApi) => Promise<RunnablePlan>>> = {
    'the deletion of its set': (api) => api.plan(deleting('data', db)),
    'an edit that removes its pod': (api) => api.plan(editing(api, { replicas: 1 })),
    'a manifest that removes its pod': (api) => {
      const { apiVersion, kind, spec } = api.get('StatefulSet', 'db') ?? {};
      const text = JSON.stringify({
        apiVersion,
        kind,
        metadata: { name: 'db' },
        spec: { ...spec, replicas: 1 },
      });
      return api.plan({ type: 'apply', namespace: 'shop', objects: [{ ...db, text }] });
    },
    'a re-creation, if a later step removes its pod': (api) =>
      api.plan(editing(api, { serviceName: 'other', replicas: 1 })),
    'the repair of its pod': async () =>
      planWith({
        steps: [
          { type: 'beginRepair', extra: false, object: ref('Pod', 'db-1'), check: container, container },
        ],
      }),
  };
  for (const [title, makePlan] of Object.entries(plans)) {
    test(title, async () => {
      const api = apiWithSet();
      api.put('ConfigMap', 'slow');
      const plan = await makePlan(api);
      const slowStep: Step = { type: 'patch', extra: false, object: ref('ConfigMap', 'slow'), patch: {} };
      api.beforeFirst('PATCH', () => {
        api.pass(60_000);
        api.put('Claim', 'data-db-1', terminating);
        api.beforeFirst('PATCH', () => assert.fail('The run went on'));
      });
      const steps = [...planWith({ steps: [slowStep] }).steps, ...plan.steps];
      assert.match(await api.run({ ...plan, steps }), /would now also delete \S+ shop\/data-db-1/);
      assert.deepEqual(api.writes, ['PATCH slow']);
    });
  }
});

describe('Restart with OnDelete', () => {
  const template = {
    spec: { containers: [{ name: 'main', image: 'app:1', envFrom: [{ secretRef: { name: 'keys' } }] }] },
  };
  const cases: readonly (readonly [string, (api: FakeApi) => void, RegExp])[] = [
    ["a pod that wouldn't come back", (api) => api.remove('Secret', 'keys'), /db-0 wouldn't come back now/],
    [
      'a pod that would take its claim with it',
      (api) => api.put('Claim', 'data-db-0', terminating),
      /would now also delete \S+ shop\/data-db-0/,
    ],
  ];
  for (const [title, change, message] of cases) {
    test(`stops before ${title}`, async () => {
      const api = apiWithSet({ ...onDelete, template });
      api.put('Secret', 'keys');
      const plan = await api.plan({ type: 'restart', sets: [db] });
      const { replaced, replacePod } = fakeReplacement(() => change(api));
      assert.match(await api.run(plan, { replacePod }), message);
      assert.deepEqual(replaced, ['db-1']);
    });
  }

  test('replaces no pod while another one is not ready', async () => {
    const api = apiWithSet(onDelete);
    const plan = await api.plan({ type: 'restart', sets: [db] });
    api.put('Pod', 'db-0', readiness(false));
    const { replaced, replacePod } = fakeReplacement();
    const waits: unknown[] = [];
    const report: Runner['report'] = ({ message }) => {
      if (!message.startsWith('Waiting')) return;
      if (waits.push([message, replaced.length]) === 2) api.put('Pod', 'db-0', readiness(true));
    };
    assert.equal(await api.run(plan, { replacePod, report }), '');
    assert.deepEqual(waits, Array(2).fill(['Waiting for db-0', 0]));
    assert.deepEqual(replaced, ['db-1', 'db-0']);
  });
});
