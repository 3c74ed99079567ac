import type { CoreV1Event, V1Pod } from '@kubernetes/client-node';
import { toErrorData } from '../../base/errors.ts';
import type { Log } from '../../base/log.ts';
import { apiPath, podPath } from '../../kube/api/paths.ts';
import { typedClients, type TypedClients } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import { crashedContainer } from '../causes/containerReasons.ts';
import { errorLine } from '../causes/messages.ts';
import { LIMITS } from '../causes/limits.ts';
import { readySince } from '../members/podState.ts';
import { sharedHostPort } from '../needs/hostPorts.ts';
import { volumeTermsOf } from '../needs/volumeNodes.ts';
import type { Findings, VolumeFacts } from '../objects/findings.ts';
import type { Pod, SetObject, Warning } from '../objects/objects.ts';
import { placementSpec, time, trimWarning } from '../objects/trim.ts';
import type { Session } from './session.ts';

const TIMEOUT_MS = 3_000;
/** Enough for a stack trace and the lines before it. */
const LOG_QUERY = { tailLines: 80, limitBytes: 128 * 1024 };

/** Reads what the store lacks to explain a pod, and only what its stage needs. Never fails: what can't be read is left out. */
export class Investigator {
  readonly #session: Session;
  readonly #log: Log;

  constructor(session: Session, log: Log) {
    this.#session = session;
    this.#log = log;
  }

  /** Investigates the pod with this UID, or the missing `member` of the set with this UID. */
  async suspect({ uid, member }: { readonly uid: string; readonly member?: string }): Promise<void> {
    const { store } = this.#session;
    const [pod, set] = [store.pod(uid), store.set(uid)];
    if (set && member !== undefined) return this.#vacancy(set, member);
    if (!pod) return;
    const events = await this.#events(pod.meta.namespace, `involvedObject.uid=${uid}`);
    const ofType = (wanted: string) => events?.filter(({ type }) => type === wanted).map(trimWarning);
    const warnings = ofType('Warning') ?? store.warningsOf(uid);
    const more = await (pod.nodeName === undefined ? this.#scheduling(pod) : this.#start(pod, warnings));
    store.setWarnings(uid, warnings, { progress: ofType('Normal'), ...more });
  }

  /** Reads the evictions in a namespace, or in all of them. */
  async evictions(namespace: string | undefined): Promise<void> {
    const events = await this.#events(namespace, 'reason=Evicted,involvedObject.kind=Pod', 500);
    for (const [name, some] of Map.groupBy(events?.map(trimWarning) ?? [], ({ meta }) => meta.namespace))
      this.#session.store.setEvictions(name, some);
  }

  async #vacancy(set: SetObject, member: string): Promise<void> {
    const { store } = this.#session;
    const { namespace, uid } = set.meta;
    const other = set.kind === 'StatefulSet' ? await this.#readPod({ namespace, name: member }) : undefined;
    const { labels = {}, ownerReferences = [] } = other?.metadata ?? {};
    const isOwn = ownerReferences.some((owner) => owner.uid === uid);
    if (
      isOwn ||
      store.podsOf(uid).some(({ meta, targetNode }) => meta.name === member || targetNode === member)
    )
      return;
    const otherPod =
      other &&
      Object.entries(labels)
        .map((label) => label.join('='))
        .join(', ');
    // A controller needs minutes to create thousands of pods.
    const active = store
      .podsOf(uid)
      .reduce((latest, { meta }) => Math.max(latest, meta.created), set.meta.created);
    if (other || this.#session.client.clock.date() >= active + LIMITS.controller)
      store.setVacancy(set, { member, otherPod, generation: set.generation });
  }

  async #scheduling(pod: Pod): Promise<Findings> {
    const raw = await this.#readPod(pod.meta);
    if (raw?.metadata?.uid !== pod.meta.uid) return {};
    const lacksPort = pod.conditions.some(({ message }) => message?.includes('free ports'));
    return {
      placement: placementSpec(raw.spec),
      schedulerName: raw.spec?.schedulerName,
      gates: raw.spec?.schedulingGates?.flatMap(({ name }) => name ?? []),
      volumes: await this.#volumes(pod),
      provisioners: await this.#provisioners(pod),
      portUser: lacksPort ? await this.#portUser(pod, raw) : undefined,
    };
  }

  async #volumes({ meta: { namespace }, claims }: Pod): Promise<readonly VolumeFacts[]> {
    const volumes: VolumeFacts[] = [];
    for (const claim of claims) {
      const name = this.#session.store.claim(namespace, claim)?.volume;
      const volume = name && (await this.#request(name, ({ core }) => core.readPersistentVolume({ name })));
      if (volume) volumes.push({ name, claim, terms: volumeTermsOf(volume) });
    }
    return volumes;
  }

