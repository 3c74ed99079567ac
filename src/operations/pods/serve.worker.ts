import type { PodRef, SetRef } from '../../state/objects/refs.ts';
import { everyMemberRow } from '../../state/rows/memberRows.ts';
import { findSet, type Session } from '../../state/session/session.ts';
import type { Services } from '../../state/session/services.ts';
import { confirmed, only } from '../plan/confirmed.worker.ts';
import { deleteIfUnready, deletePod } from './deletePod.worker.ts';
import { podRequests } from './protocol.ts';
import { replacePod, type Forwards } from './replacePod.worker.ts';

/** How long (ms) a namespace stays watched after each step of a restart or drill. */
const STEP_LINGER_MS = 3_000;

export function servePods({ router, sessions, rows, clock }: Services, forwards: Forwards): void {
  router.on(podRequests.deletePod, ({ pod, force, unlessReady, dryRun }, signal) =>
    confirmed(sessions, pod, async (client) => {
      const api = only(client, dryRun);
      if (unlessReady) return deleteIfUnready(api, pod, signal);
      await deletePod(api, pod, { signal, ...(force ? { gracePeriodSeconds: 0 } : {}) });
      return true;
    }),
  );
  /** Runs one step of a restart or drill. Keeps watching the namespace until the next step, even if the window shows another context. */
  const step = async <T>(
    ref: PodRef | SetRef,
    signal: AbortSignal,
    work: (session: Session) => T | Promise<T>,
  ): Promise<T> => {
    const session = await sessions.of(ref);
    const pin = sessions.pin(session, ref.namespace);
    try {
      await sessions.listed(session, ref.namespace, signal);
      return await work(session);
    } finally {
      clock.after(STEP_LINGER_MS, () => pin.dispose());
    }
  };
  router.on(podRequests.firstUnready, ({ set }, signal) =>
    step(set, signal, (session) => {
      const members = everyMemberRow(findSet(session, set, set.namespace), rows.of(session).sources);
      return members.find(({ state }) => state !== 'ready') ?? null;
    }),
  );
  router.on(podRequests.replacePod, ({ pod }, signal) =>
    step(pod, signal, (session) => replacePod(session, forwards, pod, signal)),
  );
}
