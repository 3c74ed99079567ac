import * as vscode from 'vscode';
import { cancelled, UserError } from '../../../base/errors.ts';
import type { Choices } from '../../../host/choices.ts';
import { exists } from '../../../host/files.ts';
import { notify, withProgress, withStatus } from '../../../host/notify.ts';
import { pick, pickSome } from '../../../host/quickInput.ts';
import { saveFirst } from '../../../host/saveFirst.ts';
import { requireTrust } from '../../../host/trust.ts';
import { findChartFolder, isValuesFile } from '../../../targets/chartFiles.ui.ts';
import { isBuilt } from '../../../targets/names.ui.ts';
import { outputUri } from '../../../targets/outputUri.ui.ts';
import type { Overlays } from '../../../targets/overlays.ui.ts';
import type { RenderingsLoader } from './register.ui.ts';
import { isInputOf, isSameRelease, type Rendering } from './rendering.ui.ts';

interface Deps {
  readonly renderings: RenderingsLoader;
  readonly choices: Choices;
  readonly overlays: Pick<Overlays, 'useOf' | 'choose' | 'context'>;
}

/** The maximum number of values files outside the chart that are offered. */
const MAX_FILES = 100;

/** *Show Rendered Chart* opens the output of a chart or kustomization beside its source. */
export async function showRenderedChart(deps: Deps, file?: unknown): Promise<void> {
  const rendering = await selectedRendering(deps, (await overlayOutput(deps, file)) ?? file);
  if (rendering.error) rendering.update();
  await withStatus(vscode.l10n.t('Rendering…'), () => rendering.settled());
  if (rendering.error) throw rendering.error;
  const source = sourceOf(file)?.fsPath;
  const [, offset = 0] =
    rendering.output?.templates.find(([uri]) => vscode.Uri.parse(uri).fsPath === source) ?? [];
  const document = await vscode.workspace.openTextDocument(outputUri(rendering.input));
  const start = document.positionAt(offset);
  await vscode.window.showTextDocument(document, {
    viewColumn: vscode.ViewColumn.Beside,
    preserveFocus: true,
    preview: false,
    selection: new vscode.Range(start, start),
  });
}

/** Returns the document with the output of the overlay on which the file's commands act, if there is one. */
async function overlayOutput({ overlays, choices }: Deps, file: unknown): Promise<vscode.Uri | undefined> {
  const source = sourceOf(file);
  if (!source || !vscode.workspace.isTrusted) return undefined;
  // A generator can also read the values of a chart.
  const hasChart =
    choices.remoteChart(source) ?? choices.chartsWith(source)[0] ?? (await findChartFolder(source));
  if (hasChart || !isBuilt(await overlays.useOf(source))) return undefined;
  const [deployed] = await overlays.choose([source], overlays.context);
  return deployed && outputUri({ type: 'kustomization', uri: deployed.folder, values: [] });
}

/** *Select Values Files* sets the files that a chart is rendered with, besides its `values.yaml`. */
export async function selectValuesFiles(deps: Deps, file?: unknown): Promise<void> {
  const folder = (await selectedChart(deps, file)).input.uri;
  const before = deps.choices.chart(folder);
  const browse = { label: vscode.l10n.t('Browse…'), uri: undefined };
  const known = new Map(
    [...before.values, ...(await findValuesFiles(folder))].map((uri) => [uri.fsPath, uri]),
  );
  const choices = [...known.values()].map((uri) => ({
    label: uri.path.split('/').at(-1) ?? '',
    description: vscode.workspace.asRelativePath(vscode.Uri.joinPath(uri, '..')),
    picked: before.values.some(({ fsPath }) => fsPath === uri.fsPath),
    uri,
  }));
  const chosen = await pickSome<(typeof choices)[number] | typeof browse>(
    [...choices, browse],
    { label: vscode.l10n.t('Only values.yaml') },
    {
      title: vscode.l10n.t('Select Values Files'),
      placeHolder: vscode.l10n.t('Files lower in the list take precedence'),
    },
  );
  const more = chosen.includes(browse)
    ? await vscode.window.showOpenDialog({ canSelectMany: true, filters: { YAML: ['yaml', 'yml'] } })
    : [];
  if (!more) throw cancelled();
  await deps.choices.setChart(folder, {
    ...before,
    values: [...chosen.flatMap(({ uri }) => uri ?? []), ...more],
  });
  await (await deps.renderings.load()).reload();
}

