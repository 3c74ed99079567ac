import * as vscode from 'vscode';
import { shortListText } from '../../../base/listText.ts';
import { visible } from '../../../base/visible.ts';
import type { Finding } from '../../../manifests/lint/rule.ts';
import { isValidated } from '../../../manifests/schema/kinds.ts';
import { isKustomization } from '../../../manifests/yaml/kustomization.ts';
import type { KubeObject, Manifest } from '../../../manifests/yaml/parse.ts';
import { declaresRelease } from '../../../render/gitops/releaseKinds.ts';
import type { SkippedSource } from '../../../render/protocol.ts';
import { hasChartValues } from '../../../targets/chartFiles.ui.ts';
import { omissionsIn } from '../diagnostics/omissions.ts';
import { checkedStatus, type Status, uncheckedStatus } from '../diagnostics/statusText.ts';
import type { Rendering } from './rendering.ui.ts';

/** Describes how renderings check a file. Returns undefined if they add nothing to the linter's status. */
export function renderedStatus(
  file: vscode.Uri,
  manifest: Manifest | undefined,
  renderings: readonly Rendering[],
  findings: readonly Pick<Finding, 'severity'>[],
): Status | undefined {
  if (renderings.some(({ output, error }) => !output && !error))
    return { severity: 'information', opens: 'problems' };
  const objects =
    manifest?.templated === false ? manifest.documents.flatMap((document) => document.objects) : [];
  const { how, problem, canDownload } = summarizeCheck(file, manifest, objects, renderings);
  if (how === undefined && problem === undefined) return undefined;
  const isPlain = objects.some(isValidated);
  const omitted = Math.max(...renderings.map(({ report }) => report.omitted));
  const parts = [how, problem, ...(manifest && isPlain ? omissionsIn(manifest) : [])];
  if (omitted > 0) parts.push(vscode.l10n.t('Further findings: {0}', omitted));
  if (hasErrorsElsewhere(file, renderings)) parts.unshift(vscode.l10n.t('Related files have errors'));
  const detail = visible(parts.filter(Boolean).join('. '));
  const isChecked = how !== undefined || isPlain || findings.some(({ severity }) => severity === 'error');
  const status = isChecked ? checkedStatus(findings, detail) : uncheckedStatus(detail);
  return canDownload ? { ...status, opens: 'values' } : status;
}

function summarizeCheck(
  file: vscode.Uri,
  manifest: Manifest | undefined,
  objects: readonly KubeObject[],
  renderings: readonly Rendering[],
): CheckSummary {
  const names = objects.filter(declaresRelease).map(({ name = '' }) => name);
  const isOfChart = renderings.some(({ input }) => input.type === 'chart' || input.chart !== undefined);
  const hasOnlyValues = objects.length === 0 && renderings.some(({ input }) => input.type === 'file');
  if (isOfChart || hasOnlyValues || names.length > 0 || hasChartValues(file, manifest))
    return aboutCharts(file, names, renderings);
  const isChecked = objects.length === 0 || objects.some(isValidated) || isKustomization(file.path);
  return isChecked ? aboutBuilds(renderings.filter(({ input }) => input.type === 'kustomization')) : {};
}

function hasErrorsElsewhere({ fsPath }: vscode.Uri, renderings: readonly Rendering[]): boolean {
  const errors = renderings
    .flatMap(({ report }) => report.findings)
    .filter(({ severity }) => severity === 'error');
  return errors.some(({ uri }) => vscode.Uri.parse(uri).fsPath !== fsPath);
}

export function skippedSourcesOf(renderings: readonly Rendering[]): readonly SkippedSource[] {
  return renderings.flatMap(({ output }) => output?.skippedSources ?? []);
}

interface CheckSummary {
  /** Absent if nothing was checked. */
  readonly how?: string | undefined;
  readonly problem?: string | undefined;
  readonly canDownload?: boolean;
}

/** @param names those of the file's objects that declare releases */
function aboutCharts(
  file: vscode.Uri,
  names: readonly string[],
  renderings: readonly Rendering[],
): CheckSummary {
  const outputs = renderings.flatMap(({ output }) => output ?? []);
  const skippedSources = skippedSourcesOf(renderings).filter(({ chart }) => chart !== undefined);
  const rendered = outputs.flatMap((output) => output.charts);
  // An overlay can have other releases, too. If it renames them, all count.
  const isNamed = ({ owner = '' }: Pick<SkippedSource, 'owner'>): boolean => names.includes(owner);
  const isOwn = [...skippedSources, ...rendered].some(isNamed) ? isNamed : () => true;
  const skippedSource = skippedSources.find(isOwn);
  const problem = skippedSource
    ? vscode.l10n.t('Skipped {0}: {1}', skippedSource.chart ?? '', skippedSource.reason)
    : errorOf(renderings);
  const canDownload = skippedSource?.download !== undefined;
  const charts = [...new Set(rendered.filter(isOwn).map(({ label }) => label))];
  if (charts.length === 0) {
    const hasFailed = outputs.some(({ error }) => error !== undefined);
    return {
      canDownload,
      problem: problem ?? (hasFailed ? vscode.l10n.t("The files can't be rendered") : undefined),
    };
  }
  const isTemplate =
    renderings[0]?.input.type === 'chart' &&
    file.path.includes('/templates/') &&
    !/\/_[^/]*$/.test(file.path);
  const hasOutput = outputs.some(({ templates }) =>
    templates.some(([uri]) => vscode.Uri.parse(uri).fsPath === file.fsPath),
  );
  if (isTemplate && !hasOutput)
    return { problem: vscode.l10n.t('The template has no output with these values') };
  return { how: vscode.l10n.t('Rendered on save with {0}', shortListText(charts)), problem, canDownload };
}

function aboutBuilds(renderings: readonly Rendering[]): CheckSummary {
  const nameOf = ({ input }: Rendering): string => vscode.workspace.asRelativePath(input.uri);
  const reasonOf = (build: Rendering) =>
    errorOf([build]) ?? skippedSourcesOf([build]).find(({ chart }) => chart === undefined)?.reason;
  const built = renderings.filter((build) => reasonOf(build) === undefined);
  const failed = renderings.find((build) => !built.includes(build));
  return {
    how:
      built.length > 0 ? vscode.l10n.t('Built on save in {0}', shortListText(built.map(nameOf))) : undefined,
    problem: failed && vscode.l10n.t('Skipped {0}: {1}', nameOf(failed), reasonOf(failed) ?? ''),
  };
}

function errorOf(renderings: readonly Rendering[]): string | undefined {
  return renderings.find(({ error }) => error)?.error?.message;
}
