import * as vscode from 'vscode';
import { visible } from '../../../base/visible.ts';
import type { Rendering } from '../render/rendering.ui.ts';
import type { SetLens } from './placementLens.ts';
import { setsIn } from './setLenses.ui.ts';

/** Returns the CodeLenses at the top of a chart's files. `rendering` is undefined until the chart is rendered for the first time. */
export function chartLenses(file: vscode.Uri, rendering: Rendering | undefined): readonly SetLens[] {
  const lens = (command: SetLens['command'], title: string, tooltip: string): SetLens => ({
    command,
    title,
    tooltip,
    arguments: [file],
  });
  const show = lens(
    'kubesets.showRenderedChart',
    vscode.l10n.t('Show Rendered Chart'),
    vscode.l10n.t('Open the output of helm template beside this file'),
  );
  const names = rendering?.input.isExtra
    ? []
    : rendering?.input.values.map(({ path }) => path.split('/').at(-1));
  const values = lens(
    'kubesets.selectValuesFiles',
    names?.length
      ? vscode.l10n.t('Values: {0}', visible(names.join(', ')))
      : vscode.l10n.t('Select Values Files…'),
    vscode.l10n.t('Select the files that override values.yaml'),
  );
  if (!rendering?.releases.length || rendering.input.isExtra) return [show, values];
  const { release } = rendering;
  const title = release
    ? vscode.l10n.t('Release: {0} in {1}', visible(release.name), visible(release.namespace))
    : vscode.l10n.t('Select Release…');
  const tooltip = vscode.l10n.t('Select the release whose next upgrade is checked');
  const check = lens(
    'kubesets.checkUpgrade',
    vscode.l10n.t('Check Upgrade with Cluster'),
    vscode.l10n.t('Send the rendered chart to the API server as a dry run'),
  );
  return [show, values, lens('kubesets.selectRelease', title, tooltip), ...(release ? [check] : [])];
}

/** Returns the sets that a template has in the chart's release, with their offsets in the template. */
export function templateSets(file: vscode.Uri, rendering: Rendering | undefined): ReturnType<typeof setsIn> {
  const { manifest, release } = rendering ?? {};
  if (!manifest || !release) return [];
  return setsIn(manifest.output).flatMap(({ object, target }) => {
    const template = manifest.templateOf(object);
    if (!template || vscode.Uri.parse(template.uri).fsPath !== file.fsPath) return [];
    const namespace = target.namespace ?? release.namespace;
    return { object, target: { ...target, namespace }, offset: template.range.start };
  });
}
