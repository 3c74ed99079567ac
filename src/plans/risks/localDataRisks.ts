import type { V1Container, V1PodSpec, V1Volume } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { parseQuantity } from '../../domain/quantity.ts';
import type { Json } from '../../kube/api/types.ts';
import { hasClaim } from '../../state/needs/claims.ts';
import { exclusionsOf } from '../../state/needs/placement.ts';
import { placementSpec } from '../../state/objects/trim.ts';
import { imageFacts } from '../../systems/images.ts';
import { firstValue, serverOf } from '../../systems/server.ts';
import { namesText, objectsText } from '../model/changeText.ts';
import { controllerOf, isPod, revisionOf, type PodItem } from '../model/item.ts';
import type { Model } from '../model/model.ts';
import type { Rollout } from '../simulation/rollout.ts';
import type { Outcome } from '../simulation/simulate.worker.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import { deletedBy } from './relatedObjects.ts';

// What a pod has, but doesn't pass on to its successor: files outside claims, and resources from a resize.

type Container = Json<V1Container>;
type PodSpec = Json<V1PodSpec>;
type Volume = Json<V1Volume>;

/** A deleted pod. */
interface Leaving {
  readonly pod: PodItem;
  /** From the template of the pod's own revision, if it belongs to a set. */
  readonly spec: PodSpec;
  /** From the template of its successor. Undefined if it has none. */
  readonly nextSpec: PodSpec | undefined;
}

function leavingPods({ model }: Outcome, rollout: Rollout): readonly Leaving[] {
  const specOf = (pod: PodItem): PodSpec =>
    (rollout.templateOf(revisionOf(pod)) ?? rollout.template).spec ?? {};
  const created = rollout.pods.filter((pod) => model.fates.get(pod)?.isCreated);
  const successors = new Map(created.map((pod) => [rollout.memberOf(pod), pod]));
  return rollout.initialPods
    .filter((pod) => pod.node !== undefined && model.fates.get(pod)?.isDeleted)
    .map((pod) => {
      const successor = successors.get(rollout.memberOf(pod));
      return { pod, spec: specOf(pod), nextSpec: successor && specOf(successor) };
    });
}

function statefulSetsOf({ rollouts }: Outcome): readonly Rollout[] {
  return rollouts.filter(({ set }) => set.kind === 'StatefulSet');
}

/** Returns the deleted pods that may have data, by the name to show: that of their controller, or else their own. */
function podsWithState(outcome: Outcome): readonly (readonly [name: string, pods: readonly Leaving[]])[] {
  const ofSets = new Set(outcome.rollouts.flatMap(({ initialPods }) => initialPods));
  const others = deletedBy(outcome)
    .filter(isPod)
    .filter((pod) => !ofSets.has(pod) && pod.isScheduled && !pod.hasEnded)
    .map((pod) => ({ pod, spec: pod.spec, nextSpec: undefined }));
  return [
    ...statefulSetsOf(outcome).map((rollout) => [rollout.set.name, leavingPods(outcome, rollout)] as const),
    ...Map.groupBy(others, ({ pod }) => controllerOf(pod)?.name ?? pod.name),
  ];
}

/** Directories for temporary files, sockets, caches, logs and configuration, and those of the system. Some images keep data below /tmp. */
const SCRATCH_PATHS = [
  /\/(?:tmp|temp|\.?cache|logs?|conf|config|certs|tls)\/?$/,
  /^\/(?:run|dev|proc|sys|etc|lib|var\/(?:run|cache|log))(?:\/|$)/,
];

function isScratch(path: string): boolean {
  return SCRATCH_PATHS.some((pattern) => pattern.test(path));
}

/** The variables that move the data directory of a known system. */
const DATA_VARIABLES = ['PGDATA', 'KAFKA_LOG_DIRS', 'KAFKA_CFG_LOG_DIRS', 'ZOO_DATA_DIR', 'ETCD_DATA_DIR'];

/** Returns the data directory that a variable sets to a plain path. */
function configuredDataPath(container: Container): string | undefined {
  const server = serverOf(container);
  const [path] = (server && firstValue(server.env, DATA_VARIABLES))?.split(',') ?? [];
  return path?.startsWith('/') && !path.includes('$') ? path : undefined;
}

