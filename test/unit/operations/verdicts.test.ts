import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Operation } from '../../../src/operations/operation.ts';
import { readCounts } from '../../../src/operations/scale/readCounts.worker.ts';
import { isDangerous } from '../../../src/plans/dialog/outcomes.ts';
import { findRefusal, hasRisk } from '../../../src/plans/planFacts.ts';
import { formatMark, RESTORE_MARK } from '../../../src/state/objects/restoreMark.ts';
import { formatNote, specChecksum, STALE_AFTER, STOP_NOTE } from '../../../src/state/objects/stopNote.ts';
import { apiWithSet, db, deleting, editing, type FakeApi, ownedBy, podUsing, ref } from '../plans/fakeApi.ts';
import { backingUp, backUpStep, database, fakeBackup, postgres, restoring } from './backup/support.ts';

const CLAIMS = ['data-db-0', 'data-db-1'];
const HELPER = 'kubesets-files-1a2b3c4d-x1y2z';
const setRef = { ...db, namespace: 'shop', context: 'ctx' };

function stop(api: FakeApi, operation: 'backup' | 'restore', renewed?: number): FakeApi {
  api.put('StatefulSet', 'db', { spec: { replicas: 0 } });
  for (const name of ['db-0', 'db-1']) api.remove('Pod', name);
  const { generation } = api.get('StatefulSet', 'db')?.metadata ?? {};
  const note = formatNote({
    replicas: 2,
    generation,
    uid: 'db',
    operation,
    restart: 2,
    run: 'r1',
    renewed,
    spec: specChecksum(api.get('StatefulSet', 'db') ?? {}),
  });
  api.put('StatefulSet', 'db', { metadata: { annotations: { [STOP_NOTE]: note } } });
  return api;
}

function running(operation: 'backup' | 'restore', api = database()): FakeApi {
  return stop(api, operation, api.clock.date());
}

function mark(api: FakeApi, claims = CLAIMS, isLost = true): FakeApi {
  const text = formatMark({
    phase: 'swapping',
    run: 'r1',
    backup: 'b1',
    checksum: 'c',
    places: 'folder:',
    user: 0,
    isLost,
  });
  for (const name of claims) api.put('Claim', name, { metadata: { annotations: { [RESTORE_MARK]: text } } });
  return api;
}

const halfRestored = () => mark(stop(database(), 'restore'));
const refusalOf = async (api: FakeApi, operation: Operation) => findRefusal(await api.plan(operation));
const scaling = (replicas: number): Operation => ({ type: 'scale', set: db, replicas });
const browsing: Operation = {
  type: 'browse',
  claim: ref('Claim', 'data-db-1'),
  job: 'kubesets-files-x',
  image: 'busybox',
  user: 999,
};

function replacing(ordinal: number): Operation {
  return { type: 'replaceVolume', set: db, ordinal, claims: [ref('Claim', `data-db-${ordinal}`)] };
}

function applying(type: 'StatefulSet' | 'Claim' | 'Pod', name: string, fields: object): Operation {
  const { apiVersion, kind, namespace } = ref(type, name);
  const text = JSON.stringify({ apiVersion, kind, metadata: { name, namespace }, ...fields });
  return { type: 'apply', namespace: 'shop', objects: [{ apiVersion, kind, name, namespace, text }] };
}

const specOf = (api: FakeApi, replicas: number) => ({
  spec: { ...api.get('StatefulSet', 'db')?.spec, replicas },
});

const breaking: Record<string, (api: FakeApi) => Operation> = {
  Scale: () => scaling(2),
  'Scale of several sets': () => ({ type: 'scaleSeveral', scalings: [{ set: db, replicas: 2 }] }),
  Edit: (api) => editing(api, { minReadySeconds: 1 }),
  Restart: () => ({ type: 'restart', sets: [db] }),
  'Hold Rollout': () => ({ type: 'hold', set: db }),
  'Grow Volumes': () => ({ type: 'grow', set: db, template: 'data', size: '2Gi' }),
  'Replace Volume': () => replacing(0),
  'Browse Files': () => browsing,
  'Back Up': () => backingUp,
  'Restore, before it reads the backup': () => restoring('/missing'),
  'going back': () => ({ type: 'undoRestore', set: db, image: 'busybox' }),
  'Delete Workload': () => deleting('data', db),
  'Delete Volume Claim': () => deleting('nothing', ref('Claim', 'data-db-1')),
  'the deletion of the namespace': (api) => {
    api.put('Namespace', 'shop');
    return deleting('nothing', ref('Namespace', 'shop'), db);
  },
  'the deletion of its owner': (api) => {
    api.put('ConfigMap', 'owner');
    api.put('StatefulSet', 'db', ownedBy('ConfigMap', 'owner'));
    return deleting('nothing', ref('ConfigMap', 'owner'));
  },
  'the deletion of its Secret': () => deleting('nothing', ref('Secret', 'login')),
  'Apply of the set': (api) => applying('StatefulSet', 'db', specOf(api, 2)),
  'Apply of a claim': () =>
    applying('Claim', 'data-db-0', { spec: { resources: { requests: { storage: '2Gi' } } } }),
  'the deletion of its temporary pod': (api) => {
    api.put('Pod', HELPER, podUsing('data-db-0'));
    return { type: 'deletePods', pods: [ref('Pod', HELPER)] };
  },
  'a drain of its temporary pod': (api) => {
    const owner = { apiVersion: 'batch/v1', kind: 'Job', name: 'job', uid: 'job', controller: true };
    api.put('Pod', HELPER, podUsing('data-db-0'), { metadata: { ownerReferences: [owner] } });
    return { type: 'drain', node: 'n1' };
  },
};

