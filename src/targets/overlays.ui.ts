import * as vscode from 'vscode';
import { DisposableStore } from '../base/disposable.ts';
import { Emitter, type Event } from '../base/emitter.ts';
import { UserError } from '../base/errors.ts';
import { memo } from '../base/memo.ts';
import { decodeText } from '../base/text.ts';
import type { Choices } from '../host/choices.ts';
import { ifFound } from '../host/files.ts';
import { pick } from '../host/quickInput.ts';
import type { ManifestFile } from '../manifests/workspace/file.ts';
import { isKustomization, kustomizationNames } from '../manifests/yaml/kustomization.ts';
import { scalarsAt, stringAt } from '../manifests/yaml/nodes.ts';
import { type Manifest, parse } from '../manifests/yaml/parse.ts';

interface Deps {
  readonly choices: Pick<Choices, 'overlays' | 'preferOverlay'>;
  /** Returns the manifests of the workspace, and the open ones as they are in their editors. */
  manifests(): Promise<readonly ManifestFile[]>;
  /** Fires when a manifest has changed on disk. */
  readonly onDidChangeFiles: Event<void>;
}

/** How a file reaches the cluster. */
export type FileUse =
  | { readonly type: 'plain' }
  /** A patch whose kustomization can't be built, such as a component that nothing uses. */
  | { readonly type: 'strayPatch' }
  | {
      readonly type: 'overlays';
      /** The folders of the overlays that use the file, sorted by name. */
      readonly all: readonly vscode.Uri[];
      /** The only one, or the one that the user has chosen last. */
      readonly chosen: vscode.Uri | undefined;
    };

/** Finds the overlays that use a file, and keeps the user's choice among them. Never starts the worker. */
export class Overlays extends DisposableStore {
  readonly #deps: Deps;
  readonly #changed = this.add(new Emitter<void>());
  /** The kustomizations above files, so that typing reads nothing from disk. */
  readonly #onDisk = new Map<string, Promise<Manifest | undefined>>();
  /** The documents in which a CodeLens shows the choice. */
  readonly withLens = new WeakSet<vscode.TextDocument>();

  readonly onDidChoose = this.#changed.event;

