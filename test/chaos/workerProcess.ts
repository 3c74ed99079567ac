import { MessageChannel, Worker } from 'node:worker_threads';

// Runs the worker thread in a separate process that can be suspended, and forwards messages between it and
// the parent process.

const { port1: handles, port2: port } = new MessageChannel();
const thread = new Worker(new URL('workerThread.ts', import.meta.url), {
  workerData: { port, script: process.argv[2] },
  transferList: [port],
});
process.on('message', (message: { readonly method?: string }) => {
  if (message.method?.startsWith('chaos/')) handles.postMessage(message);
  else thread.postMessage(message);
});
for (const source of [thread, handles]) source.on('message', (message: object) => process.send?.(message));
thread.on('error', (error) => console.error(error));
thread.once('exit', (code) => process.exit(code));
process.once('disconnect', () => process.exit());