  async #provisioners({ meta: { namespace }, claims }: Pod): Promise<NonNullable<Findings['provisioners']>> {
    const found: Record<string, { name: string; hasAnswered: boolean }> = {};
    for (const { meta, phase } of claims.flatMap(
      (name) => this.#session.store.claim(namespace, name) ?? [],
    )) {
      const raw =
        phase === 'Pending'
          ? await this.#request(meta.name, ({ core }) =>
              core.readNamespacedPersistentVolumeClaim({ namespace, name: meta.name }),
            )
          : undefined;
      const name = raw?.metadata?.annotations?.['volume.kubernetes.io/storage-provisioner'];
      if (name === undefined) continue;
      const events = await this.#events(namespace, `involvedObject.uid=${meta.uid},reason=Provisioning`);
      found[meta.name] = { name, hasAnswered: events?.length !== 0 };
    }
    return found;
  }

  /** Finds the pod that has one of the host ports on the pod's node, or else on the node of another pod of its set. */
  async #portUser({ meta, targetNode }: Pod, raw: Json<V1Pod>): Promise<Findings['portUser']> {
    const node =
      targetNode ??
      this.#session.store.podsOf(meta.owner?.uid ?? '').find(({ nodeName }) => nodeName)?.nodeName;
    if (node === undefined) return undefined;
    const fieldSelector = `spec.nodeName=${node},status.phase!=Failed,status.phase!=Succeeded`;
    const podsOnNode = await this.#request(node, ({ core }) =>
      core.listPodForAllNamespaces({ fieldSelector }),
    );
    for (const other of podsOnNode?.items ?? []) {
      const port = sharedHostPort(other.spec, raw.spec);
      if (port) return { port, name: workloadOf(other, meta.namespace) };
    }
    return undefined;
  }

  async #start(pod: Pod, warnings: readonly Warning[]): Promise<Findings> {
    const now = this.#session.client.clock.date();
    const isInitSlow = pod.containers.some(
      ({ init, sidecar, startedAt = now }) => init && !sidecar && now >= startedAt + LIMITS.init,
    );
    const isDetached =
      pod.phase === 'Pending' && warnings.some(({ reason }) => reason === 'FailedAttachVolume');
    return {
      log: await this.#crashLog(pod, now),
      ...(isInitSlow && { usualInit: await this.#usualInit(pod) }),
      ...(isDetached && { volumes: await this.#attachments(pod) }),
    };
  }

  async #crashLog(pod: Pod, now: number): Promise<Findings['log']> {
    const container = crashedContainer(pod, now);
    if (!container || [container.reason, container.lastReason].includes('OOMKilled')) return undefined;
    const { name, restarts, state } = container;
    const run = state === 'running' ? restarts - 1 : restarts;
    const known = this.#session.store.findingsOf(pod.meta.uid)?.log;
    if (known?.container === name && known.run === run) return known;
    // A container that waits for its restart still has the log of its last run.
    const query = { container: name, previous: state === 'running', ...LOG_QUERY };
    const path = podPath(pod.meta, 'log');
    const text = await this.#try(path, () => this.#session.client.text({ path, query, timeout: TIMEOUT_MS }));
    // The kubelet answers with this text if the container was just removed.
    if (text === undefined || text.startsWith('unable to retrieve container logs')) return known;
    return { container: name, run, text: errorLine(text) ?? '' };
  }

  async #usualInit({ meta }: Pod): Promise<NonNullable<Findings['usualInit']>> {
    const ready = this.#session.store
      .podsOf(meta.owner?.uid ?? '')
      .find((pod) => readySince(pod) !== undefined);
    const raw = ready && (await this.#readPod(ready.meta));
    return Object.fromEntries(
      (raw?.status?.initContainerStatuses ?? []).map(({ name = '', state: { terminated } = {} }) => [
        name,
        (time(terminated?.finishedAt) ?? 0) - (time(terminated?.startedAt) ?? 0),
      ]),
    );
  }

  /** The server can't select attachments by volume, so this reads one page of them. */
  async #attachments({ meta, claims, nodeName }: Pod): Promise<readonly VolumeFacts[]> {
    const page = await this.#request('volumeattachments', ({ storage }) =>
      storage.listVolumeAttachment({ limit: 500 }),
    );
    const all = page?.items ?? [];
    return claims.map((claim) => {
      const name = this.#session.store.claim(meta.namespace, claim)?.volume ?? '';
      const other = all.find(
        ({ spec }) => spec.source.persistentVolumeName === name && spec.nodeName !== nodeName,
      );
      return { name, claim, attachedTo: other?.spec.nodeName };
    });
  }

  /** Reads raw JSON, because healthy views need events, too, and must not load the generated clients. */
  async #events(
    namespace: string | undefined,
    fieldSelector: string,
    limit = 100,
  ): Promise<readonly Json<CoreV1Event>[] | undefined> {
    if (this.#session.denied('statefulsetWarnings', namespace)) return undefined;
    const path = apiPath('v1', 'events', { namespace });
    const query = { fieldSelector, limit };
    const list = await this.#try(path, () =>
      this.#session.client.json<{ items?: Json<CoreV1Event>[] }>({ path, query, timeout: TIMEOUT_MS }),
    );
    return list && (list.items ?? []);
  }

  #readPod({
    namespace,
    name,
  }: {
    readonly namespace: string;
    readonly name: string;
  }): Promise<V1Pod | undefined> {
    return this.#request(name, ({ core }) => core.readNamespacedPod({ namespace, name }));
  }

  /** Sends a request with the generated clients. `what` names it in the log if it fails. */
  #request<T>(what: string, send: (clients: TypedClients) => Promise<T>): Promise<T | undefined> {
    return this.#try(what, async () =>
      send(await typedClients(this.#session.client, { timeout: TIMEOUT_MS })),
    );
  }

  /** Errors are only logged, because the user may lack the permission, and the row has a cause without this. */
  async #try<T>(what: string, read: () => Promise<T>): Promise<T | undefined> {
    try {
      return await read();
    } catch (error) {
      const { code, message } = toErrorData(error);
      const stack = error instanceof Error ? error.stack : undefined;
      this.#log(
        code === 'bug' ? 'error' : 'debug',
        `${what}: ${code === 'bug' ? (stack ?? message) : message}`,
      );
      return undefined;
    }
  }
}

/** Returns the name of a pod's set, or else its own. Adds its namespace unless that is `here`. */
function workloadOf({ metadata }: Json<V1Pod>, here: string): string {
  const { name = '', namespace, ownerReferences: [owner] = [] } = metadata ?? {};
  const workload = owner?.kind?.endsWith('Set') ? (owner.name ?? name) : name;
  return namespace === here ? workload : `${namespace}/${workload}`;
}
