import { MessageChannel } from 'node:worker_threads';
import type { Clock } from '../../src/base/timers.ts';
import { connectTo } from '../../src/rpc/connection.ts';
import { exit } from '../../src/rpc/messages.ts';
import { RequestRouter } from '../../src/rpc/requestRouter.ts';
import { serve } from '../../src/serve.ts';
import { TestWorker } from '../support/worker.ts';

/** Runs the worker's code in this thread, so that it can use a fake clock. */
export function localWorker(
  settings: ConstructorParameters<typeof TestWorker>[0],
  clock: Clock,
  env: NodeJS.ProcessEnv = {},
): TestWorker {
  return new TestWorker(settings, env, () => {
    const { port1, port2 } = new MessageChannel();
    const connection = connectTo(port2);
    const router = new RequestRouter(connection);
    const served = serve(router, { PATH: process.env['PATH'], ...env }, clock);
    const terminate = (): void => {
      served.dispose();
      port2.close();
    };
    router.onNotification(exit, terminate);
    connection.listen();
    return {
      connection: connectTo(port1),
      onExit: (listener) => void port1.once('close', () => listener(0)),
      terminate,
    };
  });
}
