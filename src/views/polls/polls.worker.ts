import { Investigations } from './investigations.worker.ts';
import { PodUsage } from './podUsage.worker.ts';
import type { PollContext, RowPoll } from './rowPoll.worker.ts';
import { UnusedClaims } from './unusedClaims.worker.ts';
import { VolumeUsage } from './volumeUsage.worker.ts';

export type Polls = ReturnType<typeof createPolls>;

/** Creates the polls for a session's rows. See "What is polled" in docs/architecture.md. */
export function createPolls(context: PollContext) {
  return {
    volumes: new VolumeUsage(context),
    usage: new PodUsage(context),
    unusedClaims: new UnusedClaims(context),
    investigations: new Investigations(context),
  } satisfies Record<string, RowPoll>;
}
