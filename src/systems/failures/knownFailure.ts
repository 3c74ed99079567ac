import * as l10n from '@vscode/l10n';

/** What is known about a failing pod and its peers. */
export interface Situation {
  /** The volume with the path that the error names. `type` is its field, such as `configMap`. */
  readonly mount?: { readonly type: string; readonly isReadOnly: boolean };
  readonly hasHostNetwork?: boolean;
  /** The name of the Secret that *Apply Manifest* generates for the set. */
  readonly generatedSecret?: string | undefined;
  /** True for a DaemonSet's pod that isn't scheduled. No other node can take it. */
  readonly isTiedToNode?: boolean;
  /** The label that shows that the node of such a pod is no machine, as `key=value`. */
  readonly virtualNodeLabel?: string | undefined;
  /** Another pod of the set, whose program doesn't run for a reason of its own. */
  readonly downPeer?: string | undefined;
  /** True if the pod keeps an old template, and the new one changes what the cause depends on. */
  readonly mayBeCorrected?: boolean;
  /** True if another pod with the same template is ready. */
  readonly hasReadyPeer?: boolean;
  /** The probe, `startup` or `liveness`, that has killed the first start on a new volume. */
  readonly killedBy?: string | undefined;
}

/** Gets the named groups of the pattern that has matched. */
type Text = (values: Readonly<Record<string, string | undefined>>) => string;

/**
 * Patterns apply to the masked output of any image. The group `option` is text in the configuration.
 * `keyword` is a word that tells apart the programs or files that share a failure.
 */
export interface OutputPatterns {
  /** For the whole tail of a run that has ended. Must not match an error that the program survives. */
  readonly endedLog?: readonly RegExp[];
  /** For the error that is chosen if no tail matches, without its time and level. */
  readonly errorLine?: readonly RegExp[];
  /** For the tail of a run that isn't ready, or that a probe has stopped. */
  readonly runningLog?: readonly RegExp[];
  readonly probe?: readonly RegExp[];
}

/** A way in which a well-known program fails. Its key is the code of its cause. */
export interface KnownFailure extends OutputPatterns {
  /** The first 40 characters name the cause. */
  readonly summary: Text;
  /** Does no harm in a cluster with data and other members, or else starts with its condition. */
  readonly remedy: (values: Parameters<Text>[0], situation: Situation) => string;
  /** A peer that is down explains this failure, so bringing it back replaces the remedy. */
  readonly needsPeers?: true;
  /** What *Fix in Editor* opens. */
  readonly fix?: 'configuration' | 'image' | 'fsGroup';
  readonly command?: 'repairPod';
  /** A workload that is down, or pods that OrderedReady holds back, can be the deeper cause. */
  readonly isSymptom?: true;
  /** A page or source file about this failure. */
  readonly source: string;
}

/** Returns the remedy for data that is incomplete because a probe has killed the first start. */
export function afterKilledStart({ killedBy }: Situation): string | undefined {
  return (
    killedBy &&
    l10n.t(
      'If the first start was still initializing, give it more time with a startup probe. Only then, and if the volume has never held your data, use Replace Volume; if other members have data, this pod must join them as a replica.',
    )
  );
}
