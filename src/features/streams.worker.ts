import * as l10n from '@vscode/l10n';
import type { MessageConnection } from 'vscode-jsonrpc';
import { DisposableStore, type Disposable } from '../base/disposable.ts';
import { cancelled, toErrorData, UserError, type ErrorData } from '../base/errors.ts';
import type { Clock } from '../base/timers.ts';
import { notifications, requests, streamData } from '../rpc/protocol.ts';
import type { RequestRouter } from '../rpc/requestRouter.ts';
import type { PodRef, SetRef } from '../state/objects/refs.ts';
import type { Session } from '../state/session/session.ts';
import type { Sessions } from '../state/session/sessions.ts';
import type { LogPart } from './logs/logs.ts';
import { LogStream } from './logs/logStream.worker.ts';
import { openShell, type Shell, type ShellListener } from './shell/openShell.worker.ts';
import { TextSender } from './shell/textSender.worker.ts';

/** The interval (ms) between messages when there is little output. The delay must not be noticeable in a shell. */
const INTERVAL = 10;

interface Stream {
  readonly id: string;
  readonly own: DisposableStore;
  readonly signal: AbortSignal;
  /** Resolves when everything received so far was sent. */
  flush?: () => Promise<void>;
  shell?: Shell;
}

/** Serves logs and shells. The main thread chooses their IDs. */
export function serveStreams(
  router: RequestRouter,
  connection: MessageConnection,
  { sessions, clock }: { readonly sessions: Sessions; readonly clock: Clock },
): Disposable & { readonly count: number } {
  const open = new Map<string, Stream>();
  /** The logs by ID. Logs that have ended stay here, because their lines can still be filtered and saved. */
  const logs = new Map<string, LogStream>();
  const logOf = (id: string): LogStream => {
    const log = logs.get(id);
    if (log) return log;
    const message = l10n.t('This log is no longer available. Open it again from the pod.');
    throw new UserError({ code: 'not-found', message });
  };
  const close = (stream: Stream | undefined): void => {
    if (!stream) return;
    if (open.get(stream.id) === stream) open.delete(stream.id);
    stream.own.dispose();
  };

  const forget = (id: string): void => {
    close(open.get(id));
    logs.get(id)?.dispose();
    logs.delete(id);
  };

  /** Registers a stream. From now on, `close` ends it, even while it is being opened. */
  const begin = (id: string): Stream => {
    forget(id);
    const abort = new AbortController();
    const own = new DisposableStore();
    own.add({ dispose: () => abort.abort(cancelled()) });
    const stream: Stream = { id, own, signal: abort.signal };
    open.set(id, stream);
    return stream;
  };
  const send = (stream: Stream, part: LogPart): Promise<void> =>
    connection
      .sendRequest<void>(streamData.method, { id: stream.id, ...part })
      .catch((error: unknown) => void end(stream, toErrorData(error)));
  /** Reports the end of a stream after all its text was sent. */
  const end = async (stream: Stream, error: ErrorData | undefined): Promise<void> => {
    await stream.flush?.();
    if (stream.own.isDisposed) return;
    close(stream);
    void connection.sendNotification(notifications.streamEnd.method, { id: stream.id, error });
  };
  /**
   * While the stream is open, keeps the context's session running and watches the required namespaces.
   * If the session ends, so does the stream.
   */
  const hold = async (
    stream: Stream,
    pod: PodRef | SetRef,
    namespaces: Iterable<string | undefined>,
  ): Promise<Session> => {
    const { own } = stream;
    try {
      const session = await sessions.of(pod);
      if (own.isDisposed) throw cancelled();
      for (const namespace of namespaces) own.add(sessions.pin(session, namespace));
      own.add(
        sessions.onDidReplace(() => {
          const now = sessions.get(session.store);
          if (now !== session) void end(stream, now ? renewed() : replaced());
        }),
      );
      return session;
    } catch (error) {
      close(stream);
      throw error;
    }
  };

  router.on(requests.openLog, async (request) => {
    const stream = begin(request.id);
    const { of } = request;
    const followed = 'set' in of ? [of.set] : of.pods.map(({ pod }) => pod);
    const [first] = followed;
    if (!first) return;
    const session = await hold(stream, first, new Set(followed.map(({ namespace }) => namespace)));
    const deps = {
      session,
      clock,
      signal: stream.signal,
      send: (part: LogPart) => send(stream, part),
      onEnd: (error: UserError | undefined) => void end(stream, error?.toData()),
    };
    try {
      const log = await LogStream.open(deps, request);
      if (stream.own.isDisposed) return log.dispose();
      logs.set(request.id, log);
      stream.own.add({ dispose: () => log.stop() });
      stream.flush = () => log.flush();
      log.start();
    } catch (error) {
      close(stream);
      throw error;
    }
  });
  router.on(requests.viewLog, ({ id, view }) => logOf(id).show(view));
  router.on(requests.saveLog, ({ id, path }) => logOf(id).save(path));
  router.on(requests.openShell, async ({ id, pod, container, columns, rows }) => {
    const stream = begin(id);
    const { client } = await hold(stream, pod, [undefined]);
    const sender = stream.own.add(new TextSender(clock, INTERVAL, (text) => send(stream, { text })));
    stream.flush = () => sender.flush();
    const listener: ShellListener = {
      onText: (text) => sender.write(text),
      onEnd: (ended) => void end(stream, 'error' in ended ? ended.error.toData() : undefined),
    };
    try {
      const shell = await openShell(client, pod, container, { columns, rows }, listener, stream.signal);
      stream.own.add({ dispose: () => shell.close() });
      stream.shell = shell;
    } catch (error) {
      close(stream);
      throw error;
    }
  });
  router.on(requests.writeShell, ({ id, text }) => open.get(id)?.shell?.write(text));
  router.on(requests.resizeShell, ({ id, columns, rows }) => open.get(id)?.shell?.resize(columns, rows));
  router.on(requests.closeStream, ({ id }) => forget(id));
  return {
    get count() {
      return open.size;
    },
    dispose() {
      for (const id of new Set([...open.keys(), ...logs.keys()])) forget(id);
    },
  };
}

function replaced(): ErrorData {
  return { code: 'unreachable', message: l10n.t('The context now points to another server or user.') };
}

function renewed(): ErrorData {
  return {
    code: 'unreachable',
    message: l10n.t("Disconnected because the context's credentials were renewed."),
    remedy: l10n.t('Run the command again to reconnect.'),
  };
}
