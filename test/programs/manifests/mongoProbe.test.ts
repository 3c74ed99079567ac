import assert from 'node:assert/strict';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { V1StatefulSet } from '@kubernetes/client-node';
import { loadAll } from 'js-yaml';
import { type Document, MongoClient } from 'mongodb';
import { ensureMongo, hasMongo } from '../../../dev/cluster/mongo.ts';
import { freePorts } from '../../../dev/cluster/processes.ts';
import { untilPasses } from '../../../dev/lib/waiting.ts';
import { mongodb } from '../../../src/manifests/scaffold/mongodb.ts';
import { scaffold } from '../../../src/manifests/scaffold/scaffold.ts';

// Three local servers share a port. The address 127.0.1.1 replaces the DNS name of a pod named "127.0.1".
// Each test continues with the servers of the previous one.

const skip = !(await hasMongo(console.error)) && 'MongoDB is required';

const { text } = scaffold(mongodb(), { name: 'db', namespace: 'shop', replicas: 'replicaSet' }, randomBytes);
const set = (loadAll(text) as V1StatefulSet[]).find(({ kind }) => kind === 'StatefulSet');
const [shell = '', option = '', script = ''] =
  set?.spec?.template.spec?.containers[0]?.readinessProbe?.exec?.command ?? [];

const key = randomBytes(16).toString('hex');
const [port = 0] = await freePorts(1);
let folder: string;

class Member {
  readonly #pod: string;
  #address: string;
  #server: ChildProcess | undefined;

  constructor(pod: string) {
    this.#pod = pod;
    this.#address = `${pod}.1`;
  }

  get host(): string {
    return `${this.#pod}.1:${port}`;
  }

  /** Starts or restarts the server. Unless `resolves`, the member's name doesn't lead to it. */
  async start({ isEmpty = false, resolves = true, holdsSync = false } = {}): Promise<void> {
    await this.stop();
    const data = join(folder, this.#pod);
    if (isEmpty) await rm(data, { recursive: true });
    await mkdir(data, { recursive: true });
    this.#address = `${this.#pod}.${resolves ? 1 : 2}`;
    const args = [
      '--replSet=rs0',
      `--keyFile=${join(folder, 'key')}`,
      `--dbpath=${data}`,
      `--bind_ip=${this.#address}`,
      `--port=${port}`,
      '--nounixsocket',
      '--setParameter=enableTestCommands=1',
      '--setParameter=shutdownTimeoutMillisForSignaledShutdown=0',
    ];
    if (holdsSync)
      args.push('--setParameter=failpoint.initialSyncHangBeforeCopyingDatabases={mode:"alwaysOn"}');
    this.#server = spawn(await ensureMongo(console.error), args, { stdio: 'ignore' });
    await untilPasses(() => this.command({ ping: 1 }), 60_000);
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const server = this.#server;
    if (server?.kill(signal)) await once(server, 'exit');
  }

  async command(command: Document): Promise<Document> {
    const url = `mongodb://__system:${key}@${this.#address}:${port}/?authSource=local&directConnection=true`;
    await using client = new MongoClient(url, { minHeartbeatFrequencyMS: 100 });
    return await client.db('admin').command(command);
  }

  /** Waits for a state, or for the name of the error of a member that has none. */
  async until(expected: string): Promise<void> {
    const state = (): Promise<unknown> =>
      this.command({ replSetGetStatus: 1 }).then(
        ({ members }) => (members as Document[]).find(({ self }) => self)?.['stateStr'] as unknown,
        (error: { codeName?: string }) => error.codeName,
      );
    await untilPasses(async () => assert.equal(await state(), expected), 90_000);
  }

  /** Runs the probe. Returns "ready", or the output of a failure. */
  probe(): string {
    const local = script
      .replace('127.0.0.1', this.#address)
      .replaceAll(/db-(\d)\.\S+/g, (_, ordinal) => `127.0.${Number(ordinal) + 1}.1`)
      .replace('27017', String(port));
    const env = { PATH: process.env['PATH'], HOSTNAME: this.#pod };
    const { status, stdout, stderr } = spawnSync(shell, [option, local], {
      env,
      encoding: 'utf8',
      timeout: 30_000,
    });
    return status === 0 ? 'ready' : stdout + stderr;
  }
}

describe("the readiness probe of MongoDB's replica set", { skip }, () => {
  const [first, second, third] = [new Member('127.0.1'), new Member('127.0.2'), new Member('127.0.3')];
  const all = [first, second, third];
  const behind = /^This member is syncing or recovering/;
  const notInitiated = 'NotYetInitialized';
  const removed = 'InvalidReplicaSetConfig';
  // Only the first member can become the primary.
  const members = all.map(({ host }, _id) => ({ _id, host, priority: _id === 0 ? 1 : 0 }));
  const settings = { electionTimeoutMillis: 2_000, heartbeatIntervalMillis: 500 };

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'kube-sets-mongo-'));
    await writeFile(join(folder, 'key'), key, { mode: 0o400 });
  });

  after(async () => {
    await Promise.all(all.map((member) => member.stop('SIGKILL')));
    await rm(folder, { recursive: true });
  });

  test('fails without a server', () => {
    assert.match(first.probe(), /Connection refused/);
  });

  test('passes before the initiation, with and without other members', async () => {
    for (const member of all) {
      await member.start();
      await member.until(notInitiated);
      assert.equal(member.probe(), 'ready');
    }
  });

  test('passes for a primary and a secondary', async () => {
    await first.command({ replSetInitiate: { _id: 'rs0', members, settings } });
    for (const member of all) {
      await member.until(member === first ? 'PRIMARY' : 'SECONDARY');
      assert.equal(member.probe(), 'ready');
    }
  });

  test('fails during a recovery', async () => {
    await third.command({ replSetMaintenance: true });
    await third.until('RECOVERING');
    assert.match(third.probe(), behind);
  });

  test("fails for a member whose own name doesn't lead to it yet", async () => {
    await third.start({ resolves: false });
    await third.until(removed);
    assert.match(third.probe(), behind);
  });

  test("fails for an empty volume that the other members haven't reached yet", async () => {
    await third.start({ isEmpty: true, resolves: false });
    await third.until(notInitiated);
    assert.match(third.probe(), behind);
  });

  test('fails during the initial sync, also without a primary', async () => {
    await third.start({ holdsSync: true });
    await third.until('STARTUP2');
    assert.match(third.probe(), behind);
    await first.stop();
    assert.match(third.probe(), behind);
  });

  test('passes for an unfinished sync while there is no member to sync from', async () => {
    await second.stop();
    await third.start();
    await third.until('STARTUP2');
    assert.equal(third.probe(), 'ready');
  });

  test('passes for a secondary without a primary, and after a sync from it', async () => {
    await second.start();
    for (const member of [second, third]) {
      await member.until('SECONDARY');
      assert.equal(member.probe(), 'ready');
    }
  });

  test('passes after rs.remove(), and for a new member before rs.add()', async () => {
    await first.start();
    await first.until('PRIMARY');
    const config = { _id: 'rs0', version: 100, members: members.slice(0, 2), settings };
    await untilPasses(() => first.command({ replSetReconfig: config }), 60_000);
    await third.until(removed);
    await untilPasses(async () => assert.equal(third.probe(), 'ready'));
    await third.start({ isEmpty: true });
    await third.until(notInitiated);
    assert.equal(third.probe(), 'ready');
  });
});
