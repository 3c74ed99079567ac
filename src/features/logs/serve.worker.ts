import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import type { Services } from '../../state/session/services.ts';
import { Stream } from '../../state/session/stream.ts';
import { lastExits } from './lastExits.worker.ts';
import { type LogPart, refsOf } from './logs.ts';
import { LogStream } from './logStream.worker.ts';
import type { Lineage } from './memberLog.worker.ts';
import { logData, logRequests } from './protocol.ts';

interface OpenedLog {
  readonly stream: Stream;
  readonly lineages: Map<string, Lineage>;
  readonly log?: LogStream;
}

export function serveLogs(services: Services): void {
  const { router, clock, disposables, sessions } = services;
  /** Logs that have ended stay here, because their lines can still be filtered and saved. */
  const logs = new Map<string, OpenedLog>();
  const close = (id: string): void => {
    logs.get(id)?.stream.dispose();
    logs.get(id)?.log?.dispose();
    logs.delete(id);
  };
  const logOf = (id: string): LogStream => {
    const log = logs.get(id)?.log;
    if (log) return log;
    const message = l10n.t('This log is no longer available. Open it again from the pod.');
    throw new UserError({ code: 'not-found', message });
  };
  const lineagesOf = (id = ''): Map<string, Lineage> => logs.get(id)?.lineages ?? new Map<string, Lineage>();
  disposables.add({ dispose: () => [...logs.keys()].forEach(close) });

  router.on(logRequests.openLog, async (request) => {
    const { id, of, origin } = request;
    const lineages = lineagesOf(origin);
    close(id);
    const followed = refsOf(of);
    const [first] = followed;
    if (!first) return;
    const stream = new Stream(services, id);
    logs.set(id, { stream, lineages });
    const send = (part: LogPart): Promise<void> => stream.send(logData, { id, ...part });
    const onEnd = (error: UserError | undefined): void => void stream.end(error?.toData());
    await stream.open(first, new Set(followed.map(({ namespace }) => namespace)), async (session) => {
      const log = await LogStream.open(
        { session, clock, signal: stream.signal, lineages, send, onEnd },
        request,
      );
      if (stream.isDisposed) return log.dispose();
      logs.set(id, { stream, lineages, log });
      stream.add({ dispose: () => log.stop() });
      stream.flush = () => log.flush();
      log.start();
    });
  });
  router.on(logRequests.lastExits, ({ of, origin }) => {
    const [first] = refsOf(of);
    const session = first && sessions.findForCluster(first);
    return (session && lastExits(session, of, lineagesOf(origin))) ?? null;
  });
  router.on(logRequests.viewLog, ({ id, view, end }) => logOf(id).show(view, end));
  router.on(logRequests.saveLog, ({ id, path }) => logOf(id).save(path));
  router.on(logRequests.closeLog, ({ id }) => close(id));
}
