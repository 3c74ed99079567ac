import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { V1Pod } from '@kubernetes/client-node';
import { Cluster, startCluster } from '../../../dev/cluster/cluster.ts';
import { diskFolder } from '../../../dev/cluster/realNode/disks.ts';
import { killSandbox } from '../../../dev/cluster/realNode/killSandbox.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { UserError } from '../../../src/base/errors.ts';
import { systemFacts } from '../../../src/systems/images.ts';
import { skip } from '../realNodeSupport.ts';
import { cases, type Case } from './cases.ts';
import type { Client } from './clients.ts';
import {
  Deployment,
  isReady,
  keepsCrashing,
  restartsOf,
  START_TIMEOUT_MS,
  type Target,
} from './deployment.ts';
import { notApplicable } from '../../support/skips.ts';

// Runs the scaffolds unchanged with the real programs: in substitute images on the real node, or in their
// real images on the cluster in KUBESETS_KUBECONFIG. It creates and deletes the scaffolds' namespaces there.

const kubeconfig = process.env['KUBESETS_KUBECONFIG'];
const log = (line: string): void => console.error(line);

/** Returns the cluster for a case. Each case has its own real node, with only its image. */
async function clusterFor({ image }: Case): Promise<Target> {
  if (kubeconfig) return { kubeconfig, kubectlPath: 'kubectl' };
  assert.ok(image);
  if (skip) throw new UserError({ code: 'invalid', message: skip });
  return startCluster({ realNode: true, nodes: 0, images: [image], log });
}

/** Writes IDs, and remembers those that the server has acknowledged. */
class Orders {
  readonly acknowledged: number[] = [];
  readonly #client: Client;
  connection: string;
  #next = 1;

  constructor(client: Client, connection: string) {
    this.#client = client;
    this.connection = connection;
  }

  async write(count = 1): Promise<void> {
    for (let i = 0; i < count; i++) {
      const id = this.#next++;
      await this.#client.write(this.connection, id);
      this.acknowledged.push(id);
    }
  }

  /**
   * Writes until `work` ends. A write may fail in the meantime. Returns how many were acknowledged and how
   * many failed.
   */
  async during(work: Promise<void>): Promise<{ written: number; failed: number }> {
    const counts = { written: 0, failed: 0 };
    const done = work.then(() => true);
    while (!(await Promise.race([done, sleep(1_000, false)]))) {
      const [{ status }] = await Promise.allSettled([this.write()]);
      counts[status === 'fulfilled' ? 'written' : 'failed']++;
    }
    return counts;
  }

  usePassword(password: string): void {
    this.connection = this.connection.replace(/:\w+@/g, `:${password}@`);
  }

