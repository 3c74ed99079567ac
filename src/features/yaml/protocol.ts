import { request } from '../../rpc/messages.ts';
import type { ClusterRef, SetRef } from '../../state/objects/refs.ts';

/** Identifies the object that a row represents, even after the object is re-created. */
export interface RowRef {
  readonly target: ClusterRef;
  readonly key: string;
  /** The object's namespace. Absent for nodes. */
  readonly namespace?: string;
  /** Whether this is an automatic refresh, which never opens a login page. */
  readonly isRefresh: boolean;
}

export const yamlRequests = {
  /** Returns the object without its managed fields. */
  yaml: request<RowRef, string>('object/yaml'),
  /** Like `yaml`, for a set's operator. Finds the set by name, because operators re-create their sets. */
  managerYaml: request<{ readonly set: SetRef; readonly isRefresh: boolean }, string>('object/managerYaml'),
};
