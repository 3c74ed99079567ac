import * as vscode from 'vscode';
import { DisposableStore } from '../base/disposable.ts';
import { Emitter, type Event } from '../base/emitter.ts';
import { logText, UserError } from '../base/errors.ts';
import { pendingWork } from '../base/pendingWork.ts';
import type { ManifestSelection } from '../host/contributions.ts';
import { withStatus } from '../host/notify.ts';
import { pick } from '../host/quickInput.ts';
import { requireTrust, workspacePaths } from '../host/trust.ts';
import type { WorkerClient } from '../host/workerClient.ts';
import { renamed } from '../manifests/workspace/repository/naming.ts';
import type { OverlaySet } from '../manifests/workspace/repository/sets.ts';
import { renderRequests } from '../render/protocol.ts';
import { type SetInManifest, stateRequests } from '../state/protocol.ts';
import type { Deployed, FileUse } from './fileUse.ui.ts';
import { overlayName } from './names.ui.ts';
import type { Overlays } from './overlays.ui.ts';

interface Deps {
  readonly worker: Pick<WorkerClient, 'request' | 'running'>;
  readonly overlays: Pick<Overlays, 'choose' | 'isShown' | 'askNamespace'>;
  /** Fires when a manifest has changed on disk. */
  readonly onDidChangeFiles: Event<void>;
  readonly log: { error(message: string): void };
}

/** A set as it reaches the cluster. Without a namespace, it gets the default one. */
export interface SetTarget extends SetInManifest {
  /** True if a patch may change the set, so that no single file has its pod template. */
  readonly isPatched?: boolean;
}

interface Build {
  sets: readonly OverlaySet[] | undefined;
  /** The paths of the files that it has read. */
  inputs: ReadonlySet<string>;
  isOutdated: boolean;
  isRunning: boolean;
}

/** Tells which sets in the cluster a set in a file stands for. An overlay can rename and move it. */
export class SetTargets extends DisposableStore {
  readonly #deps: Deps;
  readonly #changed = this.add(new Emitter<void>());
  /** By the URI of the overlay. */
  readonly #builds = new Map<string, Build>();

  readonly onDidChange = this.#changed.event;

  constructor(deps: Deps) {
    super();
    this.#deps = deps;
    this.add(deps.onDidChangeFiles(() => this.#invalidate(() => true)));
  }

  #invalidate(isAffected: (build: Build) => boolean): void {
    const affected = [...this.#builds.values()].filter(isAffected);
    for (const build of affected) build.isOutdated = true;
    if (affected.length > 0) this.#changed.fire();
  }

  /** A build also reads files that aren't manifests, such as a `.env` file that feeds a replacement. */
  #watchInputs(): void {
    const changed = ({ fsPath }: vscode.Uri): void => this.#invalidate(({ inputs }) => inputs.has(fsPath));
    const watcher = this.add(vscode.workspace.createFileSystemWatcher('**'));
    for (const event of [watcher.onDidChange, watcher.onDidCreate, watcher.onDidDelete])
      this.add(event(changed));
  }

  /**
   * Returns the targets of a set at once, or undefined if they are unknown. Builds the overlay in the
   * background, but only if the worker is already running.
   */
  known(file: vscode.Uri, use: FileUse, written: SetInManifest): readonly SetTarget[] | undefined {
    if (use.type === 'plain') return [written];
    if (use.type === 'strayPatch') return [];
    const { chosen } = use;
    if (!chosen?.naming.isCertain) return undefined;
    if (!chosen.isKustomization) return deployedBy(chosen, [written]);
    const sets = this.#lastBuild(chosen);
    return sets && deployedBy(chosen, madeFrom(sets, file, written));
  }

  /**
   * Replaces a set in a file by its target. Asks if there are several.
   * @throws UserError if the overlay lacks the set, or `cancelled`
   */
  async resolve({ file, ...selection }: ManifestSelection): Promise<ManifestSelection> {
    if (!file) return selection;
    requireTrust();
    const { overlays, worker } = this.#deps;
    const { context } = await worker.request(stateRequests.where);
    const [chosen] = await overlays.choose([file], context);
    if (!chosen) return selection;
    const isSettled = !chosen.asksNamespace || (chosen.naming.isCertain && overlays.isShown(file, chosen));
    const deployed = isSettled ? chosen : await overlays.askNamespace(chosen, worker, context);
    const [written, { folder }] = [selection.manifest, deployed];
    const build = () =>
      withStatus(vscode.l10n.t('Building {0}…', overlayName(folder)), () => this.#request(folder));
    const sets = deployed.isKustomization ? madeFrom(await build(), file, written) : [written];
    const { namespace, name } = await chooseSet(deployedBy(deployed, sets), written, folder);
    return { ...selection, manifest: { ...written, namespace, name } };
  }

  #lastBuild(deployed: Deployed): Build['sets'] {
    const key = String(deployed.folder);
    const build = this.#builds.get(key) ?? {
      sets: undefined,
      inputs: new Set(),
      isOutdated: true,
      isRunning: false,
    };
    if (build.isOutdated && !build.isRunning && this.#deps.worker.running) {
      if (this.#builds.size === 0) this.#watchInputs();
      this.#builds.set(key, build);
      build.inputs = new Set(deployed.inputs().map((uri) => vscode.Uri.parse(uri).fsPath));
      void pendingWork.track(this.#update(deployed.folder, build));
    }
    return build.sets;
  }

  async #update(overlay: vscode.Uri, build: Build): Promise<void> {
    build.isOutdated = false;
    build.isRunning = true;
    build.sets = await this.#request(overlay).catch((error: unknown) => {
      this.#deps.log.error(`Can't find the workloads of ${overlay.path}: ${logText(error)}`);
      return undefined;
    });
    build.isRunning = false;
    this.#changed.fire();
  }

  async #request(overlay: vscode.Uri): Promise<readonly OverlaySet[]> {
    // The worker reads only local files.
    if (overlay.scheme !== 'file') return [];
    const request = { folder: overlay.fsPath, workspace: workspacePaths() };
    return this.#deps.worker.request(renderRequests.overlaySets, request);
  }
}

function deployedBy({ naming }: Deployed, sets: readonly SetTarget[]): readonly SetTarget[] {
  return sets.map((set) => renamed(set, naming));
}

function madeFrom(
  sets: readonly OverlaySet[],
  file: vscode.Uri,
  written: SetInManifest,
): readonly SetTarget[] {
  const isWritten = ({ uri, name, namespace }: OverlaySet['origins'][number]): boolean =>
    name === written.name && namespace === written.namespace && vscode.Uri.parse(uri).fsPath === file.fsPath;
  return sets
    .filter(({ kind, origins, isCertain }) => isCertain && kind === written.kind && origins.some(isWritten))
    .map(({ namespace, name, isPatched }) => ({ kind: written.kind, namespace, name, isPatched }));
}

async function chooseSet(
  sets: readonly SetTarget[],
  { kind, name }: SetInManifest,
  overlay: vscode.Uri,
): Promise<SetTarget> {
  if (!sets[0]) {
    throw new UserError({
      code: 'no-such-member',
      message: vscode.l10n.t("Couldn't find {0} {1} in the output of {2}.", kind, name, overlayName(overlay)),
      remedy: vscode.l10n.t('Save your changes, or run the command from the Sets view.'),
    });
  }
  if (sets.length === 1) return sets[0];
  const choices = sets.map((set) => ({ label: set.name, description: set.namespace ?? '', set }));
  return (await pick(choices, { placeHolder: vscode.l10n.t('Select a StatefulSet or DaemonSet') })).set;
}
