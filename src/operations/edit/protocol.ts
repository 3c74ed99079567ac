import type { RawObject } from '../../kube/api/types.ts';
import type { Proposal } from '../../manifests/yaml/proposal.ts';
import type { SetSource, SourceSearch } from '../../render/source/setSource.ts';
import { request } from '../../rpc/messages.ts';
import type { Cause } from '../../state/causes/cause.ts';
import type { Manager } from '../../state/objects/managers.ts';
import type { SetRef } from '../../state/objects/refs.ts';

/** The change of a set that may remove a cause. */
export interface Fix extends Proposal {
  /** Says why this value is proposed, or what to enter. */
  readonly note: string;
  /** Its quick fix takes the place of a value. */
  readonly mistake?: Cause['mistake'];
  /** The name of the ConfigMap that has the field, if the set doesn't. */
  readonly configMap?: string;
}

export interface FixRequest {
  readonly cause: Cause;
  /** The pod that has the cause. Absent for a cause of the whole set. */
  readonly podUid?: string;
}

/** A set, or a ConfigMap with the set from which it was opened. */
export type EditedRef = Omit<SetRef, 'kind'> & {
  readonly kind: SetRef['kind'] | 'ConfigMap';
  readonly usedBy?: SetRef;
};

export interface EditableSet {
  /** Has the identity of its cluster. */
  readonly set: EditedRef;
  readonly contextLabel: string;
  /** The version of Kubernetes, such as `1.34`. */
  readonly version: string;
  readonly live: RawObject;
  readonly manager?: Manager;
  /** Says why the live set can't be changed. */
  readonly denial?: string;
  readonly fix?: Fix;
}

/** A set without a UID is found by its name. */
export type WantedSet = Omit<EditedRef, 'uid'> & { readonly uid?: string };

export const editRequests = {
  /** Changes nothing. @throws UserError if the set was replaced or deleted */
  read: request<{ set: WantedSet; problem?: FixRequest }, EditableSet>('edit/read'),
  /** Searches the workspace. Sends and downloads nothing. */
  sources: request<SourceSearch, readonly SetSource[]>('edit/sources'),
};
