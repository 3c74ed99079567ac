import assert from 'node:assert/strict';
import { after, before, describe, test, type TestContext } from 'node:test';
import { startCluster, type Cluster } from '../../../dev/cluster/cluster.ts';
import { kafka } from '../../../dev/cluster/realNode/images/kafka/image.ts';
import { mongo } from '../../../dev/cluster/realNode/images/mongo/image.ts';
import { mysql } from '../../../dev/cluster/realNode/images/mysql/image.ts';
import { nginx } from '../../../dev/cluster/realNode/images/nginx/image.ts';
import { olderPostgres, postgres } from '../../../dev/cluster/realNode/images/postgres/image.ts';
import { rabbitmq } from '../../../dev/cluster/realNode/images/rabbitmq/image.ts';
import { olderRedis, redis } from '../../../dev/cluster/realNode/images/redis/image.ts';
import { skip } from '../realNodeSupport.ts';
import {
  CLUSTER_ID,
  dataAt,
  nginxListeningOn,
  PASSWORD,
  passwordIn,
  programs,
  RealServer,
  variables,
  type Program,
} from './realServers.ts';

// Makes real servers fail, does what the remedy says, and checks that they become ready with their data.

describe('remedies for real servers', { skip, concurrency: 4 }, () => {
  let cluster: Cluster;
  const images = [kafka, mongo, mysql, nginx, postgres, olderPostgres, rabbitmq, redis, olderRedis];
  before(async () => void (cluster = await startCluster({ realNode: true, nodes: 0, images })));
  after(() => cluster.stop());

  const create = (t: TestContext, program: Program, container: Program['container'] = {}) =>
    RealServer.create(t, cluster, { ...program, container: { ...program.container, ...container } });

  async function withData(...args: Parameters<typeof create>): Promise<RealServer> {
    const server = await create(...args);
    await server.write();
    return server;
  }

  test('MySQL with a rotated password', async (t) => {
    const server = await withData(t, programs.mysql);
    await server.setPassword('second');
    await server.deletePod();
    await server.assertCause(/Login rejected/, /change the password in the database/);
    await server.exec(`mysql -h 127.0.0.1 -u root -p${PASSWORD} -e "ALTER USER root IDENTIFIED BY 'second'"`);
    await server.assertReadyWithData();
  });

  test('PostgreSQL with a rotated password', async (t) => {
    const server = await withData(t, programs.postgres);
    await server.setPassword('second');
    await server.deletePod();
    await server.assertCause(/Login rejected/, /restore.*Secret/i, /(delete|restart) the pod/i);
    await server.setPassword(PASSWORD);
    await server.deletePod();
    await server.assertReadyWithData();
  });

  test('Kafka with a changed cluster ID', async (t) => {
    const server = await withData(t, programs.kafka);
    await server.edit({ env: variables({ CLUSTER_ID: '5L6g3nShT-eMCtK--X86sw' }) });
    await server.assertCause(
      new RegExp(`cluster.id: ${CLUSTER_ID}`),
      /If all volumes have this cluster ID, configure it/,
    );
    await server.edit({ env: variables({ CLUSTER_ID }) });
    await server.assertReadyWithData();
  });

  test('MySQL with a removed option', async (t) => {
    const server = await withData(t, programs.mysql);
    await server.edit({ args: ['--default-authentication-plugin=mysql_native_password'] });
    await server.assertCause(/default-authentication-plugin/, /remove/i);
    await server.edit({ args: [] });
    await server.assertReadyWithData();
  });

  test('MongoDB with a key file that others can read', async (t) => {
    const server = await withData(t, programs.mongo);
    await server.edit(
      { args: ['--keyFile', '/secret/password'], volumeMounts: [{ name: 'secret', mountPath: '/secret' }] },
      { volumes: [{ name: 'secret', secret: { secretName: 'db' } }] },
    );
    await server.assertCause(/key file/i, /Use an init container to copy the key/);
    await server.quickFix(/copy the key/);
    await server.assertReadyWithData();
  });

  test('MongoDB with a password but no user name', async (t) => {
    const server = await withData(t, programs.mongo);
    await server.edit({ env: [{ name: 'MONGO_INITDB_ROOT_USERNAME', $patch: 'delete' }] });
    await server.assertCause(/user ?name/i, /Add MONGO_INITDB_ROOT_USERNAME/);
    await server.quickFix(/Add MONGO_INITDB_ROOT_USERNAME/);
    await server.assertReadyWithData();
  });

  test('PostgreSQL with lost+found at its first start', async (t) => {
    const server = await create(t, programs.postgres, {
      env: [passwordIn('POSTGRES_PASSWORD'), ...variables({ PGDATA: '/data' })],
      volumeMounts: [dataAt('/data')],
    });
    await server.assertCause(/lost\+found/, /PGDATA/, /subfolder|subdirectory/);
    await server.edit({ env: variables({ PGDATA: '/data/pgdata' }) });
    await server.write();
    await server.deletePod();
    await server.assertReadyWithData();
  });

  test('PostgreSQL with a data directory that fsGroup makes group-writable', async (t) => {
    const server = await withData(t, programs.postgres);
    // The image's entrypoint would correct the mode.
    await server.edit({ command: ['postgres'] }, { securityContext: { runAsUser: 999, fsGroup: 999 } });
    await server.assertCause(/permissions/i, /chmod 0?700/, /init container/);
    const { image, volumeMounts } = programs.postgres.container;
    const command = ['sh', '-c', 'chmod 700 $PGDATA'];
    await server.edit({}, { initContainers: [{ name: 'mode', image, command, volumeMounts }] });
    await server.assertReadyWithData();
  });

  test('PostgreSQL with the data of another user', async (t) => {
    const server = await withData(t, programs.postgres);
    await server.edit({}, { securityContext: { runAsUser: 1001, fsGroup: 1001 } });
    await server.assertCause(/owner|user/i, /runAsUser/);
    await server.edit({}, { securityContext: { runAsUser: 999 } });
    await server.assertReadyWithData();
  });

  test('PostgreSQL with the data of an older version', async (t) => {
    const server = await withData(t, programs.postgres, { image: olderPostgres.name });
    await server.edit({ image: postgres.name });
    await server.assertCause(/\b16\b/, /back.*image/i);
    await server.edit({ image: olderPostgres.name });
    await server.assertReadyWithData();
  });

  test('RabbitMQ with a cookie that fsGroup opens', async (t) => {
    const server = await withData(t, programs.rabbitmq);
    await server.deletePod();
    await server.assertCause(
      /\.erlang\.cookie/,
      /init container/,
      /chmod 600 \/var\/lib\/rabbitmq\/\.erlang\.cookie/,
    );
    const { image, volumeMounts } = programs.rabbitmq.container;
    const cookie = '/var/lib/rabbitmq/.erlang.cookie';
    const command = ['sh', '-c', `if [ -f ${cookie} ]; then chmod 600 ${cookie}; fi`];
    await server.edit({}, { initContainers: [{ name: 'mode', image, command, volumeMounts }] });
    await server.assertReadyWithData();
    await server.deletePod();
    await server.assertReadyWithData();
  });

  test('RabbitMQ with a cookie in a Secret', async (t) => {
    const { image, volumeMounts } = programs.rabbitmq.container;
    const cookie = '/var/lib/rabbitmq/.erlang.cookie';
    const volumes = [{ name: 'secret', secret: { secretName: 'db', defaultMode: 0o400 } }];
    const server = await create(
      t,
      { ...programs.rabbitmq, pod: { securityContext: { fsGroup: 999 }, volumes } },
      {
        securityContext: { runAsUser: 999 },
        volumeMounts: [...volumeMounts, { name: 'secret', mountPath: cookie, subPath: 'password' }],
      },
    );
    await server.assertCause(
      /\.erlang\.cookie/,
      /chmod 600/,
      /copy it/,
      /chown the copy to the server's user/,
    );
    const copy = {
      name: 'cookie',
      image,
      command: ['sh', '-ec', `cp /secret/password ${cookie}; chown 999 ${cookie}; chmod 600 ${cookie}`],
      securityContext: { runAsUser: 0 },
      volumeMounts: [...volumeMounts, { name: 'secret', mountPath: '/secret' }],
    };
    await server.edit(
      { volumeMounts: [{ mountPath: cookie, $patch: 'delete' }] },
      { initContainers: [copy] },
    );
    await server.write();
    await server.deletePod();
    await server.assertReadyWithData();
  });

  test('nginx with a low port, which it changes', async (t) => {
    const server = await withData(t, programs.nginx);
    await server.edit({ env: nginxListeningOn('80') });
    await server.assertCause(/^Not allowed to listen on port 80\b/, /port above 1023/);
    await server.edit({ env: nginxListeningOn('1024') });
    await server.assertReadyWithData();
  });

  test('nginx with a low port, which it keeps', async (t) => {
    const server = await withData(t, programs.nginx);
    const securityContext = { capabilities: { drop: ['ALL'] } };
    await server.edit({ env: nginxListeningOn('127.0.0.1:1023'), securityContext });
    await server.assertCause(/port 1023\b/, /^To keep .* net\.ipv4\.ip_unprivileged_port_start to "1023"/);
    const sysctls = variables({ 'net.ipv4.ip_unprivileged_port_start': '1023' });
    await server.edit({}, { securityContext: { sysctls } });
    await server.assertReadyWithData();
  });

  test("nginx with a low port in the node's network, which it keeps", async (t) => {
    const pod = { hostNetwork: true, securityContext: { runAsUser: 101, runAsNonRoot: true, fsGroup: 101 } };
    // The capability alone doesn't help.
    const securityContext = { capabilities: { drop: ['ALL'], add: ['NET_BIND_SERVICE'] } };
    const write = `umask 077; ${programs.nginx.write}`;
    const listeningOn = (address: string) => nginxListeningOn(address, { hasWorkers: true });
    const env = listeningOn('unix:/tmp/nginx.sock');
    const server = await withData(t, { ...programs.nginx, pod, write }, { env, securityContext });
    await server.edit({ env: listeningOn('127.0.0.1:80') });
    await server.assertCause(
      /port 80\b/,
      /^To keep .*runAsUser: 0 and runAsNonRoot: false.* NET_BIND_SERVICE and DAC_OVERRIDE .*, plus CHOWN, SETGID and SETUID/,
      /every client/,
    );
    const capabilities = { add: ['NET_BIND_SERVICE', 'DAC_OVERRIDE', 'CHOWN', 'SETGID', 'SETUID'] };
    await server.edit({ securityContext: { runAsUser: 0, runAsNonRoot: false, capabilities } });
    await server.assertReadyWithData();
    assert.equal(await server.exec('timeout 10 wget -qO- http://127.0.0.1:80'), 'up');
  });

  test('nginx with a socket that it may not create', async (t) => {
    const server = await create(t, programs.nginx, { env: nginxListeningOn('unix:/etc/nginx.sock') });
    await server.assertCause(/^Permission denied/);
  });

  test('Redis with the data of a newer version', async (t) => {
    const server = await withData(t, programs.redis);
    await server.edit({ image: olderRedis.name });
    await server.assertCause(/newer/, /back.*image/i);
    await server.edit({ image: redis.name });
    await server.assertReadyWithData();
  });

  test('Redis with a misspelled directive in a ConfigMap', async (t) => {
    const pod = { volumes: [{ name: 'config', configMap: { name: 'db' } }] };
    const volumeMounts = [dataAt('/data'), { name: 'config', mountPath: '/config' }];
    const server = await withData(t, { ...programs.redis, pod }, { args: ['/config/db.conf'], volumeMounts });
    await server.setConfiguration('maxmemroy 64mb\n');
    await server.deletePod();
    await server.assertCause(/maxmemroy/, /correct/i);
    await server.setConfiguration('maxmemory 64mb\n');
    await server.assertReadyWithData();
  });

  test('Redis with a damaged append-only file', async (t) => {
    const server = await withData(t, programs.redis, { args: ['--appendonly', 'yes'] });
    await server.exec('echo damage >> appendonlydir/appendonly.aof.1.incr.aof');
    await server.deletePod();
    await server.assertCause(/damaged|append/i, /Repair Pod/, /redis-check-aof --fix/);
    await server.repair('echo y | redis-check-aof --fix /data/appendonlydir/appendonly.aof.manifest');
    await server.assertReadyWithData();
  });
});
