import * as l10n from '@vscode/l10n';
import type { Api } from '../../kube/api/api.ts';
import { getObject } from '../../kube/api/typedClients.ts';
import { type AnySet, createItem, type PodItem, types } from '../../plans/model/item.ts';
import type { ObjectRef } from '../../plans/model/refs.ts';
import { isAvailable } from '../../plans/model/sets.ts';
import { inParallel } from '../../plans/preflight/snapshot.worker.ts';
import { listPodsOf, pathOf } from '../../plans/steps/helpers/requests.worker.ts';
import { lookUpCause } from '../../state/causes/cause.ts';
import { stateText } from '../../state/causes/reasonText.ts';
import { podState } from '../../state/members/podState.ts';
import { trimPod } from '../../state/objects/trim.ts';
import type { UnreadyPod } from '../protocol.ts';

/** The API server accepts two billion replicas. */
const MAX_MISSING = 100;

/** Returns the members that aren't ready, and what their own status says about that. */
export async function readUnready(
  client: Api,
  sets: readonly ObjectRef[],
  signal: AbortSignal,
): Promise<readonly UnreadyPod[]> {
  const unready: (readonly UnreadyPod[])[] = [];
  await inParallel([...sets.entries()], async ([at, ref]) => {
    const set = await getObject<AnySet>(client, pathOf({ ...ref, ...types.StatefulSet }), signal);
    if (!set) return;
    const pods = await listPodsOf(client, set, signal, (raw) => createItem(types.Pod, raw) as PodItem);
    const byName = new Map(pods.map((pod) => [pod.name, pod]));
    const { replicas = 1, ordinals: { start = 0 } = {} } = set.spec ?? {};
    const names = Array.from(
      { length: Math.min(replicas, pods.length + MAX_MISSING) },
      (_, offset) => `${ref.name}-${start + offset}`,
    );
    unready[at] = names
      .filter((name) => !isAvailable(byName.get(name)))
      .map((name) => ({
        ...types.Pod,
        namespace: ref.namespace,
        name,
        why: whyText(byName.get(name), client.clock.date()),
      }));
  });
  return unready.flat();
}

function whyText(pod: PodItem | undefined, now: number): string {
  if (!pod) return l10n.t('Not created yet');
  const [failure] = pod.failures;
  if (failure) return lookUpCause(failure).summary;
  return stateText(pod.isTerminating ? 'terminating' : podState(trimPod(pod.unsettled), now, 0).state);
}
