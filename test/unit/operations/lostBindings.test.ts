import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Operation } from '../../../src/operations/operation.ts';
import { findHeadline } from '../../../src/plans/dialog/dialogText.ts';
import { types } from '../../../src/plans/model/item.ts';
import { apiWithSet, db, deleting, type FakeApi, ref } from '../plans/fakeApi.ts';

const account = (namespace: string, name = 'reader') => ({ kind: 'ServiceAccount', namespace, name });
const roleRef = { kind: 'ClusterRole', name: 'read' };
const subjects = [account('shop')];
const binding = ref('ClusterRoleBinding', 'binding');
const runningAs = (serviceAccountName: string | null) => ({ template: { spec: { serviceAccountName } } });

function applying(...wanted: readonly object[]): Operation {
  const { apiVersion, kind } = types.ClusterRoleBinding;
  const text = JSON.stringify({ apiVersion, kind, metadata: { name: 'binding' }, roleRef, subjects: wanted });
  return {
    type: 'apply',
    namespace: 'shop',
    objects: [{ apiVersion, kind, namespace: undefined, name: 'binding', text }],
  };
}

const unbind = deleting('nothing', binding);
const withSubject = (subject: object) => (api: FakeApi) =>
  api.put('ClusterRoleBinding', 'binding', { subjects: [subject] });

const cases: Record<string, readonly [losers: string, Operation, prepare?: (api: FakeApi) => void]> = {
  'a copy takes the binding': ['db', applying(account('copy'))],
  'the binding is deleted': ['db', unbind],
  'its role is deleted': ['db', deleting('nothing', ref('ClusterRole', 'read'))],
  'a RoleBinding is deleted': [
    'db',
    deleting('nothing', ref('RoleBinding', 'local')),
    (api) =>
      api.put('RoleBinding', 'local', {
        roleRef: { kind: 'Role', name: 'lease' },
        subjects: [{ ...account(''), namespace: undefined }],
      }),
  ],
  'the subject is its user': [
    'db',
    unbind,
    withSubject({ kind: 'User', name: 'system:serviceaccount:shop:reader' }),
  ],
  'the subject is its group': [
    'db',
    unbind,
    withSubject({ kind: 'Group', name: 'system:serviceaccounts:shop' }),
  ],
  'it runs as the default account': [
    'db',
    unbind,
    (api) => (
      withSubject(account('shop', 'default'))(api),
      api.put('StatefulSet', 'db', { spec: runningAs(null) })
    ),
  ],
  'other workloads use the account': [
    'backup,client,db,web',
    unbind,
    (api) => {
      api.put('Deployment', 'web', { spec: runningAs('reader') });
      api.put('CronJob', 'backup', { spec: { jobTemplate: { spec: runningAs('reader') } } });
      api.put('Pod', 'client', runningAs('reader').template);
    },
  ],
  'a subject is added': ['', applying(account('shop'), account('copy'))],
  'the workload is deleted, too': ['', deleting('nothing', binding, db)],
  'the workload is stopped': ['', unbind, (api) => api.put('StatefulSet', 'db', { spec: { replicas: 0 } })],
  'the workload has another account': [
    '',
    unbind,
    (api) => api.put('StatefulSet', 'db', { spec: runningAs('other') }),
  ],
  'another binding grants the role': [
    '',
    unbind,
    (api) => api.put('ClusterRoleBinding', 'second', { roleRef, subjects }),
  ],
};
for (const [when, [losers, operation, prepare]] of Object.entries(cases)) {
  test(`${losers ? 'warns' : "doesn't warn"} of a lost binding if ${when}`, async () => {
    const api = apiWithSet(runningAs('reader'));
    api.put('ClusterRole', 'read');
    api.put('ClusterRoleBinding', 'binding', { roleRef, subjects });
    prepare?.(api);
    const plan = await api.plan(operation);
    const objects = plan.risks.flatMap((risk) => (risk.code === 'binding-lost' ? risk.objects : []));
    assert.equal(
      objects
        .map(({ name }) => name)
        .sort()
        .join(),
      losers,
    );
    assert.ok(plan.steps.length > 0);
    assert.equal(/permissions/.test(findHeadline(plan) ?? ''), losers !== '');
  });
}

test("says so if the workloads of the account can't be listed", async () => {
  const api = apiWithSet(runningAs('reader'));
  api.put('ClusterRoleBinding', 'binding', { roleRef, subjects });
  api.failLists('StatefulSet', 403);
  const { risks } = await api.plan(applying(account('copy')));
  assert.match(
    risks.find(({ code }) => code === 'binding-lost')?.message ?? '',
    /Couldn't check.*shop\/reader/,
  );
});
