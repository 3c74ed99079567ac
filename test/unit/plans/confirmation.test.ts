import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Operation } from '../../../src/operations/operation.ts';
import { addClaim, apiWithSet, db, deleting, type FakeApi, ownedBy, ref } from './fakeApi.ts';

type Change = (api: FakeApi) => void;

interface Case {
  readonly operation: Operation;
  readonly before?: Change;
  /** Happens while the dialog is open. */
  readonly meanwhile: Change;
  readonly news: RegExp;
}

const reclaimPolicy =
  (persistentVolumeReclaimPolicy: string): Change =>
  (api) =>
    api.put('Volume', 'pv-data-db-1', { spec: { persistentVolumeReclaimPolicy } });

const cases: Readonly<Record<string, Case>> = {
  'the successor of an object': {
    operation: { type: 'deletePods', pods: [{ namespace: 'shop', name: 'db-1' }] },
    meanwhile: (api) => api.put('Pod', 'db-1', { metadata: { uid: 'successor' } }),
    news: /^Pod shop\/db-1 was created or replaced in the meantime\.$/,
  },
  'a pod that its set no longer re-creates': {
    operation: { type: 'deletePods', pods: [ref('Pod', 'db-1')] },
    meanwhile: (api) => api.put('StatefulSet', 'db', { spec: { replicas: 1 } }),
    news: /^db-1 won't come back\.$/,
  },
  'the data of a volume that is no longer retained': {
    operation: deleting('nothing', db),
    before: reclaimPolicy('Retain'),
    meanwhile: reclaimPolicy('Delete'),
    news: /^\S+ shop\/data-db-1 will be deleted with its data\.$/,
  },
  'an object that now stays, because it owns a claim': {
    operation: deleting('data', ref('ConfigMap', 'a'), ref('ConfigMap', 'b')),
    before(api) {
      for (const name of ['a', 'b']) api.put('ConfigMap', name);
    },
    meanwhile: (api) => addClaim(api, 'extra', ownedBy('ConfigMap', 'b')),
    news: /^ConfigMap shop\/b stays, because deleting it could lose data\.$/,
  },
  'the last ready pod, even if the controller would remove it later': {
    operation: { type: 'deletePods', pods: [ref('Pod', 'db-1')] },
    meanwhile: (api) => api.put('StatefulSet', 'db', { spec: { replicas: 0 } }),
    news: /^db goes down\./,
  },
  "another claim that a finalizer's controller may delete": {
    operation: deleting('data', ref('ConfigMap', 'a')),
    before: (api) => api.put('ConfigMap', 'a', { metadata: { finalizers: ['example.com/clean-up'] } }),
    meanwhile: (api) => addClaim(api, 'extra'),
    news: /can't predict what the controller/,
  },
  'a lower partition for the next pod': {
    operation: { type: 'continue', set: db, pods: 'next' },
    before: (api) =>
      api.put('StatefulSet', 'db', { spec: { updateStrategy: { rollingUpdate: { partition: 2 } } } }),
    meanwhile: (api) => api.put('StatefulSet', 'db', { spec: { replicas: 1 } }),
    news: /partition/,
  },
};

describe("a confirmation doesn't cover", () => {
  for (const [title, { operation, before, meanwhile, news }] of Object.entries(cases)) {
    test(title, async () => {
      const api = apiWithSet();
      before?.(api);
      const confirmed = await api.plan(operation);
      assert.deepEqual((await api.plan(operation)).findNews(confirmed), []);
      meanwhile(api);
      assert.match((await api.plan(operation)).findNews(confirmed).join('\n'), news);
    });
  }
});
