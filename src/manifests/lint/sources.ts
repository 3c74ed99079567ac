// A file that a kustomization uses is never applied as it is written, so the builds decide about its
// findings.
import * as l10n from '@vscode/l10n';
import { shortListText } from '../../base/listText.ts';
import type { ManifestFile } from '../workspace/file.ts';
import type { RepositoryModel } from '../workspace/repository/model.ts';
import { TRANSFORMERS } from '../yaml/kustomization.ts';
import { at, mapsAt, seqAt, stringAt, type YamlNode } from '../yaml/nodes.ts';
import { type Finding, withUncertainty } from './rule.ts';
import { ruleInputs } from './ruleInputs.ts';

/** What one build has shown about the findings that a source has by itself. */
export interface BuildResults {
  /** The URI of the kustomization's folder, with a slash at the end. */
  readonly overlay: string;
  /** For each {@link findingKey}, true if the built object still has the finding. */
  readonly remains: Readonly<Record<string, boolean>>;
}

/** Identifies a finding, even after other lines of its file were edited. */
export function findingKey({ code, document, path, message }: Finding): string {
  return JSON.stringify([code, document, path, message]);
}

/**
 * Drops the findings of a source that all builds repair. An error that no build has confirmed is at most a
 * warning if a kustomization could repair it.
 * @param builds the successful builds that use the file
 */
export function reconcileWithBuilds(
  { uri, manifest }: ManifestFile,
  findings: readonly Finding[],
  model: RepositoryModel,
  builds: readonly BuildResults[],
): readonly Finding[] {
  const around = model.around([uri]);
  if (around.length + builds.length === 0) return findings;
  const areAllBuilt = builds.length > 0 && builds.length >= model.outermost(uri).length;
  const downgrade = (finding: Finding): Finding => {
    const shown = withUncertainty(finding, l10n.t('A kustomization may change this.'));
    const isLeftToOverlays = finding.code === 'field-required' && around.length > 1 && !areAllBuilt;
    const isLikely = isLeftToOverlays || builds.some(({ remains }) => remains[findingKey(finding)] === false);
    return isLikely && finding.severity === 'error' ? { ...shown, severity: 'hint' } : shown;
  };
  return findings.flatMap((finding) => {
    const key = findingKey(finding);
    const failing = builds.filter(({ remains }) => remains[key]).map(({ overlay }) => overlay);
    if (failing.length > 0)
      return failing.length < builds.length ? inOverlays(finding, uri, failing) : finding;
    // The other fields that a rule reads may be in the patch's base, so only a build can confirm the finding.
    const readsOthers = finding.inputs !== undefined || finding.code in ruleInputs;
    if (readsOthers && finding.severity !== 'error' && model.listsAsPatch(uri)) return [];
    const kind = stringAt(manifest.documents[finding.document]?.root, 'kind');
    const isRepaired = areAllBuilt && builds.every(({ remains }) => remains[key] === false);
    // Kustomize rewrites the YAML, so a build says nothing about a duplicate key.
    if (isRepaired && (finding.code !== 'duplicate-key' || finding.severity === 'error')) return [];
    // Many rules depend on the version in an image's tag.
    const fields = [
      finding.path,
      ...(ruleInputs[finding.code] ?? []).filter((input) => input.endsWith('.image')),
    ];
    const isRepairable =
      finding.code !== 'yaml-syntax' &&
      around.some(({ node }) => fields.some((field) => canChange(node, kind, field)));
    return isRepairable ? downgrade(finding) : finding;
  });
}

/** The lists of a kustomization that can change any field of any object. */
const UNBOUNDED = ['patchesStrategicMerge', 'components', 'transformers', 'replacements', 'vars'];

/**
 * Returns whether a kustomization can change a field of objects of a kind.
 * @param kustomization its root, or the `spec` of a Flux Kustomization
 */
