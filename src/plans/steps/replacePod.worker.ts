import type { V1EndpointSlice } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import type { Event } from '../../base/emitter.ts';
import { UserError } from '../../base/errors.ts';
import { delay, onAbort, until } from '../../base/waiting.ts';
import type { Api } from '../../kube/api/api.ts';
import { apiPath } from '../../kube/api/paths.ts';
import { readPod } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import { changedObjects, ResourceWatch } from '../../kube/api/watch.ts';
import { memberLabel, memberOf, predecessorsOf, successor } from '../../state/members/member.ts';
import { podState } from '../../state/members/podState.ts';
import type { Pod } from '../../state/objects/objects.ts';
import { isSetKind, type PodRef, setKinds } from '../../state/objects/refs.ts';
import type { Session } from '../../state/session/session.ts';
import type { ForwardRow } from '../../views/rows/rows.ts';
import { objectLabel } from '../model/changeText.ts';
import { conflictError } from '../model/errors.ts';
import { isFailing as isFailingPod } from '../model/failingPod.ts';
import type { AnySet, PodItem } from '../model/item.ts';
import type { StepObject } from '../model/refs.ts';
import { isAvailable } from '../model/sets.ts';
import { deletePod } from './deletePod.worker.ts';
import { kubectlPath } from './helpers/kubectl.ts';
import { listReadyPods, permissionOn, readSame } from './helpers/requests.worker.ts';
import type { BaseStep, Recovery, StepHandler, StepRunner } from './stepHandler.ts';

/** Waits until all `pods` of the set are ready, deletes the pod, and waits until its successor is ready. */
export interface ReplacePodStep extends BaseStep {
  readonly type: 'replacePod';
  readonly set: StepObject;
  readonly pods: number;
  /** As long as the pod keeps failing, it waits only for the pods that its successor would wait for. */
  readonly isFailing?: true;
}

export const replacePodHandler: StepHandler<ReplacePodStep> = {
  type: 'replacePod',
  isSlow: true,
  text: ({ object }) => l10n.t('Delete {0} and wait for the new pod', objectLabel(object)),
  permissions: ({ object }) => [permissionOn(object, 'delete')],
  kubectl({ object, set, pods, isFailing }) {
    const deletion = ['delete', kubectlPath(object)];
    if (isFailing) {
      const until = (condition: string) => ['wait', condition, kubectlPath(object), '--timeout=10m'];
      // The successor of a DaemonSet's pod has another name.
      if (set.kind !== 'StatefulSet') return undefined;
      return [deletion, until('--for=create'), until('--for=condition=Ready')];
    }
    const field = isSetKind(set.kind) ? setKinds[set.kind].readyField : '';
    const wait = ['wait', `--for=jsonpath={.status.${field}}=${pods}`, kubectlPath(set), '--timeout=-1s'];
    return [wait, deletion];
  },
  // The pods of a DaemonSet are exempt, because checking each of thousands would take too long.
  canDeleteData: ({ set }) => (set.kind === 'StatefulSet' ? 'directly' : false),
  simulate(step, simulation) {
    const { model } = simulation;
    const old = model.find(step.object) as PodItem | undefined;
    if (!old) return;
    const set = model.activate(step.set);
    if (!set) return;
    const isUp = (pod: PodItem): boolean => isAvailable(pod) && !model.isDown(pod.node);
    const isReady = (): boolean => {
      const pods = model.podsOf(set);
      return pods.length >= step.pods && pods.every(isUp);
    };
    if (!step.isFailing && !simulation.waitUntil(isReady)) return;
    model.delete(old);
    const isSuccessor = (pod: PodItem): boolean =>
      set.kind === 'StatefulSet' ? pod.name === old.name : pod.node === old.node;
    const hasSuccessor = (): boolean => model.podsOf(set).filter(isSuccessor).some(isUp);
    simulation.waitUntil(() => !model.find(old) && (step.isFailing ? hasSuccessor() : isReady()));
  },
  dryRun: (step, api, signal) => deletePod(api, step, signal),
  findAwaited,
  // The runner calls `replacePod` below, with the session that watches the pod.
  run: (step, runner) =>
    runner.replacePod(step.object, async () => (await findAwaited(step, runner)) === undefined),
};

/** The watches can hold a step back, but only the server can let it begin: they may be stale. */
async function findAwaited(step: ReplacePodStep, runner: StepRunner): Promise<string | undefined> {
  const { client, signal } = runner;
  const { namespace = '', name } = step.object;
  const pod = step.isFailing && (await readPod(client, { namespace, name }, signal));
  if (pod && isFailingPod(pod, client.clock.date())) return findAwaitedPredecessor(step, runner);
  return (await runner.findUnready(step.set)) ?? findUnreadyOnServer(step, runner);
}

