import { readFile, readdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { build, type Plugin } from 'esbuild';

const root = join(import.meta.dirname, '../..');

/** Keeps the original paths in `import.meta`, because test libraries use them to find their files. */
const originalPaths: Plugin = {
  name: 'original-paths',
  setup(builder) {
    builder.onLoad({ filter: /[\\/](test|scripts)[\\/].*\.ts$/ }, async ({ path }) => {
      const text = await readFile(path, 'utf8');
      const contents = text
        .replaceAll('import.meta.dirname', JSON.stringify(dirname(path)))
        .replaceAll('import.meta.filename', JSON.stringify(path));
      return { contents, loader: 'ts' };
    });
  },
};

/** Bundles the runner and the suites as CommonJS, because not every extension host runs TypeScript. Returns the runner's path. */
export async function bundleSuites(): Promise<string> {
  const outdir = join(root, '.cache/integration');
  await rm(outdir, { recursive: true, force: true });
  const here = join(root, 'test/integration');
  const suites = (await readdir(join(here, 'suite'))).filter((file) => file.endsWith('.test.ts'));
  if (suites.length === 0) throw new Error('test/integration/suite contains no tests');
  await build({
    absWorkingDir: root,
    entryPoints: [
      { in: join(here, 'index.ts'), out: 'index' },
      ...suites.map((file) => ({ in: join(here, 'suite', file), out: `suite/${file.replace(/\.ts$/, '')}` })),
    ],
    outdir,
    outExtension: { '.js': '.cjs' },
    bundle: true,
    format: 'cjs',
    platform: 'node',
    target: 'node22',
    packages: 'external',
    sourcemap: 'inline',
    plugins: [originalPaths],
    logLevel: 'warning',
  });
  return join(outdir, 'index.cjs');
}
