import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Outputs } from '../../../src/features/editor/render/outputs.worker.ts';
import { rules } from '../../../src/manifests/lint/rules.ts';
import { chartFiles } from '../../support/helm.ts';
import { temporaryFolder, useRealPrograms } from './support.ts';

// Saves a chart several times, with the real Helm. A new output reuses the unchanged objects of the last one.

await useRealPrograms();

test('a later save has the findings of a first one, and reuses unchanged objects', async (t) => {
  const path = await temporaryFolder(t, chartFiles);
  let id = 0;
  async function save(outputs: Outputs) {
    const request = {
      id: ++id,
      type: 'chart',
      path,
      values: [],
      workspace: [path],
      version: '1.34',
    } as const;
    await outputs.render(request, new AbortController().signal);
    const open = outputs.open.get(id) ?? assert.fail();
    const service = open.chart?.objects.find(({ kind }) => kind === 'Service');
    return { service, findings: open.lint({ id, hasRelease: false, version: 34 }).findings };
  }
  const outputs = new Outputs(process.env);
  const first = await save(outputs);
  const values = chartFiles['values.yaml'];
  await writeFile(join(path, 'values.yaml'), values.replace('1Mi', '1GB'));
  const second = await save(outputs);
  assert.ok(first.service && second.service === first.service, 'the Service is parsed only once');
  assert.ok(second.findings.some(({ code }) => code === 'quantity-invalid'));
  // The longer port moves the unchanged parts of the output.
  for (const changed of [values.replace('1Mi', '1GB').replace('5432', '543210'), values]) {
    await writeFile(join(path, 'values.yaml'), changed);
    assert.deepEqual((await save(outputs)).findings, (await save(new Outputs(process.env))).findings);
  }

  const check = t.mock.method(
    rules.find(({ code }) => code === 'quantity-invalid') ?? assert.fail(),
    'check',
  );
  await save(outputs);
  assert.equal(check.mock.callCount(), 0, 'unchanged objects are checked only once');

  // The template now reads the key that was misspelled.
  await writeFile(join(path, 'values.yaml'), values.replace('port:', 'prot:'));
  const isMisspelled = async () =>
    (await save(outputs)).findings.some(({ message }) => message.includes('"prot"'));
  assert.ok(await isMisspelled());
  await writeFile(join(path, 'templates/NOTES.txt'), '{{ .Values.prot }}');
  assert.ok(!(await isMisspelled()));
});
