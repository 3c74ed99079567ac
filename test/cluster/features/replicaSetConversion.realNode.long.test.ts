import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, afterEach, before, describe, test } from 'node:test';
import type { V1Pod, V1StatefulSet } from '@kubernetes/client-node';
import { dump, loadAll } from 'js-yaml';
import type { Cluster } from '../../../dev/cluster/cluster.ts';
import { addDisk } from '../../../dev/cluster/realNode/disks.ts';
import { eventually, untilPasses } from '../../../dev/lib/waiting.ts';
import { mongodb } from '../../../src/manifests/scaffold/mongodb.ts';
import { scaffold } from '../../../src/manifests/scaffold/scaffold.ts';
import { secretValues } from '../../support/scaffoldSecret.ts';
import { TestWorker } from '../../support/worker.ts';
import { applying } from '../operations/clientSupport.ts';
import { perform, riskCodes } from '../operations/commandSupport.ts';
import { type Manifest, written } from '../operations/deleteSupport.ts';
import { realNodeCluster, skip, untilInitiated } from '../realNodeSupport.ts';

const ordinals = [0, 1, 2];

describe('the scaffold of a MongoDB replica set, applied over existing databases', { skip }, () => {
  let cluster: Cluster;
  let namespace: string;
  /** The first password of the current namespace. */
  let password: string | undefined;

  const kubectl = (...args: readonly string[]): Promise<string> => cluster.must(['-n', namespace, ...args]);
  const logOf = (ordinal: number): Promise<string> =>
    kubectl('logs', `db-${ordinal}`, '--container=initiate');

  async function untilRolledOut(): Promise<void> {
    const isDone = ({ metadata, spec, status }: V1StatefulSet): boolean =>
      status?.observedGeneration === metadata?.generation &&
      status?.currentRevision === status?.updateRevision &&
      status?.updatedReplicas === spec?.replicas &&
      status?.readyReplicas === spec?.replicas;
    const check = async (): Promise<boolean> =>
      (await cluster.list<V1StatefulSet>('statefulsets', namespace)).some(isDone);
    await eventually('the rollout', check, 420_000, 1_000);
  }

  /** Runs Apply Manifest, which must find no risk to the password. */
  async function applyText(text: string): Promise<void> {
    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
    const objects = (loadAll(text) as Manifest[]).map(written);
    const plan = await perform(worker, applying(namespace, ...objects)).finally(() => worker.dispose());
    assert.doesNotMatch(riskCodes(plan).join(), /password/);
    password ??= (await secretValues(cluster, namespace, 'db-root'))['password'];
    await untilRolledOut();
  }

  const apply = (replicas: string): Promise<void> =>
    applyText(scaffold(mongodb(), { name: 'db', namespace, replicas }, randomBytes).text);

  const setPassword = (value: string | undefined): Promise<string> =>
    kubectl('patch', 'secret', 'db-root', `--patch={"stringData":{"password":"${value}"}}`);

  async function start(name: string, replicas: string): Promise<void> {
    namespace = name;
    for (const ordinal of ordinals) await addDisk(cluster, namespace, `data-db-${ordinal}`);
    await apply(replicas);
  }

  async function evaluate(ordinal: number, script: string): Promise<string> {
    const url = `mongodb://root:${password}@localhost/shop?authSource=admin&readPreference=nearest`;
    const shell = ['env', 'HOME=/tmp', 'mongosh', '--quiet', url, '--eval', script];
    return (await kubectl('exec', `db-${ordinal}`, '--container=mongodb', '--', ...shell)).trim();
  }

  const write = (ordinal: number): Promise<string> =>
    evaluate(ordinal, `db.orders.insertOne({ _id: "from ${ordinal}" })`);
  const read = (ordinal: number): Promise<string> => evaluate(ordinal, 'db.orders.distinct("_id").join()');

  /** Waits for the reason in the third pod's log. Fails if the replica set is initiated instead. */
  async function assertRefused(reason: RegExp): Promise<void> {
    const hasAnswer = async (): Promise<boolean> => {
      const log = await logOf(2);
      return reason.test(log) || log.includes('Nothing left to do.');
    };
    await eventually(`${reason} in the log`, hasAnswer, 300_000, 2_000);
    assert.doesNotMatch(await logOf(2), /Nothing left to do/);
    for (const ordinal of [0, 1]) assert.match(await logOf(ordinal), /^db-2 initiates .*\n.* see the log /);
  }

  async function assertReplicated(): Promise<void> {
    await untilInitiated(kubectl, 'db');
    const hasSynced = 'db.hello().secondary || db.hello().isWritablePrimary';
    for (const ordinal of ordinals) {
      const check = async (): Promise<boolean> => (await evaluate(ordinal, hasSynced)) === 'true';
      await eventually(`the initial sync of db-${ordinal}`, check, 180_000, 2_000);
      assert.equal(await read(ordinal), 'from 0');
    }
  }

  before(async () => {
    cluster = await realNodeCluster();
  });
  afterEach(() => {
    password = undefined;
    return cluster.removeNamespace(namespace);
  });
  after(() => cluster.stop());

  test('keeps the documents of three independent databases', async () => {
    await start('three-with-data', '3');
    for (const ordinal of ordinals) await write(ordinal);
    await apply('replicaSet');
    await assertRefused(/Not initiated: that would erase .* of db-1 and db-2\. .* roll back/);

    await kubectl('rollout', 'undo', 'statefulset/db');
    await untilRolledOut();
    for (const ordinal of ordinals) assert.equal(await read(ordinal), `from ${ordinal}`);
  });

  test("starts with an init script after the log's step, and Apply replaces a crashing member", async (t) => {
    namespace = 'init-script';
    for (const ordinal of ordinals) await addDisk(cluster, namespace, `data-db-${ordinal}`);
    const { text } = scaffold(mongodb(), { name: 'db', namespace, replicas: 'replicaSet' }, randomBytes);
    const objects = loadAll(text) as V1StatefulSet[];
    const set = objects.find(({ kind }) => kind === 'StatefulSet') ?? assert.fail();
    const {
      volumes,
      containers: [server],
    } = set.spec?.template.spec ?? assert.fail();
    volumes?.push({ name: 'init', configMap: { name: 'init' } });
    server?.volumeMounts?.push({ name: 'init', mountPath: '/docker-entrypoint-initdb.d' });
    const data = { 'user.js': 'db.createUser({ user: "app", pwd: "example", roles: ["readWrite"] });' };
    const script = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'init', namespace }, data };
    await applyText([...objects, script].map((object) => dump(object)).join('---\n'));
    await assertRefused(/this command erases all their data, and copies that of db-0: kubectl /);

    await cluster.must(/: kubectl (.*)/.exec(await logOf(2))?.[1]?.split(' ') ?? assert.fail());
    await untilInitiated(kubectl, 'db');
    for (const ordinal of ordinals) {
      const users = () => evaluate(ordinal, 'db.getSiblingDB("admin").system.users.distinct("user").join()');
      await untilPasses(async () => assert.equal(await users(), 'app,root'), 180_000);
    }

    const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
    t.after(() => worker.dispose());
    const applySet = () => perform(worker, applying(namespace, written(set as never)));
    server?.args?.push('--oops');
    await applySet();
    const keepsCrashing = async () => {
      const pod = await cluster.get<V1Pod>('pod', 'db-2', namespace);
      return pod?.status?.containerStatuses?.some(({ restartCount }) => restartCount >= 2);
    };
    await eventually('db-2 keeps crashing', keepsCrashing, 300_000);
    server?.args?.pop();
    assert.deepEqual((await applySet()).extras, [{ type: 'replacePods', names: ['db-2'] }]);
    await untilRolledOut();
  });

  test('counts a user, and a collection in the database admin, as data', async () => {
    await start('internal-data', '3');
    await evaluate(1, 'db.createUser({ user: "app", pwd: "app", roles: [] })');
    await evaluate(2, 'db.getSiblingDB("admin").orders.insertOne({})');
    await apply('replicaSet');
    await assertRefused(/Not initiated: that would erase .* of db-1 and db-2\./);
  });

  test('replicates the data if only the first of three databases has any, and keeps their password', async () => {
    await start('first-with-data', '3');
    await write(0);
    await apply('replicaSet');
    await assertReplicated();
  });

  test('names a wrong password, and replicates one database once the Secret has the right one', async () => {
    await start('other-password', '1');
    await write(0);
    await setPassword('otherPassword');
    await apply('replicaSet');
    await assertRefused(/Not initiated: could not log in to the first pod: Authentication failed/);

    await setPassword(password);
    await kubectl('delete', 'pod', 'db-2');
    await eventually('the new pod', async () => (await cluster.list('pods', namespace)).length === 3);
    await kubectl('wait', '--for=condition=Ready', '--timeout=300s', 'pod/db-2');
    await assertReplicated();
  });
});
