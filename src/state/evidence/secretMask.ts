import type { V1Pod, V1Secret } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { logText, UserError } from '../../base/errors.ts';
import type { Log } from '../../base/log.ts';
import { maskValues } from '../../base/mask.ts';
import { memo } from '../../base/memo.ts';
import { apiPath } from '../../kube/api/paths.ts';
import { getObject } from '../../kube/api/typedClients.ts';
import type { Json } from '../../kube/api/types.ts';
import { findPodReferences, type PodReference } from '../needs/references.ts';
import { MAX_CREDENTIALS, secretCredentials, type SecretEntry } from '../objects/credentials.ts';
import type { Pod, Warning } from '../objects/objects.ts';
import type { PodEvidence } from '../objects/podEvidence.ts';
import { changeMessages, type MessageChange, withoutProgramOutput } from '../objects/programOutput.ts';
import { trimPodMasking } from '../objects/trim.ts';
import type { Session } from '../session/session.ts';
import type { StoreView } from '../store/storeView.ts';
import { Investigator } from './investigator.ts';

/** The time (ms) for reading a pod or a Secret. */
const TIMEOUT_MS = 5_000;
const PARALLEL_PODS = 16;

/** A pod with everything that can quote its programs. */
interface PodOutput {
  readonly pod: Pod;
  readonly warnings: readonly Warning[];
  readonly evidence: PodEvidence | undefined;
}

interface RereadOutput {
  readonly output: PodOutput;
  /** False if a value may have been missed. */
  readonly isComplete: boolean;
}

interface MaskOptions {
  readonly readSecrets?: boolean | undefined;
  /** Leaves out the output of a pod if a value may have been missed. For texts that nobody checks. */
  readonly omitsUnmasked?: boolean;
}

/**
 * Masks the values of pods' Secrets for one request. The store's texts are already cut and reworded, so the
 * output is read again. Neither the values nor the results enter the store.
 */
export class SecretMask {
  /** The values to mask. */
  readonly credentials = new Set<string>();
  readonly #session: Session;
  readonly #log: Log;
  readonly #options: MaskOptions;
  readonly #secrets = new Map<string, Promise<Json<V1Secret> | 'failed' | undefined>>();
  /** By the UID of a set: false if a value of one of its pods may have been missed. */
  readonly #isSetComplete = new Map<string | undefined, boolean>();

  constructor(session: Session, log: Log, options: MaskOptions = {}) {
    this.#session = session;
    this.#log = log;
    this.#options = options;
  }

