import { once } from 'node:events';
import { createServer, type Server as HttpServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { createWriteStream, existsSync } from 'node:fs';
import { mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';

// Runs VS Code as a server (npm's code-server), which is installed into this folder when it is first needed.

const folder = import.meta.dirname;
const modules = join(folder, 'node_modules');
const vscode = join(modules, 'code-server/lib/vscode');
const serverMain = join(vscode, 'out/server-main.js');
/** The Node.js that this version of VS Code ships with. */
const node = join(modules, `node-linux-${process.arch}/bin/node`);

/** Settings that prevent notifications and make terminals readable in tests, for both desktop and server. */
export const quietSettings = {
  'workbench.startupEditor': 'none',
  'workbench.secondarySideBar.defaultVisibility': 'hidden',
  'terminal.integrated.gpuAcceleration': 'off',
  // Without a graphics card, rendering uses processor time.
  'workbench.reduceMotion': 'on',
  'editor.cursorBlinking': 'solid',
  'terminal.integrated.cursorBlinking': false,
  'chat.disableAIFeatures': true,
  // On Windows, new documents would have CRLF.
  'files.eol': '\n',
  'git.enabled': false,
  'remote.autoForwardPorts': false,
};

export function hostSupport(): { ok: true } | { ok: false; why: string; remedy: string } {
  if (process.platform === 'linux' && ['x64', 'arm64'].includes(process.arch)) return { ok: true };
  return {
    ok: false,
    why: `VS Code as a server runs on Linux (x64, arm64), not on ${process.platform} ${process.arch}.`,
    remedy: 'Run this layer on Linux.',
  };
}

let installed: Promise<void> | undefined;

/**
 * Installs the server (about 330 MB) if it is missing or its lockfile has changed. npm writes to standard
 * error.
 */
export function installHost(log: (line: string) => void): Promise<void> {
  return (installed ??= install(log));
}

async function install(log: (line: string) => void): Promise<void> {
  const lock = await readFile(join(folder, 'package-lock.json'), 'utf8');
  const stamp = join(modules, '.installed');
  if (existsSync(stamp) && (await readFile(stamp, 'utf8')) === lock) return;
  log('Installing VS Code as a server (330 MB)…');
  const child = spawn('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'], {
    cwd: folder,
    stdio: ['ignore', 2, 2],
  });
  const code = await new Promise((resolve, reject) => child.once('exit', resolve).once('error', reject));
  if (code !== 0) throw new Error(`npm ci failed in ${folder}.`);
  await symlink('../../..', join(vscode, 'node_modules')); // uses the dependencies in this folder
  await writeFile(stamp, lock);
}

export interface Server {
  /** The server's address, in the form `127.0.0.1:port`. */
  readonly authority: string;
  /**
   * The connection token. The server requires it, because anyone who can open a window can also open a shell.
   */
  readonly token: string;
  readonly exited: Promise<unknown>;
  stop(): Promise<void>;
}

function signalGroup(child: ChildProcess, signal: NodeJS.Signals): void {
  if (child.pid === undefined) return;
  try {
    process.kill(-child.pid, signal);
  } catch (error) {
    // macOS reports EPERM for a group of zombies.
    if (!['ESRCH', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}

/** Resolves with the port once the server accepts connections. Writes the server's output to `log`. */
function listening(child: ChildProcess, log: string): Promise<string> {
  const file = createWriteStream(log);
  let output = '';
  return new Promise((resolve, reject) => {
    child.stdout?.on('data', (data: Buffer) => {
      file.write(data);
      output += data.toString();
      const port = /agent listening on (\d+)/.exec(output)?.[1];
      if (port) resolve(port);
    });
    child.stderr?.on('data', (data: Buffer) => {
      file.write(data);
      output += data.toString();
    });
    child.once('error', reject);
    child.once('exit', (code) => reject(new Error(`VS Code's server exited with ${code}:\n${output}`)));
  });
}

/**
 * Starts the server on the loopback address, in a separate process group. Stores data, sockets and the log
 * (`server.log`) in `temp`, which the caller removes. With `port` 0, it uses any free port. `env` contains
 * additional environment variables for extensions.
 */
export async function startServer(options: {
  temp: string;
  args: readonly string[];
  env?: NodeJS.ProcessEnv | undefined;
  port?: number;
}): Promise<Server> {
  await installHost((line) => console.error(line));
  const token = randomUUID();
  const args = [
    '--require',
    join(folder, 'guard.cjs'),
    serverMain,
    '--host',
    '127.0.0.1',
    '--port',
    String(options.port ?? 0),
    '--connection-token',
    token,
    '--accept-server-license-terms',
    '--telemetry-level',
    'off',
    '--disable-update-check',
    '--disable-getting-started-override',
    '--server-data-dir',
    join(options.temp, 'server'),
    // The login shell would replace the PATH.
    ...(options.env?.['PATH'] === undefined ? [] : ['--force-disable-user-env']),
    ...options.args,
  ];
  const redirects = await redirectToPorts();
  // Keep the sockets and downloaded charts in the temporary folder. `{}` disables the extension gallery and
  // its requests.
  const own = {
    VSCODE_PROXY_URI: `http://127.0.0.1:${(redirects.address() as AddressInfo).port}/{{port}}/`,
    EXTENSIONS_GALLERY: '{}',
    TMPDIR: options.temp,
    XDG_RUNTIME_DIR: options.temp,
    XDG_CACHE_HOME: options.temp,
  };
  const child = spawn(node, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
    env: { ...process.env, ...own, ...options.env },
  });
  const exited = new Promise((resolve) => child.once('exit', resolve));
  child.once('exit', () => redirects.close());
  const stop = async (): Promise<void> => {
    signalGroup(child, 'SIGTERM');
    await Promise.race([exited, new Promise((resolve) => setTimeout(resolve, 2000))]);
    signalGroup(child, 'SIGKILL');
  };
  try {
    const port = await listening(child, join(options.temp, 'server.log'));
    return { authority: `127.0.0.1:${port}`, token, exited, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/**
 * Installs a VSIX with the server's own `--install-extension`. It registers the extensions that are linked by
 * then, and no later ones.
 */
export async function installExtension(
  vsix: string,
  userDataDir: string,
  extensionsDir: string,
): Promise<void> {
  if (!existsSync(vsix)) throw new Error(`Can't find ${vsix}. Run "npm run package".`);
  await installHost((line) => console.error(line));
  const args = [
    serverMain,
    `--install-extension=${vsix}`,
    `--user-data-dir=${userDataDir}`,
    `--server-data-dir=${userDataDir}`,
    `--extensions-dir=${extensionsDir}`,
  ];
  await promisify(execFile)(node, args, { env: { ...process.env, EXTENSIONS_GALLERY: '{}' } });
}

/**
 * Installs an extension under development by linking to its folder. The link has the name that VS Code
 * expects.
 */
export async function linkExtension(extension: string, extensionsDir: string): Promise<void> {
  const manifest = JSON.parse(await readFile(join(extension, 'package.json'), 'utf8')) as Record<
    string,
    string
  >;
  const link = join(extensionsDir, `${manifest['publisher']}.${manifest['name']}-${manifest['version']}`);
  await mkdir(dirname(link), { recursive: true });
  await rm(link, { force: true });
  await symlink(extension, link, 'junction');
}

/** Creates a folder with links to some of the built-in extensions. Returns its path. */
export async function linkBuiltIns(names: readonly string[], target: string): Promise<string> {
  await mkdir(target);
  for (const name of names) await symlink(join(vscode, 'extensions', name), join(target, name));
  return target;
}

/** Creates `userDataDir` with these user settings. Returns its path. */
export async function profile(userDataDir: string, settings: Record<string, unknown>): Promise<string> {
  await mkdir(join(userDataDir, 'User'), { recursive: true });
  await writeFile(join(userDataDir, 'User/settings.json'), JSON.stringify(settings, undefined, 2));
  return userDataDir;
}

/** VS Code in a browser opens local ports through a proxy. This one redirects `/8080/` to that port. */
async function redirectToPorts(): Promise<HttpServer> {
  const server = createServer(({ url = '' }, response) => {
    const [, port, path] = /^\/(\d+)(\/.*)?$/.exec(url) ?? [];
    if (port === undefined) response.writeHead(404).end();
    else response.writeHead(307, { location: `http://localhost:${port}${path ?? ''}` }).end();
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return server;
}
