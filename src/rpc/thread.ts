import { Worker, type WorkerOptions } from 'node:worker_threads';
import { connectTo } from './connection.ts';
import type { WorkerThread } from '../host/workerClient.ts';

/** Starts a worker thread and connects to it. */
export function startThread(
  script: URL,
  onError: (message: string) => void,
  options: WorkerOptions = {},
): WorkerThread {
  const thread = new Worker(script, { name: 'kube-sets', ...options });
  thread.on('error', (error) => onError(`worker: ${error.stack ?? error.message}`));
  const exited = new Promise<number>((resolve) => thread.once('exit', resolve));
  return {
    connection: connectTo(thread),
    onExit: (listener) => void exited.then(listener),
    terminate: () => void thread.terminate(),
  };
}
