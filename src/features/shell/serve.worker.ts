import * as l10n from '@vscode/l10n';
import type { Disposable } from '../../base/disposable.ts';
import type { ErrorData } from '../../base/errors.ts';
import { type Clock, Throttle } from '../../base/timers.ts';
import { readOnlyError } from '../../kube/api/api.ts';
import { debugRequests } from '../../operations/debug/protocol.ts';
import { memberOf } from '../../state/members/member.ts';
import { Stream } from '../../state/session/stream.ts';
import { measureWithDf } from '../../views/polls/df.worker.ts';
import type { ViewServices } from '../../views/services.ts';
import { untilDebuggerRuns } from './debugContainer.worker.ts';
import { openShell, type Shell, type ShellListener } from './openShell.worker.ts';
import { shellData, shellRequests } from './protocol.ts';
import { watchRepair } from './repairAlarm.worker.ts';

/** The interval (ms) between messages when there is little output. The delay must not be noticeable. */
const INTERVAL = 10;

/** The number of characters that the list of terminals shows. */
const LABEL_WIDTH = 16;

export function serveShells(services: ViewServices): void {
  const { router, clock, disposables } = services;
  const shells = new Map<string, { readonly stream: Stream; shell?: Shell }>();
  disposables.add({ dispose: () => shells.forEach(({ stream }) => stream.dispose()) });

  router.on(shellRequests.openShell, ({ id, pod, container, isRepair, ...size }) => {
    shells.get(id)?.stream.dispose();
    const stream = new Stream(services, id);
    shells.set(id, { stream });
    stream.add({ dispose: () => shells.delete(id) });
    // `undefined` keeps the session running without watching a namespace. Only a repair needs the watch.
    return stream.open(pod, [isRepair ? pod.namespace : undefined], async ({ client, store, target }) => {
      const stop = (): void => {
        // The end waits for earlier output, and no input may pass until then.
        shells.get(id)?.shell?.close();
        void stream.end(becameReadOnly(target.context.name, isRepair));
      };
      stream.add(services.sessions.whenReadOnly(target.context, stop));
      const sender = stream.add(
        new TextSender(clock, INTERVAL, (text) => stream.send(shellData, { id, text })),
      );
      stream.flush = () => sender.flush();
      if (isRepair) stream.add(watchRepair(store, pod, (text) => sender.write(text)));
      const listener: ShellListener = {
        onText: (text) => sender.write(text),
        onEnd: (ended) => void stream.end('error' in ended ? ended.error.toData() : undefined),
      };
      const shell = await openShell(client, pod, container, size, listener, stream.signal);
      stream.add({ dispose: () => shell.close() });
      if (!stream.isDisposed) shells.set(id, { stream, shell });
    });
  });
  router.on(shellRequests.podLabel, (ref) => {
    const { namespace, name } = ref;
    const session = services.sessions.findForCluster(ref);
    const pod = session?.store.podNamed(namespace, name);
    if (!session || !pod) return name;
    // A shell ends with its pod, so it isn't named after the node of a DaemonSet's pod.
    const member = pod.meta.owner?.kind === 'DaemonSet' ? ({ type: 'pod', name } as const) : memberOf(pod);
    return services.rows.of(session).labels.ofMember(namespace, member, LABEL_WIDTH);
  });
  router.on(shellRequests.writeShell, ({ id, text }) => shells.get(id)?.shell?.write(text));
  router.on(shellRequests.resizeShell, ({ id, columns, rows }) =>
    shells.get(id)?.shell?.resize(columns, rows),
  );
  router.on(shellRequests.closeShell, ({ id }) => shells.get(id)?.stream.dispose());
  router.on(debugRequests.untilDebuggerRuns, async ({ pod, container }, signal) => {
    const { sessions } = services;
    const session = await sessions.openForCluster(pod);
    await sessions.keepAliveDuring(session, () => untilDebuggerRuns(session.client, pod, container, signal));
  });
  router.on(shellRequests.measureVolume, async ({ pod, claim }, signal) => {
    const session = await services.sessions.openForCluster(pod);
    const { volumes } = services.rows.of(session).polls;
    return volumes.record(await measureWithDf(session.client, pod, claim, signal));
  });
}

function becameReadOnly(context: string, isRepair = false): ErrorData {
  const message = l10n.t('The shell ended, because context {0} is now read-only.', context);
  const remedy = isRepair
    ? l10n.t('The pod stays stopped. To finish its repair, first edit the setting kubesets.readOnlyContexts.')
    : readOnlyError(context).remedy;
  return { code: 'forbidden', message, remedy };
}

/** The number of characters that can be buffered before the source must wait. */
const MAX_BUFFERED = 64 * 1024;

/**
 * Sends a stream's text to the main thread, and combines small pieces into one message. Sends one message at
 * a time, and waits `interval` ms between them unless a lot of text is waiting. `send` resolves once the text
 * has been processed. It must not reject.
 */
export class TextSender implements Disposable {
  readonly #send: (text: string) => Promise<void>;
  readonly #throttledFlush: Throttle;
  #buffer = '';
  #sending = Promise.resolve();
  #disposed = false;

  constructor(clock: Clock, interval: number, send: (text: string) => Promise<void>) {
    this.#send = send;
    this.#throttledFlush = new Throttle(clock, interval, () => void this.flush());
  }

  /** Returns a promise if the source must wait before it writes more. */
  write(text: string): Promise<void> | undefined {
    if (this.#disposed) return undefined;
    this.#buffer += text;
    if (this.#buffer.length >= MAX_BUFFERED) return this.flush();
    this.#throttledFlush.request();
    return undefined;
  }

  /** Resolves when everything written so far has been processed. */
  flush(): Promise<void> {
    this.#sending = this.#sending.then(() => {
      const text = this.#buffer;
      this.#buffer = '';
      return text === '' ? undefined : this.#send(text);
    });
    return this.#sending;
  }

  /** Discards the text that hasn't been sent. */
  dispose(): void {
    this.#disposed = true;
    this.#buffer = '';
    this.#throttledFlush.dispose();
  }
}
