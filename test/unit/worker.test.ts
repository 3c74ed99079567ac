import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { Worker } from 'node:worker_threads';

/** Starts the worker thread, and throws an uncaught exception in it as soon as it has a handler. */
function throwing(code: string): Worker {
  const fail = `() => { throw Object.assign(new Error('other side closed'), { code: '${code}' }); }`;
  const script = `process.on('newListener', (event) => event === 'uncaughtException' && setImmediate(${fail}))`;
  return new Worker(new URL('../../src/worker.ts', import.meta.url), {
    execArgv: [
      '--disable-warning=ExperimentalWarning',
      '--import',
      `data:text/javascript,${encodeURIComponent(script)}`,
    ],
  });
}

test('survives an uncaught exception that undici throws when a connection is lost, and ends after any other exception', async () => {
  const [error] = (await once(throwing('ERR_BUG'), 'error')) as [NodeJS.ErrnoException];
  assert.equal(error.code, 'ERR_BUG');
  const survivor = throwing('UND_ERR_SOCKET');
  // If the worker ends with an error instead, `once` rejects.
  assert.match(JSON.stringify(await once(survivor, 'message')), /A connection broke/);
  await survivor.terminate();
});