  async assertAllStored(): Promise<void> {
    const stored = new Set((await this.#client.read(this.connection)).match(/order-\d+/g));
    assert.deepEqual(
      this.acknowledged.filter((id) => !stored.has(`order-${id}`)),
      [],
    );
  }
}

/** Runs a subtest. If it fails, ends the case, because the later steps depend on it. */
async function step(t: TestContext, title: string, run: (t: TestContext) => Promise<void>): Promise<void> {
  let hasPassed = false;
  await t.test(title, async (own) => {
    await run(own);
    hasPassed = true;
  });
  assert.ok(hasPassed, `Failed: ${title}`);
}

type Data = NonNullable<Case['data']>;

interface Setup {
  readonly target: Target;
  readonly deployment: Deployment;
  readonly client: Client | undefined;
}

/** Connects the system's client, and writes the first orders. */
async function connect(t: TestContext, { deployment, client }: Setup, data: Data): Promise<Orders> {
  assert.ok(client);
  const row = await (data.port === undefined
    ? deployment.connectByName()
    : deployment.forwardAll(data.set, data.port));
  const { text, warnings } = await deployment.copy(row);
  const orders = new Orders(client, text);
  await step(t, 'its client writes with the copied connection string', async () => {
    assert.match(warnings.join(), data.warning ?? /^$/);
    await client.prepare?.(text);
    await orders.write(6);
    await orders.assertAllStored();
  });
  return orders;
}

async function checkData(t: TestContext, setup: Setup, data: Data): Promise<Orders> {
  const { target, deployment } = setup;
  const orders = await connect(t, setup, data);
  await step(t, `keeps the data when ${data.firstPod} is deleted`, async () => {
    await deployment.recreate(data.firstPod);
    await orders.assertAllStored();
  });
  if (target instanceof Cluster) {
    await step(t, `recovers when the sandbox of ${data.firstPod} is killed`, async () => {
      const before = await deployment.pod(data.firstPod, 'to be ready', isReady);
      killSandbox(target, before.metadata?.uid ?? '');
      await deployment.pod(
        data.firstPod,
        'to restart',
        (pod) => restartsOf(pod) > restartsOf(before) || keepsCrashing(pod),
      );
      await deployment.untilReady();
      await orders.write();
      await orders.assertAllStored();
    });
  }
  if (data.isClustered) {
    await step(t, 'loses no acknowledged write in a rolling restart', async (own) => {
      const { written, failed } = await orders.during(deployment.restart());
      own.diagnostic(`${written} writes were acknowledged, and ${failed} failed`);
      assert.ok(written > 1);
      await orders.write();
      await orders.assertAllStored();
    });
  }
  return orders;
}

async function checkPasswords(t: TestContext, setup: Setup, system: Case, orders: Orders): Promise<void> {
  const { deployment, client } = setup;
  const firstPod = system.data?.firstPod ?? assert.fail();
  const { spec } = await deployment.pod(firstPod, 'to be ready', isReady);
  const { image = '', readinessProbe } = spec?.containers[0] ?? {};
  const keepsFirstPassword = system.password === 'first start';
  assert.equal(systemFacts(image)?.keepsFirstPassword ?? false, keepsFirstPassword);

  await step(t, 'starts again after the password is changed only in the Secret', async () => {
    await deployment.changeSecret('onlyInSecret');
    await deployment.restart();
    await deployment.untilReady();
    if (!keepsFirstPassword) orders.usePassword('onlyInSecret');
    await orders.assertAllStored();
  });
  await step(
    t,
    'stays ready and starts again after the password is changed only in the database',
    async (own) => {
      // Its security index needs the module analysis-common.
      if (system.id === 'elasticsearch' && !kubeconfig)
        return own.skip(notApplicable("the substitute image can't store passwords"));
      assert.ok(client?.setPassword);
      await client.setPassword(orders.connection, 'onlyInDatabase');
      // This saves waiting for the kubelet to count three failures.
      const probe = readinessProbe?.exec?.command;
      if (probe) await deployment.kubectl('exec', firstPod, '--', ...probe);
      await deployment.recreate(firstPod);
      if (system.password !== 'every start') orders.usePassword('onlyInDatabase');
      await orders.assertAllStored();
    },
  );
}

async function checkSystem(t: TestContext, setup: Setup, system: Case): Promise<void> {
  const { data, password, checks = {} } = system;
  const { deployment, client } = setup;
  await step(t, 'becomes ready', () => deployment.apply());
  const orders = data && (await checkData(t, setup, data));
  const ends = (await deployment.pods()).flatMap(({ status }) => status?.containerStatuses ?? []);
  assert.ok(ends.every(({ lastState }) => lastState?.terminated?.reason !== 'OOMKilled'));
  if (orders && password) await checkPasswords(t, setup, system, orders);
  for (const [title, run] of Object.entries(checks))
    await step(t, title, () => run(deployment, orders?.connection ?? '', client as Client));
}

/** Kills the first pod as soon as it creates `file`. Its successor must be usable. */
async function checkInterruptedStart(t: TestContext, setup: Setup, data: Data, file: string): Promise<void> {
  const { target, deployment } = setup;
  assert.ok(target instanceof Cluster);
  const { namespace } = deployment;
  const getPod = () => target.get<V1Pod>('pod', data.firstPod, namespace);
  await deployment.create();
  const killed = await eventually('the first pod', async () => (await getPod())?.metadata?.uid);
  const path = join(diskFolder(target, namespace, `data-${data.firstPod}`), file);
  await eventually(file, () => existsSync(path), START_TIMEOUT_MS, 5);
  killSandbox(target, killed);
  await deployment.kubectl('delete', 'pod', data.firstPod, '--grace-period=1');
  await deployment.pod(data.firstPod, 'to start', (pod) => isReady(pod) || keepsCrashing(pod));
  await deployment.untilReady();
  await connect(t, setup, data);
}

/** Runs `check` with a cluster and a client for a case. Skips the test if they can't be installed. */
async function withSetup(
  t: TestContext,
  system: Case,
  check: (setup: Setup) => Promise<void>,
): Promise<void> {
  if (!system.image && !kubeconfig)
    return t.skip(notApplicable('needs its real image, and a cluster in KUBESETS_KUBECONFIG'));
  let client, target;
  try {
    client = await system.data?.client(log);
    target = await clusterFor(system);
  } catch (error) {
    // With real images, no system may be skipped.
    if (!(error instanceof UserError) || kubeconfig) throw error;
    return t.skip(`${error.message} ${error.remedy ?? ''}`.trim());
  }
  if (target instanceof Cluster) t.after(() => target.stop());
  await using deployment = await new Deployment(target, system.id, system.answers ?? {}).inNewNamespace();
  try {
    await check({ target, deployment, client });
  } catch (error) {
    log(await deployment.report());
    throw error;
  }
}

for (const system of cases) {
  const { title, data, killAt } = system;
  test(title, (t) => withSetup(t, system, (setup) => checkSystem(t, setup, system)));
  // Only the real node gives access to the files and processes of a pod.
  if (!data || !killAt || kubeconfig) continue;
  test(`${title}, killed when its first start creates ${killAt}`, (t) =>
    withSetup(t, system, (setup) => checkInterruptedStart(t, setup, data, killAt)));
}
