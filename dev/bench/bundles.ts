import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { runNode } from '../lib/child.ts';
import { bundles } from '../lib/bundle.ts';
import { root } from '../lib/paths.ts';
import { round } from './statistics.ts';
import type { BenchResult } from './types.ts';

export async function run(): Promise<BenchResult[]> {
  const reports = await bundles({ production: true, watch: false });
  if ((await runNode([join(root, 'scripts/package.ts')], { cwd: root })) !== 0)
    throw new Error('Packaging failed');
  const vsix = (await readdir(root)).find((file) => file.endsWith('.vsix'));
  if (!vsix) throw new Error('The package is missing');
  const { size } = await stat(join(root, vsix));
  return [
    ...reports.map(({ name, atStart, total }) => ({
      name: `bundle: ${name}`,
      unit: 'KB',
      ours: round(atStart / 1024),
      note: `loaded at startup; ${round(total / 1024)} KB including code loaded on demand`,
    })),
    {
      name: 'package (VSIX)',
      unit: 'KB',
      ours: round(size / 1024),
      note: 'the whole package, compressed',
    },
  ];
}
