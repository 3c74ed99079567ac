import type { V1PodSpec } from '@kubernetes/client-node';
import { isSameJson } from '../../base/json.ts';
import type { Json } from '../../kube/api/types.ts';
import { systemFacts } from '../../systems/images.ts';
import { isPersistent } from '../../systems/mounts.ts';
import { findVersionChange } from '../../systems/versionChange.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import { affects } from '../model/diff.ts';
import { isSet, nameKey, type PodItem, type SetItem, types } from '../model/item.ts';
import { isUnchecked } from '../model/model.ts';
import { claimTemplatesOf, revisionOf } from '../model/sets.ts';
import type { Future } from '../simulation/future.ts';
import type { Rollout } from '../simulation/rollout.ts';
import { claimsUsedBy } from './external/ownership.ts';
import { currentStorage, leavingPods } from './localDataRisks.ts';

// A database whose data meets another release series.

type PodSpec = Json<V1PodSpec>;

/** The spec that has last used a pod's data, and the one that will use it next. */
interface Handover {
  readonly pod: string;
  readonly before: PodSpec | undefined;
  readonly after: PodSpec | undefined;
}

export function* versionChanges({ model, rollouts }: Future): Iterable<Risk> {
  // A re-created set has a new UID.
  const oldSets = new Map([...model.state.items.values()].filter(isSet).map((set) => [nameKey(set), set]));
  for (const rollout of rollouts) {
    const { set, template } = rollout;
    const old = oldSets.get(nameKey(set)) ?? set;
    if (set.isTerminating || !imagesOf(template.spec).some(systemFacts)) continue;
    const { type, rollingUpdate } = set.raw.spec?.updateStrategy ?? {};
    const canHold = set.kind === 'StatefulSet' && type === 'RollingUpdate' && !rollingUpdate?.partition;
    const isStart = rollout.update !== rollout.initial;
    for (const handover of handovers(rollout, old)) {
      for (const { facts, ...change } of changesWithData(rollout, old, handover)) {
        const { title, data: { upgradeTool } = {} } = facts;
        const names = { namespace: set.namespace, set: set.name, title, upgradeTool };
        yield { code: 'database-version', ...names, ...change, suggestsHold: canHold && isStart };
      }
    }
  }
}

function podSpecOf({ raw }: SetItem): PodSpec | undefined {
  return raw.spec?.template?.spec;
}

function imagesOf(spec: PodSpec | undefined): readonly string[] {
  return spec?.containers?.map(({ image = '' }) => image) ?? [];
}

/** New images count for all pods, even if OnDelete, a partition or zero replicas defer them. */
function* handovers(rollout: Rollout, old: SetItem): Iterable<Handover> {
  const { model, set, template, initialPods } = rollout;
  const oldSpec = podSpecOf(old);
  const hasNewImages = !model.original(set) || !isSameJson(imagesOf(oldSpec), imagesOf(template.spec));
  if (initialPods.length === 0 && hasNewImages && hasClaims(rollout))
    yield { pod: `${set.name}-0`, before: oldSpec, after: template.spec };
  const nextSpecs = successorSpecs(rollout);
  const proven = new Set(initialPods.filter(hasBeenReady).map(({ spec }) => imagesOf(spec).join()));
  const lastComplete = rollout.templateOf(old.raw.status?.currentRevision ?? '')?.spec;
  for (const pod of initialPods) {
    const own = pod.spec.containers ? pod.spec : rollout.templateOf(revisionOf(pod))?.spec;
    // Images with which no pod has been ready are a failed attempt, so the data is still that from before.
    const before = proven.has(imagesOf(pod.spec).join()) ? own : (lastComplete ?? own);
    yield { pod: pod.name, before, after: nextSpecs.get(pod) ?? (hasNewImages ? template.spec : undefined) };
  }
}

function hasClaims({ model: { state }, set }: Rollout): boolean {
  if (isUnchecked(state, types.Claim, set.namespace)) return true;
  return claimsUsedBy(state, set).length > 0;
}

/** Leaves out the pods that a running rollout replaces with or without this change. */
function successorSpecs(rollout: Rollout): ReadonlyMap<PodItem, PodSpec | undefined> {
  const { model, set } = rollout;
  const { changes = [] } = model.changeOf(set);
  const steersRollout = ['template', 'updateStrategy'].some((field) => affects(changes, 'spec', field));
  const isOwn = (pod: PodItem): boolean => {
    const { cause } = model.changeOf(pod);
    return cause !== 'terminating' && (cause !== 'controller' || steersRollout);
  };
  return new Map(leavingPods(rollout).flatMap(({ pod, nextSpec }) => (isOwn(pod) ? [[pod, nextSpec]] : [])));
}

/** The condition Ready of a pod that has never been ready is as old as its start, within a second. */
function hasBeenReady({ isReady, readySince, unsettled }: PodItem): boolean {
  const start = unsettled?.status?.startTime;
  return isReady || (start !== undefined && readySince > new Date(start).getTime() + 1000);
}

function changesWithData({ model, set }: Rollout, old: SetItem, { pod, before, after }: Handover) {
  const changes = (before?.containers ?? []).flatMap(({ name, image = '' }) =>
    // A renamed container is recognized by its system.
    (after?.containers?.filter((next) => next.name === name || !hasContainer(before, next.name)) ?? [])
      .flatMap((next) => findVersionChange(image, next.image ?? '') ?? [])
      .map((change) => ({ name, change })),
  );
  if (changes.length === 0) return [];
  const storage = currentStorage(
    model,
    { name: pod, namespace: set.namespace },
    before,
    claimTemplatesOf(old),
  );
  const withData = storage.filter(
    ({ data, mounts }) =>
      data && (isPersistent(data) || (data.certainty !== 'certain' && mounts.some(isClaimMount))),
  );
  return changes.filter(({ name }) => withData.some((one) => one.name === name)).map(({ change }) => change);
}

function hasContainer(spec: PodSpec | undefined, name: string | undefined): boolean {
  return spec?.containers?.some((container) => container.name === name) === true;
}

function isClaimMount({ storage }: { readonly storage: string }): boolean {
  return storage === 'claim';
}
