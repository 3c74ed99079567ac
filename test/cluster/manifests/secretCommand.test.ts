import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtemp, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { promisify } from 'node:util';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { catalogue } from '../../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../../src/manifests/scaffold/scaffold.ts';

const cluster = await sharedCluster();
after(() => cluster.stop());

/** Runs a scaffold's command as a dry run, with only kubectl and these fake programs on the PATH. */
async function dryRun(text: string, fakes: Readonly<Record<string, string>>): Promise<string> {
  const PATH = await mkdtemp(join(cluster.dir, 'tools-'));
  await symlink(cluster.kubectlPath, join(PATH, 'kubectl'));
  for (const [name, script] of Object.entries(fakes))
    await writeFile(join(PATH, name), `#!/bin/sh\n${script}`, { mode: 0o755 });
  const [command] = /(?<=^# )kubectl .* create secret .*/m.exec(text) ?? assert.fail('No command');
  const env = { PATH, KUBECONFIG: cluster.kubeconfig };
  return (await promisify(execFile)('/bin/sh', ['-c', `${command} --dry-run=client -o json`], { env }))
    .stdout;
}

const sed = `PATH='${process.env['PATH']}' exec sed "$@"`;

for (const system of catalogue().filter(({ secret }) => secret)) {
  const { text } = scaffold(system, {}, randomBytes);

  test(`${system.id}: the command for the Secret names its shells, and fails without openssl`, async () => {
    assert.match(text, /POSIX shell/);
    await assert.rejects(dryRun(text, { sed }), /invalid literal source/);
  });

  if (system.id !== 'mysql') continue;
  test("the command gives each key openssl's output, or fails", async () => {
    const openssl = 'echo 0a1b';
    const { data } = JSON.parse(await dryRun(text, { sed, openssl })) as { data: object };
    assert.deepEqual(data, { password: btoa('0a1b'), 'root-password': btoa('0a1b') });
    await assert.rejects(dryRun(text, { openssl }), /invalid literal source/);
    await assert.rejects(dryRun(text, { sed, openssl: 'exit 1' }), /invalid literal source/);
  });
}
