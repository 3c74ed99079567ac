import { isSameJson } from '../../base/json.ts';
import { claimName } from '../../domain/names.ts';
import { findNames } from '../../state/needs/references.ts';
import { isPersistent, type Mount } from '../../systems/mounts.ts';
import type { ContainerStorage } from '../../systems/podStorage.ts';
import { dataDirectoryKeys, directorySettings, unmountedData } from '../../systems/unmountedData.ts';
import { findVersionChange } from '../../systems/versionChange.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import { isPod, isSet, type PodItem, type SetItem, types } from '../model/item.ts';
import { isUnchecked, type Model } from '../model/model.ts';
import { claimTemplatesOf, revisionOf } from '../model/sets.ts';
import type { Future } from '../simulation/future.ts';
import type { Rollout } from '../simulation/rollout.ts';
import { ordinalsOf } from '../simulation/statefulSetController.ts';
import { claimsUsedBy } from './external/ownership.ts';
import { currentStorage, leavingPods, nextStorage, storageOfPod } from './localDataRisks.ts';

// Changes that delete no data, but after which a pod no longer sees it.

interface Replacement {
  readonly pod: Pick<PodItem, 'name' | 'namespace'>;
  readonly before: readonly ContainerStorage[];
  readonly after: readonly ContainerStorage[];
}

export function* unmountedVolumes({ model, rollouts }: Future): Iterable<Risk> {
  const ofSets = new Set(rollouts.flatMap(({ initialPods }) => initialPods));
  const others = [...model.changed].flatMap(([pod, { successor }]) =>
    isPod(pod) && !ofSets.has(pod) && successor && isPod(successor)
      ? { pod, before: storageOfPod(model, pod), after: storageOfPod(model, successor) }
      : [],
  );
  for (const group of [...rollouts.map((rollout) => [...replacements(rollout)]), others]) {
    const found = group
      .flatMap(({ pod, before, after }) =>
        unmountedData(before, after)
          .filter(({ mount }) => !followsVersion(mount, before, after))
          .map((data) => ({ pod, ...data })),
      )
      .filter(({ pod, mount }) => mount.storage !== 'claim' || existed(model, pod.namespace, mount.source));
    if (found.length === 0) continue;
    const pods = [...new Set(found.map(({ pod }) => pod.name))];
    const volumes = found.map(({ mount }) =>
      mount.storage === 'other' ? mount.volume : (mount.source ?? ''),
    );
    const isCertain = found.every((data) => data.isCertain);
    yield { code: 'data-unmounted', pods, volumes: [...new Set(volumes)], isCertain };
  }
}

/** Since PostgreSQL 18, each major version has a directory of its own. `versionChanges` reports that. */
function followsVersion(mount: Mount, before: Replacement['before'], after: Replacement['after']): boolean {
  const old = before.find(({ data }) => data?.mount === mount);
  const next = after.find(({ name }) => name === old?.name);
  if (!old || !next || !findVersionChange(old.image, next.image)) return false;
  return isSameJson(old.paths, next.paths) && isSameJson(mount, next.data?.mount);
}

/** A changed template counts for all pods, even if OnDelete, a partition or zero replicas defer it. */
function* replacements(rollout: Rollout): Iterable<Replacement> {
  const { set, model, template, initialPods } = rollout;
  if (set.isTerminating) return;
  const old = model.original(set);
  const templates = claimTemplatesOf(set);
  const isChanged =
    !old || rollout.update !== rollout.initial || templates.join() !== claimTemplatesOf(old).join();
  const nextSpecs = new Map(leavingPods(rollout).map(({ pod, nextSpec }) => [pod, nextSpec]));
  const wanted = new Set(ordinalsOf(set, rollout).map((ordinal) => rollout.podAt(ordinal).name));
  for (const pod of initialPods) {
    if (set.kind === 'StatefulSet' && !wanted.delete(pod.name)) continue;
    if (!isChanged && !model.changeOf(pod).isDeleted) continue;
    const spec = rollout.templateOf(revisionOf(pod))?.spec;
    const nextSpec = (!isChanged && nextSpecs.get(pod)) || template.spec;
    yield {
      pod,
      before: storageOfPod(model, pod, spec),
      after: nextStorage(model, pod, nextSpec, templates),
    };
  }
  if (old && isChanged) yield* missingPods(old, rollout, [...wanted]);
}

/** Missing pods without claims differ only in their names, so the first ones stand for all. */
const MAX_PODS_WITHOUT_CLAIMS = 20;
/** Fewer of them are compared if their specs together would have more characters than this. */
const MAX_COMPARED_CHARACTERS = 100_000;

