import * as vscode from 'vscode';
import { DisposableStore } from '../../../base/disposable.ts';
import type { Commands } from '../../../host/command.ts';
import type { LiveCluster } from '../../../host/liveCluster.ts';
import type { WorkerClient } from '../../../host/workerClient.ts';
import type { PlacementPreview } from '../../../state/objects/lookups.ts';
import type { SetInManifest } from '../../../state/protocol.ts';
import type { Deployed, FileUse } from '../../../targets/fileUse.ui.ts';
import { deployedName, differenceText } from '../../../targets/names.ui.ts';
import type { Overlays } from '../../../targets/overlays.ui.ts';
import type { SetTargets } from '../../../targets/setTargets.ui.ts';
import type { Documents } from '../documents.ui.ts';
import type { RenderingsLoader } from '../render/register.ui.ts';
import type { WorkspaceManifests } from '../workspaceManifests.ui.ts';
import { chartLenses, templateSets } from './chartLenses.ui.ts';
import { podSpecOf, type SetLens } from './placementLens.ts';
import { type FollowedSet, followedSetsChanged, followSets } from './protocol.ts';
import { createSetLenses, fileLenses, overlayLens, setsIn, type SetWithLenses } from './setLenses.ui.ts';

/** How long (ms) CodeLenses wait to find out which nodes a DaemonSet would run on. */
const TIMEOUT = 300;

/** The number of sets whose state is shown if an overlay makes several from one. */
const MAX_TARGETS = 5;

interface TargetInText extends SetWithLenses {
  readonly offset: number;
  readonly isPatched: boolean | undefined;
}

export interface SetLensesDeps {
  readonly commands: Commands;
  readonly documents: Documents;
  readonly worker: Pick<WorkerClient, 'publish' | 'on' | 'onDidDie'>;
  readonly cluster: Pick<LiveCluster, 'live' | 'placementPreview' | 'onDidChange'>;
  readonly renderings: Pick<RenderingsLoader, 'loaded' | 'onDidChange'>;
  readonly overlays: Pick<Overlays, 'useOf' | 'shownIn' | 'onDidChoose'>;
  readonly setTargets: Pick<SetTargets, 'known' | 'onDidChange'>;
  readonly workspace: Pick<WorkspaceManifests, 'onDidChange'>;
  isEnabled(document: vscode.TextDocument): boolean;
  changed(): void;
}

/** Provides CodeLenses. Never starts the worker, so a set's state appears only if it is already running. */
export class SetLenses extends DisposableStore {
  readonly #deps: SetLensesDeps;
  /** As of each document's last request for CodeLenses. */
  readonly #uses = new WeakMap<vscode.TextDocument, FileUse>();
  #following = '[]';
  #followed = new Map<string, FollowedSet>();