for (const copy of ['backup', 'restore'] as const) {
  describe(`a running ${copy}`, () => {
    for (const [title, operationIn] of Object.entries(breaking)) {
      it(`refuses ${title}`, async () => {
        const api = copy === 'restore' ? mark(running(copy)) : running(copy);
        const { code, message = '' } = (await refusalOf(api, operationIn(api))) ?? {};
        assert.equal(code, 'copy-running', message);
        assert.match(message, /^db is being (backed up|restored)\. Wait .* after 45 seconds\.$/);
        assert.doesNotMatch(message, /again|annotation/);
      });
    }
  });
}

describe('a running copy', () => {
  it('leaves other sets, claims and nodes alone', async () => {
    const api = running('backup');
    api.put('StatefulSet', 'db-old', { spec: { ...api.get('StatefulSet', 'db')?.spec, replicas: 0 } });
    api.put('Claim', 'data-db-old-0', { spec: {} });
    for (const operation of [
      deleting('nothing', ref('StatefulSet', 'db-old')),
      { type: 'drain', node: 'n1' } as const,
    ])
      assert.equal(await refusalOf(api, operation), undefined);
  });

  it('counts as interrupted once its note is stale', async () => {
    const api = running('backup');
    api.pass(STALE_AFTER - 5_000);
    assert.equal((await refusalOf(api, scaling(2)))?.code, 'copy-running');
    api.pass(5_000);
    assert.equal(await refusalOf(api, scaling(2)), undefined);
  });

  it("is judged by the server's clock, which the first response tells", async () => {
    const serverTime = Date.UTC(2027, 0, 1);
    const api = stop(database(), 'backup', serverTime - STALE_AFTER);
    api.onRequest = () => api.clock.update(new Date(serverTime).toUTCString());
    assert.equal(await refusalOf(api, scaling(2)), undefined);
    assert.equal((await refusalOf(stop(api, 'backup', serverTime), scaling(2)))?.code, 'copy-running');
  });

  it("doesn't block forever with a time in the far future", async () => {
    assert.equal(await refusalOf(stop(database(), 'backup', Date.UTC(2999, 0)), scaling(2)), undefined);
  });

  it('stops a plan that was confirmed before it began', async () => {
    const api = database();
    api.put('Claim', 'data-db-2', { spec: {} });
    const plan = await api.plan(deleting('nothing', ref('Claim', 'data-db-2')));
    running('backup', api);
    assert.match(await api.run(plan), /db is being backed up/);
    assert.deepEqual(api.writes, []);
  });

  it('is found without further requests', async () => {
    const requestsIn = async (api: FakeApi) => {
      const paths: string[] = [];
      api.onRequest = ({ path }) => void paths.push(path);
      await api.plan({ type: 'hold', set: db });
      return paths;
    };
    const ordinary = await requestsIn(apiWithSet());
    assert.equal(ordinary.filter((path) => path.endsWith('/persistentvolumeclaims')).length, 2);
    for (const path of await requestsIn(running('backup', apiWithSet()))) assert.ok(ordinary.includes(path));
  });
});

for (const copy of ['backup', 'restore'] as const) {
  describe(`an interrupted ${copy} without marks`, () => {
    it('lets Scale start the set calmly, with its earlier count even after two edits', async () => {
      const api = stop(database(), copy);
      for (const minReadySeconds of [1, 2]) api.put('StatefulSet', 'db', { spec: { minReadySeconds } });
      const { proposed } = await readCounts(api, setRef, new AbortController().signal);
      assert.deepEqual(proposed, { replicas: 2, source: 'note' });
      const plan = await api.plan(scaling(2));
      assert.equal(isDangerous(plan), false);
      assert.equal(await api.run(plan), '');
      assert.deepEqual(api.get('StatefulSet', 'db')?.metadata?.annotations, {});
    });

    it('is over once another tool has started and stopped the set', async () => {
      const api = stop(database(), copy);
      for (const replicas of [1, 0]) api.put('StatefulSet', 'db', { spec: { replicas } });
      assert.equal((await backUpStep(api)).replicas, 0);
    });

    it('lets Back Up and Restore take over', async () => {
      for (const operation of [backingUp, restoring(await fakeBackup())])
        assert.equal(await refusalOf(stop(database(), copy), operation), undefined);
    });

    for (const title of ['Edit', 'Restart', 'Delete Workload', 'Delete Volume Claim']) {
      it(`is named by ${title}`, async () => {
        const api = stop(database(), copy);
        const plan = await api.plan(breaking[title]?.(api) ?? assert.fail());
        assert.equal(findRefusal(plan), undefined);
        const { message } = plan.risks.find(({ code }) => code === 'copy-interrupted') ?? {};
        assert.equal(message, `db is stopped only because its ${copy} was interrupted.`);
      });
    }
  });
}