function* missingPods(
  old: SetItem,
  { set, model }: Rollout,
  names: readonly string[],
): Iterable<Replacement> {
  const hasClaim = (pod: string): boolean =>
    claimTemplatesOf(old).some((template) => wasRead(model, set.namespace, `${template}-${pod}`));
  const { length } = JSON.stringify([old.raw.spec, set.raw.spec]);
  const limit = Math.min(MAX_PODS_WITHOUT_CLAIMS, MAX_COMPARED_CHARACTERS / length);
  for (const name of names.filter((pod, i) => i < limit || hasClaim(pod))) {
    const pod = { name, namespace: set.namespace };
    const before = currentStorage(model, pod, old.raw.spec?.template?.spec, claimTemplatesOf(old));
    yield {
      pod,
      before,
      after: nextStorage(model, pod, set.raw.spec?.template?.spec, claimTemplatesOf(set)),
    };
  }
}

/** Finds the claims that are left behind when `ordinals.start` gives the pods other names. */
export function* shiftedOrdinals({ model, rollouts }: Future): Iterable<Risk> {
  for (const rollout of rollouts) {
    const { set } = rollout;
    const old = model.original(set) ?? set;
    const [before, after] = [ordinalsOf(old, rollout), ordinalsOf(set, rollout)];
    if (before[0] === after[0]) continue;
    const kept = new Set(after);
    const volumes = before
      .filter((ordinal) => !kept.has(ordinal))
      .flatMap((ordinal) => claimTemplatesOf(old).map((template) => claimName(template, set.name, ordinal)))
      .filter((claim) => existed(model, set.namespace, claim));
    if (volumes.length > 0) yield { code: 'data-unmounted', pods: [], volumes, isCertain: true };
  }
}

/** Finds the sets whose data directory changes in a ConfigMap or Secret. */
export function* reconfiguredDirectories({ model }: Future): Iterable<Risk> {
  for (const [item, { changes }] of model.changed) {
    const { kind, namespace, name } = item;
    if (!changes || (kind !== 'ConfigMap' && kind !== 'Secret')) continue;
    const isInFile =
      directorySettings(model.original(item)?.raw['data']) !== directorySettings(item.raw['data']);
    const sets = [...model.state.items.values()].filter(isSet).filter((set) => set.namespace === namespace);
    for (const set of sets) {
      const { spec = {} } = set.raw.spec?.template ?? {};
      const keys = spec.containers?.flatMap((container) => dataDirectoryKeys(container, kind, name));
      const moved = findNames('ConfigMap', spec).includes(name)
        ? findMovedDirectories(model, set, isInFile)
        : NOTHING_MOVED;
      const leavesClaims = moved.isInVolume || changes.some(({ path }) => keys?.includes(path[1]));
      const claims = leavesClaims ? claimsUsedBy(model.state, set).map((claim) => claim.name) : [];
      const volumes = [...moved.outsideVolumes, ...claims];
      if (volumes.length > 0) yield { code: 'data-unmounted', pods: [set.name], volumes, isCertain: false };
    }
  }
}

const NOTHING_MOVED = { isInVolume: false, outsideVolumes: [] };

/** Finds the data directories that the first pod of a set would no longer use after the change. */
function findMovedDirectories(model: Model, set: SetItem, hasChangedSetting: boolean) {
  const next = model.find(set);
  if (!next || !isSet(next)) return { ...NOTHING_MOVED, isInVolume: hasChangedSetting };
  const pod = { name: `${set.name}-0`, namespace: set.namespace };
  const before = currentStorage(model, pod, set.raw.spec?.template?.spec, claimTemplatesOf(set));
  const after = nextStorage(model, pod, next.raw.spec?.template?.spec, claimTemplatesOf(next));
  // Later plans see only the new file, so they can't warn of these.
  const outsideVolumes = unkeptPaths(before).filter((path) => !unkeptPaths(after).includes(path));
  return { isInVolume: hasChangedSetting || unmountedData(before, after).length > 0, outsideVolumes };
}

function unkeptPaths(containers: readonly ContainerStorage[]): readonly string[] {
  const all = containers.flatMap(({ directories }) => directories);
  return all.filter((directory) => !isPersistent(directory)).map(({ path }) => path);
}

/** Returns whether a claim is older than the change, and outlives it. */
function existed(model: Model, namespace: string | undefined, name = ''): boolean {
  return isUnchecked(model.state, types.Claim, namespace) || wasRead(model, namespace, name);
}

function wasRead(model: Model, namespace: string | undefined, claim: string): boolean {
  return model.state.items.has(model.named(types.Claim, namespace, claim)?.uid ?? '');
}
