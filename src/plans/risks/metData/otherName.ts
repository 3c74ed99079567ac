import { parsePodName } from '../../../domain/names.ts';
import { workloadUsesClaim } from '../../../state/needs/claims.ts';
import { selects } from '../../../state/needs/placement.ts';
import { hasType, isClaim, nameKey, type SetItem, type SimulatedObject, types } from '../../model/item.ts';
import { volumeOf } from '../../model/model.ts';
import { claimTemplatesOf, isTemplateClaim } from '../../model/sets.ts';
import type { Future } from '../../simulation/future.ts';
import { isSelectedBy } from '../neighborRisks.ts';
import type { Forecast } from '../prediction.ts';

// The claims of a StatefulSet have its name in theirs. So a renamed set starts empty.

/** The data that a new set seems to be meant for. */
export interface OtherName {
  readonly claims: readonly string[];
  /** The Services that select both the old and the new pods. */
  readonly sharedServices: readonly string[];
  /** The Services that select the new pods instead of the old ones. */
  readonly movedServices: readonly string[];
}

/** Finds the claims of another name that a new set's selector matches, or whose Service it takes. */
export function findOtherName(forecast: Forecast, set: SetItem): OtherName | undefined {
  const { model, related } = forecast;
  const { labels = {} } = set.raw.spec?.template?.metadata ?? {};
  const byName = new Map(
    [...related.neighbors, ...model.changed.keys()].map((item) => [nameKey(item), item]),
  );
  const services = [...byName.values()].filter(
    (item) => hasType(item, types.Service) && item.namespace === set.namespace && isSelectedBy(item, labels),
  );
  const users = dataUsers(forecast, set);
  const losesService = (user: DataUser, service: SimulatedObject): boolean =>
    isSelectedBy(model.original(service) ?? service, user.labels) && !isSelectedBy(service, user.labels);
  const matched = matchedUsers(forecast, set, users);
  const left = users.filter((user) => services.some((service) => losesService(user, service)));
  const claims = [...new Set([...matched, ...left].flatMap((user) => user.claims))];
  if (claims.length === 0) return undefined;
  const namesOf = (isWanted: (service: SimulatedObject) => boolean) =>
    services.filter(isWanted).map(({ name }) => name);
  return {
    claims,
    sharedServices: namesOf((service) =>
      matched.some((user) => user.isPod && isSelectedBy(service, user.labels)),
    ),
    movedServices: namesOf((service) => left.some((user) => losesService(user, service))),
  };
}

/** Returns the namespaces in which {@link findOtherName} also needs the Services that stay as they are. */
export function namespacesOfRenamedSets(future: Future): readonly string[] {
  const { model } = future;
  const renamed = model.sets.filter(
    (set) =>
      !model.original(set) && matchedUsers(future, set, dataUsers(future, set)).some(({ isPod }) => isPod),
  );
  return [...new Set(renamed.flatMap((set) => set.namespace ?? []))];
}

/** A pod of a StatefulSet, or a claim, which has the labels of its set's selector. */
interface DataUser extends Pick<SimulatedObject, 'labels'> {
  readonly isPod: boolean;
  readonly claims: readonly string[];
}

function dataUsers({ model }: Future, set: SetItem): readonly DataUser[] {
  if (claimTemplatesOf(set).length === 0) return [];
  const isNear = (item: SimulatedObject): boolean =>
    item.namespace === set.namespace && !item.isTerminating && model.original(item) !== undefined;
  const pods = model.pods.filter((pod) => isNear(pod) && 'statefulset.kubernetes.io/pod-name' in pod.labels);
  const claims = [...model.items.values()].filter(
    (item) => isClaim(item) && isNear(item) && parsePodName(item.name) && volumeOf(item) !== undefined,
  );
  return [
    ...claims.map(({ labels, name }) => ({ labels, isPod: false, claims: [name] })),
    ...pods.map(({ labels, claims: names }) => ({ labels, isPod: true, claims: names })),
  ].filter((user) => user.claims.length > 0 && !user.claims.some((claim) => isTemplateClaim(claim, set)));
}

/** Sets that are applied together are meant to run side by side, such as shards with one selector. */
function matchedUsers(
  { model, steps }: Future,
  set: SetItem,
  users: readonly DataUser[],
): readonly DataUser[] {
  const written = new Set(steps.map(({ object }) => nameKey(object)));
  const together = model.sets.filter((one) => one.namespace === set.namespace && written.has(nameKey(one)));
  const isOfOtherName = (claim: string): boolean =>
    !together.some(
      (one) => isTemplateClaim(claim, one) || workloadUsesClaim(one.name, one.raw.spec ?? {}, claim),
    );
  return users
    .filter((user) => selects(set.raw.spec?.selector, user))
    .map((user) => ({ ...user, claims: user.claims.filter(isOfOtherName) }))
    .filter(({ claims }) => claims.length > 0);
}
