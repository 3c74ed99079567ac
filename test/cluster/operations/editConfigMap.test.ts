import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { applyEdits } from '../../../src/base/text.ts';
import { parse } from '../../../src/manifests/yaml/parse.ts';
import { proposeIn } from '../../../src/manifests/yaml/proposal.ts';
import { editRequests, type FixRequest } from '../../../src/operations/edit/protocol.ts';
import { dialogText, findHeadline } from '../../../src/plans/dialog/dialogText.ts';
import { lookUpCause, found } from '../../../src/state/causes/cause.ts';
import { TestWorker } from '../../support/worker.ts';
import { untilReady } from '../controllers.ts';
import { effectsOn, perform, planOf, riskCodes, runPlan } from './commandSupport.ts';
import { claimTemplate, editWorld, setNamedDb, type Parts } from './editSupport.ts';

const cluster = await sharedCluster();
after(() => cluster.stop());

const data = { 'db.conf': '# sav 60\nsave 900\nauto-sav 1\nsav 60\n', mode: 'slow', tabs: 'a\n\tlisen 80\n' };
const variable = (name: string, key: string, field = 'configMapKeyRef') => ({
  name,
  valueFrom: { [field]: { name: 'conf', key } },
});
const mounted = {
  spec: { replicas: 0 },
  podSpec: { volumes: [{ name: 'files', configMap: { name: 'conf' } }] },
  container: {
    volumeMounts: [{ name: 'files', mountPath: '/etc/db' }],
    args: ['--prot=1'],
    env: [variable('MODE', 'mode')],
  },
};

async function configWorld(t: TestContext, parts: Parts = mounted) {
  const world = await editWorld(t, cluster, parts);
  await cluster.create(world.namespace, {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'conf' },
    data,
  });
  return {
    ...world,
    edit: await world.open(undefined, 'conf'),
    patch: (patch: object) => world.kubectl('patch', 'cm/conf', '-p', JSON.stringify(patch)),
  };
}

test("merges an edit with the changes of others, names the ConfigMap's users, and restarts nothing", async (t) => {
  const { namespace, worker, edit, patch, open } = await configWorld(t, {
    ...mounted,
    spec: { replicas: 1 },
  });
  const app = setNamedDb(namespace, { ...mounted, kind: 'DaemonSet' });
  await cluster.create(namespace, { ...app, kind: 'Deployment', metadata: { name: 'app' } });
  await untilReady(cluster, namespace, 'db');
  assert.deepEqual((await planOf(worker, edit.saving(edit.text))).steps, []);
  await patch({ data: { theirs: 'kept' } });
  const plan = await perform(worker, edit.replacing(['slow', 'fast']));
  assert.match(dialogText(plan).join(), /slow → fast.*Used by Deployment app, StatefulSet db\./);
  assert.deepEqual([effectsOn('Pod', plan), findHeadline(plan)], [[], undefined]);
  assert.deepEqual((await open(undefined, 'conf')).live['data'], { ...data, mode: 'fast', theirs: 'kept' });
});

