import { memo } from '../../base/memo.ts';
import type { Pod } from '../objects/objects.ts';

/** Returns what a pod shares with its successors: its name, or its node in a DaemonSet. */
export function memberKey({ meta, targetNode = '' }: Pod): string {
  return meta.owner?.kind === 'DaemonSet' ? targetNode : meta.name;
}

/**
 * Remembers the pods that a kubelet has rejected, such as for a sysctl. Their controller deletes them at
 * once. A new window needs no history, because it sees the next rejection.
 */
export class RejectedPods {
  readonly #bySet = new Map<string, Map<string, Pod>>();

  see(pod: Pod): void {
    const setUid = pod.meta.owner?.uid ?? '';
    // See `rejectPod` in pkg/kubelet/kubelet.go.
    if (pod.phase === 'Failed' && pod.message?.startsWith('Pod was rejected'))
      memo(this.#bySet, setUid, () => new Map<string, Pod>()).set(memberKey(pod), pod);
    else if (this.#bySet.has(setUid) && pod.containers.some(({ state }) => state !== 'absent'))
      this.#bySet.get(setUid)?.delete(memberKey(pod));
  }

  /** Returns the last rejected pod of a member, unless a kubelet has admitted another one since. */
  of(setUid: string, member: string): Pod | undefined {
    return this.#bySet.get(setUid)?.get(member);
  }

  forget(setUid: string): void {
    this.#bySet.delete(setUid);
  }
}
