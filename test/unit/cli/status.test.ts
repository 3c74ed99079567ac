import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { asNode } from '../../support/asNode.ts';
import { builtFile } from '../../support/built.ts';
import { CrashingSet } from '../../support/crashingSet.ts';

async function status(
  format: string,
  options: ConstructorParameters<typeof CrashingSet>[0],
): Promise<string> {
  await using set = await new CrashingSet(options).start();
  const folder = await mkdtemp(join(tmpdir(), 'kubesets-status-'));
  const kubeconfig = join(folder, 'config');
  const config = {
    'current-context': 'c',
    clusters: [{ name: 'c', cluster: { server: set.server.url } }],
    contexts: [{ name: 'c', context: { cluster: 'c' } }],
  };
  await writeFile(kubeconfig, JSON.stringify(config));
  const args = [builtFile('cli.js'), 'status', '--kubeconfig', kubeconfig, '--format', format];
  return await new Promise<string>((resolve) => {
    execFile(process.execPath, args, { env: { ...asNode } }, (_, out, err) => resolve(out + err));
  }).finally(() => rm(folder, { recursive: true }));
}

for (const format of ['text', 'json']) {
  test(`status as ${format} leaves out the output of a pod whose Secret it can't read, and says why`, async () => {
    const output = await status(format, { secretStatus: 403 });
    assert.doesNotMatch(output, /tried/);
    assert.match(output, /exit code 1/i);
    assert.match(output, /The pod's output is left out, because its Secrets couldn't be read/);
    assert.equal(output.includes('"note":"The pod'), format === 'json');
  });

  test(`status as ${format} keeps the log of a pod without Secrets`, async () => {
    const output = await status(format, { secretStatus: 403, usesSecret: [false] });
    assert.match(output, / {2}tried nothing/);
    assert.doesNotMatch(output, /left out/);
  });
}
