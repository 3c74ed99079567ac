import { explainPod } from '../../state/causes/podReasons.ts';
import { memberAt, podsAt } from '../../state/members/member.ts';
import type { OrdinalMember } from '../../state/members/ordinalMembers.ts';
import { type PodHistory, podKey } from '../../state/members/podHistory.ts';
import type { StatefulSet } from '../../state/objects/objects.ts';
import type { RowSources } from '../../views/rows/rowSources.ts';
import { expectStateChange, getOrdinalMembers, podSources } from '../../views/rows/setRows.ts';
import type { Timeline } from './page.ts';

/** Returns the timelines of a StatefulSet's ordinals, and records their current phases. */
export function timelines(
  set: StatefulSet,
  sources: RowSources,
  history: PodHistory,
  isWanted: (name: string) => boolean = () => true,
): readonly Timeline[] {
  const { view, now } = sources;
  const { namespace } = set.meta;
  return getOrdinalMembers(set, sources)
    .ordinals.filter(({ name }) => isWanted(name))
    .map((found) => {
      const member = found.pod ? found : { ...found, ...orphan(set, found, sources) };
      const { pod, state, name } = member;
      const key = podKey(namespace, name);
      const node = view.node(pod?.nodeName ?? '');
      if (pod) return { name, phases: history.changed(key, { pod, state, node }, now) };
      // Don't record this phase. The pod's timestamps will show the real one.
      if (state === 'loading') return { name, phases: [{ state, since: now }] };
      return { name, phases: history.vacant(key, state, now) };
    });
}

/** Returns the pod that a deleted set of the same name has left behind. The new set will adopt it. */
function orphan(set: StatefulSet, { ordinal }: OrdinalMember, sources: RowSources): Partial<OrdinalMember> {
  const { view, now } = sources;
  const [pod] = podsAt(view, set.meta.namespace, memberAt(set.kind, set.meta.name, ordinal));
  if (!pod) return {};
  const facts = explainPod(pod, set, podSources(sources), now);
  expectStateChange(facts, sources);
  return { pod, ...facts };
}
