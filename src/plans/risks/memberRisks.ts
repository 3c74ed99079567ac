import { readNote } from '../../state/objects/stopNote.ts';
import { detectMembership, type Membership } from '../../systems/members.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import type { AnySet } from '../model/item.ts';
import type { Future } from '../simulation/future.ts';
import type { Rollout } from '../simulation/rollout.ts';
import { earlierClaims } from './metData/claimContents.ts';

/** Finds the StatefulSets whose system doesn't follow a new number of replicas. */
export function* memberRisks({ model, rollouts }: Future): Iterable<Risk> {
  for (const rollout of rollouts) {
    const { set } = rollout;
    const before: AnySet | undefined = model.original(set)?.raw;
    if (!before || set.kind !== 'StatefulSet' || set.isTerminating) continue;
    const [from, to] = [before.spec?.replicas ?? 1, set.raw.spec?.replicas ?? 1];
    const membership = to > 0 && to !== from && detectMembership(set.raw);
    if (!membership) continue;
    // These servers were already separate before the stop.
    if (membership.type === 'separate' && from === 0 && to <= countBeforeStop(before, rollout)) continue;
    yield* scalingRisks(set.name, membership, from, to);
  }
}

/** Without a note, the claims show which of the pods have run. */
function countBeforeStop(stopped: AnySet, { model, set, pods }: Rollout): number {
  return (
    readNote(stopped)?.replicas ?? pods.filter((pod) => earlierClaims(model, set, pod).length > 0).length
  );
}

function* scalingRisks(set: string, membership: Membership, from: number, replicas: number): Iterable<Risk> {
  const { server } = membership;
  if (membership.type === 'separate') {
    const { isCertain } = membership;
    // A set that already has several pods probably has a script that joins them.
    if (replicas >= Math.max(from, 2) && (from <= 1 || isCertain))
      yield { code: 'separate-servers', set, title: server.facts.title, replicas, isCertain };
  } else if (membership.type === 'listed') {
    const { variable, count } = membership;
    if (replicas !== count) yield { code: 'members', set, replicas, list: { variable, count } };
  } else {
    const { add, move, remove } = membership.commands;
    if (replicas < from) yield { code: 'members', set, replicas, move, remove };
    else if (membership.joinsManually && from > 0) yield { code: 'members', set, replicas, add };
  }
}
