import * as l10n from '@vscode/l10n';
import { assertNever } from '../../base/errors.ts';
import type { MemberState } from '../members/memberState.ts';
import { NO_CAUSE } from './causeType.ts';
import { errorLine } from './messages.ts';
import type { ContainerReason, Reason } from './reason.ts';
import { causeTypes } from './table.ts';

const STATE_TEXTS: Readonly<Record<MemberState, () => string>> = {
  ready: () => l10n.t('Ready'),
  notReady: () => l10n.t('Not ready'),
  starting: () => l10n.t('Starting'),
  pending: () => l10n.t('Pending'),
  failing: () => l10n.t('Failing'),
  terminating: () => l10n.t('Terminating'),
  missing: () => l10n.t('Missing'),
  waiting: () => l10n.t('Waiting'),
  misscheduled: () => l10n.t('Misscheduled'),
  excluded: () => l10n.t('Excluded'),
  loading: () => l10n.t('Loading'),
  unknown: () => l10n.t('Unknown'),
};

export function stateText(state: MemberState): string {
  return STATE_TEXTS[state]();
}

/** Returns the complete explanation, for tooltips. {@link causeText} returns a shorter one. */
export function reasonText(reason: Reason): string {
  switch (reason.type) {
    case 'waitsForOrdinal':
      if (reason.isSettling) return l10n.t('Waiting for {0} (not available yet)', reason.pod);
      return l10n.t('Waiting for {0} ({1})', reason.pod, stateText(reason.state).toLowerCase());
    case 'nodeName':
      return l10n.t('nodeName {0} excludes this node', reason.want);
    case 'nodeSelector':
      return reason.have === undefined
        ? l10n.t("nodeSelector {0}={1} doesn't match", reason.key, reason.want)
        : l10n.t("nodeSelector {0}={1} doesn't match {0}={2}", reason.key, reason.want, reason.have);
    case 'nodeAffinity':
      if (reason.expression === '') return l10n.t('Empty nodeAffinity matches no node');
      return reason.invalid
        ? l10n.t('Invalid nodeAffinity: {0}', reason.expression)
        : l10n.t("nodeAffinity doesn't match: {0}", reason.expression);
    case 'taint':
      return l10n.t('Taint {0} not tolerated', taintText(reason));
    case 'event':
      return `${reason.reason}: ${reason.message}`;
    case 'unschedulable':
      return reason.message;
    case 'found':
      return reason.evidence || causeTypes[reason.cause].summary(reason.values, NO_CAUSE);
    case 'claim':
      if (reason.message) return l10n.t('Claim {0} is {1}: {2}', reason.name, reason.phase, reason.message);
      return l10n.t(
        'Claim {0} is {1}',
        reason.name,
        reason.deleting ? l10n.t('being deleted') : reason.phase,
      );
    case 'container':
      return containerDetails(reason);
    case 'failed':
      return reason.message ? `${reason.reason}: ${reason.message}` : reason.reason;
    case 'setDeleting':
      return l10n.t('Workload is being deleted');
    case 'notObserved':
      return l10n.t('Waiting for the controller to process the latest change');
    case 'nodeNotReady':
      return causeTypes['node-not-ready'].summary({ node: reason.node }, NO_CAUSE);
    case 'network':
      return networkDetails(reason);
    case 'nodeGone':
      return causeTypes['node-gone'].summary({}, NO_CAUSE);
    case 'startingUp':
      return l10n.t('Running, but not ready yet');
    case 'settling':
      return l10n.t('Ready, but not available yet because of minReadySeconds');
    default:
      return assertNever(reason);
  }
}

function networkDetails({ node, plugin }: Extract<Reason, { type: 'network' }>): string {
  if (!plugin) return l10n.t('Network plugin is not ready on {0}', node);
  const [name, cause] = [`${plugin.namespace}/${plugin.name}`, reasonText(plugin.cause)];
  return plugin.kind === 'Pod'
    ? l10n.t('Network plugin pod {0} is failing on {1}: {2}', name, node, cause)
    : l10n.t('Network plugin {0} has no pod on {1}: {2}', name, node, cause);
}

/** For example `main: OOMKilled, exit code 137, memory limit 64Mi · CrashLoopBackOff: back-off 5m0s`. */
function containerDetails(reason: ContainerReason): string {
  const { name, message, ended, memoryLimit } = reason;
  // The kubelet's message ends with the container, the pod and its UID, which explain nothing.
  const status = [reason.reason, message?.replace(/ restarting failed container=.*/, '')]
    .filter(Boolean)
    .join(': ');
  if (!ended) return `${name}: ${status}`;
  const code = l10n.t('exit code {0}', ended.exitCode);
  const limit = memoryLimit ? l10n.t('memory limit {0}', memoryLimit) : '';
  const exit = [ended.reason === 'Error' ? '' : ended.reason, code, limit].filter(Boolean).join(', ');
  const output = ended.message?.trim() ?? '';
  const lastWords = output.includes('\n') ? (errorLine(output) ?? output.split('\n').at(-1)) : output;
  const lastRun = [name, exit, lastWords || reason.logError].filter(Boolean).join(': ');
  return reason.reason === ended.reason ? lastRun : `${lastRun} · ${status}`;
}

/** Uses the format of `kubectl taint`: `key=value:effect` or `key:effect`. */
export function taintText(taint: { key: string; value: string; effect: string }): string {
  return taint.value ? `${taint.key}=${taint.value}:${taint.effect}` : `${taint.key}:${taint.effect}`;
}
