import * as l10n from '@vscode/l10n';
import { type Disposable, toDisposable } from '../../base/disposable.ts';
import { Emitter, type Event } from '../../base/emitter.ts';
import { hasCode, UserError } from '../../base/errors.ts';
import { isSameJson } from '../../base/json.ts';
import type { Clock } from '../../base/timers.ts';
import { apiPath } from '../../kube/api/paths.ts';
import { accessReview, getObject, METADATA } from '../../kube/api/typedClients.ts';
import type { Client } from '../../kube/client.ts';
import { ApiError } from '../../kube/http/serverErrors.ts';
import { memberLabel, podsAt } from '../../state/members/member.ts';
import { podState } from '../../state/members/podState.ts';
import type { Pod } from '../../state/objects/objects.ts';
import { type ClusterRef, clusterRef, setKinds } from '../../state/objects/refs.ts';
import type { Session } from '../../state/session/session.ts';
import { clusterChanged, type Sessions } from '../../state/session/sessions.ts';
import type { Store } from '../../state/store/store.ts';
import type { NamesRow } from '../../views/rows/rows.ts';
import type { StartForward } from './protocol.ts';
import { Forwards, isForwardId } from './registry.worker.ts';
import { inspectServer } from './servers.worker.ts';
import type { SetForwards } from './setForwards.worker.ts';
import { podConnector } from './tunnel/podConnector.worker.ts';
import type { ForwardIdentity, MemberWatch, PodConnector, TargetPod } from './types.ts';
import { workloadOf } from './workload.ts';

/** Creates the window's port forwards. Each stays bound to its original server and user. */
export function makeForwards(sessions: Sessions, clock: Clock, proxies: () => readonly NamesRow[]): Forwards {
  return new Forwards({
    clock,
    proxies,
    labelOf: (context) => sessions.labelOf(context),
    address: () => sessions.settings.forwardAddress,
    watchMember(identity) {
      const session = sessions.findForCluster(identity);
      const keepAlive = session && sessions.keepAlive(session, identity.namespace);
      const findSession = () => sessions.findForCluster(identity);
      const findPod = (currentSession: Session | undefined): TargetPod | undefined => {
        if (!currentSession) return absenceForGood(identity);
        return findTargetPod(currentSession, identity, currentSession.client.clock.date());
      };
      return watchMember(findSession, sessions.onDidReplace, findPod, keepAlive);
    },
    connector: (identity) => createConnector(sessions, identity),
    inspect: async (identity, pod, localPort) =>
      inspectServer(await sessions.openForCluster(identity), identity, pod, localPort),
  });
}

/**
 * Returns a connector that looks up the target's session on each use, because sessions can be replaced.
 * @throws UserError if the context has another server or user now
 */
export function createConnector(sessions: Sessions, target: ClusterRef): PodConnector {
  const client = (): Client => {
    const session = sessions.findForCluster(target);
    if (!session) throw clusterChanged(target.context);
    return session.client;
  };
  return podConnector({ server: client().server, connect: async (...args) => client().connect(...args) });
}

function absenceForGood({ context }: ForwardIdentity): TargetPod {
  const why = [clusterChanged(context).message, l10n.t('Start the forward again.')].join(' ');
  return { type: 'absent', why, forGood: true };
}

/**
 * Asks the server whether a forward's set or pod exists, and isn't being deleted.
 * @throws UserError if it can't be read
 */
export async function hasWorkload(
  sessions: Sessions,
  forward: StartForward,
  signal: AbortSignal,
): Promise<boolean> {
  const session = await sessions.openForCluster(forward.identity);
  const { kind, ...location } = workloadOf(forward);
  const path =
    kind === 'Pod' ? apiPath('v1', 'pods', location) : apiPath('apps/v1', setKinds[kind].resource, location);
  const workload = await sessions.keepAliveDuring(session, () =>
    getObject(session.client, path, signal, METADATA),
  );
  return workload !== undefined && !workload.metadata?.deletionTimestamp;
}

