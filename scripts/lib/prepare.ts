import { existsSync } from 'node:fs';
import { UserError } from '../../src/base/errors.ts';
import { type Cluster, type ClusterOptions, startCluster } from '../../dev/cluster/cluster.ts';
import { ensureBinaries, ensureKubectl, type Log } from '../../dev/cluster/binaries.ts';
import { findInstaller, micromambaGuide } from '../../dev/cluster/condaForge.ts';
import { ensureMetricsServer } from '../../dev/cluster/metricsServer.ts';
import { ensureMongo } from '../../dev/cluster/mongo.ts';
import { realNodePackages, realNodeSupport } from '../../dev/cluster/realNode/support.ts';
import { findHost } from '../../test/integration/run.ts';
import { helmFolder } from '../../test/support/helm.ts';
import { linux } from '../../test/support/skips.ts';
import { hostSupport, installHost } from '../../dev/vscode/host.ts';
import { browserPath } from '../../dev/vscode/window.ts';
import { atEnd } from '../../dev/lib/endings.ts';
import { aptCommand, ensurePackages } from '../../dev/lib/systemPackages.ts';

// Installs what the layers of tests need in advance, because tests would time out while they wait for it.
// Each function throws a UserError if this machine can't have it.

const missing = (message: string, remedy: string): UserError =>
  new UserError({ code: 'not-found', message, remedy });

/** Installs or builds the control plane. */
export async function prepareBinaries(log: Log): Promise<void> {
  if (process.platform === 'win32')
    throw missing("The Kubernetes API server doesn't run on Windows.", 'Use Linux, macOS or WSL.');
  await ensureBinaries(log);
}

/** Checks for micromamba before anything is built. */
async function requireInstaller(): Promise<void> {
  if ((await findInstaller()) !== undefined) return;
  throw missing(
    'Helm, kubectl, nginx and the databases are installed with micromamba.',
    `Install it: ${micromambaGuide}`,
  );
}

/** Tries to install BusyBox. Without it, only one suite of the unit tests is skipped. */
export async function prepareBusyBox(): Promise<void> {
  if (!existsSync('/usr/bin/busybox')) await ensurePackages(['busybox-static']);
}

/** Installs the programs that the tests in test/programs run. */
export async function preparePrograms(log: Log): Promise<void> {
  if (linux.skip) throw new UserError({ code: 'invalid', message: linux.skip });
  await requireInstaller();
  await helmFolder('3');
  await helmFolder('4');
  await ensureKubectl(log);
  await ensureMongo(log);
}

/** Installs the control plane, and the programs that many of its tests use. */
export async function prepareCluster(log: Log, extras: { readonly metricsServer: boolean }): Promise<void> {
  await requireInstaller();
  await Promise.all([prepareBinaries(log), helmFolder(), ensureMongo(log)]);
  if (extras.metricsServer) await ensureMetricsServer(log);
}

/** Installs the programs of the real node. */
export async function prepareKubelet(log: Log): Promise<void> {
  if (process.platform === 'linux') await ensurePackages(realNodePackages);
  const support = await realNodeSupport();
  if (!support.ok) throw missing(`Can't start a real node: ${support.why}.`, support.remedy);
  await requireInstaller();
  await ensureBinaries(log, true);
}

export async function prepareWine(): Promise<void> {
  if (process.platform !== 'linux' || process.arch !== 'x64')
    throw missing('Wine is used only on Linux for x64.', 'Run this layer there.');
  const packages = await ensurePackages(['wine', 'wine64']);
  if (packages.length > 0) throw missing('Wine is required.', `On Debian: ${aptCommand(packages)}`);
}

/** Starts a cluster that stops with this process at the latest. */
export async function startTestCluster(log: Log, options: ClusterOptions): Promise<Cluster> {
  const cluster = await startCluster({ ...options, log });
  atEnd(() => cluster.stop());
  return cluster;
}

/** Tries to install Chromium if there is no browser. That works only as root on Debian or Ubuntu. */
async function installBrowser(): Promise<void> {
  // The headless shell is smaller and faster, but not every distribution has it.
  for (const name of ['chromium-headless-shell', 'chromium'])
    if (!browserPath()) await ensurePackages([name]);
}

/** Installs the VS Code server and the browser in which it is shown. */
export async function prepareWindow(log: Log): Promise<void> {
  const support = hostSupport();
  if (!support.ok) throw missing(support.why, support.remedy);
  await installBrowser();
  if (!browserPath()) {
    const remedy = `Install Chromium or Chrome (on Debian: ${aptCommand(['chromium'])}), or set CHROMIUM to one.`;
    throw missing('Chromium is required.', remedy);
  }
  await installHost(log);
}

/** Returns the executable of VS Code for the integration tests. */
export async function prepareHost(log: Log): Promise<string> {
  if (hostSupport().ok) await installBrowser();
  const host = await findHost();
  if (host.type === 'none') throw missing(host.why, host.remedy);
  log(`Using ${host.what}.`);
  if (host.executable.endsWith('launcher.js')) await installHost(log);
  return host.executable;
}