  constructor(deps: SetLensesDeps) {
    super();
    this.#deps = deps;
    this.add(vscode.window.onDidChangeVisibleTextEditors(() => this.follow()));
    this.add(deps.worker.on(followedSetsChanged, (sets) => this.#update(sets)));
    for (const { onDidChange } of [deps.cluster, deps.renderings, deps.setTargets, deps.workspace])
      this.add(onDidChange(() => deps.changed()));
    this.add(deps.overlays.onDidChoose(() => deps.changed()));
    this.add(deps.worker.onDidDie(() => this.#update([])));
  }

  async ofManifest(
    document: vscode.TextDocument,
    token: vscode.CancellationToken,
  ): Promise<readonly vscode.CodeLens[]> {
    const { commands, cluster, documents, overlays } = this.#deps;
    const use = await overlays.useOf(document.uri);
    this.#uses.set(document, use);
    this.follow();
    const sets = this.#targetsIn(document);
    const previews = await Promise.all(sets.map((set) => this.#placement(set)));
    const manifest = documents.get(document);
    if (token.isCancellationRequested || !manifest) return [];
    const { live } = cluster;
    const hasSets = setsIn(manifest).length > 0;
    const chosen = use.type === 'deployed' ? use.chosen : undefined;
    const showsOverlay = use.type === 'deployed' && (hasSets || !chosen || use.all.length > 1);
    if (showsOverlay && chosen) overlays.shownIn.set(document, chosen.id);
    const ofFile = [
      ...(hasSets ? fileLenses(commands, document.uri, live) : []),
      ...(showsOverlay ? [overlayLens(document.uri, chosen && lensFacts(chosen))] : []),
    ];
    return [
      ...ofFile.map((lens) => toCodeLens(lens, new vscode.Position(0, 0))),
      ...sets.flatMap((set, i) => {
        const at = document.positionAt(set.offset);
        const facts = { ...this.#followed.get(keyOf(set.target)), placementPreview: previews[i], live };
        return createSetLenses(commands, set, facts).map((lens) => toCodeLens(lens, at));
      }),
    ];
  }

  /** Returns the sets of a manifest as they reach the cluster, as far as that is known. */
  #targetsIn(document: vscode.TextDocument): readonly TargetInText[] {
    const manifest = this.#deps.documents.get(document);
    const use = this.#uses.get(document);
    if (!manifest || !use) return [];
    return setsIn(manifest).flatMap((written) => {
      const targets = this.#deps.setTargets.known(document.uri, use, written.target) ?? [];
      const overlay = use.type === 'plain' ? undefined : { hasSiblings: targets.length > 1 };
      return targets
        .slice(0, MAX_TARGETS)
        .map(({ isPatched, ...target }) => ({ ...written, target, isPatched, overlay }));
    });
  }

  /** Returns the CodeLenses of a chart's file or a values file. A template shows only sets that exist. */
  ofChart(document: vscode.TextDocument, isInChart: boolean): readonly vscode.CodeLens[] {
    this.follow();
    const { commands, cluster, renderings } = this.#deps;
    const all = renderings.loaded?.of(document.uri) ?? [];
    return [
      ...chartLenses(document.uri, all, isInChart).map((lens) => toCodeLens(lens, new vscode.Position(0, 0))),
      ...templateSets(document.uri, all[0]).flatMap((set) => {
        const followed = this.#followed.get(keyOf(set.target));
        const lenses = followed?.row
          ? createSetLenses(commands, set, { ...followed, live: cluster.live })
          : [];
        return lenses.map((lens) => toCodeLens(lens, document.positionAt(set.offset)));
      }),
    ];
  }

  /** Returns the nodes on which a DaemonSet would run; undefined if that takes too long. */
  async #placement({ object, isPatched }: TargetInText): Promise<PlacementPreview | undefined> {
    const spec = this.#deps.cluster.live && !isPatched ? podSpecOf(object) : undefined;
    return spec === undefined ? undefined : this.#deps.cluster.placementPreview(spec, TIMEOUT);
  }

  follow(): void {
    const named = new Map<string, SetInManifest>();
    for (const { document } of vscode.window.visibleTextEditors) {
      if (!this.#deps.isEnabled(document)) continue;
      const [rendering] = this.#deps.renderings.loaded?.of(document.uri) ?? [];
      for (const { target } of templateSets(document.uri, rendering)) named.set(keyOf(target), target);
      for (const { target } of this.#targetsIn(document)) named.set(keyOf(target), target);
    }
    const following = JSON.stringify([...named.values()]);
    if (following === this.#following) return;
    this.#following = following;
    this.#deps.worker.publish(followSets, [...named.values()]);
  }

  #update(sets: readonly FollowedSet[]): void {
    this.#followed = new Map(sets.map((followed) => [keyOf(followed.set), followed]));
    this.#deps.changed();
  }
}

function lensFacts(deployed: Deployed): Parameters<typeof overlayLens>[1] {
  const doubt = deployed.asksNamespace ? differenceText(deployed) : undefined;
  return { name: deployedName(deployed), tool: deployed.tool, doubt };
}

function toCodeLens(lens: SetLens, at: vscode.Position): vscode.CodeLens {
  return new vscode.CodeLens(new vscode.Range(at, at), { ...lens, arguments: [...lens.arguments] });
}

function keyOf({ kind, namespace, name }: SetInManifest): string {
  return JSON.stringify([kind, namespace ?? null, name]);
}
