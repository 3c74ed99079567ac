/** All keys of an object, or those that no applied manifest has set. */
export type KeySelection = 'keys' | 'addedKeys';

/** Facts about the connected cluster. A fact is undefined when it is unknown, and rules then ignore it. */
export interface ClusterFacts {
  /** The default namespace of the kubeconfig context. */
  readonly namespace: string | undefined;
  /** Returns the names of objects. If `complete` is false, the cluster may have more. */
  names(
    kind: string,
    namespace: string | undefined,
  ): { readonly items: readonly string[]; readonly complete: boolean } | undefined;
  /** Returns the keys of a ConfigMap. Secrets are never read. */
  keys?(kind: string, namespace: string, name: string, which: KeySelection): readonly string[] | undefined;
}
