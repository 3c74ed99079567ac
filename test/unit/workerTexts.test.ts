import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Worker } from 'node:worker_threads';
import { createMessageConnection, PortMessageReader, PortMessageWriter } from 'vscode-jsonrpc/node';
import type { ErrorData } from '../../src/base/errors.ts';
import { type WorkerSettings, stateRequests } from '../../src/state/protocol.ts';

/** Returns the error message of a real worker thread for a missing kubeconfig. */
async function errorMessage(texts: Readonly<Record<string, string>> | undefined): Promise<string> {
  const thread = new Worker(new URL('../../src/worker.ts', import.meta.url), {
    workerData: { texts },
    env: {},
  });
  const connection = createMessageConnection(new PortMessageReader(thread), new PortMessageWriter(thread));
  connection.listen();
  const settings: WorkerSettings = {
    kubeconfig: ['/no/such/kubeconfig'],
    context: undefined,
    namespaces: undefined,
    forwardAddress: '127.0.0.1',
  };
  try {
    await connection.sendRequest(stateRequests.configure.method, settings);
    await connection.sendRequest(stateRequests.contexts.method);
  } catch (error) {
    return (error as { readonly data: ErrorData }).data.message;
  } finally {
    connection.dispose();
    await thread.terminate();
  }
  return '';
}

test('uses the translations that the main thread passes to the worker', async () => {
  assert.match(await errorMessage(undefined), /^No kubeconfig found at .*kubeconfig\.$/);
  const texts = { 'No kubeconfig found at {0}.': 'Keine Kubeconfig: {0} fehlt.' };
  assert.match(await errorMessage(texts), /^Keine Kubeconfig: .*kubeconfig fehlt\.$/);
});
