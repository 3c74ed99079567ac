import * as l10n from '@vscode/l10n';
import { formatDuration } from '../../base/duration.ts';
import {
  type Cause,
  failedAnalysis,
  found,
  lookUpCause,
  withFact,
  withHint,
} from '../../state/causes/cause.ts';
import { loggedRuns } from '../../state/causes/logTail.ts';
import { findResponsibleObject, type ResponsibleObject } from '../../state/causes/responsibleObject.ts';
import { isProbeWrong } from '../../state/causes/stages/containers.ts';
import { causeTypes } from '../../state/causes/table.ts';
import { readySince } from '../../state/members/podState.ts';
import type { LogTail } from '../../state/objects/podEvidence.ts';
import { circumstances } from './circumstances.ts';
import { interruptedOperation, otherCauses, type PodCause, rowCause, setNote } from './rowCause.ts';
import type { SetRow } from './rows.ts';
import type { RowSources } from './rowSources.ts';
import { getOrdinalMembers, setRow } from './setRows.ts';

/** The end of a log, with a caption. */
export interface QuotedLog {
  readonly label: string;
  readonly lines: readonly string[];
  /** The one of `lines` that names the failure. */
  readonly decisive?: string | undefined;
}

/** A cause with the evidence that is too long for a row. Pages and the command line show it. */
export interface Explanation extends PodCause {
  /** Sentences about the pod's history and its peers that bear on the cause. */
  readonly circumstances: readonly string[];
  /** Such as `On 4 nodes`. Set if the pod is one of several that have the cause. */
  readonly where?: string | undefined;
  readonly logs: readonly QuotedLog[];
  readonly responsibleObject?: ResponsibleObject | undefined;
  /** A set with a problem that the logs name. */
  readonly related?: { readonly row: SetRow; readonly text: string } | undefined;
}

/** Returns the causes of a set, the most important first. A healthy set has at most a note. */
export function explainSet(row: SetRow, sources: RowSources): readonly Explanation[] {
  try {
    const cause = rowCause(row) ?? progressNote(row, sources) ?? setNote(row);
    if (!cause) return [];
    const { podUid, where } = row.unready ?? {};
    const main = interruptedOperation(row)
      ? { cause }
      : { cause: withOrderHint(cause, row, sources), podUid };
    return [
      { ...explainCause(main, row, sources), where },
      ...otherCauses(row).map((podCause) => explainCause(podCause, row, sources)),
    ];
  } catch (error) {
    return [{ cause: lookUpCause(failedAnalysis(error)), podUid: undefined, circumstances: [], logs: [] }];
  }
}

/** Explains the cause of one of a set's pods. */
export function explainCause(podCause: PodCause, row: SetRow, sources: RowSources): Explanation {
  const { podUid } = podCause;
  const cause = withConfigMaps(podCause, sources);
  return {
    podUid,
    cause,
    circumstances: [
      ...circumstances(cause, sources.view.pod(podUid ?? ''), row, sources),
      ...(cause.facts ?? []),
    ],
    logs: quotedLogs(podUid, sources),
    responsibleObject: findResponsibleObject(cause, row.set),
    related: relatedSet(podUid, sources),
  };
}

function withConfigMaps({ cause, podUid = '' }: PodCause, { view }: RowSources): Cause {
  const names = view.podEvidenceOf(podUid)?.checks?.[cause.object?.name ?? '']?.configMaps ?? [];
  if (cause.fix !== 'configuration' || names.length === 0) return cause;
  return withFact(cause, l10n.t('The container reads ConfigMap {0}.', names.join(', ')));
}

/** Adds a hint that the pod may need the peers that OrderedReady holds back. Its log may not show that. */
function withOrderHint(cause: Cause, row: SetRow, sources: RowSources): Cause {
  const set = sources.view.set(row.set.uid);
  const { code, values } = cause.inner ?? cause;
  // The name of a pod that is held back would have been reported as a deadlock.
  if (code === 'host-unknown' || causeTypes[cause.code].isNormal) return cause;
  const isProbe =
    ['probe-failed', 'probe-suspected', 'container-not-ready', 'not-listening'].includes(code) &&
    !isProbeWrong(values);
  const isWaiting = currentLogs(row.unready?.podUid, sources).some(({ waits }) => waits.length > 0);
  const { isSymptom, needsPeers } = causeTypes[code];
  if (set?.kind !== 'StatefulSet' || !(isProbe || needsPeers || (isSymptom && isWaiting))) return cause;
  if (!getOrdinalMembers(set, sources).ordinals.some(({ state }) => state === 'waiting')) return cause;
  return withHint(
    cause,
    parallelHint(row, sources),
    l10n.t("Later pods wait for this one, because podManagementPolicy isn't Parallel."),
  );
}

