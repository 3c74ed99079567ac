import { UserError } from '../../src/base/errors.ts';
import {
  type Cluster,
  type ClusterOptions,
  prepareRealNode,
  startCluster,
} from '../../dev/cluster/cluster.ts';
import { ensureBinaries } from '../../dev/cluster/binaries.ts';
import { ensureMetricsServer } from '../../dev/cluster/metricsServer.ts';
import { hasMongo } from '../../dev/cluster/mongo.ts';
import { realNodeSupport } from '../../dev/cluster/realNode/support.ts';
import { findHost } from '../../test/integration/run.ts';
import { hostSupport, installHost } from '../../dev/vscode/host.ts';
import { browserPath } from '../../dev/vscode/window.ts';
import { atEnd } from './endings.ts';
import { aptCommand, ensurePackages } from './systemPackages.ts';

/** A prerequisite of a layer, or the reason why it's missing. */
export type Need<T> =
  | { readonly is: 'there'; readonly value: T }
  | { readonly is: 'missing'; readonly why: string; readonly remedy: string };

async function need<T>(make: () => Promise<T>): Promise<Need<T>> {
  try {
    return { is: 'there', value: await make() };
  } catch (error) {
    if (error instanceof UserError) {
      return { is: 'missing', why: error.message, remedy: error.remedy ?? '' };
    }
    throw error;
  }
}

/** Starts an operation immediately. Returns a function that waits for its result or throws its error. */
export function begin<T>(make: () => Promise<T>): () => Promise<T> {
  const settled = Promise.allSettled([make()]);
  return async () => {
    const [result] = await settled;
    if (result.status === 'rejected') throw result.reason as Error;
    return result.value;
  };
}

/** Installs or builds Kubernetes in advance. Otherwise, tests would time out while they wait for it. */
export function prepareBinaries(
  log: (line: string) => void,
  extras: { readonly kubelet: boolean; readonly metricsServer: boolean },
): Promise<Need<void>> {
  if (process.platform === 'win32') {
    const why = "The Kubernetes API server doesn't run on Windows.";
    return Promise.resolve({ is: 'missing', why, remedy: 'Run this layer on Linux or macOS, or in WSL.' });
  }
  return need(async () => {
    await ensureBinaries(log, extras.kubelet);
    if (extras.metricsServer) await ensureMetricsServer(log);
  });
}

/** Builds the database images for the real node. If this machine can't run a real node, installs MongoDB instead. */
export function prepareDatabases(log: (line: string) => void): Promise<Need<unknown>> {
  return need(async () => ((await realNodeSupport()).ok ? prepareRealNode(log) : hasMongo(log)));
}

/** Starts a cluster that stops with this process at the latest. */
export async function startTestCluster(
  log: (line: string) => void,
  options: ClusterOptions,
): Promise<Cluster> {
  const databases = options.databases === true && (await hasMongo(log));
  const cluster = await startCluster({ ...options, databases, log });
  atEnd(() => cluster.stop());
  return cluster;
}

/** Finds a browser, or tries to install Chromium. The installation works only as root on Debian or Ubuntu. */
async function ensureBrowser(): Promise<Need<string>> {
  // The headless shell is smaller and faster, but not every distribution has it.
  for (const name of ['chromium-headless-shell', 'chromium'])
    if (!browserPath() && process.platform === 'linux') await ensurePackages([name]);
  const value = browserPath();
  if (value) return { is: 'there', value };
  const remedy = `Install Chromium or Chrome (on Debian: ${aptCommand(['chromium'])}), or set CHROMIUM to one.`;
  return { is: 'missing', why: 'Chromium is required.', remedy };
}

/** Prepares the VS Code server and the browser in which journeys run. */
export async function prepareWindow(log: (line: string) => void): Promise<Need<'window'>> {
  const support = hostSupport();
  if (!support.ok) return { is: 'missing', why: support.why, remedy: support.remedy };
  const browser = await ensureBrowser();
  if (browser.is === 'missing') return browser;
  await installHost(log);
  return { is: 'there', value: 'window' };
}

/** Returns the executable of VS Code for the integration tests. */
export async function prepareHost(log: (line: string) => void): Promise<Need<string>> {
  if (hostSupport().ok) await ensureBrowser();
  const host = await findHost();
  if (host.is === 'none') return { is: 'missing', why: host.why, remedy: host.remedy };
  log(`Using ${host.what}.`);
  if (host.executable.endsWith('launcher.js')) await installHost(log);
  return { is: 'there', value: host.executable };
}
