import * as vscode from 'vscode';
import type { Settings } from '../../../host/settings.ts';
import type { LanguageLoader } from './languageLoader.ui.ts';
import { toRange } from '../ranges.ui.ts';

export function registerHover({
  loader,
  settings,
}: {
  readonly loader: LanguageLoader;
  readonly settings: Settings;
}): vscode.Disposable {
  return vscode.languages.registerHoverProvider(
    { language: 'yaml' },
    {
      async provideHover(document, position, token) {
        const manifest = loader.manifestIn(document);
        if (!manifest) return undefined;
        const [{ hoverAt }, docs] = await Promise.all([loader.code(), loader.docs()]);
        if (token.isCancellationRequested || document.getText() !== manifest.text) return undefined;
        const found = hoverAt(manifest, document.offsetAt(position), docs, settings.cluster.clusterDomain);
        if (!found) return undefined;
        const parts = found.markdown.map((part) => new vscode.MarkdownString(part));
        return new vscode.Hover(parts, toRange(document, found.range));
      },
    },
  );
}
