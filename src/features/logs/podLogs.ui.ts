import * as vscode from 'vscode';
import { UserError, withRemedy } from '../../base/errors.ts';
import { systemClock } from '../../base/timers.ts';
import { logScheme } from '../../host/contributions.ts';
import { documentUri } from '../../host/documentUri.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { streamEnded } from '../../state/protocol.ts';
import { LogDocument } from './logDocument.ui.ts';
import type { LogPods, LogRange, LogView } from './logs.ts';
import { logData, logRequests } from './protocol.ts';

interface WantedLog {
  readonly name: string;
  /** Distinguishes documents of the same name. */
  readonly key: string;
  readonly of: LogPods;
  /** Reads this part, even if the log is already open. */
  readonly range?: LogRange;
}

interface PodLog {
  readonly uri: vscode.Uri;
  readonly of: LogPods;
  readonly range: LogRange;
  readonly view: LogView;
}

interface State extends PodLog {
  readonly document: LogDocument;
  isOpen: boolean;
  range: LogRange;
  view: LogView;
}

/** Shows logs in read-only editors. The worker follows each log until its editor is closed. */
export class PodLogs {
  readonly #worker: WorkerClient;
  readonly #folder: vscode.Uri;
  readonly #changed = new vscode.EventEmitter<vscode.Uri>();
  readonly #logs = new Map<string, State>();

  /** `folder` is for temporary files. */
  constructor(worker: WorkerClient, folder: vscode.Uri) {
    this.#worker = worker;
    this.#folder = folder;
    vscode.workspace.registerTextDocumentContentProvider(logScheme, {
      onDidChange: this.#changed.event,
      provideTextDocumentContent: (uri) => textOf(this.#logs.get(uri.toString())),
    });
    this.#followEditors();
    worker.on(logData, ({ id, ...part }) => this.#logs.get(id)?.document.add(part));
    worker.on(streamEnded, ({ id, error }) =>
      end(this.#logs.get(id), error ? withRemedy(error) : vscode.l10n.t('The log ended.')),
    );
    worker.onDidDie(() => {
      for (const log of this.#logs.values()) end(log, vscode.l10n.t('The connection was lost.'));
    });
  }

  /** Opens a log in an editor. If the log is already being followed, reveals its existing editor. */
  async open({ name, key, of, range }: WantedLog): Promise<void> {
    const uri = documentUri(logScheme, `/${name}`, key);
    if (range || !this.#logs.get(uri.toString())?.isOpen) {
      const known = this.#logs.get(uri.toString());
      const document = known?.isOpen
        ? known.document
        : new LogDocument(systemClock, () => this.#changed.fire(uri));
      const view = { filter: '', timestamps: false, paused: false };
      await this.#start({ uri, of, document, isOpen: true, range: range ?? {}, view });
    }
    const document = await vscode.workspace.openTextDocument(uri);
    // Merged logs get their language from their name. VS Code's own language for `.log` doesn't wrap lines.
    if (document.languageId !== 'kubesets-log')
      await vscode.languages.setTextDocumentLanguage(document, 'kubesets-container-log');
    await vscode.window.showTextDocument(document, { preview: false });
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
      await this.#worker.request(logRequests.viewLog, { id: uri.toString(), view });
    } catch (error) {
      if (log.view === view) log.view = before;
      throw error;
    }
    this.#setPaused();
  }

  /** Reads a different part of the log from the server. */
  async read({ uri }: PodLog, range: LogRange): Promise<void> {
    const log = this.#logs.get(uri.toString());
    if (log) await this.#start({ ...log, isOpen: true, range, view: { ...log.view, paused: false } });
  }

  async #start(log: State): Promise<void> {
    const id = log.uri.toString();
    this.#logs.set(id, log);
    // VS Code may still have the text of an earlier log.
    log.document.add({ text: '', starts: 'first', isNewView: true });
    this.#setPaused();
    const { of, range, view } = log;
    try {
      await this.#worker.request(logRequests.openLog, { id, of, range, view, folder: this.#folder.fsPath });
    } catch (error) {
      log.isOpen = false;
      throw error;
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
    vscode.workspace.onDidChangeTextDocument(({ document }) =>
      logOf(document)?.processed(
        vscode.window.visibleTextEditors.filter((editor) => editor.document === document),
      ),
    );
    vscode.window.onDidChangeVisibleTextEditors((editors) => {
      for (const editor of editors) logOf(editor.document)?.processed([editor]);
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

function textOf(log: State | undefined): string {
  if (!log) return `[${vscode.l10n.t('This log is no longer updated. Open it again from the pod.')}]\n`;
  const text = log.document.give();
  if (text !== '' || !log.isOpen) return text;
  return log.range.since
    ? `[${vscode.l10n.t('No lines in the selected time range yet.')}]\n`
    : `[${vscode.l10n.t('Waiting for log lines…')}]\n`;
}

function end(log: State | undefined, why: string): void {
  if (!log?.isOpen) return;
  log.isOpen = false;
  log.document.add({ text: `[${why}]\n` });
}

function logUri({ input }: vscode.Tab): string | undefined {
  return input instanceof vscode.TabInputText && input.uri.scheme === logScheme
    ? input.uri.toString()
    : undefined;
}
