import * as l10n from '@vscode/l10n';
import { defineCause, type Stage, wait } from '../causeType.ts';

const replaceVolume = (): string =>
  l10n.t(
    'Add a node there. If the volume is lost for good and other members have its data, use Replace Volume.',
  );

export const placement = {
  'volume-node-gone': defineCause<{ node: string }>({
    summary: ({ node }) => l10n.t("Volume's node is gone: {0}", node),
    remedy: replaceVolume,
    command: 'replaceVolume',
    ofNodes: (count) => l10n.t('{0} nodes with volumes are gone', count),
  }),
  'volume-zone-empty': defineCause<{ zone: string }>({
    summary: ({ zone }) => l10n.t("No node in the volume's zone {0}", zone),
    remedy: replaceVolume,
    command: 'replaceVolume',
    scope: 'cluster',
  }),
  'volume-label-missing': defineCause<{ node: string; csi?: string | undefined }>({
    summary: ({ node }) => l10n.t("Volume's label is missing on {0}", node),
    remedy: ({ csi }) =>
      csi
        ? l10n.t(
            "Check that the volume's CSI driver runs on this node. It adds the label that the volume requires.",
          )
        : l10n.t(
            "If this node has the volume's data, give it the label that the volume's nodeAffinity requires.",
          ),
  }),
  'volumes-apart': {
    summary: () => l10n.t('Volumes are in different zones or nodes'),
    remedy: () =>
      l10n.t(
        'Use a storage class with WaitForFirstConsumer. Then, if one of the volumes is empty or other members have its data, replace it.',
      ),
    command: 'replaceVolume',
  },
  'volume-excluded': defineCause<{ place: string }>({
    summary: ({ place }) => l10n.t("Selector excludes the volume's {0}", place),
    remedy: () =>
      l10n.t(
        "Change the nodeSelector or node affinity to include the volume's nodes. Only if other members have its data, use Replace Volume instead.",
      ),
    command: 'replaceVolume',
  }),
  'label-missing': defineCause<{ label: string }>({
    summary: ({ label }) => l10n.t('No node matches {0}', label),
    remedy: () => l10n.t("Label a node, or correct the pod template's nodeSelector or node affinity."),
    fix: 'nodeSelector',
  }),
  'selector-added': defineCause<{ label: string }>({
    summary: ({ label }) => l10n.t('Admission adds node selector {0}', label),
    remedy: (_, { isTiedToNode }) =>
      isTiedToNode
        ? l10n.t(
            "Add it to the pod template's nodeSelector, so that the DaemonSet skips the other nodes. If it comes from the namespace, use another namespace to run on all nodes.",
          )
        : l10n.t("Label a node, or change the selector's source, such as the namespace or a RuntimeClass."),
  }),
  'node-cordoned': defineCause<{ node: string; local?: string }>({
    summary: ({ node }) => l10n.t('Node {0} is cordoned', node),
    remedy: ({ local }) =>
      local
        ? l10n.t(
            "Uncordon the node when its maintenance is over. If the node is being replaced and other members have the volume's data, use Replace Volume.",
          )
        : l10n.t('Uncordon the node when its maintenance is over.'),
    command: 'uncordon',
    ofNodes: (count) => l10n.t('{0} nodes are cordoned', count),
  }),
  'node-not-ready': defineCause<{ node?: string }>({
    summary: ({ node }) => (node ? l10n.t('Node {0} is not ready', node) : l10n.t('Node is not ready')),
    remedy: () =>
      l10n.t(
        'Repair the node. If its machine is shut down for good, delete the Node, so that StatefulSets replace their pods.',
      ),
    ofNodes: (count) => l10n.t('{0} nodes are not ready', count),
  }),
  'node-suspected': defineCause<{ node: string }>({
    summary: ({ node }) => l10n.t("Not ready; node couldn't be read: {0}", node),
    remedy: ({ node }) =>
      l10n.t(
        'Check whether node {0} is down, or ask an administrator to. Its last report was that all containers are ready.',
        node,
      ),
    isOutsideTemplate: true,
  }),
  'node-gone': {
    summary: () => l10n.t('Node no longer exists'),
    remedy: () => l10n.t('Wait until Kubernetes removes the pod, or delete it.'),
  },
  'node-joining': defineCause<{ node: string }>({
    summary: ({ node }) => l10n.t('Waiting for new node {0}', node),
    remedy: wait,
    isNormal: true,
  }),
  'node-leaving': defineCause<{ node: string }>({
    summary: ({ node }) => l10n.t('Node {0} is leaving', node),
    remedy: wait,
    isNormal: true,
  }),
  'scaling-up': {
    summary: () => l10n.t('Waiting for the autoscaler to add a node'),
    remedy: wait,
    isNormal: true,
  },
  taint: defineCause<{ taint: string }>({
    summary: ({ taint }) => l10n.t('Taint {0} not tolerated', taint),
    remedy: () => l10n.t('Add a toleration to the pod template, or remove the reason for the taint.'),
    fix: 'toleration',
  }),
  excluded: defineCause<{ message: string }>({
    summary: ({ message }) => message,
    remedy: () =>
      l10n.t("To run the pod on this node, change the pod template, or the node's labels or taints."),
  }),
  'scheduling-gated': defineCause<{ gate?: string }>({
    summary: ({ gate }) =>
      gate ? l10n.t('Scheduling gate {0}', gate) : l10n.t('Blocked by a scheduling gate'),
    remedy: () => l10n.t('Check the controller that removes this gate.'),
  }),
  'scheduler-silent': defineCause<{ name: string }>({
    summary: ({ name }) => l10n.t('No answer from scheduler {0}', name),
    remedy: () => l10n.t('Check that this scheduler is running, or correct schedulerName.'),
    scope: 'cluster',
  }),
} satisfies Stage;
