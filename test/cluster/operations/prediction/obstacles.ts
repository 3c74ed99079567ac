import type { V1Node } from '@kubernetes/client-node';
import { ApiError } from '../../../../dev/cluster/api.ts';
import type { Cluster } from '../../../../dev/cluster/cluster.ts';
import { delays } from '../../../../dev/cluster/kwok.ts';
import { eventually } from '../../../../dev/lib/waiting.ts';
import type { Live, View } from './observer.ts';
import { verdictOf } from './policies.ts';
import type { Scenario } from './scenarios.ts';
import { webhookLabels, type AdmissionRequest, type Verdict, type Webhook } from './webhook.ts';

export const PATIENCE = 90_000;

/** The webhook denies each object with this name. */
const PROBE = 'probe';
/** The name of the Secret or ConfigMap that the pods refer to. */
const REFERENCE = 'environment';
/** No world has any of these, so changing their limit only makes the quota controller count again. */
const UNUSED = 'services.nodeports';

interface Place {
  readonly cluster: Cluster;
  readonly webhook: Webhook;
  readonly namespace: string;
  readonly view: View;
  readonly nodes: readonly string[];
}

/**
 * The obstacles of one world. They appear after its set is healthy, as in a cluster that is older than its
 * policies.
 */
export class Obstacles implements AsyncDisposable {
  /** True if no node of the world takes new pods. */
  isPoolTainted = false;
  readonly #place: Place;
  readonly #scenario: Scenario;
  #range: { readonly minReplicas: number; readonly maxReplicas: number } | undefined;
  #isAutoscalerHeld = true;
  #recounts = 0;

  constructor(place: Place, scenario: Scenario) {
    this.#place = place;
    this.#scenario = scenario;
  }

  get namespaceLabels(): object {
    return this.#needsWebhook ? webhookLabels : {};
  }

  /** The fields that a container needs from the start, so that the obstacles apply to it. */
  get containerFields(): object {
    const { quota, missing } = this.#scenario.obstacles;
    const reference = { name: REFERENCE, optional: missing?.isOptional };
    return {
      ...(quota?.resource === 'requests.cpu' && { resources: { requests: { cpu: '10m' } } }),
      ...(missing?.kind === 'Secret' && { envFrom: [{ secretRef: reference }] }),
      ...(missing?.kind === 'ConfigMap' && { envFrom: [{ configMapRef: reference }] }),
    };
  }

