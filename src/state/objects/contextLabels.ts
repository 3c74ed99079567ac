/** Names of at most this length fit everywhere, and stay as they are. */
const SHORT_LENGTH = 15;
/** Labels must differ within this many characters. A view's header shows only a few more. */
const VISIBLE_LENGTH = 11;
/** The number of characters that stay in front of an omission. */
const START_LENGTH = 5;

/** The names that tools generate. Groups other than `cluster` are {@link QUALIFIERS}. */
const FORMATS = [
  // aws eks update-kubeconfig
  /^arn:[^:]+:eks:(?<region>[^:]+):(?<account>[^:]+):cluster\/(?<cluster>.+)$/,
  // eksctl
  /^(?<user>.+)@(?<cluster>[^@.]+)\.(?<region>[^@.]+)\.eksctl\.io$/,
  // gcloud, for GKE and Connect Gateway
  /^(?<tool>gke|connectgateway)_(?<project>[^_]+)_(?:(?<region>[^_]+)_)?(?<cluster>[^_]+)$/,
  // oc login
  /^(?<namespace>[^/]+)\/(?:api[-.])?(?<cluster>[^/:]+):(?<port>\d+)\/(?<user>.+)$/,
  // kubeadm, Talos, Cluster API and others
  /^(?<user>.+)@(?<cluster>[^@]+)$/,
];

/** The parts that distinguish contexts with the same cluster name, the most readable first. */
const QUALIFIERS = ['project', 'region', 'account', 'port', 'namespace', 'user', 'tool'] as const;

type Parts = { readonly cluster: string } & Partial<Record<(typeof QUALIFIERS)[number], string>>;

/** Labels by the names of their contexts. */
type Labels = ReadonlyMap<string, string>;

/**
 * Returns a short name for each context, by its full name. A label is the name of the cluster, such as
 * `shop-prod` for an EKS ARN, plus the region, project or similar if several contexts have that name. If
 * labels start alike, the part that differs moves to the front.
 *
 * No label equals the label or the name of another context. The order of `names` has no effect.
 */
export function contextLabels(names: readonly string[]): Labels {
  const allNames = new Set(names);
  let labels = qualifiedClusters([...allNames].sort());
  labels = rewriteLookalikes(labels, withDifferenceFirst);
  labels = rewriteLookalikes(labels, withoutSharedMiddle);
  labels = numberLookalikes(labels);
  const usesOfLabel = Map.groupBy(labels.values(), (label) => label);
  const isAmbiguous = (label: string): boolean => allNames.has(label) || usesOfLabel.get(label)?.length !== 1;
  return new Map([...labels].map(([name, label]) => [name, isAmbiguous(label) ? name : label]));
}

function isShort(name: string): boolean {
  return name.length <= SHORT_LENGTH;
}

function parseContextName(name: string): Parts {
  const format = isShort(name) ? undefined : FORMATS.find((pattern) => pattern.test(name));
  return { cluster: name, ...format?.exec(name)?.groups };
}

/** Labels each context with its cluster, followed by as few qualifiers as possible. */
function qualifiedClusters(names: readonly string[]): Labels {
  const contexts = names.map((name) => ({ name, ...parseContextName(name) }));
  const byCluster = Map.groupBy(contexts, ({ cluster }) => cluster);
  const labels = new Map<string, string>();
  for (const context of contexts) {
    const parts = [context.cluster];
    let namesakes = byCluster.get(context.cluster) ?? [];
    for (const qualifier of QUALIFIERS) {
      const value = context[qualifier];
      if (value === undefined) continue;
      const remaining = namesakes.filter((other) => other[qualifier] === value);
      if (remaining.length < namesakes.length) parts.push(value);
      namesakes = remaining;
    }
    labels.set(context.name, parts.join('/'));
  }
  return labels;
}

/** Rewrites each group of labels that look the same when cut off. `rewrite` must keep their order. */
function rewriteLookalikes(labels: Labels, rewrite: (group: readonly string[]) => readonly string[]): Labels {
  const result = new Map(labels);
  for (const group of Map.groupBy(labels, ([, label]) => label.slice(0, VISIBLE_LENGTH)).values()) {
    if (group.length === 1) continue;
    const rewritten = rewrite(group.map(([, label]) => label));
    for (const [index, [name, label]] of group.entries()) {
      if (!isShort(name)) result.set(name, rewritten[index] ?? label);
    }
  }
  return result;
}

/** Turns `acme-platform-prod` into `prod/acme-platform`. The shared start stays: it may say "production". */
function withDifferenceFirst(group: readonly string[]): readonly string[] {
  const start = startOfDifference(group, VISIBLE_LENGTH) ?? sharedStart(group).lastIndexOf('/') + 1;
  return group.map((label) => {
    const shared = label.slice(0, start).replace(/[-_./: ]$/, '');
    return [label.slice(start), shared].filter(Boolean).join('/');
  });
}

/** Turns `111111111111/payments` into `11111…payments`. */
function withoutSharedMiddle(group: readonly string[]): readonly string[] {
  const start = startOfDifference(group, VISIBLE_LENGTH - START_LENGTH - 1) ?? sharedStart(group).length;
  return group.map((label) =>
    start < label.length ? `${label.slice(0, START_LENGTH)}…${label.slice(start)}` : label,
  );
}

/** The last resort, for contexts that differ in more places than fit. */
function numberLookalikes(labels: Labels): Labels {
  let count = 0;
  return rewriteLookalikes(labels, (group) => group.map((label) => `${++count}:${label}`));
}

/**
 * Returns the index of the part or word in which labels first differ. If the difference isn't among the first
 * `room` characters of that word, returns undefined.
 */
function startOfDifference(group: readonly string[], room: number): number | undefined {
  const shared = sharedStart(group.map((label) => `${label}/`));
  const starts = (boundary: RegExp): readonly number[] =>
    [...shared.matchAll(boundary)].map(({ index }) => index + 1).reverse();
  const isNumber = (start: number): boolean => group.every((label) => /\d/.test(label.charAt(start)));
  const words = starts(/[-_.: ]/g);
  // A number means little without the word before it.
  const candidates = [...starts(/\//g), ...words.filter((start) => !isNumber(start)), ...words];
  return candidates.find((start) => shared.length - start < room);
}

function sharedStart([first = '', ...others]: readonly string[]): string {
  let length = 0;
  while (length < first.length && others.every((other) => other[length] === first[length])) length++;
  return first.slice(0, length);
}
