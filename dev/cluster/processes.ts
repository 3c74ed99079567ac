import { execFile } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once, type EventEmitter } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:net';

// Operating systems take the ports for port 0 and for outgoing connections from 32768 upwards.
// No test may use a fixed port in this range.
const FIRST_PORT = 23_000;
const LAST_PORT = 23_999;

/** Returns `count` free TCP ports on 127.0.0.1. No other caller gets them while this process runs. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const ports: number[] = [];
  for (let port = FIRST_PORT; ports.length < count; port++) {
    if (port > LAST_PORT) throw new Error(`No free port between ${FIRST_PORT} and ${LAST_PORT}`);
    if ((await reserve(port)) && (await isFree(port))) ports.push(port);
  }
  return ports;
}

/** Holds the UDP port of the same number as a lock, because a server may bind its TCP port much later. */
async function reserve(port: number): Promise<boolean> {
  const lock = createSocket('udp4').bind(port, '127.0.0.1').unref();
  const isReserved = await listens(lock);
  if (!isReserved) lock.close();
  return isReserved;
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer().listen(port, '127.0.0.1');
  if (!(await listens(server))) return false;
  await once(server.close(), 'close');
  return true;
}

async function listens(socket: EventEmitter): Promise<boolean> {
  try {
    await once(socket, 'listening');
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EADDRINUSE' || code === 'EACCES') return false;
    throw error;
  }
}

/**
 * Returns the arguments of a running process, or undefined. Reads /proc on Linux, and runs `ps` elsewhere.
 */
export async function commandLine(pid: number): Promise<string | undefined> {
  if (process.platform === 'linux') {
    try {
      // A zombie has an empty command line and can't be ended.
      return (await readFile(`/proc/${pid}/cmdline`, 'utf8')).replaceAll('\0', ' ').trim() || undefined;
    } catch (error) {
      const code = (error as NodeJS.ErrnoException).code;
      if (code === 'ENOENT' || code === 'ESRCH') return undefined;
      throw error;
    }
  }
  return new Promise((resolve) => {
    execFile('ps', ['-ww', '-o', 'command=', '-p', String(pid)], (error, stdout) => {
      resolve(error ? undefined : stdout.trim() || undefined);
    });
  });
}

/**
 * Returns whether a process belongs to the run whose data folder is `dir`. Looks for the folder's random name
 * in the process's arguments, so a reused PID never matches.
 */
export async function belongsTo(pid: number, dir: string): Promise<boolean> {
  return (await commandLine(pid))?.includes(dir) ?? false;
}

/** Sends a signal to a process, if it still exists. */
export function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}
