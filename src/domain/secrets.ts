// Secrets that no manifest spells out, because something creates them in the cluster.

/** On a StatefulSet or DaemonSet: the name of the Secret that *Apply Manifest* fills with random values. */
export const GENERATE_SECRET = 'kubesets/generate-secret';

/** The label of a Secret that *Apply Manifest* has created. */
export const GENERATED_LABEL = 'kubesets/generated';

type Field = readonly [kind: string, path: readonly string[]];

/** The custom resource fields that tell an operator which Secret to create. */
export const secretCreators: readonly Field[] = [
  ['SealedSecret', ['metadata', 'name']],
  ['ExternalSecret', ['metadata', 'name']],
  ['ExternalSecret', ['spec', 'target', 'name']],
  ['Certificate', ['spec', 'secretName']],
  ['VaultStaticSecret', ['spec', 'destination', 'name']],
  ['OnePasswordItem', ['metadata', 'name']],
];

/** Returns the names of the Secrets that a custom resource, given as JSON, may ask an operator for. */
export function secretsCreatedBy(kind: string, resource: unknown): readonly string[] {
  const fieldOf = (value: unknown, field: string): unknown =>
    (value as Record<string, unknown> | null)?.[field];
  return secretCreators
    .filter(([creator]) => creator === kind)
    .map(([, path]) => path.reduce(fieldOf, resource))
    .filter((name) => typeof name === 'string');
}
