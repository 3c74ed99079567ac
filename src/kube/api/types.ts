import type { KubernetesObject } from '@kubernetes/client-node';
import type { ErrorData } from '../../base/errors.ts';

/** A generated type whose fields can all be missing. Times are strings, except from generated clients. */
export type Json<T> = T extends Date
  ? string | Date
  : T extends readonly (infer E)[]
    ? readonly Json<E>[]
    : T extends object
      ? { readonly [K in keyof T]?: Json<T[K]> }
      : T;

export type RawObject = Json<KubernetesObject> & Readonly<Record<string, unknown>>;

/** The state of a watch. The watched data is current only in the `live` state. */
export type WatchState =
  | { readonly type: 'idle' }
  /** `plugin`: the credential plugin that the watch is waiting for. */
  | { readonly type: 'connecting'; readonly plugin?: string }
  /** `polled`: why the resource can't be watched. It is listed every few seconds instead. */
  | { readonly type: 'live'; readonly polled?: ErrorData }
  | { readonly type: 'retrying'; readonly at: number; readonly why: ErrorData }
  | { readonly type: 'denied'; readonly what: ErrorData };

/** A change from a watch. After `replace`, the store has exactly these objects. */
export type Delta<T> =
  | { readonly type: 'replace'; readonly objects: readonly T[] }
  | { readonly type: 'put'; readonly object: T }
  | { readonly type: 'remove'; readonly uid: string };

/** A document of a manifest, with its original text. */
export interface ManifestObject {
  readonly text: string;
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly namespace: string | undefined;
  /** If set, only the object with this UID matches. A replacement with the same name doesn't. */
  readonly uid?: string;
}

export interface FieldCause {
  /**
   * The field's path in the server's format, or '' if there is none.
   * Examples: `spec.template.spec.containers[0].image`, `…containers[name="x"].image`.
   */
  readonly field: string;
  readonly message: string;
}

export interface Permission {
  readonly verb: string;
  /** The API group. Absent for the core group. */
  readonly group?: string;
  readonly resource: string;
  readonly subresource?: string;
  /** The namespace. Omit it to check all namespaces or a cluster-scoped resource. */
  readonly namespace?: string;
  readonly name?: string;
}
