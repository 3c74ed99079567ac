import assert from 'node:assert/strict';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { testNamespace, type Cluster } from '../../../dev/cluster/cluster.ts';
import { pkiFolder } from '../../../dev/cluster/components.ts';
import { logData, logRequests } from '../../../src/features/logs/protocol.ts';
import { shellData, shellRequests } from '../../../src/features/shell/protocol.ts';
import { connectionChanged, streamEnded } from '../../../src/state/protocol.ts';
import type { OrdinalRow } from '../../../src/views/rows/rows.ts';
import { echoServer } from '../../support/echo.ts';
import { loggingPods, openLog } from '../../support/logs.ts';
import { TestWorker } from '../../support/worker.ts';
import { untilReady } from '../controllers.ts';
import { Caller } from './forwardSupport.ts';
import { untilRolesApply } from '../../../dev/cluster/roles.ts';
import { eventually } from '../../../dev/lib/waiting.ts';

/** How long (ms) to wait for a condition. Some take several polls. */
export const PATIENCE = 90_000;

/** The verbs of a role, by resource. */
export type Verbs = Readonly<Record<string, string>>;

export const READ: Verbs = { 'statefulsets,daemonsets,pods': 'get,list,watch', 'pods/log': 'get' };
export const DEVELOPER: Verbs = { ...READ, 'pods/portforward,pods/exec': 'create' };

/** Creates a namespace with the pod `web-0`, which has a log and echoes on port 8080. */
export async function workspace(cluster: Cluster) {
  const space = await testNamespace(cluster, 'access');
  const namespace = space.name;
  const echo = await echoServer();
  await cluster.mapPort({ namespace, port: 8080, targetPort: echo.port });
  const pods = await loggingPods(cluster, namespace, cluster.dir, 1);
  await untilReady(cluster, namespace, 'web');
  const kubeconfig = join(cluster.dir, `${namespace}.kubeconfig`);
  const rbac = 'rbac.authorization.k8s.io';
  return {
    namespace,
    kubeconfig,
    write: (line: string) => pods.write(0, line),

    /**
     * Gives a service account and a user with this name exactly these permissions. Waits until they apply.
     */
    async grant(name: string, verbs: Verbs, resourceNames?: readonly string[]): Promise<void> {
      const metadata = { name, namespace };
      const rules = Object.entries(verbs).map(([resources, list]) => ({
        apiGroups: ['', 'apps'],
        resources: resources.split(','),
        verbs: list.split(','),
        resourceNames: resources.includes('/') ? resourceNames : undefined,
      }));
      await cluster.apply(
        { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
        { apiVersion: `${rbac}/v1`, kind: 'Role', metadata, rules },
        {
          apiVersion: `${rbac}/v1`,
          kind: 'RoleBinding',
          metadata,
          roleRef: { apiGroup: rbac, kind: 'Role', name },
          subjects: [
            { kind: 'ServiceAccount', ...metadata },
            { kind: 'User', name },
          ],
        },
      );
      await untilRolesApply(cluster);
    },

    token: async (account: string, ...flags: string[]): Promise<string> =>
      (await cluster.must(['-n', namespace, 'create', 'token', account, ...flags])).trim(),

    /** Replaces the kubeconfig, like a login command. */
    async logIn(user: object, server = cluster.server): Promise<void> {
      const ca = await readFile(join(pkiFolder(cluster.dir), 'ca.crt'), 'base64');
      const config = {
        clusters: [{ name: 'c', cluster: { server, 'certificate-authority-data': ca } }],
        users: [{ name: 'u', user }],
        contexts: [{ name: 'work', context: { cluster: 'c', user: 'u', namespace } }],
        'current-context': 'work',
      };
      await writeFile(`${kubeconfig}.new`, JSON.stringify(config));
      await rename(`${kubeconfig}.new`, kubeconfig);
    },

    async [Symbol.asyncDispose](): Promise<void> {
      await echo.close();
      await space.remove();
    },
  };
}

/** A worker that shows the Sets view, and records everything that a user would see. */
export class Window implements Disposable {
  readonly worker: TestWorker;
  readonly #namespace: string;
  /** Why the views were shown as disconnected. */
  readonly outages: string[] = [];
  /** The IDs of the logs and shells that have ended. */
  readonly ended: string[] = [];
  log = '';
  shell = '';

  constructor({ kubeconfig, namespace }: { kubeconfig: string; namespace: string }) {
    this.#namespace = namespace;
    this.worker = new TestWorker({ kubeconfig: [kubeconfig], namespaces: [namespace] });
    const { client } = this.worker;
    client.on(logData, ({ text }) => void (this.log += text));
    client.on(shellData, ({ text }) => void (this.shell += text));
    client.on(streamEnded, ({ id }) => this.ended.push(id));
    client.on(connectionChanged, ({ watch }) => {
      if (watch.type === 'retrying') this.outages.push(watch.why.message);
    });
  }

  /** Waits for the row of a ready pod, other than the one with the UID `not`. */
  async pod(name = 'web-0', not?: string) {
    await this.worker.client.show('sets', true);
    const find = async () =>
      (await this.worker.all('sets'))
        .filter((row): row is OrdinalRow => row.type === 'ordinal' && row.state === 'ready')
        .map(({ pod }) => pod?.ref)
        .find((ref) => ref?.name === name && ref.uid !== not);
    return eventually(`the row of ${name}`, find, PATIENCE);
  }

  /** Forwards a port of `web-0`, and returns the local port. */
  async forward(): Promise<number> {
    const member = { type: 'ordinal', set: 'web', ordinal: 0 } as const;
    const identity = { context: 'work', namespace: this.#namespace, member, remotePort: 8080 };
    const row = await this.worker.forwards.start({ identity, localPort: 0 });
    assert.ok(row.type === 'forward');
    return row.localPort;
  }

  async openLog(): Promise<void> {
    await this.worker.client.request(logRequests.openLog, openLog(await this.pod()));
  }

  async shows(line: string): Promise<void> {
    await eventually(`"${line}" in the log`, () => this.log.includes(`${line}\n`), PATIENCE);
  }

  async openShell(): Promise<void> {
    const shell = { id: 'shell', pod: await this.pod(), container: 'main', columns: 80, rows: 24 };
    await this.worker.client.request(shellRequests.openShell, shell);
  }

  /** Checks that the shell runs a command. */
  async runs(word: string): Promise<void> {
    const text = `echo ${word}$((6 * 7))\n`;
    await this.worker.client.request(shellRequests.writeShell, { id: 'shell', text });
    await eventually(`"${word}" in the shell`, () => this.shell.includes(`${word}42`), PATIENCE);
  }

  [Symbol.dispose](): void {
    this.worker.dispose();
  }
}

/** Checks that a connection echoes `text`, and returns it. A port opens a new connection. */
export async function echoes(to: number | Caller, text: string): Promise<Caller> {
  const caller = typeof to === 'number' ? new Caller(to) : to;
  caller.socket.unref().write(text);
  await eventually('the echo', () => caller.over || caller.text.endsWith(text), PATIENCE);
  assert.ok(caller.text.endsWith(text), 'the connection is open');
  return caller;
}

export const posix = { skip: process.platform === 'win32' && 'needs a POSIX shell or nginx' };
