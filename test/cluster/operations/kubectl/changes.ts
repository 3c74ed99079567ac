import { isMap } from '../../../../src/base/json.ts';

// Random changes of a manifest, as people make them. Most results are valid.

export type Random = () => number;
type Fields = Record<string, unknown>;

export function pick<T>(random: Random, values: readonly T[]): T {
  return values[Math.floor(random() * values.length)] as T;
}

interface Place {
  /** The keys that lead here, without the indexes of lists, such as `spec.template.spec.containers`. */
  readonly path: string;
  readonly value: unknown;
}

function* placesIn(value: unknown, path = ''): Iterable<Place> {
  yield { path, value };
  if (Array.isArray(value)) for (const item of value) yield* placesIn(item, path);
  else if (isMap(value))
    for (const [key, inner] of Object.entries(value)) yield* placesIn(inner, path ? `${path}.${key}` : key);
}

/** What a change can set, by the path of the parent. `n` varies the value. Lists get one more item. */
const additions: readonly (readonly [RegExp, (n: number) => Fields])[] = [
  [/^(?:spec\.template\.)?metadata$/, (n) => ({ labels: { [`extra-${n}`]: 'on' } })],
  [/^(?:spec\.template\.)?metadata$/, (n) => ({ annotations: { [n]: `<${n}> & \u2028 "ü"` } })],
  [/^(?:data|stringData)$/, (n) => ({ [`key-${n}`]: btoa(`value ${n}`) })],
  [/^spec\.ports$/, (n) => ({ targetPort: 8000 + n })],
  [/template\.spec$/, (n) => ({ containers: [{ name: `sidecar-${n}`, image: 'sidecar:1' }] })],
  [/template\.spec$/, (n) => ({ initContainers: [{ name: `init-${n}`, image: 'init:1' }] })],
  [/template\.spec$/, (n) => ({ volumes: [{ name: `extra-${n}`, emptyDir: {} }] })],
  [/template\.spec$/, (n) => ({ volumes: [{ name: `extra-${n}`, configMap: { name: 'extra' } }] })],
  [/template\.spec$/, (n) => ({ tolerations: [{ key: `extra-${n}`, operator: 'Exists' }] })],
  [/template\.spec$/, (n) => ({ imagePullSecrets: [{ name: `registry-${n}` }] })],
  [/template\.spec$/, (n) => ({ nodeSelector: { [`extra-${n}`]: 'on' } })],
  [/template\.spec$/, (n) => ({ serviceAccountName: `account-${n}` })],
  [/spec\.containers$/, (n) => ({ image: `other:${n}` })],
  [/spec\.containers$/, (n) => ({ command: [`program-${n}`] })],
  [/spec\.containers$/, (n) => ({ env: [{ name: `EXTRA_${n}`, value: 'on' }] })],
  [/spec\.containers$/, (n) => ({ env: [{ name: `EXTRA_${n}`, valueFrom: { fieldRef: podName } }] })],
  [/spec\.containers$/, (n) => ({ ports: [{ containerPort: 8000 + n }] })],
  [/spec\.containers$/, (n) => ({ resources: { limits: { cpu: `${n + 8}000m` } } })],
  [/spec\.containers$/, (n) => ({ startupProbe: { tcpSocket: { port: 8000 + n } } })],
];

const podName = { fieldPath: 'metadata.name' };

/** The same, for the `spec` of a kind. */
const specAdditions: Readonly<Record<string, readonly ((n: number) => Fields)[]>> = {
  StatefulSet: [
    (n) => ({ replicas: n }),
    (n) => ({ updateStrategy: { rollingUpdate: { partition: n } } }),
    () => ({ updateStrategy: { type: 'OnDelete' } }),
    () => ({ persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } }),
  ],
  DaemonSet: [(n) => ({ minReadySeconds: n }), () => ({ updateStrategy: { type: 'OnDelete' } })],
  Deployment: [(n) => ({ replicas: n }), () => ({ strategy: { type: 'Recreate' } })],
  Service: [(n) => ({ ports: [{ name: `extra-${n}`, port: 8000 + n }] })],
  PodDisruptionBudget: [(n) => ({ selector: { matchLabels: { [`extra-${n}`]: 'on' } } })],
};

