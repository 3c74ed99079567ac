import assert from 'node:assert/strict';
import { untilPasses } from '../../dev/lib/waiting.ts';
import type { JourneyWindow } from './window.ts';

/** Replaces a text in the active editor, and saves the file. */
export async function change(window: JourneyWindow, from: string, to: string): Promise<void> {
  await replaceText(window, from, to);
  await window.bridge.run(({ window: { activeTextEditor } }) => activeTextEditor!.document.save());
}

export async function replaceText(window: JourneyWindow, from: string, to: string): Promise<void> {
  await window.bridge.run(
    async ({ window: { activeTextEditor }, Range }, [old, text]) => {
      const { document } = activeTextEditor!;
      const start = document.getText().indexOf(old);
      const range = new Range(document.positionAt(start), document.positionAt(start + old.length));
      if (start < 0 || !(await activeTextEditor!.edit((edit) => edit.replace(range, text))))
        throw new Error(`Can't replace ${old}.`);
    },
    [from, to] as const,
  );
}

/** Waits until the errors, each as `file: marked text: message`, match. */
export function errors(window: JourneyWindow, expected: RegExp, { andWarnings = false } = {}): Promise<void> {
  return untilPasses(async () => {
    const found = await window.bridge.run(async ({ languages, workspace }, lowest) => {
      const lines: string[] = [];
      for (const [uri, diagnostics] of languages.getDiagnostics()) {
        for (const { severity, range, message } of diagnostics) {
          if (Number(severity) > lowest) continue;
          const text = (await workspace.openTextDocument(uri)).getText(range);
          lines.push(`${workspace.asRelativePath(uri)}: ${text}: ${message}`);
        }
      }
      return lines;
    }, Number(andWarnings));
    assert.match(found.join('\n'), expected);
  });
}

/** Waits until the language status of the active editor has a text. */
export async function languageStatus(window: JourneyWindow, text: RegExp, milestone: string): Promise<void> {
  // The label for screen readers has the same text as the hover, and stays current.
  const status = window.page.locator('[id="status.languageStatus"]');
  await untilPasses(async () => assert.match((await status.getAttribute('aria-label')) ?? '', text));
  await window.milestone(milestone);
}
