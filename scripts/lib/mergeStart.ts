import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { build, type BuildOptions, type Metafile } from 'esbuild';
import { root } from './paths.ts';

/** Returns the output files that are read when `dist/<name>.js` is loaded: the file itself and its static imports. */
export function startFiles(name: string, meta: Metafile): ReadonlySet<string> {
  const start = new Set<string>();
  const follow = (file: string): void => {
    const output = meta.outputs[file];
    if (!output || start.has(file)) return;
    start.add(file);
    for (const next of output.imports) if (next.kind === 'import-statement') follow(next.path);
  };
  follow(`dist/${name}.js`);
  return start;
}

/**
 * Merges the files that load at startup into one file, because VS Code takes longer to resolve an import than to run the code. The original
 * files become re-exports, because lazily loaded code still imports them.
 */
export async function mergeStart(name: string, meta: Metafile, options: BuildOptions): Promise<void> {
  const merged = `${name}-start.js`;
  const files = [...startFiles(name, meta)].map((file, i) => ({
    path: join(root, file),
    exports: (meta.outputs[file]?.exports ?? []).map((own) => ({ own, unique: `$${i}_${own}` })),
  }));
  const { minify, sourcemap, format, platform, target, external } = options;
  await build({
    ...{ minify, sourcemap, format, platform, target, external },
    stdin: {
      contents: files
        .map(({ path, exports }) => {
          const names = exports.map(({ own, unique }) => `${own} as ${unique}`);
          return `export { ${names.join(', ')} } from './${basename(path)}';`;
        })
        .join('\n'),
      resolveDir: join(root, 'dist'),
    },
    bundle: true,
    outfile: join(root, 'dist', merged),
    plugins: [
      {
        name: 'keep-on-demand',
        setup(builder) {
          builder.onResolve({ filter: /^\.\// }, ({ kind, path }) =>
            kind === 'dynamic-import' ? { path, external: true } : undefined,
          );
        },
      },
    ],
  });
  for (const { path, exports } of files) {
    const names = exports.map(({ own, unique }) => `${unique} as ${own}`);
    await writeFile(path, `export { ${names.join(', ')} } from './${merged}';\n`);
  }
}