  get #needsWebhook(): boolean {
    const { policy, missing, autoscaler } = this.#scenario.obstacles;
    return (policy ?? missing ?? autoscaler) !== undefined;
  }

  /** Creates the object that the pods refer to. */
  async prepare(): Promise<void> {
    const { cluster, namespace } = this.#place;
    const { kind } = this.#scenario.obstacles.missing ?? {};
    if (kind === 'Secret' || kind === 'ConfigMap')
      await cluster.create(namespace, { apiVersion: 'v1', kind, metadata: { name: REFERENCE } });
  }

  /**
   * Adds the obstacles, and waits until they are enforced. The order is the reverse of admission's, so that
   * none hides the next one.
   */
  async add(): Promise<void> {
    await this.#addQuota();
    await this.#addPodSecurity();
    await this.#addPolicy();
    await this.#deleteReference();
    await this.#addTaints();
    await this.#addAutoscaler();
  }

  /**
   * Waits for another pass of the quota controller. Until then, a quota may still count objects that are
   * gone.
   */
  async recount(): Promise<void> {
    const { cluster, namespace, view } = this.#place;
    if (!view.named('ResourceQuota', 'world')) return;
    const limit = String(++this.#recounts);
    await cluster.patch('resourcequota', 'world', namespace, { spec: { hard: { [UNUSED]: limit } } });
    const isCounted = () => view.named('ResourceQuota', 'world')?.status?.hard?.[UNUSED] === limit;
    await eventually('the quota is counted', isCounted, PATIENCE);
  }

  /**
   * Lets the autoscaler act, and returns whether it has changed the replicas. Without metrics, it only
   * enforces its minimum and maximum.
   */
  async releaseAutoscaler(): Promise<boolean> {
    const { cluster, namespace, view } = this.#place;
    const { minReplicas = 0, maxReplicas = Infinity } = this.#range ?? {};
    const isContent = (): boolean => {
      const replicas = view.named('StatefulSet', 'db')?.spec?.replicas ?? 0;
      // An autoscaler ignores a set without replicas.
      return replicas === 0 || (replicas >= minReplicas && replicas <= maxReplicas);
    };
    if (isContent()) return false;
    this.#isAutoscalerHeld = false;
    // After a change of its spec, the controller of Kubernetes 1.37 doesn't wait for its next period.
    await cluster.patch('hpa', 'db', namespace, { spec: { behavior: { scaleUp: { selectPolicy: 'Max' } } } });
    return eventually('the autoscaler has acted', isContent, PATIENCE);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { cluster, namespace, webhook } = this.#place;
    webhook.policies.delete(namespace);
    if (this.#range) await cluster.delete('hpa', 'db', namespace);
  }

  async #addQuota(): Promise<void> {
    const { cluster, namespace } = this.#place;
    const limit = this.#limit();
    if (!limit) return;
    const spec = { hard: { ...limit, configmaps: '0', [UNUSED]: '0' } };
    const metadata = { name: 'world' };
    await cluster.create(namespace, { apiVersion: 'v1', kind: 'ResourceQuota', metadata, spec });
    await this.#untilRejected('configmaps', { metadata: { name: PROBE } }, /exceeded quota/);
  }

  /** Returns what is used now, plus the room of the scenario. */
  #limit(): object | undefined {
    const { view } = this.#place;
    const { obstacles, history, set } = this.#scenario;
    if (!obstacles.quota) return undefined;
    const { resource, room } = obstacles.quota;
    if (resource === 'limits.memory') return { [resource]: '1Gi' };
    const countOf = (kind: string): number => Math.max(0, view.all(kind).length + room);
    if (resource === 'persistentvolumeclaims' || resource === 'requests.storage') {
      // Two controllers would race for the last claims, so even the number of ready pods would be random.
      if (set.hasTemplate && set.hasEphemeral && set.podManagementPolicy === 'Parallel') return undefined;
      const unit = resource === 'requests.storage' ? 'Mi' : '';
      return { [resource]: `${countOf('PersistentVolumeClaim')}${unit}` };
    }
    // For the other resources, a pod that can't terminate stops counting after some time.
    if (history.finalizer !== undefined || history.failedNode !== undefined)
      return { 'count/pods': String(countOf('Pod')) };
    return { [resource]: resource === 'requests.cpu' ? `${countOf('Pod') * 10}m` : String(countOf('Pod')) };
  }

  /** The pods of worlds meet the level `baseline`, but not `restricted`. */
  async #addPodSecurity(): Promise<void> {
    const { cluster, namespace } = this.#place;
    const level = this.#scenario.obstacles.podSecurity;
    if (!level) return;
    const labels = {
      'pod-security.kubernetes.io/enforce': level,
      'pod-security.kubernetes.io/warn': 'restricted',
    };
    await cluster.patch('namespace', namespace, undefined, { metadata: { labels } });
    await this.#untilRejected('pods', probePod({ hostPID: true }), /violates PodSecurity/);
  }

  async #addPolicy(): Promise<void> {
    const { namespace, webhook } = this.#place;
    if (!this.#needsWebhook) return;
    webhook.policies.set(namespace, (request) => this.#admit(request));
    await this.#untilRejected('pods', probePod(), /denied the request/);
  }

  #admit(request: AdmissionRequest): Verdict {
    if (request.name === PROBE) return { type: 'deny' };
    // Otherwise, the autoscaler would act at a random moment while the effects are compared.
    if (this.#isAutoscalerHeld && request.userInfo.username.endsWith(':horizontal-pod-autoscaler'))
      return { type: 'deny' };
    const verdict = verdictOf(this.#scenario.obstacles.policy, request);
    if (verdict.type !== 'allow') return verdict;
    return { type: 'allow', patch: [...verdict.patch, ...fakeKubeletPatch(request, this.#place.view)] };
  }

  async #deleteReference(): Promise<void> {
    const { cluster, namespace, view } = this.#place;
    const { kind } = this.#scenario.obstacles.missing ?? {};
    if (kind === 'ServiceAccount') {
      await cluster.delete('serviceaccount', 'pods', namespace);
      await this.#untilRejected('pods', probePod(), /error looking up service account/);
    } else if (kind) {
      await cluster.delete(kind.toLowerCase(), REFERENCE, namespace);
      await eventually(`the ${kind} is gone`, () => !view.named(kind, REFERENCE), PATIENCE);
    }
  }

  async #addTaints(): Promise<void> {
    const { nodes, view } = this.#place;
    const { taint } = this.#scenario.obstacles;
    if (!taint) return;
    const pods = view.all('Pod').filter(({ spec }) => spec?.nodeName);
    const node = pods[taint.pod % pods.length]?.spec?.nodeName;
    this.isPoolTainted = taint.nodes === 'all';
    for (const name of nodes) if (this.isPoolTainted || name === node) await this.#taint(name);
    if (taint.nodes !== 'withLocalVolumes') return;
    for (const pod of pods) if (pod.spec?.nodeName === node) await this.#makeVolumeLocal(pod);
  }

  async #taint(name: string): Promise<void> {
    const { cluster } = this.#place;
    const attempt = async (): Promise<boolean> => {
      const { metadata, spec } = (await cluster.get<V1Node>('node', name)) ?? {};
      const taints = [...(spec?.taints ?? []), { key: 'example.com/maintenance', effect: 'NoSchedule' }];
      const patch = { metadata: { resourceVersion: metadata?.resourceVersion }, spec: { taints } };
      const rejection = await rejectionOf(cluster.patch('node', name, undefined, patch));
      if (rejection && rejection.status !== 409) throw rejection;
      return !rejection;
    };
    await eventually(`${name} is tainted`, attempt, PATIENCE);
  }

  async #makeVolumeLocal({ metadata, spec }: Live): Promise<void> {
    const { cluster, view } = this.#place;
    const volume = view.named('PersistentVolumeClaim', `data-${metadata.name}`)?.spec?.volumeName;
    if (volume === undefined) return;
    const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [spec?.nodeName] }];
    const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
    await cluster.patch('pv', volume, undefined, { spec: { nodeAffinity } });
  }

  /** The current number of replicas is within its range, so the autoscaler reacts only to the operation. */
  async #addAutoscaler(): Promise<void> {
    const { cluster, namespace, view } = this.#place;
    const { autoscaler } = this.#scenario.obstacles;
    const replicas = view.named('StatefulSet', 'db')?.spec?.replicas;
    if (!autoscaler || replicas === undefined) return;
    this.#range = {
      minReplicas: Math.max(1, replicas - autoscaler.below),
      maxReplicas: Math.max(1, replicas + autoscaler.above),
    };
    await cluster.create(namespace, {
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name: 'db' },
      spec: { ...this.#range, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' } },
    });
  }

  /** Repeats a dry run of creating an object until the server rejects it for this reason. */
  async #untilRejected(resource: string, object: object, reason: RegExp): Promise<void> {
    const { cluster, namespace } = this.#place;
    const path = `/api/v1/namespaces/${namespace}/${resource}?dryRun=All`;
    const isRejected = async (): Promise<boolean> =>
      reason.test((await rejectionOf(cluster.api.create(path, object)))?.message ?? '');
    await eventually(`a dry run fails with ${reason}`, isRejected, PATIENCE);
  }
}

