import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { build, context, type BuildOptions, type Metafile, type Plugin } from 'esbuild';
import { writeNotices } from './notices.ts';
import { root } from './paths.ts';

export interface BundleReport {
  readonly name: string;
  /** The size of the bundle and its static imports, in bytes. */
  readonly atStart: number;
  /** The size including the files that are loaded on demand, in bytes. */
  readonly total: number;
  /** The largest packages or folders, with their sizes in bytes. */
  readonly largest: readonly (readonly [string, number])[];
}

// Bundled CommonJS code loads Node's modules with `require`, which doesn't exist in ES modules.
const banner = `const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);`;

// Some editors that are based on VS Code, such as Cursor 2, can't load an ES module as an extension, and
// provide `vscode` only to `require`.
const commonJsEntry = `exports.activate = async (context) => (await import('./extension.js')).activate(context);\n`;

/** The oldest major version of Node.js for the command line. */
export const oldestNode = 26;

// An old Node.js can't even parse the bundle, so the check has its own file, without newer syntax.
const commandLineEntry = `#!/usr/bin/env node
if (parseInt(process.versions.node) >= ${oldestNode}) {
  import('./cli-main.js');
} else {
  console.error('Kube Sets requires Node.js ${oldestNode} or newer, but this is %s.', process.version);
  process.exitCode = 2;
}
`;

const requireVscode: Plugin = {
  name: 'require-vscode',
  setup(plugin) {
    plugin.onResolve({ filter: /^vscode$/ }, ({ path, namespace }) =>
      namespace === 'editor' ? { path, external: true } : { path, namespace: 'editor' },
    );
    plugin.onLoad({ filter: /^/, namespace: 'editor' }, () => ({
      contents: `module.exports = require('vscode');`,
    }));
  },
};

/** `others` are further entry points by their names. They share the chunks of the first one. */
function options(name: string, entry: string, production: boolean, others = {}): BuildOptions {
  return {
    absWorkingDir: root,
    entryPoints: { [name]: entry, ...others },
    outdir: 'dist',
    chunkNames: `${name}-[name]-[hash]`,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    // The extension runs on the Node.js of VS Code, which is 22 in the oldest supported version.
    target: 'node22',
    plugins: [requireVscode],
    external: ['bufferutil', 'utf-8-validate', 'supports-color'],
    banner: { js: banner },
    // Omits undici's second, experimental HTTP parser, like Node's own build.
    define: { esbuildDetection: '"bundled"' },
    minify: production,
    sourcemap: production ? false : 'linked',
    legalComments: 'none',
    metafile: true,
    logLevel: 'warning',
  };
}

/** Options for the script of the webviews. */
function pageOptions(production: boolean): BuildOptions {
  return {
    absWorkingDir: root,
    entryPoints: ['main.tsx', 'page.css'].map((file) => ({
      in: `src/features/page/webview/${file}`,
      out: 'page',
    })),
    loader: { '.ttf': 'file' },
    assetNames: 'page',
    outdir: 'dist',
    bundle: true,
    format: 'esm',
    platform: 'browser',
    target: 'chrome140',
    minify: production,
    legalComments: 'none',
    metafile: true,
    logLevel: 'warning',
  };
}

/** `node_modules/@scope/name/…` → `@scope/name`; `src/module/…` → `src/module`. */
function origin(input: string): string {
  const inPackage = /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(input);
  return inPackage?.[1] ?? input.split('/').slice(0, 2).join('/');
}

/**
 * Returns the output files that are read when `dist/<name>.js` is loaded: the file itself and its static
 * imports.
 */
function startFiles(name: string, meta: Metafile): ReadonlySet<string> {
  const start = new Set([`dist/${name}.js`]);
  for (const file of start) {
    for (const { path, kind, external } of meta.outputs[file]?.imports ?? [])
      if (kind === 'import-statement' && !external) start.add(path);
  }
  return start;
}

function report(name: string, meta: Metafile): BundleReport {
  const files = Object.entries(meta.outputs).filter(([file]) => file.endsWith('.js'));
  const start = startFiles(name, meta);
  const weights = new Map<string, number>();
  for (const [, output] of files) {
    for (const [input, { bytesInOutput }] of Object.entries(output.inputs)) {
      weights.set(origin(input), (weights.get(origin(input)) ?? 0) + bytesInOutput);
    }
  }
  const sum = (outputs: readonly (readonly [string, { bytes: number }])[]): number =>
    outputs.reduce((total, [, output]) => total + output.bytes, 0);
  const entry = name === 'extension' ? commonJsEntry.length : 0;
  return {
    name,
    atStart: entry + sum(files.filter(([file]) => start.has(file))),
    total: entry + sum(files),
    largest: [...weights].sort((a, b) => b[1] - a[1]).slice(0, 5),
  };
}

/**
 * Bundles the extension, the worker, the webviews' script and the command-line linter into `dist`, and
 * describes the bundles in `meta.json`. The command-line linter isn't packaged. `production` minifies the
 * code, omits source maps, and adds third-party licenses. `watch` rebuilds after each change.
 */
export async function bundles(mode: {
  production: boolean;
  watch: boolean;
}): Promise<readonly BundleReport[]> {
  const dist = join(root, 'dist');
  await rm(dist, { recursive: true, force: true });
  await mkdir(dist, { recursive: true });
  await writeFile(join(dist, 'extension.cjs'), commonJsEntry);
  await writeFile(join(dist, 'cli.js'), commandLineEntry, { mode: 0o755 });
  const all = {
    extension: options('extension', 'src/extension.ts', mode.production),
    worker: options('worker', 'src/worker.ts', mode.production, {
      'test-worker': 'test/support/workerParts.ts',
    }),
    'cli-main': options('cli-main', 'src/cli.ts', mode.production, {
      'test-cli': 'test/support/cliParts.ts',
    }),
    page: pageOptions(mode.production),
  };
  const reports: BundleReport[] = [];
  const metas: Record<string, Metafile> = {};
  for (const [name, config] of Object.entries(all)) {
    if (mode.watch) {
      await (await context({ ...config, logLevel: 'info' })).watch();
      continue;
    }
    const { metafile = { inputs: {}, outputs: {} } } = await build(config);
    metas[name] = metafile;
    reports.push(report(name, metafile));
  }
  await writeFile(join(dist, 'meta.json'), JSON.stringify(metas));
  if (mode.production) await writeNotices(Object.values(metas), join(dist, 'ThirdPartyNotices.txt'));
  return reports;
}
