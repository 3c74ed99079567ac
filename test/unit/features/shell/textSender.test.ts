import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { TextSender } from '../../../../src/features/shell/serve.worker.ts';
import { FakeClock } from '../../fakeClock.ts';

/** A sender whose messages are processed when the test calls `process`. */
function fakeReader() {
  const clock = new FakeClock();
  const messages: string[] = [];
  const processed: (() => void)[] = [];
  const sender = new TextSender(clock, 100, (text) => {
    messages.push(text);
    return new Promise((resolve) => processed.push(resolve));
  });
  return { clock, messages, sender, process: () => processed.shift()?.() };
}

test('sends a single line immediately, and a burst in one message', async () => {
  const { clock, messages, sender, process } = fakeReader();
  assert.equal(sender.write('one\n'), undefined);
  clock.advance(0);
  await turn();
  process();
  for (let i = 0; i < 1000; i++) assert.equal(sender.write('more\n'), undefined);
  clock.advance(99);
  await turn();
  assert.deepEqual(messages, ['one\n']);
  clock.advance(1);
  await turn();
  assert.deepEqual(messages, ['one\n', 'more\n'.repeat(1000)]);
});

test('makes the source wait while the reader is slow', async () => {
  const { messages, sender, process } = fakeReader();
  const big = 'x'.repeat(300_000);
  let done = 0;
  for (let i = 0; i < 2; i++) {
    void sender.write(big)?.then(() => done++);
    await turn();
  }
  assert.deepEqual([messages.length, done], [1, 0]);
  process();
  await turn();
  assert.deepEqual([messages.length, done], [2, 1]);
  process();
  await turn();
  assert.deepEqual([messages.length, done], [2, 2]);
});

test('sends nothing more after it was disposed', async () => {
  const { clock, messages, sender } = fakeReader();
  sender.write('one');
  sender.dispose();
  sender.write('two');
  clock.advance(1000);
  await sender.flush();
  assert.deepEqual(messages, []);
});
