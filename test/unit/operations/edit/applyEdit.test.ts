import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Emitter } from '../../../../src/base/emitter.ts';
import { UserError } from '../../../../src/base/errors.ts';
import { StoredState } from '../../../../src/host/storedState.ts';
import { workspaceFormats } from '../../../../src/storedFormats.ts';
import { FakeMemento } from '../../../support/fakeMemento.ts';
import { until } from '../../waiting.ts';
import {
  commands,
  fake,
  FileSystemError,
  languages,
  TabInputText,
  TextDocumentSaveReason,
  Uri,
  window,
  workspace,
} from '../../../support/fakeVscode.ts';
import { fakePlanTabs } from '../../../support/fakePlanTabs.ts';
import { fakePlanner, planWith } from '../support.ts';

const { applyEdit, newEdit } = await import('../../../../src/operations/edit/applyEdit.ui.ts');
const { LiveEdits, uriOf } = await import('../../../../src/operations/edit/liveEdits.ui.ts');

const set = { context: 'c', kind: 'StatefulSet', namespace: 'shop', name: 'db', uid: '1' } as const;
const base = 'apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: db}\n';
const current = 'apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: db, labels: {by: them}}\n';
const register = () => ({ dispose: () => undefined });
Object.assign(Uri, { from: (parts: object) => parts });
Object.assign(languages, { registerCodeLensProvider: register });
Object.assign(FileSystemError, { Unavailable: (message: string) => new FileSystemError(message) });

/** Opens a live edit with unsaved text. Its user closes it as soon as Show Plan has opened the plan. */
function openEditor({
  text = `${base}spec: {replicas: 2}`,
  plan = () => planWith(),
  memento = new FakeMemento(),
  isDirty = true,
  readAgain = () => Promise.resolve({ id: '2', set, contextLabel: 'c', base: current, openedAt: 1 }),
} = {}) {
  const edit = { id: '1', set, contextLabel: 'c', base, openedAt: 0 };
  const failedSaves: string[] = [];
  const uri = uriOf(edit);
  const [tabsChanged, willSave, changed] = [
    new Emitter<object>(),
    new Emitter<object>(),
    new Emitter<object>(),
  ];
  let saving: Promise<void> | undefined;
  /** Like VS Code, joins a running save, and stays dirty if the text is rejected or changes meanwhile. */
  const save = (reason = TextDocumentSaveReason.Manual): Promise<void> => {
    if (saving) return saving;
    willSave.fire({ document, reason });
    const onFailure = (error: Error) => void failedSaves.push(error.message);
    const { version } = document;
    saving = liveEdits
      .writeFile(uri)
      .then(() => {
        tab.isDirty = document.version !== version;
        // The extension host takes each save for the end of the changes.
        document.isDirty = false;
      }, onFailure)
      .finally(() => (saving = undefined));
    return saving;
  };
  const document = { uri, isDirty, version: 1, getText: () => text, positionAt: () => ({ line: 0 }), save };
  const group = { tabs: [] as object[] };
  const close = (tabs = group.tabs) => tabsChanged.fire({ closed: group.tabs.splice(0, tabs.length) });
  Object.assign(window, {
    activeTextEditor: { document },
    tabGroups: { all: [group], close, onDidChangeTabs: tabsChanged.event },
  });
  Object.assign(workspace, {
    textDocuments: [document],
    openTextDocument: () => document,
    registerFileSystemProvider: register,
    onWillSaveTextDocument: willSave.event,
    onDidChangeTextDocument: changed.event,
    applyEdit: () => Promise.resolve(++document.version > 0),
  });
  const tab = {
    input: Object.assign(new TabInputText(), { uri }),
    group: {},
    isActive: true,
    isDirty,
  };
  const isRestored = memento.keys().length > 0;
  if (isRestored) group.tabs.push(tab);
  const liveEdits = new LiveEdits(
    new StoredState(memento, workspaceFormats, assert.fail),
    {} as never,
    readAgain,
  );
  if (!isRestored) {
    group.tabs.push(tab);
    liveEdits.put(edit);
  }
  const live = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'db', labels: { by: 'them' } },
  };
  const { services, runs } = fakePlanner({ plan, other: () => ({ live }) });
  const deps = {
    ...services,
    liveEdits,
    savedSets: { unfinished: [] },
    differences: { show: () => undefined },
    planTabs: fakePlanTabs(() => close()),
    runtimeErrors: () => [],
    showServerFindings: () => undefined,
  };
  const errors: string[] = [];
  const apply = () =>
    applyEdit(deps as never).catch((error: unknown) => void errors.push((error as UserError).code));
  Object.assign(commands, { executeCommand: apply });
  const state = async () => {
    await setImmediate();
    return { isOpen: liveEdits.get(uri) !== undefined, isDirty: tab.isDirty, errors, runs: runs.length };
  };
  return {
    document,
    failedSaves,
    runs,
    close,
    apply,
    save,
    state,
    file: async () => new TextDecoder().decode(await liveEdits.readFile(uri)),
    change(next: string) {
      text = next;
      changed.fire({ document, contentChanges: [{}] });
    },
  };
}

