import * as vscode from 'vscode';
import type { ClusterNameLookup, Completion, CompletionKind } from '../../../manifests/language/sources.ts';
import { isManifestOrDraft, looksLikeManifest } from '../../../manifests/yaml/looksLikeManifest.ts';
import type { CodeLoader } from '../codeLoader.ts';
import type { Linter } from '../diagnostics/linter.ui.ts';
import { type Documents, manifestLanguages } from '../documents.ui.ts';
import { toTextEdit } from '../ranges.ui.ts';

export interface CompletionDeps {
  readonly documents: Documents;
  readonly linter: Pick<Linter, 'others' | 'targetVersion'>;
  readonly loader: CodeLoader;
  readonly cluster?: ClusterNameLookup | undefined;
}

/** Typing one of these characters requests completions. VS Code also requests them after letters. */
const triggers = [' ', '"', "'"];

const kinds: Readonly<Record<CompletionKind, vscode.CompletionItemKind>> = {
  field: vscode.CompletionItemKind.Property,
  enum: vscode.CompletionItemKind.EnumMember,
  reference: vscode.CompletionItemKind.Reference,
  value: vscode.CompletionItemKind.Value,
  object: vscode.CompletionItemKind.Struct,
  part: vscode.CompletionItemKind.Snippet,
};

/** Provides completions in manifests, and snippets in their templates. Loads nothing for other files. */
export function registerCompletion(deps: CompletionDeps): vscode.Disposable {
  return vscode.languages.registerCompletionItemProvider(manifestLanguages, provider(deps), ...triggers);
}

function provider({ documents, linter, loader, cluster }: CompletionDeps): vscode.CompletionItemProvider {
  const docs = new WeakMap<vscode.CompletionItem, string>();
  return {
    async provideCompletionItems(document, position, token, { triggerCharacter }) {
      const manifest = documents.get(document);
      if (!manifest || !(isManifestOrDraft(manifest) || looksLikeManifest(manifest))) return undefined;
      const offset = document.offsetAt(position);
      if (triggerCharacter === ' ' && !startsValue(manifest.text, offset)) return undefined;
      const code = await loader.load();
      if (!code || token.isCancellationRequested) return undefined;
      const file = { uri: document.uri.toString(), manifest };
      const scope = new code.Scope(file, linter.others(document));
      const fields =
        vscode.workspace.getConfiguration('kubesets.completion', document).get('fields') !== false;
      const found = await code.complete({
        file,
        scope,
        cluster,
        offset,
        fields,
        version: linter.targetVersion(document),
      });
      // If the user has typed more in the meantime, VS Code adjusts these items and doesn't ask again.
      if (token.isCancellationRequested) return undefined;
      return found.map((completion) => {
        const item = toItem(document, position, offset, completion);
        if (completion.docs !== undefined) docs.set(item, completion.docs);
        return item;
      });
    },
    async resolveCompletionItem(item) {
      const name = docs.get(item);
      if (name === undefined) return item;
      const code = await loader.load();
      const text = code?.docText(name, await code.loadDocs());
      if (text !== undefined) item.documentation = new vscode.MarkdownString(text);
      return item;
    },
  };
}

/** Returns whether a value or item can start after the space that was typed. */
function startsValue(text: string, offset: number): boolean {
  return /[:,[{-] $/.test(text.slice(Math.max(0, offset - 2), offset));
}

/** `position` and `offset` are the cursor at the time of the request. The text after it may have changed. */
function toItem(
  document: vscode.TextDocument,
  position: vscode.Position,
  offset: number,
  { label, kind, detail, snippet, range, filter, sort, again, also }: Completion,
): vscode.CompletionItem {
  const item = new vscode.CompletionItem(label, kinds[kind]);
  const start = document.positionAt(range.start);
  item.range = {
    inserting: new vscode.Range(start, position),
    replacing: new vscode.Range(start, position.translate(0, range.end - offset)),
  };
  item.insertText = new vscode.SnippetString(snippet);
  // The snippet already has its final indentation.
  item.keepWhitespace = true;
  item.sortText = sort;
  if (detail !== undefined) item.detail = detail;
  if (filter !== undefined) item.filterText = filter;
  if (also) item.additionalTextEdits = also.map((edit) => toTextEdit(document, edit));
  if (again) item.command = { command: 'editor.action.triggerSuggest', title: '' };
  return item;
}
