import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { untilPasses } from '../../dev/lib/waiting.ts';
import { chartRepository, helmRelease, helmRepository } from '../support/chartRepository.ts';
import { chartFiles, inFolder } from '../support/helm.ts';
import { change, errors, languageStatus } from './findings.ts';
import { journey } from './journey.ts';

const files = {
  'shop/kustomization.yaml': 'namespace: shop\nresources: [release.yaml, namespace.yaml]\n',
  'shop/namespace.yaml': 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: _\n',
  'shop/release.yaml': helmRelease('values:\n  persistence:\n    size: 5Gi'),
  ...inFolder('db', chartFiles),
  'application.yaml': `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: db}
spec: {source: {path: db, helm: {valueFiles: [../staging.yaml]}}}
`,
  'staging.yaml': 'replicas: 2\n',
  'test-values.yaml': 'replica: 2\n',
  'archive/old.yaml': 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: Old\n',
};

journey(
  'helm-release',
  "checks the values of someone else's chart, and says how each file is checked",
  // A used window remembers the values files that other journeys have selected for the chart.
  { files, newWindow: 'trusted', settings: { 'kubesets.lint.exclude': ['archive'] } },
  async ({ window }) => {
    await using repository = await chartRepository(chartFiles);
    await writeFile(join(window.folder, 'sources.yaml'), helmRepository(repository.url));
    const lens = (text: string) => window.page.locator('.codelens-decoration a', { hasText: text }).first();
    const problems = (expected: RegExp) => errors(window, expected, { andWarnings: true });

    // Saving downloads nothing.
    await window.openFile('shop/release.yaml');
    await lens('Check Chart Values').waitFor();
    await change(window, '5Gi', '6Gi');
    await lens('Download Chart').waitFor();
    await languageStatus(window, /not checked.*Skipped db: the chart isn't downloaded/, 'not-downloaded');
    await lens('Download Chart').click();
    await window.page.locator('.monaco-dialog-box').waitFor();
    await window.milestone('download');
    assert.equal(repository.requests.length, 0);
    assert.ok((await window.dialog('Download')).detail.includes(`${repository.url}/db@1.x`));
    await lens('Show Rendered Chart').waitFor();

    await change(window, '6Gi', '6GB');
    await errors(window, /^shop\/release\.yaml: 6GB: Invalid quantity "6GB"[^\n]*$/);
    await languageStatus(window, /1 error.*Rendered on save with db 1\.0\.0/, 'finding');
    await window.cursorAt('6GB');
    await window.quickFix(/"6G"/);
    await untilPasses(async () => assert.match(await window.editorText(), /size: 6G\n/));
    await window.command('workbench.action.files.save');
    await problems(/^$/);

    // The build renames the Namespace.
    await window.openFile('shop/namespace.yaml');
    await languageStatus(window, /no findings.*Built on save in shop/, 'built');
    await window.openFile('archive/old.yaml');
    await languageStatus(window, /not checked.*The settings turn off/, 'excluded');
    await problems(/^$/);

    // A plain values file uses the downloaded chart. If the user agrees, its range is resolved again.
    await window.openFile('test-values.yaml');
    await lens('Check Chart Values').click();
    await window.choose('Chart in a Repository');
    await window.page.locator('.quick-input-title', { hasText: 'Select Chart for Values' }).waitFor();
    await window.input.fill('https://reader:example@example.com/db');
    await window.validation('Leave out the login');
    await window.milestone('login');
    await window.type(`${repository.url}/db@1.x`);
    await problems(/^test-values\.yaml: replica: The chart ignores "replica"[^\n]*$/);
    assert.equal(repository.requests.length, 2);
    assert.match((await window.dialog('Download')).detail, /db@1\.x \(again, in case/);
    await untilPasses(async () => assert.equal(repository.requests.length, 4));
    await lens('Chart: db').waitFor();
    await window.milestone('values');

    // Only the Application tells that this file has values.
    await window.openFile('staging.yaml');
    await change(window, '2', '-2');
    await errors(window, /^staging\.yaml: -2: [^\n]*$/);
    await languageStatus(window, /1 error.*Rendered on save with db/, 'application');
  },
);
