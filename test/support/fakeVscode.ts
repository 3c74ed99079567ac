import { registerHooks } from 'node:module';
import { posix } from 'node:path';
import { Emitter } from '../../src/base/emitter.ts';

// A fake of VS Code's API for testing commands in plain Node.js. It answers dialogs as configured and records
// what was shown. Journeys run the same commands in the real editor. Import this file first, then the tested
// code with `await import()`.

registerHooks({
  resolve: (specifier, context, next) =>
    specifier === 'vscode' ? { url: import.meta.url, shortCircuit: true } : next(specifier, context),
});

interface Item {
  readonly label: string;
}

/**
 * The user's answers, and what was shown. Dialogs use the answers in order. A dialog without an answer is
 * canceled.
 */
export const fake = {
  /** All shown messages and dialogs, as VS Code received them. */
  shown: [] as { readonly what: string; readonly text: string }[],
  /** The buttons of each dialog. The first is the default. */
  buttons: [] as (readonly string[])[],
  /** The queued answers. Each is a button title, an item label, or text to type. */
  answers: [] as string[],
  clipboard: '',
  /** The IDs of the installed extensions. */
  extensions: [] as readonly string[],
  statusItem: {
    text: '',
    tooltip: '',
    command: '',
    accessibilityInformation: { label: '' },
    show: () => undefined,
    hide: () => undefined,
    dispose: () => undefined,
  },
  /** The text of each file by its path. */
  files: {} as Readonly<Record<string, string>>,
  /** The value that `inspect` returns for each `kubesets.*` setting. */
  settings: {} as Readonly<Record<string, object>>,
  reset(...answers: readonly string[]): void {
    this.shown = [];
    this.buttons = [];
    this.answers = [...answers];
    this.clipboard = '';
    this.extensions = [];
  },
  /** Returns the texts shown by one function, such as `warning` or `dialog`. */
  texts(what: string): readonly string[] {
    return this.shown.filter((one) => one.what === what).map(({ text }) => text);
  },
};

const show = (what: string, ...texts: readonly (string | undefined)[]): void =>
  void fake.shown.push({ what, text: texts.filter(Boolean).join('\n') });

type Options = { readonly modal?: boolean; readonly detail?: string };

const message =
  (what: string) =>
  (text: string, ...rest: readonly (string | Options)[]): Promise<string | undefined> => {
    const options = rest.find((part) => typeof part === 'object');
    if (options?.modal) {
      show('dialog', text, options.detail);
      fake.buttons.push(rest.filter((part) => typeof part === 'string'));
    } else show(what, text);
    // A notification ignores an answer that is meant for a later dialog.
    if (!options?.modal && !rest.includes(fake.answers[0] ?? '')) return Promise.resolve(undefined);
    const answer = fake.answers.shift();
    return Promise.resolve(rest.find((part) => part === answer) as string | undefined);
  };

const token = {
  isCancellationRequested: false,
  onCancellationRequested: () => ({ dispose: () => undefined }),
};

export const window = {
  activeTextEditor: undefined,
  visibleTextEditors: [] as readonly object[],
  tabGroups: {
    all: [] as readonly object[],
    activeTabGroup: {},
    onDidChangeTabs: () => ({ dispose: () => undefined }),
  },
  showInformationMessage: message('information'),
  showWarningMessage: message('warning'),
  showErrorMessage: message('error'),
  /** Takes the next answer if it is a path. */
  showOpenDialog({ title }: { title: string }) {
    show('open', title);
    return Promise.resolve(
      fake.answers[0]?.startsWith('/') ? [new Uri(fake.answers.shift() ?? '')] : undefined,
    );
  },
  createStatusBarItem: () => fake.statusItem,
  setStatusBarMessage: (text: string) => show('status', text),
  withProgress: <T>(
    { title }: { title: string },
    run: (progress: { report(step: { message?: string }): void }, cancel: typeof token) => Promise<T>,
  ): Promise<T> => {
    show('progress', title);
    return run({ report: ({ message: text }) => show('progress', text) }, token);
  },
  showQuickPick: async <T extends Item>(
    choices: readonly T[] | Promise<readonly T[]>,
    options: { placeHolder?: string },
  ) => {
    const items = await choices;
    show('pick', options.placeHolder, ...items.map(({ label }) => label));
    const answer = fake.answers.shift();
    return items.find(({ label }) => label === answer);
  },
  createQuickPick: () => new FakePicker(),
  showTextDocument: (document: { getText(): string }): Promise<void> =>
    Promise.resolve(show('document', document.getText())),
  showInputBox: ({ prompt, validateInput }: { prompt: string; validateInput: (text: string) => unknown }) => {
    const answer = fake.answers.shift();
    const problem = answer === undefined ? undefined : (validateInput(answer) as string | undefined);
    show('input', prompt, problem);
    return Promise.resolve(problem === undefined ? answer : undefined);
  },
};