  /** False if a value may have been missed. */
  get isComplete(): boolean {
    return [...this.#isSetComplete.values()].every(Boolean);
  }

  /** Returns false if a value may have been missed in a pod of this set. */
  isCompleteFor(setUid: string): boolean {
    return this.#isSetComplete.get(setUid) !== false;
  }

  /** Says why output is left out. */
  get omission(): string {
    return this.#options.readSecrets === false
      ? l10n.t("The pod's output is left out, because kubesets.readSecrets is off and nothing can be masked.")
      : l10n.t("The pod's output is left out, because its Secrets couldn't be read for masking.");
  }

  /**
   * Returns a view of the store in which the output of these pods is masked. The stored output of other pods
   * is treated like that of their set, so that pods with the same cause still look alike.
   */
  async view(pods: readonly Pod[]): Promise<StoreView> {
    const outputs = new Map<string, RereadOutput>();
    const { store } = this.#session;
    const speaks = (pod: Pod): boolean => hasOutput(this.#stored(pod));
    const owners = new Set(pods.map(({ meta }) => meta.owner?.uid ?? ''));
    const first = [...owners].flatMap((uid) => store.podsOf(uid).find(speaks) ?? []);
    const queue = new Set([...pods.filter(speaks), ...first]).values();
    const read = async (): Promise<void> => {
      for (const pod of queue) {
        const { output, isComplete } = await this.#reread(pod);
        const set = pod.meta.owner?.uid;
        this.#isSetComplete.set(set, isComplete && this.#isSetComplete.get(set) !== false);
        outputs.set(pod.meta.uid, { output, isComplete });
      }
    };
    await Promise.all(Array.from({ length: PARALLEL_PODS }, read));
    const values = [...this.credentials];
    const masked = new Map<string, PodOutput>();
    return withOutputs(store, (pod) =>
      memo(masked, pod.meta.uid, () => {
        const { output, isComplete } = outputs.get(pod.meta.uid) ?? {
          output: this.#stored(pod),
          isComplete: this.#isSetComplete.get(pod.meta.owner?.uid),
        };
        if (!hasOutput(output)) return output;
        const isOmitted = this.#options.omitsUnmasked && !isComplete;
        return isOmitted ? withoutOutput(output, this.omission) : withoutValues(output, values);
      }),
    );
  }

  #stored(pod: Pod): PodOutput {
    const { store } = this.#session;
    return { pod, warnings: store.warningsOf(pod.meta.uid), evidence: store.podEvidenceOf(pod.meta.uid) };
  }

  async #reread(pod: Pod): Promise<RereadOutput> {
    const stored = this.#stored(pod);
    const raw = await this.#read<Json<V1Pod>>('pods', pod.meta);
    if (raw === 'failed' || !raw?.spec || raw.metadata?.uid !== pod.meta.uid)
      return { output: stored, isComplete: false };
    const references = findPodReferences(raw.spec).filter(({ kind }) => kind === 'Secret');
    const entries = await Promise.all(references.map((reference) => this.#entries(pod, reference)));
    const values = secretCredentials(
      entries.flatMap((some) => some ?? []),
      raw.spec,
    );
    const isComplete = !entries.includes(undefined) && values.length <= MAX_CREDENTIALS;
    if (values.length === 0) return { output: stored, isComplete };
    const credentials = [...(pod.credentials ?? []), ...values.slice(0, MAX_CREDENTIALS)];
    for (const value of credentials) this.credentials.add(value);

    const maskedPod = trimPodMasking(raw, credentials);
    if (!stored.evidence) return { output: { ...stored, pod: maskedPod }, isComplete };
    const investigator = new Investigator(this.#session, this.#log, { rereadsLogs: true });
    const { hasStoredOutput, ...examination } = await investigator.examine(maskedPod);
    return { output: { pod: maskedPod, ...examination }, isComplete: isComplete && !hasStoredOutput };
  }

  /** Returns undefined if the values are unknown. */
  async #entries(pod: Pod, reference: PodReference): Promise<readonly SecretEntry[] | undefined> {
    if (this.#options.readSecrets === false) return undefined;
    const { namespace } = pod.meta;
    const { name } = reference;
    const secret = await memo(this.#secrets, `${namespace}/${name}`, () =>
      this.#read<Json<V1Secret>>('secrets', { namespace, name }),
    );
    if (secret === 'failed') return undefined;
    const entries = Object.entries(secret?.data ?? {})
      .filter(([key]) => reference.key === undefined || key === reference.key)
      .map(([key, value]) => ({ key, value: Buffer.from(value ?? '', 'base64').toString() }));
    // A container keeps a value that was deleted after its start.
    return entries.length === 0 && !reference.isOptional && hasRun(pod) ? undefined : entries;
  }

  /** Returns undefined if the object doesn't exist. */
  async #read<T>(
    resource: string,
    object: Pick<Pod['meta'], 'namespace' | 'name'>,
  ): Promise<T | 'failed' | undefined> {
    const { client, state } = this.#session;
    if (state.watch.type === 'retrying') return 'failed';
    try {
      return await getObject<T>(client, apiPath('v1', resource, object), AbortSignal.timeout(TIMEOUT_MS));
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      this.#log('debug', `${resource}/${object.name}: ${logText(error)}`);
      return 'failed';
    }
  }
}

function hasRun({ containers }: Pod): boolean {
  return containers.some(
    ({ state, exitCode, lastExitCode }) => state === 'running' || (exitCode ?? lastExitCode) !== undefined,
  );
}

/** Returns whether a program of the pod has run, or the runtime has reported on its variables. */
function hasOutput({ pod, evidence }: PodOutput): boolean {
  const hasMessage = pod.containers.some(
    ({ reason = '', message, lastMessage }) =>
      lastMessage !== undefined || (message !== undefined && !KUBELET_ONLY.test(reason)),
  );
  return hasMessage || (evidence !== undefined && pod.nodeName !== undefined && hasRun(pod));
}

/** The reasons whose messages quote neither a program nor a variable. */
const KUBELET_ONLY = /BackOff$|Image|^CreateContainerConfigError$/;

/** Changes the texts that can quote a program: the messages of containers, and those of events. */
function withMessages({ pod, warnings }: PodOutput, change: MessageChange): Omit<PodOutput, 'evidence'> {
  const containers = pod.containers.map((container) => changeMessages(container, change));
  return {
    pod: { ...pod, containers },
    warnings: warnings.map((warning) => ({ ...warning, message: change(warning.message, warning.reason) })),
  };
}

function withoutValues(output: PodOutput, values: readonly string[]): PodOutput {
  if (values.length === 0) return output;
  const mask = (_: string, field: unknown) => (typeof field === 'string' ? maskValues(field, values) : field);
  const { evidence } = output;
  const logs = evidence?.logs && (JSON.parse(JSON.stringify(evidence.logs, mask)) as typeof evidence.logs);
  return {
    ...withMessages(output, (message) => maskValues(message, values)),
    evidence: logs ? { ...evidence, logs } : evidence,
  };
}

function withoutOutput(output: PodOutput, reason: string): PodOutput {
  const failedReads = { ...output.evidence?.failedReads, log: reason };
  return {
    ...withMessages(output, withoutProgramOutput),
    evidence: { ...output.evidence, logs: [], mentionedSet: undefined, failedReads },
  };
}

/**
 * Returns a view in which each pod, its warnings and its evidence are replaced. It names each member of the
 * store, so a new one doesn't compile until it is added to one of the two groups.
 */
function withOutputs(store: StoreView, outputOf: (pod: Pod) => PodOutput): StoreView {
  const replace = (pod: Pod): Pod => outputOf(pod).pod;
  const find = (pod: Pod | undefined): PodOutput | undefined => pod && outputOf(pod);
  return {
    // These can quote a program.
    pod: (uid) => find(store.pod(uid))?.pod,
    podNamed: (namespace, name) => find(store.podNamed(namespace, name))?.pod,
    podsOf: (uid) => store.podsOf(uid).map(replace),
    podsOn: (node) => store.podsOn(node).map(replace),
    unreadyPodsOn: (node) => store.unreadyPodsOn(node).map(replace),
    podsWithTerminatingClaims: () => store.podsWithTerminatingClaims().map(replace),
    // Sets have warnings, too.
    warningsOf: (uid) => find(store.pod(uid))?.warnings ?? store.warningsOf(uid),
    podEvidenceOf: (uid) => find(store.pod(uid))?.evidence,

    // These have only names, specs, and the words of controllers and the kubelet.
    context: store.context,
    clusterId: store.clusterId,
    get nodes() {
      return store.nodes;
    },
    sets: store.sets.bind(store),
    set: store.set.bind(store),
    setNamed: store.setNamed.bind(store),
    networkPlugins: store.networkPlugins.bind(store),
    podNames: store.podNames.bind(store),
    nodesWithPods: store.nodesWithPods.bind(store),
    node: store.node.bind(store),
    claim: store.claim.bind(store),
    claimsOf: store.claimsOf.bind(store),
    retainedClaims: store.retainedClaims.bind(store),
    vacancyOf: store.vacancyOf.bind(store),
    historyOf: store.historyOf.bind(store),
    currentHashesOf: store.currentHashesOf.bind(store),
    evictionsLike: store.evictionsLike.bind(store),
    rejectedPod: store.rejectedPod.bind(store),
  } satisfies Record<keyof StoreView, unknown> & StoreView;
}
