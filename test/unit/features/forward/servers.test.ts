import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { V1Container } from '@kubernetes/client-node';
import { browserScheme, redirectText, serverAt } from '../../../../src/features/forward/servers.worker.ts';
import { container, type Env } from '../../systems/support.ts';

const withPorts = (image: string, ports: readonly number[], env: Env = {}): V1Container =>
  container(image, env, { ports: ports.map((containerPort) => ({ containerPort })) }) as V1Container;

test('finds servers at custom ports, but not at other ports or in unknown images', () => {
  const system = (image: string, port: number, ports = [port]) =>
    serverAt([withPorts(image, ports)], port)?.server.facts.system;
  assert.equal(system('mongo', 27017, []), 'mongodb');
  assert.equal(system('mongo', 27018), 'mongodb');
  assert.equal(system('mongo', 9216, [27017, 9216]), undefined);
  assert.equal(system('zookeeper', 8080), undefined);
  assert.equal(system('bitnami/kafka', 9095, [9092, 9093, 9095]), 'kafka');
  assert.equal(system('bitnami/kafka', 9093, [9092, 9093, 9095]), undefined);
  assert.equal(serverAt([withPorts('postgres', []), withPorts('exporter', [])], 9187), undefined);
  for (const image of [
    'mongo-express',
    'percona/mongodb_exporter:0.40',
    'percona/percona-server-mongodb-operator',
    '',
  ])
    assert.equal(system(image, 27017), undefined, image);
});

/** Returns the warning of a forward to the only broker, which is given as `local:remote`. */
function warning(ports: string, env: Env): string | undefined {
  const [localPort = 0, remotePort = 0] = ports.split(':').map(Number);
  const served = serverAt([withPorts('apache/kafka', [9092], env)], remotePort);
  assert.ok(served);
  return redirectText({} as never, { member: { type: 'pod', name: 'kafka' } } as never, served, localPort);
}

test("says why Kafka's clients can't use a forward", () => {
  const inside = 'PLAINTEXT://kafka-0.kafka:9092';
  assert.match(
    warning('9092:9092', { KAFKA_ADVERTISED_LISTENERS: inside }) ?? '',
    /^Clients bypass this forward: .* kafka-0\.kafka:9092\./,
  );
  const env = {
    KAFKA_LISTENERS: 'PLAINTEXT://:9092, HOST://0.0.0.0:9094',
    KAFKA_ADVERTISED_LISTENERS: `${inside}, HOST://127.0.0.1:29092`,
  };
  assert.match(warning('9092:9092', env) ?? '', /^Wrong listener: forward port 9094 instead\./);
  assert.match(warning('9094:9094', env) ?? '', /^Wrong local port: .* port 29092\./);
  assert.equal(warning('29092:9094', env), undefined);
  // Bitnami's chart and Strimzi keep the listeners in a file.
  assert.match(warning('9093:9092', {}) ?? '', /only if this listener advertises localhost:9093/);
});

test('a browser gets a scheme, unless the port is known to have another protocol', () => {
  const cases = [
    ['prom/prometheus', { web: 9090 }, ['http']],
    ['prom/alertmanager', { http: 9093 }, ['http']],
    [
      'nginx',
      { a: 443, b: 8443, 'https-metrics': 9100, 'web-tls': 9443 },
      ['https', 'https', 'https', 'https'],
    ],
    [
      'rabbitmq',
      { amqp: 5672, epmd: 4369, stats: 15672, metrics: 15692 },
      [undefined, undefined, 'http', 'http'],
    ],
    ['opensearchproject/opensearch', { http: 9200, transport: 9300 }, ['http', undefined]],
    ['clickhouse/clickhouse-server', { http: 8123, tcp: 9000 }, ['http', undefined]],
    ['minio/minio', { api: 9000, console: 9001 }, ['http', 'http']],
    ['acme/app', { 'http-metrics': 9092, 'redis-sentinel': 26379 }, ['http', undefined]],
    ['mongo', { web: 27017 }, [undefined]],
    ['mongo', { moved: 27018 }, [undefined]],
    ['acme/own-database', { sql: 5432, api: 8008 }, [undefined, 'http']],
  ] as const;
  for (const [image, portsByName, schemes] of cases) {
    const ports = Object.entries(portsByName).map(([name, containerPort]) => ({ name, containerPort }));
    const schemeAt = (port: number | string) => browserScheme([{ name: 'main', image, ports }], port);
    assert.deepEqual(Object.values(portsByName).map(schemeAt), schemes, image);
    assert.deepEqual(Object.keys(portsByName).map(schemeAt), schemes, image);
  }
});
