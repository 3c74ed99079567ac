import * as l10n from '@vscode/l10n';
import { sentence } from '../../../base/text.ts';
import { defineCause, from, noRemedy, type Stage, wait } from '../causeType.ts';
import { cutToNextStep } from '../nextStep.ts';

export const lifecycle = {
  'evicted-by-node': defineCause<{ resource: string }>({
    messages: from(
      'pod',
      /The node was low on resource: (?<resource>[\w-]+)/,
      /node had condition: \[(?<resource>\w+)/,
    ),
    summary: ({ resource }) =>
      resource.endsWith('Pressure')
        ? l10n.t('Evicted: node has {0}', resource)
        : l10n.t('Evicted: node low on {0}', resource),
    remedy: () => l10n.t("Set requests that match the pod's usage, or free up the node."),
  }),
  'evicted-by-limit': defineCause<{ resource: string }>({
    messages: from(
      'pod',
      /Usage of (?<resource>EmptyDir) volume/,
      /(?<resource>ephemeral local storage) usage exceeds/,
      /exceeded its local (?<resource>ephemeral storage) limit/,
    ),
    summary: ({ resource }) =>
      resource === 'EmptyDir'
        ? l10n.t('Evicted: emptyDir is over its limit')
        : l10n.t('Evicted: ephemeral storage limit'),
    remedy: () => l10n.t('Raise the limit, or write the files to a persistent volume.'),
  }),
  'eviction-loop': defineCause<{ count: string; resource: string }>({
    summary: ({ count, resource }) => l10n.t('Evicted {0} times: {1}', count, resource),
    remedy: () => l10n.t("Raise the pod's limit for this resource, or free up the node."),
  }),
  'sysctl-forbidden': defineCause<{ name: string }>({
    // forbidden sysctl: "net.core.somaxconn" not allowlisted
    messages: from('pod', /forbidden sysctl: "(?<name>[^"]+)" not (?:allow|white)listed/),
    summary: ({ name }) => l10n.t('Sysctl not allowed: {0}', name),
    remedy: () =>
      l10n.t("Remove it from the pod's securityContext, or add it to the kubelet's allowedUnsafeSysctls."),
  }),
  'pod-failed': defineCause<{ message: string }>({
    summary: ({ message }) => message,
    remedy: () => l10n.t("Check the pod's events. Its controller re-creates it."),
  }),
  finalizer: defineCause<{ name: string }>({
    summary: ({ name }) => l10n.t('Blocked by finalizer {0}', name),
    remedy: () =>
      l10n.t(
        'Repair the controller that owns the finalizer. If it is gone, remove the finalizer from the pod.',
      ),
  }),
  stopping: defineCause<{ time: string }>({
    summary: ({ time }) => l10n.t('Terminating for {0}', time),
    remedy: () => l10n.t('Wait. The kubelet kills the containers when the grace period ends.'),
    isNormal: true,
  }),
  'prestop-slow': defineCause<{ time: string }>({
    summary: ({ time }) => l10n.t('preStop hook may still run: terminating for {0}', time),
    remedy: () =>
      l10n.t(
        'Use Show YAML to see what the hook waits for, such as other members, and provide that. Otherwise, it ends with the grace period.',
      ),
    isMild: true,
  }),
  'termination-slow': defineCause<{ time: string }>({
    summary: ({ time }) => l10n.t('Terminating for {0}', time),
    remedy: () =>
      l10n.t(
        "Check the node's kubelet and the unmounting of volumes. Force the deletion only if the containers have stopped.",
      ),
  }),
  'kill-failed': defineCause<{ why: string }>({
    summary: ({ why }) => l10n.t("Can't stop the pod: {0}", why),
    remedy: () => l10n.t("Check the node's container runtime and network plugin."),
  }),
  'repair-undone': {
    summary: () => l10n.t('Data at risk: image restored during repair'),
    remedy: () =>
      l10n.t('The server can run again. Stop your repair tools, then run Repair Pod again or Finish Repair.'),
    command: 'repairPod',
  },
  'repair-stopping': defineCause<{ time: string }>({
    summary: ({ time }) => l10n.t('Stopping for repair since {0}', time),
    remedy: () => l10n.t('Wait until the containers have stopped. Finish Repair starts the pod again.'),
    command: 'finishRepair',
    isMild: true,
  }),
  repair: defineCause<{ time?: string }>({
    summary: ({ time }) =>
      time ? l10n.t('Stopped for repair since {0}', time) : l10n.t('Stopped for repair'),
    remedy: () =>
      l10n.t(
        'When the data is repaired, use Finish Repair. For another terminal, run Repair Pod on the pod.',
      ),
    command: 'finishRepair',
    isMild: true,
  }),
  'rollout-blocked': defineCause<{ pod: string }>({
    summary: ({ pod }) => l10n.t('Rollout blocked by outdated pod {0}', pod),
    remedy: () =>
      l10n.t(
        "If the new template corrects this pod's problem, use Unblock Rollout. The controller doesn't replace an outdated pod that isn't ready.",
      ),
    command: 'unblockRollout',
  }),
  'rollout-failed': defineCause<{ pod: string }>({
    summary: ({ pod }) => l10n.t('Rollout blocked by {0}', pod),
    remedy: () => l10n.t('This pod has the new template. Correct the template.'),
  }),
  'update-on-delete': defineCause<{ updated: string; all: string }>({
    summary: ({ updated, all }) => l10n.t('{0}/{1} updated (OnDelete)', updated, all),
    remedy: () => l10n.t('Pods get the new template only when they are deleted. Use Restart.'),
    isNormal: true,
  }),
  waiting: defineCause<{ message: string }>({
    summary: ({ message }) => message,
    remedy: wait,
    isNormal: true,
  }),
  'read-failed': defineCause<{ what: string; error: string }>({
    summary: ({ what }, { summary }) =>
      what === 'log'
        ? l10n.t("{0}; the log couldn't be read", summary)
        : l10n.t("{0}; {1} couldn't be read", summary, what),
    remedy: ({ error }) =>
      l10n.t('The cause is unknown until this read works: {0}', cutToNextStep(sentence(error))),
  }),
  unknown: defineCause<{ message: string }>({
    summary: ({ message }) => message,
    remedy: noRemedy,
  }),
} satisfies Stage;
