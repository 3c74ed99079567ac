import * as vscode from 'vscode';
import { DisposableStore } from '../../../base/disposable.ts';
import { Emitter } from '../../../base/emitter.ts';
import { memo } from '../../../base/memo.ts';
import { editScheme } from '../../../host/contributions.ts';
import type { LintCache } from '../../../manifests/lint/cache.ts';
import type { LintOptions } from '../../../manifests/lint/lint.ts';
import type { Finding, Fix, SeveritySetting } from '../../../manifests/lint/rule.ts';
import type { BuildResults } from '../../../manifests/lint/sources.ts';
import { isValidated } from '../../../manifests/schema/kinds.ts';
import { newestVersion, parseVersion, type Version } from '../../../manifests/schema/versions.ts';
import type { ManifestFile } from '../../../manifests/workspace/file.ts';
import { isSnapshot } from '../../../manifests/workspace/snapshots.ts';
import { looksLikeManifest } from '../../../manifests/yaml/looksLikeManifest.ts';
import { type Manifest, parse } from '../../../manifests/yaml/parse.ts';
import { hasChartValues } from '../../../targets/chartFiles.ui.ts';
import type { CodeLoader } from '../codeLoader.ts';
import { type Documents, largestManifest } from '../documents.ui.ts';
import { isExcluded, type WorkspaceManifests } from '../workspaceManifests.ui.ts';
import type { CommittedManifests } from './committedManifests.ui.ts';
import { keepFindings, type Shown } from './keepFindings.ts';
import { KluctlProjects } from './kluctlProjects.ui.ts';
import type { LiveFacts } from './liveFacts.ui.ts';
import type { LintState } from './statusText.ts';

/** The maximum number of diagnostics that VS Code shows for a file. */
const mostShown = 1000;

export interface LinterDeps {
  readonly documents: Documents;
  readonly workspace: WorkspaceManifests;
  readonly committed: CommittedManifests;
  readonly loader: CodeLoader;
  readonly facts: LiveFacts;
}

interface CheckedVersion extends Shown {
  readonly version: number;
  readonly generation: number;
}

/** Lints open documents. Findings are cached until a manifest, a setting or the cluster changes. */
export class Linter extends DisposableStore {
  readonly #deps: LinterDeps;
  readonly #caches = new WeakMap<vscode.TextDocument, LintCache>();
  readonly #changed = this.add(new Emitter<void>());
  readonly #kluctl = this.add(new KluctlProjects());
  #checked = new WeakMap<vscode.TextDocument, CheckedVersion>();
  #generation = 0;
  #verdicts: ReadonlyMap<string, readonly BuildResults[]> = new Map();

  /** Fires when findings may have changed for a reason other than an edit. */
  readonly onDidChange = this.#changed.event;