function parallelHint({ unready }: SetRow, { view }: RowSources): string {
  return view.podEvidenceOf(unready?.podUid ?? '')?.publishesNotReady
    ? l10n.t('If this pod needs the later ones, which wait for it, set podManagementPolicy to Parallel.')
    : l10n.t(
        'If this pod needs the later ones, which wait for it, set podManagementPolicy to Parallel, and make sure that the headless Service has publishNotReadyAddresses: true.',
      );
}

/** Says what a set is waiting for, unless that is only the usual start of a pod. */
function progressNote({ set, unready }: SetRow, sources: RowSources): Cause | undefined {
  if (!unready) return undefined;
  const { member, reason, podUid } = unready;
  if (
    reason?.type === 'found' &&
    [
      'node-leaving',
      'first-start',
      'still-starting',
      'not-listening-yet',
      'stopping',
      'object-created',
    ].includes(reason.cause)
  )
    return lookUpCause(reason);
  if (reason?.type === 'settling') {
    const seconds = sources.view.set(set.uid)?.minReadySeconds ?? 0;
    const evidence = l10n.t(
      '{0}: minReadySeconds is {1}, which ends in about {2}.',
      member,
      seconds,
      formatDuration(Math.max(1000, reason.until - sources.now)),
    );
    return lookUpCause(found('settling', {}, evidence));
  }
  const [log] = currentLogs(podUid, sources);
  return (
    log &&
    lookUpCause(
      found('starting', { name: log.container }, `${member}: ${l10n.t('Running, but not ready yet')}`),
    )
  );
}

/** Omits the logs of containers that have recovered since they were read. */
function currentLogs(podUid: string | undefined, { view, now }: RowSources): readonly LogTail[] {
  const pod = view.pod(podUid ?? '');
  if (!pod) return [];
  const runs = loggedRuns(pod, now);
  const logs = view.podEvidenceOf(pod.meta.uid)?.logs ?? [];
  return logs.filter((log) => runs.some(({ container }) => container === log.container));
}

/** Returns the last log lines of started containers that aren't ready, and the failed reads. */
export function quotedLogs(podUid: string | undefined, sources: RowSources): readonly QuotedLog[] {
  const pod = sources.view.pod(podUid ?? '');
  const podEvidence =
    pod && readySince(pod) === undefined ? sources.view.podEvidenceOf(pod.meta.uid) : undefined;
  const logs = currentLogs(podUid, sources).map(({ container, hasEnded, lines, decisive }) => ({
    decisive,
    label: hasEnded
      ? l10n.t('Last log lines of {0} before it exited', container)
      : l10n.t('Last log lines of {0}', container),
    lines: lines.length > 0 ? lines : [l10n.t('(The log is empty.)')],
  }));
  const lines = Object.entries(podEvidence?.failedReads ?? {}).map(([what, error]) => `${what}: ${error}`);
  const label = l10n.t("Couldn't read");
  return [...logs, ...lines.map((line) => ({ label, lines: [line] }))];
}

function relatedSet(podUid: string | undefined, sources: RowSources): Explanation['related'] {
  const mentioned = sources.view.podEvidenceOf(podUid ?? '')?.mentionedSet;
  const set = mentioned && sources.view.set(mentioned.uid);
  const row = set && setRow(set, sources);
  const cause = row && rowCause(row);
  if (!mentioned || !row || !cause) return undefined;
  const { kind, namespace, name } = row.set;
  return {
    row,
    text: l10n.t(
      'The log names {0}, and {1} {2} has a problem: {3}',
      mentioned.host,
      kind,
      `${namespace}/${name}`,
      cause.summary,
    ),
  };
}
