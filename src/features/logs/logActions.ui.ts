import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { showStatus, withStatus } from '../../host/notify.ts';
import { askText, pick } from '../../host/quickInput.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { filterProblem, type LogRange, parseRange } from './logs.ts';
import { type PodLogs, titleOf } from './podLogs.ui.ts';
import { logRequests } from './protocol.ts';

interface Deps {
  readonly podLogs: PodLogs;
}

// The commands in a log editor's title bar.

export async function filterLog({ podLogs }: Deps, arg?: unknown): Promise<void> {
  const log = podLogs.find(arg);
  const filter = await askText({
    title: vscode.l10n.t('Filter Log'),
    prompt: vscode.l10n.t(
      'Text, or a regular expression such as /warn|error/i. Start with ! to hide matching lines.',
    ),
    value: log.view.filter,
    validate: filterProblem,
  });
  await withStatus(vscode.l10n.t('Searching the log…'), () => podLogs.show(log, { filter }));
}

export function pauseLog({ podLogs }: Deps, arg?: unknown): Promise<void> {
  return podLogs.show(podLogs.find(arg), { paused: true });
}

export function resumeLog({ podLogs }: Deps, arg?: unknown): Promise<void> {
  return podLogs.show(podLogs.find(arg), { paused: false });
}

export async function toggleLogTimestamps({ podLogs }: Deps, arg?: unknown): Promise<void> {
  const log = podLogs.find(arg);
  await podLogs.show(log, { timestamps: !log.view.timestamps });
}

export async function toggleRawLog({ podLogs }: Deps, arg?: unknown): Promise<void> {
  const log = podLogs.find(arg);
  await podLogs.show(log, { raw: !log.view.raw });
}

export async function togglePreviousLog({ podLogs }: Deps, arg?: unknown): Promise<void> {
  const log = podLogs.find(arg);
  const { range } = log.source;
  await podLogs.openRange(log, { ...range, previous: !range.previous });
}

export async function selectLogRange({ podLogs }: Deps, arg?: unknown): Promise<void> {
  const log = podLogs.find(arg);
  const range = await pickRange(vscode.l10n.t('Select Log Time Range'));
  await podLogs.openRange(log, { ...range, ...(log.source.range.previous ? { previous: true } : {}) });
}

export async function saveLog(
  { worker, podLogs, homeFolder }: Deps & { worker: WorkerClient; homeFolder: vscode.Uri },
  arg?: unknown,
): Promise<void> {
  const { uri } = podLogs.find(arg);
  const folder = vscode.workspace.workspaceFolders?.[0]?.uri ?? homeFolder;
  const target = await vscode.window.showSaveDialog({
    defaultUri: vscode.Uri.joinPath(folder, titleOf(uri)),
  });
  if (!target) return;
  if (target.scheme !== 'file') {
    const message = vscode.l10n.t(
      "Can't save to {0}. Select a folder in the local file system.",
      target.toString(true),
    );
    throw new UserError({ code: 'invalid', message });
  }
  await withStatus(vscode.l10n.t('Saving the log…'), () =>
    worker.request(logRequests.saveLog, { id: uri.toString(), path: target.fsPath }),
  );
  showStatus(vscode.l10n.t('Saved {0}', target.fsPath));
}

async function pickRange(title: string): Promise<LogRange> {
  const minutes = (count: number): LogRange => ({ since: Date.now() - count * 60_000 });
  const ranges: readonly { readonly label: string; readonly range?: LogRange }[] = [
    { label: vscode.l10n.t('Latest lines'), range: {} },
    { label: vscode.l10n.t('Last 5 minutes'), range: minutes(5) },
    { label: vscode.l10n.t('Last hour'), range: minutes(60) },
    { label: vscode.l10n.t('Last 24 hours'), range: minutes(24 * 60) },
    { label: vscode.l10n.t('Everything'), range: { since: 0 } },
    { label: vscode.l10n.t('Other…') },
  ];
  const { range } = await pick(ranges, { title, placeHolder: vscode.l10n.t('Select a time range') });
  if (range) return range;
  const text = await askText({
    title,
    prompt: vscode.l10n.t('Start and end, for example 10:15 - 10:30 or 2026-05-01 22:00 - 2026-05-02 06:00'),
    validate: (value) =>
      parseRange(value, Date.now())
        ? undefined
        : vscode.l10n.t('Enter a start time, or a start and an end time.'),
  });
  return parseRange(text, Date.now()) ?? {};
}
