import * as vscode from 'vscode';
import { type ErrorData, UserError, withRemedy } from '../../base/errors.ts';
import { systemClock } from '../../base/timers.ts';
import { logScheme } from '../../host/contributions.ts';
import { documentUri, parseDocumentUri } from '../../host/documentUri.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { streamEnded } from '../../state/protocol.ts';
import { LogDocument } from './logDocument.ui.ts';
import {
  headingOf,
  type LogPart,
  type LogRange,
  type LogSource,
  logTitle,
  type LogView,
  refsOf,
  sourceId,
} from './logs.ts';
import { logData, logRequests } from './protocol.ts';

interface PodLog {
  readonly uri: vscode.Uri;
  readonly source: LogSource;
  readonly view: LogView;
}

interface Tab extends PodLog {
  readonly document: LogDocument;
  /** Identifies the runs that the log of a previous container has. */
  readonly lastExits: string | null;
  view: LogView;
  /** Set once the log has ended. `isFinal` is true if another attempt would end in the same way. */
  end?: { readonly notice: string; readonly isFinal: boolean };
}

/** Shows logs in read-only tabs. Each tab reads one source, once, and keeps its lines until it is closed. */
export class PodLogs {
  readonly #worker: WorkerClient;
  readonly #folder: vscode.Uri;
  readonly #changed = new vscode.EventEmitter<vscode.Uri>();
  readonly #logs = new Map<string, Tab>();