/** *Select Helm Release* sets the release whose next upgrade is checked. */
export async function selectRelease(deps: Deps, file?: unknown): Promise<void> {
  const { input, releases, release: current } = await selectedChart(deps, file);
  const choices = releases.map(({ name, namespace }) => ({
    label: name,
    description: isSameRelease({ name, namespace }, current)
      ? vscode.l10n.t('{0} (current)', namespace)
      : namespace,
    release: { name, namespace },
  }));
  const none = { label: vscode.l10n.t('None'), release: 'none' } as const;
  // The current choice is first, so that Enter keeps it.
  const kept =
    input.release === 'none' ? none : choices.find(({ release }) => isSameRelease(release, current));
  const { release } = await pick<{ label: string; release: Rendering['input']['release'] }>(
    [...choices, none].sort((a, b) => Number(b === kept) - Number(a === kept)),
    { placeHolder: vscode.l10n.t('Select the release whose next upgrade is checked') },
  );
  await deps.choices.setChart(input.uri, { ...deps.choices.chart(input.uri), release });
  await (await deps.renderings.load()).reload();
}

/** *Check Upgrade with Cluster* sends the rendered chart to the API server as a dry run. */
export async function checkUpgrade(deps: Deps, file?: unknown): Promise<void> {
  const rendering = await selectedChart(deps, file);
  const unsaved = vscode.workspace.textDocuments.filter(
    ({ uri, isDirty }) => isDirty && uri.scheme === 'file' && isInputOf(rendering, uri),
  );
  if (unsaved.length > 0)
    await saveFirst(vscode.l10n.t('Save your changes to check the upgrade?'), 'Helm', unsaved);
  const { release, failure, checked, total } = await withProgress(
    vscode.l10n.t('Checking the upgrade…'),
    (_report, token) =>
      rendering.checkUpgrade(
        token,
        unsaved.map(({ uri }) => uri),
      ),
  );
  if (failure !== undefined) {
    void notify('warning', failure, vscode.l10n.t('Show Problems')).then(
      (answer) => answer && vscode.commands.executeCommand('workbench.actions.view.problems'),
    );
    return;
  }
  const message =
    checked === total
      ? vscode.l10n.t('The API server accepted the upgrade of {0} in a dry run.', release.name)
      : vscode.l10n.t(
          'The API server accepted {0} of the {1} objects of {2} in a dry run. The rest, such as Secrets, hooks and objects that you may not change, went unchecked.',
          checked,
          total,
          release.name,
        );
  void notify('information', message);
}

/** Returns the values files of a chart, followed by those in the workspace that belong to no chart. */
async function findValuesFiles(folder: vscode.Uri): Promise<readonly vscode.Uri[]> {
  const excluded = '**/{node_modules,templates,crds}/**';
  const own = await vscode.workspace.findFiles(
    new vscode.RelativePattern(folder, '{*,*/*}.{yaml,yml}'),
    excluded,
  );
  const others: vscode.Uri[] = [];
  for (const uri of await vscode.workspace.findFiles(
    '**/{*values*,values/*}.{yaml,yml}',
    excluded,
    MAX_FILES,
  )) {
    const charts = ['../Chart.yaml', '../../Chart.yaml'].map((path) =>
      exists(vscode.Uri.joinPath(uri, path)),
    );
    if (isValuesFile(uri) && !(await Promise.all(charts)).includes(true)) others.push(uri);
  }
  const sorted = (uris: readonly vscode.Uri[]) => uris.toSorted((a, b) => a.path.localeCompare(b.path));
  const isStandard = ({ path }: vscode.Uri): boolean =>
    ['/Chart.yaml', '/values.yaml'].includes(path.slice(folder.path.length));
  return [...sorted(own.filter((uri) => !isStandard(uri))), ...sorted(others)];
}

export function sourceOf(file: unknown): vscode.Uri | undefined {
  return file instanceof vscode.Uri ? file : vscode.window.activeTextEditor?.document.uri;
}

async function selectedChart(deps: Deps, file: unknown): Promise<Rendering> {
  const rendering = await selectedRendering(deps, file);
  if (rendering.input.type !== 'chart') throw noChart();
  return rendering;
}

async function selectedRendering({ renderings }: Deps, file: unknown): Promise<Rendering> {
  requireTrust(vscode.l10n.t("Charts aren't rendered in Restricted Mode."));
  const uri = sourceOf(file);
  const all = uri ? await (await renderings.load()).follow(await vscode.workspace.openTextDocument(uri)) : [];
  if (!all[0]) throw noChart();
  if (all.length === 1) return all[0];
  const choices = all.map((rendering) => ({
    label: vscode.workspace.asRelativePath(rendering.input.uri),
    rendering,
  }));
  return (await pick(choices, { placeHolder: vscode.l10n.t('Select a folder') })).rendering;
}

function noChart(): UserError {
  return new UserError({
    code: 'invalid',
    message: vscode.l10n.t("This file isn't part of a Helm chart."),
    remedy: vscode.l10n.t('Open a template or a values file, and try again.'),
  });
}