/** Returns the lower ordinal that the successor of a failing pod would wait for. */
async function findAwaitedPredecessor(step: ReplacePodStep, { client, signal }: StepRunner) {
  const set = await readSame<AnySet>(client, step.set, signal);
  if (step.set.kind !== 'StatefulSet' || set.spec?.podManagementPolicy === 'Parallel') return undefined;
  const first = await findUnreadyOrdinal(client, set, signal);
  return first === step.object.name ? undefined : first;
}

async function findUnreadyOnServer(step: ReplacePodStep, { client, signal }: StepRunner) {
  const set = await readSame<AnySet>(client, step.set, signal);
  if (step.set.kind === 'StatefulSet') return findUnreadyOrdinal(client, set, signal);
  // Listing thousands of pods before each of their deletions would take too long.
  const { numberReady = 0, desiredNumberScheduled = 0 } = set.status ?? {};
  return numberReady < desiredNumberScheduled ? step.set.name : undefined;
}

/** Returns the name of the lowest pod of a StatefulSet that is missing or not ready. */
async function findUnreadyOrdinal(
  client: Api,
  set: AnySet,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { metadata: { name } = {}, spec = {} } = set;
  const ready = await listReadyPods(client, set, signal);
  const { replicas = 1, ordinals: { start = 0 } = {} } = spec;
  // One more name than there are ready pods is enough to find a gap.
  const length = Math.min(replicas, ready.size + 1);
  const names = Array.from({ length }, (_, offset) => `${name}-${start + offset}`);
  return names.find((pod) => !ready.has(pod));
}

type Slice = Json<V1EndpointSlice>;

export interface ForwardList {
  list(): readonly ForwardRow[];
  readonly onDidChange: Event<unknown>;
}

/**
 * Deletes a pod, waits until its successor is ready, and reports how clients were affected. Asks `hasTurn`
 * right before the deletion, and does nothing if it returns false.
 */
export async function replacePod(
  session: Session,
  forwards: ForwardList,
  ref: PodRef,
  { signal, hasTurn }: { readonly signal: AbortSignal; readonly hasTurn: () => Promise<boolean> },
): Promise<Recovery | 'lostTurn'> {
  const { store, client } = session;
  const pod = store.pod(ref.uid);
  if (!pod) throw conflictError(l10n.t('Pod {0} was replaced in the meantime.', ref.name));
  const set = store.set(pod.meta.owner?.uid ?? '');
  if (!set || set.meta.deleting !== undefined) {
    throw conflictError(
      l10n.t(
        'Nothing would re-create pod {0}, because its StatefulSet or DaemonSet is being deleted.',
        ref.name,
      ),
    );
  }
  const endpoints = await watchEndpoints(session, pod, signal);
  const forwarding = watchForwards(forwards, session, pod);
  try {
    if (!(await hasTurn())) return 'lostTurn';
    const began = client.clock.now();
    const volumes = volumesOf(session, pod);
    const predecessors = predecessorsOf(store, pod);
    await deletePod(client, { object: ref }, signal);
    const next = await successor(store, ref, memberOf(pod), signal, predecessors);
    const ready = await untilReady(session, next, 0, signal);
    const now = client.clock.now();
    const recovery = {
      pod: ready.meta.name,
      readyAfter: now - began,
      withoutEndpoints: endpoints.total(now),
      ...forwarding.result(now),
      nodes: [pod.nodeName ?? '', ready.nodeName ?? ''],
      volumes: volumes.map(({ claim, volume }) => ({
        claim,
        isKept: volumesOf(session, ready).some((after) => after.claim === claim && after.volume === volume),
      })),
    } as const;
    await untilReady(session, ready, set.minReadySeconds, signal);
    return recovery;
  } finally {
    endpoints.dispose();
    forwarding.dispose();
  }
}

/** `volume` is only for comparing: it changes if the claim is re-created or bound to another volume. */
function volumesOf({ store }: Session, { meta, claims }: Pod): readonly { claim: string; volume: string }[] {
  return claims.map((claim) => {
    const found = store.claim(meta.namespace, claim);
    return { claim, volume: `${found?.meta.uid} ${found?.volume}` };
  });
}

