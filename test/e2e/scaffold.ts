import assert from 'node:assert/strict';
import { untilPasses } from '../../dev/lib/waiting.ts';
import type { JourneyWindow } from './window.ts';

/** Accepts the defaults. Returns the scaffold's text when it is saved and its tab stops are closed. */
export async function finishScaffold(window: JourneyWindow): Promise<string> {
  // The file is opened, and then replaced by a snippet and saved again.
  const isSaved = (): Promise<boolean> =>
    window.bridge.run(({ window: { activeTextEditor: editor } }) =>
      Boolean(editor && editor.document.version > 1 && !editor.document.isDirty),
    );
  const before = await window.tabs();
  const isOpen = async (): Promise<boolean> => (await window.tabs()).some((tab) => !before.includes(tab));
  for (let n = 2; ; n++) {
    const isAsked = await untilPasses(async () => {
      if (await window.question(n).isVisible()) return true;
      assert.ok((await isOpen()) && (await isSaved()), `question ${n}, or the saved file`);
      return false;
    });
    if (!isAsked) break;
    await window.accept();
  }
  await window.command('leaveSnippet');
  return window.editorText();
}
