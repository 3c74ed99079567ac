import * as l10n from '@vscode/l10n';
import { cancelled, type UserError } from '../../base/errors.ts';
import { memberOf, successor, type Member } from '../../state/members/member.ts';
import type { Pod } from '../../state/objects/objects.ts';
import type { PodRef } from '../../state/objects/refs.ts';
import type { Session } from '../../state/session/session.ts';
import { followLog, noticeLine } from './followLog.worker.ts';
import type { LogLine } from './logLines.ts';
import type { LogRange } from './logs.ts';

/** Interval (ms) at which to check whether the pod still exists. */
const CHECK_INTERVAL = 500;

interface PodLog {
  readonly pod: PodRef;
  readonly container: string | undefined;
  readonly fromStart: boolean;
  /** The number of recent lines to load at the start. */
  readonly tail?: number;
  readonly range?: LogRange;
  /** The text after the pod's name in merged logs. */
  readonly suffix?: string;
  /** Called if a pod's log can't be read. Unless this callback rejects, the log continues with the pod's successor. */
  readonly onError?: (error: UserError, pod: PodRef) => Promise<void>;
  readonly onSuccessor?: () => void;
  readonly onLines: (lines: readonly LogLine[]) => void | Promise<void>;
}

/**
 * Follows the log of a pod. When the pod is re-created, continues with the log of the new pod. Resolves only if `range` ends in the past.
 * Rejects when the signal aborts. Also rejects if the log can't be read and there is no `onError`.
 */
export async function followMember(
  session: Session,
  log: Omit<PodLog, 'fromStart'>,
  signal: AbortSignal,
): Promise<void> {
  const { onLines, range } = log;
  let { pod } = log;
  for (let fromStart = false; ; fromStart = true) {
    const { member, error } = await followPod(session, { ...log, pod, fromStart }, signal);
    if (error) {
      if (!log.onError) throw error;
      await log.onError(error, pod);
    }
    if (range?.previous || range?.until !== undefined) return;
    if (!error)
      await onLines([noticeLine(l10n.t('Pod {0} has ended. Waiting for its replacement…', pod.name))]);
    const next = await successor(session.store, pod, member, signal);
    log.onSuccessor?.();
    pod = { ...pod, name: next.meta.name, uid: next.meta.uid };
    await onLines([noticeLine(l10n.t('Pod {0} was re-created.', pod.name))]);
  }
}

/** Follows one pod until it finishes or disappears, or until its log can't be read. Returns its member. */
async function followPod(
  session: Session,
  log: PodLog,
  signal: AbortSignal,
): Promise<{ member: Member; error: UserError | undefined }> {
  const { store } = session;
  const { pod, container, fromStart, tail, range } = log;
  const gone = new AbortController();
  let member: Member | undefined;
  const note = (known: Pod | undefined): void => {
    // An orphaned pod of a DaemonSet no longer names its set.
    if (known && member?.kind !== 'node') member = memberOf(known);
  };
  note(store.pod(pod.uid));
  let isActive = true;
  let isWriting = false;
  let error: UserError | undefined;
  // If a node is lost, the logs of its deleted pods don't end by themselves. End them when no more lines arrive.
  const check = setInterval(() => {
    // While the pods are being listed again, a missing pod may still exist.
    const isGone = member && !store.pod(pod.uid) && session.listed(['pods'], pod.namespace);
    if (isGone && !isActive && !isWriting) gone.abort(cancelled());
    isActive = !isGone;
  }, CHECK_INTERVAL);
  const listener = {
    onLines: async (lines: readonly LogLine[]) => {
      isWriting = true;
      await log.onLines(lines);
      isWriting = false;
      isActive = true;
    },
    onEnd: (reason: UserError | undefined) => void (error = reason),
  };
  const onDidChangePod = (changed: () => void) =>
    store.onDidChange(({ pods }) => {
      const now = pods.find(({ meta }) => meta.uid === pod.uid);
      if (!now) return;
      note(now);
      changed();
    });
  try {
    const either = AbortSignal.any([signal, gone.signal]);
    const name = pod.name + (log.suffix ?? '');
    const begin = { name, fromStart, ...(tail === undefined ? {} : { tail }), ...(range ? { range } : {}) };
    await followLog(session.client, pod, container, listener, either, { ...begin, onDidChangePod });
  } finally {
    clearInterval(check);
  }
  if (signal.aborted) throw cancelled();
  return {
    member: member ?? { kind: 'pod', name: pod.name },
    error: error?.code === 'not-found' ? undefined : error,
  };
}
