import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Metafile } from 'esbuild';
import { root } from './paths.ts';

function packages(metas: readonly Metafile[]): string[] {
  const found = new Set<string>();
  for (const input of metas.flatMap((meta) => Object.keys(meta.inputs))) {
    const folder = /.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(input)?.[0];
    if (folder) found.add(folder);
  }
  return [...found].sort();
}

async function notice(folder: string): Promise<string> {
  const at = join(root, folder);
  const { name, version, license } = JSON.parse(await readFile(join(at, 'package.json'), 'utf8')) as Record<
    string,
    string
  >;
  const own = (await readdir(at)).filter((file) => /^(licen[cs]e|notice|copying)/i.test(file)).sort();
  // For a package that omits its license, the build fails until scripts/licenses has it.
  const added = join(root, 'scripts/licenses', `${name?.replace('@', '').replace('/', '-')}.txt`);
  const files = own.length > 0 ? own.map((file) => join(at, file)) : [added];
  const bodies = await Promise.all(files.map((file) => readFile(file, 'utf8')));
  return [`${name} ${version} (${license})`, ...bodies.map((body) => body.trim())].join('\n\n');
}

/** The descriptions and types of fields come from Kubernetes, which has the same license as Kube Sets. */
async function kubernetesNotice(): Promise<string> {
  const title = 'Kubernetes API definitions (Apache-2.0), Copyright The Kubernetes Authors';
  return `${title}\n\n${(await readFile(join(root, 'LICENSE'), 'utf8')).trim()}`;
}

/** Writes the licenses of the bundled packages. Most licenses require this. */
export async function writeNotices(metas: readonly Metafile[], file: string): Promise<void> {
  const all = await Promise.all([...packages(metas).map(notice), kubernetesNotice()]);
  const rule = `\n\n${'-'.repeat(80)}\n\n`;
  await writeFile(file, ['Kube Sets contains code from these packages.', ...all].join(rule) + '\n');
}
