import { readFile, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as l10n from '@vscode/l10n';
import { YAMLException } from 'js-yaml';
import { UserError } from '../../base/errors.ts';
import { decodeText, LineMap } from '../../base/text.ts';
import { isKustomization, kustomizationNames } from '../../manifests/yaml/kustomization.ts';
import type { YamlNode } from '../../manifests/yaml/nodes.ts';
import { MAX_MANIFEST_MB, parse, pasteError } from '../../manifests/yaml/parse.ts';
import { Boundary, ifReadable } from '../links.worker.ts';
import type { SourceFile } from '../protocol.ts';
import { unambiguousYaml } from './unambiguousYaml.ts';

// The fields whose values Kustomize loads, in kustomizations and in the configurations of built-in plugins.
// They follow the calls of `Loader.Load` and `Loader.New` in sigs.k8s.io/kustomize/api.
const RESOURCE_FIELDS = ['resources', 'bases', 'components'];
const PLUGIN_FIELDS = ['generators', 'transformers', 'validators'];
const FILE_FIELDS = [
  'crds',
  'configurations',
  'patchesstrategicmerge',
  'path',
  'paths',
  'targetfilepath',
  'files',
  'env',
  'envs',
];
const LOADING_FIELDS = new Set([...RESOURCE_FIELDS, ...PLUGIN_FIELDS, ...FILE_FIELDS]);

/** The fields of a kustomization that can't give a plugin another file to load. */
const PASSIVE_FIELDS = new Set([...RESOURCE_FIELDS, 'apiversion', 'kind', 'metadata', 'namespace']);

/** Matches a URL, Git repository or Windows share (Kustomize's `IsRemoteFile`, `NewRepoSpecFromURL`). */
const REMOTE = /^(?:git::)?(?:https?:|(?:ssh|file):\/\/|[a-z][\w.-]*@|github\.com[:/])|^[\\/]{2}/i;

export interface References {
  /** The URLs and Git repositories. */
  readonly remote: readonly string[];
  /** The YAML files. A kustomization comes before the files that it refers to. */
  readonly sources: readonly SourceFile[];
  /** The URIs of all local files, including those that would be read if they existed. */
  readonly files: readonly string[];
  /** Why `remote` may be incomplete. */
  readonly uncertainty?: string | undefined;
  /** The URI of the file whose YAML is the cause of `uncertainty` or `refusal`. */
  readonly unreadable?: string | undefined;
  /** Why the kustomization must not be built. */
  readonly refusal?: UserError;
}

/** Returns what a kustomization and its local bases load. Kustomize itself reports missing files. */
export async function kustomizeReferences(folder: string, workspace: readonly string[]): Promise<References> {
  let walk: Walk | undefined;
  try {
    walk = new Walk(await Boundary.around(folder, workspace));
    await walk.visit(folder, false);
    const { remote, sources, files, uncertainty, unreadable } = walk;
    return {
      remote: [...remote],
      sources: [...sources.values()],
      files: [...files],
      uncertainty,
      unreadable,
    };
  } catch (refusal) {
    if (!(refusal instanceof UserError)) throw refusal;
    const unread = { uri: pathToFileURL(join(folder, 'kustomization.yaml')).href, text: '' };
    const sources = walk?.sources.size ? [...walk.sources.values()] : [unread];
    return { remote: [], sources, files: [...(walk?.files ?? [])], refusal, unreadable: walk?.unreadable };
  }
}

interface Reference {
  readonly field: string;
  readonly target: string;
}

class Walk {
  readonly remote = new Set<string>();
  readonly sources = new Map<string, SourceFile>();
  readonly files = new Set<string>();
  uncertainty: string | undefined;
  unreadable: string | undefined;
  readonly #boundary: Boundary;
  readonly #visited = new Set<string>();

  constructor(boundary: Boundary) {
    this.#boundary = boundary;
  }

  /**
   * Visits a file, or the kustomization in a folder.
   * @param path the name that the user knows
   * @param hasPlugins true if its objects configure generators or transformers
   */
  async visit(path: string, hasPlugins: boolean): Promise<void> {
    const real = await this.#boundary.resolve(path);
    const key = `${hasPlugins} ${real}`;
    if (real === undefined || this.#visited.has(key)) return;
    this.#visited.add(key);
    const text = await this.#read(path);
    if (text !== undefined && hasPlugins) this.#notePlugins(text, path);
    for (const name of text === undefined ? kustomizationNames : []) {
      const file = join(path, name);
      this.#expect(file);
      const roots = this.#parse((await this.#read(file)) ?? '', file);
      if (hasPlugins && roots.some(changesObjects))
        this.uncertainty ??= l10n.t('{0} can change what a generator or transformer loads', file);
      for (const { field, target } of roots.flatMap(referencesIn)) {
        const isPlugin = PLUGIN_FIELDS.includes(field);
        if (isPlugin && target.includes(':') && !REMOTE.test(target)) this.#notePlugins(target, file);
        await this.#follow(target, path, real, isPlugin || hasPlugins);
      }
    }
  }

  /** Kustomize resolves references from the real folder. */
  async #follow(target: string, folder: string, realFolder: string, hasPlugins: boolean): Promise<void> {
    const path = resolve(realFolder, target);
    // A file can have a name like `me@a.yaml`.
    if (REMOTE.test(target) && (/:|^[\\/]/.test(target) || !(await ifReadable(stat(path)))))
      return void this.remote.add(target);
    const real = await this.#boundary.resolve(path);
    const known = resolve(folder, target);
    if (real === undefined) return this.#expect(known, join(known, 'kustomization.yaml'));
    await this.visit((await this.#boundary.resolve(known)) === real ? known : real, hasPlugins);
  }

  /** The output must follow when a missing file or base appears. */
  #expect(...paths: readonly string[]): void {
    for (const path of paths) this.files.add(pathToFileURL(path).href);
  }

  /** Plugins load only files, and Kustomize rejects those outside its folder, even behind links. */
  #notePlugins(text: string, file: string): void {
    for (const { target } of this.#parse(text, file).flatMap(referencesIn))
      if (/^(?:https?:|[\\/]{2})/i.test(target)) this.remote.add(target);
  }

  async #read(file: string): Promise<string | undefined> {
    const real = await this.#boundary.resolve(file);
    const found = real === undefined ? undefined : await ifReadable(stat(real));
    // Reading a pipe or a device never ends.
    if (real === undefined || !found?.isFile()) return undefined;
    if (found.size > MAX_MANIFEST_MB << 20) {
      const message = l10n.t('{0} is larger than {1} MB.', file, MAX_MANIFEST_MB);
      throw new UserError({ code: 'invalid', message });
    }
    const bytes = await ifReadable(readFile(real));
    const uri = pathToFileURL(file).href;
    this.files.add(uri);
    if (bytes && (isKustomization(uri) || /\.(?:ya?ml|json)$/i.test(uri)))
      this.sources.set(uri, { uri, text: decodeText(bytes) });
    // Kustomize's parsers may differ in how they read UTF-16, so the search for downloads must see it, and
    // reject it.
    return bytes?.toString();
  }

  #parse(text: string, file: string): readonly YamlNode[] {
    let roots: readonly YamlNode[] | undefined;
    try {
      roots = unambiguousYaml(text);
    } catch (error) {
      if (!(error instanceof YAMLException)) throw error;
      this.#refuse(file, (error.mark?.line ?? 0) + 1, error.reason);
    }
    if (roots) return roots;
    // No-break spaces can be valid YAML, but are never meant.
    const pasted = pasteError(parse(text));
    if (pasted) this.#refuse(file, new LineMap(text).positionAt(pasted.range.start).line + 1, pasted.reason);
    if (this.uncertainty !== undefined) return [];
    this.unreadable = pathToFileURL(file).href;
    // In UTF-16, a zero byte follows each CR.
    this.uncertainty = /\r(?![\n\0])/.test(text)
      ? l10n.t('{0} has CR line endings instead of LF', file)
      : l10n.t('{0} has unusual YAML that could hide a download', file);
    return [];
  }

  #refuse(file: string, line: number, reason: string): never {
    this.unreadable = pathToFileURL(file).href;
    const message = l10n.t('Invalid YAML in {0}, line {1}: {2}.', file, line, reason);
    throw new UserError({ code: 'invalid', message });
  }
}

/** Go ignores the case of field names, and also reads `ſ` as `s`. */
function fieldName(key: string): string {
  return key.toUpperCase().toLowerCase();
}

function changesObjects(root: YamlNode): boolean {
  return root.type === 'map' && [...root.byKey.keys()].some((key) => !PASSIVE_FIELDS.has(fieldName(key)));
}

/** Includes duplicate and overridden keys. */
function referencesIn(node: YamlNode): readonly Reference[] {
  if (node.type === 'scalar') return [];
  if (node.type === 'seq') return node.items.flatMap(({ value }) => referencesIn(value));
  return node.entries.flatMap(({ key, value }) => {
    const field = fieldName(key);
    const items = value.type === 'seq' ? value.items.map((item) => item.value) : [value];
    const scalars = LOADING_FIELDS.has(field) ? items.filter((item) => item.type === 'scalar') : [];
    // A generator's file can be written as `key=path`, with any key.
    const targets = scalars.map(({ text }) => (field === 'files' ? text.slice(text.indexOf('=') + 1) : text));
    return [...targets.map((target) => ({ field, target })), ...referencesIn(value)];
  });
}
