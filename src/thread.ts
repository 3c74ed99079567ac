import { Worker, type WorkerOptions } from 'node:worker_threads';
import type { WorkerThread } from './host/workerClient.ts';

/** Starts a worker thread and connects to it. The code for the connection is large, so it is loaded while the thread starts. */
export async function startThread(
  script: URL,
  onError: (message: string) => void,
  options: WorkerOptions = {},
): Promise<WorkerThread> {
  const thread = new Worker(script, { name: 'kube-sets', ...options });
  thread.on('error', (error) => onError(`worker: ${error.stack ?? error.message}`));
  const exited = new Promise<number>((resolve) => thread.once('exit', resolve));
  const terminate = (): void => void thread.terminate();
  try {
    const { connectTo } = await import('./connection.ts');
    return { connection: connectTo(thread), onExit: (listener) => void exited.then(listener), terminate };
  } catch (error) {
    terminate();
    throw error;
  }
}
