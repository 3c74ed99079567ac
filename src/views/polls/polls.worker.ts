import { Investigations } from './investigations.worker.ts';
import { PodUsage } from './podUsage.worker.ts';
import type { PollContext, RowPoll } from './rowPoll.worker.ts';
import { UnusedClaims } from './unusedClaims.worker.ts';
import { VolumeUsage } from './volumeUsage.worker.ts';

export type Polls = ReturnType<typeof createPolls>;

/** Creates everything that is polled for the rows of a session. "What is polled" in docs/architecture.md has the intervals. */
export function createPolls(context: PollContext) {
  return {
    volumes: new VolumeUsage(context),
    usage: new PodUsage(context),
    unusedClaims: new UnusedClaims(context),
    investigations: new Investigations(context),
  } satisfies Record<string, RowPoll>;
}