  constructor(deps: LinterDeps) {
    super();
    this.#deps = deps;
    const changed = (): void => {
      this.invalidate();
      this.#changed.fire();
    };
    for (const { onDidChange } of [deps.workspace, deps.committed, deps.loader, deps.facts])
      this.add(onDidChange(changed));
    this.add(
      this.#kluctl.onDidChange(() => {
        this.forget();
        changed();
      }),
    );
  }

  /** Called when any document has changed. */
  invalidate(): void {
    this.#generation++;
    this.#deps.facts.newRound();
  }

  /** Drops all findings after a setting has changed, even those kept during a syntax error. */
  forget(): void {
    this.#checked = new WeakMap();
  }

  state(document: vscode.TextDocument): LintState {
    if (this.#deps.documents.isTooLarge(document)) return 'too-large';
    const manifest = this.#deps.documents.get(document);
    const hasValues = hasChartValues(document.uri, manifest);
    if (!manifest || (!hasValues && !looksLikeManifest(manifest))) return 'none';
    if (!this.options(document.uri)) return this.#kluctl.contain(document.uri) ? 'kluctl' : 'off';
    if (manifest.templated) return 'template';
    if (!looksLikeManifest(manifest)) return 'values';
    if (this.#deps.loader.failed) return 'failed';
    const known = this.#checked.get(document);
    if (known?.version !== document.version || !this.#deps.loader.code) return 'waiting';
    if (known.findings.length > 0 || manifest.documents.some(({ objects }) => objects.some(isValidated)))
      return 'checked';
    return hasValues ? 'values' : 'other-kinds';
  }

  /** Says which parts of a document aren't checked. */
  omissions(document: vscode.TextDocument): readonly string[] {
    const manifest = this.#deps.documents.get(document);
    return (manifest && this.#deps.loader.code?.omissionsIn(manifest)) ?? [];
  }

  /** Sets what the builds of kustomizations have shown, by the URI of the source. */
  setBuildVerdicts(verdicts: ReadonlyMap<string, readonly BuildResults[]>): void {
    if (verdicts.size + this.#verdicts.size === 0) return;
    this.#verdicts = verdicts;
    this.#generation++;
    this.#changed.fire();
  }

  targetVersion({ uri }: { readonly uri: vscode.Uri }): Version {
    const setting = vscode.workspace.getConfiguration(undefined, uri).get<string>(versionKey, '');
    return this.#deps.facts.version ?? parseVersion(setting) ?? newestVersion;
  }

  /** Returns the options for a file or folder, or undefined if the linter is turned off there. */
  options(uri: vscode.Uri): Pick<LintOptions, 'severities' | 'version'> | undefined {
    const section = vscode.workspace.getConfiguration(lintSection, uri);
    if (!section.get<boolean>('enabled', true) || isExcluded(uri) || this.#kluctl.contain(uri))
      return undefined;
    // VS Code returns a proxy, which can't be sent to the worker.
    const severities = { ...section.get<Record<string, SeveritySetting>>('severity') };
    // A live set is linted without its budgets, which may well exist.
    if (uri.scheme === editScheme) severities['budget-missing'] = 'off';
    const isKnown =
      this.#deps.facts.version ?? vscode.workspace.getConfiguration(undefined, uri).get(versionKey);
    return isKnown ? { severities, version: this.targetVersion({ uri }) } : { severities };
  }

  async load(document: vscode.TextDocument): Promise<void> {
    const manifest = this.#deps.documents.get(document);
    if (manifest && looksLikeManifest(manifest)) await this.#deps.loader.load();
  }

  /** Returns the findings for the document's current version. Empty until {@link load} has finished. */
  findings(document: vscode.TextDocument): readonly Finding[] {
    const known = this.#checked.get(document);
    if (known?.version === document.version && known.generation === this.#generation) return known.findings;
    const manifest = this.#deps.documents.get(document);
    const { code } = this.#deps.loader;
    if (!manifest || !code) return [];
    const cache = memo(this.#caches, document, () => new code.LintCache());
    const fresh = this.#lint(document, manifest, this.others(document), cache);
    const findings = known ? keepFindings(known, { manifest, findings: fresh }) : fresh;
    const { version } = document;
    this.#checked.set(document, { version, generation: this.#generation, manifest, findings });
    return findings;
  }

  /** Returns the errors that break pods although the server accepts them. The file can be closed. */
  async runtimeErrors(file: ManifestFile): Promise<readonly string[]> {
    const options = this.options(vscode.Uri.parse(file.uri));
    if (!options) return [];
    return ((await this.#deps.loader.load())?.lint(file, this.#scope(file.uri), options) ?? [])
      .filter(({ severity, basis }) => severity === 'error' && basis === 'runtime')
      .map(({ message }) => message);
  }

  /** Lints a text without lookups in the cluster. Returns undefined if it can't be checked. */
  async lintText(uri: vscode.Uri, text: string): Promise<readonly Finding[] | undefined> {
    const { loader, workspace } = this.#deps;
    const options = this.options(uri);
    if (!options || text.length > largestManifest) return undefined;
    const file = { uri: uri.toString(), manifest: parse(text) };
    if (file.manifest.templated || !looksLikeManifest(file.manifest)) return undefined;
    await Promise.all([loader.load(), workspace.ready()]);
    return this.#judged(file, this.#scope(file.uri), options);
  }

  /** Returns the fixes of a finding for a menu, whose titles include their cautions. */
  labeledFixes({ fixes }: Finding): readonly Fix[] {
    const { code } = this.#deps.loader;
    return code && fixes ? fixes().map((fix) => ({ ...fix, title: code.fixLabel(fix) })) : [];
  }

  /** Returns edits that add comments to ignore the findings. */
  ignoreFixes(document: vscode.TextDocument, findings: readonly Finding[]): readonly Fix[] {
    const manifest = this.#deps.documents.get(document);
    const { code } = this.#deps.loader;
    return manifest && code ? findings.flatMap((finding) => code.ignoreFixes(manifest, finding)) : [];
  }

  /** Returns a function that checks successive variants of the document's text. */
  trial(document: vscode.TextDocument): (text: string) => readonly Finding[] {
    const { code } = this.#deps.loader;
    if (!code) return () => [];
    const cache = new code.LintCache();
    const scope = this.others(document);
    let manifest = this.#deps.documents.get(document);
    return (text) => {
      manifest = parse(text, manifest);
      return this.#lint(document, manifest, scope, cache);
    };
  }

  /** Returns all other manifests. The document may refer to objects in them. */
  others(document: vscode.TextDocument): readonly ManifestFile[] {
    return this.#scope(document.uri.toString());
  }

  manifestOf(uri: string): Manifest | undefined {
    return this.#scope('').find((file) => file.uri === uri)?.manifest;
  }

  /** Returns all known manifests, once the workspace has been read. */
  async allFiles(): Promise<readonly ManifestFile[]> {
    await this.#deps.workspace.ready();
    return this.#scope('');
  }

  /** Returns the document and all other known manifests; undefined if the document isn't a manifest. */
  async files(document: vscode.TextDocument): Promise<readonly ManifestFile[] | undefined> {
    const manifest = this.#deps.documents.get(document);
    if (!manifest || !looksLikeManifest(manifest)) return undefined;
    await this.#deps.workspace.ready();
    const uri = document.uri.toString();
    return [{ uri, manifest: this.#deps.documents.get(document) ?? manifest }, ...this.#scope(uri)];
  }

  /** Returns the other files with this text, for a complete rename. Rejects if one can't be read. */
  async alsoWith(text: string): Promise<readonly ManifestFile[]> {
    const others = await this.#deps.workspace.alsoWith(text);
    const known = new Set(this.#scope('').map(({ uri }) => uri));
    return others.filter(({ uri }) => !known.has(uri));
  }

  #lint(
    document: vscode.TextDocument,
    manifest: Manifest,
    scope: readonly ManifestFile[],
    cache: LintCache,
  ): readonly Finding[] {
    const options = this.options(document.uri);
    if (!options || !this.#deps.loader.code) return [];
    const file = { uri: document.uri.toString(), manifest };
    const before = this.#deps.committed.get(document.uri);
    return this.#judged(file, scope, { ...options, cache, before, facts: this.#deps.facts.current }) ?? [];
  }

  /** Lints a file, and applies the verdicts of its builds. Returns undefined until the code is loaded. */
  #judged(file: ManifestFile, scope: readonly ManifestFile[], options: LintOptions) {
    const { code } = this.#deps.loader;
    if (!code) return undefined;
    const { repository } = new code.Scope(file, scope);
    const findings = code.lint(file, scope, { ...options, maxFindings: mostShown });
    return code.reconcileWithBuilds(file, findings, repository, this.#verdicts.get(file.uri) ?? []);
  }

  /** Returns all manifests but one. The text in an editor takes precedence over its file. */
  #scope(except: string): readonly ManifestFile[] {
    // A live set has nothing to do with the files, even if one of them has its name.
    if (except.startsWith(`${editScheme}:`)) return [];
    const scope = new Map<string, ManifestFile>();
    for (const file of this.#deps.workspace.files) scope.set(file.uri, file);
    for (const document of vscode.workspace.textDocuments) {
      if (except !== '' && isSnapshot(vscode.workspace.asRelativePath(document.uri, false))) continue;
      const uri = document.uri.toString();
      const manifest = this.#deps.documents.get(document);
      if (manifest && document.uri.scheme !== editScheme)
        scope.set(uri, { ...scope.get(uri), uri, manifest });
    }
    scope.delete(except);
    return [...scope.values()];
  }
}

const lintSection = 'kubesets.lint';
const versionKey = 'kubesets.kubernetesVersion';

export function onDidChangeLintSettings(listener: () => void): vscode.Disposable {
  return vscode.workspace.onDidChangeConfiguration((event) => {
    if ([lintSection, versionKey].some((key) => event.affectsConfiguration(key))) listener();
  });
}
