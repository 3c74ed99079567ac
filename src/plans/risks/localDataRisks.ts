import type { V1PodSpec } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { parsePodName } from '../../domain/names.ts';
import { parseQuantity } from '../../domain/quantity.ts';
import type { Json } from '../../kube/api/types.ts';
import { exclusionsOf } from '../../state/needs/placement.ts';
import { placementSpec } from '../../state/objects/trim.ts';
import { dataMounts, storageOf, type ContainerStorage } from '../../systems/dataLocation.ts';
import type { Mount, Storage } from '../../systems/mounts.ts';
import { namesText, objectsText } from '../model/changeText.ts';
import type { Risk } from '../model/consequences.ts';
import { controllerOf, isPod, revisionOf, type PodItem } from '../model/item.ts';
import type { Model } from '../model/model.ts';
import type { Rollout } from '../simulation/rollout.ts';
import type { Outcome } from '../simulation/simulate.worker.ts';
import { deletedBy } from './surroundings.ts';

// What a pod has, but doesn't pass on to its successor: files outside claims, and resources from a resize.

type PodSpec = Json<V1PodSpec>;

/** A deleted pod. */
interface Leaving {
  readonly pod: PodItem;
  /** From the template of the pod's own revision, if that is known. */
  readonly spec: PodSpec | undefined;
  /** From the template of its successor. Undefined if it has none. */
  readonly nextSpec: PodSpec | undefined;
}

export function leavingPods({ model }: Outcome, rollout: Rollout): readonly Leaving[] {
  const specOf = (pod: PodItem): PodSpec | undefined => rollout.templateOf(revisionOf(pod))?.spec;
  const created = rollout.pods.filter((pod) => model.fates.get(pod)?.isCreated);
  const successors = new Map(created.map((pod) => [rollout.memberOf(pod), pod]));
  return rollout.initialPods
    .filter((pod) => pod.node !== undefined && model.fates.get(pod)?.isDeleted)
    .map((pod) => {
      const successor = successors.get(rollout.memberOf(pod));
      return { pod, spec: specOf(pod), nextSpec: successor && (specOf(successor) ?? rollout.template.spec) };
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

/** Describes the containers that a pod has with this spec and these claim templates. */
export function storageIn(
  { name, namespace = '' }: Pick<PodItem, 'name' | 'namespace'>,
  spec: PodSpec | undefined,
  claimTemplates: readonly string[],
): readonly ContainerStorage[] {
  return storageOf(spec, claimTemplates, { name, namespace, ordinal: parsePodName(name)?.ordinal });
}

/** A pod can be older than its set's claim templates, so only its own claims count. */
export function currentStorage(pod: PodItem, spec = pod.spec): readonly ContainerStorage[] {
  const templates = (pod.spec.volumes ?? []).flatMap(({ name = '', persistentVolumeClaim }) =>
    persistentVolumeClaim?.claimName === `${name}-${pod.name}` ? name : [],
  );
  return storageIn(pod, spec, templates);
}

/** An unknown image is assumed to have data only in a StatefulSet. */
function dataIn(storage: Storage, { pod, spec }: Leaving): readonly Mount[] {
  const isStateful =
    controllerOf(pod)?.kind === 'StatefulSet' || pod.labels['statefulset.kubernetes.io/pod-name'];
  const containers = currentStorage(pod, spec).filter(({ data }) => isStateful || data?.mount);
  return dataMounts(containers).filter((mount) => mount.storage === storage);
}

/** Finds pods that keep their data in `emptyDir` volumes, as many charts do if persistence is off. */
export function* emptyDirs(outcome: Outcome): Iterable<Risk> {
  for (const [name, pods] of podsWithState(outcome)) {
    const volumes = new Set(
      pods.flatMap((leaving) => dataIn('emptyDir', leaving)).map(({ volume }) => volume),
    );
    const hasClaims = pods.some(({ pod }) => pod.claims.length > 0);
    if (volumes.size > 0) yield emptyDirRisk(name, [...volumes], hasClaims);
  }
}

function emptyDirRisk(name: string, volumes: readonly string[], hasClaims: boolean): Risk {
  const names = namesText(volumes);
  const message = hasClaims
    ? l10n.t('{0} keeps its data in emptyDir volumes, which are lost with each pod: {1}.', name, names)
    : l10n.t(
        '{0} has no persistent volume. The files in these emptyDir volumes are lost with each pod: {1}.',
        name,
        names,
      );
  const headline = l10n.t('Files in emptyDir volumes will be lost.');
  return { code: 'empty-dir', level: 'data', message, headline };
}

/** Finds the data directories outside all volumes. */
export function* containerFiles(outcome: Outcome): Iterable<Risk> {
  for (const [name, pods] of podsWithState(outcome)) {
    const data = pods
      // A container that crashes or can't start has no files left to lose.
      .flatMap(({ pod, spec }) => currentStorage(pod, spec).filter(({ name }) => !isFailing(pod, name)))
      .find((container) => container.data?.storage === 'container')?.data;
    if (data) yield containerFilesRisk(name, data.facts.title, data.isCertain);
  }
}

function isFailing({ failures }: PodItem, container: string): boolean {
  return failures.some((reason) => reason.type === 'container' && reason.name === container);
}

function containerFilesRisk(name: string, system: string, isCertain: boolean): Risk {
  const message = isCertain
    ? l10n.t("The {0} data that {1} has now isn't on a volume, so it is lost with the pod.", system, name)
    : l10n.t(
        'The {0} data that {1} has now may not be on a volume, so it may be lost with the pod.',
        system,
        name,
      );
  const headline = isCertain
    ? l10n.t('Files outside volumes will be lost.')
    : l10n.t('Files outside volumes may be lost.');
  return { code: 'container-files', level: 'data', message, headline };
}

function hostPathsOf(leaving: Leaving): readonly string[] {
  return dataIn('hostPath', leaving).flatMap(({ source }) => source ?? []);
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
    yield hostPathRisk(
      all.map(({ pod }) => pod),
      all.flatMap(hostPathsOf),
      isClosed,
    );
  }
}

function hostPathRisk(moving: readonly PodItem[], hostPaths: readonly string[], isClosed: boolean): Risk {
  const pods = objectsText(moving);
  const paths = namesText([...new Set(hostPaths)]);
  const nodes = namesText([...new Set(moving.map(({ node = '' }) => node))]);
  const message = isClosed
    ? l10n.t(
        "{0} will start on another node, without the files in hostPath {1}. They stay on {2}, where new pods can't start.",
        pods,
        paths,
        nodes,
      )
    : l10n.t('{0} may start on another node, without the files in hostPath {1} on {2}.', pods, paths, nodes);
  const headline = isClosed
    ? l10n.t('Its hostPath data stays behind.')
    : l10n.t('Its hostPath data may stay behind.');
  return { code: 'host-path', level: 'data', message, headline };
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
  const [old, next] = [amountsOf(spec ?? nextSpec ?? {}), amountsOf(nextSpec ?? {})];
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
