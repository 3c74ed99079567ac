import type { SetKind } from '../state/objects/setKinds.ts';

// The IDs declared in package.json. A test checks that the two files match.

export const commandIds = [
  'kubesets.scaffoldStatefulSet',
  'kubesets.scaffoldDaemonSet',
  'kubesets.selectContext',
  'kubesets.selectNamespaces',
  'kubesets.refresh',
  'kubesets.showOnlyProblems',
  'kubesets.showAll',
  'kubesets.applyManifest',
  'kubesets.diffManifest',
  'kubesets.deleteManifest',
  'kubesets.portForward',
  'kubesets.portForwardAll',
  'kubesets.changeForwardPorts',
  'kubesets.saveForwards',
  'kubesets.restoreForwards',
  'kubesets.revealSet',
  'kubesets.showPlacement',
  'kubesets.showSetCommands',
  'kubesets.connectByName',
  'kubesets.openNamesTerminal',
  'kubesets.stopForward',
  'kubesets.stopAllForwards',
  'kubesets.copyForwardAddress',
  'kubesets.copyForwardConnection',
  'kubesets.deletePod',
  'kubesets.scaleSet',
  'kubesets.restartSet',
  'kubesets.showRevisions',
  'kubesets.rollBack',
  'kubesets.growVolumes',
  'kubesets.failoverDrill',
  'kubesets.unblockRollout',
  'kubesets.holdRollout',
  'kubesets.continueRollout',
  'kubesets.delete',
  'kubesets.forceDeletePod',
  'kubesets.cordon',
  'kubesets.uncordon',
  'kubesets.previewDrain',
  'kubesets.showDetails',
  'kubesets.showYaml',
  'kubesets.showLogs',
  'kubesets.filterLog',
  'kubesets.pauseLog',
  'kubesets.resumeLog',
  'kubesets.saveLog',
  'kubesets.selectLogRange',
  'kubesets.toggleLogTimestamps',
  'kubesets.togglePreviousLog',
  'kubesets.showMap',
  'kubesets.openShell',
  'kubesets.copyAsKubectl',
  'kubesets.showLog',
] as const;

export type CommandId = (typeof commandIds)[number];

/** The URI scheme for documents in a diff view. These documents are read-only and aren't linted. */
export const diffScheme = 'kubesets-diff';

/** The URI scheme for live objects. These documents are read-only and aren't linted. */
export const yamlScheme = 'kubesets-yaml';

export const logScheme = 'kubesets-log';

export const viewIds = {
  sets: 'kubesets.sets',
  nodes: 'kubesets.nodes',
  forwards: 'kubesets.forwards',
} as const;

/** The welcome views that an empty tree can show. The value is `none` if the tree has rows or a message. */
export const problems = ['none', 'untrusted', 'noKubeconfig', 'noContext', 'forbidden', 'empty'] as const;

export type Problem = (typeof problems)[number];

/** The argument that a command receives when it is run from a manifest. The manifest's object might not exist in the cluster. */
export interface ManifestSelection {
  readonly manifest: {
    readonly kind: SetKind;
    readonly namespace: string | undefined;
    readonly name: string;
    readonly ordinal?: number;
    readonly port?: number | string;
  };
}

export function isManifestSelection(value: unknown): value is ManifestSelection {
  return typeof value === 'object' && value !== null && 'manifest' in value;
}
