import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { dump, load } from 'js-yaml';
import { startCluster } from '../../../dev/cluster/cluster.ts';
import { workload } from '../../../dev/cluster/workload.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { pageChanged } from '../../../src/features/page/protocol.ts';
import { connectionChanged } from '../../../src/state/protocol.ts';
import { echoServer } from '../../support/echo.ts';
import { followLogs, untilLive } from '../../support/laptop.ts';
import { loggingPods } from '../../support/logs.ts';
import { present } from '../../../src/views/text/present.ts';
import { TestPage } from '../../support/page.ts';
import { TestWorker } from '../../support/worker.ts';
import { untilReady } from '../controllers.ts';

// While nothing happens, watches expire, etcd compacts and tokens are renewed. None of it may show.

const QUIET_MINUTES = 45;
const PORT = 7000;
const namespace = 'shop';

const cluster = await startCluster({ nodes: 2 });
const echo = await echoServer();
after(() => Promise.all([cluster.stop(), echo.close()]));
await cluster.must(['create', 'namespace', namespace]);
await cluster.mapPort({ namespace, port: PORT, targetPort: echo.port });
const pods = await loggingPods(cluster, namespace, cluster.dir, 1);
await cluster.create(
  namespace,
  workload('DaemonSet', 'agent', { podSpec: { containers: [{ name: 'main', image: 'agent:1' }] } }),
);
await untilReady(cluster, namespace, 'web');
await cluster.must(['-n', namespace, 'rollout', 'status', 'daemonset/agent']);

/** A credential plugin that asks the real server for a token. Ten minutes are the minimum. */
const PLUGIN = `
console.error('Warning: this plugin is deprecated.');
const [kubectl, ...args] = process.argv.slice(1);
const { status } = JSON.parse(require('node:child_process').execFileSync(kubectl, args));
console.log(JSON.stringify({ apiVersion: 'client.authentication.k8s.io/v1', kind: 'ExecCredential', status }));`;

/** Returns the path of a kubeconfig for a new service account with a role. */
async function createUser(role: string, binding: 'rolebinding' | 'clusterrolebinding'): Promise<string> {
  await cluster.must(['-n', namespace, 'create', 'serviceaccount', role]);
  const subject = `--serviceaccount=${namespace}:${role}`;
  await cluster.must(['-n', namespace, 'create', binding, `quiet-${role}`, `--clusterrole=${role}`, subject]);
  const kubectl = [cluster.kubectlPath, '--kubeconfig', cluster.kubeconfig, '-n', namespace];
  const args = ['-e', PLUGIN, ...kubectl, 'create', 'token', role, '--duration=10m', '--output=json'];
  const apiVersion = 'client.authentication.k8s.io/v1';
  const exec = { apiVersion, interactiveMode: 'Never', command: process.execPath, args };
  const config = load(await readFile(await cluster.user(role), 'utf8')) as { users: [{ user: object }] };
  config.users[0].user = { exec };
  const path = join(cluster.dir, `${role}.kubeconfig`);
  await writeFile(path, dump(config));
  return path;
}

async function assertEchoes(socket: Socket, text: string): Promise<void> {
  assert.ok(socket.writable, 'the connection is open');
  socket.write(text);
  const [answer] = (await once(socket, 'data')) as [Buffer];
  assert.equal(String(answer), text);
}

const users = [
  { role: 'cluster-admin', binding: 'clusterrolebinding', namespaces: undefined },
  { role: 'edit', binding: 'rolebinding', namespaces: [namespace] },
] as const;

describe(`an idle cluster for ${QUIET_MINUTES} minutes`, { concurrency: true }, () => {
  for (const { role, binding, namespaces } of users) {
    test(`stays live with the role ${role}, and keeps the page, the log and the forward`, async (t) => {
      const worker = new TestWorker({ kubeconfig: [await createUser(role, binding)], namespaces });
      t.after(() => worker.dispose());
      await Promise.all([worker.client.show('sets', true), worker.client.show('nodes', true)]);
      await untilLive(worker);
      const findSet = async () => (await worker.all('sets')).find((row) => row.type === 'statefulset')?.set;
      const set = await eventually('the set has a row', findSet);
      await worker.all('nodes');
      const page = new TestPage(worker, set);
      await page.until(() => undefined);
      const log = await followLogs(worker);
      const member = { type: 'ordinal', set: 'web', ordinal: 0 } as const;
      const identity = { context: set.context, namespace, member, remotePort: PORT };
      const { localPort } = await worker.forwards.start({ identity, localPort: 0 });
      const socket = connect(localPort, '127.0.0.1');
      t.after(() => socket.destroy());
      await assertEchoes(socket, 'first');
      // The new pods and the first polls settle.
      await sleep(60_000);

      const interruptions: unknown[] = [];
      worker.client.on(connectionChanged, ({ watch, signIn, error }) => {
        if (watch.type !== 'live' || signIn || error) interruptions.push({ watch, signIn, error });
      });
      worker.client.on(pageChanged, ({ notice }) => notice && interruptions.push({ notice }));
      const earlierChanges = worker.changes.length;
      await sleep(QUIET_MINUTES * 60_000);

      const renewals = worker.log.filter((line) => line.includes('Running the credential plugin')).length;
      const expiries = worker.log.filter((line) => line.includes('HTTP 410')).length;
      const changes = worker.changes.slice(earlierChanges).flatMap((push) => push.changes);
      t.diagnostic(`${renewals} tokens, ${expiries} expired watches, ${changes.length} changed rows`);
      assert.deepEqual(interruptions, []);
      // Only the age of the new set changes, at most once a minute.
      const texts = changes.map(({ row }) => row && present(row).description);
      assert.deepEqual(
        texts.filter((text) => !/^\d\/\d ready · created \d+[mh] ago$/.test(text ?? '')),
        [],
      );
      assert.equal(new Set(texts).size, texts.length);
      assert.ok(renewals > QUIET_MINUTES / 10);
      await assertEchoes(socket, 'last');
      await pods.write(0, `last line for ${role}`);
      await eventually('the log has the new line', () => log.text.includes(`last line for ${role}`));
      assert.equal(log.hasEnded, false);
      assert.deepEqual(
        worker.log.filter((line) => /^(?:warn|error) /.test(line)),
        [],
      );
    });
  }
});
