import { memo } from '../../../base/memo.ts';
import { findGeneratedSecret } from '../../../state/needs/references.ts';
import { systemFacts } from '../../../systems/images.ts';
import { isSet, nameKey, type SetItem } from '../../model/item.ts';
import type { Rollout } from '../../simulation/rollout.ts';
import type { Forecast } from '../prediction.ts';
import { type ClaimContents, findContents } from './claimContents.ts';
import { type Difference, findDifferences } from './differences.ts';
import { findHandovers } from './handovers.ts';
import { findOtherName, type OtherName } from './otherName.ts';

// The one answer to "which data does a pod meet?". Risks and dialogs only choose the words.

export interface PodData {
  readonly pod: string;
  readonly claims: readonly ClaimContents[];
  /**
   * Why the data in the claims, or in another persistent volume, may not be the pod's own. Empty if we know
   * that it is, or don't know the program. Pods with the same history share this list.
   */
  readonly differences: readonly Difference[];
}

export interface SetData {
  readonly set: SetItem;
  /** False for a set that is only re-created. */
  readonly isNew: boolean;
  readonly pods: readonly PodData[];
  /** Set if a new set starts empty, although it seems to replace one with data. */
  readonly otherName: OtherName | undefined;
}

const results = new WeakMap<Forecast, readonly SetData[]>();

/** Returns the data that each pod meets at its next start, for the sets that a change can affect. */
export function findMetData(forecast: Forecast): readonly SetData[] {
  return memo(results, forecast, () => {
    const { model, steps } = forecast;
    // A re-created set has a new UID.
    const oldSets = new Map([...model.state.items.values()].filter(isSet).map((set) => [nameKey(set), set]));
    const rollouts = new Map(forecast.rollouts.map((rollout) => [rollout.set.uid, rollout]));
    // A Secret or ConfigMap changes the next start of a set that no step touches.
    const writesSettings = steps.some(({ type }) => ['apply', 'editSet', 'generateSecret'].includes(type));
    return model.sets
      .filter((set) => !set.isTerminating && (rollouts.has(set.uid) || (writesSettings && hasSettings(set))))
      .map((set) => dataOfSet(forecast, set, oldSets.get(nameKey(set)), rollouts.get(set.uid)));
  });
}

function hasSettings({ raw }: SetItem): boolean {
  const containers = raw.spec?.template?.spec?.containers ?? [];
  return findGeneratedSecret(raw) !== undefined || containers.some(({ image = '' }) => systemFacts(image));
}

function dataOfSet(
  forecast: Forecast,
  set: SetItem,
  old: SetItem | undefined,
  rollout: Rollout | undefined,
): SetData {
  const members = findHandovers(forecast.model, set, old, rollout).map((handover) => ({
    handover,
    claims: handover.claims.map((claim) => findContents(forecast, set, old !== undefined, claim)),
  }));
  const contents = members.flatMap(({ claims }) => claims);
  const startsEmpty =
    !old && contents.length > 0 && contents.every(({ holds }) => holds !== 'data' && holds !== 'prepared');
  const otherName = startsEmpty ? findOtherName(forecast, set) : undefined;
  const histories = new Map<string, readonly Difference[]>();
  const pods = members.map(({ handover, claims }) => {
    const hasData = claims.some(({ holds }) => holds === 'data');
    const mayGetData = otherName !== undefined || claims.some(({ released }) => released.length > 0);
    const differences = memo(histories, `${handover.key} ${hasData} ${mayGetData}`, () =>
      findDifferences({ forecast, set, old, handover, hasData, mayGetData }),
    );
    return { pod: handover.pod, claims, differences };
  });
  return { set, isNew: !old, pods, otherName };
}
