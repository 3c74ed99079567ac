import { systemFacts, type SystemFacts } from './images.ts';

/** A container that runs a well-known system. */
export interface Server {
  readonly facts: SystemFacts;
  readonly image: string;
  /** The items of `command` and `args`. References to variables aren't replaced. */
  readonly words: readonly string[];
  /** The words, separated by spaces. */
  readonly commandLine: string;
  /** The variables in `env`. A value is undefined if it comes from another object. */
  readonly env: ReadonlyMap<string, string | undefined>;
}

/** The values that a pod's variables can take from the pod itself. */
export interface PodIdentity {
  readonly name: string;
  readonly namespace: string;
  readonly ordinal?: number | undefined;
}

type Fields = Readonly<Record<string, unknown>>;

// Objects from manifests haven't been validated, so any field can have any type.

export function fieldsOf(value: unknown): Fields {
  return typeof value === 'object' && value !== null ? (value as Fields) : {};
}

export function itemsOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

export const textOf = (value: unknown): string | undefined =>
  typeof value === 'string' || typeof value === 'number' ? String(value) : undefined;

/**
 * Returns the server in a container, which is given as JSON. Returns undefined for other images. With `pod`,
 * variables have the values that they would have in that pod.
 */
export function detectServer(container: unknown, pod?: PodIdentity): Server | undefined {
  const image = textOf(fieldsOf(container)['image']) ?? '';
  const facts = systemFacts(image);
  if (!facts) return undefined;
  const words = wordsOf(container);
  return { facts, image, env: resolveContainerEnv(container, pod), words, commandLine: words.join(' ') };
}

export function wordsOf(container: unknown): Server['words'] {
  const { command, args } = fieldsOf(container);
  return [...itemsOf(command), ...itemsOf(args)].flatMap((word) => textOf(word) ?? []);
}

export function resolveContainerEnv(container: unknown, pod?: PodIdentity): Server['env'] {
  const env = new Map<string, string | undefined>();
  for (const { name, value, valueFrom } of itemsOf(fieldsOf(container)['env']).map(fieldsOf)) {
    const path = textOf(fieldsOf(fieldsOf(valueFrom)['fieldRef'])['fieldPath']);
    env.set(textOf(name) ?? '', valueFrom ? pod && podField(pod, path) : expand(textOf(value) ?? '', env));
  }
  return env;
}

function podField({ name, namespace, ordinal }: PodIdentity, path: string | undefined): string | undefined {
  if (path === 'metadata.name') return name;
  if (path === 'metadata.namespace') return namespace;
  return path === "metadata.labels['apps.kubernetes.io/pod-index']" ? ordinal?.toString() : undefined;
}

/** Replaces `$(NAME)` like the kubelet (third_party/forked/golang/expansion). Keeps unknown references. */
export function expand(text: string, env: ReadonlyMap<string, string | undefined>): string {
  return text.replace(/\$\$|\$\(([\w.-]+)\)/g, (all, name: string | undefined) =>
    name === undefined ? '$' : (env.get(name) ?? all),
  );
}

/** Returns the value of the first of these variables that isn't empty. */
export function firstValue(env: Server['env'], names: readonly string[] = []): string | undefined {
  return names.map((name) => env.get(name)).find(Boolean);
}

/** Bitnami's images have their own scripts and variables. Its charts set BITNAMI_DEBUG, even for a copy. */
export function isBitnami({ image, env }: Server): boolean {
  return image.includes('bitnami') || env.has('BITNAMI_DEBUG');
}

export function isLoopbackHost(host: string): boolean {
  return /^(?:localhost|127\.0\.0\.1|\[::1\])$/.test(host);
}
