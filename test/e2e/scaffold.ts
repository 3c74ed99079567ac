import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { untilPasses } from '../../dev/lib/waiting.ts';
import type { JourneyWindow } from './window.ts';

export function applyButton({ page }: JourneyWindow) {
  return page.locator('.editor-group-container.active .editor-actions').getByLabel('Apply Manifest');
}

/** Accepts the defaults. Returns the scaffold's text when its workload and Apply Manifest are in sight. */
export async function finishScaffold(window: JourneyWindow): Promise<string> {
  const before = await window.tabs();
  const isOpen = async (): Promise<boolean> => (await window.tabs()).some((tab) => !before.includes(tab));
  for (let n = 2; ; n++) {
    const isAsked = await untilPasses(async () => {
      if (await window.question(n).isVisible()) return true;
      assert.ok(await isOpen(), `question ${n}, or the file`);
      return false;
    });
    if (!isAsked) break;
    await window.accept();
  }
  await untilPasses(async () => {
    const { inSight, isSelected } = await window.bridge.run(({ window: { activeTextEditor: editor } }) => ({
      inSight: editor?.document.getText(editor.visibleRanges[0]) ?? '',
      isSelected: editor?.selection.isEmpty === false,
    }));
    assert.match(inSight, /^kind: (?:Stateful|Daemon)Set$/m);
    assert.doesNotMatch(inSight, /^ *password: "\w/m);
    if (/^kind: Secret$/m.test(await window.editorText())) assert.match(inSight, /Don't commit it/);
    assert.equal(isSelected, false);
    assert.ok(await applyButton(window).isVisible(), 'Apply Manifest is in the title');
  });
  const text = await window.editorText();
  if (text.includes('# kubesets-include:')) {
    await window.toast(/_secret\.yaml, which is now in \.gitignore/);
    await window.command('notifications.clearAll');
  }
  return text;
}

/** Returns the generated password from the file that Git ignores. */
export async function scaffoldedPassword({ folder }: JourneyWindow): Promise<string> {
  const text = await readFile(join(folder, 'mongodb_secret.yaml'), 'utf8');
  return /password: "(\w+)"/.exec(text)?.[1] ?? assert.fail('No password');
}
