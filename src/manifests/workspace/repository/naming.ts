/** The text that `namePrefix` and `nameSuffix` add to a name. */
export interface Affixes {
  readonly prefix: string;
  readonly suffix: string;
}

/** What happens to the names and namespaces of objects on their way to a cluster. */
export interface Naming extends Affixes {
  /** Replaces the namespace that an object has. */
  readonly namespace: string | undefined;
  /** Applies only to an object without a namespace. */
  readonly defaultNamespace: string | undefined;
  /** False if more may happen, as through a plugin or a kustomization that can't be read. */
  readonly isCertain: boolean;
}

export const UNCHANGED: Naming = {
  namespace: undefined,
  defaultNamespace: undefined,
  prefix: '',
  suffix: '',
  isCertain: true,
};
export const UNKNOWN: Naming = { ...UNCHANGED, isCertain: false };

/** Makes a naming uncertain. It keeps its affixes, because the names without them may be those of others. */
export function inAnyNamespace({ prefix, suffix }: Affixes): Naming {
  return { ...UNKNOWN, prefix, suffix };
}

export function followedBy(inner: Naming, outer: Naming): Naming {
  return {
    namespace: outer.namespace ?? inner.namespace,
    defaultNamespace: inner.defaultNamespace ?? outer.defaultNamespace,
    prefix: outer.prefix + inner.prefix,
    suffix: inner.suffix + outer.suffix,
    isCertain: inner.isCertain && outer.isCertain,
  };
}

interface Named {
  readonly namespace: string | undefined;
  readonly name: string;
}

export function renamed<T extends Named>(object: T, naming: Naming): T {
  return {
    ...object,
    namespace: movedNamespace(object.namespace, naming),
    name: naming.prefix + object.name + naming.suffix,
  };
}

export function movedNamespace(
  written: string | undefined,
  { namespace, defaultNamespace }: Naming,
): string | undefined {
  return namespace ?? written ?? defaultNamespace;
}