/**
 * With checkboxes, each answer is a label to click, `Type <text>`, `Highlight <label>` or `Enter`. Otherwise,
 * the next answer is chosen.
 */
class FakePicker {
  readonly #accepted = new Emitter<void>();
  readonly #selected = new Emitter<readonly Item[]>();
  readonly #hidden = new Emitter<void>();
  readonly #typed = new Emitter<string>();
  readonly #highlighted = new Emitter<readonly Item[]>();
  readonly onDidChangeActive = this.#highlighted.event;
  readonly onDidAccept = this.#accepted.event;
  readonly onDidChangeSelection = this.#selected.event;
  readonly onDidHide = this.#hidden.event;
  readonly onDidChangeValue = this.#typed.event;
  canSelectMany = false;
  busy = false;
  value = '';
  items: readonly Item[] = [];
  selectedItems: readonly Item[] = [];

  show(): void {
    if (this.canSelectMany) this.#check();
    // A search sets the items later.
    else setImmediate(() => this.#choose());
  }

  #choose(): void {
    if (this.busy) return void setImmediate(() => this.#choose());
    const answer = fake.answers.shift();
    this.selectedItems = this.items.filter(({ label }) => label === answer);
    (this.selectedItems.length > 0 ? this.#accepted : this.#hidden).fire();
  }

  #check(): void {
    // VS Code also reports the initial selection.
    this.#selected.fire(this.selectedItems);
    for (const answer of fake.answers) {
      const [, action, text = ''] = /^(Type|Highlight) (.*)/.exec(answer) ?? [];
      if (answer === 'Enter') this.#accepted.fire();
      else if (action === 'Type') this.#typed.fire((this.value = text));
      else if (action === 'Highlight')
        this.#highlighted.fire(this.items.filter(({ label }) => label === text));
      else this.#click(answer);
    }
    this.#hidden.fire();
  }

  #click(label: string): void {
    const checked = this.selectedItems.filter((item) => item.label !== label);
    const clicked = this.items.filter((item) => item.label === label);
    this.selectedItems = checked.length < this.selectedItems.length ? checked : [...checked, ...clicked];
    this.#highlighted.fire(clicked);
    this.#selected.fire(this.selectedItems);
    show('checked', this.selectedItems.map((item) => item.label).join(', '));
  }

  dispose(): void {
    this.#hidden.dispose();
  }
}

export class TabInputText {}
export class TabInputTextDiff {}
export const TextDocumentSaveReason = { Manual: 1 };
export class CompletionItem {}
export const CompletionItemKind = {};
export class CodeAction {
  readonly title: string;

  constructor(title: string) {
    this.title = title;
  }
}
const actionKind = { append: () => actionKind };
export const CodeActionKind = { Empty: actionKind };
export class TreeItem {}
export class ThemeIcon {}
export class ThemeColor {}
export const ViewColumn = { Active: -1 };
export const languages = { setTextDocumentLanguage: () => Promise.resolve() };
export const StatusBarAlignment = { Left: 1, Right: 2 };
export const TreeItemCollapsibleState = { None: 0, Collapsed: 1, Expanded: 2 };
export { Emitter as EventEmitter };

export class FileSystemError extends Error {}
export const FileType = { File: 1, Directory: 2 };

export { CancellationTokenSource } from 'vscode-jsonrpc';

export class Uri {
  readonly path: string;
  readonly scheme: string;

  constructor(path: string, scheme = 'file') {
    this.path = path;
    this.scheme = scheme;
  }

