import * as l10n from '@vscode/l10n';
import { memo } from '../../base/memo.ts';
import { objectType, placeAt } from '../schema/places.ts';
import { builtIn, kindOf, type Reference, references } from '../schema/references.ts';
import { mentionsIn } from '../workspace/fileNames.ts';
import { isClusterWide } from '../workspace/occurrence.ts';
import { keysIn } from '../workspace/references.ts';
import { labelsIn, workloadOf } from '../workspace/workloads.ts';
import {
  at,
  mapAt,
  type MapNode,
  mapsAt,
  type Path,
  scalarAt,
  stringAt,
  type YamlNode,
} from '../yaml/nodes.ts';
import { containersOf, setOf } from '../yaml/objects.ts';
import type { Cursor } from './cursor.ts';
import { unquoted } from './lines.ts';
import { distinct, type EditedObject, fileName, type Sources, type SuggestedValue } from './sources.ts';

export interface Pair {
  readonly key: string;
  readonly value: string;
  readonly from: string;
}

/** How a field uses labels: to select pods, to label pods, or to select nodes. */
export type LabelPlace = 'selects' | 'has' | 'node';

/** Returns how a field uses labels. `path` leads from the object to the map of labels. */
export function labelPlace(owner: string, field: string, path: Path): LabelPlace | undefined {
  const name = `${owner}.${field}`;
  if (name === 'PodSpec.nodeSelector') return 'node';
  if (name === 'ServiceSpec.selector') return 'selects';
  if (name === 'LabelSelector.matchLabels') {
    // These selectors are for namespaces or volumes, not for pods.
    return path.includes('namespaceSelector') || path.includes('volumeClaimTemplates')
      ? undefined
      : 'selects';
  }
  return name === 'ObjectMeta.labels' && path.at(-3) === 'template' ? 'has' : undefined;
}

/**
 * Returns the labels to suggest. A selector gets pod labels, and a pod template gets the labels that
 * selectors look for. The current object's labels come first.
 */
export function labelPairs(
  place: 'selects' | 'has',
  sources: Sources,
  writing: EditedObject,
): readonly Pair[] {
  const pairs: Pair[] = [];
  const add = (map: MapNode | undefined, from: string): void => {
    for (const [key, value] of labelsIn(map)) pairs.push({ key, value, from });
  };
  const { object, namespace } = writing;
  const own = object && workloadOf(object);
  if (place === 'selects') {
    if (own) add(own.labelsNode, fileName(sources.file.uri));
    for (const { object: other, file, workload } of sources.scope.workloads()) {
      if (sources.scope.isReachable({ object: other, file }, namespace))
        add(workload.labelsNode, describeOrigin(other, file.uri));
    }
  } else {
    if (own) add(mapAt(own.selector, 'matchLabels'), fileName(sources.file.uri));
    for (const { object: service, file } of sources.scope.all('Service')) {
      if (!sources.scope.isReachable({ object: service, file }, namespace)) continue;
      add(mapAt(service.node, 'spec', 'selector'), describeOrigin(service, file.uri));
    }
  }
  return [...new Map(pairs.reverse().map((pair) => [`${pair.key}=${pair.value}`, pair])).values()].reverse();
}

function describeOrigin(
  object: { readonly kind: string; readonly name: string | undefined },
  uri: string,
): string {
  return `${object.kind} ${object.name ?? ''} · ${fileName(uri)}`;
}

// Labels that every kubelet or cloud provider sets (kubernetes.io/docs/reference/labels-annotations-taints).
const wellKnown: readonly (readonly [key: string, values: readonly string[]])[] = [
  ['kubernetes.io/os', ['linux', 'windows']],
  ['kubernetes.io/arch', ['amd64', 'arm64']],
  ['kubernetes.io/hostname', []],
  ['topology.kubernetes.io/zone', []],
  ['topology.kubernetes.io/region', []],
  ['node.kubernetes.io/instance-type', []],
  ['node-role.kubernetes.io/control-plane', ['']],
];