/**
 * Starts a forward and returns its ID. The server and user default to those of the context.
 * @throws UserError, such as `forbidden` or `port-taken`, or if the context has another server or user now
 */
export async function startForward(
  { sessions, forwards, sets }: { sessions: Sessions; forwards: Forwards; sets: SetForwards },
  { identity, localPort, restores, isExact = false, memberPorts = {}, reserved = [] }: StartForward,
): Promise<string> {
  const session = await sessions.openForCluster(identity);
  const boundIdentity = { ...identity, ...clusterRef(session.store) };
  const isRestored = restores !== undefined;
  if (isRestored && !isForwardId(restores, boundIdentity)) throw clusterChanged(identity.context);
  const keepAlive = sessions.keepAlive(session);
  try {
    const { member } = boundIdentity;
    // A role can be limited to certain pods.
    const pod = member.type === 'ordinal' || member.type === 'pod' ? memberLabel(member) : undefined;
    await assertMayForward(session, boundIdentity.namespace, { isRestored, pod });
    const denial = session.denied('pods', boundIdentity.namespace);
    if (denial && !isRestored) throw new UserError(denial);
    if (member.type !== 'set')
      return await forwards.start({ ...boundIdentity, member }, localPort, { isExact, reserved });
    return await sets.start(session, {
      identity: { ...boundIdentity, member },
      localPort,
      memberPorts,
      reserved,
      isExact,
    });
  } finally {
    keepAlive.dispose();
  }
}

/**
 * Checks that the user is allowed to forward ports to `pod`, or else to any pod of the namespace.
 * If the server doesn't respond, a forward that is being restored passes the check and waits for the server.
 * @throws UserError (`forbidden`), or the error of the request
 */
export async function assertMayForward(
  { client }: Session,
  namespace: string,
  { isRestored, pod }: { readonly isRestored: boolean; readonly pod?: string },
): Promise<void> {
  const review = (verb: string) =>
    accessReview(client, { verb, resource: 'pods', subresource: 'portforward', namespace, name: pod });
  let reason: string;
  try {
    const createReview = await review('create');
    if (createReview.allowed) return;
    const getReview = await review('get');
    if (getReview.allowed && (await acceptsTunnel(client, namespace, pod))) return;
    reason = createReview.reason;
  } catch (error) {
    if (isRestored && !hasCode(error, 'forbidden')) return;
    throw error;
  }
  throw new UserError({
    code: 'forbidden',
    message: l10n.t(
      'No permission to forward ports in namespace {0}. This requires "create" on pods/portforward.',
      namespace,
    ),
    remedy: l10n.t('Ask your cluster administrator for access.'),
    ...(reason ? { reason } : {}),
  });
}

/**
 * Returns whether the verb `get` is enough. It is before Kubernetes 1.35, or if the feature gate
 * AuthorizePodWebsocketUpgradeCreatePermission is off. The server checks permissions before it looks for the
 * pod.
 */
async function acceptsTunnel(client: Client, namespace: string, name = 'permission-check'): Promise<boolean> {
  try {
    const tunnel = await podConnector(client).openTunnel({ namespace, name }, new AbortController().signal);
    tunnel.terminate();
    return true;
  } catch (error) {
    if (error instanceof ApiError) return error.status !== 403;
    throw error;
  }
}

/** Returns a forward's pod, or why there is none. Returns undefined while the lists are loading. */
export function findTargetPod(
  session: Session,
  identity: ForwardIdentity,
  now: number,
): TargetPod | undefined {
  const { store } = session;
  if (!session.listed(['pods', ...SET_RESOURCES[identity.member.type]], identity.namespace)) return undefined;
  const { namespace, member, podUid } = identity;
  const pods = podsAt(store, namespace, member);
  if (podUid !== undefined && !pods.some(({ meta }) => meta.uid === podUid))
    return { type: 'absent', why: l10n.t('Pod {0} no longer exists.', memberLabel(member)), forGood: true };
  const currentPod = pods.find((pod) => pod.meta.deleting === undefined);
  const leavingPods = pods.filter((pod) => pod.meta.deleting !== undefined);
  const target = currentPod ? targetPod(currentPod, now) : absence(store, identity, leavingPods[0]);
  if (leavingPods.length === 0) return target;
  return { ...target, leaving: leavingPods.map((pod) => pod.meta.uid) };
}

