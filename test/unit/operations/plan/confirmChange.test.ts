import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import { UserError } from '../../../../src/base/errors.ts';
import { fake } from '../../../support/fakeVscode.ts';
import { type DeletePlan, deleteRequests } from '../../../../src/operations/delete/protocol.ts';
import type { Permission } from '../../../../src/kube/api/types.ts';
import { planRequests } from '../../../../src/operations/plan/protocol.ts';

const { deleteObjects } = await import('../../../../src/operations/delete/deleteObjects.ui.ts');

const planned = (kind: string, resource: string, name: string, apiVersion = 'v1') => ({
  object: { text: '', apiVersion, kind, name, namespace: 'shop' },
  uid: name,
  exists: true,
  resource,
});

const plan: DeletePlan = {
  objects: [planned('StatefulSet', 'statefulsets', 'db', 'apps/v1'), planned('Service', 'services', 'web')],
  claims: [{ namespace: 'shop', name: 'data-db-0', uid: 'claim' }],
  deletes: { keep: ['db', 'web'], delete: ['db', 'web', 'claim'] },
  context: 'prod',
  server: 'https://prod',
};

/** Runs a deletion with a fake worker, and returns the delete requests. `denied` names a resource that the user lacks permission for. */
async function run(answers: readonly string[], denied = '', found = plan): Promise<readonly unknown[]> {
  const sent: unknown[] = [];
  const request = ({ method }: { method: string }, params: never): Promise<unknown> => {
    if (method === deleteRequests.planDelete.method) return Promise.resolve(found);
    if (method === planRequests.terminatingClaims.method) return Promise.resolve({ names: [] });
    if (method === planRequests.checkChange.method) {
      const { needs } = params as { needs: readonly Permission[] };
      return needs.some(({ resource }) => resource === denied)
        ? Promise.reject(new UserError({ code: 'forbidden', message: denied }))
        : Promise.resolve(false);
    }
    const { claims, dryRun = false } = params as { claims: string; dryRun?: boolean };
    sent.push(dryRun ? `try ${claims}` : claims);
    return Promise.resolve(undefined);
  };
  const worker = { request, on: () => ({ dispose: () => undefined }) };
  fake.reset(...answers);
  await deleteObjects({ worker, settings: { cluster: { kubeconfig: [] } } } as never, []);
  return sent;
}

beforeEach(() => fake.reset());

test('asks which change to check in a dry run', async () => {
  const answers = ['Dry Run', 'Delete, Keep Claims', 'Delete with Claims and Data'];
  assert.deepEqual(await run(answers), ['try keep', 'delete']);
  assert.match(
    fake.texts('pick')[0] ?? '',
    /^Select the change to check\nDelete, Keep Claims\nDelete with Claims/,
  );
  assert.match(fake.texts('dialog')[1] ?? '', /\nDry run: the API server accepts "Delete, Keep Claims"\.\n/);
});

test('starts the dry run immediately if only one change is possible', async () => {
  const same = { ...plan, claims: [], deletes: { keep: ['db', 'web'], delete: ['db', 'web'] } };
  assert.deepEqual(await run(['Dry Run', 'Delete'], '', same), ['try delete', 'delete']);
  assert.match(fake.texts('dialog')[1] ?? '', /\nDry run: the API server accepts this change\.\n/);
});

test('requires only the permissions of the chosen option', async () => {
  assert.deepEqual(await run(['Delete, Keep Claims'], 'persistentvolumeclaims'), ['keep']);
  const withClaims = run(['Delete with Claims and Data'], 'persistentvolumeclaims');
  await assert.rejects(withClaims, { code: 'forbidden' });
  await assert.rejects(run(['Delete, Keep Claims'], 'statefulsets'), { code: 'forbidden' });
  assert.deepEqual(fake.texts('dialog'), [], 'asks nothing without permission');
});

test('copies the kubectl commands for the chosen option', async () => {
  assert.deepEqual(await run(['Copy as kubectl', 'Delete with Claims and Data']), []);
  const prefix = 'kubectl --context prod -n shop delete';
  assert.deepEqual(fake.clipboard.split(' &&\n'), [
    `${prefix} statefulsets.apps/db --cascade=foreground --ignore-not-found`,
    `${prefix} services/web --ignore-not-found`,
    `${prefix} persistentvolumeclaims/data-db-0 --ignore-not-found`,
  ]);
});

test('copies kubectl commands only for options that kubectl supports', async () => {
  const [set, ...others] = plan.objects;
  assert.ok(set);
  const retaining = { ...plan, objects: [{ ...set, retains: true as const }, ...others] };
  await run(['Copy as kubectl'], '', retaining);
  assert.match(fake.clipboard, /data-db-0/, 'the only choice with commands');
});
