import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parse } from '../../../../src/manifests/yaml/parse.ts';
import { catalogue } from '../../../../src/manifests/scaffold/catalogue.ts';
import {
  existingObject,
  objectsOf,
  suggestions,
} from '../../../../src/manifests/scaffold/existingObjects.ts';
import { scaffold } from '../../../../src/manifests/scaffold/scaffold.ts';

const [mongodb] = catalogue();
assert.ok(mongodb);
const random = (count: number): Uint8Array => crypto.getRandomValues(new Uint8Array(count));
const known = objectsOf([
  { where: 'db/mongodb.yaml', manifest: parse(scaffold(mongodb, {}, random).text) },
  {
    where: 'loose.yaml',
    manifest: parse('apiVersion: v1\nkind: Secret\nmetadata:\n  name: loose\ndata:\n  a: eA==\n  b: eA==\n'),
  },
]);

describe('suggestions', () => {
  it('returns the objects of the namespace and those without a namespace', () => {
    assert.deepEqual(suggestions('Secret', 'mongodb', known), [
      { value: 'loose', detail: 'keys: a, b · loose.yaml' },
      { value: 'mongodb-root', detail: 'keys: username, password · db/mongodb.yaml' },
    ]);
    assert.deepEqual(
      suggestions('Secret', 'other', known).map(({ value }) => value),
      ['loose'],
    );
    assert.deepEqual(
      suggestions('Namespace', undefined, known).map(({ value }) => value),
      ['mongodb'],
    );
  });
});

describe('existingObject', () => {
  it('names an existing object, preferably the StatefulSet', () => {
    assert.equal(
      existingObject(mongodb, {}, known),
      'StatefulSet mongodb already exists in db/mongodb.yaml.',
    );
    assert.equal(
      existingObject(mongodb, { name: 'orders' }, known),
      'Namespace mongodb already exists in db/mongodb.yaml.',
    );
    assert.equal(existingObject(mongodb, { namespace: 'orders' }, known), undefined);
  });

  it('ignores invalid answers', () => {
    assert.equal(existingObject(mongodb, { name: 'Mongodb' }, known), undefined);
    assert.equal(existingObject(mongodb, {}, []), undefined);
  });
});
