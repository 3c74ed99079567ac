import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Command } from '../../../src/host/command.ts';
import { commands, fake } from '../../support/fakeVscode.ts';

const { registerCommands } = await import('../../../src/host/registerCommands.ts');
const { askForRows } = await import('../../../src/features/tree/askForRows.ui.ts');

const rows = (): boolean => true;
const pages = {
  clickedRow: (command: string, member: unknown) => `${command} on ${String(member)}` as never,
  focusedRow: () => 'focused' as never,
};

/**
 * Runs a command, and returns the arguments that it receives. If it asks for rows, the answer is `a`, or `a`
 * and `b`.
 */
function received(command: Partial<Command>, ...args: readonly unknown[]): unknown {
  let result: unknown;
  Object.assign(commands, {
    registerCommand: (_: string, run: (...all: readonly unknown[]) => unknown) => (result = run(...args)),
  });
  const load = () => Promise.resolve((_: unknown, ...all: readonly unknown[]) => all);
  registerCommands({ restartSet: { ...command, load } } as never, {
    deps: () => Promise.resolve({ pages, setTargets: { resolve: () => assert.fail() } }),
    views: {
      highlightedRow: () => Promise.resolve(undefined),
      hides: ({ row }) => row.key === 'hidden',
      chosenRows: () => assert.fail(),
      askForRows: (_, canPickMany) => Promise.resolve(canPickMany ? ['a', 'b'] : ['a']),
    },
    log: { error: () => undefined, info: () => undefined, warn: () => undefined } as never,
  });
  return result;
}

test('asks for the rows that VS Code has lost, instead of using the remaining ones', async () => {
  assert.deepEqual(await received({ rows }, undefined, undefined), ['a', ['a']]);
  assert.deepEqual(await received({ remedy: rows }, undefined), ['a', ['a']]);
  assert.deepEqual(await received({ rows }, undefined, ['other', undefined]), ['a', ['a', 'b']]);
  assert.deepEqual(await received({ rows }, 'b', [undefined, 'b']), ['a', ['a', 'b']]);
  assert.deepEqual(await received({ rows, single: true }, undefined, ['other', undefined]), ['a', ['a']]);
});

test("doesn't ask if a command has its rows, or runs from the palette or a view's title", async () => {
  assert.deepEqual(await received({ rows }, 'b', ['b', 'c']), ['b', ['b', 'c']]);
  assert.deepEqual(await received({ rows }), []);
  assert.deepEqual(await received({}, undefined), [undefined]);
  const menus = [{ menu: 'view/title', when: 'true', group: 'navigation' }];
  assert.deepEqual(await received({ rows, menus }, undefined), [undefined]);
});

test('leaves out the selected rows below a collapsed one', async () => {
  const [shown, hidden] = [{ row: { key: 'shown' } }, { row: { key: 'hidden' } }];
  assert.deepEqual(await received({ rows, single: true }, shown, [hidden, shown]), [shown, [shown]]);
});

test('a command for one row refuses several', async () => {
  fake.reset();
  assert.equal(await received({ rows, single: true, title: () => 'Drain' }, 'b', ['a', 'b', 'c']), undefined);
  assert.match(fake.texts('error').join(), /^Drain works on one row, but 3 are selected/);
});

test("gets the row for a page's menu or key from the extension, never from the webview", async () => {
  const forged = { webview: 'kubesets.page', member: 'db-0', row: 'forged', manifest: {} };
  assert.deepEqual(await received({ rows }, forged), [{ row: 'restartSet on db-0' }]);
  assert.deepEqual(await received({ rows }, 'page'), [{ row: 'focused' }]);
});

test('never takes the only remaining row for one that is gone', async () => {
  fake.reset();
  const row = { type: 'namespace', key: 'shop', name: 'shop', sets: 0, notReady: 0 };
  const only = { node: { row, parent: undefined } as never, isSelected: true };
  await assert.rejects(askForRows([only], false), { code: 'cancelled' });
  await assert.rejects(askForRows([], false), /no longer exists/);
});
