import { readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { build, type BuildOptions, type Metafile, type Plugin } from 'esbuild';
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
 * Merges the files that load at startup into `dist/<name>.cjs`, because ES modules take longer to load.
 * The original files become re-exports, because lazily loaded code still imports them. esbuild can't split CommonJS itself.
 */
export function mergeStart(name: string): Plugin {
  return {
    name: 'merge-start',
    setup(builder) {
      builder.onEnd(({ metafile }) => metafile && merge(name, metafile, builder.initialOptions));
    },
  };
}

const imports: Plugin = {
  name: 'imports',
  setup(builder) {
    builder.onResolve({ filter: /^\.\// }, ({ kind, path }) =>
      kind === 'dynamic-import' ? { path, external: true } : undefined,
    );
    // For each import, esbuild copies a module's own properties. `vscode` has hundreds, so they are inherited instead.
    builder.onResolve({ filter: /^vscode$/, namespace: 'file' }, ({ path }) => ({
      path,
      namespace: 'inherited',
    }));
    builder.onLoad({ filter: /./, namespace: 'inherited' }, () => ({
      contents: "module.exports = Object.create(require('vscode'));",
    }));
  },
};

/** Removes the banner that defines `require` in each file. Keeps its line breaks for the source maps. */
function withoutBanner(banner: string): Plugin {
  return {
    name: 'without-banner',
    setup(builder) {
      builder.onLoad({ filter: /\.js$/, namespace: 'file' }, async ({ path }) => ({
        contents: (await readFile(path, 'utf8')).replace(banner, banner.replaceAll(/./g, '')),
      }));
    },
  };
}

async function merge(name: string, meta: Metafile, options: BuildOptions): Promise<void> {
  const banner = options.banner?.['js'] ?? '';
  const merged = `${name}.cjs`;
  const files = [...startFiles(name, meta)].map((file, i) => ({
    path: join(root, file),
    exports: (meta.outputs[file]?.exports ?? []).map((own) => ({
      own,
      unique: i === 0 ? own : `$${i}_${own}`,
    })),
  }));
  const { minify, sourcemap, platform, target, external } = options;
  await build({
    ...{ minify, sourcemap, platform, target, external },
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
    format: 'cjs',
    banner: { js: "'use strict';const __url = require('node:url').pathToFileURL(__filename).href;" },
    define: { 'import.meta.url': '__url' },
    plugins: [imports, withoutBanner(banner)],
  });
  for (const { path, exports } of files) {
    const names = exports.map(({ own, unique }) => `${unique}: ${own}`);
    await writeFile(path, `${banner}\nexport const { ${names.join(', ')} } = require('./${merged}');\n`);
  }
}
