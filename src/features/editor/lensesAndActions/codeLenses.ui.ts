import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../../base/disposable.ts';
import { isKustomization } from '../../../manifests/yaml/kustomization.ts';
import { isApplicable } from '../../../manifests/yaml/looksLikeManifest.ts';
import { findChartFolder, hasChartValues } from '../../../targets/chartFiles.ui.ts';
import { isUserFile } from '../../../targets/tabs.ui.ts';
import { manifestLanguages } from '../documents.ui.ts';
import type { SetLenses, SetLensesDeps } from './lensCode.ui.ts';
import { setIn } from './setCommands.ui.ts';

const setting = 'kubesets.codeLens';

function isEnabled({ uri }: vscode.TextDocument): boolean {
  return isUserFile(uri) && vscode.workspace.getConfiguration(setting, uri).get<boolean>('enabled', true);
}

/** Shows CodeLenses in charts and manifests. Loads their code with the first such file. */
export function registerCodeLenses(deps: Omit<SetLensesDeps, 'isEnabled' | 'changed'>): Disposable {
  const store = new DisposableStore();
  const changed = store.add(new vscode.EventEmitter<void>());
  let loading: Promise<SetLenses> | undefined;
  const load = async (): Promise<SetLenses> => {
    const code = await import('./lensCode.ui.ts');
    return store.add(new code.SetLenses({ ...deps, isEnabled, changed: () => changed.fire() }));
  };
  store.add(
    vscode.workspace.onDidChangeConfiguration((e) => {
      if (!e.affectsConfiguration(setting)) return;
      void loading?.then((lenses) => lenses.follow());
      changed.fire();
    }),
  );
  store.add(
    vscode.languages.registerCodeLensProvider(manifestLanguages, {
      onDidChangeCodeLenses: changed.event,
      async provideCodeLenses(document, token) {
        deps.overlays.shownIn.delete(document);
        if (!isEnabled(document)) return [];
        const mayRender = vscode.workspace.isTrusted && document.uri.scheme === 'file';
        const isInChart = mayRender && (await findChartFolder(document.uri)) !== undefined;
        const manifest = deps.documents.get(document);
        const hasSets = manifest?.documents.some(({ objects }) => objects.some(setIn));
        const isManifest =
          !isInChart && manifest && (isApplicable(manifest) || isKustomization(document.uri.path));
        const isForChart = isInChart || (mayRender && !hasSets && hasChartValues(document.uri, manifest));
        if (!isManifest && !isForChart) return [];
        const lenses = await (loading ??= load());
        return [
          ...(isManifest ? await lenses.ofManifest(document, token) : []),
          ...(isForChart ? lenses.ofChart(document, isInChart) : []),
        ];
      },
    }),
  );
  return store;
}
