import assert from 'node:assert/strict';
import { dump } from 'js-yaml';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { replaceText } from './findings.ts';
import { journey } from './journey.ts';
import { daemonSet } from './sets.ts';

const namespace = 'editor';

// The field "replica" is misspelled.
const manifest = `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: web
  namespace: ${namespace}
spec:
  replica: 3 # three members
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      containers:
        - name: web
          image: registry.example/web:1.0.0
`;

const job = {
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { name: 'migrate', annotations: { reload: 'settings' } },
  spec: { template: { spec: { volumes: [{ name: 'config', configMap: { name: 'settings' } }] } } },
};

journey(
  namespace,
  'shows findings in the editor, fixes them by keyboard, and runs CodeLenses',
  {
    files: {
      'web.yaml': manifest,
      'agent.yaml': dump(daemonSet('agent')),
      'settings.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  level: info\n',
      'job.json': JSON.stringify(job, null, 2),
      'ci.yaml': 'jobs:\n    replicas: 1\n    ',
      'Stateful.yaml': '# The database\n',
      'k8s-statefulset.yaml': '# The database\n',
    },
    settings: { 'editor.autoClosingBrackets': 'never', 'editor.quickSuggestions': undefined },
  },
  async ({ window }) => {
    const { page } = window;
    const listed = (problem: RegExp): Promise<void> =>
      untilPasses(async () => assert.match((await window.problems()).join('\n'), problem));
    const status = page.locator('[id="status.languageStatus"]');

    await window.openView('Kube Sets');

    // Typing below a comment offers a snippet, which replaces all typed letters.
    for (const typed of ['Stateful', 'k8s-statefulset']) {
      await window.openFile(`${typed}.yaml`);
      await window.idle();
      await window.goTo(2, 1);
      await page.keyboard.type(typed, { delay: 20 });
      await page.locator('.suggest-widget .monaco-list-row.focused', { hasText: /^StatefulSet/ }).waitFor();
      await page.keyboard.press('Tab');
      await untilPasses(async () => assert.match(await window.editorText(), /^# The database\napiVersion:/));
      await window.closeEditors();
    }

    // Other YAML files get the menu entries, CodeLenses and parts only when they become manifests.
    const hasMenuEntries = async (): Promise<boolean> => {
      await window.idle();
      await window.command('editor.action.showContextMenu');
      await window.menuItem('Copy').waitFor();
      const isShown = await window.menuItem('Apply Manifest').isVisible();
      await page.keyboard.press('Escape');
      return isShown;
    };
    await window.openFile('ci.yaml');
    await window.goTo(3, 5);
    assert.equal(await hasMenuEntries(), false);
    await page.keyboard.type('k8s-ord');
    await window.command('editor.action.triggerSuggest');
    await page.locator('.suggest-widget', { hasText: 'No suggestions' }).waitFor();
    await page.keyboard.press('Escape');
    assert.deepEqual(await window.lenses(), []);
    await replaceText(window, 'jobs:', 'apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {}\nspec:');
    await window.goTo(6, 12);
    assert.equal(await hasMenuEntries(), true);
    await page.keyboard.type('i');
    await page.locator('.suggest-widget .monaco-list-row.focused', { hasText: 'k8s-ordinals' }).waitFor();
    await window.milestone('part');
    await page.keyboard.press('Tab');
    await untilPasses(async () => assert.match(await window.editorText(), /\n {4}# For.*\n {4}ordinals:\n/));
    await window.closeEditors();

    await window.openFile('web.yaml');
    await page.locator('.monaco-editor .squiggly-error').first().waitFor();
    await status.click();
    await page.locator('.hover-language-status', { hasText: 'Kube Sets: 1 error' }).waitFor();
    await window.milestone('status');
    await page.keyboard.press('Escape');

    // A finding's code links to the documentation of its rule.
    await listed(/Did you mean "replicas"/);
    await page.locator('.markers-panel a', { hasText: 'unknown-field' }).click();
    await window.webview.getByRole('heading', { name: 'unknown-field' }).waitFor();
    await window.milestone('rule');

    // The server's error appears on its line, too.
    await window.openFile('web.yaml');
    await window.palette('Apply Manifest');
    await window.toast(/web: spec\.replica: field not declared in schema/);
    await listed(/field not declared in schema API server spec\.replica \[Ln 7, /);
    await window.command('notifications.clearAll');

    await window.cursorAt('replica:');
    assert.match((await window.lightbulb('replicas'))[0] ?? '', /replicas/);
    await window.milestone('fixes');
    await page.keyboard.press('Enter');
    await untilPasses(async () => assert.match(await window.editorText(), /replicas: 3 # three members/));
    await page.locator('.monaco-editor .squiggly-error').first().waitFor({ state: 'detached' });

    // The check of an incomplete line ends, too.
    await window.goTo(7, 31);
    await page.keyboard.type('\nminReadySeconds: [');
    await listed(/Invalid YAML/);
    await status.locator('.codicon-loading').waitFor({ state: 'detached' });
    await window.hidePanel();
    await window.closeEditors();

    // A rename shows the preview only if the name has other occurrences, and doesn't select these.
    const rename = async (from: string, to: string): Promise<void> => {
      await window.cursorAt(from);
      await page.keyboard.press('F2');
      await page.locator('.rename-box input:focus').fill(to);
      await page.keyboard.press('Enter');
    };
    await window.openFile('settings.yaml');
    await rename('level', 'detail');
    await untilPasses(async () => assert.match(await window.editorText(), /detail: info/));
    await rename('settings', 'options');
    const preview = page.locator('.bulk-edit-panel');
    await preview.locator('.monaco-list-row', { hasText: 'reload' }).waitFor();
    await window.milestone('rename');
    await preview.getByRole('button', { name: 'Apply' }).click();
    await preview.waitFor({ state: 'hidden' });
    await window.openFile('job.json');
    await untilPasses(async () =>
      assert.match(await window.editorText(), /"reload": "settings"[^]*"name": "options"/),
    );
    await window.closeEditors();

    await window.openFile('agent.yaml');
    const lens = (hasText: string | RegExp) =>
      page.locator('.codelens-decoration a').filter({ hasText, visible: true }).first();
    await lens(/\d+ of \d+ nodes/).click();
    await window.choices.filter({ hasText: /Taint/ }).first().waitFor();
    await window.milestone('placement');
    await page.keyboard.press('Escape');
    await lens('Diff Manifest with Cluster').click();
    await page.locator('.tabs-container .tab.active', { hasText: '↔' }).waitFor();
    await page.locator('.monaco-diff-editor').first().waitFor();
    await window.milestone('diff');
    await window.noToasts();
  },
);

journey(
  'snippet-values',
  "Tab moves to a snippet's next value, although another file has a similar word",
  {
    files: { 'other.yaml': 'hostPath: database\n', 'new.yaml': '# The database\n' },
    settings: { 'editor.quickSuggestions': undefined, 'editor.wordBasedSuggestions': undefined },
  },
  async ({ window }) => {
    const { page } = window;
    await window.openFile('other.yaml');
    await window.openFile('new.yaml');
    await window.idle();
    await window.goTo(2, 1);
    await page.keyboard.type('k8s-statefulset', { delay: 20 });
    await page.locator('.suggest-widget .monaco-list-row.focused', { hasText: /^StatefulSet/ }).waitFor();
    await page.keyboard.press('Tab');
    await untilPasses(async () => assert.match(await window.editorText(), /kind: StatefulSet/));
    for (const value of ['db', '2', '60', '999', 'http', '80']) {
      // Suggestions appear only for a person's pace.
      await page.keyboard.type(value, { delay: 150 });
      await window.idle();
      await page.keyboard.press('Tab');
    }
    await untilPasses(async () =>
      assert.match(await window.editorText(), /name: db\n[^]*name: http\n +port: 80\n[^]*replicas: 2\n/),
    );
  },
);
