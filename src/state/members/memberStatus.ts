import type { PodSources } from '../causes/podReasons.ts';
import type { Pod } from '../objects/objects.ts';
import type { StateFacts } from './podState.ts';

export interface MemberStatus extends StateFacts {
  readonly pod?: Pod;
}

export interface MemberSources extends PodSources {
  /** The pods that the set owns. Like its controller, rows count a pod only after the set has adopted it. */
  readonly pods: readonly Pod[];
  /** The reason why `pods` is incomplete, if it is. In that case, no pod is reported as missing. */
  readonly unlisted?: 'loading' | 'unknown' | undefined;
}
