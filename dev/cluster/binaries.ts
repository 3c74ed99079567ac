import { execFile, spawn } from 'node:child_process';
import { constants, readFileSync } from 'node:fs';
import { access, mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { setPriority, tmpdir } from 'node:os';
import { delimiter, join, sep } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { UserError } from '../../src/base/errors.ts';
import releases from '../../src/manifests/schema/releases.json' with { type: 'json' };
import { condaForge, findInstaller, micromambaGuide } from './condaForge.ts';
import { buildKey, cacheFolder, clusterSource } from './paths.ts';
import { removeOnExit } from './unfinished.ts';

const run = promisify(execFile);

/** The Kubernetes release that go.mod specifies. It is the default where Kubernetes can't be installed. */
const ownRelease =
  /k8s\.io\/kubernetes v(\S+)/.exec(readFileSync(join(clusterSource, 'go.mod'), 'utf8'))?.[1] ?? '';

/** The full paths of the programs. */
export interface Binaries {
  readonly etcd: string;
  readonly apiServer: string;
  readonly controllerManager: string;
  readonly scheduler: string;
  readonly kubectl: string;
  readonly kwok: string;
  /** The path of the kubelet. May be empty unless the kubelet was requested. */
  readonly kubelet: string;
}

export type Log = (line: string) => void;

const executable = process.platform === 'win32' ? '.exe' : '';

const files: Readonly<Record<keyof Binaries, string>> = {
  etcd: 'etcd',
  apiServer: 'kube-apiserver',
  controllerManager: 'kube-controller-manager',
  scheduler: 'kube-scheduler',
  kubectl: 'kubectl',
  kwok: 'kwok',
  kubelet: 'kubelet',
};

const packages: Readonly<Record<keyof Binaries, string>> = {
  etcd: 'go.etcd.io/etcd/server/v3',
  apiServer: 'k8s.io/kubernetes/cmd/kube-apiserver',
  controllerManager: 'k8s.io/kubernetes/cmd/kube-controller-manager',
  scheduler: 'k8s.io/kubernetes/cmd/kube-scheduler',
  kubectl: 'k8s.io/kubernetes/cmd/kubectl',
  kwok: 'sigs.k8s.io/kwok/cmd/kwok',
  kubelet: 'k8s.io/kubernetes/cmd/kubelet',
};

async function isExecutable(path: string): Promise<boolean> {
  return access(path, constants.X_OK).then(
    () => true,
    () => false,
  );
}

const [major, minor] = ownRelease.split('.');

/**
 * How to query each binary's version, and the output to expect. KWOK and etcd are versioned separately from
 * Kubernetes.
 */
const wanted: Readonly<
  Record<keyof Binaries, { readonly args: readonly string[]; readonly version: RegExp }>
> = {
  etcd: { args: ['--version'], version: /etcd Version: 3\.6\./ },
  apiServer: { args: ['--version'], version: new RegExp(`v${major}\\.${minor}\\.`) },
  controllerManager: { args: ['--version'], version: new RegExp(`v${major}\\.${minor}\\.`) },
  scheduler: { args: ['--version'], version: new RegExp(`v${major}\\.${minor}\\.`) },
  kubectl: { args: ['version', '--client'], version: new RegExp(`v${major}\\.${minor}\\.`) },
  kwok: { args: ['--version'], version: /v?0\.8\./ },
  kubelet: { args: ['--version'], version: new RegExp(`v${major}\\.${minor}\\.`) },
};

/** Returns a binary from `KUBEBUILDER_ASSETS` or `PATH`, if it has the right version. */
async function installed(name: keyof Binaries): Promise<string | undefined> {
  const places = [process.env['KUBEBUILDER_ASSETS'], ...(process.env['PATH'] ?? '').split(delimiter)];
  for (const place of places) {
    if (!place) continue;
    const path = join(place, files[name] + executable);
    if (!(await isExecutable(path))) continue;
    const { args, version } = wanted[name];
    const output = await run(path, args, { timeout: 10_000 }).catch(() => undefined);
    if (output && version.test(output.stdout + output.stderr)) return path;
  }
  return undefined;
}

/** The oldest version of Go that builds the programs in go.mod. */
const goVersion = '1.27';
const goRelease = `${goVersion}.3`;

/** Returns whether the `go` on the PATH is new enough. */
async function hasGo(): Promise<boolean> {
  const found = await run('go', ['env', 'GOVERSION'], {
    cwd: '/',
    env: { ...process.env, GOTOOLCHAIN: 'local' },
  }).catch(() => undefined);
  const version = /^go(\d+\.\d+)/.exec(found?.stdout ?? '')?.[1];
  return version !== undefined && version.localeCompare(goVersion, 'en', { numeric: true }) >= 0;
}

/** Returns whether {@link requireGo} has a way to get Go. */
export async function canGetGo(): Promise<boolean> {
  return (await hasGo()) || (await findInstaller()) !== undefined;
}

export const installGoOrMicromamba = `Install micromamba (${micromambaGuide}), or Go ${goVersion} or newer (https://go.dev/dl/).`;

/** The Go of conda-forge may be older, but it can download a newer toolchain. */
async function downloadGo(log: Log): Promise<string> {
  const older = join(await condaForge('go-nocgo', '1.26', log), 'bin/go');
  const env = { ...process.env, GOTOOLCHAIN: `go${goRelease}` };
  const { stdout } = await run(older, ['env', 'GOROOT'], { cwd: '/', env });
  return join(stdout.trim(), 'bin/go');
}

/**
 * Returns the Go command: that on the PATH, or else one from conda-forge. Throws an error with instructions
 * if there is neither.
 */
export async function requireGo(why: string, log: Log = console.error): Promise<string> {
  if (await hasGo()) return 'go';
  if (await findInstaller()) return downloadGo(log);
  throw new UserError({
    code: 'not-found',
    message: `${why} requires Go or micromamba.`,
    remedy: installGoOrMicromamba,
  });
}

/** Returns the number of packages that a build may have to compile. Returns 0 if the number is unknown. */
async function countPackages(
  go: string,
  folder: string,
  env: NodeJS.ProcessEnv,
  packages: readonly string[],
): Promise<number> {
  const options = { cwd: folder, env, maxBuffer: 1 << 26 };
  const listed = await run(go, ['list', '-deps', ...packages], options).catch(() => ({ stdout: '' }));
  return listed.stdout.split('\n').filter(Boolean).length;
}

/** Runs `go build` at low priority, and reports the progress every 15 seconds. */
export async function goBuild(options: {
  readonly folder: string;
  /** The arguments must end with `-o`, a path and the packages. */
  readonly args: readonly string[];
  readonly what: string;
  readonly minutes?: string;
  readonly log: Log;
}): Promise<void> {
  const go = await requireGo(`Building ${options.what}`, options.log);
  const begin = Date.now();
  const temp = await mkdtemp(join(tmpdir(), 'kubesets-build-'));
  // With fewer garbage collections, the compiler takes about 15 % less time.
  const settings = { CGO_ENABLED: '0', GOFLAGS: '', GOWORK: 'off', GOGC: '400', GOTMPDIR: temp };
  const env = { ...process.env, ...settings };
  let total = 0;
  const modes = options.args.filter((arg) => arg.startsWith('-mod='));
  const packages = options.args.slice(options.args.indexOf('-o') + 2);
  void countPackages(go, options.folder, env, [...modes, ...packages]).then((count) => (total = count));
  const child = spawn(go, ['build', '-v', ...options.args], {
    cwd: options.folder,
    env,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  // Use a low priority, because the user may be working in VS Code.
  if (child.pid !== undefined) setPriority(child.pid, 10);
  const cancelRemoval = removeOnExit(temp, child);
  const seconds = (): number => Math.round((Date.now() - begin) / 1000);
  let compiled = 0;
  const timer = setInterval(() => {
    const percent = total === 0 ? 0 : Math.min(99, Math.floor((100 * compiled) / total));
    const estimate = options.minutes === undefined ? '' : ` (usually takes ${options.minutes} minutes)`;
    options.log(`  Building ${options.what}: ${percent}% after ${seconds()} s${estimate}.`);
  }, 15_000);
  let recentOutput = '';
  createInterface({ input: child.stderr }).on('line', (line) => {
    // With `-v`, Go prints a line for each compiled package.
    if (/^[\w./~-]+$/.test(line)) compiled++;
    else if (line.trim() !== '' && !line.startsWith('go: downloading')) {
      recentOutput = `${recentOutput}${line}\n`.slice(-4000);
      options.log(`  ${line}`);
    }
  });
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', resolve);
  }).finally(async () => {
    clearInterval(timer);
    await rm(temp, { recursive: true, force: true, maxRetries: 5 });
    cancelRemoval();
  });
  if (code !== 0) {
    throw new UserError({
      code: 'not-found',
      message: `Can't build ${options.what}: ${recentOutput.trim() || `go build ended with ${code}`}`,
      remedy:
        'Check that the Go module proxy can be reached (`go env GOPROXY`) and that there is disk space (about 5 GB).',
    });
  }
  options.log(`  Built ${options.what} in ${seconds()} s.`);
}

/** Linker flags that set the version of the binaries. */
function linkerFlags(release: string): string {
  const [major, minor] = release.split('.');
  const name = 'k8s.io/component-base/version';
  return `-s -w -X ${name}.gitVersion=v${release} -X ${name}.gitMajor=${major} -X ${name}.gitMinor=${minor}`;
}

async function build(folder: string, missing: readonly (keyof Binaries)[], log: Log): Promise<void> {
  const [what, minutes] = controlPlane.some((name) => missing.includes(name))
    ? [`Kubernetes ${ownRelease}`, '6 to 10']
    : [missing.map((name) => files[name]).join(' and '), '1 to 4'];
  await requireGo(`Building ${what}`, log);
  log(`Building ${what} once. This takes ${minutes} minutes on two cores.`);
  const partial = `${folder}.partial-${process.pid}`;
  removeOnExit(partial);
  await mkdir(partial, { recursive: true });
  await mkdir(folder, { recursive: true });
  try {
    await goBuild({
      folder: clusterSource,
      args: [
        // These flags save a quarter of the time. Kubernetes keeps all optimizations, because benchmarks
        // depend on its speed.
        ...(missing.every((name) => name === 'etcd' || name === 'kwok')
          ? ['-gcflags=all=-l -dwarf=false']
          : []),
        '-ldflags',
        linkerFlags(ownRelease),
        '-o',
        partial + '/',
        ...missing.map((name) => packages[name]),
      ],
      what,
      minutes,
      log,
    });
    for (const name of missing) {
      const built = name === 'etcd' ? 'server' : files[name];
      await rename(join(partial, built + executable), join(folder, files[name] + executable));
    }
  } finally {
    await rm(partial, { recursive: true, force: true });
  }
}

const controlPlane = ['apiServer', 'controllerManager', 'scheduler'] as const;

/**
 * The Kubernetes version that conda-forge has for Linux. Installing it takes seconds, while other versions
 * must be built.
 */
const prebuiltVersion = '1.34';
/** The programs that are built from go.mod for every version of Kubernetes. */
const helpers = ['etcd', 'kwok'] as const;

/** The version of Kubernetes that the user has chosen, such as `1.37`. */
const chosenVersion = (): string | undefined => process.env['KUBERNETES_VERSION'] || undefined;

async function isPrebuilt(version = prebuiltVersion): Promise<boolean> {
  return version === prebuiltVersion && process.platform === 'linux' && (await findInstaller()) !== undefined;
}

async function prebuiltKubectl(log: Log): Promise<string> {
  return join(await condaForge('kubernetes-client', prebuiltVersion, log), 'bin', files.kubectl);
}

/** Returns the kubectl of {@link ensureBinaries}. If it is prebuilt, nothing else is installed or built. */
export async function ensureKubectl(log: Log): Promise<string> {
  return (await isPrebuilt(chosenVersion())) ? prebuiltKubectl(log) : (await ensureBinaries(log)).kubectl;
}

async function prebuiltBinaries(log: Log): Promise<Omit<Binaries, 'etcd' | 'kwok'>> {
  const server = await condaForge('kubernetes-server', prebuiltVersion, log);
  const program = (name: keyof Binaries): string => join(server, 'bin', files[name]);
  return {
    apiServer: program('apiServer'),
    controllerManager: program('controllerManager'),
    scheduler: program('scheduler'),
    kubelet: program('kubelet'),
    kubectl: await prebuiltKubectl(log),
  };
}

/** Builds programs of a release other than the one in go.mod. */
async function otherRelease(
  release: string,
  needed: readonly (keyof Binaries)[],
  log: Log,
): Promise<Partial<Binaries>> {
  const folder = join(cacheFolder, 'cluster', `v${release}`);
  const paths = needed.map((name) => join(folder, files[name] + executable));
  if (!(await Promise.all(paths.map(isExecutable))).every(Boolean)) {
    await requireGo(`Building Kubernetes ${release}`, log);
    log(`Building Kubernetes ${release} (6 to 10 minutes on two cores)…`);
    await mkdir(folder, { recursive: true });
    await writeFile(join(folder, 'go.mod'), await moduleOf(release));
    await goBuild({
      folder,
      args: [
        '-mod=mod',
        '-ldflags',
        linkerFlags(release),
        '-o',
        folder + sep,
        ...needed.map((name) => packages[name]),
      ],
      what: `Kubernetes ${release}`,
      log,
    });
  }
  return Object.fromEntries(needed.map((name, i) => [name, paths[i]]));
}

/**
 * Returns a go.mod for building a release's control plane. It pins the Kubernetes modules listed in the
 * upstream go.mod to that release.
 */
export async function moduleOf(release: string): Promise<string> {
  const go = await requireGo(`Kubernetes ${release}`);
  const module = `k8s.io/kubernetes@v${release}`;
  const { stdout } = await run(go, ['mod', 'download', '-json', module], { cwd: clusterSource });
  const source = await readFile((JSON.parse(stdout) as { GoMod: string }).GoMod, 'utf8');
  const published = [...source.matchAll(/^\s*(k8s\.io\/(?!sample-)\S+) => \.\/staging/gm)];
  return [
    'module kubesets.invalid/cluster',
    `go ${goRelease}`,
    ...controlPlane.map((name) => `tool k8s.io/kubernetes/cmd/${files[name]}`),
    `require k8s.io/kubernetes v${release}`,
    ...published.map(([, name]) => `require ${name} v0${release.slice(1)}`),
  ].join('\n');
}

/** Returns the latest known patch release of a version such as `1.34`. */
export function releaseOf(version: string): string {
  const release = [ownRelease, ...releases].find((one) => one.startsWith(`${version}.`));
  if (release !== undefined) return release;
  const known = releases.map((one) => one.split('.', 2).join('.')).join(', ');
  throw new UserError({
    code: 'invalid',
    message: `Unknown Kubernetes version ${version}. Use one of ${known}.`,
  });
}

/**
 * Returns the binaries for a Kubernetes version such as `1.34`. The default is `KUBERNETES_VERSION`, or else
 * the prebuilt version if it can be installed, or else the version in go.mod. Only a real node needs the
 * kubelet.
 */
export async function ensureBinaries(
  log: Log,
  kubelet = false,
  version = chosenVersion(),
): Promise<Binaries> {
  if (await isPrebuilt(version)) {
    // Let the build finish even if the installation fails, because every Kubernetes version needs etcd and
    // KWOK.
    const [prebuilt, own] = await Promise.allSettled([prebuiltBinaries(log), ownBinaries(log, helpers)]);
    if (own.status === 'rejected') throw own.reason as Error;
    if (prebuilt.status === 'fulfilled') return { ...own.value, ...prebuilt.value };
    if (!(prebuilt.reason instanceof UserError)) throw prebuilt.reason as Error;
    log(prebuilt.reason.message);
  }
  const needed = [...controlPlane, 'kubectl', ...(kubelet ? (['kubelet'] as const) : [])] as const;
  const release = version === undefined ? ownRelease : releaseOf(version);
  if (release === ownRelease) return ownBinaries(log, [...helpers, ...needed]);
  return { ...(await ownBinaries(log, helpers)), ...(await otherRelease(release, needed, log)) };
}

/**
 * Returns the control plane's binaries. Prefers binaries in `KUBEBUILDER_ASSETS` or `PATH` if they have the
 * right version. Builds the rest from this folder's go.mod, and caches them until go.sum changes. Throws a
 * {@link UserError} with instructions if they can't be built.
 */
async function ownBinaries(log: Log, needed: readonly (keyof Binaries)[]): Promise<Binaries> {
  const { folder, found, missing } = await findBinaries(needed);
  if (missing.length > 0) await build(folder, missing, log);
  return found;
}

/** Returns whether programs in go.mod must be built before a cluster can start. */
export async function needsBuild(): Promise<boolean> {
  const needed = (await isPrebuilt(chosenVersion())) ? helpers : ([...helpers, ...controlPlane] as const);
  return (await findBinaries(needed)).missing.length > 0;
}

/** Returns the paths of the binaries, and which of them must be built first. */
async function findBinaries(
  needed: readonly (keyof Binaries)[],
): Promise<{ folder: string; found: Binaries; missing: readonly (keyof Binaries)[] }> {
  const folder = join(
    cacheFolder,
    'cluster',
    buildKey(join(clusterSource, 'go.mod'), join(clusterSource, 'go.sum')),
  );
  const found: Partial<Record<keyof Binaries, string>> = { kubelet: '' };
  const missing: (keyof Binaries)[] = [];
  for (const name of needed) {
    const built = join(folder, files[name] + executable);
    const existing = (await isExecutable(built)) ? built : await installed(name);
    if (existing === undefined) missing.push(name);
    found[name] = existing ?? built;
  }
  return { folder, found: found as Binaries, missing };
}
