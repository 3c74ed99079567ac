import * as vscode from 'vscode';
import { shortListText } from '../../../base/listText.ts';
import { visible } from '../../../base/visible.ts';
import type { Finding } from '../../../manifests/lint/rule.ts';
import { isValidated } from '../../../manifests/schema/kinds.ts';
import { isKustomization } from '../../../manifests/yaml/kustomization.ts';
import type { Manifest } from '../../../manifests/yaml/parse.ts';
import { declaresRelease } from '../../../render/gitops/releaseKinds.ts';
import type { Gap } from '../../../render/protocol.ts';
import { omissionsIn } from '../diagnostics/omissions.ts';
import { checkedStatus, uncheckedStatus, type Status } from '../diagnostics/statusWords.ts';
import { isValuesFile } from './chartFiles.ui.ts';
import type { Rendering } from './rendering.ui.ts';

/** Says how a file is checked by its renderings. Returns undefined if they add nothing to what the linter says about it. */
export function renderedStatus(
  file: vscode.Uri,
  manifest: Manifest | undefined,
  renderings: readonly Rendering[],
  findings: readonly Pick<Finding, 'severity'>[],
): Status | undefined {
  const [first] = renderings;
  if (!first) return undefined;
  if (renderings.some(({ output, error }) => !output && !error))
    return { severity: 'information', opens: 'problems' };
  const objects = manifest?.documents.flatMap((document) => document.objects) ?? [];
  const isPlain = objects.some(isValidated) && !manifest?.templated;
  const hasValues =
    first.input.type === 'chart' ||
    first.input.chart !== undefined ||
    isValuesFile(file) ||
    objects.some(declaresRelease);
  const isBuilt =
    first.input.type === 'kustomization' && (isPlain || objects.length === 0 || isKustomization(file.path));
  if (!hasValues && !isBuilt) return undefined;
  const { how, problem } = hasValues ? aboutCharts(file, renderings) : aboutBuilds(renderings);
  if (how === undefined && problem === undefined) return undefined;
  const omitted = Math.max(...renderings.map(({ report }) => report.omitted));
  const parts = [
    how,
    problem,
    ...(manifest && !hasValues ? omissionsIn(manifest) : []),
    omitted > 0 && vscode.l10n.t('Further findings: {0}', omitted),
  ];
  const detail = visible(parts.filter(Boolean).join('. '));
  const isChecked = how !== undefined || isPlain || findings.some(({ severity }) => severity === 'error');
  const status = isChecked ? checkedStatus(findings, detail) : uncheckedStatus(detail);
  return gapsOf(renderings).some(({ download }) => download) ? { ...status, opens: 'values' } : status;
}

export function gapsOf(renderings: readonly Rendering[]): readonly Gap[] {
  return renderings.flatMap(({ output }) => output?.gaps ?? []);
}

interface Account {
  /** Absent if nothing was checked. */
  readonly how?: string | undefined;
  readonly problem?: string | undefined;
}

function aboutCharts(file: vscode.Uri, renderings: readonly Rendering[]): Account {
  const gap = gapsOf(renderings).find(({ chart }) => chart !== undefined);
  const problem = gap ? vscode.l10n.t('Skipped {0}: {1}', gap.chart ?? '', gap.reason) : errorOf(renderings);
  const outputs = renderings.flatMap(({ output }) => output ?? []);
  const charts = [...new Set(outputs.flatMap((output) => output.charts))];
  if (charts.length === 0) {
    const hasFailed = outputs.some(({ error }) => error !== undefined);
    return { problem: problem ?? (hasFailed ? vscode.l10n.t("Helm can't render the chart") : undefined) };
  }
  const isTemplate =
    renderings[0]?.input.type === 'chart' && /\/templates\/(?:.*\/)?[^_/][^/]*$/.test(file.path);
  const hasOutput = outputs.some(({ templates }) =>
    templates.some(([uri]) => vscode.Uri.parse(uri).fsPath === file.fsPath),
  );
  if (isTemplate && !hasOutput)
    return { problem: vscode.l10n.t('The template has no output with these values') };
  return { how: vscode.l10n.t('Rendered on save with {0}', shortListText(charts)), problem };
}

function aboutBuilds(renderings: readonly Rendering[]): Account {
  const nameOf = ({ input }: Rendering): string => vscode.workspace.asRelativePath(input.uri);
  const reasonOf = (one: Rendering) =>
    errorOf([one]) ?? gapsOf([one]).find(({ chart }) => chart === undefined)?.reason;
  const built = renderings.filter((one) => reasonOf(one) === undefined);
  const failed = renderings.find((one) => !built.includes(one));
  return {
    how:
      built.length > 0 ? vscode.l10n.t('Built on save in {0}', shortListText(built.map(nameOf))) : undefined,
    problem: failed && vscode.l10n.t('Skipped {0}: {1}', nameOf(failed), reasonOf(failed) ?? ''),
  };
}

function errorOf(renderings: readonly Rendering[]): string | undefined {
  return renderings.find(({ error }) => error)?.error?.message;
}
