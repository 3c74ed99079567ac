import * as vscode from 'vscode';
import { cancelled, UserError } from '../../../base/errors.ts';
import { shortListText } from '../../../base/listText.ts';
import { sentence } from '../../../base/text.ts';
import type { Choices } from '../../../host/choices.ts';
import { showDialog, showStatus, withProgress, withStatus } from '../../../host/notify.ts';
import { askText, pick } from '../../../host/quickInput.ts';
import { requireTrust } from '../../../host/trust.ts';
import type { WorkerClient } from '../../../host/workerClient.ts';
import { chartAddress, hasLogin, parseChartAddress } from '../../../render/helm/remoteChart.ts';
import type { RemoteChart } from '../../../render/protocol.ts';
import { sourceOf } from './commands.ui.ts';
import { outputRequests } from './protocol.ts';
import type { RenderingsLoader } from './register.ui.ts';
import { skippedSourcesOf } from './renderedStatus.ui.ts';

interface Deps {
  readonly renderings: RenderingsLoader;
  readonly choices: Choices;
  readonly worker: Pick<WorkerClient, 'request'>;
}

/** The maximum number of charts in the workspace that are offered. */
const MAX_CHARTS = 500;

/** *Check Chart Values* renders a file's charts. It asks for an unknown chart, and before a download. */
export async function checkValues(deps: Deps, file?: unknown): Promise<void> {
  const document = await savedDocument(file);
  const renderings = await deps.renderings.load();
  const followed = await renderings.follow(document);
  if (followed.length === 0) return selectChart(deps, document.uri);
  const settled = () =>
    withStatus(vscode.l10n.t('Rendering…'), () =>
      Promise.all(followed.map((rendering) => rendering.settled())),
    );
  for (const rendering of followed) rendering.update();
  await settled();
  const missing = (): readonly RemoteChart[] =>
    skippedSourcesOf(followed).flatMap(({ download }) => download ?? []);
  const ranges = followed.flatMap(({ output }) => output?.ranges ?? []);
  const charts = new Map([...missing(), ...ranges].map((chart) => [chartAddress(chart), chart]));
  if (charts.size > 0) {
    await confirmDownload([...charts.values()], ranges);
    const reasons = await withProgress(vscode.l10n.t('Downloading charts…'), (_report, token) =>
      deps.worker.request(outputRequests.download, { charts: [...charts.values()] }, token),
    );
    renderings.update();
    await settled();
    const [reason] = reasons;
    if (reason !== undefined) {
      const addresses = shortListText([...charts.keys()]);
      const check = vscode.l10n.t('Check your connection and {0}, then try again.', addresses);
      const remedy = `${check} ${howToLogIn()}`;
      if (missing().length > 0) throw uncheckedError(reason, remedy);
      const message = sentence(vscode.l10n.t('The values are checked with an earlier download: {0}', reason));
      throw new UserError({ code: 'invalid', message, remedy });
    }
  }
  const error = followed.find((rendering) => rendering.error)?.error;
  if (error) throw error;
  const gap = skippedSourcesOf(followed).find(({ chart }) => chart !== undefined);
  if (gap) throw uncheckedError(`${gap.chart}: ${gap.reason}`);
  const hasCharts = followed.some(({ output }) => output?.charts.length);
  if (!hasCharts) throw uncheckedError(vscode.l10n.t('no chart could be rendered for this file'));
  showStatus(vscode.l10n.t('Checked the values. Saving the file checks them again.'));
}

/** *Select Chart for Values* sets the chart with which a plain values file is checked. */
export async function selectChart(deps: Deps, file?: unknown): Promise<void> {
  const { choices } = deps;
  const { uri } = await savedDocument(file);
  const before = choices.remoteChart(uri);
  const found = await vscode.workspace.findFiles('**/Chart.yaml', '**/node_modules/**', MAX_CHARTS);
  const local = found
    .map((metadata) => vscode.Uri.joinPath(metadata, '..'))
    .map((folder) => ({ label: vscode.workspace.asRelativePath(folder), folder }))
    .sort((a, b) => a.label.localeCompare(b.label));
  const remote = { label: vscode.l10n.t('Chart in a Repository…') };
  const none = { label: vscode.l10n.t('None') };
  const choice = await pick<{ label: string; folder?: vscode.Uri }>([remote, ...local, none], {
    placeHolder: vscode.l10n.t('Select the chart that this file has values for'),
  });
  await choices.setRemoteChart(uri, choice === remote ? await askForChart(before) : undefined);
  for (const folder of choices.chartsWith(uri)) {
    const { values, release } = choices.chart(folder);
    await choices.setChart(folder, { release, values: values.filter(({ fsPath }) => fsPath !== uri.fsPath) });
  }
  if (choice.folder) {
    const { values, release } = choices.chart(choice.folder);
    await choices.setChart(choice.folder, { release, values: [...values, uri] });
  }
  await (await deps.renderings.load()).reload();
  if (choice !== none) await checkValues(deps, uri);
}

async function askForChart(before: RemoteChart | undefined): Promise<RemoteChart | undefined> {
  const examples = 'https://charts.example.com/db@1.2.3, oci://example.com/charts/db, example/db';
  const address = await askText({
    title: vscode.l10n.t('Select Chart for Values'),
    prompt: vscode.l10n.t('Repository, name and optional version. Examples: {0}', examples),
    value: before ? chartAddress(before) : '',
    ignoreFocusOut: true,
    validate: (text) => {
      const chart = parseChartAddress(text.trim());
      if (!chart) return vscode.l10n.t('Use an address like these: {0}', examples);
      return hasLogin(chart)
        ? vscode.l10n.t('Leave out the login, because the address is stored. {0}', howToLogIn())
        : undefined;
    },
  });
  return parseChartAddress(address.trim());
}

/** @param ranges those of the charts that have been downloaded before */
async function confirmDownload(
  charts: readonly RemoteChart[],
  ranges: readonly RemoteChart[],
): Promise<void> {
  const known = new Set(ranges.map(chartAddress));
  const describe = (address: string): string =>
    known.has(address) ? vscode.l10n.t('{0} (again, in case there is a newer version)', address) : address;
  const answer = await showDialog({
    message:
      charts.length === 1
        ? vscode.l10n.t('Download chart {0}?', charts[0]?.name ?? '')
        : vscode.l10n.t('Download {0} charts?', charts.length),
    detail: [
      charts.map(chartAddress).map(describe),
      vscode.l10n.t(
        'Helm downloads with your credentials, and Kube Sets keeps a copy. Your values stay on this machine.',
      ),
    ],
    actions: [vscode.l10n.t('Download')],
  });
  if (answer === undefined) throw cancelled();
}

function howToLogIn(): string {
  return vscode.l10n.t('For a private repository, run "helm repo add" or "helm registry login".');
}

function uncheckedError(reason: string, remedy?: string): UserError {
  const message = sentence(vscode.l10n.t("The values aren't checked: {0}", reason));
  return new UserError({ code: 'invalid', message, ...(remedy !== undefined && { remedy }) });
}

async function savedDocument(file: unknown): Promise<vscode.TextDocument> {
  requireTrust(vscode.l10n.t("Charts aren't rendered in Restricted Mode."));
  const uri = sourceOf(file);
  if (uri?.scheme === 'file' && /\.ya?ml$/.test(uri.path)) return vscode.workspace.openTextDocument(uri);
  throw new UserError({
    code: 'invalid',
    message: vscode.l10n.t('This command needs a saved YAML file.'),
    remedy: vscode.l10n.t('Open a values file, a HelmRelease or an Application, and try again.'),
  });
}
