import { parsePodName } from '../../domain/names.ts';
import { workloadUsesClaim } from '../../state/needs/claims.ts';
import { selects } from '../../state/needs/placement.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import {
  hasType,
  isClaim,
  isSet,
  nameKey,
  type PodItem,
  type SetItem,
  type SimulatedObject,
  types,
} from '../model/item.ts';
import { isUnchecked } from '../model/model.ts';
import { isTemplateClaim } from '../model/sets.ts';
import type { Future } from '../simulation/future.ts';
import { isSelectedBy } from './neighborRisks.ts';
import type { Forecast } from './prediction.ts';

// The claims of a StatefulSet have its name in theirs. So a renamed set starts empty.

/** A new StatefulSet with empty claims, and what its selector matches of another name. */
interface RenamedSet {
  readonly set: SetItem;
  readonly claims: readonly string[];
  readonly pods: readonly PodItem[];
}

export function* newNames(forecast: Forecast): Iterable<Risk> {
  const { model, related } = forecast;
  for (const { set, claims, pods } of findRenamedSets(forecast)) {
    const written = [...model.changed.keys()];
    const services = new Map([...related.neighbors, ...written].map((item) => [nameKey(item), item]));
    const { labels = {} } = set.raw.spec?.template?.metadata ?? {};
    const shared = [...services.values()]
      .filter((item) => hasType(item, types.Service) && item.namespace === set.namespace)
      .filter(
        (service) => isSelectedBy(service, labels) && pods.some((pod) => isSelectedBy(service, pod.labels)),
      )
      .map(({ name }) => name);
    yield { code: 'new-name', namespace: set.namespace, set: set.name, claims, services: shared };
  }
}

/** Returns the namespaces whose Services {@link newNames} needs. */
export function namespacesOfRenamedSets(future: Future): readonly string[] {
  const withPods = [...findRenamedSets(future)].filter(({ pods }) => pods.length > 0);
  return [...new Set(withPods.flatMap(({ set }) => set.namespace ?? []))];
}

function* findRenamedSets({ model, steps }: Future): Iterable<RenamedSet> {
  const created = model.marked('isCreated').filter(isSet);
  if (created.length === 0) return;
  const written = new Set(steps.map(({ object }) => nameKey(object)));
  // Sets that are applied together are meant to run side by side, such as shards with one selector.
  const together = model.sets.filter((set) => written.has(nameKey(set)));
  const prepared = model.marked('isCreated').filter((item) => isClaim(item) && written.has(nameKey(item)));
  const existing = [...model.state.items.values()].filter(
    ({ uid }) => model.items.get(uid)?.isTerminating === false,
  );
  for (const set of created.filter((one) => startsEmpty(one, [...model.state.items.values(), ...prepared]))) {
    const { namespace, raw } = set;
    const isMatched = (item: SimulatedObject): boolean =>
      item.namespace === namespace && selects(raw.spec?.selector, item);
    const isOfOtherName = (claim: string): boolean =>
      !together.some((one) => one.namespace === namespace && isClaimOf(one, claim));
    const pods = model.pods
      .filter((pod) => model.original(pod) && !pod.isTerminating && isMatched(pod))
      .filter((pod) => 'statefulset.kubernetes.io/pod-name' in pod.labels && pod.claims.some(isOfOtherName));
    const labeled = existing.filter((item) => isClaim(item) && isMatched(item) && parsePodName(item.name));
    const claims = new Set([...labeled.map(({ name }) => name), ...pods.flatMap(({ claims }) => claims)]);
    const others = [...claims].filter(isOfOtherName);
    // Without the list of claims, those of the new name may exist.
    if (others.length > 0 && !isUnchecked(model.state, types.Claim, namespace))
      yield { set, claims: others, pods };
  }
}

/** `existing` includes the claims that a manifest creates for the new name. */
function startsEmpty(set: SetItem, existing: readonly SimulatedObject[]): boolean {
  const { volumeClaimTemplates: templates = [] } = set.raw.spec ?? {};
  const hasSource = templates.some(({ spec }) => spec?.dataSource ?? spec?.dataSourceRef ?? spec?.volumeName);
  const isOwn = (item: SimulatedObject): boolean =>
    nameKey(item) === nameKey(set) ||
    (isClaim(item) && item.namespace === set.namespace && isTemplateClaim(item.name, set));
  return templates.length > 0 && !hasSource && !existing.some(isOwn);
}

function isClaimOf(set: SetItem, claim: string): boolean {
  return isTemplateClaim(claim, set) || workloadUsesClaim(set.name, set.raw.spec ?? {}, claim);
}
