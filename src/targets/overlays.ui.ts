import * as vscode from 'vscode';
import { DisposableStore } from '../base/disposable.ts';
import { Emitter, type Event } from '../base/emitter.ts';
import { UserError } from '../base/errors.ts';
import type { Choices } from '../host/choices.ts';
import { pick } from '../host/quickInput.ts';
import type { WorkerClient } from '../host/workerClient.ts';
import type { ManifestFile } from '../manifests/workspace/file.ts';
import type { Deployed, FileUse } from './fileUse.ui.ts';
import type { ModelFiles } from './modelFiles.ui.ts';
import { deployedName } from './names.ui.ts';

interface Deps {
  readonly choices: Pick<Choices, 'overlaysIn' | 'preferOverlay'>;
  /** The context in use. It is unknown until the user has selected one, or the kubeconfig has been read. */
  context(): string | undefined;
  /**
   * Returns the manifests of the workspace, and the open ones as they are in their editors.
   * @param isComplete true to wait until a large workspace has been searched for appliers
   */
  manifests(isComplete: boolean): Promise<readonly ManifestFile[]>;
  /** Fires when a manifest has changed on disk. */
  readonly onDidChangeFiles: Event<void>;
}

type Choice = FileUse & { readonly type: 'deployed' };

/** Keeps the user's choice among the deployments of a file, for each context. Never starts the worker. */
export class Overlays extends DisposableStore {
  readonly #deps: Deps;
  readonly #changed = this.add(new Emitter<void>());
  #files: ModelFiles | undefined;
  /** The ID of the deployment that a CodeLens shows in each document. */
  readonly shownIn = new WeakMap<vscode.TextDocument, string>();

  readonly onDidChoose = this.#changed.event;

  constructor(deps: Deps) {
    super();
    this.#deps = deps;
    this.add(deps.onDidChangeFiles(() => this.#files?.forget()));
  }

  get context(): string | undefined {
    return this.#deps.context();
  }

  async useOf(file: vscode.Uri, context = this.context): Promise<FileUse> {
    const find = async (isComplete: boolean): Promise<FileUse> =>
      (await this.#usesOf([file], context, await this.#deps.manifests(isComplete)))[0] ?? { type: 'plain' };
    const use = await find(false);
    // In a large workspace, the patch of an applier may not have been read yet.
    return use.type === 'deployed' && use.all.some(({ tool }) => tool) ? find(true) : use;
  }

  async #usesOf(
    files: readonly vscode.Uri[],
    context: string | undefined,
    indexed: readonly ManifestFile[],
  ): Promise<readonly FileUse[]> {
    const [{ ModelFiles }, { findUse }] = await Promise.all([
      import('./modelFiles.ui.ts'),
      import('./fileUse.ui.ts'),
    ]);
    const remembered = context === undefined ? [] : this.#deps.choices.overlaysIn(context);
    const known = await (this.#files ??= new ModelFiles()).around(files, remembered, indexed);
    return files.map((file) => findUse(file, known, remembered));
  }

  /**
   * Returns the deployment of each file, or undefined for a plain one. If several fit, an earlier choice
   * counts only while a CodeLens shows it. Otherwise, the user is asked.
   * @param folder leaves only the deployments of this folder to choose from
   * @throws UserError for a patch without an overlay, or `cancelled`
   */
  async choose(
    files: readonly vscode.Uri[],
    context: string | undefined,
    folder?: vscode.Uri,
  ): Promise<readonly (Deployed | undefined)[]> {
    // A file watcher can be late, or miss a change.
    this.#files?.forget();
    const all = await this.#usesOf(files, context, await this.#deps.manifests(true));
    const uses = folder ? all.map((use) => limitedTo(folder, use)) : all;
    // A base that is selected together with one of its overlays needs no question.
    const settled = new Set(
      uses.flatMap((use) => (use.type === 'deployed' && use.all.length === 1 ? (use.chosen?.id ?? []) : [])),
    );
    const chosen: (Deployed | undefined)[] = [];
    for (const [i, file] of files.entries()) {
      const use = uses[i];
      if (use?.type === 'strayPatch') throw strayPatchError(file);
      const one =
        use?.type === 'deployed'
          ? (settledChoice(use, settled) ??
            this.#shownChoice(file, use) ??
            (await this.ask(file, use, context)))
          : undefined;
      chosen.push(one);
      if (one) settled.add(one.id);
    }
    return chosen;
  }

  #shownChoice(file: vscode.Uri, { chosen }: Choice): Deployed | undefined {
    return chosen && this.isShown(file, chosen) ? chosen : undefined;
  }

  /** Returns whether a visible CodeLens of a file shows a deployment. */
  isShown(file: vscode.Uri, { id }: Deployed): boolean {
    return vscode.window.visibleTextEditors.some(
      ({ document }) => String(document.uri) === String(file) && this.shownIn.get(document) === id,
    );
  }

  /**
   * Asks for the namespace of a deployment whose repository doesn't tell it, and remembers it.
   * @throws UserError (`cancelled`)
   */
  async askNamespace(
    deployed: Deployed,
    worker: Pick<WorkerClient, 'request'>,
    context: string,
  ): Promise<Deployed> {
    const { askNamespace } = await import('./askNamespace.ui.ts');
    const chosen = await askNamespace(deployed, worker, context);
    await this.#deps.choices.preferOverlay(context, chosen.id);
    this.#changed.fire();
    return chosen;
  }

  /** Asks for one of a file's deployments, and remembers it. @throws UserError (`cancelled`) */
  async ask(file: vscode.Uri, { all, chosen }: Choice, context: string | undefined): Promise<Deployed> {
    const { choices } = this.#deps;
    // A choice without a context only comes first in the list.
    const first =
      chosen ?? choices.overlaysIn(undefined).flatMap((id) => all.find((one) => one.id === id) ?? [])[0];
    const items = all
      .toSorted((a, b) => Number(b === first) - Number(a === first))
      .map((one) => ({
        label: deployedName(one),
        description: [one.tool, one === chosen && vscode.l10n.t('selected')].filter(Boolean).join(' · '),
        one,
      }));
    const path = vscode.workspace.asRelativePath(file);
    const placeHolder =
      context === undefined
        ? vscode.l10n.t('Select the overlay for {0}', path)
        : vscode.l10n.t('Select the overlay for {0} in {1}', path, context);
    const { one } = await pick(items, { placeHolder });
    await choices.preferOverlay(context, one.id);
    this.#changed.fire();
    return one;
  }
}

function limitedTo(folder: vscode.Uri, use: FileUse): FileUse {
  if (use.type !== 'deployed') return use;
  const all = use.all.filter((one) => String(one.folder) === String(folder));
  return { ...use, all, chosen: all.length === 1 ? all[0] : all.find((one) => one === use.chosen) };
}

function settledChoice({ all }: Choice, settled: ReadonlySet<string>): Deployed | undefined {
  return all.find(({ id }) => settled.has(id));
}

function strayPatchError(file: vscode.Uri): UserError {
  return new UserError({
    code: 'invalid',
    message: vscode.l10n.t(
      '{0} seems to be a patch, but no overlay uses it.',
      vscode.workspace.asRelativePath(file),
    ),
    remedy: vscode.l10n.t(
      'Add it, or its component, to a kustomization.yaml. To apply it alone, use kubectl.',
    ),
  });
}
