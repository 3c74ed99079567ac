import * as l10n from '@vscode/l10n';
import { toErrorData } from '../../base/errors.ts';
import { maskCredentials } from '../../base/mask.ts';
import type { Mistake } from '../../manifests/lint/mistakes.ts';
import { STOPPED_REASON } from '../objects/repair.ts';
import {
  bringBack,
  type FixType,
  type MessageSource,
  NO_CAUSE,
  type RemedyCommand,
  type Situation,
  type Values,
} from './causeType.ts';
import { adviceIn, errorFirst, errorLine, innermost, pathIn, statedReason } from './messages.ts';
import { fitsNextStep } from './nextStep.ts';
import type { CauseObject, ContainerReason, PluginProblem, Reason } from './reason.ts';
import { reasonText } from './reasonText.ts';
import { schedulerMatch } from './schedulerMessage.ts';
import { signalOf } from './signals.ts';
import { csiValues } from './stages/volumes.ts';
import { type CauseCode, causeTypes, type Match, matchMessage, type ValuesOf } from './table.ts';

/** Why a pod isn't ready or a workload needs attention, and what to do. */
export interface Cause {
  readonly code: CauseCode;
  readonly values: Values;
  /** One line, whose first 40 characters name the cause. */
  readonly summary: string;
  /** What the cluster reported, in full. */
  readonly evidence: string;
  /** Sentences that bear on the remedy, and are shown before it. */
  readonly facts?: readonly string[];
  /** At most two sentences. Add to it with `withHint`. */
  readonly remedy: string;
  /** Set if `remedy` only says that none is known. */
  readonly hasNoRemedy?: true | undefined;
  /** The command that is the next step. */
  readonly command?: RemedyCommand | undefined;
  /** The object that the cause is about, if that isn't the pod. */
  readonly object?: CauseObject;
  readonly fix?: FixType;
  /** The linter's finding that explains the evidence. */
  readonly mistake?: Mistake;
  /** Set if the cause is the end of a run, which has left a log. */
  readonly hasExited?: true;
  /** The cause that this one holds, such as that of the last restart in a loop. */
  readonly inner?: Cause;
}

const MAX_ROW_TEXT = 200;

/** Looks up a reason in the table of causes. An unknown message is shown unchanged, never guessed at. */
export function lookUpCause(reason: Reason): Cause {
  const match = matchReason(reason);
  const { cause, values } = match;
  const { situation = {} } = reason;
  const innerReason = innerOf(reason);
  const inner = innerReason && lookUpCause({ ...innerReason, situation });
  const text = summarize(match, inner);
  const object = objectOf(reason);
  const advice = advise(match, situation, inner, reason.type === 'found' && !causeTypes[cause].isNormal);
  return {
    code: cause,
    values,
    summary: 'init' in reason ? l10n.t('{0} (init container {1})', text, reason.name) : text,
    evidence: reasonText(reason) || text,
    ...advice,
    ...(object && { object }),
    ...((cause === 'restart-loop' || 'ended' in reason) && { hasExited: true }),
    ...(inner && { inner }),
    ...(reason.mistake && lintAdvice(reason.mistake, text, advice)),
  };
}

/** Keeps the advice that the program gives in its error. */
function summarize({ cause, values }: Match, inner: Cause | undefined): string {
  const summary = causeTypes[cause].summary(values, inner ?? NO_CAUSE);
  const advice = adviceIn(values['line'] ?? '');
  const text = advice && !summary.includes(advice) ? `${summary}. ${advice}` : summary;
  return text.replace(/\s+/g, ' ').trim();
}

type Advice = Pick<Cause, 'remedy' | 'hasNoRemedy' | 'command' | 'fix'>;

/** @param isWrapper true for a restart loop or a failed read, which offer their inner cause's commands */
function advise(
  { cause, values }: Match,
  situation: Situation,
  inner: Cause | undefined,
  isWrapper: boolean,
): Advice {
  const type = causeTypes[cause];
  if (type.needsPeers && situation.downPeer) return { remedy: bringBack(situation.downPeer) };
  if (situation.virtualNodeLabel) return { remedy: avoidVirtualNode(situation.virtualNodeLabel) };
  const remedy = type.remedy(values, { ...situation, inner: inner ?? NO_CAUSE });
  const { command, fix } = (isWrapper && inner) || type;
  if (remedy === undefined || (inner?.hasNoRemedy && cause === 'restart-loop'))
    return { remedy: noRemedyText(), hasNoRemedy: true, ...(command && { command }) };
  // Without an error, nothing points to a field.
  const isSilent = cause === 'crash' && !values['line'];
  return { remedy, ...(command && { command }), ...(fix && !isSilent && { fix }) };
}

function avoidVirtualNode(label: string): string {
  return l10n.t('Keep the DaemonSet off this virtual node, with a node affinity that excludes {0}.', label);
}

