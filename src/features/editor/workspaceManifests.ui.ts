import * as vscode from 'vscode';
import { DisposableStore } from '../../base/disposable.ts';
import { Emitter } from '../../base/emitter.ts';
import { UserError } from '../../base/errors.ts';
import { pendingWork } from '../../base/pendingWork.ts';
import { decodeText } from '../../base/text.ts';
import type { ManifestFile } from '../../manifests/workspace/file.ts';
import { isSnapshot } from '../../manifests/workspace/snapshots.ts';
import { isKustomization, kustomizationNames } from '../../manifests/yaml/kustomization.ts';
import { type Manifest, MAX_MANIFEST_MB, parse } from '../../manifests/yaml/parse.ts';
import type { WorkspaceSearch } from './workspaceSearch.ui.ts';

const pattern = '**/*.{yaml,yml}';
const excluded = '**/{node_modules,.git,vendor,dist}/**';

const kustomizationPattern = `**/{${kustomizationNames.join()}}`;

/** The limit for indexed files, and again for those near each open file. Kustomizations don't count. */
const mostFiles = 500;
const largestFile = 256 * 1024;
/** The number of files that are read at a time. */
const BATCH_SIZE = 25;
/** The time (ms) that a copy gets to fill a new folder. */
const COPY_DELAY = 300;

function isSkipped(uri: vscode.Uri): boolean {
  const isForeign = /\/(node_modules|\.git|vendor|dist)\//.test(uri.path);
  return isForeign || isExcluded(uri) || isSnapshot(vscode.workspace.asRelativePath(uri, false));
}

/** Returns whether a file or folder is in one of the folders of the setting `kubesets.lint.exclude`. */
export function isExcluded(uri: vscode.Uri): boolean {
  const folders = vscode.workspace
    .getConfiguration('kubesets.lint', uri)
    .get<readonly string[]>('exclude', []);
  const path = `/${vscode.workspace.asRelativePath(uri, false)}/`;
  return folders.some((folder) => {
    const steps = folder.split('/').filter((step) => !['', '.', '**'].includes(step));
    return path.includes(`/${steps.join('/')}/`);
  });
}

/**
 * Indexes the manifests on disk, so that references to other files can be resolved. The files are read when
 * the first manifest is opened, and again when they change.
 */
export class WorkspaceManifests extends DisposableStore {
  readonly #files = new Map<string, ManifestFile>();
  readonly #changed = this.add(new Emitter<void>());
  readonly #log: (message: string) => void;
  #search: Promise<WorkspaceSearch> | undefined;
  #isComplete = true;
  #isSearchDue = false;
  readonly #included = new Set<string>();
  #reading: Promise<void> | undefined;
  #completing: Promise<void> | undefined;
  /** A rename searches twice, before and after the new name is typed. The next change on disk frees this. */
  #lastFound = new Map<string, ManifestFile>();

  readonly onDidChange = this.#changed.event;