export function canChange(
  kustomization: YamlNode | undefined,
  kind: string | undefined,
  path: string,
): boolean {
  // A component is always part of something else.
  if (stringAt(kustomization, 'kind') === 'Component') return true;
  if (UNBOUNDED.some((field) => seqAt(kustomization, field)?.items.length)) return true;
  const patches = [...mapsAt(kustomization, 'patches'), ...mapsAt(kustomization, 'patchesJson6902')];
  // The kind of a target is a regular expression.
  const targets = patches.map(({ map }) => stringAt(map, 'target', 'kind') ?? '.*');
  if (targets.some((target) => kind === undefined || target === kind || /\W/.test(target))) return true;
  const field = kind === 'Namespace' && path === 'metadata.name' ? 'metadata.namespace' : path;
  return Object.entries(TRANSFORMERS).some(([key, sets]) => at(kustomization, key) && sets.test(field));
}

/** The declaration of a chart's release. */
export interface ReleaseName {
  /** For example, `Application shop`. */
  readonly title: string;
  readonly uri: string;
}

/** The outputs that have a finding. */
export interface FoundIn {
  /** The URI of the folder whose build has the finding. */
  readonly overlay?: string | undefined;
  /** The releases that have it, unless it is in the file that declares them. */
  readonly releases?: readonly ReleaseName[] | undefined;
}

type OutputFinding = Pick<Finding, 'code' | 'message' | 'severity'> & FoundIn & { readonly range: unknown };

/**
 * Merges the same finding of several outputs. Names their releases or overlays, unless the file `uri` has the
 * finding by itself, or is part of such an overlay.
 * @param prepare changes a merged finding before the names are added
 */
export function mergedOverlays<T extends OutputFinding>(
  uri: string,
  findings: readonly T[],
  prepare = (finding: T): T => finding,
): readonly T[] {
  const groups = Map.groupBy(findings, ({ range, code, severity, message }) =>
    JSON.stringify([range, code, severity, message]),
  );
  return [...groups.values()].map((same) => {
    const first = prepare(same[0] as T);
    const releases = same.flatMap(({ releases = [], overlay }) =>
      releases.map((release) => releaseText(release, overlay, uri)),
    );
    if (same.every((finding) => finding.releases))
      return withNote(first, l10n.t('Found in {0}.', shortListText([...new Set(releases)])));
    const overlays = same.flatMap(({ overlay }) =>
      overlay === undefined || uri.startsWith(overlay) ? [] : overlay,
    );
    return overlays.length < same.length ? first : inOverlays(first, uri, overlays);
  });
}

function releaseText({ title, uri }: ReleaseName, overlay: string | undefined, file: string): string {
  return overlay === undefined || uri.startsWith(overlay)
    ? `${title} (${shortPath(uri, file)})`
    : l10n.t('{0} ({1}, overlay {2})', title, shortPath(uri, file), shortPath(overlay, file));
}

type Noted = Pick<Finding, 'message' | 'severity'>;

function inOverlays<T extends Noted>(finding: T, uri: string, overlays: readonly string[]): T {
  const names = shortListText(overlays.map((overlay) => shortPath(overlay, uri)));
  return withNote(
    finding,
    overlays.length === 1 ? l10n.t('Found in overlay {0}.', names) : l10n.t('Found in overlays {0}.', names),
  );
}

/** A hint needs no action, so it doesn't matter where it was found. */
function withNote<T extends Noted>(finding: T, note: string): T {
  return finding.severity === 'hint' ? finding : { ...finding, message: `${finding.message} ${note}` };
}

/** Leaves out the folders that a file or folder shares with `file`. */
export function shortPath(uri: string, file: string): string {
  const steps = decodeURIComponent(uri).replace(/\/$/, '').split('/');
  const own = decodeURIComponent(file).toLowerCase().split('/');
  return steps.slice(steps.findIndex((step, i) => step.toLowerCase() !== own[i])).join('/');
}