function noRemedyText(): string {
  return l10n.t('Kube Sets has no known remedy: search for the error, or ask for help with this evidence.');
}

function lintAdvice(mistake: Mistake, summary: string, { remedy, hasNoRemedy }: Advice): Partial<Cause> {
  let ownStep = hasNoRemedy ? '' : remedy;
  // The linter may not know that the pod needs the names of Services, but this error proves it.
  if (mistake.code === 'host-network-dns')
    ownStep = `${l10n.t('Set {0} to {1}', 'dnsPolicy', 'ClusterFirstWithHostNet')}.`;
  // A program's error that names the same variables has already described the mistake.
  const variables = mistake.message.match(/\b[A-Z]+_[A-Z_]+\b/g) ?? [];
  const isStated = variables.length > 0 && variables.every((name) => summary.includes(name));
  const problem = mistake.quickFix && isStated ? '' : mistake.message;
  const step = mistake.quickFix ? `${mistake.quickFix}.` : ownStep;
  const text = `${problem} ${step}`.trim();
  const advice = { mistake, fix: 'lint', command: undefined, hasNoRemedy: undefined } as const;
  if (!step || fitsNextStep(text)) return { ...advice, remedy: text };
  return { ...advice, remedy: step, facts: [problem] };
}

function innerOf(reason: Reason): Reason | undefined {
  if (reason.type === 'network') return reason.plugin?.cause;
  return reason.type === 'found' ? reason.inner : undefined;
}

/** Returns a short text for tree rows. {@link reasonText} returns the complete text. */
export function causeText(reason: Reason): string {
  return lookUpCause(reason).summary.slice(0, MAX_ROW_TEXT);
}

/** Returns a reason that was derived from objects. */
export function found<C extends CauseCode>(
  cause: C,
  values: ValuesOf<C> & Values,
  evidence = '',
  object?: CauseObject,
): Extract<Reason, { type: 'found' }> {
  return { type: 'found', cause, values, evidence, ...(object && { object }) };
}

/** Returns the reason to show for an object whose analysis has thrown, so that the others still appear. */
export function failedAnalysis(error: unknown): Reason {
  const message = l10n.t("Kube Sets couldn't analyze this object");
  return found('unknown', { message }, maskCredentials(toErrorData(error).message));
}

export const aboutContainer = (name: string): CauseObject => ({ kind: 'Container', name });

/** Returns the object that a reason is about, if that isn't the pod. */
export function objectOf(reason: Reason): CauseObject | undefined {
  if (reason.type === 'found') return reason.object;
  if (reason.type === 'claim') return { kind: 'PersistentVolumeClaim', name: reason.name };
  if (reason.type === 'container') return aboutContainer(reason.name);
  if (reason.type === 'event' && reason.container) return aboutContainer(reason.container);
  return 'node' in reason && reason.node !== undefined ? { kind: 'Node', name: reason.node } : undefined;
}

/** Looks through a restart loop. */
export function matchInnerReason(reason: Reason): Match {
  return matchReason((reason.type === 'found' && reason.inner) || reason);
}

export function matchReason(reason: Reason): Match {
  switch (reason.type) {
    case 'found':
      return reason;
    case 'unschedulable':
      return schedulerMatch(reason.message, reason.mayBePinned);
    case 'event':
      return eventMatch(reason);
    case 'container':
      return containerMatch(reason);
    case 'claim':
      return claimMatch(reason);
    case 'failed':
      return (
        matchMessage('pod', reason.message ?? '') ??
        found('pod-failed', { message: reasonText(reason).replace(/Pod was rejected: |Pod /, '') })
      );
    case 'network':
      return reason.plugin ? pluginMatch(reason.plugin) : found('network-not-ready', {});
    case 'nodeNotReady':
      return found('node-not-ready', { node: reason.node ?? '' });
    case 'nodeGone':
      return found('node-gone', {});
    default:
      return found(
        ['nodeName', 'nodeSelector', 'nodeAffinity', 'taint'].includes(reason.type) ? 'excluded' : 'waiting',
        { message: reasonText(reason) },
      );
  }
}

function pluginMatch({ kind, name, namespace }: PluginProblem): Match {
  return found(kind === 'Pod' ? 'network-plugin-failing' : 'network-plugin-missing', { name, namespace });
}

/** The source of each kind of event, and the cause if its message matches nothing. */
const EVENTS: Readonly<Record<string, readonly [MessageSource, CauseCode]>> = {
  FailedCreate: ['admission', 'pod-rejected'],
  FailedAttachVolume: ['volume', 'attach-failed'],
  FailedMount: ['volume', 'mount-failed'],
  FailedMapVolume: ['volume', 'mount-failed'],
  VolumePermissionChangeInProgress: ['volume', 'mount-failed'],
  FailedCreatePodSandBox: ['sandbox', 'sandbox-failed'],
  NetworkNotReady: ['sandbox', 'network-failed'],
  FailedKillPod: ['sandbox', 'kill-failed'],
  ProvisioningFailed: ['claim', 'provisioning-failed'],
  Unhealthy: ['probe', 'unknown'],
  Evicted: ['pod', 'pod-failed'],
  SysctlForbidden: ['pod', 'pod-failed'],
};

