import * as vscode from 'vscode';
import {
  diffScheme,
  editLanguage,
  editScheme,
  renderedScheme,
  yamlScheme,
} from '../../host/contributions.ts';
import { type Manifest, parse } from '../../manifests/yaml/parse.ts';

/** The size limit in UTF-16 units. Larger files aren't edited by hand. */
export const largestManifest = 1_000_000;

/** Other extensions give the language `helm` to plain manifests, too. */
export const manifestLanguages: readonly string[] = ['yaml', 'helm', editLanguage];

export function hasManifestLanguage({ languageId }: vscode.TextDocument): boolean {
  return manifestLanguages.includes(languageId);
}

/**
 * Returns whether a document can contain an editable manifest. Compose files and playbooks have other
 * language IDs, and the old side of a diff has a read-only file system.
 */
function mayHoldManifest(document: vscode.TextDocument): boolean {
  return (
    hasManifestLanguage(document) &&
    ![diffScheme, yamlScheme, renderedScheme].includes(document.uri.scheme) &&
    vscode.workspace.fs.isWritableFileSystem(document.uri.scheme) !== false
  );
}

/** Caches the manifest of each document. After an edit, parses only the changed YAML documents. */
export class Documents {
  readonly #parsed = new WeakMap<
    vscode.TextDocument,
    { readonly version: number; readonly manifest: Manifest }
  >();

  /** Returns undefined for documents that aren't YAML, are closed, or are too large. */
  get(document: vscode.TextDocument): Manifest | undefined {
    if (document.isClosed || !mayHoldManifest(document)) return undefined;
    const known = this.#parsed.get(document);
    if (known?.version === document.version) return known.manifest;
    const text = document.getText();
    if (text.length > largestManifest) return undefined;
    const parsed = parse(text, known?.manifest);
    // A live set is never a template, even if its annotations contain one.
    const manifest = document.uri.scheme === editScheme ? { ...parsed, templated: false } : parsed;
    this.#parsed.set(document, { version: document.version, manifest });
    return manifest;
  }

  /** Returns whether the document would be parsed if it were smaller. */
  isTooLarge(document: vscode.TextDocument): boolean {
    if (document.isClosed || !mayHoldManifest(document)) return false;
    const last = document.lineAt(document.lineCount - 1).range.end;
    return document.offsetAt(last) > largestManifest;
  }
}
