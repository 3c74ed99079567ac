import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Emitter } from '../../../../src/base/emitter.ts';
import { UserError } from '../../../../src/base/errors.ts';
import {
  commands,
  fake,
  languages,
  TabInputText,
  TextDocumentSaveReason,
  Uri,
  window,
  workspace,
} from '../../../support/fakeVscode.ts';
import { fakePlanner, planWith } from '../support.ts';

const { applyEdit, newEdit } = await import('../../../../src/operations/edit/applyEdit.ui.ts');
const { LiveEdits, uriOf } = await import('../../../../src/operations/edit/liveEdits.ui.ts');

const set = { context: 'c', kind: 'StatefulSet', namespace: 'shop', name: 'db', uid: '1' } as const;
const base = 'apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: db}\n';
const register = () => ({ dispose: () => undefined });
Object.assign(Uri, { from: (parts: object) => parts });
Object.assign(languages, { registerCodeLensProvider: register });

/** Opens a live edit. Its user closes the editor as soon as Show Plan has opened the plan. */
function openEditor({ text = `${base}spec: {replicas: 2}`, plan = () => planWith() } = {}) {
  const edit = { id: '1', set, contextLabel: 'c', base, text, savedAt: 0 };
  const uri = uriOf(edit);
  const document = { uri, getText: () => text, positionAt: () => ({ line: 0 }) };
  const tab = { input: Object.assign(new TabInputText(), { uri }), group: {} };
  const group = { tabs: [tab] };
  const [tabsChanged, willSave] = [new Emitter<object>(), new Emitter<object>()];
  const close = () => tabsChanged.fire({ closed: group.tabs.splice(0) });
  let didSave: (saved: object) => Promise<void>;
  Object.assign(window, {
    activeTextEditor: { document },
    tabGroups: { all: [group], close: () => true, onDidChangeTabs: tabsChanged.event },
    showTextDocument: () => (group.tabs = [tab]),
  });
  Object.assign(workspace, {
    textDocuments: [],
    openTextDocument: () => document,
    registerFileSystemProvider: register,
    onWillSaveTextDocument: willSave.event,
    onDidSaveTextDocument(listener: typeof didSave) {
      didSave = listener;
      return register();
    },
  });
  const liveEdits = new LiveEdits();
  liveEdits.put(edit);
  const { services, runs } = fakePlanner({ plan });
  const deps = {
    ...services,
    liveEdits,
    savedSets: { unfinished: [] },
    differences: { show: () => undefined, showText: close },
    runtimeErrors: () => [],
    showServerFindings: () => undefined,
  };
  const errors: string[] = [];
  const apply = () =>
    applyEdit(deps as never).catch((error: unknown) => void errors.push((error as UserError).code));
  commands.executeCommand = apply;
  const save = () => {
    willSave.fire({ document, reason: TextDocumentSaveReason.Manual });
    return didSave(document);
  };
  const saveAndClose = async () => {
    const saving = save();
    close();
    await saving;
  };
  const state = () => ({ isKept: liveEdits.get(uri)?.text === text, errors, runs: runs.length });
  return { document, apply, save, saveAndClose, state };
}

test('reopens an editor that was saved on closing if the change fails, but not if it is canceled', async () => {
  const failing = (code: UserError['code']) => () => {
    throw new UserError({ code, message: code });
  };
  for (const [options, code, isKept] of [
    [{ text: 'a: [' }, 'invalid', true],
    [{ plan: failing('timeout') }, 'timeout', true],
    [{ plan: failing('conflict') }, 'cancelled', true],
    [{}, 'cancelled', false],
  ] as const) {
    fake.reset();
    const editor = openEditor(options);
    await editor.saveAndClose();
    assert.deepEqual(editor.state(), { isKept, errors: [code], runs: 0 });
  }
});

test('closing the editor after Show Plan abandons the edit', async () => {
  for (const start of ['save', 'apply'] as const) {
    fake.reset('Show Plan', 'Back to Dialog', 'Apply');
    const editor = openEditor();
    await editor[start]();
    assert.deepEqual(editor.state(), { isKept: false, errors: ['cancelled'], runs: 0 });
    assert.equal(fake.texts('dialog').length, 1);
  }
});

test('applies an edit that was saved on closing, also after Show Plan', async () => {
  fake.reset('Show Plan', 'Back to Dialog', 'Apply');
  const editor = openEditor();
  await editor.saveAndClose();
  assert.deepEqual(editor.state(), { isKept: false, errors: [], runs: 1 });
});

test('applies nothing if the text has changed since it was planned', async () => {
  fake.reset('Apply');
  const editor = openEditor({
    plan() {
      Object.assign(editor.document, { isDirty: true });
      return planWith();
    },
  });
  await editor.apply();
  assert.deepEqual(editor.state(), { isKept: true, errors: ['invalid'], runs: 0 });
});

test('the first line of a live ConfigMap says to change its file, too', () => {
  const live = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'db' } };
  const target = { set: { ...set, kind: 'ConfigMap' }, contextLabel: 'prod', version: '1.34', live } as const;
  assert.equal(
    newEdit(target).text.split('\n')[0],
    '# The live ConfigMap in prod. If it comes from a file, change that file, too. Saving shows the plan.',
  );
});
