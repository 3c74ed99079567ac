import type { NewSetData } from '../dialog/metDataText.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import { isSet, nameKey, refOf, type SetItem } from '../model/item.ts';
import type { ObjectRef } from '../model/refs.ts';
import { offsetIn } from '../model/sets.ts';
import { earlierClaims } from './metData/claimContents.ts';
import type { Difference } from './metData/differences.ts';
import { findMetData, type SetData } from './metData/metData.ts';
import type { Forecast } from './prediction.ts';

// Turns the data that pods meet into risks.

export function metDataRisks(forecast: Forecast): Iterable<Risk> {
  return findMetData(forecast).flatMap((data) => [...risksOfSet(forecast, data)]);
}

export function* risksOfSet(forecast: Forecast, data: SetData): Iterable<Risk> {
  const { set, pods, otherName } = data;
  const suggestsHold = canHold(forecast, set);
  for (const difference of differencesOf(data)) yield riskOf(difference, set, suggestsHold);
  if (otherName) yield { code: 'new-name', namespace: set.namespace, set: set.name, ...otherName };
  const claims = pods.flatMap((pod) => pod.claims).filter(({ released }) => released.length > 0);
  if (claims.length === 0) return;
  yield {
    code: 'earlier-volume',
    claims: [...new Set(claims.map(({ name }) => name))],
    volumes: [...new Set(claims.flatMap(({ released }) => released))],
    changesClass: forecast.steps.some(({ extra }) => extra === 'deleteClaims'),
  };
}

export function differencesOf({ pods }: SetData): readonly Difference[] {
  return [...new Set(pods.map(({ differences }) => differences))].flat();
}

/** Returns what the volumes of each new StatefulSet hold. */
export function newSetData(forecast: Forecast): readonly NewSetData[] {
  return findMetData(forecast)
    .filter(({ set, isNew }) => isNew && set.kind === 'StatefulSet')
    .filter((data) => !warnsOfDataLeftBehind(data))
    .map(({ set, pods }) => {
      const claims = new Map(pods.flatMap((pod) => pod.claims).map(({ name, holds }) => [name, holds]));
      return { set: set.name, claims: [...claims].map(([name, holds]) => ({ name, holds })) };
    })
    .filter(({ claims }) => claims.length > 0);
}

/** The risk of a new password then speaks of existing volumes, which "new and empty" would contradict. */
function warnsOfDataLeftBehind(data: SetData): boolean {
  const hasData = data.pods.some(({ claims }) => claims.some(({ holds }) => holds === 'data'));
  return !hasData && differencesOf(data).some(({ type }) => type === 'generatedPassword');
}

/** Returns the earlier claims of the pods that a change adds to existing StatefulSets. */
export function reusedClaims({ model, rollouts }: Forecast): readonly ObjectRef[] {
  // A re-created set has a new UID.
  const oldSets = new Map([...model.state.items.values()].filter(isSet).map((set) => [nameKey(set), set]));
  return rollouts.flatMap(({ set, pods }) => {
    const old = oldSets.get(nameKey(set));
    const added = pods.filter((pod) => old && !model.original(pod) && offsetIn(old, pod) < 0);
    return added.flatMap((pod) => earlierClaims(model, set, pod)).map(refOf);
  });
}

/** Returns whether the change starts a rollout that a hold would have kept to one pod. */
function canHold({ rollouts }: Forecast, { uid, kind, raw }: SetItem): boolean {
  const { type, rollingUpdate } = raw.spec?.updateStrategy ?? {};
  const isStart = rollouts.some(({ set, update, initial }) => set.uid === uid && update !== initial);
  return isStart && kind === 'StatefulSet' && type === 'RollingUpdate' && !rollingUpdate?.partition;
}

export function riskOf(difference: Difference, set: SetItem, suggestsHold: boolean): Risk {
  const { namespace } = set;
  if (difference.type === 'generatedPassword')
    return { code: 'password-regenerated', namespace, name: difference.secret };
  const { title, data: { upgradeTool } = {} } = difference.facts;
  const subject = { namespace, set: set.name, title };
  switch (difference.type) {
    case 'image':
      return {
        code: 'database-version',
        ...subject,
        ...difference.images,
        change: difference.change,
        upgradeTool,
        suggestsHold,
      };
    case 'unknownWriter':
      return { code: 'unchecked-version', ...subject };
    case 'password': {
      const { source = set, isChanged, creator } = difference;
      return { code: 'first-password', title, kind: source.kind, name: source.name, isChanged, creator };
    }
    case 'setting': {
      const { name: setting, isReadOnce, isChanged, isTurnedOn } = difference;
      return { code: 'data-setting', ...subject, setting, isReadOnce, isChanged, isTurnedOn };
    }
  }
}