/** Returns the node labels of the cluster, the well-known ones, and those that workloads select. */
export async function nodeLabels({
  scope,
  cluster,
}: Sources): Promise<ReadonlyMap<string, ReadonlySet<string>>> {
  const labels = new Map<string, Set<string>>();
  const add = (key: string, values: Iterable<string>): void => {
    const known = memo(labels, key, () => new Set());
    for (const value of values) known.add(value);
  };
  for (const [key, values] of (await cluster?.nodeLabels()) ?? []) add(key, values);
  for (const [key, values] of wellKnown) add(key, values);
  for (const { workload } of scope.workloads()) {
    for (const [key, value] of labelsIn(mapAt(workload.podSpec, 'nodeSelector'))) add(key, [value]);
    for (const term of termsOf(workload.podSpec)) {
      const key = stringAt(term, 'key');
      if (key !== undefined) add(key, []);
    }
  }
  return labels;
}

function* termsOf(podSpec: MapNode | undefined): Generator<MapNode> {
  const affinity = mapAt(podSpec, 'affinity', 'nodeAffinity');
  const required = at(affinity, 'requiredDuringSchedulingIgnoredDuringExecution');
  const terms = [
    ...mapsAt(required, 'nodeSelectorTerms').map(({ map }) => map),
    ...mapsAt(affinity, 'preferredDuringSchedulingIgnoredDuringExecution').map(({ map }) =>
      mapAt(map, 'preference'),
    ),
  ];
  for (const term of terms) for (const { map } of mapsAt(term, 'matchExpressions')) yield map;
}

interface Context {
  readonly cursor: Cursor;
  readonly sources: Sources;
  readonly writing: EditedObject;
}

type Source = (context: Context) => Promise<readonly SuggestedValue[]> | readonly SuggestedValue[];

const inCluster = (): string => l10n.t('cluster');

// Maps `Type.field` to a function that suggests values. Enums and object references are handled elsewhere.
const byField: Readonly<Record<string, Source>> = {
  'VolumeMount.name': volumes,
  'VolumeDevice.name': volumes,
  'HTTPGetAction.port': ownPorts,
  'TCPSocketAction.port': ownPorts,
  'ServicePort.targetPort': targetPorts,
  'NodeSelectorRequirement.key': nodeLabelKeys,
  'TopologySpreadConstraint.topologyKey': nodeLabelKeys,
  'PodAffinityTerm.topologyKey': nodeLabelKeys,
  'NodeSelectorRequirement.values': nodeLabelValues,
};

/** Returns the known values of `Type.field`, or undefined if it doesn't refer to anything. */
export function suggestValues(field: string, context: Context): ReturnType<Source> | undefined {
  const reference = references[field];
  if (reference) return objects(reference, context);
  return byField[field]?.(context) ?? (field.endsWith('.key') ? keys(context) : undefined);
}

/** Returns the names of the objects that a reference can point to. Names from manifests come first. */
async function objects(
  reference: Reference,
  { cursor, sources, writing }: Context,
): Promise<readonly SuggestedValue[]> {
  const kind = kindOf(reference, unquoted(cursor.keys.get('kind') ?? ''));
  if (kind === undefined) return [];
  const found: SuggestedValue[] = [];
  for (const { object, file } of sources.scope.all(kind)) {
    if (isClusterWide(kind) || sources.scope.isReachable({ object, file }, writing.namespace))
      found.push({ value: object.name ?? '', from: fileName(file.uri) });
  }
  for (const value of (await sources.cluster?.names(kind, writing.namespace)) ?? [])
    found.push({ value, from: inCluster() });
  if (!isClusterWide(kind)) return distinct(found);
  const inEveryCluster = (builtIn[kind] ?? []).map((value) => ({ value }));
  return distinct([...found, ...used(kind, sources, writing), ...inEveryCluster]);
}

/** Yields the cluster-wide objects that other manifests refer to. They rarely have their own manifest. */
function* used(kind: string, { scope }: Sources, writing: EditedObject): Generator<SuggestedValue> {
  for (const { object, file } of scope.objects()) {
    if (object === writing.object) continue;
    for (const mention of mentionsIn(object, file.manifest.text)) {
      // The `com` of `example.com:443` is only possibly a namespace.
      if (mention.kind === kind && mention.role === 'reference' && !mention.host)
        yield { value: mention.name, from: fileName(file.uri) };
    }
  }
}

