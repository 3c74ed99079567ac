import assert from 'node:assert/strict';
import { test } from 'node:test';
import { find } from './support.ts';

function reports(code: string, image: string, setting: string): boolean {
  const [name, ...value] = setting.split('=');
  const container = setting.startsWith('-')
    ? { args: setting.split(' ') }
    : { env: [{ name, value: value.join('=') }] };
  const set = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'db' },
    spec: { replicas: 2, template: { spec: { containers: [{ name: 'db', image, ...container }] } } },
  };
  // Data that a setting moves is still lost without a volume, but the message differs.
  return find(JSON.stringify(set)).some(
    (finding) => finding.code === code && !/may be lost|: \/x /.test(finding.message),
  );
}

/**
 * A rule, an image, a setting with which the rule reports a problem, and a similar one with which it doesn't.
 */
const cases = [
  ['data-not-kept', 'postgres:17', 'POSTGRES_DB=shop-dev', '-D /x'],
  ['data-not-kept', 'postgres:17', 'POSTGRES_DB=shop.conf', '-c config_file=/etc/pg.conf'],
  ['data-not-kept', 'postgres:17', 'POSTGRES_PASSWORD=--dev', '--config-file=/etc/pg'],
  ['data-not-kept', 'postgres:17', '-d 2', '-D /x'],
  ['data-not-kept', 'mongo:8', '--replSet shop-config', '--dbpath=/x'],
  ['data-not-kept', 'mysql:8', '--plugin-dir=/x', '--datadir=/x'],
  ['data-not-kept', 'redis:7', 'NAME=auto-save', 'REDIS_ARGS=--save ""'],
  ['members-not-joined', 'elasticsearch:8.15.0', 'cluster.name=discovery', 'discovery.seed_hosts=db'],
  ['members-not-joined', 'mongo:8', 'NAME=a--replSet', '--replSet=a'],
  ['members-not-joined', 'postgres:17', 'POSTGRES_DB=MY_REPLICA_SET_1', 'PG_REPLICATION_MODE=slave'],
] as const;

for (const [code, image, unrelated, related] of cases) {
  test(`${code} tells ${unrelated} from ${related}`, () => {
    assert.equal(reports(code, image, unrelated), true);
    assert.equal(reports(code, image, related), false);
  });
}
