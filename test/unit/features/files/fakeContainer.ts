import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, describe } from 'node:test';
import type { Access } from '../../../../src/features/files/runScript.worker.ts';
import { FakeClock } from '../../fakeClock.ts';
import { linux } from '../../../support/skips.ts';

// Runs the scripts with this machine's shells and tools, in place of a container.

const BUSYBOX = '/usr/bin/busybox';
export const HOSTILE = [
  'a\nb',
  'end\n',
  '7\t.\n',
  `"'; touch pwned; '`,
  '$(touch pwned)',
  '-rf',
  '*',
  '..\\..\\x',
  ' ü ',
];

export const temp = fs.mkdtempSync(join(tmpdir(), 'kubesets-files-'));
after(() => fs.rmSync(temp, { recursive: true }));
export const newFolder = () => fs.mkdtempSync(join(temp, 'a $b '));
export const isRoot = process.getuid?.() === 0;
export const ignore = () => undefined;

export type Fault = (output: AsyncIterable<Buffer>) => AsyncIterable<Buffer>;

export class FakeContainer implements Access {
  readonly root = newFolder();
  readonly abort = new AbortController();
  readonly signal = this.abort.signal;
  readonly clock = new FakeClock();
  readonly ends: Promise<unknown>[] = [];
  prefix = '';
  uid: number | undefined;
  recheck = () => Promise.resolve();
  fault: Fault = (output) => output;
  readonly #bin: string;

  constructor(bin: string) {
    this.#bin = bin;
  }

  start([, ...args]: readonly string[]): ReturnType<Access['start']> {
    const child = spawn(join(this.#bin, 'sh'), args, {
      env: { PATH: `${this.#bin}:/usr/bin` },
      uid: this.uid,
    });
    // Like a runtime, drops the input of a program that has ended.
    child.stdin.on('error', ignore);
    this.ends.push(once(child, 'exit'));
    return Promise.resolve({
      output: this.fault(child.stdout),
      ended: text(child.stderr).then((errors) => ({ status: {}, errors })),
      write: (data) => new Promise((resolve) => child.stdin.write(data, () => resolve())),
      disconnect: () => child.stdin.end(),
    });
  }

  put(path: string, content: string | Buffer): string {
    const file = join(this.root, path);
    fs.mkdirSync(join(file, '..'), { recursive: true });
    fs.writeFileSync(file, content);
    return file;
  }
}

export function describeWithEachToolSet(define: (bin: string) => void): void {
  for (const tools of ['GNU', 'Bash and GNU', 'BusyBox']) {
    const isMissing = tools === 'BusyBox' && !fs.existsSync(BUSYBOX);
    describe(`with the tools of ${tools}`, { skip: linux.skip || (isMissing && `Needs ${BUSYBOX}`) }, () => {
      const bin = tools === 'GNU' ? '/usr/bin' : newFolder();
      if (tools === 'BusyBox') execFileSync(BUSYBOX, ['--install', '-s', bin]);
      if (tools === 'Bash and GNU') fs.symlinkSync('/bin/bash', join(bin, 'sh'));

      define(bin);
    });
  }
}
