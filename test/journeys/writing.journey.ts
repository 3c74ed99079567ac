import assert from 'node:assert/strict';
import { eventually } from './driver.ts';
import { journey } from './journey.ts';

const namespace = 'writing';

// A StatefulSet without a serviceName.
const manifest = `apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: ${namespace}
spec:
  clusterIP: None
  selector:
    app: web
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: web
  namespace: ${namespace}
spec:
  serviceName:${' '}
  replicas: 3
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
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: agent
  namespace: ${namespace}
spec:
  selector:
    matchLabels:
      app: agent
  template:
    metadata:
      labels:
        app: agent
    spec:
      containers:
        - name: agent
          image: registry.example/agent:1.0.0
`;

journey(
  namespace,
  'writes manifests with snippets, completion, hover, rename and CodeLenses',
  { files: { 'web.yaml': manifest, 'empty.yaml': '' } },
  async ({ window }) => {
    const { page } = window;
    await window.openView('Kube Sets');
    await page.locator('.pane').first().waitFor();

    // Completes a name from the file, shows its hover, and renames it everywhere.
    await window.openFile('web.yaml');
    await window.cursorAt(' \n  replicas: 3');
    await page.keyboard.press('End');
    await page.keyboard.press('Control+Space');
    const offered = page.locator('.suggest-widget.visible .monaco-list-row');
    await offered.filter({ hasText: 'web' }).first().waitFor();
    await window.milestone('completion');
    await page.keyboard.press('Enter');
    await eventually(async () => assert.match(await window.editorText(), /serviceName: web\n/));

    await window.cursorAt('web\n  replicas: 3');
    await window.command('editor.action.showHover');
    const hover = page.locator('.monaco-hover:visible', { hasText: 'web-0.web' }).first();
    await hover.waitFor();
    await window.milestone('hover');
    await page.keyboard.press('Escape');

    await window.cursorAt('web\n  replicas: 3');
    await page.keyboard.press('F2');
    await page.locator('.rename-box input').fill('store');
    await window.milestone('rename');
    await page.keyboard.press('Enter');
    await eventually(async () => {
      const text = await window.editorText();
      assert.match(text, /serviceName: store\n/);
      assert.match(text, /kind: Service\nmetadata:\n {2}name: store\n/);
      assert.match(text, /kind: StatefulSet\nmetadata:\n {2}name: web\n/);
    });

    // CodeLenses show commands. They also show which nodes in the connected cluster will run the DaemonSet.
    const lens = page.locator('.codelens-decoration a');
    // The test doesn't scroll, because VS Code briefly shows CodeLenses with outdated commands after scrolling.
    await lens
      .filter({ hasText: /\d+ of \d+ nodes/, visible: true })
      .first()
      .waitFor();
    await window.milestone('lenses');
    await lens
      .filter({ hasText: /\d+ of \d+ nodes/, visible: true })
      .first()
      .click();
    await window.choices.filter({ hasText: /Taint/ }).first().waitFor();
    await window.milestone('placementPreview');
    await page.keyboard.press('Escape');
    await page.keyboard.press('Control+s');
    await lens.filter({ hasText: 'Diff Manifest with Cluster', visible: true }).click();
    await page.locator('.tabs-container .tab.active', { hasText: '↔' }).waitFor();
    await page.locator('.multiDiffEntry, .diff-editor, .monaco-diff-editor').first().waitFor();
    await window.milestone('diff');
    await window.closeEditors();

    // Completes a partially typed kind, and then inserts a snippet.
    await window.openFile('empty.yaml');
    await page.keyboard.type('kind: Stat');
    await page.keyboard.press('Control+Space');
    await offered.filter({ hasText: 'StatefulSet' }).first().waitFor();
    await window.milestone('kind');
    await page.keyboard.press('Enter');
    await eventually(async () => assert.match(await window.editorText(), /volumeClaimTemplates|template:/));
    await page.keyboard.press('Escape');
    await page.keyboard.press('Control+End');
    await page.keyboard.press('Enter');
    // Removes the indentation that VS Code adds.
    await page.keyboard.press('Shift+Home');
    await page.keyboard.press('Delete');
    await page.keyboard.type('---\nk8s-name');
    await page.keyboard.press('Control+Space');
    await offered.filter({ hasText: 'Namespace' }).first().waitFor();
    await window.milestone('snippet');
    await page.keyboard.press('Enter');
    await eventually(async () => assert.match(await window.editorText(), /kind: Namespace\n/));
    await window.noToasts();
  },
);