const SET_RESOURCES = { ordinal: ['statefulsets'], node: ['daemonsets'], pod: [] } as const;

function absence(
  store: Store,
  { namespace, member }: ForwardIdentity,
  leavingPod: Pod | undefined,
): TargetPod {
  const absent = (why: string) => ({ type: 'absent', why }) as const;
  if (leavingPod) return absent(l10n.t('pod {0} is terminating', leavingPod.meta.name));
  if (member.type === 'pod') return absent(l10n.t("pod {0} doesn't exist", member.name));
  const kind = member.type === 'ordinal' ? 'StatefulSet' : 'DaemonSet';
  if (!store.setNamed(kind, namespace, member.set))
    return { ...absent(l10n.t("{0} {1} doesn't exist", kind, member.set)), isGone: true };
  if (member.type === 'ordinal') return absent(l10n.t("pod {0} doesn't exist", memberLabel(member)));
  return absent(l10n.t('{0} has no pod on {1}', member.set, member.node));
}

function targetPod(pod: Pod, now: number): TargetPod {
  const { name, uid } = pod.meta;
  const runningContainers = pod.containers.filter(({ state }) => state === 'running');
  // A new sandbox restarts all containers. The minimum ignores a sidecar that keeps crashing.
  const sandbox = `${uid}/${Math.min(...runningContainers.map(({ restarts }) => restarts))}`;
  const presentPod = { name, uid, sandbox, ports: pod.ports };
  const { state } = podState(pod, now, 0);
  if (state === 'ready') return { type: 'ready', ...presentPod };
  const hasStarted = pod.phase === 'Running' && runningContainers.length > 0;
  if (!hasStarted) return { type: 'absent', why: l10n.t("pod {0} hasn't started", name) };
  return { type: 'unready', why: l10n.t("pod {0} isn't ready", name), ...presentPod };
}

/**
 * Watches a port forward's pod, even across a change of session, as long as the target stays the same.
 * `findSession` returns undefined if the context now has a different target.
 * `findTargetPod` returns undefined while the pods are being listed again. The last known pod is used in the
 * meantime.
 */
export function watchMember(
  findSession: () => Session | undefined,
  onDidReplaceSession: Event<void>,
  findTargetPod: (session: Session | undefined) => TargetPod | undefined,
  /** Released together with the watch. */
  keepAlive?: Disposable,
): MemberWatch {
  const changed = new Emitter<TargetPod>();
  let boundSession: Session | undefined;
  let subscriptions: readonly Disposable[] = [];
  const unbind = (): void => subscriptions.forEach((subscription) => subscription.dispose());
  const bind = (): Session | undefined => {
    const session = findSession();
    if (session === boundSession) return session;
    unbind();
    boundSession = session;
    subscriptions = session ? [session.store.onDidChange(update), session.onDidChange(update)] : [];
    return session;
  };
  const update = (): void => {
    const nextPod = findTargetPod(bind()) ?? targetPod;
    if (isSameJson(nextPod, targetPod)) return;
    targetPod = nextPod;
    changed.fire(nextPod);
  };
  let targetPod = findTargetPod(bind()) ?? { type: 'absent', why: l10n.t('the pods are still loading') };
  const replaceSubscription = onDidReplaceSession(update);
  const cleanup = toDisposable(() => {
    replaceSubscription.dispose();
    unbind();
    changed.dispose();
    keepAlive?.dispose();
  });
  return {
    get targetPod() {
      return targetPod;
    },
    onDidChange: changed.event,
    dispose: () => cleanup.dispose(),
  };
}
