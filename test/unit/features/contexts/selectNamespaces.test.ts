import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake } from '../../../support/fakeVscode.ts';

const { selectNamespaces } = await import('../../../../src/features/contexts/selectNamespaces.ui.ts');

/**
 * Opens the picker with `current` selected, and clicks namespaces. Returns the new selection, which is empty
 * for all namespaces.
 */
async function choose(
  current: readonly string[] | undefined,
  ...clicks: readonly string[]
): Promise<unknown> {
  let chosen: unknown = 'none';
  const choices = {
    namespaces: current,
    setNamespaces: (_context: unknown, names: unknown) => Promise.resolve((chosen = names)),
  };
  const worker = { request: () => Promise.resolve(['a', 'b', 'c']), configure: () => Promise.resolve() };
  fake.reset(...clicks, 'Enter');
  await selectNamespaces({ worker, choices, views: { reset: () => undefined } } as never);
  return chosen;
}

test('choosing All namespaces unchecks the others', async () => {
  assert.deepEqual(await choose(['a', 'b'], 'All namespaces'), []);
  assert.deepEqual(fake.texts('checked'), ['All namespaces']);
});

test('choosing a namespace unchecks All namespaces', async () => {
  assert.deepEqual(await choose(undefined, 'b', 'c'), ['b', 'c']);
  assert.deepEqual(fake.texts('checked'), ['b', 'b, c']);
});

test('unchecking the last namespace checks All namespaces', async () => {
  assert.deepEqual(await choose(['a'], 'a'), []);
  assert.deepEqual(fake.texts('checked'), ['All namespaces']);
});
