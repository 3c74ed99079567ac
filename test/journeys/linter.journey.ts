import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { eventually } from './driver.ts';
import { journey } from './journey.ts';

// Writes a manifest without a cluster. Findings appear while typing. One is fixed by keyboard, and the others on save.
const namespace = 'linter';
const manifest = `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mongodb
spec:
  serviceName: mongodb
  replica: 3 # three members
  selector:
    matchLabels:
      app: mongodb
  template:
    metadata:
      labels:
        app: mongodb
    spec:
      containers:
        - name: mongodb
          image: registry.example/mongodb:7.0.14
          ports:
            - containerPort: "27017"
          volumeMounts:
            - name: dat
              mountPath: /data/db
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Gi}}
---
apiVersion: v1
kind: Service
metadata:
  name: mongodb
spec:
  clusterIP: None
  selector:
    app: mongodb
  ports:
    - port: 27017
`;

journey(
  namespace,
  'shows findings while typing, and fixes them by keyboard and on save',
  {
    files: { 'mongodb.yaml': manifest },
    noKubeconfig: true,
    settings: {
      'editor.autoClosingBrackets': 'never',
      '[yaml]': { 'editor.codeActionsOnSave': { 'source.fixAll.kubesets': 'explicit' } },
    },
  },
  async ({ window }) => {
    const { page } = window;
    const status = page.locator('[id="status.languageStatus"]');
    const details = page.locator('.hover-language-status', { hasText: /Kube Sets: / }).first();
    const listed = (...wanted: readonly RegExp[]): Promise<void> =>
      eventually(async () => {
        const problems = await window.problems();
        for (const one of wanted)
          assert.ok(
            problems.some((problem) => one.test(problem)),
            `${String(one)} in ${problems.join(' | ')}`,
          );
      });

    await window.openFile('mongodb.yaml');
    await page.locator('.monaco-editor .squiggly-error').first().waitFor();
    await listed(/replica\b/, /\bdat\b/, /remove the quotes/);
    await window.milestone('findings');

    // A finding's rule code links to the rendered documentation for that rule.
    await page.locator('.markers-panel a', { hasText: 'unknown-field' }).click();
    const rulePage = page.frameLocator('iframe.webview').frameLocator('#active-frame');
    await rulePage.getByRole('heading', { name: 'unknown-field' }).waitFor();
    await window.milestone('rule');
    await window.openFile('mongodb.yaml');

    // The language status shows the number of findings.
    await status.click();
    await details.filter({ hasText: 'Kube Sets: 3 errors' }).waitFor();
    await window.milestone('status');
    await page.keyboard.press('Escape');

    // Moves to the misspelled field and fixes it, using only the keyboard.
    await window.goTo(7, 4);
    assert.match((await window.lightbulb('replicas'))[0] ?? '', /replicas/);
    await window.milestone('fixes');
    await page.keyboard.press('Enter');
    await eventually(async () => assert.match(await window.editorText(), /replicas: 3 # three members/));
    await window.milestone('fixed-one');

    // While a line is incomplete, findings in other lines remain.
    await window.goTo(7, 31);
    await page.keyboard.type('\nminReadySeconds: [');
    await listed(/Invalid YAML/, /\bdat\b/);
    await status.locator('.codicon-loading').waitFor({ state: 'detached' });
    await window.milestone('half-typed');
    await window.focusEditor();
    await page.keyboard.press('Control+Shift+K');
    await eventually(async () => {
      assert.ok(!(await window.problems()).some((problem) => /Invalid YAML/.test(problem)));
    });
    await window.focusEditor();

    await page.keyboard.press('Control+s');
    await eventually(async () => {
      const saved = await readFile(join(window.folder, 'mongodb.yaml'), 'utf8');
      assert.match(saved, /replicas: 3 # three members\n {2}selector/);
      assert.match(saved, /containerPort: 27017\n/);
      assert.match(saved, /- name: data\n {14}mountPath/);
    });
    await page.locator('.monaco-editor .squiggly-error').first().waitFor({ state: 'detached' });
    await window.milestone('saved');
    await status.click();
    await eventually(async () => assert.doesNotMatch(await details.innerText(), /error/));
    await window.milestone('status-after');
    await page.keyboard.press('Escape');
    await window.noToasts();
  },
);
