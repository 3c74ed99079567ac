import { Emitter } from '../../../src/base/emitter.ts';
import { parse } from '../../../src/manifests/yaml/parse.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { FakeMemento } from '../../support/fakeMemento.ts';
import { fake, TabInputText, TabInputTextDiff, Uri, window } from '../../support/fakeVscode.ts';

const { Choices } = await import('../../../src/host/choices.ts');
const { Overlays } = await import('../../../src/targets/overlays.ui.ts');

export type Files = Readonly<Record<string, string>>;

/** Takes a path, or `scheme:path`. */
export function uriOf(text: string): Uri {
  const [path = '', scheme] = text.split(':').reverse();
  return new Uri(`/${path}`, scheme);
}

/** Puts a document, the diff of two, or the diffs of more in front of the other tabs. */
export function showTab(sides: readonly string[], others: readonly string[] = []): void {
  const [original, modified] = sides.map(uriOf);
  const textTab = (uri: Uri) => ({ input: Object.assign(new TabInputText(), { uri }) });
  const textDiffs = sides.map(uriOf).map((uri) => ({ original: uri, modified: uri }));
  const single = modified
    ? { input: Object.assign(new TabInputTextDiff(), { original, modified }) }
    : original && textTab(original);
  const activeTab = sides.length > 2 ? { input: { textDiffs } } : single;
  Object.assign(window, { activeTextEditor: original && { document: { uri: original } } });
  window.tabGroups.activeTabGroup = { activeTab };
  window.tabGroups.all = [{ tabs: [activeTab ?? [], ...others.map(uriOf).map(textTab)].flat() }];
}

interface Options {
  /** The context in use. */
  readonly context?: string | undefined;
  readonly stored?: Readonly<Record<string, unknown>> | undefined;
  /** The files that the index lacks, as if Git ignored them. */
  readonly ignored?: RegExp | undefined;
}

/** The real choices and overlays, in the fake of VS Code. The namespace in use is `sidebar`. */
export function fakeWindow(files: Files, { context = 'prod', stored = {}, ignored }: Options = {}) {
  fake.files = Object.fromEntries(Object.entries(files).map(([path, text]) => [`/${path}`, text]));
  const choices = new Choices(new FakeMemento({ ...stored }));
  const changed = new Emitter<void>();
  const indexed = Object.entries(fake.files)
    .filter(([path]) => path.endsWith('.yaml') && !ignored?.test(path))
    .map(([path, text]) => ({ uri: `file://${path}`, manifest: parse(text) }));
  const overlays = new Overlays({
    choices,
    context: () => context,
    manifests: () => Promise.resolve(indexed),
    onDidChangeFiles: changed.event,
  });
  const answers = {
    [stateRequests.where.method]: { context, server: `https://${context}`, namespace: 'sidebar' },
    [stateRequests.namespaces.method]: ['prod', 'staging'],
  };
  const request = ({ method }: { method: string }) =>
    method in answers
      ? Promise.resolve(answers[method])
      : Promise.reject(new Error(`Unexpected request ${method}`));
  return { choices, overlays, worker: { request }, onDidChangeFiles: changed.event };
}
