import type { Services } from '../../state/session/services.ts';
import { Stream } from '../../state/session/stream.ts';
import { openShell, type Shell, type ShellListener } from './openShell.worker.ts';
import { shellData, shellRequests } from './protocol.ts';
import { TextSender } from './textSender.worker.ts';

/** The interval (ms) between messages when there is little output. The delay must not be noticeable. */
const INTERVAL = 10;

export function serveShells(services: Services): void {
  const { router, clock, disposables, counters } = services;
  const shells = new Map<string, { readonly stream: Stream; shell?: Shell }>();
  disposables.add({ dispose: () => shells.forEach(({ stream }) => stream.dispose()) });
  counters.push(() => ({ streams: shells.size }));

  router.on(shellRequests.openShell, ({ id, pod, container, ...size }) => {
    shells.get(id)?.stream.dispose();
    const stream = new Stream(services, id);
    shells.set(id, { stream });
    stream.add({ dispose: () => shells.delete(id) });
    return stream.open(pod, [undefined], async ({ client }) => {
      const sender = stream.add(
        new TextSender(clock, INTERVAL, (text) => stream.send(shellData, { id, text })),
      );
      stream.flush = () => sender.flush();
      const listener: ShellListener = {
        onText: (text) => sender.write(text),
        onEnd: (ended) => void stream.end('error' in ended ? ended.error.toData() : undefined),
      };
      const shell = await openShell(client, pod, container, size, listener, stream.signal);
      stream.add({ dispose: () => shell.close() });
      if (!stream.isDisposed) shells.set(id, { stream, shell });
    });
  });
  router.on(shellRequests.writeShell, ({ id, text }) => shells.get(id)?.shell?.write(text));
  router.on(shellRequests.resizeShell, ({ id, columns, rows }) =>
    shells.get(id)?.shell?.resize(columns, rows),
  );
  router.on(shellRequests.closeShell, ({ id }) => shells.get(id)?.stream.dispose());
}
