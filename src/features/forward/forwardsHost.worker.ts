import * as l10n from '@vscode/l10n';
import { toDisposable, type Disposable } from '../../base/disposable.ts';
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
import { clusterRef, setKinds, type ClusterRef } from '../../state/objects/refs.ts';
import type { NamesRow } from '../../views/rows/rows.ts';
import { clusterChanged, type Sessions } from '../../state/session/sessions.ts';
import type { Session } from '../../state/session/session.ts';
import type { Store } from '../../state/store/store.ts';
import type { StartForward } from './protocol.ts';
import { Forwards, isForwardId } from './registry.worker.ts';
import { inspectServer } from './servers.worker.ts';
import type { SetForwards } from './setForwards.worker.ts';
import { podConnector } from './tunnel/podConnector.worker.ts';
import type { ForwardIdentity, TargetPod, PodConnector, MemberWatch } from './types.ts';
import { workloadOf } from './workload.ts';
import { Emitter, type Event } from '../../base/emitter.ts';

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
      return watchMember(
        () => sessions.findForCluster(identity),
        sessions.onDidReplace,
        (now) => (now ? findTargetPod(now, identity, now.client.clock.date()) : ended(identity)),
        keepAlive,
      );
    },
    connector: (identity) => createConnector(sessions, identity),
    inspect: async (identity, pod, localPort) =>
      inspectServer(await sessions.openForCluster(identity), identity, pod, localPort),
  });
}

/** Looks up the target's session on each use, because sessions can be replaced. */
export function createConnector(sessions: Sessions, target: ClusterRef): PodConnector {
  const client = (): Client => {
    const session = sessions.findForCluster(target);
    if (!session) throw clusterChanged(target.context);
    return session.client;
  };
  return podConnector({ server: client().server, connect: async (...args) => client().connect(...args) });
}

function ended({ context }: ForwardIdentity): TargetPod {
  const why = [clusterChanged(context).message, l10n.t('Start the forward again.')].join(' ');
  return { type: 'absent', why, forGood: true };
}

export async function hasWorkload(
  sessions: Sessions,
  forward: StartForward,
  signal: AbortSignal,
): Promise<boolean> {
  const session = await sessions.openForCluster(forward.identity);
  const { kind, ...named } = workloadOf(forward);
  const path =
    kind === 'Pod' ? apiPath('v1', 'pods', named) : apiPath('apps/v1', setKinds[kind].resource, named);
  const live = await sessions.keepAliveDuring(session, () =>
    getObject(session.client, path, signal, METADATA),
  );
  return live !== undefined && !live.metadata?.deletionTimestamp;
}

/** Starts a forward and returns its ID. The server and user default to those of the context. */
export async function startForward(
  { sessions, forwards, sets }: { sessions: Sessions; forwards: Forwards; sets: SetForwards },
  { identity, localPort, restores, isExact = false, memberPorts = {}, reserved = [] }: StartForward,
): Promise<string> {
  const session = await sessions.openForCluster(identity);
  const bound = { ...identity, ...clusterRef(session.store) };
  if (restores !== undefined && !isForwardId(restores, bound)) throw clusterChanged(identity.context);
  const keepAlive = sessions.keepAlive(session);
  try {
    const { member } = bound;
    // A role can be limited to certain pods.
    const pod = member.type === 'ordinal' || member.type === 'pod' ? memberLabel(member) : undefined;
    await assertMayForward(session, bound.namespace, restores !== undefined, pod);
    const denied = session.denied('pods', bound.namespace);
    if (denied && restores === undefined) throw new UserError(denied);
    if (member.type !== 'set')
      return await forwards.start({ ...bound, member }, localPort, isExact, reserved);
    return await sets.start(
      session,
      { identity: { ...bound, member }, localPort, memberPorts, reserved },
      isExact,
    );
  } finally {
    keepAlive.dispose();
  }
}

/**
 * Checks that the user is allowed to forward ports to the pod `name`, or else to any pod of the namespace.
 * If the server doesn't respond, a forward that is being restored passes the check and waits for the server.
 */
