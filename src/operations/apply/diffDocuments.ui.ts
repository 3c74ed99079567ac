import * as vscode from 'vscode';
import { DisposableStore } from '../../base/disposable.ts';
import { withoutLinks } from '../../base/visible.ts';
import { diffScheme } from '../../host/contributions.ts';
import { documentUri } from '../../host/documentUri.ts';
import type { ManifestObject } from '../../kube/api/types.ts';
import { urisInFront } from '../../targets/tabs.ui.ts';
import type { Target } from '../../targets/target.ui.ts';
import type { Comparison } from './protocol.ts';

const MAX_COMPARISONS = 10;

export interface Difference {
  readonly object: Pick<ManifestObject, 'kind' | 'namespace' | 'name'>;
  readonly comparison: Pick<Comparison, 'live' | 'after'>;
}

export class DiffDocuments extends DisposableStore {
  readonly #runs: ReadonlyMap<string, string>[] = [];
  /** The targets of the diffs of manifests, by the number of the diff. A tab can outlast its texts. */
  readonly #targets = new Map<number, Target>();
  /** Starts at the time, because VS Code restores the tabs of earlier windows. */
  #count = Date.now();

  constructor() {
    super();
    this.add(
      vscode.workspace.registerTextDocumentContentProvider(diffScheme, {
        provideTextDocumentContent: (uri) =>
          this.#runs.map((run) => run.get(uri.toString())).find((text) => text !== undefined),
      }),
    );
    const updateMenus = (): void => {
      const isManifestDiff = urisInFront().some((uri) => this.targetOf(uri));
      void vscode.commands.executeCommand('setContext', 'kubesets.isManifestDiff', isManifestDiff);
    };
    this.add(vscode.window.tabGroups.onDidChangeTabs(updateMenus));
    this.add(vscode.window.tabGroups.onDidChangeTabGroups(updateMenus));
    this.add(vscode.window.onDidChangeActiveTextEditor(updateMenus));
  }

  /** Returns the target from which a side of a diff was made, if it is the diff of a manifest. */
  targetOf({ scheme, query }: vscode.Uri): Target | undefined {
    return scheme === diffScheme ? this.#targets.get(Number.parseInt(query)) : undefined;
  }

  /** @param target the manifests for which the tab stands */
  async show(title: string, differences: readonly Difference[], target?: Target): Promise<void> {
    const run = new Map<string, string>();
    const id = ++this.#count;
    if (target) this.#targets.set(id, target);
    const pairs = differences.map(({ object, comparison: { live, after } }, i) => {
      return [live ?? '', after ?? ''].map((text, side) => {
        const uri = uriOf(object, [id, i, side]);
        run.set(uri.toString(), text);
        return uri;
      });
    });
    this.#runs.push(run);
    if (this.#runs.length > MAX_COMPARISONS) this.#runs.shift();
    const [first] = pairs;
    if (first && pairs.length === 1) {
      await vscode.commands.executeCommand('vscode.diff', ...first, withoutLinks(title));
      return;
    }
    const resources = pairs.map((sides) => [sides[1], ...sides]);
    await vscode.commands.executeCommand('vscode.changes', withoutLinks(title), resources);
  }
}

/** The two sides of a diff differ only in their query, because editors display the path. */
function uriOf({ kind, namespace, name }: Difference['object'], id: readonly number[]): vscode.Uri {
  return documentUri(
    diffScheme,
    `/${namespace === undefined ? '' : `${namespace}/`}${kind} ${name}.yaml`,
    id.join('-'),
  );
}
