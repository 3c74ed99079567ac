import * as l10n from '@vscode/l10n';
import { anyOf } from '../../base/patterns.ts';
import type { ContainerFacts, Pod, Warning } from '../objects/objects.ts';
import type { PodEvidence } from '../objects/podEvidence.ts';
import { aboutContainer, found, lookUpCause } from './cause.ts';
import { LIMITS } from './limits.ts';
import type { Reason } from './reason.ts';
import { latestReason, minutesText, sinceText } from './sources.ts';

/** The steps before the first container runs, in order, with their events for failure and success. */
const STEPS: readonly { readonly failures: readonly string[]; readonly successes: readonly string[] }[] = [
  { failures: ['FailedAttachVolume'], successes: ['SuccessfulAttachVolume'] },
  { failures: ['FailedMount', 'FailedMapVolume', 'VolumePermissionChangeInProgress'], successes: [] },
  {
    failures: ['FailedCreatePodSandBox', 'NetworkNotReady'],
    successes: ['Pulling', 'Pulled', 'Created', 'Started'],
  },
];

/** Warnings that don't keep a pod from starting, or that belong to another stage. */
const HARMLESS = anyOf(
  /^(?:FailedScheduling|DNSConfigForming|MissingClusterDNS|FailedToRetrieveImagePullSecret)$/,
  /^(?:ProbeWarning|PolicyViolation|Unhealthy|BackOff)$/,
  /^(?:NodeNotReady|TaintManagerEviction|FailedPreStopHook|FailedKillPod)$/,
);

/** The kubelet repeats this for every failure of a volume, without a cause. */
const isTimeout = ({ message }: Warning): boolean =>
  message.startsWith('Unable to attach or mount volumes') &&
  /timed out waiting|deadline exceeded/.test(message);

/** A kubelet often needs a second attempt to read the Secrets and ConfigMaps of a new pod. */
const isHiccup = ({ message, count }: Warning): boolean =>
  count <= 2 && /failed to sync \w+ cache/.test(message);

export function hasRun({ state, lastExitCode }: ContainerFacts): boolean {
  return state === 'running' || state === 'terminated' || lastExitCode !== undefined;
}

/** Returns the step on which a scheduled pod is stuck. Only the evidence of that step counts. */
export function startReasons(
  pod: Pod,
  warnings: readonly Warning[],
  podEvidence: PodEvidence | undefined,
  now: number,
): readonly Reason[] {
  const init = pod.containers.find(({ init, sidecar, state }) => init && !sidecar && state === 'running');
  if (init) return slowInit(init, podEvidence, now);
  if (pod.phase !== 'Pending') return [];
  const hook = podEvidence && slowHook(pod, warnings, podEvidence, now);
  if (hook) return [hook];
  const lasting = warnings.filter((warning) => !isHiccup(warning));
  const failure = pod.containers.some(hasRun) ? [] : failedStep(lasting, podEvidence);
  const [first] = failure;
  if (!first) return changingSandbox(podEvidence, now) ?? slowCreation(pod, podEvidence, now);
  const since = Math.min(pod.startedAt ?? pod.meta.created, ...warnings.map(({ last }) => last));
  const { code, evidence } = lookUpCause(first);
  return code === 'volume-attached-elsewhere' && now < since + LIMITS.detach
    ? [found('detaching', {}, evidence)]
    : failure;
}

function failedStep(warnings: readonly Warning[], podEvidence: PodEvidence | undefined): readonly Reason[] {
  const events = [...warnings.filter((warning) => !isTimeout(warning)), ...(podEvidence?.progress ?? [])];
  const lastOf = (reasons: readonly string[]): number =>
    Math.max(-Infinity, ...events.filter(({ reason }) => reasons.includes(reason)).map(({ last }) => last));
  for (const [index, { failures, successes }] of STEPS.entries()) {
    // A step has succeeded if a later one was tried since.
    const later = STEPS.slice(index + 1).flatMap((step) => [...step.failures, ...step.successes]);
    const passed = lastOf([...successes, ...later.filter((reason) => reason !== 'NetworkNotReady')]);
    const [reason] = latestReason(events, (event) => failures.includes(event.reason) && event.last > passed);
    if (reason) return [withAttachment(reason, podEvidence)];
  }
  const started = lastOf(STEPS.at(-1)?.successes ?? []);
  const known = STEPS.flatMap(({ failures }) => failures);
  const isUnknown = ({ reason }: Warning): boolean => !known.includes(reason) && !HARMLESS.test(reason);
  return latestReason(warnings, (event) => event.last > started && (isTimeout(event) || isUnknown(event)));
}

