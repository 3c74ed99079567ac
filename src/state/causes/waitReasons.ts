// Causes of pods whose log shows what they wait for.
import * as l10n from '@vscode/l10n';
import { shortListText } from '../../base/listText.ts';
import {
  containerFailure,
  failedAt,
  hasCrashedOnce,
  hasPendingProbe,
  type StateFacts,
} from '../members/podState.ts';
import type { ContainerFacts, Pod } from '../objects/objects.ts';
import type { LogTail, PodEvidence } from '../objects/podEvidence.ts';
import {
  aboutContainer,
  errorMatch,
  found,
  lookUpCause,
  matchInnerReason,
  matchReason,
  objectOf,
} from './cause.ts';
import { LIMITS } from './limits.ts';
import { hostsIn } from './logTail.ts';
import { probeOutput } from './messages.ts';
import type { Reason } from './reason.ts';
import { reasonText } from './reasonText.ts';
import { minutesText } from './sources.ts';
import { isProbeWrong } from './stages/containers.ts';
import { causeTypes } from './table.ts';

/** The words of clustered systems for their other members. */
const PEERS =
  /\b(?:(?<!reset by )peers?|quorum|other (?:nodes|members|pods|replicas)|mnesia tables|not discovered)\b/i;

function findSymptom({ reasons: [first] }: StateFacts): Reason | undefined {
  const match = first && matchInnerReason(first);
  return match && causeTypes[match.cause].isSymptom && !isProbeWrong(match.values) ? first : undefined;
}

/** Puts first what the log says about a symptom: another set that is down, a known failure, or progress. */
export function withLogReason(
  pod: Pod,
  facts: StateFacts,
  podEvidence: PodEvidence | undefined,
  now: number,
): StateFacts {
  const recovery = podEvidence && recoveryReason(pod, facts, podEvidence);
  if (recovery) return { state: 'starting', reasons: [recovery] };
  const symptom = podEvidence && findSymptom(facts);
  if (!symptom) return facts;
  const { host = '', wait } = podEvidence.mentionedSet ?? {};
  if (wait)
    return {
      ...facts,
      reasons: [found('dependency-down', { host }, withLogLine(symptom, wait)), ...facts.reasons],
    };
  const logs = 'ended' in symptom ? [] : (podEvidence.logs ?? []).filter(({ hasEnded }) => !hasEnded);
  for (const { failure, progress, container: name } of logs) {
    if (failure) {
      const reason = found(
        failure.cause,
        failure.values,
        withLogLine(symptom, failure.line),
        aboutContainer(name),
      );
      return { ...facts, reasons: [reason, ...facts.reasons] };
    }
    if (progress && isFirstStart(pod))
      return { state: 'starting', reasons: [found('still-starting', { progress }, reasonText(symptom))] };
  }
  return withLogError(facts, symptom, logs) ?? quietStart(pod, symptom, now) ?? facts;
}

function withLogLine(symptom: Reason, line: string): string {
  return `${reasonText(symptom)} · ${l10n.t('Log: {0}', line)}`;
}

/** Puts the error that a program logs before the failure of its probe. */
function withLogError(facts: StateFacts, symptom: Reason, logs: readonly LogTail[]): StateFacts | undefined {
  const { code, values, evidence, object, mistake } = lookUpCause(symptom);
  const log = logs.find(({ container }) => container === (object?.name ?? container));
  if (!log || mistake || (code !== 'probe-failed' && code !== 'container-not-ready')) return undefined;
  const container = aboutContainer(log.container);
  const match = errorMatch(log.currentError ?? '');
  if (match) {
    const reason = found(match.cause, match.values, withLogLine(symptom, match.line), container);
    return { ...facts, reasons: [reason, ...facts.reasons] };
  }
  const { probe, status, output = '' } = values;
  const isSilent = !status && probeOutput(output) === '';
  const line = isSilent ? log.error : log.currentError;
  if (!line || !probe) return undefined;
  const reason = found('probe-failed', { ...values, probe, line }, evidence, container);
  return { ...facts, reasons: [reason, ...facts.reasons.slice(1)] };
}

/** The words of the kubelet and of common clients for a server that doesn't accept connections. */
const NOT_LISTENING = [
  /connection refused|ECONNREFUSED/i,
  /(?:can't|couldn't|could not|failed to) connect/i, // mysqladmin, curl
  / - (?:no response|rejecting connections)/, // pg_isready
];

