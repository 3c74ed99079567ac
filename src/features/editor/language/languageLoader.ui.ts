import type * as vscode from 'vscode';
import type { FieldDocs } from '../../../manifests/language/hover.ts';
import type { Manifest } from '../../../manifests/yaml/parse.ts';
import type { Version } from '../../../manifests/schema/versions.ts';
import type { ManifestFile } from '../../../manifests/workspace/file.ts';
import type { Documents } from '../documents.ui.ts';
import type * as code from './languageCode.ts';
import { looksLikeManifest } from '../diagnostics/lintLoader.ts';
import type { Linter } from '../diagnostics/linter.ui.ts';

type LanguageCode = typeof code;

export interface LanguageLoaderDeps {
  readonly documents: Documents;
  readonly linter: Linter;
  readonly load: () => Promise<LanguageCode>;
}

/** The beginning of an object in an otherwise empty file: `kind: Stat`, `Stat` or `k8s-stat`. */
const begun = /^(?:---\s*)?(?:kind:[ \t]*)?(?:[A-Za-z][\w-]*)?$/;

/** Lazily loads the completion code, the hover code and the field documentation. */
export class LanguageLoader {
  readonly #deps: LanguageLoaderDeps;
  #code: Promise<LanguageCode> | undefined;
  #docs: Promise<FieldDocs> | undefined;

  constructor(deps: LanguageLoaderDeps) {
    this.#deps = deps;
  }

  code(): Promise<LanguageCode> {
    return (this.#code ??= this.#deps.load());
  }

  docs(): Promise<FieldDocs> {
    return (this.#docs ??= this.code().then((loaded) => loaded.loadDocs()));
  }

  manifestIn(document: vscode.TextDocument): Manifest | undefined {
    const manifest = this.#deps.documents.get(document);
    if (!manifest || manifest.templated) return undefined;
    return looksLikeManifest(manifest) || begun.test(manifest.text.trim()) ? manifest : undefined;
  }

  targetVersion(document: vscode.TextDocument): Version {
    return this.#deps.linter.targetVersion(document);
  }

  others(document: vscode.TextDocument): readonly ManifestFile[] {
    return this.#deps.linter.others(document);
  }
}