function eventMatch({ reason, message }: Extract<Reason, { type: 'event' }>): Match {
  if (reason === 'FailedScheduling') return schedulerMatch(message);
  if (reason === 'FailedPostStartHook') return found('hook-failed', {});
  if (reason === 'SandboxChanged') return found('sandbox-changed', {});
  if (reason === 'ReadinessGatesNotReady')
    return found('readiness-gate', { gate: /"([^"]+)"/.exec(message)?.[1] ?? '' });
  const [source, fallback] = (Object.hasOwn(EVENTS, reason) && EVENTS[reason]) || [];
  if (!source || !fallback) return found('unknown', { message });
  const isNetwork =
    fallback === 'sandbox-failed' && /network (?:for )?(?:pod )?sandbox|networkPlugin cni/.test(message);
  const why = innermost(message);
  const match =
    matchMessage(source, message) ?? found(isNetwork ? 'network-failed' : fallback, { why, message: why });
  // The values of a cause with a scope identify it across sets.
  if (source !== 'volume' || causeTypes[match.cause].scope) return match;
  return { ...match, values: { ...match.values, ...csiValues(message) } };
}

function claimMatch({ name, phase, deleting, message }: Extract<Reason, { type: 'claim' }>): Match {
  if (deleting) return found('claim-terminating', { name });
  if (phase === 'Lost') return found('volume-lost', { claim: name });
  if (message === undefined) return found('claim-unbound', { claim: name });
  return matchMessage('claim', message) ?? found('provisioning-failed', { why: innermost(message) });
}

function containerMatch(container: ContainerReason): Match {
  const { name, reason, message = '', ended } = container;
  if (reason === STOPPED_REASON) return found('repair', {});
  if (/image/i.test(reason)) return pullMatch(message);
  if (ended) return exitMatch(container, ended);
  if (reason === 'NotReady') return found('container-not-ready', { name });
  if (reason === 'PostStartHookError') return found('hook-failed', {});
  return (
    matchMessage('start', message) ??
    (message ? found('start-failed', { why: innermost(message) }) : found('unknown', { message: reason }))
  );
}

function pullMatch(message: string): Match {
  const image = /"([^"]+)"/.exec(message)?.[1] ?? '';
  // The name of an image can contain any word.
  const known = matchMessage('image', image ? message.replaceAll(image, '') : message);
  return found(known?.cause ?? 'pull-failed', { image });
}

function exitMatch(
  { memoryLimit, logError, failure }: ContainerReason,
  { reason, exitCode, message = '' }: NonNullable<ContainerReason['ended']>,
): Match {
  if (reason === 'OOMKilled') return found('out-of-memory', { limit: memoryLimit });
  if (reason === 'StartError' || reason === 'ContainerCannotRun')
    return matchMessage('start', message) ?? found('start-failed', { why: innermost(message) });
  const known = failure ?? matchMessage('endedLog', message);
  if (known) return known;
  return exitCode === 0
    ? found('exits-normally', {})
    : crashMatch(exitCode, errorLine(message) ?? statedReason(message) ?? logError);
}

export function errorMatch(line: string): ReturnType<typeof matchMessage> {
  const match = matchMessage('errorLine', line);
  return match && { ...match, values: { line, path: pathIn(line), ...match.values } };
}

function crashMatch(exitCode: number, error: string | undefined): Match {
  const code = String(exitCode);
  const signal = signalOf(exitCode);
  const known = error ? errorMatch(error) : undefined;
  // A program aborts itself after an error, which ends process 1 with SIGSEGV. Other signals have nothing to
  // do with its last lines.
  const hasAborted = signal === 'SIGABRT' || (signal === 'SIGSEGV' && known?.cause === 'data-damaged');
  if (signal && !(hasAborted && error)) return found('crash-signal', { signal, code });
  if (!error) return found('crash', { code });
  if (known) return known;
  return found('crash', { line: signal ? `${signal}: ${errorFirst(error)}` : errorFirst(error), code });
}

/** Adds `hint` to the next step if that has room, or else `fact` to the evidence. The remedy stays whole. */
export function withHint(cause: Cause, hint: string, fact?: string): Cause {
  const remedy = `${cause.remedy} ${hint}`;
  if (fitsNextStep(remedy)) return { ...cause, remedy };
  return fact === undefined ? cause : withFact(cause, fact);
}

export function withFact(cause: Cause, fact: string): Cause {
  return { ...cause, facts: [...(cause.facts ?? []), fact] };
}
