import { memberOf, podsAt } from '../../state/members/member.ts';
import type { Pod } from '../../state/objects/objects.ts';
import type { PodRef, SetRef } from '../../state/objects/refs.ts';
import type { Session } from '../../state/session/session.ts';
import type { LogPods } from './logs.ts';
import type { Lineage } from './memberLog.worker.ts';

/** Identifies the previous runs in the pods of a log, or in their successors. Undefined if unknown. */
export function lastExits(
  session: Pick<Session, 'store' | 'listed'>,
  of: LogPods,
  lineages: ReadonlyMap<string, Lineage>,
): string | undefined {
  const { store } = session;
  const podsOfSet = ({ kind, namespace, name }: SetRef): readonly Pod[] | undefined => {
    const set = store.setNamed(kind, namespace, name);
    return set && session.listed(['pods'], namespace) ? store.podsOf(set.meta.uid) : undefined;
  };
  const podsInPlaceOf = ({ namespace, uid }: PodRef): readonly Pod[] | undefined => {
    const pod = store.pod(uid);
    const member = pod ? memberOf(pod) : lineages.get(uid)?.member;
    return member && session.listed(['pods'], namespace) ? podsAt(store, namespace, member) : undefined;
  };
  const groups = 'set' in of ? [podsOfSet(of.set)] : of.pods.map(({ pod }) => podsInPlaceOf(pod));
  if (!groups.every((pods) => pods !== undefined)) return undefined;
  return groups
    .flat()
    .map(({ meta, containers }) => [meta.uid, ...containers.map(({ lastFinished }) => lastFinished)].join())
    .sort()
    .join(' ');
}