for (const start of ['save', 'apply'] as const) {
  test(`an edit that is invalid, cut off, in conflict or canceled stays unsaved (${start})`, async () => {
    const failing = (code: UserError['code']) => () => {
      throw new UserError({ code, message: code });
    };
    for (const [options, code] of [
      [{ text: 'a: [' }, 'invalid'],
      [{ plan: failing('timeout') }, 'timeout'],
      [{ plan: failing('conflict') }, 'cancelled'],
      [{}, 'cancelled'],
    ] as const) {
      fake.reset();
      const editor = openEditor(options);
      await editor[start]();
      assert.deepEqual(await editor.state(), { isOpen: true, isDirty: true, errors: [code], runs: 0 });
      assert.deepEqual([await editor.file(), editor.failedSaves], [base, []]);
    }
  });

  test(`an applied edit is saved and closed (${start})`, async () => {
    fake.reset('Apply');
    const editor = openEditor();
    await editor[start]();
    assert.deepEqual(await editor.state(), { isOpen: false, isDirty: false, errors: [], runs: 1 });
    assert.equal(fake.texts('dialog').length, 1);
  });

  test(`discarding the editor after Show Plan abandons the edit (${start})`, async () => {
    fake.reset('Show Plan', 'Apply');
    const editor = openEditor();
    await editor[start]();
    assert.partialDeepStrictEqual(await editor.state(), { isOpen: false, errors: ['cancelled'], runs: 0 });
    assert.equal(fake.texts('dialog').length, 1);
  });
}

test('Auto Save neither shows the plan nor saves the edit', async () => {
  fake.reset('Apply');
  const editor = openEditor();
  const afterDelay = 2;
  await editor.save(afterDelay);
  assert.deepEqual(await editor.state(), { isOpen: true, isDirty: true, errors: [], runs: 0 });
  assert.deepEqual(editor.failedSaves, ["Your changes haven't been applied to c."]);
});

test('an edit that is applied after a canceled save is saved and closed', async () => {
  fake.reset();
  const editor = openEditor();
  await editor.save();
  assert.deepEqual(fake.texts('information'), ["Your changes haven't been applied to c."]);
  fake.reset('Apply');
  await editor.apply();
  assert.partialDeepStrictEqual(await editor.state(), { isOpen: false, isDirty: false, runs: 1 });
});

const storedIn = (memento: FakeMemento, count: number) =>
  until(
    `${count} edits are stored`,
    () => memento.get<unknown[] | undefined>('unsavedEdits')?.length === count,
  );

test("an unsaved edit can be applied after two reloads, and has only the user's changes", async () => {
  fake.reset('Apply');
  const memento = new FakeMemento();
  openEditor({ memento });
  await storedIn(memento, 1);
  assert.doesNotMatch(JSON.stringify(memento.values), /apps\/v1/);
  // VS Code loads the text of a tab in the background later.
  assert.equal((await openEditor({ memento, isDirty: false }).state()).isOpen, true);
  const editor = openEditor({ memento });
  await editor.apply();
  assert.deepEqual(await editor.state(), { isOpen: false, isDirty: false, errors: [], runs: 1 });
  const before = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'db' } };
  assert.equal(
    JSON.stringify(editor.runs[0]?.operation),
    JSON.stringify({
      type: 'edit',
      set,
      base: before,
      edited: { ...before, spec: { replicas: 2 } },
      problems: [],
    }),
  );
  await storedIn(memento, 0);
});

test("after a reload, Revert File shows the workload, and no later text undoes someone else's change", async () => {
  const mine = `${base}spec: {replicas: 2}`;
  for (const [changes, labels] of [
    // Compare with Saved only reads the file.
    [[], undefined],
    [[current, `${current}spec: {replicas: 3}`], { by: 'them' }],
    [[current, `${current}#`, current, mine], undefined],
  ] as const) {
    fake.reset('Apply');
    const memento = new FakeMemento();
    openEditor({ memento });
    await storedIn(memento, 1);
    const editor = openEditor({ memento });
    assert.equal(await editor.file(), current);
    for (const text of changes) editor.change(text);
    await editor.apply();
    await storedIn(memento, 0);
    const operation = editor.runs[0]?.operation;
    assert.ok(operation?.type === 'edit');
    for (const { metadata } of [operation.base, operation.edited])
      assert.equal(JSON.stringify(metadata?.labels), JSON.stringify(labels));
  }
});

test('after a reload, Revert File fails with the reason if the workload is unreadable', async () => {
  const memento = new FakeMemento();
  openEditor({ memento });
  await storedIn(memento, 1);
  const readAgain = () => Promise.reject(new UserError({ code: 'unreachable', message: 'No connection.' }));
  await assert.rejects(openEditor({ memento, readAgain }).file(), new FileSystemError('No connection.'));
});

test('a discarded edit is no longer stored', async () => {
  const memento = new FakeMemento();
  const editor = openEditor({ memento });
  await storedIn(memento, 1);
  editor.close();
  await storedIn(memento, 0);
});

test('applies nothing if the text has changed since it was planned', async () => {
  fake.reset('Apply');
  const editor = openEditor({
    plan() {
      editor.document.getText = () => base;
      return planWith();
    },
  });
  await editor.apply();
  assert.deepEqual(await editor.state(), { isOpen: true, isDirty: true, errors: ['invalid'], runs: 0 });
});

test('text that is typed while the plan runs stays unsaved', async (t) => {
  fake.reset('Apply');
  const editor = openEditor();
  const applied = editor.document.getText();
  t.mock.method(window, 'setStatusBarMessage', () => void (editor.document.getText = () => base));
  await editor.apply();
  assert.deepEqual(await editor.state(), { isOpen: true, isDirty: true, errors: [], runs: 1 });
  assert.equal(await editor.file(), applied);
});

test('the first line of a live ConfigMap says to change its file, too', () => {
  const live = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'db' } };
  const target = { set: { ...set, kind: 'ConfigMap' }, contextLabel: 'prod', version: '1.34', live } as const;
  assert.equal(
    newEdit(target).base.split('\n')[0],
    '# The live ConfigMap in prod. If it comes from a file, change that file, too. Saving shows the plan.',
  );
});
