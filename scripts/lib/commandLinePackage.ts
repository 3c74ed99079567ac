import { cp, glob, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { spawnSync } from 'cross-spawn';
import manifest from '../../package.json' with { type: 'json' };
import { oldestNode } from '../../dev/lib/bundle.ts';
import { commandLinePackagePath, root } from '../../dev/lib/paths.ts';

/** The rules' pages are the help texts in SARIF. */
const files = ['dist/cli*.js', 'dist/ThirdPartyNotices.txt', 'docs/rules/*.md', 'LICENSE'];

const description =
  'Checks Kubernetes manifests, explains the state of StatefulSets and DaemonSets, and predicts changes to them.';

/** Packs the command line in `dist` as an npm package without dependencies. */
export async function packCommandLine(): Promise<void> {
  const { name, version, license, repository } = manifest as typeof manifest & { repository?: unknown };
  const folder = await mkdtemp(join(tmpdir(), 'kube-sets-package-'));
  try {
    for await (const file of glob(files, { cwd: root })) await cp(join(root, file), join(folder, file));
    const packageJson = {
      name,
      version,
      description,
      license,
      repository,
      type: 'module',
      bin: { [name]: 'dist/cli.js' },
      engines: { node: `>=${oldestNode}` },
    };
    await writeFile(join(folder, 'package.json'), JSON.stringify(packageJson, undefined, 2));
    await writeFile(
      join(folder, 'README.md'),
      `# Kube Sets\n\n${description}\n\nRun \`${name} --help\` for its options.\n`,
    );
    const { status, error } = spawnSync('npm', ['pack', '--loglevel=error'], {
      cwd: folder,
      stdio: ['ignore', 'ignore', 2],
    });
    if (status !== 0) throw error ?? new Error('npm pack failed.');
    await cp(join(folder, `${name}-${version}.tgz`), commandLinePackagePath);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