  get fsPath(): string {
    return this.path;
  }

  static file(path: string): Uri {
    return new Uri(path);
  }

  static parse(text: string): Uri {
    return new Uri(new URL(text).pathname);
  }

  static joinPath(uri: Uri, ...names: readonly string[]): Uri {
    return new Uri(posix.join(uri.path, ...names));
  }

  toString(): string {
    return `${this.scheme}://${this.path}`;
  }
}

export const workspace = {
  isTrusted: true,
  textDocuments: [] as readonly object[],
  getWorkspaceFolder: () => undefined,
  asRelativePath: ({ path }: Uri) => path.slice(1),
  fs: {
    isWritableFileSystem: (scheme: string) => scheme === 'file',
    readFile: ({ path }: Uri) =>
      path in fake.files
        ? Promise.resolve(Buffer.from(fake.files[path] ?? ''))
        : Promise.reject(new FileSystemError()),
    stat({ path }: Uri) {
      if (path in fake.files) return Promise.resolve({ type: FileType.File });
      return Object.keys(fake.files).some((file) => file.startsWith(posix.join(path, '/')))
        ? Promise.resolve({ type: FileType.Directory })
        : Promise.reject(new FileSystemError());
    },
    readDirectory: ({ path }: Uri) =>
      Promise.resolve(
        Object.keys(fake.files)
          .filter((file) => file.slice(0, file.lastIndexOf('/')) === path)
          .map((file) => [file.slice(path.length + 1), FileType.File]),
      ),
  },
  openTextDocument: (what: Uri | { readonly content: string }) =>
    Promise.resolve(
      what instanceof Uri
        ? {
            uri: what,
            languageId: /\.(yaml|json)$/.exec(what.path.replace(/\.yml$/, '.yaml'))?.[1] ?? 'other',
            getText: () => fake.files[what.path] ?? '',
          }
        : { uri: { untitled: what.content }, getText: () => what.content },
    ),
  getConfiguration: () => ({
    inspect: (key: string) => fake.settings[key],
    get: (_key: string, fallback: unknown) => fallback,
  }),
  onDidChangeConfiguration: () => ({ dispose: () => undefined }),
};
export const commands = {
  getCommands: () => Promise.resolve<string[]>([]),
  registerCommand: () => ({ dispose: () => undefined }),
  executeCommand: (id: string, arg?: { readonly untitled?: string }): Promise<void> =>
    Promise.resolve(id === 'markdown.showPreview' ? show('preview', arg?.untitled) : undefined),
};
export const extensions = {
  getExtension: (id: string) =>
    fake.extensions.includes(id) ? { activate: () => Promise.resolve() } : undefined,
  onDidChange: () => ({ dispose: () => undefined }),
};
export const env = {
  remoteName: undefined as string | undefined,
  asExternalUri: (uri: object): Promise<object> => Promise.resolve(uri),
  shell: '/bin/sh',
  clipboard: {
    writeText: (text: string): Promise<void> => {
      fake.clipboard = text;
      return Promise.resolve();
    },
  },
};
export const ProgressLocation = { Window: 10, Notification: 15 };
export const QuickPickItemKind = { Separator: -1, Default: 0 };
export const l10n = {
  t: (text: string, ...values: readonly (string | number)[]): string =>
    text.replace(/\{(\d+)\}/g, (_, i) => String(values[Number(i)])),
};

export class WorkspaceEdit {
  replace(): void {}
}

export class Range {
  readonly start: { readonly line: number };
  readonly end: { readonly line: number };

  constructor(line: number, _character?: number, endLine = line) {
    this.start = { line };
    this.end = { line: endLine };
  }
}

export class SnippetString {
  readonly value: string;

  constructor(value: string) {
    this.value = value;
  }
}

export const TextEditorRevealType = { Default: 0, AtTop: 3 };

export class LanguageModelTextPart {
  readonly value: string;

  constructor(value: string) {
    this.value = value;
  }
}

export class LanguageModelToolResult {
  readonly content: readonly unknown[];

  constructor(content: readonly unknown[]) {
    this.content = content;
  }
}

export class CodeLens {
  readonly command: object | undefined;

  constructor(_range: Range, command?: object) {
    this.command = command;
  }
}
