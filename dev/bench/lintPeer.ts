import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { runChild } from '../lib/child.ts';
import { cache } from '../lib/paths.ts';
import { startCluster } from '../cluster/cluster.ts';

// Runs yaml-language-server as a library in this process, without its server's debounce of 200 ms and without
// serialization.

const version = '1.25.0';
const folder = join(cache, `yaml-language-server-${version}`);

export type Validate = (text: string) => readonly unknown[] | Promise<readonly unknown[]>;

interface Schema {
  readonly oneOf: readonly object[];
  readonly definitions: Readonly<Record<string, object>>;
}

interface Library {
  readonly getLanguageService: (context: object) => {
    configure(settings: object): void;
    doValidation(document: object, isKubernetes: boolean): Promise<readonly unknown[]>;
  };
}

interface Texts {
  readonly TextDocument: {
    create(uri: string, language: string, version: number, text: string): object;
  };
}

/**
 * Installs the package on demand, because it takes 27 MB and only this benchmark needs it. Returns its
 * folder.
 */
export async function installPeer(): Promise<string> {
  const library = join(folder, 'node_modules/yaml-language-server');
  if (existsSync(library)) return library;
  await mkdir(folder, { recursive: true });
  const specifier = `yaml-language-server@${version}`;
  const args = [
    'install',
    '--prefix',
    folder,
    '--no-save',
    '--no-audit',
    '--no-fund',
    '--ignore-scripts',
    specifier,
  ];
  if ((await runChild('npm', args, { stdout: 'stderr' })) !== 0)
    throw new Error(`Can't install ${specifier}`);
  return library;
}

interface OpenApi {
  readonly definitions: Readonly<Record<string, Definition>>;
}

interface Definition {
  readonly type?: string;
  readonly properties?: Readonly<Record<string, object>>;
  readonly 'x-kubernetes-group-version-kind'?: readonly { group: string; version: string; kind: string }[];
}

/**
 * Generates a strict JSON schema from a running API server's OpenAPI document. It matches the published
 * Kubernetes schema.
 */
export async function kubernetesSchema(): Promise<Schema> {
  const { definitions } = JSON.parse(await openApi()) as OpenApi;
  const oneOf: object[] = [];
  const strict = Object.entries(definitions).map(([name, definition]): [string, object] => {
    const kinds = definition['x-kubernetes-group-version-kind'] ?? [];
    const properties = { ...definition.properties };
    if (kinds.length === 1 && 'kind' in properties) {
      const [{ group, version: served, kind }] = kinds as [{ group: string; version: string; kind: string }];
      properties['apiVersion'] = { type: 'string', enum: [group === '' ? served : `${group}/${served}`] };
      properties['kind'] = { type: 'string', enum: [kind] };
      oneOf.push({ $ref: `#/definitions/${name}` });
    }
    const closed = definition.properties ? { properties, additionalProperties: false } : {};
    const required = kinds.length === 1 ? { required: ['apiVersion', 'kind'] } : {};
    return [name, { ...definition, ...closed, ...required }];
  });
  return { oneOf, definitions: Object.fromEntries(strict) };
}

async function openApi(): Promise<string> {
  const kept = join(folder, 'openapi.json');
  if (existsSync(kept)) return readFile(kept, 'utf8');
  const cluster = await startCluster({ nodes: 0 });
  try {
    const response = await cluster.must(['get', '--raw', '/openapi/v2']);
    await writeFile(kept, response);
    return response;
  } finally {
    await cluster.stop();
  }
}

/** Validates each text as a new version of the same document. */
export function peerValidator(library: string, schema: Schema): Validate {
  const load = createRequire(join(library, 'package.json'));
  const { getLanguageService } = load(library) as Library;
  const { TextDocument } = load('vscode-languageserver-textdocument') as Texts;
  const refuse = (uri: string): Promise<string> => Promise.reject(new Error(`Not found: ${uri}`));
  const service = getLanguageService({
    schemaRequestService: refuse,
    workspaceContext: { resolveRelativePath: (path: string) => path },
  });
  const at = 'file:///kubernetes.json';
  service.configure({
    validate: true,
    isKubernetes: true,
    yamlVersion: '1.1',
    schemas: [{ uri: at, fileMatch: ['*.yaml'], schema }],
  });
  let version = 0;
  return (text) =>
    service.doValidation(TextDocument.create('file:///typed.yaml', 'yaml', version++, text), true);
}