function withAttachment(reason: Reason, podEvidence: PodEvidence | undefined): Reason {
  const node = podEvidence?.volumes?.find(({ attachedTo }) => attachedTo)?.attachedTo;
  const { code, evidence } = lookUpCause(reason);
  return node && code === 'volume-attached-elsewhere'
    ? found(code, { node }, evidence, { kind: 'Node', name: node })
    : reason;
}

/** Without evidence, the usual time is unknown, and the limit is much longer. */
function slowInit(
  { name, startedAt }: ContainerFacts,
  podEvidence: PodEvidence | undefined,
  now: number,
): readonly Reason[] {
  const usual = podEvidence?.usualInit;
  const limit = usual ? Math.max(LIMITS.init, 2 * (usual[name] ?? 0)) : 6 * LIMITS.init;
  if (startedAt === undefined || now < startedAt + limit) return [];
  const evidence = `${l10n.t("Init container {0} hasn't finished.", name)} ${sinceText(startedAt)}`;
  const log = podEvidence?.logs?.find(({ container, hasEnded }) => container === name && !hasEnded);
  const cause = log?.progress ? 'init-busy' : 'init-slow';
  return [found(cause, { name, time: minutesText(startedAt, now) }, evidence, aboutContainer(name))];
}

/** A pod's status isn't updated during a postStart hook, so only an event shows the container's start. */
function slowHook(
  pod: Pod,
  warnings: readonly Warning[],
  { checks, progress = [] }: PodEvidence,
  now: number,
): Reason | undefined {
  const hooked = pod.containers
    .filter((container) => !hasRun(container) && checks?.[container.name]?.hasPostStart)
    .map(({ name }) => name);
  const [first] = hooked;
  if (first === undefined) return undefined;
  const latest = lastStep(progress);
  if (!latest) {
    // Events expire after an hour. A step that fails would keep reporting warnings.
    const begun = pod.startedAt ?? pod.meta.created;
    if (warnings.length > 0 || now < begun + LIMITS.pull) return undefined;
    const evidence = l10n.t('Container {0} has a postStart hook. No events show which step is stuck.', first);
    return found('hook-suspected', {}, `${evidence} ${sinceText(begun)}`, aboutContainer(first));
  }
  const { container: name = first, reason, last } = latest;
  if (reason !== 'Started' || !hooked.includes(name) || now < last + LIMITS.hook) return undefined;
  const evidence = `${l10n.t("Container {0} has started, but its postStart hook hasn't finished.", name)} ${sinceText(last)}`;
  return found('hook-slow', { time: minutesText(last, now) }, evidence, aboutContainer(name));
}

/** Returns the kubelet's last event. Within a second, the name decides: it ends with the exact time. */
function lastStep(events: readonly Warning[]): Warning | undefined {
  return events.toSorted((a, b) => b.last - a.last || (a.meta.name < b.meta.name ? 1 : -1))[0];
}

/** The kubelet reports a new sandbox as a normal event, but repeating it is no progress. */
function changingSandbox(podEvidence: PodEvidence | undefined, now: number): readonly Reason[] | undefined {
  const events = podEvidence?.progress ?? [];
  const latest = lastStep(events);
  if (latest?.reason !== 'SandboxChanged' || latest.count < 3 || now < latest.first + LIMITS.creation)
    return undefined;
  return latestReason(events, (event) => event === latest);
}

function slowCreation(pod: Pod, podEvidence: PodEvidence | undefined, now: number): readonly Reason[] {
  const events = podEvidence?.progress;
  const latest = lastStep(events ?? []);
  const isPulling = latest?.reason === 'Pulling';
  const begun = pod.startedAt ?? pod.meta.created;
  const lastProgress = latest?.reason === 'Scheduled' ? 0 : (latest?.last ?? 0);
  const since = isPulling ? latest.last : Math.max(begun, lastProgress);
  // Without events, a pull can't be ruled out. After an init container, the events may be older than the
  // status.
  const isSlowStep = isPulling || !events || pod.containers.some(hasRun);
  if (now < since + (isSlowStep ? LIMITS.pull : LIMITS.creation)) return [];
  const evidence = latest ? `${latest.reason}: ${latest.message}. ${sinceText(since)}` : sinceText(since);
  return [found(isPulling ? 'pull-slow' : 'creation-slow', { time: minutesText(since, now) }, evidence)];
}
