import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fake, window } from '../../../support/fakeVscode.ts';

const { openShell } = await import('../../../../src/features/shell/openShell.ui.ts');

test("opens a shell in the container of a container's row without asking", async (t) => {
  const requests: unknown[] = [];
  const never = () => ({ dispose: () => undefined });
  const request = (_: unknown, params: unknown) => {
    requests.push(params);
    return Promise.resolve('web-0');
  };
  const names: string[] = [];
  const createTerminal = ({ name, pty }: { name: string; pty: { open(): void } }) => {
    names.push(name);
    return { show: () => pty.open() };
  };
  Object.assign(window, { createTerminal });
  t.after(() => Reflect.deleteProperty(window, 'createTerminal'));
  const pod = { context: 'c', namespace: 'shop', name: 'web-0', uid: 'uid-0' };
  fake.reset();
  await openShell(
    { worker: { request, on: never, onDidDie: never } as never },
    { row: { type: 'container', pod, name: 'agent' } },
  );
  assert.partialDeepStrictEqual(requests, [pod, { pod, container: 'agent' }]);
  assert.deepEqual(names, ['web-0 · shop']);
  assert.deepEqual(fake.shown, []);
});