/** A first run can take minutes to open its port without logging progress, for example to import a dump. */
function quietStart(pod: Pod, symptom: Reason, now: number): StateFacts | undefined {
  const { values, evidence, object } = lookUpCause(symptom);
  const isRefused = values['probe'] === 'Readiness' && NOT_LISTENING.some((words) => words.test(evidence));
  const since = firstStartTime(pod);
  if (!isRefused || since === undefined) return undefined;
  if (now < since + LIMITS.firstStart)
    return { state: 'starting', reasons: [found('not-listening-yet', {}, evidence, object)] };
  const time = minutesText(since, now);
  return {
    state: 'notReady',
    reasons: [found('not-listening', { time, probe: 'Readiness' }, evidence, object)],
  };
}

/** Finds progress in the log after a single crash. A probe that has killed a run will kill this one, too. */
function recoveryReason(
  pod: Pod,
  { state, reasons }: StateFacts,
  { logs = [] }: PodEvidence,
): Reason | undefined {
  const [first] = reasons;
  const [container, another] = pod.containers.filter((one) =>
    one.state === 'running' ? !one.ready : containerFailure(one).length > 0,
  );
  if (!first || !container || another || state === 'terminating' || !hasCrashedOnce(container))
    return undefined;
  if (wasReadyInThisRun(pod, container)) return undefined;
  const isExitOrReadiness =
    first.type === 'container' || (first.type === 'event' && first.message.startsWith('Readiness'));
  const progress = logs.find(
    (log) => log.container === container.name && log.run === container.restarts && !log.hasEnded,
  )?.progress;
  return isExitOrReadiness && progress ? found('still-starting', { progress }, reasonText(first)) : undefined;
}

/** Times are rounded to seconds. */
function wasReadyInThisRun(pod: Pod, { startedAt = Infinity }: ContainerFacts): boolean {
  return failedAt(pod) > startedAt + 1000;
}

/** Returns whether a pod runs, and has neither restarted nor been ready since its init containers ended. */
function isFirstStart(pod: Pod): boolean {
  const isFirstRun = (container: ContainerFacts) =>
    (container.init && !container.sidecar) ||
    (container.restarts === 0 && !wasReadyInThisRun(pod, container));
  return pod.phase === 'Running' && pod.containers.every(isFirstRun);
}

/** Returns when the first start began (ms since 1970), or undefined if the pod isn't in it. */
export function firstStartTime(pod: Pod): number | undefined {
  const starts = pod.containers.flatMap(({ startedAt }) => startedAt ?? []);
  return starts.length > 0 && isFirstStart(pod) ? Math.max(...starts) : undefined;
}

/**
 * Shows a symptom, and what the log says about it, as progress early in a first start: programs log errors
 * that they survive. `observed` has the reasons without the log.
 */
export function withFirstStart(pod: Pod, observed: StateFacts, facts: StateFacts, now: number): StateFacts {
  const [first] = facts.reasons;
  const isEarly = now < (firstStartTime(pod) ?? -Infinity) + LIMITS.firstStart;
  if (!isEarly || !first || !findSymptom(observed) || causeTypes[matchReason(first).cause].isNormal)
    return facts;
  // Without a probe, a running container has nothing to wait for.
  if (first.type === 'container' && !hasPendingProbe(pod)) return facts;
  return { state: 'starting', reasons: [asFirstStart(first)] };
}

function asFirstStart(inner: Reason): Reason {
  return { ...found('first-start', {}, reasonText(inner), objectOf(inner)), inner };
}

/** Returns the deadlock of a pod whose log waits for peers that OrderedReady holds back. */
export function deadlockReason(
  member: StateFacts & { readonly name: string },
  heldBack: readonly string[],
  podEvidence: PodEvidence | undefined,
): Reason | undefined {
  const isAboutPeer = (line: string): boolean => {
    const names = hostsIn(line).map((host) => host.split('.')[0] ?? '');
    // A line that names other servers is about their peers.
    const namesOthers = names.some((name) => name !== member.name);
    return namesOthers ? names.some((name) => heldBack.includes(name)) : PEERS.test(line);
  };
  const wait = podEvidence?.logs?.flatMap(({ waits }) => waits).findLast(isAboutPeer);
  const symptom = wait && heldBack.length > 0 && findSymptom(member);
  if (!symptom) return undefined;
  const order = l10n.t(
    'OrderedReady creates {0} only after {1} is ready.',
    shortListText(heldBack),
    member.name,
  );
  const evidence = `${order} ${withLogLine(symptom, wait)}`;
  const published = String(podEvidence?.publishesNotReady === true);
  const deadlock = found('ordered-deadlock', { pod: member.name, published }, evidence);
  return causeTypes[matchReason(symptom).cause].isNormal ? asFirstStart(deadlock) : deadlock;
}
