import assert from 'node:assert/strict';
import { test } from 'node:test';
import { versionLabels } from '../../../../src/features/page/versions.ts';

const labels = (images: Record<string, readonly string[] | undefined>) =>
  Object.values(versionLabels(new Map(Object.entries(images))));

test('labels a revision with its tag, or else with its digest', () => {
  const images = [
    'localhost:5000/db:1.2',
    'localhost:5000/db',
    'db:3@sha256:0123456789',
    'db@sha256:0123456789',
  ];
  assert.deepEqual(
    images.flatMap((image) => labels({ 'db-5d8f': [image] })),
    ['1.2', 'latest', '3', '@0123456'],
  );
});

test('uses the container whose image has changed', () => {
  assert.deepEqual(labels({ 'db-a': ['proxy:9', 'db:1'], 'db-b': ['proxy:9', 'db:2'] }), ['1', '2']);
});

test('names the image if it was replaced with another one', () => {
  assert.deepEqual(labels({ 'db-a': ['mysql:8'], 'db-b': ['quay.io/x/mariadb:11'] }), [
    'mysql:8',
    'mariadb:11',
  ]);
});

test('adds the hash if the tags are the same, and uses it alone if the images are unknown', () => {
  assert.deepEqual(labels({ 'my-db-5d8f6c7b99': ['db:1'], 'my-db-77c': ['db:1'], 'my-db-9f': undefined }), [
    '1 (5d8f6c7)',
    '1 (77c)',
    '9f',
  ]);
});
