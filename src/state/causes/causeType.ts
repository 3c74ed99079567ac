import * as l10n from '@vscode/l10n';
import type { OutputPatterns, Situation } from '../../systems/failures/knownFailure.ts';

export type { Situation };

/** Where a message comes from. */
export type MessageSource =
  | 'admission' // the API server, when a controller creates a pod
  | 'scheduler'
  | 'claim' // an event of a volume claim
  | 'volume' // attaching and mounting
  | 'sandbox'
  | 'image'
  | 'start' // the kubelet or the runtime, when it creates a container
  | keyof OutputPatterns
  | 'pod'; // the status of a failed pod

/** The commands that can be the next step. */
export type RemedyCommand =
  | 'showPreviousLog'
  | 'rollBack'
  | 'unblockRollout'
  | 'startSet'
  | 'restoreSet'
  | 'growVolumes'
  | 'browseFiles'
  | 'deletePod'
  | 'uncordon'
  | 'replaceVolume'
  | 'repairPod'
  | 'finishRepair';

/** What *Fix in Editor* changes. */
export type FixType =
  | 'lint'
  | 'memoryLimit'
  | 'request'
  | 'probe'
  | 'toleration'
  | 'nodeSelector'
  | 'fsGroup'
  | 'fsGroupChangePolicy'
  | 'user'
  | 'command'
  | 'image'
  | 'storageClass'
  | 'parallel'
  | 'key'
  | 'configuration';

/** What a cause has matched, by name. Decisions use these, never a cause's translated texts. */
export type Values = Readonly<Record<string, string | undefined>>;

/** The kubectl command that changes the object that is at fault, or else shows it. */
interface KubectlHint {
  readonly kind: string;
  readonly name?: string | undefined;
  /** The fixed start of the command. */
  readonly verb: string;
  /** Text from the cluster. If an argument is undefined, there is no command. */
  readonly args?: readonly (string | undefined)[];
  readonly isNamespaced?: true;
}

export const NO_CAUSE = { summary: '', remedy: '' };

/** The cause that another one holds, such as that of the last restart in a loop. */
type InnerCause = typeof NO_CAUSE & { readonly hasNoRemedy?: true | undefined };

export interface CauseType<V = Values> {
  /** The messages that prove this cause, with its values as named groups. Other causes come from objects. */
  readonly messages?: Partial<Record<MessageSource, readonly RegExp[]>>;
  /** The most important words come first, because a row shows about 40 characters. */
  readonly summary: (values: V, inner: InnerCause) => string;
  /**
   * Does no harm in a cluster with data and other members, or else starts with its condition. Returns
   * undefined instead of a guess.
   */
  readonly remedy: (values: V, situation: Situation & { readonly inner: InnerCause }) => string | undefined;
  /** A peer that is down explains this cause, so bringing it back replaces the remedy. */
  readonly needsPeers?: true;
  readonly command?: RemedyCommand;
  readonly fix?: FixType;
  readonly responsibleObject?: (values: V, namespace: string) => KubectlHint | undefined;
  /** Lets sets share the cause. Its values name an object with this scope, or an image in a registry. */
  readonly scope?: 'cluster' | 'namespace' | 'registry';
  /** Lets sets share a cause that is about a node. Returns the summary for several nodes. */
  readonly ofNodes?: (count: number) => string;
  /** This is progress instead of a problem. */
  readonly isNormal?: true;
  /** This is at most a warning, even if no pod is ready. */
  readonly isMild?: true;
  /** Another template can't help. */
  readonly isOutsideTemplate?: true;
  /** The log may show a deeper cause, such as waiting for another server. */
  readonly isSymptom?: true;
  /** This is what remains if events and the log show nothing. */
  readonly isVague?: true;
}

export type Stage = Record<string, CauseType<never>>;

export function defineCause<V extends Values>(type: CauseType<V>): CauseType<V> {
  return type;
}

export function from(source: MessageSource | readonly MessageSource[], ...patterns: readonly RegExp[]) {
  return Object.fromEntries([source].flat().map((name) => [name, patterns]));
}

export function editCommand(kind: string, name: string | undefined): KubectlHint {
  return { kind, name, verb: `edit ${kind.toLowerCase()}`, args: [name], isNamespaced: true };
}

export const wait = (): string => l10n.t('Wait. This becomes a problem if it takes too long.');

export const noRemedy = (): undefined => undefined;

export function bringBack(peer: string): string {
  return l10n.t('Bring {0} back first. This pod may only be waiting for it.', peer);
}

/** Returns the advice for a full volume. `fixedClass` is its storage class, if that doesn't let it grow. */
export function makeRoom(fixedClass?: string): string {
  const step = fixedClass
    ? l10n.t(
        "Free space with the program's own tools: storage class {0} doesn't let volumes grow.",
        fixedClass,
      )
    : l10n.t("Grow the volume, or free space with the program's own tools.");
  return `${step} ${l10n.t("Never delete a database's own files, such as its write-ahead log.")}`;
}
