import { rmSync } from 'node:fs';
import { cp, mkdtemp, readdir, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createVSIX, listFiles, PackageManager } from '@vscode/vsce';
import manifest from '../package.json' with { type: 'json' };
import { runNode } from '../dev/lib/child.ts';
import { packCommandLine } from './lib/commandLinePackage.ts';
import { commandLinePackagePath, packagePath, root } from '../dev/lib/paths.ts';

/** The maximum size of the VSIX, in bytes. */
const budget = 2 * 1024 * 1024;

const allowed = [
  /^docs\/rules\/\w+\.md$/,
  /^package\.json$/,
  /^package\.nls(\.[\w-]+)?\.json$/,
  /^(dist\/README|CHANGELOG)\.md$/,
  /^LICENSE$/,
  /^dist\/(extension|worker)(-[\w.-]+)?\.js$/,
  /^dist\/extension\.cjs$/,
  /^dist\/page\.(js|css|ttf)$/,
  /^dist\/ThirdPartyNotices\.txt$/,
  // Translations. The English texts are part of the code.
  /^l10n\/bundle\.l10n\.[\w-]+\.json$/,
  /^media\/(?:walkthrough\/)?[\w-]+\.(png|svg|woff2?)$/,
  /^media\/\w+\.(?:tmLanguage|language-configuration)\.json$/,
  /^snippets\/kubernetes\.json$/,
];
const required = [
  'package.json',
  'dist/README.md',
  'LICENSE',
  'dist/extension.cjs',
  'dist/extension.js',
  'dist/worker.js',
  'dist/page.js',
  'dist/page.css',
  'dist/page.ttf',
  'dist/ThirdPartyNotices.txt',
];

function fail(message: string): never {
  console.error(message);
  process.exit(1);
}

if ((await runNode([join(root, 'scripts/build.ts'), '--production'], { cwd: root })) !== 0) process.exit(1);

// vsce compares every file below its folder with .vscodeignore, which takes 40 s once the tools for tests are
// installed. So it gets a copy without the large folders.
const large = ['.cache', '.git', '.vscode-test', 'dev', 'node_modules', 'src', 'test'];
const copy = await mkdtemp(join(tmpdir(), 'kube-sets-package-'));
process.once('exit', () => rmSync(copy, { recursive: true, force: true }));
for (const name of await readdir(root))
  if (!large.includes(name)) await cp(join(root, name), join(copy, name), { recursive: true });
// vsce always runs `vscode:prepublish`, but the copy is already built.
await writeFile(join(copy, 'scripts/bootstrap.mjs'), '');

const contents = { cwd: copy, packageManager: PackageManager.None, readmePath: manifest.vsce.readmePath };
const files = (await listFiles(contents)).map((file) => file.replaceAll('\\', '/'));
const unexpected = files.filter((file) => !allowed.some((pattern) => pattern.test(file)));
if (unexpected.length > 0)
  fail(`Unexpected files in the package (see .vscodeignore):\n  ${unexpected.join('\n  ')}`);
const missing = required.filter((file) => !files.includes(file));
if (missing.length > 0) fail(`Missing files in the package: ${missing.join(', ')}`);

// The options are in package.json, where `vsce package` finds them, too.
await createVSIX({ cwd: copy, packagePath });
const { size } = await stat(packagePath);
const kilobytes = (bytes: number): string => `${Math.round(bytes / 1024)} KB`;
console.error(`${packagePath}: ${kilobytes(size)}, ${files.length} files`);
if (size > budget) fail(`The package is larger than ${kilobytes(budget)}.`);

await packCommandLine();
console.error(`${commandLinePackagePath}: ${kilobytes((await stat(commandLinePackagePath)).size)}`);
