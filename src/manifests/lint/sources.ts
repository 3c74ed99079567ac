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

type OverlayFinding = Pick<Finding, 'code' | 'message' | 'severity'> & {
  readonly range: unknown;
  /** The URI of the folder whose build has the finding. */
  readonly overlay?: string | undefined;
};

/** Merges the same finding of several outputs. Names their overlays, unless `uri` is part of one. */
export function mergedOverlays<T extends OverlayFinding>(uri: string, findings: readonly T[]): readonly T[] {
  const groups = Map.groupBy(findings, ({ range, code, message }) => JSON.stringify([range, code, message]));
  return [...groups.values()].flatMap((same) => {
    const overlays = same.flatMap(({ overlay }) =>
      overlay === undefined || uri.startsWith(overlay) ? [] : overlay,
    );
    return same
      .slice(0, 1)
      .map((first) => (overlays.length < same.length ? first : inOverlays(first, uri, overlays)));
  });
}

/** Names the overlays that have more than a hint in the file `uri`. */
function inOverlays<T extends Pick<Finding, 'message' | 'severity'>>(
  finding: T,
  uri: string,
  overlays: readonly string[],
): T {
  if (finding.severity === 'hint') return finding;
  const names = shortListText(overlays.map((overlay) => overlayName(overlay, uri)));
  const note =
    overlays.length === 1 ? l10n.t('Found in overlay {0}.', names) : l10n.t('Found in overlays {0}.', names);
  return { ...finding, message: `${finding.message} ${note}` };
}

/** Leaves out the folders that the overlay shares with the file. */
function overlayName(overlay: string, file: string): string {
  const steps = decodeURIComponent(overlay).split('/').slice(0, -1);
  const own = decodeURIComponent(file).toLowerCase().split('/');
  return steps.slice(steps.findIndex((step, i) => step.toLowerCase() !== own[i])).join('/');
}