/** Returns the mounts at or inside the data directory of a known system, or else the nearest one above it. */
function dataMounts(container: Container): NonNullable<Container['volumeMounts']> {
  const { image, volumeMounts = [] } = container;
  const path = configuredDataPath(container) ?? imageFacts(image)?.dataPaths[0];
  if (path === undefined) return [];
  const inner = volumeMounts.filter(({ mountPath = '' }) => contains(path, mountPath));
  if (inner.length > 0) return inner;
  return volumeMounts
    .filter(({ mountPath = '' }) => contains(mountPath, path))
    .sort(({ mountPath: a = '' }, { mountPath: b = '' }) => b.length - a.length)
    .slice(0, 1);
}

/** Returns whether a volume holds the data directory of a known system, with no other volume inside it. */
function hasDataDirectory(container: Container, { name }: Volume): boolean {
  const mounts = dataMounts(container);
  return mounts.length > 0 && mounts.every((mount) => mount.name === name);
}

function contains(directory: string, path: string): boolean {
  return `${path}/`.startsWith(directory.endsWith('/') ? directory : `${directory}/`);
}

function mayHoldData({ containers = [], initContainers = [] }: PodSpec, volume: Volume): boolean {
  const { path = '', type = '' } = volume.hostPath ?? {};
  if (isScratch(path) || /Socket|Device/.test(type)) return false;
  const mounts = [...containers, ...initContainers]
    .flatMap(({ volumeMounts = [] }) => volumeMounts)
    .filter(({ name }) => name === volume.name);
  return (
    mounts.length === 0 || mounts.some(({ mountPath = '', readOnly }) => !readOnly && !isScratch(mountPath))
  );
}

function holdsOnlyLogs({ containers = [] }: PodSpec, volume: Volume): boolean {
  const mounts = containers
    .flatMap(({ volumeMounts = [] }) => volumeMounts)
    .filter(({ name }) => name === volume.name);
  return mounts.length > 0 && mounts.every(({ mountPath = '' }) => /\/logs?(?:\/|$)/.test(mountPath));
}

/** Returns the volumes that hold a pod's data, apart from claims. Without a known data directory, the most durable kind counts for a StatefulSet. */
function dataVolumes({ pod, spec }: Leaving): readonly Volume[] {
  const { containers = [], volumes = [] } = spec;
  // A claim template replaces the volume of the same name.
  const own = volumes.filter(({ name }) => !pod.claims.includes(`${name}-${pod.name}`));
  const known = own.filter((volume) => containers.some((one) => hasDataDirectory(one, volume)));
  const hasDataClaim = pod.spec.volumes?.some((volume) => hasClaim(volume) && !holdsOnlyLogs(spec, volume));
  const isStateless =
    controllerOf(pod)?.kind !== 'StatefulSet' && !pod.labels['statefulset.kubernetes.io/pod-name'];
  if (known.length > 0 || hasDataClaim || isStateless) return known;
  const candidates = own.filter((volume) => !hasClaim(volume) && mayHoldData(spec, volume));
  const durable = candidates.filter(({ hostPath, nfs }) => hostPath ?? nfs);
  return durable.length > 0 ? durable : candidates;
}

/** Finds pods that keep their data in `emptyDir` volumes, as many charts do if persistence is off. */
export function* emptyDirs(outcome: Outcome): Iterable<Risk> {
  for (const [name, pods] of podsWithState(outcome)) {
    const volumes = pods.flatMap(dataVolumes).filter(({ emptyDir }) => emptyDir);
    if (volumes.length === 0) continue;
    const names = namesText([...new Set(volumes.map(({ name = '' }) => name))]);
    const message = pods.some(({ pod }) => pod.claims.length > 0)
      ? l10n.t('{0} keeps its data in emptyDir volumes, which are lost with each pod: {1}.', name, names)
      : l10n.t(
          '{0} has no persistent volume. The files in these emptyDir volumes are lost with each pod: {1}.',
          name,
          names,
        );
    yield {
      code: 'empty-dir',
      level: 'data',
      message,
      headline: l10n.t('Files in emptyDir volumes will be lost.'),
    };
  }
}

/** Finds the data directories that a variable puts outside all volumes. A default directory proves nothing, because files can change it. */
export function* containerFiles(outcome: Outcome): Iterable<Risk> {
  for (const [name, pods] of podsWithState(outcome)) {
    const servers = pods.flatMap(({ spec }) => spec.containers ?? []).filter(configuredDataPath);
    // A sidecar can have the variable without the volume.
    if (servers.length === 0 || servers.some((container) => dataMounts(container).length > 0)) continue;
    yield {
      code: 'container-files',
      level: 'data',
      message: l10n.t(
        'A variable puts the data directory of {0} outside its volumes, so the data is lost with each pod.',
        name,
      ),
      headline: l10n.t('Files outside volumes will be lost.'),
    };
  }
}