/** Resolves when the pod has been ready for `seconds`. */
async function untilReady(
  { store, client: { clock } }: Session,
  { meta }: Pod,
  seconds: number,
  signal: AbortSignal,
): Promise<Pod> {
  const check = () => {
    const pod = store.pod(meta.uid);
    if (!pod) {
      const message = l10n.t('Pod {0} was deleted before it was ready.', meta.name);
      throw new UserError({ code: 'gone', message });
    }
    const { state, reasons } = podState(pod, clock.date(), seconds);
    const readyAt = reasons.find((reason) => reason.type === 'settling')?.until;
    return state === 'ready' && { pod, readyAt };
  };
  for (;;) {
    const { pod, readyAt } = await until(store.onDidChange, check, signal);
    if (readyAt === undefined) return pod;
    // The pod can become unready or be deleted while it waits for minReadySeconds.
    await delay(clock, Math.min(readyAt - clock.date(), 1_000), signal);
  }
}

/** Adds up the time during which something is interrupted. */
class Interruption {
  #total = 0;
  #since: number | undefined;

  set(isInterrupted: boolean, now: number): void {
    if (!isInterrupted && this.#since !== undefined) this.#total += now - this.#since;
    this.#since = isInterrupted ? (this.#since ?? now) : undefined;
  }

  total(now: number): number {
    return this.#total + (this.#since === undefined ? 0 : now - this.#since);
  }
}

/** Measures how long each Service of a pod has no ready endpoint. */
async function watchEndpoints(
  { client }: Session,
  { meta }: Pod,
  signal: AbortSignal,
): Promise<{ total(now: number): Recovery['withoutEndpoints']; dispose(): void }> {
  const slices = new Map<string, Slice>();
  const services = new Map<string, Interruption>();
  const serviceOf = (slice: Slice): string => slice.metadata?.labels?.['kubernetes.io/service-name'] ?? '';
  const hasReadyEndpoint = ({ endpoints }: Slice) =>
    endpoints?.some(({ conditions }) => conditions?.ready !== false);
  const updateInterruptions = (): void => {
    const ready = new Set([...slices.values()].filter(hasReadyEndpoint).map(serviceOf));
    for (const [service, interruption] of services) interruption.set(!ready.has(service), client.clock.now());
  };
  const watched = new ResourceWatch<Slice>({
    client,
    path: apiPath('discovery.k8s.io/v1', 'endpointslices', { namespace: meta.namespace }),
    trim: (raw) => raw as Slice,
    log: () => undefined,
  });
  let isIncomplete = false;
  const listed = new Promise<void>((resolve) => {
    watched.onDelta((delta) => {
      if (delta.type === 'replace') slices.clear();
      for (const slice of changedObjects(delta)) {
        slices.set(slice.metadata?.uid ?? '', slice);
        const hasPod = slice.endpoints?.some(({ targetRef }) => targetRef?.uid === meta.uid);
        if (hasPod && !services.has(serviceOf(slice))) services.set(serviceOf(slice), new Interruption());
      }
      if (delta.type === 'remove') slices.delete(delta.uid);
      updateInterruptions();
      resolve();
    });
    watched.onState(({ type }) => {
      if (type !== 'denied' && type !== 'retrying') return;
      isIncomplete = true;
      resolve();
    });
    onAbort(signal, () => resolve());
  });
  watched.start();
  await listed;
  return {
    total: (now) =>
      // The result is unknown without a watch, because polling misses short interruptions.
      isIncomplete || (watched.state.type === 'live' && watched.state.polled)
        ? null
        : Object.fromEntries([...services].map(([name, outage]) => [name, outage.total(now)])),
    dispose: () => watched.stop(),
  };
}

/** Measures how long port forwards to a pod had to wait, and counts the connections that ended. */
function watchForwards(forwards: ForwardList, { client }: Session, pod: Pod) {
  const member = memberLabel(memberOf(pod));
  const targetsPod = (row: ForwardRow): boolean =>
    row.member === member && row.namespace === pod.meta.namespace && row.server === client.server;
  const rows = forwards.list().filter(targetsPod);
  const cut = rows.reduce((sum, row) => sum + row.connections, 0);
  const interruption = new Interruption();
  const subscription = forwards.onDidChange(() => {
    const isWaiting = forwards.list().some((row) => targetsPod(row) && row.state.type === 'waiting');
    interruption.set(isWaiting, client.clock.now());
  });
  return {
    result: (now: number) => (rows.length > 0 ? { forward: { waited: interruption.total(now), cut } } : {}),
    dispose: () => subscription.dispose(),
  };
}
