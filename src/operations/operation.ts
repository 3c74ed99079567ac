import type { ManifestObject, RawObject } from '../kube/api/types.ts';
import type { Named, NamedSet } from '../plans/model/refs.ts';
import type { SavedSet } from '../plans/model/savedSet.ts';
import { isSetKind } from '../state/objects/refs.ts';
import type { EditedRef } from './edit/protocol.ts';

export interface Scaling {
  readonly set: NamedSet;
  readonly replicas: number;
}

/** A change that the user has asked for. All its objects are in the cluster of the request. */
export type Operation = (
  | ({ readonly type: 'scale' } & Scaling)
  | { readonly type: 'scaleSeveral'; readonly scalings: readonly Scaling[] }
  /** Makes the user's changes from `base` to `edited`. `problems` are as for `apply`. */
  | {
      readonly type: 'edit';
      readonly set: NamedSet | EditedRef;
      readonly base: RawObject;
      readonly edited: RawObject;
      readonly problems?: readonly string[];
    }
  | { readonly type: 'restart'; readonly sets: readonly NamedSet[] }
  /** `revision` is the name of a ControllerRevision. The default is the previous one. */
  | { readonly type: 'rollBack'; readonly set: NamedSet; readonly revision?: string }
  | { readonly type: 'hold'; readonly set: NamedSet }
  | { readonly type: 'continue'; readonly set: NamedSet; readonly pods: 'next' | 'all' }
  | { readonly type: 'unblock'; readonly set: NamedSet }
  | { readonly type: 'deletePods'; readonly pods: readonly Named[]; readonly force?: boolean }
  /** Without `pod`, the drill replaces each pod in turn. */
  | { readonly type: 'drill'; readonly set: NamedSet; readonly pod?: Named }
  /** Adds an ephemeral container that sees the processes and volumes of `container`. */
  | { readonly type: 'debug'; readonly pod: Named; readonly container: string; readonly image: string }
  /** Stops a pod's containers, and adds an ephemeral copy of `container`. Continues an earlier repair. */
  | { readonly type: 'repair'; readonly pod: Named; readonly container: string }
  | { readonly type: 'finishRepair'; readonly pod: Named }
  /** Creates a Job that mounts an unused claim. `user` defaults to that of the claim's StatefulSet. */
  | {
      readonly type: 'browse';
      readonly claim: Named;
      readonly job: string;
      readonly image: string;
      readonly user?: number;
    }
  /** `folder` is the absolute path of the backup, and `image` that of the temporary pods. */
  | { readonly type: 'backUp'; readonly set: NamedSet; readonly folder: string; readonly image: string }
  /** With `mayDeleteFirst`, volumes without room for both copies lose their present data first. */
  | {
      readonly type: 'restore';
      readonly set: NamedSet;
      readonly folder: string;
      readonly image: string;
      readonly mayDeleteFirst?: boolean;
    }
  /** Gives the claims of an interrupted restore their earlier data, and starts the set. */
  | { readonly type: 'undoRestore'; readonly set: NamedSet; readonly image: string }
  | { readonly type: 'grow'; readonly set: NamedSet; readonly template: string; readonly size: string }
  /** Gives the pod with this ordinal new, empty claims. */
  | {
      readonly type: 'replaceVolume';
      readonly set: NamedSet;
      readonly ordinal: number;
      readonly claims: readonly Named[];
    }
  /** Completes or gives up an interrupted re-creation. */
  | { readonly type: 'resume' | 'discard'; readonly saved: SavedSet }
  | {
      readonly type: 'apply';
      readonly objects: readonly ManifestObject[];
      /** The namespace of objects that don't name one. */
      readonly namespace: string;
      /** The linter's reasons why the objects can't work. */
      readonly problems?: readonly string[];
      /** The arguments with which kubectl reads the same objects, if there are any. */
      readonly files?: readonly string[];
    }
  | {
      readonly type: 'delete';
      readonly objects: readonly ManifestObject[];
      readonly namespace: string;
      /** `data` skips each object that takes data with it. `pods` deletes sets without dependents. */
      readonly keep: 'data' | 'pods' | 'nothing';
    }
  | { readonly type: 'cordon'; readonly nodes: readonly Named[]; readonly unschedulable: boolean }
  /** With `onlyPreviews`, the plan needs no permission to drain, and can't run. */
  | { readonly type: 'drain'; readonly node: string; readonly uid?: string; readonly onlyPreviews?: boolean }
) & {
  /** First sets the reclaim policy of the volumes that would or may be deleted to `Retain`. */
  readonly retainVolumes?: boolean;
};

export type OperationOf<T extends Operation['type']> = Operation & { readonly type: T };

/** Returns the names of the objects that an operation is about. Those of a manifest start with its sets. */
export function subjectNames(operation: Operation): readonly string[] {
  const namesOf = (objects: readonly { readonly name: string }[]) => objects.map(({ name }) => name);
  if ('set' in operation) return [operation.set.name];
  if ('sets' in operation) return namesOf(operation.sets);
  if ('scalings' in operation) return operation.scalings.map(({ set }) => set.name);
  if ('saved' in operation) return [operation.saved.set.name];
  if ('pod' in operation) return [operation.pod.name];
  if ('pods' in operation) return namesOf(operation.pods);
  if ('claim' in operation) return [operation.claim.name];
  if ('node' in operation) return [operation.node];
  if ('nodes' in operation) return namesOf(operation.nodes);
  return namesOf(operation.objects.toSorted((a, b) => Number(isSetKind(b.kind)) - Number(isSetKind(a.kind))));
}