function hostPathsOf(leaving: Leaving): readonly string[] {
  return dataVolumes(leaving).flatMap(({ hostPath }) => hostPath?.path ?? []);
}

/** Returns the re-created pods of StatefulSets whose data is in a `hostPath` volume. */
export function podsLeavingHostPaths(outcome: Outcome): readonly Leaving[] {
  return statefulSetsOf(outcome)
    .flatMap((rollout) => leavingPods(outcome, rollout))
    .filter((leaving) => leaving.nextSpec !== undefined && hostPathsOf(leaving).length > 0);
}

/** Without a list of all nodes, only a template that names the node rules out the others. */
function canMove(model: Model, { pod, nextSpec }: Leaving): boolean {
  const placement = placementSpec(nextSpec);
  const { nodes, hasAllNodes } = model.state;
  if (!hasAllNodes)
    return (placement.nodeName ?? placement.nodeSelector?.['kubernetes.io/hostname']) !== pod.node;
  return [...nodes].some(
    ([name, node]) =>
      node && name !== pod.node && !model.isClosed(name) && exclusionsOf(placement, node).length === 0,
  );
}

/** Unlike a local PersistentVolume, a `hostPath` volume doesn't tie a pod to its node. */
export function* hostPaths(outcome: Outcome): Iterable<Risk> {
  const { model } = outcome;
  const moving = podsLeavingHostPaths(outcome).filter((leaving) => canMove(model, leaving));
  for (const [isClosed, all] of Map.groupBy(moving, ({ pod }) => model.isClosed(pod.node))) {
    const pods = objectsText(all.map(({ pod }) => pod));
    const paths = namesText([...new Set(all.flatMap(hostPathsOf))]);
    const nodes = namesText([...new Set(all.map(({ pod }) => pod.node ?? ''))]);
    const message = isClosed
      ? l10n.t(
          "{0} will start on another node, without the files in hostPath {1}. They stay on {2}, where new pods can't start.",
          pods,
          paths,
          nodes,
        )
      : l10n.t(
          '{0} may start on another node, without the files in hostPath {1} on {2}.',
          pods,
          paths,
          nodes,
        );
    const headline = isClosed
      ? l10n.t('Its hostPath data stays behind.')
      : l10n.t('Its hostPath data may stay behind.');
    yield { code: 'host-path', level: 'data', message, headline };
  }
}

/** Finds the pods that were resized in place. Their successors get the resources of the template. */
export function* lostResizes(outcome: Outcome): Iterable<Risk> {
  const resized = outcome.rollouts
    .flatMap((rollout) => leavingPods(outcome, rollout))
    // Admission can also change resources, but does so for the successor, too. Only a later change increases the generation.
    .filter(({ pod }) => pod.generation > 1)
    .map((leaving) => ({ pod: leaving.pod, text: resizeText(leaving) }))
    .filter(({ text }) => text !== '');
  for (const [text, all] of Map.groupBy(resized, (one) => one.text)) {
    const pods = objectsText(all.map(({ pod }) => pod));
    const message = l10n.t(
      'The in-place resize of {0} is lost: {1}. To keep it, change the template.',
      pods,
      text,
    );
    yield { code: 'resize-lost', level: 'availability', message };
  }
}

/** For example `main: limits.memory 4Gi → 1Gi`. */
function resizeText({ pod, spec, nextSpec }: Leaving): string {
  const [old, next] = [amountsOf(spec), amountsOf(nextSpec ?? {})];
  return [...amountsOf(pod.spec)]
    .flatMap(([field, amount]) => {
      const differs = (other: string | undefined): boolean =>
        other !== undefined && parseQuantity(other) !== parseQuantity(amount);
      const isLost = differs(old.get(field)) && differs(next.get(field));
      return isLost ? l10n.t('{0} {1} → {2}', field, amount, next.get(field) ?? '') : [];
    })
    .join('; ');
}

function amountsOf({ containers = [], initContainers = [] }: PodSpec): ReadonlyMap<string, string> {
  const amounts = new Map<string, string>();
  for (const { name, resources = {} } of [...containers, ...initContainers]) {
    for (const type of ['requests', 'limits'] as const) {
      for (const [resource, amount] of Object.entries(resources[type] ?? {}))
        amounts.set(`${name}: ${type}.${resource}`, String(amount));
    }
  }
  return amounts;
}
