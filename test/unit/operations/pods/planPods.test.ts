import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dialogText } from '../../../../src/plans/dialog/dialogText.ts';
import { apiWithSet, ref, terminating } from '../../plans/fakeApi.ts';

test("a dialog doesn't claim a deletion that was already under way", async () => {
  const api = apiWithSet();
  api.put('Pod', 'db-1', terminating);
  const textFor = async (name: string, force = false): Promise<string> =>
    dialogText(await api.plan({ type: 'deletePods', pods: [ref('Pod', name)], force })).join(' ');
  assert.doesNotMatch(await textFor('db-0'), /pods? db-1\b/);
  assert.match(await textFor('db-1', true), /Re-creates pod db-1\b/);
});
