import * as l10n from '@vscode/l10n';
import { anyOf } from '../../../base/patterns.ts';
import { BASELINE_CAPABILITIES } from '../../../domain/capabilities.ts';
import { defineCause, editCommand, from, type Stage } from '../causeType.ts';

const KINDS: Readonly<Record<string, string>> = {
  serviceaccount: 'ServiceAccount',
  secret: 'Secret',
  configmap: 'ConfigMap',
};

/** Reads the server's list of violations of the level `restricted` (k8s.io/pod-security-admission/policy). */
function violatesBaseline(violations: string): boolean {
  const list = /must not include ([^;)]*)/.exec(violations)?.[1]?.split(' in securityContext')[0];
  const added = list?.match(/\w+/g) ?? [];
  const others = anyOf(
    /host namespaces|hostPath|hostPort|hostProcess/,
    /privileged \(|forbidden (?:sysctls|AppArmor)|procMount|seLinuxOptions|Unconfined/,
  );
  return others.test(violations) || added.some((name) => !BASELINE_CAPABILITIES.has(name));
}

/** Converts the amounts in a quota's message: `count/pods=1,limits.cpu=2` → `pods, limits.cpu`. */
export function resourceNames(amounts: string): string {
  return amounts
    .replace(/=[^,]*/g, '')
    .replace(/(?<![^,/])[^,/]*\//g, '')
    .replaceAll(',', ', ');
}

const KYVERNO_PREAMBLE =
  /^\s*(?:resource|policy) \S+ (?:was blocked due to the following policies|for resource violations?:)\s*/;

export const creation = {
  'quota-exceeded': defineCause<{ amounts: string; quota?: string }>({
    messages: from('admission', /exceeded quota: (?<quota>[\w.-]+), requested: (?<amounts>\S+), used: /),
    summary: ({ amounts }) => l10n.t('Quota exceeded: {0}', resourceNames(amounts)),
    remedy: () => l10n.t("Raise the namespace's ResourceQuota, free up some of it, or request less."),
    responsibleObject: ({ quota }) => editCommand('ResourceQuota', quota),
  }),
  'quota-incomplete': defineCause<{ field: string; quota: string }>({
    messages: from('admission', /failed quota: (?<quota>[^:]+): must specify (?<field>[^ ;]+)/),
    summary: ({ field }) => l10n.t('Quota requires {0} to be set', field),
    remedy: () => l10n.t('Set it for all containers, including init containers.'),
    responsibleObject: ({ quota }) => editCommand('ResourceQuota', quota),
  }),
  'priority-class-limited': {
    messages: from('admission', /insufficient quota to match these scopes: \[\{PriorityClass /),
    summary: () => l10n.t('Priority class not allowed in namespace'),
    remedy: () =>
      l10n.t(
        'Remove priorityClassName, use another class, or add a ResourceQuota for this class to the namespace.',
      ),
  },
  'quota-scope': defineCause<{ scope: string }>({
    messages: from('admission', /insufficient quota to match these scopes: \[\{(?<scope>\w+)/),
    summary: ({ scope }) => l10n.t('No quota for this {0}', scope),
    remedy: () => l10n.t('Add a ResourceQuota with this scope to the namespace.'),
  }),
  'limit-range': defineCause<{ limit: string }>({
    messages: from(
      'admission',
      /(?<limit>(?:maximum|minimum) \S+ usage per \w+ is [^ ,]*[^ ,.])/,
      /\b(?<limit>\w+ max limit to request ratio)/,
    ),
    summary: ({ limit }) => l10n.t('LimitRange: {0}', limit.replace(/ usage per \w+/, '')),
    remedy: () => l10n.t("Change the resources in the template, or the namespace's LimitRange."),
    responsibleObject: () => ({ kind: 'LimitRange', verb: 'edit limitrange', isNamespaced: true }),
  }),
  'object-missing': defineCause<{ kind: string; name: string }>({
    messages: from(
      ['admission', 'volume', 'start', 'sandbox'],
      /no (?<kind>PriorityClass) with name (?<name>\S+) was found/,
      /\b(?<kind>serviceaccount|RuntimeClass|secret|configmap)s? "(?<name>[^"]+)" not found/,
    ),
    summary: ({ kind, name }) => l10n.t('{0} "{1}" not found', KINDS[kind] ?? kind, name),
    remedy({ kind, name }, { generatedSecret }) {
      if (kind.toLowerCase() !== 'secret')
        return l10n.t('Create it, or correct the name in the pod template.');
      return name === generatedSecret
        ? l10n.t(
            'If the volumes have data, restore the Secret with its old values. Otherwise, generate it with Apply Manifest, or with "kubectl create secret" as at the top of the manifest.',
          )
        : l10n.t('Create it, with its old values if it had any, or correct the name in the pod template.');
    },
    scope: 'namespace',
    responsibleObject: ({ kind: resource, name }) => {
      const kind = KINDS[resource];
      if (!kind) return undefined;
      // Only a ServiceAccount can be created without its content. A list shows whether a name is mistyped.
      return kind === 'ServiceAccount'
        ? { kind, name, verb: 'create serviceaccount', args: [name], isNamespaced: true }
        : { kind, name, verb: `get ${resource}s`, isNamespaced: true };
    },
  }),
  'object-created': defineCause<{ kind: string; name: string }>({
    summary: ({ kind, name }) => l10n.t('{0} "{1}" exists now', KINDS[kind] ?? kind, name),
    remedy: () => l10n.t('Wait. The kubelet tries again within about 2 minutes.'),
    isNormal: true,
  }),
  'pod-security': defineCause<{ level: string; why: string }>({
    messages: from('admission', /violates PodSecurity "(?<level>[\w-]+)(?::[^" ]*)?": (?<why>.+)/s),
    // The evidence has the details in parentheses.
    summary: ({ level, why }) => l10n.t('PodSecurity {0}: {1}', level, why.replace(/ \([^()]*\)/g, '')),
    remedy: () =>
      l10n.t(
        "Change the pod's security settings, or the namespace's pod-security.kubernetes.io/enforce label.",
      ),
    responsibleObject: ({ level, why }, name) => {
      const label = `pod-security.kubernetes.io/enforce=${level === 'baseline' || violatesBaseline(why) ? 'privileged' : 'baseline'}`;
      return { kind: 'Namespace', name, verb: 'label --overwrite namespace', args: [name, label] };
    },
  }),
  'security-constraints': defineCause<{ what: string }>({
    messages: from(
      'admission',
      /unable to validate against any (?<what>security context constraint|pod security policy)/,
    ),
    summary: ({ what }) => l10n.t('No {0} fits', what),
    remedy: () =>
      l10n.t("Change the pod's security settings, or grant its ServiceAccount a policy that allows them."),
  }),
  'webhook-failed': defineCause<{ name: string }>({
    messages: from('admission', /failed calling webhook "(?<name>[^"]+)"/),
    summary: ({ name }) => l10n.t('Webhook failed: {0}', name),
    remedy: () =>
      l10n.t("Repair the webhook's server. If it was uninstalled, delete its webhook configuration."),
    scope: 'cluster',
    responsibleObject: ({ name }) => ({
      kind: 'Webhook',
      name,
      verb: 'get "validatingwebhookconfigurations,mutatingwebhookconfigurations"',
    }),
  }),
  'policy-denied': defineCause<{ why: string; name?: string }>({
    messages: from(
      'admission',
      /admission webhook "[^"]+" denied the request:\s(?<why>.+)/s,
      /ValidatingAdmissionPolicy '(?<name>[^']+)' with binding '[^']+' denied request: (?<why>.+)/s,
    ),
    summary: ({ why }) => l10n.t('Denied by policy: {0}', why.replace(KYVERNO_PREAMBLE, '')),
    remedy: () => l10n.t('Change the pod template to follow the policy, or ask for an exception.'),
    responsibleObject: ({ name }) => ({
      kind: 'ValidatingAdmissionPolicy',
      name,
      verb: 'describe validatingadmissionpolicy',
      args: [name],
    }),
  }),
  'name-too-long': {
    messages: from(
      'admission',
      /(?:metadata\.labels|spec\.hostname): Invalid value: "[^"]*": must be no more than 63/,
    ),
    summary: () => l10n.t('Name too long: at most 52 characters'),
    remedy: () =>
      l10n.t(
        'Create the StatefulSet with a shorter name. The new name gets new claims, so bind any volumes with data to those first.',
      ),
  },
  'request-above-limit': defineCause<{ resource: string }>({
    messages: from(
      'admission',
      /requests: Invalid value: "[^"]*": must be less than or equal to (?<resource>\S+) limit/,
    ),
    summary: ({ resource }) => l10n.t('Request is above the {0} limit', resource),
    remedy: () =>
      l10n.t("Set a higher limit. Without one, the default of the namespace's LimitRange applies."),
  }),
  'pod-rejected': defineCause<{ why: string }>({
    messages: from('admission', /" is (?:forbidden|invalid): \[?(?<why>.+)/s),
    summary: ({ why }) => why.replace(/^spec\.(?:\w+(?:\[\d+\])?\.)*(?=\w)/, ''),
    remedy: () => l10n.t('Correct the pod template.'),
  }),
  'name-taken': defineCause<{ pod: string }>({
    summary: ({ pod }) => l10n.t("{0} exists, but isn't owned by the StatefulSet", pod),
    remedy: () =>
      l10n.t(
        'Restore the labels that the selector requires. Only if nothing else needs that pod, delete it instead.',
      ),
  }),
  'predecessor-terminating': defineCause<{ pod: string }>({
    summary: ({ pod }) => l10n.t('Still terminating: the previous {0}', pod),
    remedy: () => l10n.t("Wait until it is gone. If it doesn't end, check its node and its finalizers."),
    isMild: true,
    isOutsideTemplate: true,
  }),
  'not-created': {
    summary: () => l10n.t("The controller hasn't created the pod"),
    remedy: () => l10n.t("Check the workload's events, and whether kube-controller-manager is running."),
  },
} satisfies Stage;
