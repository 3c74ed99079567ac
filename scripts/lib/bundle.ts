import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { build, context, type BuildOptions, type Metafile, type Plugin } from 'esbuild';
import { mergeStart, startFiles } from './mergeStart.ts';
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

/**
 * Drops unused models of the Kubernetes client. Otherwise, esbuild would keep all 758 of them, because they assign static fields when they
 * load.
 */
const shakeClient: Plugin = {
  name: 'shake-client',
  setup(builder) {
    builder.onResolve({ filter: /^@kubernetes\/client-node|^\.{1,2}\// }, async (args) => {
      const inside = /[\\/]@kubernetes[\\/]client-node[\\/]/.test(args.importer);
      if (args.pluginData === shakeClient || (args.path.startsWith('.') && !inside)) return undefined;
      const { path, kind, importer, resolveDir } = args;
      const found = await builder.resolve(path, { kind, importer, resolveDir, pluginData: shakeClient });
      return found.errors.length > 0 ? found : { path: found.path, sideEffects: false };
    });
  },
};

/** Loads only the part of undici that the worker uses. The whole package takes longer to load than all other code together. */
const shakeUndici: Plugin = {
  name: 'shake-undici',
  setup(builder) {
    builder.onLoad({ filter: /[\\/]node_modules[\\/]undici[\\/]index\.js$/ }, () => ({
      contents: `require('./lib/dispatcher/dispatcher').prototype.request = require('./lib/api/api-request');
exports.Agent = require('./lib/dispatcher/agent');`,
    }));
  },
};

/**
 * Large parts of the extension that are bundled separately and loaded on first use. Unlike with `import()`, their callers don't have to wait.
 * They get their own copy of everything that they import.
 */
const deferred = {
  parser: { entry: 'src/manifests/yaml/parse.ts', functions: ['parse', 'manifestOf'] },
  connection: { entry: 'src/rpc/connection.ts', functions: ['connectTo'] },
};

const defer: Plugin = {
  name: 'defer',
  setup(builder) {
    builder.onResolve({ filter: /^\.\/\w+\.cjs$/ }, () => ({ external: true }));
    builder.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const [name, part] = Object.entries(deferred).find(([, { entry }]) => join(root, entry) === path) ?? [];
      const stubs = part?.functions.map(
        (one) => `export const ${one} = (...args) => (part ??= require('./${name}.cjs')).${one}(...args);`,
      );
      return stubs && { contents: ['let part;', ...stubs].join('\n') };
    });
  },
};

// Bundled CommonJS code loads Node's modules with `require`, which doesn't exist in ES modules.
const banner = `import { createRequire as __createRequire } from 'node:module';
const require = __createRequire(import.meta.url);`;

function options(
  name: string,
  entry: string,
  production: boolean,
  plugins: readonly Plugin[] = [],
): BuildOptions {
  return {
    absWorkingDir: root,
    entryPoints: { [name]: entry },
    outdir: 'dist',
    chunkNames: `${name}-[name]-[hash]`,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node22',
    external: ['vscode', 'bufferutil', 'utf-8-validate', 'supports-color'],
    banner: { js: banner },
    // Omits undici's second, experimental HTTP parser, like Node's own build.
    define: { esbuildDetection: '"bundled"' },
    plugins: [shakeClient, shakeUndici, ...plugins],
    minify: production,
    sourcemap: production ? false : 'linked',
    legalComments: 'none',
    metafile: true,
    logLevel: 'warning',
  };
}

function deferredOptions(name: keyof typeof deferred, production: boolean): BuildOptions {
  const common = options(name, deferred[name].entry, production);
  return { ...common, format: 'cjs', splitting: false, banner: {}, outExtension: { '.js': '.cjs' } };
}

/** Options for the map's page, which runs in a webview. */
function pageOptions(production: boolean): BuildOptions {
  return {
    absWorkingDir: root,
    entryPoints: ['main.ts', 'map.css'].map((file) => ({
      in: `src/features/map/webview/${file}`,
      out: 'map',
    })),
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

function report(name: string, meta: Metafile): BundleReport {
  const files = Object.entries(meta.outputs).filter(([file]) => /\.c?js$/.test(file));
  const start = startFiles(name, meta);
  const weights = new Map<string, number>();
  for (const [, output] of files) {
    for (const [input, { bytesInOutput }] of Object.entries(output.inputs)) {
      weights.set(origin(input), (weights.get(origin(input)) ?? 0) + bytesInOutput);
    }
  }
  const sum = (outputs: readonly (readonly [string, { bytes: number }])[]): number =>
    outputs.reduce((total, [, output]) => total + output.bytes, 0);
  return {
    name,
    atStart: sum(files.filter(([file]) => start.has(file))),
    total: sum(files),
    largest: [...weights].sort((a, b) => b[1] - a[1]).slice(0, 5),
  };
}

/**
 * Bundles the extension, its deferred parts, the worker, the map's page and the command-line linter into `dist`, and describes the bundles in `meta.json`. The
 * command-line linter isn't packaged. `production` minifies the code, omits source maps, and adds third-party licenses. `watch` rebuilds
 * after each change.
 */
export async function bundles(mode: {
  production: boolean;
  watch: boolean;
}): Promise<readonly BundleReport[]> {
  const dist = join(root, 'dist');
  await rm(dist, { recursive: true, force: true });
  await mkdir(dist, { recursive: true });
  const all = {
    extension: options('extension', 'src/extension.ts', mode.production, [defer, mergeStart('extension')]),
    parser: deferredOptions('parser', mode.production),
    connection: deferredOptions('connection', mode.production),
    worker: options('worker', 'src/worker.ts', mode.production, [mergeStart('worker')]),
    cli: options('cli', 'src/cli.ts', mode.production),
    map: pageOptions(mode.production),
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
