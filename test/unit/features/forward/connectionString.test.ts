import assert from 'node:assert/strict';
import { test } from 'node:test';
import { protocolOf } from '../../../../src/features/forward/connectionString.ts';

const at = 'localhost:7007';
const written = (image: string, port: number, env: Readonly<Record<string, string>> = {}, ports = [port]) =>
  protocolOf({ image, ports }, port)?.write(at, new Map(Object.entries(env)));

test('uses user, password and database from the environment of the container', () => {
  assert.equal(
    written('mongo:8.0.29', 27017, {
      MONGO_INITDB_ROOT_USERNAME: 'root',
      MONGO_INITDB_ROOT_PASSWORD: 'a p@ss/:?',
    }),
    'mongodb://root:a%20p%40ss%2F%3A%3F@localhost:7007/?directConnection=true',
  );
  assert.equal(
    written('docker.io/library/postgres:18.6@sha256:abc', 5432, {
      POSTGRES_USER: 'app',
      POSTGRES_PASSWORD: 'x',
      POSTGRES_DB: 'shop',
    }),
    'postgresql://app:x@localhost:7007/shop',
  );
  assert.equal(
    written('localhost:5000/postgres', 5432, { POSTGRES_PASSWORD: 'x' }),
    'postgresql://postgres:x@localhost:7007/postgres',
  );
  assert.equal(
    written('mysql:8.4', 3306, { MYSQL_ROOT_PASSWORD: 'r', MYSQL_USER: 'app', MYSQL_PASSWORD: 'p' }),
    'mysql://app:p@localhost:7007/',
  );
  assert.equal(written('mariadb', 3306, { MARIADB_ROOT_PASSWORD: 'r' }), 'mysql://root:r@localhost:7007/');
  assert.equal(written('redis:8', 6379, { REDIS_PASSWORD: 'p' }), 'redis://:p@localhost:7007');
  assert.equal(
    written('docker.elastic.co/elasticsearch/elasticsearch:9.5.2', 9200, {
      ELASTIC_PASSWORD: 'p',
      'xpack.security.http.ssl.enabled': 'false',
    }),
    'http://elastic:p@localhost:7007',
  );
});

test('omits a missing password', () => {
  assert.equal(written('mongo', 27017), 'mongodb://localhost:7007/?directConnection=true');
  assert.equal(
    written('mongo', 27017, { MONGO_INITDB_ROOT_USERNAME: 'root' }),
    'mongodb://root@localhost:7007/?directConnection=true',
  );
  assert.equal(written('redis', 6379), 'redis://localhost:7007');
});

test('supports custom ports, but no metrics ports or unknown images', () => {
  assert.equal(written('mongo-express', 8081), undefined);
  assert.equal(written('percona/mongodb_exporter:0.40', 9216), undefined);
  assert.equal(written('mongo', 9216, {}, [27017, 9216]), undefined);
  assert.equal(written('mongo', 27018), 'mongodb://localhost:7007/?directConnection=true');
  assert.equal(written('', 1), undefined);
});

test('recognizes the images of MongoDB and Percona', () => {
  for (const [image, prefix] of [
    ['mongodb/mongodb-community-server:8.0-ubi9', 'MONGODB'],
    ['mongodb/mongodb-enterprise-server', 'MONGODB'],
    ['percona/percona-server-mongodb:7.0', 'MONGO'],
  ] as const) {
    const env = { [`${prefix}_INITDB_ROOT_USERNAME`]: 'u', [`${prefix}_INITDB_ROOT_PASSWORD`]: 'p' };
    assert.equal(written(image, 27017, env), 'mongodb://u:p@localhost:7007/?directConnection=true');
    for (const name of Object.keys(env))
      assert.ok(protocolOf({ image, ports: [] }, 0)?.variables.includes(name));
  }
  assert.equal(written('percona/percona-server-mongodb-operator', 8080), undefined);
});

test('reads the name of a replica set with or without quotes', () => {
  const proxy = { host: 'localhost', port: '1080', username: 'u', password: 'p' };
  const protocol = protocolOf({ image: 'mongo', ports: [] }, 27017);
  for (const command of ['--replSet=rs0', '--replSet "rs0"', "--replSet 'rs0'"])
    assert.match(
      protocol?.writeSet?.({ hosts: ['db-0'], command, proxy }, new Map()) ?? '',
      /replicaSet=rs0&/,
    );
});