function volumes({ writing, cursor }: Context): readonly SuggestedValue[] {
  const set = writing.object && setOf(writing.object);
  const pod = at(writing.node, ...podPath(cursor.path));
  const claims = (set?.claimTemplates ?? []).map(({ name }) => ({
    value: name ?? '',
    from: 'volumeClaimTemplates',
  }));
  const own = mapsAt(pod, 'volumes').map(({ map }) => ({
    value: stringAt(map, 'name') ?? '',
    from: 'volumes',
  }));
  return distinct([...claims, ...own]);
}

/** Returns the part of a path up to the pod's spec. */
function podPath(path: Path): Path {
  const container = path.findIndex((step) => step === 'containers' || step === 'initContainers');
  return path.slice(0, Math.max(0, container));
}

/** Returns the keys of the Secret or ConfigMap that the enclosing reference points to. */
function keys(context: Context): Promise<readonly SuggestedValue[]> | undefined {
  const { path, apiVersion, kind, keys: siblings } = context.cursor;
  const up = path.at(-3) === 'items' ? 3 : 1;
  const type = placeAt(objectType(apiVersion, kind) ?? '', path.slice(0, -up))?.type;
  const row = Object.entries(references).find(
    ([field, reference]) => reference.keys && field.startsWith(`${type}.`),
  );
  if (!row) return undefined;
  const field = row[0].slice(row[0].indexOf('.') + 1);
  const name =
    unquoted(siblings.get(field) ?? '') ||
    (stringAt(context.writing.node, ...path.slice(0, -up), field) ?? '');
  return keysNamed(row[1].kind === 'Secret' ? 'Secret' : 'ConfigMap', name, context);
}

async function keysNamed(
  kind: 'Secret' | 'ConfigMap',
  name: string,
  { sources: { scope, cluster }, writing: { namespace } }: Context,
): Promise<readonly SuggestedValue[]> {
  if (name === '') return [];
  const values: SuggestedValue[] = [];
  const reachable = scope.anywhere(kind, name).filter((source) => scope.isReachable(source, namespace));
  for (const source of scope.closest(reachable)) {
    for (const value of keysIn(source.object) ?? []) values.push({ value, from: `${kind} ${name}` });
  }
  for (const value of (await cluster?.keys(kind, namespace, name)) ?? [])
    values.push({ value, from: inCluster() });
  return distinct(values);
}

function ownPorts({ cursor, writing }: Context): readonly SuggestedValue[] {
  const start = cursor.path.findIndex((step) => step === 'containers' || step === 'initContainers');
  const container = at(writing.node, ...cursor.path.slice(0, start + 2));
  return start < 0 ? [] : portsIn(container);
}

function portsIn(container: YamlNode | undefined, from?: string): readonly SuggestedValue[] {
  const ports = mapsAt(container, 'ports').flatMap(({ map }): SuggestedValue[] => {
    const number = scalarAt(map, 'containerPort')?.value;
    const text = typeof number === 'number' ? String(number) : undefined;
    const name = stringAt(map, 'name');
    const origin = [text, from].filter((part) => part !== undefined).join(' · ');
    if (name !== undefined) return [{ value: name, from: origin }];
    return text === undefined ? [] : [{ value: text, from }];
  });
  return distinct(ports);
}

function targetPorts({ sources: { scope }, writing }: Context): readonly SuggestedValue[] {
  const selector = labelsIn(mapAt(writing.node, 'spec', 'selector'));
  const reachable = scope.labelled(selector).filter((pods) => scope.isReachable(pods, writing.namespace));
  const selected = scope.closest(reachable);
  return distinct(
    selected.flatMap(({ workload, object }) =>
      containersOf(workload.podSpec).flatMap(({ node }) =>
        portsIn(node, `${object.kind} ${object.name ?? ''}`),
      ),
    ),
  );
}

async function nodeLabelKeys({ sources }: Context): Promise<readonly SuggestedValue[]> {
  return [...(await nodeLabels(sources)).keys()].map((value) => ({ value }));
}

async function nodeLabelValues({ cursor, sources, writing }: Context): Promise<readonly SuggestedValue[]> {
  const holder = mapAt(writing.node, ...cursor.path.slice(0, cursor.path.lastIndexOf('values')));
  const key = unquoted(cursor.keys.get('key') ?? '') || stringAt(holder, 'key');
  const values = key === undefined ? undefined : (await nodeLabels(sources)).get(key);
  return [...(values ?? [])].filter((value) => value !== '').map((value) => ({ value }));
}
