// Generates the Kubernetes field data in src/manifests/schema and src/manifests/language:
// `npm run update:kubernetes -- [1.38.0]`. Adds the given release to src/manifests/schema/releases.json,
// replacing any earlier patch release of the same minor version. Uses Go to download the sources.
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import known from '../src/manifests/schema/releases.json' with { type: 'json' };
import { kinds } from '../src/manifests/schema/kinds.ts';

interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly format?: string;
  readonly description?: string;
  readonly items?: Schema;
  readonly additionalProperties?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly 'x-kubernetes-group-version-kind'?: readonly Readonly<
    Record<'group' | 'version' | 'kind', string>
  >[];
}

/** A field, as defined by the newest Kubernetes version that includes it. */
interface Field {
  readonly word: string;
  readonly doc: string;
  readonly since: number;
  until: number;
}

interface Type {
  readonly since: number;
  until: number;
  readonly fields: Map<string, Field>;
}

const minorOf = (release: string): number => Number(release.split('.')[1]);

const [added] = process.argv.slice(2);
const releases = known
  .filter((release) => added === undefined || minorOf(release) !== minorOf(added))
  .concat(added ?? [])
  .sort((a, b) => minorOf(a) - minorOf(b));

/** Downloads a Go module if necessary, and returns its source folder. */
function moduleFolder(module: string): string {
  const go = spawnSync('go', ['mod', 'download', '-json', module], { cwd: '/', encoding: 'utf8' });
  if (go.error) throw go.error;
  const answer = JSON.parse(go.stdout || '{}') as { readonly Dir?: string; readonly Error?: string };
  if (answer.Dir === undefined) throw new Error(answer.Error ?? go.stderr);
  return answer.Dir;
}

const scalars: Readonly<Record<string, string>> = {
  'string|': 'string',
  'string|byte': 'bytes',
  'string|date-time': 'time',
  'string|int-or-string': 'intOrString',
  'integer|int32': 'int32',
  'integer|int64': 'int64',
  'number|double': 'double',
  'boolean|': 'boolean',
  'object|': 'any',
};

/**
 * Collects the types used by the kinds in `kinds.ts`, keyed by name. `definitions` comes from one release's
 * OpenAPI document.
 */
function typesOf(definitions: Readonly<Record<string, Schema>>): ReadonlyMap<string, Schema> {
  const types = new Map<string, Schema>();
  const open = Object.keys(definitions).filter((id) =>
    definitions[id]?.['x-kubernetes-group-version-kind']?.some(({ group, version, kind }) =>
      kinds.some(
        (known) =>
          known.kind === kind && known.apiVersion === (group === '' ? version : `${group}/${version}`),
      ),
    ),
  );
  const found = new Set<string>();
  for (let id = open.pop(); id !== undefined; id = open.pop()) {
    if (found.has(id)) continue;
    found.add(id);
    const definition = definitions[id];
    if (!definition?.properties) continue;
    const name = shortName(id);
    if (types.has(name)) throw new Error(`Duplicate type name ${name}: ${id}`);
    types.set(name, definition);
    const references = JSON.stringify(definition.properties).matchAll(/"#\/definitions\/([^"]+)"/g);
    for (const [, other = ''] of references) open.push(other);
  }
  return types;
}

const shortName = (id: string): string => id.slice(id.lastIndexOf('.') + 1);

/**
 * Returns a field's type in the format of tables.json: `[]` for lists, `{}` for maps, then a scalar or the
 * name of a type.
 */
function wordOf(schema: Schema, definitions: Readonly<Record<string, Schema>>): string {
  if (schema.$ref !== undefined) {
    const id = schema.$ref.replace('#/definitions/', '');
    if (id.endsWith('.Quantity')) return 'quantity';
    const definition = definitions[id] ?? {};
    return definition.properties ? shortName(id) : wordOf(definition, definitions);
  }
  if (schema.items) return `[]${wordOf(schema.items, definitions)}`;
  if (schema.additionalProperties) return `{}${wordOf(schema.additionalProperties, definitions)}`;
  const word = scalars[`${schema.type ?? 'object'}|${schema.format ?? ''}`];
  if (word === undefined) throw new Error(`Unknown schema: ${JSON.stringify(schema)}`);
  return word;
}

function allTypes(): ReadonlyMap<string, Type> {
  const all = new Map<string, Type>();
  // Start with the newest release, because its definitions take precedence.
  for (const release of releases.toReversed()) {
    const since = minorOf(release);
    const file = join(moduleFolder(`k8s.io/kubernetes@v${release}`), 'api/openapi-spec/swagger.json');
    const { definitions } = JSON.parse(readFileSync(file, 'utf8')) as { definitions: Record<string, Schema> };
    for (const [name, schema] of typesOf(definitions)) {
      const known = all.get(name);
      const type: Type = { fields: new Map(), until: since, ...known, since };
      all.set(name, type);
      for (const [key, value] of Object.entries(schema.properties ?? {})) {
        const word = `${wordOf(value, definitions)}${schema.required?.includes(key) ? '!' : ''}`;
        type.fields.set(key, {
          word,
          doc: plain(value.description),
          until: since,
          ...type.fields.get(key),
          since,
        });
      }
    }
  }
  return new Map([...all].sort(([a], [b]) => (a < b ? -1 : 1)));
}

const plain = (text = ''): string => text.replace(/\s+/g, ' ').trim();

/**
 * Returns `@34` for fields added in 1.34, and `@35-35` for fields that only 1.35 has. Returns nothing for
 * fields that exist in the same versions as their type.
 */
