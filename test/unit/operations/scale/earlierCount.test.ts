import assert from 'node:assert/strict';
import { test } from 'node:test';
import { editable } from '../../../../src/operations/edit/editable.ts';
import { readCounts } from '../../../../src/operations/scale/readCounts.worker.ts';
import { merged } from '../../../../src/plans/model/mergePatch.ts';
import { apiError, apiWithSet, db, editing, type FakeApi } from '../../plans/fakeApi.ts';

const NOTE = 'kubesets/stopped';

const noteOf = (api: FakeApi) => api.get('StatefulSet', 'db')?.metadata?.annotations?.[NOTE];
const change = (api: FakeApi, spec: object) => api.put('StatefulSet', 'db', { spec });
const planScale = (api: FakeApi, replicas: number) => api.plan({ type: 'scale', set: db, replicas });

async function scale(api: FakeApi, replicas: number): Promise<void> {
  assert.equal(await api.run(await planScale(api, replicas)), '');
  assert.equal(api.get('StatefulSet', 'db')?.spec?.replicas, replicas);
}

async function proposal(api: FakeApi): Promise<string> {
  const set = {
    ...db,
    namespace: 'shop',
    context: 'ctx',
    uid: api.get('StatefulSet', 'db')?.metadata?.uid ?? '',
  };
  const { proposed } = await readCounts(api, set, new AbortController().signal);
  return `${proposed?.source} ${proposed?.replicas}`;
}

/** Returns a set that had 5 replicas. Its 2 claims suggest another count. */
async function stopped(): Promise<FakeApi> {
  const api = apiWithSet({ replicas: 5 });
  await scale(api, 0);
  return api;
}

const afterStop: Record<string, readonly [expected: string, (api: FakeApi) => unknown]> = {
  nothing: ['note 5', () => undefined],
  'a new label': ['note 5', (api) => api.put('StatefulSet', 'db', { metadata: { labels: { a: 'b' } } })],
  'a change of the template': [
    'note 5',
    (api) => change(api, { template: { metadata: { labels: { a: 'b' } } } }),
  ],
  'an edit': ['note 5', async (api) => api.run(await api.plan(editing(api, { minReadySeconds: 5 })))],
  'a re-creation': ['note 5', async (api) => api.run(await api.plan(editing(api, { serviceName: 'other' })))],
  'a start and a stop by another tool': [
    'claims 2',
    (api) => [3, 0].map((replicas) => change(api, { replicas })),
  ],
  'a start and a stop by another tool, and a re-creation': [
    'claims 2',
    async (api) => {
      for (const replicas of [3, 0]) change(api, { replicas });
      await api.run(await api.plan(editing(api, { serviceName: 'other' })));
    },
  ],
  'a start by another tool, and our stop': ['note 3', (api) => (change(api, { replicas: 3 }), scale(api, 0))],
  'a copy of the set': ['claims 2', (api) => api.put('StatefulSet', 'db', { metadata: { uid: 'copy' } })],
};
for (const [what, [expected, act]] of Object.entries(afterStop)) {
  test(`proposes ${expected} after a stop and ${what}`, async () => {
    const api = await stopped();
    await act(api);
    assert.equal(await proposal(api), expected);
  });
}

test('reads a note with further fields, and ignores a damaged one', async () => {
  const api = await stopped();
  const note = noteOf(api) ?? '';
  const damaged = [
    '',
    '5',
    note.replace('=5', '=-1'),
    note.replace('=5', '=x'),
    note.replace('generation=2', 'generation=3'),
  ];
  for (const text of [`${note},backup=a`, ...damaged]) {
    api.put('StatefulSet', 'db', { metadata: { annotations: { [NOTE]: text } } });
    assert.equal(await proposal(api), damaged.includes(text) ? 'claims 2' : 'note 5', text);
  }
});

test('the plan shows the note and its removal, and neither is an extra', async () => {
  const api = apiWithSet({ replicas: 5 });
  const commands = async (replicas: number) => {
    const { kubectl, extras } = await planScale(api, replicas);
    assert.deepEqual(extras, []);
    await scale(api, replicas);
    return kubectl.slice(1).map((command) => command.slice(2));
  };
  const annotate = ['annotate', 'statefulset/db'];
  assert.deepEqual(await commands(0), [
    [...annotate, `${NOTE}=replicas=5,generation=2,uid=db`, '--overwrite'],
  ]);
  assert.equal(editable(api.get('StatefulSet', 'db') ?? {}).metadata?.annotations, undefined);
  assert.deepEqual(await commands(4), [[...annotate, `${NOTE}-`]]);
  assert.equal(noteOf(api), undefined);
  assert.deepEqual(await commands(3), []);
});

const obstacles: Record<string, (api: FakeApi) => void> = {
  'may only scale'(api) {
    api.onRequest = ({ method, path }) => {
      if (method === 'PATCH' && !path.endsWith('/scale')) throw apiError(403);
    };
  },
  'has a webhook that changes each patched set'(api) {
    api.admit = (set) =>
      set.metadata?.annotations?.[NOTE] ? merged(set, { spec: { minReadySeconds: 9 } }) : set;
  },
};
for (const [who, prepare] of Object.entries(obstacles)) {
  test(`a user who ${who} stops it without a note, and is told so`, async () => {
    const api = apiWithSet({ replicas: 5 });
    prepare(api);
    assert.ok((await planScale(api, 0)).risks.some(({ code }) => code === 'count-not-noted'));
    await scale(api, 0);
    assert.deepEqual([api.writes, await proposal(api)], [['PATCH db'], 'claims 2']);
  });
}

test('writes no note if the set has been scaled again in the meantime', async () => {
  const api = apiWithSet({ replicas: 5 });
  const plan = await planScale(api, 0);
  api.onRequest = () => {
    if (api.writes.length === 1) change(api, { replicas: 1 });
  };
  assert.equal(await api.run(plan), '');
  assert.equal(noteOf(api), undefined);
});