/** Returns the server's error for a request, or undefined if it succeeds. */
export async function rejectionOf(request: Promise<unknown>): Promise<ApiError | undefined> {
  try {
    await request;
    return undefined;
  } catch (error) {
    if (error instanceof ApiError) return error;
    throw error;
  }
}

function probePod(fields: object = {}): object {
  const containers = [{ name: 'main', image: 'probe:1' }];
  return { metadata: { name: PROBE }, spec: { serviceAccountName: 'pods', containers, ...fields } };
}

/**
 * Plays the kubelet, which is a fake: it doesn't start a pod whose Secret or ConfigMap is missing. KWOK
 * ignores references and starts each pod at once, so the pod has to be held when it is created.
 */
function fakeKubeletPatch({ operation, dryRun, object }: AdmissionRequest, view: View): readonly object[] {
  if (operation !== 'CREATE' || dryRun) return [];
  const { secretRef, configMapRef } = object?.spec?.containers?.[0]?.envFrom?.[0] ?? {};
  const reference = secretRef ?? configMapRef;
  if (!reference || reference.optional || view.named(secretRef ? 'Secret' : 'ConfigMap', REFERENCE))
    return [];
  return [{ op: 'add', path: `/metadata/annotations/${delays.ready.replace('/', '~1')}`, value: '1h' }];
}