function versionsOf(field: Field, type: Type): string {
  if (field.until < type.until) return `@${field.since}-${field.until}`;
  return field.since > type.since ? `@${field.since}` : '';
}

function tablesOf(types: ReadonlyMap<string, Type>): Readonly<Record<string, string>> {
  return Object.fromEntries(
    [...types].map(([name, type]) => {
      const fields = [...type.fields].sort(([a], [b]) => (a < b ? -1 : 1));
      return [name, fields.map(([key, field]) => `${key}:${field.word}${versionsOf(field, type)}`).join(' ')];
    }),
  );
}

/**
 * Returns the names of the types that manifests can contain. Excludes types that only `status` and
 * `managedFields` use.
 */
function written(types: ReadonlyMap<string, Type>): ReadonlySet<string> {
  const found = new Set<string>();
  const open = kinds.map(({ kind }) => kind);
  for (let name = open.pop(); name !== undefined; name = open.pop()) {
    const type = types.get(name);
    if (!type || found.has(name)) continue;
    found.add(name);
    for (const [key, { word }] of type.fields) {
      if (key !== 'status' && key !== 'managedFields') open.push(word.replace(/^[[\]{}]*|!$/g, ''));
    }
  }
  return found;
}

function docsOf(types: ReadonlyMap<string, Type>, names: ReadonlySet<string>): unknown {
  const docs: Record<string, Record<string, string>> = {};
  for (const [name, { fields }] of types) {
    if (!names.has(name)) continue;
    const own = [...fields].map(([key, { doc }]) => [key, doc] as const).filter(([, doc]) => doc !== '');
    docs[name] = Object.fromEntries(own.sort(([a], [b]) => (a < b ? -1 : 1)));
  }
  return docs;
}

/** Maps each gated field (`Type.field`) to its feature gate, based on the comments in k8s.io/api. */
function gatedFields(folder: string): ReadonlyMap<string, string> {
  const gated = new Map<string, string>();
  for (const group of new Set(kinds.map(({ apiVersion }) => apiVersion))) {
    const [name = '', version = ''] = group.includes('/') ? group.split('/') : ['core', group];
    const source = readFileSync(join(folder, name.split('.')[0] ?? '', version, 'types.go'), 'utf8');
    for (const [, type = '', body = ''] of source.matchAll(/^type (\w+) struct \{\n([^]*?)^\}/gm)) {
      let gate: string | undefined;
      for (const line of body.split('\n')) {
        gate = /^\s*\/\/ \+featureGate=(\w+)/.exec(line)?.[1] ?? gate;
        const field = /^\s*\w.*`json:"(\w+)/.exec(line)?.[1];
        if (field === undefined) continue;
        if (gate !== undefined) gated.set(`${type}.${field}`, gate);
        gate = undefined;
      }
    }
  }
  return gated;
}

/**
 * Maps each feature gate to the first minor version that enables it by default, or to undefined if there is
 * none.
 */
function enablingVersions(folder: string): ReadonlyMap<string, number | undefined> {
  const source = readFileSync(join(folder, 'pkg/features/kube_features.go'), 'utf8');
  const gates = new Map<string, number | undefined>();
  for (const [, gate = '', body = ''] of source.matchAll(/^\t(\w+): \{\n([^]*?)^\t\}/gm)) {
    const minors = [...body.matchAll(/MustParse\("1\.(\d+)"\), Default: (\w+)/g)];
    if (minors.length > 0)
      gates.set(gate, minors.map(([, minor, on]) => (on === 'true' ? Number(minor) : 0)).find(Boolean));
  }
  return gates;
}

// The comments in k8s.io/api omit these feature gates or get them wrong.
const corrections: readonly (readonly [string, string])[] = [
  ['Lifecycle.stopSignal', 'ContainerStopSignals'],
  ['Volume.image', 'ImageVolume'],
  ['VolumeProjection.podCertificate', 'PodCertificateRequest'],
];

/**
 * Returns the fields whose feature gate is off by default in some releases. `on` is the first minor version
 * in which the gate is on by default.
 */
function gatesOf(types: ReadonlyMap<string, Type>, names: ReadonlySet<string>): unknown {
  const enabled = new Map(
    releases.flatMap((release) => [...enablingVersions(moduleFolder(`k8s.io/kubernetes@v${release}`))]),
  );
  const gated = new Map([
    ...releases.flatMap((release) => [...gatedFields(moduleFolder(`k8s.io/api@v0${release.slice(1)}`))]),
    ...corrections,
  ]);
  const gates: Record<string, { gate: string; on: number | undefined }> = {};
  for (const [name, gate] of [...gated].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const [type = '', key = ''] = name.split('.');
    const field = types.get(type)?.fields.get(key);
    if (!field || !names.has(type) || key === 'status') continue;
    if (!enabled.has(gate)) throw new Error(`${name} has the unknown feature gate ${gate}.`);
    const on = enabled.get(gate);
    if (on === undefined || on > field.since) gates[name] = { gate, on };
  }
  return gates;
}

function write(path: string, data: unknown): void {
  writeFileSync(new URL(`../${path}`, import.meta.url), `${JSON.stringify(data, null, 2)}\n`);
}

const types = allTypes();
const own = written(types);
writeFileSync(
  new URL('../src/manifests/schema/releases.json', import.meta.url),
  `[${releases.map((release) => `"${release}"`).join(', ')}]\n`,
);
write('src/manifests/schema/tables.json', tablesOf(types));
write('src/manifests/schema/gates.json', gatesOf(types, own));
write('src/manifests/language/fieldDocs.json', docsOf(types, own));
