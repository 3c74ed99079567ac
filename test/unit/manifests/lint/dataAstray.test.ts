import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { databaseExample } from '../../../support/databaseExample.ts';
import { find, fixed } from './support.ts';

const mongo = { name: 'mongodb', image: 'mongo:8.0' };
const at = (mountPath: string): string => databaseExample({ ...mongo, mountPath });
const found = (text: string): number => find(text).filter(({ code }) => code === 'data-not-kept').length;

describe('a claim that is mounted at the wrong path', () => {
  it('mounts the claim at the data directory', () => {
    assert.equal(found(at('/var/lib/mongodb')), 1);
    assert.equal(fixed(at('/var/lib/mongodb'), /Mount the claim/), at('/data/db'));
  });

  it('accepts a path that the configuration may use', () => {
    for (const path of ['/data/db', '/data/db/']) {
      assert.equal(found(at(path)), 0, path);
    }
    const container = '        image: mongo:8.0\n';
    for (const more of [
      'command: [mongod, --dbpath, /var/lib/mongodb]',
      'args: [--config, /etc/mongod.conf]',
      'env: [{name: WHERE, value: /var/lib/mongodb/a}]',
      'command: [/scripts/start.sh]',
    ]) {
      const text = at('/var/lib/mongodb').replace(container, `${container}        ${more}\n`);
      assert.notEqual(text, at('/var/lib/mongodb'));
      assert.equal(found(text), 0, more);
    }
  });
});
