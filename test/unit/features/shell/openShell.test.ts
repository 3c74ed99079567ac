import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { test } from 'node:test';
import { openShell } from '../../../../src/features/shell/openShell.worker.ts';

test('skips the backlog if Ctrl-C arrives just after a slow reader has processed a chunk', async () => {
  const ignore = (): void => undefined;
  const socket = Object.assign(new EventEmitter(), {
    send: ignore,
    pause: ignore,
    resume: ignore,
    bufferedAmount: 0,
  });
  const client = { json: () => Promise.resolve({ metadata: { uid: 'u' } }), connect: () => socket };
  const pod = { context: '', namespace: 'n', name: 'web-0', uid: 'u' };
  let shown = '';
  const listener = { onText: (text: string) => Promise.resolve(void (shown += text)), onEnd: ignore };
  const shell = await openShell(client as never, pod, undefined, { columns: 80, rows: 24 }, listener);
  const output = (text: string): boolean => socket.emit('message', Buffer.from(`\x01${text}`));
  output('y\n');
  await Promise.resolve();
  await shell.write('\x03');
  output(`${'y\n'.repeat(100_000)}$ `);
  socket.emit('close');
  assert.ok(shown.endsWith('$ ') && shown.length < 5_000, `${shown.length} characters`);
});