  constructor(deps: Deps) {
    super();
    this.#deps = deps;
    this.add(deps.onDidChangeFiles(() => this.#onDisk.clear()));
  }

  async useOf(file: vscode.Uri): Promise<FileUse> {
    const { kustomizationsIn } = await import('../manifests/workspace/scope.ts');
    const manifests = await this.#manifestsFor(file);
    const kustomizations = kustomizationsIn(manifests);
    // Kustomize can't read a virtual file, but isn't needed for this one.
    if (file.scheme !== 'file' && kustomizations.keepsAsWritten(file.toString())) return { type: 'plain' };
    const transformers = manifests.filter((other) => loadsPatch(other, file)).map(({ uri }) => uri);
    const overlays = new Set([
      ...[file.toString(), ...transformers].flatMap((uri) => kustomizations.overlaysOf(uri)),
      ...manifests.filter((other) => isBrokenUser(other, file)).map(({ uri }) => uri),
    ]);
    const all = [...overlays].sort().map((uri) => vscode.Uri.joinPath(vscode.Uri.parse(uri), '..'));
    if (all.length === 0)
      return { type: kustomizations.listsAsPatch(file.toString()) ? 'strayPatch' : 'plain' };
    const preferred = this.#deps.choices.overlays.find((overlay) => includes(all, overlay));
    return { type: 'overlays', all, chosen: all.length === 1 ? all[0] : preferred };
  }

  /**
   * Returns the overlay of each file, or undefined for a plain one. If several fit, an earlier choice counts
   * only while a CodeLens shows it. Otherwise, the user is asked.
   * @throws UserError for a patch without an overlay, or `cancelled`
   */
  async choose(files: readonly vscode.Uri[]): Promise<readonly (vscode.Uri | undefined)[]> {
    // A file watcher can be late, or miss a change.
    this.#onDisk.clear();
    const uses = await Promise.all(files.map(async (file) => ({ file, use: await this.useOf(file) })));
    // A base that is selected together with one of its overlays needs no question.
    const settled = uses.flatMap(({ use }) =>
      use.type === 'overlays' && use.all.length === 1 ? use.all : [],
    );
    const overlays: (vscode.Uri | undefined)[] = [];
    for (const { file, use } of uses) {
      if (use.type === 'strayPatch') throw strayPatchError(file);
      const overlay = use.type === 'plain' ? undefined : await this.#chooseAmong(file, use, settled);
      overlays.push(overlay);
      if (overlay) settled.push(overlay);
    }
    return overlays;
  }

  async #chooseAmong(
    file: vscode.Uri,
    use: FileUse & { type: 'overlays' },
    settled: readonly vscode.Uri[],
  ): Promise<vscode.Uri> {
    const isShown = vscode.window.visibleTextEditors.some(
      ({ document }) => String(document.uri) === String(file) && this.withLens.has(document),
    );
    const known = settled.find((overlay) => includes(use.all, overlay)) ?? (isShown ? use.chosen : undefined);
    return known ?? this.ask(file, use);
  }

  /** Asks for one of a file's overlays, and remembers it. @throws UserError (`cancelled`) */
  async ask(file: vscode.Uri, { all, chosen }: FileUse & { type: 'overlays' }): Promise<vscode.Uri> {
    const others = all.filter((uri) => String(uri) !== String(chosen));
    const choices = [
      ...(chosen
        ? [{ label: overlayName(chosen), description: vscode.l10n.t('selected'), uri: chosen }]
        : []),
      ...others.map((uri) => ({ label: overlayName(uri), uri })),
    ];
    const placeHolder = vscode.l10n.t('Select the overlay for {0}', vscode.workspace.asRelativePath(file));
    const { uri } = await pick(choices, { placeHolder });
    await this.#deps.choices.preferOverlay(uri);
    this.#changed.fire();
    return uri;
  }

  /**
   * The index of the workspace can lack the kustomization of a file: it may be new, ignored by Git, or
   * outside of the workspace. So the folders above the file are read, too.
   */
  async #manifestsFor(file: vscode.Uri): Promise<readonly ManifestFile[]> {
    if (file.scheme === 'untitled') return [];
    const known = new Map((await this.#deps.manifests()).map((one) => [one.uri, one]));
    const unsaved = vscode.workspace.textDocuments.filter(({ isDirty }) => isDirty).map(({ uri }) => uri);
    const above = file.scheme === 'file' ? kustomizationsAbove(file) : [];
    const update = async (uri: vscode.Uri): Promise<void> => {
      const key = uri.toString();
      const manifest = await memo(this.#onDisk, key, () => readManifest(uri));
      if (!manifest) known.delete(key);
      else if (manifest.text !== known.get(key)?.manifest.text) known.set(key, { uri: key, manifest });
    };
    await Promise.all(above.filter((uri) => !includes(unsaved, uri)).map(update));
    return [...known.values()];
  }
}

/** Returns the path of an overlay's folder in the workspace, or the name of a folder of the workspace. */
export function overlayName(folder: vscode.Uri): string {
  const root = vscode.workspace.getWorkspaceFolder(folder);
  return root?.uri.path === folder.path ? root.name : vscode.workspace.asRelativePath(folder);
}

/** Returns the possible kustomizations in the folders above a file. They needn't exist. */
function kustomizationsAbove(file: vscode.Uri): readonly vscode.Uri[] {
  const folder = vscode.Uri.joinPath(file, '..');
  if (folder.path === file.path) return [];
  return [
    ...kustomizationNames.map((name) => vscode.Uri.joinPath(folder, name)),
    ...kustomizationsAbove(folder),
  ];
}

async function readManifest(uri: vscode.Uri): Promise<Manifest | undefined> {
  const bytes = await ifFound(vscode.workspace.fs.readFile(uri));
  return bytes && parse(decodeText(bytes));
}

/** Returns whether a file configures a built-in plugin, such as PatchTransformer, that loads `patch`. */
function loadsPatch({ uri, manifest }: ManifestFile, patch: vscode.Uri): boolean {
  const plugins = manifest.documents
    .flatMap(({ objects }) => objects)
    .filter(({ apiVersion }) => apiVersion === 'builtin');
  const paths = plugins.flatMap(({ node }) =>
    [stringAt(node, 'path') ?? [], scalarsAt(node, 'paths').map(({ text }) => text)].flat(),
  );
  // The paths start at the kustomization, which is in the plugin's folder or above it.
  return paths.some((path) =>
    kustomizationsAbove(vscode.Uri.parse(uri)).some(
      (kustomization) => vscode.Uri.joinPath(kustomization, '..', path).path === patch.path,
    ),
  );
}

/**
 * Returns whether a kustomization with a syntax error, such as a merge conflict, names a file. Its patches
 * must not count as plain files meanwhile.
 */
function isBrokenUser({ uri, manifest }: ManifestFile, file: vscode.Uri): boolean {
  if (!isKustomization(uri) || !manifest.documents.some(({ error }) => error)) return false;
  const words = manifest.text.split(/[\s,'"[\]{}]+/);
  return words.some((word) => vscode.Uri.joinPath(vscode.Uri.parse(uri), '..', word).path === file.path);
}

function includes(uris: readonly vscode.Uri[], wanted: vscode.Uri): boolean {
  return uris.some((uri) => String(uri) === String(wanted));
}

function strayPatchError(file: vscode.Uri): UserError {
  return new UserError({
    code: 'invalid',
    message: vscode.l10n.t('{0} is a patch that no overlay uses.', vscode.workspace.asRelativePath(file)),
    remedy: vscode.l10n.t('Add it, or its component, to a kustomization.yaml.'),
  });
}
