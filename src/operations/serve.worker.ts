import * as l10n from '@vscode/l10n';
import { UserError } from '../base/errors.ts';
import { readOnlyError } from '../kube/api/api.ts';
import { repeating } from '../kube/api/failedReads.ts';
import { isClaim } from '../plans/model/item.ts';
import { stepObjects } from '../plans/model/refs.ts';
import type { RunResult } from '../plans/plan.ts';
import { withoutContents } from '../plans/plan.worker.ts';
import { findRefusal } from '../plans/planFacts.ts';
import { type Runner, runPlan } from '../plans/run.worker.ts';
import { readSet } from '../plans/steps/helpers/requests.worker.ts';
import { type ForwardList, replacePod } from '../plans/steps/replacePod.worker.ts';
import { isSettling } from '../state/members/podState.ts';
import { matchesContext } from '../state/objects/contexts.ts';
import { clusterRef, type SetKind } from '../state/objects/refs.ts';
import { findSet, type Session } from '../state/session/session.ts';
import { everyMemberRow } from '../views/rows/memberRows.ts';
import { isSecondPod } from '../views/rows/rows.ts';
import type { ViewServices } from '../views/services.ts';
import { present } from '../views/text/present.ts';
import { SessionEvictionWatches } from './nodes/evictionWatches.worker.ts';
import { readUnready } from './nodes/readUnready.worker.ts';
import type { Operation } from './operation.ts';
import { makePlan } from './planners.worker.ts';
import {
  deletedObjects,
  deletionEnded,
  planProgress,
  type PlanRequest,
  planRequests,
  type RunRequest,
} from './protocol.ts';
import { readCounts } from './scale/readCounts.worker.ts';
import { savedSetChanged } from './volumes/protocol.ts';

/** Returns the function that runs a step of Back Up or Restore in a session. */
export type BackupsOf = (session: Session, signal: AbortSignal) => Runner['copyVolumes'];

/** What plans need from features. */
interface Features {
  /** The port forwards, whose outage is measured when a step replaces a pod. */
  readonly forwards: ForwardList;
  readonly backupsOf: BackupsOf;
}

/**
 * Answers the requests of `confirmPlan`: first for a plan to show, then to run the operation. The worker runs
 * only steps that it has just planned, never any from the other thread.
 */
export function servePlans(services: ViewServices, features: Features): void {
  const { router, sessions } = services;
  const openSession = async ({ target, operation }: PlanRequest): Promise<Session> => {
    const session = await sessions.openForCluster(target);
    const { context } = session.target;
    if (!isPreview(operation) && sessions.isReadOnly(context)) throw readOnlyError(context.name);
    if (operation.type === 'drill' && isProtected(session)) {
      const message = l10n.t('{0} is a protected context. Run failover drills elsewhere.', context.name);
      throw new UserError({ code: 'forbidden', message });
    }
    return session;
  };
  const isProtected = ({ target }: Session): boolean =>
    matchesContext(sessions.settings.protectedContexts ?? [], target.context);

  router.on(planRequests.plan, async (request, signal) => {
    const session = await openSession(request);
    const { client, store } = session;
    const cluster = {
      ...clusterRef(store),
      label: sessions.labelOf(store.context),
      server: client.server,
      isProtected: isProtected(session),
    };
    const plan = await sessions.keepAliveDuring(session, () =>
      makePlan(client, request.operation, signal, sessions.settings.readSecrets, { isPreview: true }),
    );
    return { cluster, plan: withoutContents(plan) };
  });
  router.on(planRequests.run, async (request, signal) => {
    if (isPreview(request.operation)) throw new Error("A preview can't run");
    const session = await openSession(request);
    return sessions.keepAliveDuring(session, () =>
      runIfConfirmed(services, features, session, request, signal),
    );
  });
  router.on(planRequests.readSet, async ({ set }, signal) => {
    const { client } = await sessions.openForCluster(set);
    return readSet(repeating(client), set, signal);
  });
  router.on(planRequests.readCounts, async ({ set }, signal) => {
    const { client } = await sessions.openForCluster(set);
    return readCounts(repeating(client), set, signal);
  });
  router.on(planRequests.readUnready, async ({ target, sets }, signal) => {
    const { client } = await sessions.openForCluster(target);
    return readUnready(repeating(client), sets, signal);
  });
}

function isPreview(operation: Operation): boolean {
  return operation.type === 'drain' && operation.onlyPreviews === true;
}

/** Plans again, and runs the new plan. Returns it instead if it is refused or has unconfirmed terms. */
async function runIfConfirmed(
  services: ViewServices,
  { forwards, backupsOf }: Features,
  session: Session,
  { operation, confirmed, id }: RunRequest,
  signal: AbortSignal,
): Promise<RunResult> {
  const { router, sessions } = services;
  const { client, store } = session;
  const { readSecrets } = sessions.settings;
  const plan = await makePlan(client, operation, signal, readSecrets, { confirmed });
  const news = plan.findNews(confirmed);
  if (news.length > 0 || findRefusal(plan)) return { changed: withoutContents(plan), news };

  if (operation.type === 'delete') {
    const keptClaims = plan.kept.filter(isClaim);
    store.keepClaims(keptClaims.map(({ uid = '' }) => uid));
  }
  // Replacing pods needs the watches of their namespace, even if the window shows another context.
  const namespaces = new Set(stepObjects(plan.steps, 'replacePod').map(({ namespace }) => namespace));
  const keepAlives = [...namespaces].map((namespace) => sessions.keepAlive(session, namespace));
  const watches = new SessionEvictionWatches(services, session);
  const runner: Runner = {
    watches,
    client,
    signal,
    readSecrets,
    copyVolumes: backupsOf(session, signal),
    report: (progress) => router.notify(planProgress, { id, ...progress }),
    ...sessionActions(services, forwards, session, signal),
  };
  let isComplete = false;
  try {
    const result = await runPlan(runner, plan);
    isComplete = result.done === plan.steps.length;
    return result;
  } finally {
    if (operation.type === 'delete')
      router.notify(deletionEnded, { ...deletedObjects(clusterRef(store), plan), isComplete });
    for (const disposable of [...keepAlives, watches]) disposable.dispose();
  }
}

/** Returns what steps can't do with a client alone, because it needs the watches or the other thread. */
function sessionActions(
  { router, sessions, rows }: ViewServices,
  forwards: ForwardList,
  session: Session,
  signal: AbortSignal,
): Pick<Runner, 'savedSets' | 'findUnready' | 'replacePod'> {
  const { store } = session;
  return {
    savedSets: {
      save(saved) {
        const set = { ...saved.set, ...clusterRef(store) };
        return router.request(savedSetChanged, { saved: { ...saved, set }, isDone: false });
      },
      forget: (saved) => router.request(savedSetChanged, { saved, isDone: true }),
    },
    async findUnready({ kind, name, namespace = '' }) {
      await sessions.untilListed(session, namespace, signal);
      const set = findSet(session, { kind: kind as SetKind, namespace, name }, namespace);
      const members = everyMemberRow(set, rows.of(session).sources).filter((row) => !isSecondPod(row));
      const unreadyMember = members.find(
        (row) => isSettling(row) || (row.state !== 'ready' && row.state !== 'misscheduled'),
      );
      return unreadyMember && present(unreadyMember).label;
    },
    async replacePod({ namespace = '', name, uid = '' }, hasTurn) {
      await sessions.untilListed(session, namespace, signal);
      const pod = { ...clusterRef(store), namespace, name, uid };
      return replacePod(session, forwards, pod, { signal, hasTurn });
    },
  };
}
