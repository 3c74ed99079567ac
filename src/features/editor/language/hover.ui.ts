import * as vscode from 'vscode';
import type { Settings } from '../../../host/settings.ts';
import { isManifestOrDraft } from '../../../manifests/yaml/looksLikeManifest.ts';
import type { CodeLoader } from '../codeLoader.ts';
import type { Linter } from '../diagnostics/linter.ui.ts';
import { type Documents, manifestLanguages } from '../documents.ui.ts';
import { toRange } from '../ranges.ui.ts';
import { hasRedHatSchema } from '../redHatYaml.ui.ts';

interface HoverDeps {
  readonly documents: Documents;
  readonly linter: Pick<Linter, 'targetVersion'>;
  readonly loader: CodeLoader;
  readonly settings: Settings;
}

export function registerHover({ documents, linter, loader, settings }: HoverDeps): vscode.Disposable {
  return vscode.languages.registerHoverProvider(manifestLanguages, {
    async provideHover(document, position, token) {
      const manifest = documents.get(document);
      if (!manifest || !isManifestOrDraft(manifest)) return undefined;
      const code = await loader.load();
      if (!code) return undefined;
      const offset = document.offsetAt(position);
      // A comment sets the schema of only one document.
      const previous = manifest.documents.findLast(({ objects, range }) => objects[0] && range.end < offset);
      const isDescribed =
        vscode.workspace.getConfiguration('yaml').get('hover', true) &&
        hasRedHatSchema(document, manifest.text.slice(previous?.range.end, offset));
      const docs = isDescribed ? {} : await code.loadDocs();
      if (token.isCancellationRequested || document.getText() !== manifest.text) return undefined;
      const version = linter.targetVersion(document);
      const found = code.hoverAt(manifest, offset, docs, settings.cluster.clusterDomain, version);
      if (!found) return undefined;
      const parts = found.markdown.map((part) => new vscode.MarkdownString(part));
      return new vscode.Hover(parts, toRange(document, found.range));
    },
  });
}
