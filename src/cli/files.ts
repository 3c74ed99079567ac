import { createReadStream, existsSync } from 'node:fs';
import { realpath, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { memo } from '../base/memo.ts';
import { anyOf } from '../base/patterns.ts';
import { decodeText } from '../base/text.ts';
import { ignoring } from '../manifests/workspace/gitIgnore.ts';
import { kluctlNames } from '../manifests/yaml/kluctl.ts';
import { MAX_MANIFEST_MB } from '../manifests/yaml/parse.ts';
import { filesBelow, foldersAround, isYaml, pathFrom, readTextFile } from '../render/files.worker.ts';
import { Boundary, ifReadable } from '../render/links.worker.ts';
import type { Repositories } from '../render/repository.worker.ts';
import { parseLazily } from '../render/trace.ts';
import { type Coverage, setsInText } from './coverage.ts';
import { type Options, UsageError } from './options.ts';
import type { NamedFile } from './result.ts';

/** The files from which other tools generate manifests. */
const OTHER_SOURCE = anyOf(
  /\.(?:j2|jinja2?|jsonnet|libsonnet|cue|tf|tftpl|tpl|tmpl|gotmpl|template|erb)$/i, // db.jsonnet
  /\.(?:dhall|pkl|k|nix|sh|json|ya?ml\.\w+)$/i, // db.yaml.in
);

const KLUCTL = 'part of a Kluctl project, which only Kluctl can render';

/** Reading `manifest` parses the file, which takes about 60 times its size in memory. */
export interface GivenFile extends NamedFile {
  readonly text: string;
  /** False if the file has no Kubernetes objects, not even incomplete or nested ones. */
  readonly mayHaveObjects: boolean;
}

/** The files in the arguments. */
export class GivenFiles {
  /** By URI. */
  readonly files = new Map<string, GivenFile>();
  /** The folders that symbolic links must not leave: the current one, and those in the arguments. */
  readonly workspace = [process.cwd()];
  readonly #options: Options;
  readonly #repositories: Repositories;
  readonly #coverage: Coverage;
  readonly #excluded: ReturnType<typeof ignoring>;
  readonly #seen = new Set<string>();
  /** By folder. */
  readonly #isKluctlRoot = new Map<string, boolean>();

  constructor(options: Options, repositories: Repositories, coverage: Coverage) {
    this.#options = options;
    this.#repositories = repositories;
    this.#coverage = coverage;
    this.#excluded = ignoring(options.exclude.map((pattern) => pattern.replace(/^\.\//, '/')));
  }

  /** @throws UsageError or an error of the file system if a path is wrong */
  async read(): Promise<void> {
    const { paths, stdinName, values } = this.#options;
    const given = paths.filter((path) => path !== '-');
    for (const path of given) if ((await stat(path)).isDirectory()) this.workspace.push(resolve(path));
    for (const path of given) {
      const reason = this.#whyExcluded(path);
      if (this.workspace.includes(resolve(path))) await this.#readFolder(path);
      else if (reason !== undefined) this.#coverage.skipPath(path, reason);
      else await this.#readFile(path);
    }
    // An editor can send unsaved text through standard input. Prefer this text to the file on disk.
    if (paths.includes('-')) {
      const text = await readLimited(stdinName, process.stdin);
      // Only `--stdin-filename` can place the text in a project.
      if (isYaml(stdinName) && this.#isOfKluctl(stdinName)) this.#coverage.skipPath(stdinName, KLUCTL);
      else this.add(stdinName, text);
    }
    // A mistyped path in a CI configuration must not look like a clean result.
    if (paths.length > 0 && this.files.size === 0 && this.#coverage.isEmpty)
      throw new UsageError(`No YAML files in ${paths.join(', ')}.`);
    for (const name of values) {
      // Helm reads the file again, and would find a pipe empty.
      if (!(await stat(name)).isFile()) throw new UsageError(`--values requires a regular file: ${name}`);
      this.add(name, await readLimited(name, createReadStream(name)));
    }
  }

  add(name: string, text: string): void {
    const uri = pathToFileURL(name).href;
    this.files.set(
      uri,
      Object.assign(parseLazily({ uri, text }), { name, mayHaveObjects: mayHaveObjects(text) }),
    );
  }

  isExcluded(path: string): boolean {
    return this.#whyExcluded(path) !== undefined;
  }

  #whyExcluded(path: string, isFolder = false): string | undefined {
    if (this.#matchesExclude(path, isFolder)) return 'excluded';
    return !isFolder && this.#isOfKluctl(path) ? KLUCTL : undefined;
  }

  #isOfKluctl(path: string): boolean {
    return foldersAround(dirname(resolve(path))).some((folder) =>
      memo(this.#isKluctlRoot, folder, () => kluctlNames.some((name) => existsSync(join(folder, name)))),
    );
  }

  /** Returns whether `--exclude` matches a path, as seen from the current folder or a given one. */
  #matchesExclude(path: string, isFolder: boolean): boolean {
    return this.workspace
      .map((folder) => pathFrom(folder, path))
      .filter((inner) => inner !== '' && !inner.startsWith('../'))
      .some((inner) => this.#excluded.ignores(isFolder ? `${inner}/` : inner));
  }

  async #readFolder(folder: string): Promise<void> {
    const repository = await this.#repositories.around(resolve(folder), this.workspace);
    // Whoever names an ignored folder, such as one with generated manifests, wants it checked.
    const respectsGit = !(await repository.ignores(folder, true));
    const whyUnwanted = async (path: string, isFolder: boolean): Promise<string | undefined> => {
      if (respectsGit && (await repository.ignores(path, isFolder))) return 'listed in .gitignore';
      if (await isGoVendorFolder(path)) return 'dependencies of a Go module';
      return !isFolder && repository.skipsAsSnapshot(path)
        ? 'test snapshots; name them to check them'
        : undefined;
    };
    const isWanted = async (path: string, isFolder: boolean): Promise<boolean> => {
      if (!isFolder && !isYaml(path) && !OTHER_SOURCE.test(path)) return false;
      const reason = this.#whyExcluded(path, isFolder) ?? (await whyUnwanted(path, isFolder));
      if (reason !== undefined && (isFolder || isYaml(path)))
        this.#coverage.skipPath(
          isFolder ? `${path}/` : path,
          reason,
          setsInText((await readTextFile(path)) ?? ''),
        );
      return reason === undefined;
    };
    const { files, outside } = await filesBelow(folder, await Boundary.of(this.workspace), isWanted);
    for (const link of outside)
      this.#coverage.skipPath(link, 'a symbolic link that leaves the current folder and the given ones');
    for (const name of files) {
      if (!isYaml(name)) await this.#countOtherSource(name);
      else if (await ifReadable(realpath(name))) await this.#readFile(name);
      else this.#coverage.skipPath(name, 'broken symbolic link');
    }
  }

  async #countOtherSource(name: string): Promise<void> {
    const sets = setsInText((await readTextFile(name)) ?? '');
    const reason = name.endsWith('.json') ? 'JSON; name the file to check it' : 'a template of another tool';
    if (sets > 0) this.#coverage.skipPath(name, reason, sets);
  }

  async #readFile(name: string): Promise<void> {
    const real = (await ifReadable(realpath(name))) ?? name;
    if (this.#seen.has(real)) return;
    this.#seen.add(real);
    this.add(name, await readLimited(name, createReadStream(name)));
  }
}

/** @throws UsageError as soon as the input exceeds the limit. It can be a pipe, whose size is unknown. */
async function readLimited(name: string, input: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of input) {
    size += chunk.length;
    if (size > MAX_MANIFEST_MB << 20)
      throw new UsageError(
        `${name} is larger than ${MAX_MANIFEST_MB} MB. Split it, or leave it out, for example with --exclude.`,
      );
    chunks.push(chunk);
  }
  return decodeText(Buffer.concat(chunks));
}

async function isGoVendorFolder(path: string): Promise<boolean> {
  return basename(path) === 'vendor' && (await ifReadable(stat(join(path, 'modules.txt')))) !== undefined;
}

/** Accepts all that `isForKubernetes` and `embeddedSets` can find, and Secrets, which must be masked. */
function mayHaveObjects(text: string): boolean {
  if (/\bapiVersion["']?\s*:/i.test(text) || /StatefulSet|DaemonSet|kind\W{1,9}Secret/.test(text))
    return true;
  return /\bkind["']?\s*:/i.test(text) && /\bmetadata["']?\s*:/.test(text);
}