function add(object: Fields, random: Random): void {
  const maps = [...placesIn(object)].filter(({ value }) => isMap(value));
  const choices = [
    ...additions.flatMap(([parent, fields]) =>
      maps.filter(({ path }) => parent.test(path)).map(({ value }) => ({ target: value, fields })),
    ),
    ...(specAdditions[String(object['kind'])] ?? []).map((fields) => ({ target: object['spec'], fields })),
  ];
  const { target, fields } = pick(random, choices);
  if (isMap(target)) insert(target, structuredClone(fields(pick(random, [1, 2, 3]))), random);
}

function insert(target: Fields, fields: Fields, random: Random): void {
  for (const [key, value] of Object.entries(fields)) {
    const old = target[key];
    if (isMap(old) && isMap(value)) insert(old, value, random);
    else if (Array.isArray(old) && Array.isArray(value)) {
      const [item] = value as [unknown];
      const others = old.filter((other) => identityOf(other) !== identityOf(item));
      target[key] = others.toSpliced(Math.floor(random() * (others.length + 1)), 0, item);
    } else target[key] = value;
  }
}

function identityOf(item: unknown): unknown {
  return isMap(item) ? (item['name'] ?? item['containerPort'] ?? item['key']) : item;
}

/** Without these fields, nearly every object is invalid. */
const REQUIRED = /^(?:apiVersion|kind|metadata|spec|template|selector|containers|name|image|mountPath)$/;

/** Returns a random field of a map. The parts that the server sets or never changes are rare. */
function pickField(object: Fields, random: Random): { parent: Fields; key: string } | undefined {
  const fields = [...placesIn(object)]
    .filter(
      ({ path }) => !/selector|volumeClaimTemplates|template\.metadata\.labels/.test(path) || random() < 0.1,
    )
    .flatMap(({ value }) => (isMap(value) ? Object.keys(value).map((key) => ({ parent: value, key })) : []));
  return pick(
    random,
    fields.filter(({ key }) => !REQUIRED.test(key)),
  );
}

function remove(object: Fields, random: Random): void {
  const field = pickField(object, random);
  if (field) delete field.parent[field.key];
}

function clear(object: Fields, random: Random): void {
  const field = pickField(object, random);
  if (field) field.parent[field.key] = null;
}

function alter(object: Fields, random: Random): void {
  const field = pickField(object, random);
  if (!field) return;
  const value = field.parent[field.key];
  if (typeof value === 'number') field.parent[field.key] = value + 1;
  if (typeof value === 'boolean') field.parent[field.key] = !value;
  if (typeof value === 'string') field.parent[field.key] = `${value}x`;
}

function pickList(object: Fields, random: Random): unknown[] {
  const lists = [...placesIn(object)].flatMap(({ value }) =>
    Array.isArray(value) ? [value as unknown[]] : [],
  );
  return pick(random, [[], ...lists.filter((list) => list.length > 1)]);
}

function removeItem(object: Fields, random: Random): void {
  const list = pickList(object, random);
  list.splice(Math.floor(random() * list.length), 1);
}

function reorder(object: Fields, random: Random): void {
  pickList(object, random).reverse();
}

const changes = [add, add, add, add, remove, remove, removeItem, removeItem, alter, reorder, clear];

/** Returns a copy with one to three added, changed or removed fields or list items. */
export function changed<T extends object>(object: T, random: Random): T {
  const copy = structuredClone(object);
  for (let count = pick(random, [1, 2, 3]); count > 0; count--) pick(random, changes)(copy as Fields, random);
  return copy;
}