it('a hold makes only Roll Back warn', async () => {
  const api = apiWithSet({ updateStrategy: { rollingUpdate: { partition: 1 } } });
  const template = { spec: { containers: [{ name: 'main', image: 'app:0' }] } };
  api.put('Revision', 'db-old', ownedBy('StatefulSet', 'db'), { revision: 0, data: { spec: { template } } });
  assert.ok(hasRisk(await api.plan({ type: 'rollBack', set: db }), 'hold-stays'));
  assert.ok(!hasRisk(await api.plan({ type: 'hold', set: db }), 'hold-stays'));
});

describe('half a restore', () => {
  it('is neither started nor backed up, and the refusal names the ways out', async () => {
    const api = halfRestored();
    for (const operation of [scaling(2), applying('StatefulSet', 'db', specOf(api, 2)), backingUp]) {
      const { code, message = '' } = (await refusalOf(api, operation)) ?? {};
      assert.equal(code, 'restore-unfinished');
      assert.match(message, /Run Restore.* Replace Volume/);
      assert.doesNotMatch(message, /annotation/);
    }
  });

  it('can be restored, edited and grown', async () => {
    const api = halfRestored();
    for (const operation of [
      restoring(await fakeBackup()),
      editing(api, postgres({ resources: { limits: { memory: '1Gi' } } })),
      { type: 'grow', set: db, template: 'data', size: '2Gi' } as const,
    ])
      assert.equal(await refusalOf(api, operation), undefined);
  });

  it('makes Browse Files warn', async () => {
    const plan = await halfRestored().plan(browsing);
    assert.equal(findRefusal(plan), undefined);
    assert.ok(plan.risks.some(({ code }) => code === 'half-restored'));
  });

  it("isn't started if the claims or pods can't be listed", async () => {
    for (const type of ['Claim', 'Pod'] as const) {
      const api = halfRestored();
      api.failLists(type, 403);
      assert.equal((await refusalOf(api, scaling(2)))?.code, 'restore-unfinished', type);
    }
  });

  it('gets no new pod after another tool has started one, but can be stopped and drained', async () => {
    const api = mark(database(), ['data-db-1']);
    for (const operation of [deleting('data', ref('Pod', 'db-1')), { type: 'restart', sets: [db] } as const])
      assert.equal((await refusalOf(api, operation))?.code, 'restore-unfinished');
    for (const operation of [scaling(0), { type: 'drain', node: 'n1' } as const])
      assert.equal(await refusalOf(api, operation), undefined);
  });

  it('gets no pod from a manifest', async () => {
    const refusal = await refusalOf(halfRestored(), applying('Pod', 'reader', podUsing('data-db-0')));
    assert.equal(refusal?.code, 'restore-unfinished');
  });

  it('stays protected after its set is deleted', async () => {
    const api = halfRestored();
    const [started, stopped] = [2, 0].map((count) => applying('StatefulSet', 'db', specOf(api, count)));
    assert.equal(await api.run(await api.plan(deleting('data', db))), '');
    const refusal = await refusalOf(api, started ?? assert.fail());
    assert.match(refusal?.message ?? '', /Apply its StatefulSet with 0 replicas/);
    assert.equal(await refusalOf(api, stopped ?? assert.fail()), undefined);
    assert.equal(await refusalOf(api, deleting('nothing', ref('Claim', 'data-db-0'))), undefined);
    assert.ok((await api.plan(browsing)).risks.some(({ code }) => code === 'half-restored'));
  });

  const waysOut = {
    'Replace Volume': replacing,
    'Delete Volume Claim': (ordinal: number) => deleting('nothing', ref('Claim', `data-db-${ordinal}`)),
  };
  for (const [title, operationFor] of Object.entries(waysOut)) {
    it(`ends with ${title} on each claim, and the set starts with its earlier count`, async () => {
      const api = halfRestored();
      for (const ordinal of [0, 1]) {
        assert.equal((await refusalOf(api, scaling(2)))?.code, 'restore-unfinished');
        assert.equal(await api.run(await api.plan(operationFor(ordinal))), '');
        assert.equal(api.get('Claim', `data-db-${ordinal}`), undefined);
      }
      const { proposed } = await readCounts(api, setRef, new AbortController().signal);
      assert.equal(await api.run(await api.plan(scaling(proposed?.replicas ?? 0))), '');
      assert.equal(api.get('StatefulSet', 'db')?.spec?.replicas, 2);
    });
  }

  it("doesn't let Replace Volume delete the unmarked claim of a stopped set", async () => {
    const api = mark(stop(database(), 'restore'), ['data-db-1']);
    assert.equal((await refusalOf(api, replacing(0)))?.code, 'no-member');
  });
});
