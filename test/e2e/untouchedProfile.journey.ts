import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { extensionId } from '../support/extensionId.ts';
import { journey } from './journey.ts';
import { applyButton, finishScaffold } from './scaffold.ts';
import type { JourneyWindow } from './window.ts';

/** Returns the characters of the active editor that are in sight, without spaces. */
function charactersInSight({ page }: JourneyWindow): Promise<string> {
  return page.evaluate(`(() => {
    const editor = document.querySelector('.editor-group-container.active .editor-scrollable');
    const { right, bottom } = editor.getBoundingClientRect();
    return [...editor.querySelectorAll('.view-line')]
      .sort((a, b) => a.offsetTop - b.offsetTop)
      .filter((line) => {
        const box = line.firstElementChild.getBoundingClientRect();
        return box.right <= right && box.bottom <= bottom;
      })
      .map((line) => line.textContent.replace(/\\s/g, ''))
      .join('');
  })()`);
}

journey(
  'untouched',
  'a new user without a folder saves a scaffold, applies it, reads a risk, and saves a log',
  { newWindow: 'untouched' },
  async ({ window }) => {
    const { page } = window;
    const saveDialogProposes = (name: string): Promise<void> =>
      untilPasses(async () => assert.equal(await window.input.inputValue(), join(window.folder, name)));
    await page.locator('.part.auxiliarybar', { hasText: 'Chat' }).waitFor();

    await window.palette('Scaffold StatefulSet');
    await window.choose('MongoDB');
    const manifest = await finishScaffold(window);
    await window.milestone('scaffold');
    assert.deepEqual(await window.tabs(), ['mongodb']);

    // A second scaffold must not replace the objects of the first one.
    await window.palette('Scaffold StatefulSet');
    await window.choose('MongoDB');
    await window.question(2).waitFor();
    assert.equal(await window.input.inputValue(), 'mongodb2');
    await window.command('workbench.action.closeQuickOpen');

    await window.focusEditor();
    await page.keyboard.press('Control+S');
    await saveDialogProposes('mongodb.yaml');
    await window.accept();
    await untilPasses(async () => {
      const uri = await window.bridge.run(({ window }) => window.activeTextEditor?.document.uri.scheme);
      assert.equal(uri, 'file');
    });
    assert.equal(await readFile(join(window.folder, 'mongodb.yaml'), 'utf8'), manifest);

    await applyButton(window).click();
    await window.dialog('Apply');
    await window.until('mongodb-2', /^Ready/);
    await window.milestone('applied');

    // The plan of a changed manifest opens beside its diff, in the narrowest editor.
    await window.bridge.run(({ Range, window }) => {
      const editor = window.activeTextEditor!;
      const { document } = editor;
      const text = document.getText().replace('mountPath: /data/db', 'mountPath: /data/other');
      return editor.edit((builder) => builder.replace(new Range(0, 0, document.lineCount, 0), text));
    });
    await applyButton(window).click();
    await window.dialog('Show Plan');
    await untilPasses(async () => {
      const [, risk = ''] = /^\s+! (.+)/m.exec(await window.editorText()) ?? [];
      assert.match(risk, /data/i);
      assert.ok((await charactersInSight(window)).includes(risk.replace(/\s/g, '')), `Cut off: ${risk}`);
    });
    await window.milestone('plan');
    await window.palette('Cancel Plan');

    await window.menu('mongodb-0', 'Show Pod Logs');
    await untilPasses(async () => assert.match((await window.tabs()).join(), /mongodb-0/));
    await window.palette('Save Log');
    await saveDialogProposes('mongodb-0.log');

    // VS Code starts each message about a package.json with the extension's ID or path.
    const complaints = window.consoleLines.filter(
      (line) => /^\[(?:error|warning)\]| (?:ERR|WARN) /.test(line) && line.includes(extensionId),
    );
    assert.deepEqual(complaints, []);
    assert.equal(await page.locator('.notification-toast .codicon-error').count(), 0);
  },
);