test('applies nothing to a ConfigMap that is changed, immutable, replaced or read-only', async (t) => {
  const { worker, edit, patch, open, kubectl } = await configWorld(t);
  await assert.rejects(perform(worker, edit.replacing(['slow', '1'])), { reason: 'rejected' });
  await assert.rejects(perform(worker, edit.replacing(['ConfigMap', 'Secret'])), /kind can't be changed/);
  const operation = edit.replacing(['save 900', 'save 300']);
  const readOnly = new TestWorker({ kubeconfig: [cluster.kubeconfig], readOnlyContexts: ['*'] });
  t.after(() => readOnly.dispose());
  await assert.rejects(planOf(readOnly, operation), /is read-only/);
  const plan = await planOf(worker, operation);
  await patch({ data: { 'db.conf': 'theirs' } });
  assert.match(JSON.stringify(await runPlan(worker, operation, plan)), /edit-conflict/);
  await patch({ immutable: true });
  await assert.rejects(perform(worker, edit.replacing(['slow', 'fast'])), /immutable/);
  assert.match((await open(undefined, 'conf')).denial ?? '', /immutable/);
  await kubectl('delete', 'cm/conf');
  await kubectl('create', 'cm', 'conf', '--from-literal=mode=slow');
  await assert.rejects(perform(worker, edit.replacing(['slow', 'fast'])), /was replaced/);
});

test("warns of a removed key, a moved data directory and a ConfigMap's manager", async (t) => {
  const { namespace, worker, edit, patch, live } = await configWorld(t, {
    spec: { replicas: 1, ...claimTemplate() },
    container: {
      image: 'postgres:17',
      env: [variable('PGDATA', 'mode')],
      volumeMounts: [{ name: 'data', mountPath: '/data' }],
    },
  });
  await untilReady(cluster, namespace, 'db');
  const { risks } = await planOf(worker, edit.replacing(['mode:', 'other:']));
  assert.match(risks.map(({ headline }) => headline).join(), /can't start without the key "mode"/);
  const owner = { apiVersion: 'example.com/v1', kind: 'Database', name: 'shop', controller: true };
  await patch({ metadata: { ownerReferences: [{ ...owner, uid: (await live()).metadata.uid }] } });
  const codes = riskCodes(await planOf(worker, edit.replacing(['slow', '/tmp'])));
  assert.ok(codes.includes('data-unmounted') && codes.includes('managed'), codes.join());
});

test('warns if a mounted file moves the data, but not for other settings', async (t) => {
  const { namespace, worker, edit } = await configWorld(t, {
    ...mounted,
    spec: { replicas: 1, ...claimTemplate() },
  });
  await untilReady(cluster, namespace, 'db');
  const warns = async (line: string) =>
    riskCodes(await planOf(worker, edit.replacing(['save 900', line]))).includes('data-unmounted');
  assert.deepEqual(
    [await warns('dir /tmp'), await warns('datadir=/tmp'), await warns('save 1')],
    [true, true, false],
  );
});

test('warns if a file moves a data directory that is outside the volumes, but not for a comment', async (t) => {
  const { namespace, worker, patch, open } = await configWorld(t, {
    ...mounted,
    spec: { replicas: 1, ...claimTemplate() },
    container: {
      image: 'nats:2.11',
      args: ['-c', '/etc/db/db.conf'],
      volumeMounts: [...mounted.container.volumeMounts, { name: 'data', mountPath: '/data' }],
    },
  });
  await patch({ data: { 'db.conf': 'jetstream {\n  # defaults\n}\n' } });
  await untilReady(cluster, namespace, 'db');
  const edit = await open(undefined, 'conf');
  const warning = async (line: string) => {
    const { risks } = await planOf(worker, edit.replacing(['# defaults', line]));
    return risks.find(({ level }) => level === 'data')?.message ?? '';
  };
  assert.match(await warning('store_dir: /data'), /may no longer see the data in \/tmp\/nats/);
  assert.equal(await warning('# store_dir: /data'), '');
});

function problem(fix: 'key' | 'configuration', values: Record<string, string>): FixRequest {
  const cause = lookUpCause(found('node-gone', {}));
  return { cause: { ...cause, fix, values, remedy: 'Remedy.', object: { kind: 'Container', name: 'main' } } };
}

test('the fix for a crash selects the option that the error names', async (t) => {
  const { open, kubectl } = await configWorld(t);
  const selection = async (option: string) => {
    const { fix = assert.fail() } = await open(problem('configuration', { option }));
    const { text } = await open(undefined, fix.configMap);
    const { start, end } = proposeIn(text, parse(text).documents[0]?.root ?? assert.fail(), fix).range;
    return `${text.slice(0, start)}«${text.slice(start, end)}»${text.slice(end)}`;
  };
  assert.match(await selection('sav 60'), /^ +«sav 60»$/m);
  assert.match(await selection('sav=60'), /^ +«sav» 60$/m);
  assert.match(await selection('lisen'), /«lisen» 80/);
  assert.match(await selection('mode'), /mode: «slow»/);
  assert.match(await selection('prot "1"'), /--«prot»=1/);
  assert.match(await selection('MODE'), /name: «MODE»/);
  for (const option of ['', 'absent']) assert.match(await selection(option), /^«data»:/m);
  await kubectl('delete', 'cm/conf');
  assert.match(await selection(''), /containers:\s+- «/);
});

test("the fix for a missing key proposes a Secret's only key", async (t) => {
  const { open, kubectl } = await configWorld(t, {
    spec: { replicas: 0 },
    container: { env: [variable('PASSWORD', 'password', 'secretKeyRef')] },
  });
  await kubectl('create', 'secret', 'generic', 'conf', '--from-literal=db-password=hunter');
  const { text, fix } = await open(problem('key', { key: 'password', kind: 'Secret', name: 'conf' }));
  assert.equal(fix?.note, 'That is the only key of Secret conf.');
  const { edits } = proposeIn(text, parse(text).documents[0]?.root ?? assert.fail(), fix);
  assert.equal(applyEdits(text, edits), text.replace('key: password', 'key: db-password'));
});

test('the fix for a missing key names the keys that exist', async (t) => {
  const items = (key: string) => [{ key, path: 'file' }];
  const { open, kubectl } = await configWorld(t, {
    spec: { replicas: 0 },
    container: { env: [variable('PASSWORD', 'pasword', 'secretKeyRef')] },
    podSpec: {
      volumes: [
        { name: 'a', secret: { secretName: 'conf', items: items('db.cnf') } },
        { name: 'b', configMap: { name: 'complete', items: items('db.cnf') } },
        { name: 'c', projected: { sources: [{ configMap: { name: 'conf', items: items('db.cnf') } }] } },
      ],
    },
  });
  await kubectl('create', 'cm', 'complete', '--from-literal=db.cnf=');
  await kubectl(
    'create',
    'secret',
    'generic',
    'conf',
    '--from-literal=password=hunter',
    '--from-literal=rw-user=a',
  );
  const target = await open(problem('key', { key: 'pasword', kind: 'Secret', name: 'conf' }));
  assert.equal(target.fix?.note, 'Secret conf has these keys: password, rw-user.');
  assert.doesNotMatch(JSON.stringify(target), new RegExp(`hunter|${btoa('hunter')}`));
  const { set, text, fix = assert.fail() } = await open(problem('key', { key: 'db.cnf', kind: 'config' }));
  const { range } = proposeIn(text, parse(text).documents[0]?.root ?? assert.fail(), fix);
  assert.equal(range.start, text.lastIndexOf('db.cnf'));

  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], readSecrets: false });
  t.after(() => worker.dispose());
  const unread = await worker.client.request(editRequests.read, {
    set,
    problem: problem('key', { key: 'db.cnf', kind: 'secret' }),
  });
  assert.deepEqual([unread.fix?.path[4], unread.fix?.note], [{ name: 'a' }, 'Remedy.']);
});
