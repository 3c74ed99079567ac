import * as l10n from '@vscode/l10n';
import { anyOf } from '../../../base/patterns.ts';
import { defineCause, from, type Stage } from '../causeType.ts';

export const sandbox = {
  'no-ip-address': {
    messages: from(
      'sandbox',
      anyOf(
        /failed to assign an IP|no IP addresses? available/,
        /IPAM\b[^:]{0,40}: [^:]{0,40}no (?:more )?(?:free|available)/, // IPAM error: no free addresses
        /range is full|no more free|[Nn]o available (?:IP|address)/,
        /unable to allocate IP|Failed to allocate (?:address|pool)|no IPs available/,
      ),
    ),
    summary: () => l10n.t('No IP address for the pod'),
    remedy: () => l10n.t("Add addresses to the subnet or the node's range, or run fewer pods on the node."),
    ofNodes: (count) => l10n.t('No IP addresses on {0} nodes', count),
  },
  'runtime-missing': defineCause<{ name: string }>({
    messages: from(
      'sandbox',
      /no runtime for "(?<name>[^"]+)" is configured/,
      /RuntimeHandler "(?<name>[^"]+)" not supported/,
    ),
    summary: ({ name }) => l10n.t('Runtime "{0}" is not on the node', name),
    remedy: () => l10n.t('Install the runtime on the node, or use another RuntimeClass.'),
    scope: 'cluster',
  }),
  'sandbox-image': defineCause<{ image: string }>({
    messages: from('sandbox', /sandbox image "(?<image>[^"]+)"/, /failed pulling image "(?<image>[^"]+)"/),
    summary: ({ image }) => l10n.t("Can't pull sandbox image {0}", image),
    remedy: () => l10n.t("Check the node's access to the registry, and the runtime's sandbox image."),
    scope: 'cluster',
  }),
  'network-failed': defineCause<{ why: string }>({
    summary: ({ why }) => l10n.t('CNI failed: {0}', why),
    remedy: () => l10n.t('Check that the network plugin has a ready pod on this node, and restart that pod.'),
  }),
  'network-not-ready': {
    messages: from('sandbox', /NetworkPluginNotReady|cni plugin not initialized|cni config uninitialized/),
    summary: () => l10n.t('Network plugin is not ready'),
    remedy: () => l10n.t('Check that a network plugin is installed, and that its pod runs on this node.'),
    ofNodes: (count) => l10n.t('No pod network on {0} nodes', count),
  },
  'network-plugin-failing': defineCause<{ name: string }>({
    summary: ({ name }, inner) => l10n.t('CNI pod {0}: {1}', name, inner.summary),
    remedy: ({ name }) => l10n.t('Repair pod {0} first.', name),
  }),
  'network-plugin-missing': defineCause<{ name: string; namespace: string }>({
    summary: ({ name }, inner) => l10n.t('CNI {0} missing: {1}', name, inner.summary),
    remedy: ({ name, namespace }, { inner }) =>
      l10n.t('Fix DaemonSet {0}/{1} first: {2}', namespace, name, inner.remedy),
  }),
  'sandbox-failed': defineCause<{ why: string }>({
    summary: ({ why }) => l10n.t('Sandbox failed: {0}', why),
    remedy: () => l10n.t("Check the logs of the node's kubelet and container runtime."),
  }),
  'sandbox-changed': {
    summary: () => l10n.t('Pod sandbox changed'),
    remedy: () =>
      l10n.t(
        "Check the node's container runtime: its log and that of the kubelet may show why the sandbox was replaced.",
      ),
    isOutsideTemplate: true,
  },
  'creation-slow': defineCause<{ time: string }>({
    summary: ({ time }) => l10n.t('Containers not created for {0}', time),
    remedy: () => l10n.t("Check the logs of the node's kubelet and container runtime."),
    isVague: true,
  }),
} satisfies Stage;
