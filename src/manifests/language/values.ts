import * as l10n from '@vscode/l10n';
import { at, mapAt, mapsAt, scalarAt, stringAt, type MapNode, type Path } from '../yaml/nodes.ts';
import { containersOf, setOf } from '../yaml/objects.ts';
import { objectType, placeAt } from '../schema/places.ts';
import { builtIn, kindOf, references, type Reference } from '../schema/references.ts';
import { mentionsIn } from '../workspace/fileNames.ts';
import { isClusterWide } from '../workspace/occurrence.ts';
import { keysIn } from '../workspace/references.ts';
import { labelsIn } from '../workspace/selectors.ts';
import type { Cursor } from './cursor.ts';
import { nodeLabels } from './labels.ts';
import { unquoted } from './lines.ts';
import { distinct, fileName, named, type Sources, type Value, type Writing } from './sources.ts';

interface Context {
  readonly cursor: Cursor;
  readonly sources: Sources;
  readonly writing: Writing;
}

type Source = (context: Context) => Promise<readonly Value[]> | readonly Value[];

const inCluster = (): string => l10n.t('cluster');

// Maps `Type.field` to a function that suggests values. Enums and object references are handled elsewhere.
const table: readonly (readonly [Source, string])[] = [
  [volumes, 'VolumeMount.name VolumeDevice.name'],
  [ownPorts, 'HTTPGetAction.port TCPSocketAction.port'],
  [targetPorts, 'ServicePort.targetPort'],
  [
    nodeLabelKeys,
    'NodeSelectorRequirement.key TopologySpreadConstraint.topologyKey PodAffinityTerm.topologyKey',
  ],
  [nodeLabelValues, 'NodeSelectorRequirement.values'],
];

const byField: ReadonlyMap<string, Source> = new Map(
  table.flatMap(([source, fields]) =>
    fields.split(/\s+/).map((field): readonly [string, Source] => [field, source]),
  ),
);

/** Returns the known values of a field (`Type.field`). Returns undefined if the field doesn't refer to anything. */
export function valuesOf(
  field: string,
  context: Context,
): Promise<readonly Value[]> | readonly Value[] | undefined {
  const reference = references[field];
  if (reference) return objects(reference, context);
  return byField.get(field)?.(context) ?? (field.endsWith('.key') ? keys(context) : undefined);
}

async function objects(
  reference: Reference,
  { cursor, sources, writing }: Context,
): Promise<readonly Value[]> {
  const kind = kindOf(reference, unquoted(cursor.keys.get('kind') ?? ''));
  if (kind === undefined) return [];
  const found = await named(kind, sources, writing, inCluster());
  if (!isClusterWide(kind)) return found;
  const inEveryCluster = (builtIn[kind] ?? []).map((value) => ({ value }));
  return distinct([...found, ...used(kind, sources, writing), ...inEveryCluster]);
}

/** Yields the names of cluster-wide objects that other manifests refer to. Such objects rarely have a manifest of their own. */
function* used(kind: string, { scope }: Sources, writing: Writing): Generator<Value> {
  for (const { object, file } of scope.objects()) {
    if (object === writing.object) continue;
    for (const one of mentionsIn(object, file.manifest.text)) {
      if (one.kind === kind && one.role === 'reference') yield { value: one.name, from: fileName(file.uri) };
    }
  }
}

/** Returns the map that is `up` levels above the cursor. */
function around({ cursor, writing }: Context, up: number): MapNode | undefined {
  return mapAt(writing.node, ...cursor.path.slice(0, cursor.path.length - up));
}

function volumes({ writing, cursor }: Context): readonly Value[] {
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
function keys(context: Context): Promise<readonly Value[]> | undefined {
  const { path, apiVersion, kind, keys: siblings } = context.cursor;
  const up = path.at(-3) === 'items' ? 3 : 1;
  const type = placeAt(objectType(apiVersion, kind) ?? '', path.slice(0, -up))?.type;
  const row = Object.entries(references).find(([field, one]) => one.keys && field.startsWith(`${type}.`));
  if (!row) return undefined;
  const field = row[0].slice(row[0].indexOf('.') + 1);
  const name = unquoted(siblings.get(field) ?? '') || (stringAt(around(context, up), field) ?? '');
  return keysNamed(row[1].kind === 'Secret' ? 'Secret' : 'ConfigMap', name, context);
}

async function keysNamed(
  kind: 'Secret' | 'ConfigMap',
  name: string,
  { sources: { scope, cluster }, writing: { namespace } }: Context,
): Promise<readonly Value[]> {
  if (name === '') return [];
  const values: Value[] = [];
  for (const one of scope.closest(scope.named(kind, namespace, name))) {
    for (const value of keysIn(one.object) ?? []) values.push({ value, from: `${kind} ${name}` });
  }
  for (const value of (await cluster?.keys(kind, namespace, name)) ?? [])
    values.push({ value, from: inCluster() });
  return distinct(values);
}

function ownPorts({ cursor, writing }: Context): readonly Value[] {
  const start = cursor.path.findIndex((step) => step === 'containers' || step === 'initContainers');
  const container = at(writing.node, ...cursor.path.slice(0, start + 2));
  return start < 0 ? [] : portsIn(container);
}

function portsIn(container: ReturnType<typeof at>, from?: string): readonly Value[] {
  const ports = mapsAt(container, 'ports').flatMap(({ map }) => {
    const number = scalarAt(map, 'containerPort')?.value;
    const text = typeof number === 'number' ? String(number) : undefined;
    const name = stringAt(map, 'name');
    const origin = [text, from].filter((part) => part !== undefined).join(' · ');
    return name !== undefined
      ? [{ value: name, from: origin }]
      : text !== undefined
        ? [{ value: text, from }]
        : [];
  });
  return distinct(ports);
}

function targetPorts({ sources: { scope }, writing }: Context): readonly Value[] {
  const selector = labelsIn(mapAt(writing.node, 'spec', 'selector'));
  const selected = scope.closest(scope.labelled(selector));
  return distinct(
    selected.flatMap(({ workload, object }) =>
      containersOf(workload.podSpec).flatMap(({ node }) =>
        portsIn(node, `${object.kind} ${object.name ?? ''}`),
      ),
    ),
  );
}

async function nodeLabelKeys({ sources }: Context): Promise<readonly Value[]> {
  return [...(await nodeLabels(sources)).keys()].map((value) => ({ value }));
}

async function nodeLabelValues({ cursor, sources, writing }: Context): Promise<readonly Value[]> {
  const holder = mapAt(writing.node, ...cursor.path.slice(0, cursor.path.lastIndexOf('values')));
  const key = unquoted(cursor.keys.get('key') ?? '') || stringAt(holder, 'key');
  const values = key === undefined ? undefined : (await nodeLabels(sources)).get(key);
  return [...(values ?? [])].filter((value) => value !== '').map((value) => ({ value }));
}
