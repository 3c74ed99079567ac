import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../../base/disposable.ts';
import { withPlainErrors } from '../../../host/errors.ts';
import type { Renaming } from '../../../manifests/language/rename.ts';
import type { ManifestFile } from '../../../manifests/workspace/file.ts';
import type { Occurrence } from '../../../manifests/workspace/occurrence.ts';
import type { CodeLoader, ManifestCode } from '../codeLoader.ts';
import type { Linter } from '../diagnostics/linter.ui.ts';
import { manifestLanguages } from '../documents.ui.ts';
import { toLocation, toRange } from '../ranges.ui.ts';

interface NamesDeps {
  readonly linter: Pick<Linter, 'files' | 'alsoWith'>;
  readonly loader: CodeLoader;
}

interface Opened {
  readonly code: ManifestCode;
  readonly files: readonly ManifestFile[];
  readonly uri: string;
  readonly offset: number;
}

type Providers = vscode.DefinitionProvider &
  vscode.ReferenceProvider &
  vscode.DocumentHighlightProvider &
  vscode.DocumentLinkProvider &
  vscode.RenameProvider;

/** Provides definitions, references, links and renaming in manifests. Loads nothing for other YAML. */
export function registerNames(deps: NamesDeps): Disposable {
  const providers = createProviders(deps);
  const store = new DisposableStore();
  store.add(vscode.languages.registerDefinitionProvider(manifestLanguages, providers));
  store.add(vscode.languages.registerReferenceProvider(manifestLanguages, providers));
  store.add(vscode.languages.registerDocumentHighlightProvider(manifestLanguages, providers));
  store.add(vscode.languages.registerDocumentLinkProvider(manifestLanguages, providers));
  store.add(vscode.languages.registerRenameProvider(manifestLanguages, providers));
  return store;
}

function createProviders({ linter, loader }: NamesDeps): Providers {
  const open = async (
    document: vscode.TextDocument,
    token: vscode.CancellationToken,
    position = new vscode.Position(0, 0),
  ): Promise<Opened | undefined> => {
    const { version } = document;
    const files = await linter.files(document);
    if (!files) return undefined;
    const code = await loader.load();
    if (!code || token.isCancellationRequested || document.version !== version) return undefined;
    return { code, files, uri: document.uri.toString(), offset: document.offsetAt(position) };
  };
  /** Like `open`, but also reads all other files that contain the name. */
  const openForRename = async (
    document: vscode.TextDocument,
    token: vscode.CancellationToken,
    position: vscode.Position,
  ): Promise<Opened> => {
    const { version } = document;
    const at = await open(document, token, position);
    const occurrence = at && new at.code.Names(at.files).at(at.uri, at.offset);
    if (!occurrence) throw new Error(vscode.l10n.t("The cursor isn't on a name that can be renamed."));
    const others = await withPlainErrors(() => linter.alsoWith(occurrence.name));
    if (token.isCancellationRequested) throw new vscode.CancellationError();
    if (document.version !== version) throw new Error(vscode.l10n.t('The document has changed. Try again.'));
    return { ...at, files: [...at.files, ...others] };
  };
  return {
    async provideDefinition(document, position, token) {
      const at = await open(document, token, position);
      const names = at && new at.code.Names(at.files);
      const occurrence = at && names?.at(at.uri, at.offset);
      return occurrence && names?.definitions(occurrence).map(({ file, range }) => toLocation(file, range));
    },
    async provideReferences(document, position, { includeDeclaration }, token) {
      const at = await open(document, token, position);
      if (!at) return undefined;
      return findOccurrences(at)
        .filter(({ role }) => includeDeclaration || role === 'reference')
        .map((use) => toLocation(use.file, at.code.placeOf(use)));
    },
    async provideDocumentHighlights(document, position, token) {
      const at = await open(document, token, position);
      if (!at) return undefined;
      return findOccurrences(at)
        .filter(({ file }) => file.uri === at.uri)
        .map((use) => new vscode.DocumentHighlight(toRange(document, at.code.placeOf(use)), highlight(use)));
    },
    async provideDocumentLinks(document, token) {
      const at = await open(document, token);
      return at?.code.linksIn(new at.code.Names(at.files), at.uri).map(({ range, target }) => {
        const { uri, range: there } = toLocation(target.file, target.range);
        const fragment = `L${there.start.line + 1},${there.start.character + 1}`;
        return new vscode.DocumentLink(toRange(document, range), uri.with({ fragment }));
      });
    },
    async prepareRename(document, position, token) {
      const at = await openForRename(document, token, position);
      const occurrence = await withPlainErrors(() =>
        at.code.renameable(new at.code.Names(at.files), at.uri, at.offset),
      );
      return { range: toRange(document, at.code.placeOf(occurrence)), placeholder: occurrence.name };
    },
    async provideRenameEdits(document, position, name, token) {
      const at = await openForRename(document, token, position);
      const renaming = await withPlainErrors(() => at.code.rename(at.files, at.uri, at.offset, name));
      const edit = new vscode.WorkspaceEdit();
      const add = (edits: Renaming, metadata: vscode.WorkspaceEditEntryMetadata): void => {
        for (const file of at.files) {
          for (const change of edits.get(file.uri) ?? []) {
            const { uri, range } = toLocation(file, change.range);
            edit.replace(uri, range, change.text, metadata);
          }
        }
      };
      const possible = at.code.possibleRenames(at.files, at.uri, at.offset, name);
      add(renaming, { label: vscode.l10n.t('References'), needsConfirmation: false });
      // If there are any, VS Code shows its preview, in which they aren't selected.
      add(possible, { label: vscode.l10n.t('Other occurrences of the name'), needsConfirmation: true });
      return edit;
    },
  };
}

/** Returns all occurrences of the name at the offset, without duplicate positions. */
function findOccurrences({ code, files, uri, offset }: Opened): readonly Occurrence[] {
  const names = new code.Names(files);
  const occurrence = names.at(uri, offset);
  const unique = new Map<string, Occurrence>();
  for (const other of occurrence ? names.same(occurrence) : []) {
    const key = `${code.placeOf(other).start} ${other.file.uri}`;
    if (!unique.has(key)) unique.set(key, other);
  }
  return [...unique.values()];
}

function highlight({ role }: Occurrence): vscode.DocumentHighlightKind {
  return role === 'definition' ? vscode.DocumentHighlightKind.Write : vscode.DocumentHighlightKind.Read;
}
