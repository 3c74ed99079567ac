import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import type { Cluster } from '../../dev/cluster/cluster.ts';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { secretValues } from '../support/scaffoldSecret.ts';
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
    assert.equal(isSelected, false);
    assert.ok(await applyButton(window).isVisible(), 'Apply Manifest is in the title');
  });
  return window.editorText();
}

/** Returns the password that Apply Manifest has generated for the scaffold of MongoDB. */
export async function generatedPassword(cluster: Cluster): Promise<string> {
  return (await secretValues(cluster, 'mongodb', 'mongodb-root'))['password'] ?? assert.fail('No password');
}

/** Searches the workspace, and VS Code's storage and logs, for values as they are and in base64. */
export async function assertNotStored(
  { folder, temp, page }: JourneyWindow,
  values: readonly string[],
): Promise<void> {
  const search = (texts: readonly string[]) =>
    spawnSync('grep', ['-rlF', '-D', 'skip', ...texts.flatMap((text) => ['-e', text]), folder, temp], {
      encoding: 'utf8',
    }).stdout;
  // In a browser, VS Code keeps its state in IndexedDB.
  const state = JSON.stringify(await page.context().storageState({ indexedDB: true }));
  const files = search(['mongodb', 'kube-sets']);
  assert.match(files, /\/mongodb\.yaml$/m, 'the search includes the workspace');
  assert.match(files, /\/logs\//, "the search includes VS Code's logs");
  assert.ok(state.includes('kube-sets'), "the search includes VS Code's state");
  const forms = values.flatMap((value) => [value, btoa(value)]);
  assert.equal(search(forms), '');
  assert.ok(!forms.some((form) => state.includes(form)));
}