  constructor({ log }: { readonly log: (message: string) => void }) {
    super();
    this.#log = log;
    this.add(this.onDidChange(() => this.#lastFound.clear()));
  }

  /** Starts reading. Until a file is read, it is missing from {@link files}. */
  start(): void {
    if (this.#reading || this.isDisposed) return;
    const watcher = this.add(vscode.workspace.createFileSystemWatcher(pattern));
    const again = (uri: vscode.Uri): void =>
      void pendingWork.track(this.#read(uri)).then(() => this.#changed.fire());
    watcher.onDidCreate(again);
    watcher.onDidChange(again);
    // VS Code can report a folder without its files, so `pattern` wouldn't match.
    const folders = this.add(vscode.workspace.createFileSystemWatcher('**', false, true));
    folders.onDidCreate((uri) => void pendingWork.track(this.#created(uri)));
    folders.onDidDelete((uri) => this.#forget(uri.toString()));
    this.#reading = pendingWork.track(this.#readAll());
  }

  /** Removes a file, or all files of a folder. */
  #forget(uri: string): void {
    const inFolder = [...this.#files.keys()].filter((key) => key.startsWith(`${uri}/`));
    for (const key of inFolder) this.#files.delete(key);
    if (this.#files.delete(uri) || inFolder.length > 0) this.#changed.fire();
  }

  /** Searches again after a folder has been added or renamed. */
  async #created(uri: vscode.Uri): Promise<void> {
    const isWanted = !isSkipped(uri) && (await (await this.#searching()).isWantedFolder(uri));
    if (!isWanted || this.#isSearchDue) return;
    this.#isSearchDue = true;
    await new Promise((resolve) => setTimeout(resolve, COPY_DELAY));
    this.#isSearchDue = false;
    this.#completing = undefined;
    await this.#readAll();
  }

  /** Starts reading, and includes this file and those that it most likely refers to. */
  include(file: vscode.Uri): void {
    this.start();
    if (this.#included.has(file.toString())) return;
    this.#included.add(file.toString());
    const before = this.#reading;
    const read = async (): Promise<void> => {
      await before;
      // VS Code's watcher takes a while to start, so it can miss a new file, such as the first scaffold.
      if (vscode.workspace.getWorkspaceFolder(file) && /\.ya?ml$/.test(file.path))
        await this.#readNew([file]);
      if (this.#isComplete) return;
      const near = await (await this.#searching()).around(file, [...this.files]);
      await this.#readNew(near.slice(0, mostFiles));
    };
    this.#reading = pendingWork.track(read());
  }

  #searching(): Promise<WorkspaceSearch> {
    return (this.#search ??= import('./workspaceSearch.ui.ts').then((code) => new code.WorkspaceSearch()));
  }

  async ready(): Promise<void> {
    this.start();
    await this.#reading;
  }

  /** Also reads the files of Flux, Argo CD and Kustomize's plugins that the limit has left out. */
  completeModel(): Promise<void> {
    const read = async (): Promise<void> => {
      await this.ready();
      if (!this.#isComplete) await this.#readNew(await vscode.workspace.findFiles(pattern, excluded), true);
    };
    return (this.#completing ??= pendingWork.track(read()));
  }

  get files(): Iterable<ManifestFile> {
    return this.#files.values();
  }

  /**
   * Reads the files that contain this text but aren't indexed, such as large ones, JSON manifests, and the
   * files of generators.
   */
  async alsoWith(text: string): Promise<readonly ManifestFile[]> {
    const found: ManifestFile[] = [];
    const documents = new Map(vscode.workspace.textDocuments.map((open) => [open.uri.toString(), open]));
    const inputs = await (await this.#searching()).generatorFiles([...this.files]);
    const manifests = await vscode.workspace.findFiles('**/*.{yaml,yml,json}', excluded);
    for (const [key, uri] of new Map([...manifests, ...inputs].map((one) => [one.toString(), one]))) {
      if (this.#files.has(key)) continue;
      // Edits apply to the text in the editor, which may be unsaved.
      const content = documents.get(key)?.getText() ?? decodeText(await vscode.workspace.fs.readFile(uri));
      const isOtherJson = key.endsWith('.json') && !content.includes('"apiVersion"') && !inputs.includes(uri);
      const isLargeData = content.length > largestFile && !/\bkind["']?:/.test(content);
      if (!content.includes(text) || isOtherJson || isLargeData) continue;
      if (content.length > MAX_MANIFEST_MB << 20) {
        const message = vscode.l10n.t(
          '{0} is larger than {1} MB.',
          vscode.workspace.asRelativePath(uri),
          MAX_MANIFEST_MB,
        );
        throw new UserError({
          code: 'invalid',
          message,
          remedy: vscode.l10n.t('Change the name manually in all files.'),
        });
      }
      const known = this.#lastFound.get(key);
      // As in a template, only the words of other text are known.
      const read = (): Manifest =>
        /\.(?:ya?ml|json)$/.test(key) ? parse(content) : { ...parse(''), text: content, templated: true };
      found.push(known?.manifest.text === content ? known : { uri: key, manifest: read() });
    }
    this.#lastFound = new Map(found.map((file) => [file.uri, file]));
    return found;
  }

  async #readAll(): Promise<void> {
    const found = await vscode.workspace.findFiles(pattern, excluded, mostFiles);
    this.#isComplete = found.length < mostFiles;
    if (!this.#isComplete)
      this.#log(
        `The workspace has more than ${mostFiles} YAML files. References are resolved only among related ones.`,
      );
    await this.#readNew([...(await vscode.workspace.findFiles(kustomizationPattern, excluded)), ...found]);
  }

  async #readNew(files: readonly vscode.Uri[], onlyModel = false): Promise<void> {
    const before = this.#files.size;
    for (let start = 0; start < files.length && !this.isDisposed; start += BATCH_SIZE) {
      const batch = files.slice(start, start + BATCH_SIZE).filter((uri) => !this.#files.has(uri.toString()));
      await Promise.all(batch.map((uri) => this.#read(uri, onlyModel)));
    }
    if (this.#files.size > before) this.#changed.fire();
  }

  /** With `onlyModel`, indexes the file only if it may shape the model of the repository. */
  async #read(uri: vscode.Uri, onlyModel = false): Promise<void> {
    if (isSkipped(uri)) return;
    const search = await this.#searching();
    if (await search.isIgnored(uri)) return;
    const key = uri.toString();
    try {
      const bytes = await vscode.workspace.fs.readFile(uri);
      const limit = isKustomization(key) ? MAX_MANIFEST_MB << 20 : largestFile;
      const text = bytes.length > limit ? undefined : decodeText(bytes);
      const mayShapeModel = search.mayShapeModel(key, text ?? '');
      const manifest = text !== undefined && (mayShapeModel || !onlyModel) ? parse(text) : undefined;
      if (manifest && (mayShapeModel || manifest.documents.some(({ objects }) => objects.length > 0)))
        this.#files.set(key, { uri: key, manifest, checkout: await search.checkoutOf(uri, manifest.text) });
      else this.#files.delete(key);
    } catch (error) {
      if (!(error instanceof vscode.FileSystemError)) throw error;
      this.#files.delete(key);
      this.#log(`Can't read ${uri.path}: ${error.message}`);
    }
  }
}
