import { maskCredentials } from '../../base/mask.ts';
import { podPath } from '../../kube/api/paths.ts';
import { isLogReadError } from '../causes/containerReasons.ts';
import { LIMITS } from '../causes/limits.ts';
import { logTail } from '../causes/logTail.ts';
import { isNodeUnreachable } from '../members/podState.ts';
import type { Pod } from '../objects/objects.ts';
import type { ContainerRun, LogTail } from '../objects/podEvidence.ts';
import { type Reads, TIMEOUT_MS } from './reads.ts';

// Reads the last lines of the runs that are evidence.

/** Enough for MongoDB's two stack traces and the lines before them. */
const LOG_QUERY = { tailLines: 120, limitBytes: 192 * 1024 };

type LogOptions = Readonly<{ container: string; previous?: boolean; sinceSeconds?: number }>;

export async function readLogs(
  reads: Reads,
  pod: Pod,
  runs: readonly ContainerRun[],
): Promise<readonly LogTail[]> {
  if (isNodeUnreachable(reads.session.store.node(pod.nodeName ?? ''))) return [];
  const logs = await Promise.all(runs.map((run) => readLogTail(reads, pod, run)));
  return logs.filter((log) => log !== undefined);
}

async function readLogTail(reads: Reads, pod: Pod, wanted: ContainerRun): Promise<LogTail | undefined> {
  const { container, run, hasEnded } = wanted;
  const known = reads.session.store
    .podEvidenceOf(pod.meta.uid)
    ?.logs?.find((log) => log.container === container && log.hasEnded === hasEnded && log.run >= run - 1);
  if (hasEnded && known?.run === run && !reads.rereadsLogs) return known;
  // A container that waits for its restart still has the log of its last run.
  const previous = pod.containers.some(({ name, restarts }) => name === container && run < restarts);
  const text = await readLog(reads, pod, { container, previous });
  if (text === undefined) return known;
  // If the container has restarted in the meantime, this may be the start of the next run.
  const isOvertaken = reads.session.store
    .pod(pod.meta.uid)
    ?.containers.some(({ name, restarts }) => name === container && restarts > run);
  if (isOvertaken && !previous) return known;
  const tail = logTail(wanted, text, pod.credentials);
  if (hasEnded || !tail.progress) return tail;
  const recent = await readLog(reads, pod, { container, sinceSeconds: LIMITS.progress / 1000 });
  return recent === undefined
    ? tail
    : { ...tail, progress: logTail(wanted, recent, pod.credentials).progress };
}

async function readLog(reads: Reads, pod: Pod, options: LogOptions): Promise<string | undefined> {
  const [path, query] = [podPath(pod.meta, 'log'), { ...options, ...LOG_QUERY }];
  const text = await reads.attempt('log', () =>
    reads.session.client.text({ path, query, timeout: TIMEOUT_MS }),
  );
  if (!text || !isLogReadError(text)) return text;
  // The kubelet removes a run as soon as the next one has ended.
  const isRemoved = options.previous && text.startsWith('unable to retrieve');
  const next = isRemoved && (await readLog(reads, pod, { container: options.container }));
  return next || reads.fail('log', maskCredentials(text.trim(), pod.credentials));
}
