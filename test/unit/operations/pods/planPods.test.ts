import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dialogText } from '../../../../src/plans/dialog/dialogText.ts';
import { apiWithSet, ref, terminating } from '../../plans/fakeApi.ts';

test("a dialog doesn't claim a deletion that was already under way", async () => {
  const api = apiWithSet();
  api.put('Pod', 'db-1', terminating);
  const textFor = async (name: string, force = false): Promise<string> =>
    dialogText(await api.plan({ type: 'deletePods', pods: [ref('Pod', name)], force })).join(' ');
  assert.match(await textFor('db-0'), /re-creates pod db-0\b/);
  assert.match(await textFor('db-1', true), /re-creates pod db-1\b/);
});
