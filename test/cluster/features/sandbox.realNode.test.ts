import assert from 'node:assert/strict';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { SocksClient } from 'socks';
import { busybox } from '../../../dev/cluster/realNode/images/busybox/image.ts';
import { killSandbox } from '../../../dev/cluster/realNode/killSandbox.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { nameRequests } from '../../../src/features/forward/byName/protocol.ts';
import { TestWorker } from '../../support/worker.ts';
import { isReady, noClaims, Scenario, type Pod } from '../operations/scenarioSupport.ts';
import { realNodeCluster, skip } from '../realNodeSupport.ts';

const PORT = 9000;

function askName(socket: Socket): Promise<string> {
  socket.write('\n');
  return text(socket);
}

after(async () => skip || (await realNodeCluster()).stop());

test("the first connection to a pod's new sandbox works, by port and by name", { skip }, async (t) => {
  const cluster = await realNodeCluster();
  await using here = await Scenario.start(cluster, 'sandbox');
  const { context, namespace } = here;
  const spec = { clusterIP: 'None', selector: { app: 'db' }, ports: [{ port: PORT }] };
  await cluster.create(namespace, here.object('v1', 'Service', 'db', { spec }));
  await here.create('db', {
    image: busybox.name,
    spec: noClaims,
    pod: { nodeSelector: { 'kubernetes.io/hostname': 'real-1' }, terminationGracePeriodSeconds: 1 },
    container: {
      command: ['sh', '-c', `exec nc -ll -p ${PORT} -e sh -c 'read line; hostname'`],
      // During the delay, the watches learn of the restart.
      readinessProbe: { tcpSocket: { port: PORT }, initialDelaySeconds: 5, periodSeconds: 1 },
    },
  });

  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
  t.after(() => worker.dispose());
  const forward = await worker.forwards.start({
    identity: { context, namespace, member: { type: 'ordinal', set: 'db', ordinal: 0 }, remotePort: PORT },
    localPort: 0,
  });
  const proxy = await worker.forwards.connectByName({
    context,
    namespaces: [namespace],
    namespace,
    localPort: 0,
  });
  const { username, password } = await worker.client.request(nameRequests.credentials, { id: proxy.id });
  const assertAnswers = async (): Promise<void> => {
    assert.equal(await askName(connect(forward.localPort, '127.0.0.1')), 'db-0\n');
    const { socket } = await SocksClient.createConnection({
      proxy: { host: '127.0.0.1', port: proxy.localPort, type: 5, userId: username, password },
      command: 'connect',
      destination: { host: 'db', port: PORT },
    });
    assert.equal(await askName(socket), 'db-0\n');
  };
  // These connections leave idle tunnels to the first sandbox.
  await assertAnswers();

  const getPod = () => here.get<Pod>('pod', 'db-0');
  killSandbox(cluster, (await getPod())?.metadata.uid ?? '');
  const hasRestarted = async (): Promise<boolean> => {
    const pod = await getPod();
    return isReady(pod) && (pod?.status?.containerStatuses?.[0]?.restartCount ?? 0) > 0;
  };
  await eventually('db-0 to be ready again', hasRestarted, 120_000);
  await assertAnswers();
});