export async function assertMayForward(
  { client }: Session,
  namespace: string,
  isRestored: boolean,
  name?: string,
): Promise<void> {
  const review = (verb: string) =>
    accessReview(client, { verb, resource: 'pods', subresource: 'portforward', namespace, name });
  let reason: string;
  try {
    const create = await review('create');
    if (create.allowed) return;
    if ((await review('get')).allowed && (await acceptsTunnel(client, namespace, name))) return;
    reason = create.reason;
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
    (await podConnector(client).openTunnel({ namespace, name }, new AbortController().signal)).terminate();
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
  if (!session.listed(['pods', ...SETS[identity.member.type]], identity.namespace)) return undefined;
  const pods = podsAt(store, identity.namespace, identity.member);
  const staying = pods.find((pod) => pod.meta.deleting === undefined);
  const leaving = pods.filter((pod) => pod.meta.deleting !== undefined);
  const found: TargetPod = staying ? targetPod(staying, now) : absence(store, identity, leaving[0]);
  return leaving.length === 0 ? found : { ...found, leaving: leaving.map((pod) => pod.meta.uid) };
}

const SETS = { ordinal: ['statefulsets'], node: ['daemonsets'], pod: [] } as const;

function absence(store: Store, { namespace, member }: ForwardIdentity, leaving: Pod | undefined): TargetPod {
  const absent = (why: string) => ({ type: 'absent', why }) as const;
  if (leaving) return absent(l10n.t('pod {0} is terminating', leaving.meta.name));
  if (member.type === 'pod') return absent(l10n.t("pod {0} doesn't exist", member.name));
  const kind = member.type === 'ordinal' ? 'StatefulSet' : 'DaemonSet';
  if (!store.setNamed(kind, namespace, member.set))
    return { ...absent(l10n.t("{0} {1} doesn't exist", kind, member.set)), isGone: true };
  return absent(
    member.type === 'ordinal'
      ? l10n.t("pod {0} doesn't exist", memberLabel(member))
      : l10n.t('{0} has no pod on {1}', member.set, member.node),
  );
}

/** A pod accepts connections once it is Ready, even before minReadySeconds have passed. */
function targetPod(pod: Pod, now: number): TargetPod {
  const { name, uid } = pod.meta;
  const running = pod.containers.filter(({ state }) => state === 'running');
  // A new sandbox restarts all containers. The minimum ignores a sidecar that keeps crashing.
  const sandbox = `${uid}/${Math.min(...running.map(({ restarts }) => restarts))}`;
  const present = { name, uid, sandbox, ports: pod.ports };
  const { state } = podState(pod, now, 0);
  if (state === 'ready') return { type: 'ready', ...present };
  return pod.phase === 'Running' && running.length > 0
    ? { type: 'unready', why: l10n.t("pod {0} isn't ready", name), ...present }
    : { type: 'absent', why: l10n.t("pod {0} hasn't started", name) };
}

/**
 * Watches a port forward's pod, even across a change of session, as long as the target stays the same.
 * `session` returns undefined if the context now has a different target.
 * `findTargetPod` returns undefined while the pods are being listed again. The last known pod is used in the
 * meantime.
 */
export function watchMember(
  session: () => Session | undefined,
  replaced: Event<void>,
  findTargetPod: (session: Session | undefined) => TargetPod | undefined,
  /** Released together with the watch. */
  keepAlive?: Disposable,
): MemberWatch {
  const changed = new Emitter<TargetPod>();
  let bound: Session | undefined;
  let subscriptions: readonly Disposable[] = [];
  const unbind = (): void => subscriptions.forEach((subscription) => subscription.dispose());
  const bind = (): Session | undefined => {
    const now = session();
    if (now === bound) return now;
    unbind();
    bound = now;
    subscriptions = now ? [now.store.onDidChange(look), now.onDidChange(look)] : [];
    return now;
  };
  const look = (): void => {
    const next = findTargetPod(bind()) ?? targetPod;
    if (isSameJson(next, targetPod)) return;
    targetPod = next;
    changed.fire(next);
  };
  let targetPod = findTargetPod(bind()) ?? { type: 'absent', why: l10n.t('the pods are still loading') };
  const following = replaced(look);
  const end = toDisposable(() => {
    following.dispose();
    unbind();
    changed.dispose();
    keepAlive?.dispose();
  });
  return {
    get targetPod() {
      return targetPod;
    },
    onDidChange: changed.event,
    dispose: () => end.dispose(),
  };
}
