import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Emitter } from '../../../src/base/emitter.ts';
import { commands, languages, TabInputText, Uri, window, workspace } from '../../support/fakeVscode.ts';

const { PlanTabs } = await import('../../../src/operations/planTabs.ui.ts');

interface Tab {
  readonly input: { readonly uri: Uri };
}

interface Providers {
  provideTextDocumentContent(uri: Uri): string;
  provideCodeLenses(document: { uri: Uri }): readonly { readonly command: { readonly title: string } }[];
}

function openWindow() {
  const providers = {} as Providers;
  const changed = new Emitter<void>();
  const group = { tabs: [] as Tab[], activeTab: undefined as Tab | undefined };
  let withButtons: readonly string[] = [];
  const register = (_: unknown, provider: object) => {
    Object.assign(providers, provider);
    return { dispose: () => undefined };
  };
  const close = (tabs: readonly Tab[]): void => {
    group.tabs = group.tabs.filter((tab) => !tabs.includes(tab));
    changed.fire();
  };
  Object.assign(Uri, {
    from: ({ scheme, path, query }: Record<string, string>) => new Uri(`${path}?${query}`, scheme),
  });
  Object.assign(workspace, { registerTextDocumentContentProvider: register });
  Object.assign(languages, {
    registerCodeLensProvider: register,
    setTextDocumentLanguage: (document: object) => document,
  });
  Object.assign(commands, {
    executeCommand: (_: string, _key: string, uris: string[]) => (withButtons = uris),
  });
  Object.assign(window, {
    showTextDocument({ uri }: { uri: Uri }) {
      group.activeTab = { input: Object.assign(new TabInputText(), { uri }) };
      group.tabs.push(group.activeTab);
    },
    tabGroups: {
      all: [group],
      activeTabGroup: group,
      close,
      onDidChangeTabs: changed.event,
      onDidChangeTabGroups: changed.event,
    },
  });
  const planTabs = new PlanTabs();
  async function open(action: string | undefined) {
    let answer: boolean | undefined;
    void planTabs.ask({ title: 'Plan', text: 'Text', action, isBeside: false }).then((one) => (answer = one));
    await setImmediate();
    const tab = group.activeTab!;
    const { uri } = tab.input;
    async function state() {
      await setImmediate();
      const lenses = providers.provideCodeLenses({ uri }).map(({ command }) => command.title);
      assert.equal(withButtons.includes(String(uri)), lenses.length > 0);
      assert.equal(providers.provideTextDocumentContent(uri) === 'Text', answer === undefined);
      return { answer, isOpen: group.tabs.includes(tab), lenses };
    }
    return { uri, state, close: () => close([tab]) };
  }
  return { planTabs, open };
}

const waiting = { answer: undefined, isOpen: true, lenses: ['$(check) Drain', 'Cancel'] };
const ended = (answer: boolean) => ({ answer, isOpen: false, lenses: [] });

test('each tab confirms only its own plan, and only once', async () => {
  const { planTabs, open } = openWindow();
  const [first, second] = [await open('Drain'), await open('Drain')];
  planTabs.answer(first.uri, true);
  assert.deepEqual([await first.state(), await second.state()], [ended(true), waiting]);
  planTabs.answer(first.uri, true);
  assert.deepEqual(await second.state(), waiting);
});

test('the palette answers the active tab, and closing a tab cancels its plan', async () => {
  const { planTabs, open } = openWindow();
  const [first, second] = [await open('Drain'), await open('Drain')];
  planTabs.answer(undefined, false);
  assert.deepEqual([await first.state(), await second.state()], [waiting, ended(false)]);
  first.close();
  assert.deepEqual(await first.state(), ended(false));
});

test("a preview can't be confirmed", async () => {
  const { planTabs, open } = openWindow();
  const preview = await open(undefined);
  planTabs.answer(preview.uri, true);
  assert.deepEqual(await preview.state(), { ...waiting, lenses: [] });
});
