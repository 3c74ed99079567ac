import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parse } from '../../../../src/manifests/yaml/parse.ts';
import { catalogue } from '../../../../src/manifests/scaffold/catalogue.ts';
import {
  existingNamespaces,
  nameConflictWarning,
  initialAnswer,
  listExistingObjects,
  suggestions,
} from '../../../../src/manifests/scaffold/existingObjects.ts';
import { scaffold } from '../../../../src/manifests/scaffold/scaffold.ts';

const [mongodb] = catalogue();
assert.ok(mongodb);
const random = (count: number): Uint8Array => crypto.getRandomValues(new Uint8Array(count));
const known = listExistingObjects([
  { where: 'db/mongodb.yaml', manifest: parse(scaffold(mongodb, {}, random).text) },
  {
    where: 'db/login.yaml',
    manifest: parse(
      'apiVersion: v1\nkind: Secret\nmetadata: {name: orders-root, namespace: mongodb}\ndata: {password: eA==}\n',
    ),
  },
  {
    where: 'loose.yaml',
    manifest: parse('apiVersion: v1\nkind: Secret\nmetadata:\n  name: loose\ndata:\n  a: eA==\n  b: eA==\n'),
  },
]);

describe('suggestions', () => {
  it('returns the objects of the namespace and those without a namespace', () => {
    assert.deepEqual(suggestions('Secret', 'mongodb', known), [
      { value: 'loose', detail: 'keys: a, b · loose.yaml' },
      { value: 'orders-root', detail: 'keys: password · db/login.yaml' },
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

describe('existingNamespaces', () => {
  const same = { name: 'mongodb', namespace: 'mongodb' };

  it('ignores an earlier scaffold of the same workload', () => {
    assert.deepEqual(existingNamespaces(mongodb, same, known), []);
  });

  it("has the cluster's namespaces, and those in the files of other workloads", () => {
    const live = { kind: 'Namespace', name: 'mongodb', namespace: undefined, where: 'context prod' };
    assert.deepEqual(existingNamespaces(mongodb, same, [...known, live]), ['mongodb']);
    assert.deepEqual(existingNamespaces(mongodb, { ...same, name: 'orders' }, known), ['mongodb']);
    const neighbor = { kind: 'Deployment', name: 'shop', namespace: 'mongodb', where: 'db/mongodb.yaml' };
    assert.deepEqual(existingNamespaces(mongodb, same, [...known, neighbor]), ['mongodb']);
  });
});

describe('initialAnswer', () => {
  const system = (id: string) => catalogue().find((one) => one.id === id) ?? assert.fail(id);
  const stores = listExistingObjects(
    ['search', 'audit'].map((name) => ({
      where: `${name}.yaml`,
      manifest: parse(scaffold(system('elasticsearch'), { name, namespace: `${name}-ns` }, random).text),
    })),
  );
  const initial = (id: string, answers = {}, objects = [...known, ...stores]): string =>
    initialAnswer(
      system('fluentd').questions.find((one) => one.id === id) ?? assert.fail(id),
      answers,
      objects,
    );

  it("prefers the workspace's Elasticsearch", () => {
    assert.equal(initial('elasticsearchName'), 'search');
    assert.equal(initial('elasticsearchName', { elasticsearchName: 'deleted' }), 'search');
    assert.equal(initial('elasticsearchName', { elasticsearchName: 'audit' }), 'audit');
    assert.equal(initial('elasticsearchNamespace', { elasticsearchName: 'audit' }), 'audit-ns');
  });

  it('falls back to the previous answer, and then to the default', () => {
    assert.equal(initial('elasticsearchName', { elasticsearchName: 'mine' }, [...known]), 'mine');
    assert.equal(initial('elasticsearchName', {}, [...known]), 'elasticsearch');
  });
});

describe('existingObject', () => {
  it('names an existing object, preferably the StatefulSet', () => {
    assert.equal(
      nameConflictWarning(mongodb, {}, known),
      'StatefulSet mongodb already exists in db/mongodb.yaml.',
    );
    assert.equal(
      nameConflictWarning(mongodb, { name: 'users' }, known),
      'Namespace mongodb already exists in db/mongodb.yaml.',
    );
    assert.equal(nameConflictWarning(mongodb, { namespace: 'orders' }, known), undefined);
  });

  it('names an existing Secret that the scaffold would take its password from', () => {
    assert.equal(
      nameConflictWarning(mongodb, { name: 'orders' }, known),
      'Secret orders-root already exists in db/login.yaml.',
    );
  });

  it('ignores invalid answers', () => {
    assert.equal(nameConflictWarning(mongodb, { name: 'Mongodb' }, known), undefined);
    assert.equal(nameConflictWarning(mongodb, {}, []), undefined);
  });
});