  /** `folder` is for temporary files. */
  constructor(worker: WorkerClient, folder: vscode.Uri) {
    this.#worker = worker;
    this.#folder = folder;
    vscode.workspace.registerTextDocumentContentProvider(logScheme, {
      onDidChange: this.#changed.event,
      provideTextDocumentContent: (uri) => textOf(uri, this.#logs.get(uri.toString())),
    });
    this.#followEditors();
    worker.on(logData, ({ id, ...part }) => add(this.#logs.get(id), part));
    worker.on(streamEnded, ({ id, error }) => end(this.#logs.get(id), error));
    worker.onDidDie(() => {
      const message = vscode.l10n.t('The connection was lost.');
      for (const log of this.#logs.values()) {
        end(log, { code: 'unreachable', message });
        // The worker had the lines for filters and for saving.
        log.end &&= { ...log.end, isFinal: false };
      }
    });
  }

  /** Shows the tab of a source, and resumes its log if it is paused. */
  async open(source: LogSource): Promise<void> {
    const log = await this.#reveal(source);
    if (log.view.paused) await this.show(log, { paused: false });
  }

  /** Shows the tab that has another range of the same containers. A new tab starts with the same view. */
  async openRange(origin: PodLog, range: LogRange): Promise<void> {
    await this.#reveal({ ...origin.source, range }, origin);
  }

  async #reveal(source: LogSource, origin?: PodLog): Promise<Tab> {
    const lastExits = source.range.previous
      ? await this.#worker.request(logRequests.lastExits, { of: source.of, origin: origin?.uri.toString() })
      : null;
    const log =
      this.#logs.values().find((tab) => isUpToDate(tab, source, lastExits)) ??
      (await this.#start(source, lastExits, origin));
    const document = await vscode.workspace.openTextDocument(log.uri);
    // Merged logs get their language from their name. VS Code's own language for `.log` doesn't wrap lines.
    if (document.languageId !== 'kubesets-log')
      await vscode.languages.setTextDocumentLanguage(document, 'kubesets-container-log');
    await vscode.window.showTextDocument(document, { preview: false });
    return log;
  }

  /**
   * Returns the log shown in the editor where the command was invoked. Falls back to the active editor.
   * @throws UserError if there is no such log
   */
  find(arg: unknown): PodLog {
    const uri = arg instanceof vscode.Uri ? arg : vscode.window.activeTextEditor?.document.uri;
    const log = uri && this.#logs.get(uri.toString());
    if (log) return log;
    throw new UserError({
      code: 'not-found',
      message: vscode.l10n.t("The active editor isn't a log."),
      remedy: vscode.l10n.t('Open one with Show Pod Logs.'),
    });
  }

  async show({ uri }: PodLog, changes: Partial<LogView>): Promise<void> {
    const log = this.#logs.get(uri.toString());
    if (!log) return;
    const before = log.view;
    const view = { ...before, ...changes };
    // The next command may run before the worker responds.
    log.view = view;
    try {
      // No line may follow the notice of the end.
      const end = view.paused || !log.end ? log.document.heldAt : undefined;
      await this.#worker.request(logRequests.viewLog, { id: uri.toString(), view, end });
    } catch (error) {
      if (log.view === view) log.view = before;
      throw error;
    }
    this.#setPaused();
  }

  async #start(source: LogSource, lastExits: string | null, origin: PodLog | undefined): Promise<Tab> {
    const uri = this.#unusedUri(source);
    const id = uri.toString();
    const document = new LogDocument({
      clock: systemClock,
      heading: headingOf(source.of),
      placeholder: `[${source.range.since ? vscode.l10n.t('No lines in the selected time range yet.') : vscode.l10n.t('Waiting for log lines…')}]`,
      update: () => this.#changed.fire(uri),
      editors: () =>
        vscode.window.visibleTextEditors.filter((editor) => editor.document.uri.toString() === id),
    });
    const view = { filter: '', timestamps: false, ...origin?.view, paused: false };
    const log = { uri, source, document, lastExits, view };
    this.#logs.set(id, log);
    // VS Code may still have the text of an earlier log.
    document.add({ text: '', starts: 'first', isNewView: true });
    this.#setPaused();
    const { of, range } = source;
    const request = { id, of, range, origin: origin?.uri.toString(), view, folder: this.#folder.fsPath };
    try {
      await this.#worker.request(logRequests.openLog, request);
    } catch (error) {
      this.#logs.delete(id);
      throw error;
    }
    return log;
  }

  /** A title has the namespace and the context as far as they differ from those of an open log. */
  #unusedUri(source: LogSource): vscode.Uri {
    const { context = '', namespace = '' } = refsOf(source.of)[0] ?? {};
    const open = [...this.#logs.values()];
    const others = open.flatMap((tab) => refsOf(tab.source.of));
    let place: readonly string[] = others.some((ref) => ref.namespace !== namespace) ? [namespace] : [];
    // The name of an EKS context is an ARN, which ends with the name of the cluster.
    if (others.some((ref) => ref.context !== context))
      place = [...context.split(/[/:\\]/).slice(-1), namespace];
    const titles = new Set(open.map(({ uri }) => titleOf(uri)));
    for (let copy = 1; ; copy++) {
      const title = logTitle(source, Date.now(), copy > 1 ? [...place, String(copy)] : place);
      if (!titles.has(title))
        return documentUri(logScheme, `/${context.replaceAll('/', '-')}/${namespace}/${title}`);
    }
  }

  /** Updates the context key that switches the editor's title bar between *Pause Log* and *Resume Log*. */
  #setPaused(): void {
    const paused = [...this.#logs].filter(([, { view }]) => view.paused).map(([id]) => id);
    void vscode.commands.executeCommand('setContext', 'kubesets.pausedLogs', paused);
  }

  #followEditors(): void {
    const logOf = ({ uri }: vscode.TextDocument): LogDocument | undefined =>
      uri.scheme === logScheme ? this.#logs.get(uri.toString())?.document : undefined;
    vscode.workspace.onDidChangeTextDocument(({ document }) => logOf(document)?.changed());
    vscode.window.onDidChangeVisibleTextEditors(() => {
      for (const { document } of this.#logs.values()) document.editorsChanged();
    });
    vscode.window.onDidChangeTextEditorVisibleRanges(({ textEditor }) =>
      logOf(textEditor.document)?.scrolled(textEditor),
    );
    // Don't use the event for closed documents: it fires minutes later, and also when the language changes.
    vscode.window.tabGroups.onDidChangeTabs(({ closed }) => {
      const open = new Set(vscode.window.tabGroups.all.flatMap((group) => group.tabs.map(logUri)));
      for (const uri of closed.map(logUri)) {
        if (!uri || open.has(uri) || !this.#logs.delete(uri)) continue;
        this.#changed.fire(vscode.Uri.parse(uri));
        if (this.#worker.running) void this.#worker.request(logRequests.closeLog, { id: uri });
      }
    });
  }
}

export function titleOf(uri: vscode.Uri): string {
  const { path } = parseDocumentUri(uri);
  return path.slice(path.lastIndexOf('/') + 1);
}

/** Returns whether a tab has everything that a new tab for `wanted` would read. */
function isUpToDate(tab: Tab, wanted: LogSource, lastExits: string | null): boolean {
  if (sourceId(tab.source) !== sourceId(wanted)) return false;
  if (!wanted.range.previous) return !tab.end;
  return lastExits !== null && lastExits === tab.lastExits && tab.end?.isFinal !== false;
}

function textOf(uri: vscode.Uri, log: Tab | undefined): string {
  if (!log) return `[${vscode.l10n.t('This log is no longer updated. Open it again from the pod.')}]\n`;
  const present = vscode.workspace.textDocuments.find(
    (document) => document.uri.toString() === uri.toString(),
  );
  return log.document.give(present?.getText());
}

/** A log that has ended gets another text if its view changes. That text must not look live. */
function add(log: Tab | undefined, part: LogPart): void {
  log?.document.add(log.end && part.starts ? { ...part, text: part.text + log.end.notice } : part);
}

function end(log: Tab | undefined, error: ErrorData | undefined): void {
  if (!log || log.end) return;
  const notice = `[${error ? withRemedy(error) : vscode.l10n.t('The log ended.')}]\n`;
  log.end = { notice, isFinal: !error || error.code === 'invalid' };
  log.document.add({ text: notice, ends: [] });
}

function logUri({ input }: vscode.Tab): string | undefined {
  return input instanceof vscode.TabInputText && input.uri.scheme === logScheme
    ? input.uri.toString()
    : undefined;
}
