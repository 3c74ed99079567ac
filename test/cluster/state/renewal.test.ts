import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, describe, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { startNginx } from '../../support/nginx.ts';
import { DEVELOPER, echoes, PATIENCE, posix, Window, workspace } from '../features/accessSupport.ts';
import { targetOf } from '../support.ts';

const cluster = await sharedCluster();
after(() => cluster.stop());

type Space = Awaited<ReturnType<typeof workspace>>;

/** Opens a log, a shell and a forwarded connection. */
async function work(space: Space, window: Window) {
  // Unlike a kubelet, kwok sends no response until the log has a line, so the log wouldn't be open.
  await space.write('before');
  await window.openLog();
  await window.shows('before');
  await window.openShell();
  const pod = await window.pod();
  const port = await window.forward();
  const caller = await echoes(port, 'before');
  return {
    port,
    async continues(): Promise<void> {
      await space.write('after');
      await Promise.all([window.shows('after'), window.runs('after'), echoes(caller, 'after')]);
      await echoes(port, 'new connection');
      assert.deepEqual([await window.pod(), window.ended], [pod, []]);
    },
    async ends(): Promise<void> {
      await eventually('everything ends', () => caller.over && window.ended.length === 2, PATIENCE);
      await assert.rejects(echoes(port, 'new connection'), /the connection is open/);
      assert.notEqual((await window.pod()).clusterId, pod.clusterId);
    },
  };
}

const refresh = ({ worker }: Window): Promise<void> => worker.client.request(stateRequests.refresh);
const oidc = (token: string): object => ({
  'auth-provider': {
    name: 'oidc',
    config: { 'idp-issuer-url': 'https://issuer.invalid', 'client-id': 'kubernetes', 'id-token': token },
  },
});

describe('new credentials in the kubeconfig', { ...posix, concurrency: 4 }, () => {
  test('uses a new token for the same user without Refresh, after the old one was revoked', async () => {
    await using space = await workspace(cluster);
    await space.grant('ann', DEVELOPER);
    await cluster.create(space.namespace, { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'old' } });
    const old = await space.token('ann', '--bound-object-kind=Secret', '--bound-object-name=old');
    await space.logIn({ token: old });
    using window = new Window(space);
    const open = await work(space, window);
    await cluster.delete('secret', 'old', space.namespace);
    const isRejected = () =>
      window.worker.client.request(stateRequests.namespaces).then(
        () => false,
        (error: { code: string }) => error.code === 'unauthorized',
      );
    await eventually('the old token is rejected', isRejected, PATIENCE);

    await space.logIn({ token: await space.token('ann') });
    await eventually('the new token is used', async () => !(await isRejected()), PATIENCE);
    await open.continues();

    const restored = new Promise<{ forwards: number }>((resolve) =>
      window.worker.forwards.onDidRestore(resolve),
    );
    window.worker.thread?.terminate();
    assert.equal((await restored).forwards, 1, 'a new worker restores the forward');
  });

  test('continues after Refresh with a new certificate for the same user', async () => {
    await using space = await workspace(cluster);
    const name = space.namespace;
    await space.grant(name, DEVELOPER);
    const logIn = async (): Promise<void> => {
      const { user } = await targetOf(await cluster.user(name));
      const [cert, key] = await Promise.all(
        [user.certFile, user.keyFile].map((path = '') => readFile(path, 'base64')),
      );
      await space.logIn({ 'client-certificate-data': cert, 'client-key-data': key });
    };
    await logIn();
    using window = new Window(space);
    const open = await work(space, window);
    await logIn();
    await refresh(window);
    await open.continues();
  });

  for (const [what, userOf] of [
    ['a token', (token: string) => ({ token })],
    ["an auth provider's token", oidc],
    ['a token that impersonates the same user', (token: string) => ({ token, as: 'carl' })],
  ] as const) {
    test(`ends everything after Refresh if ${what} belongs to another user`, async () => {
      await using space = await workspace(cluster);
      const metadata = { name: space.namespace };
      const apiVersion = 'rbac.authorization.k8s.io/v1';
      const rule = { apiGroups: [''], resources: ['users'], resourceNames: ['carl'], verbs: ['impersonate'] };
      await cluster.apply(
        { apiVersion, kind: 'ClusterRole', metadata, rules: [rule] },
        {
          apiVersion,
          kind: 'ClusterRoleBinding',
          metadata,
          roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', ...metadata },
          subjects: [{ kind: 'Group', name: `system:serviceaccounts:${space.namespace}` }],
        },
      );
      // This also waits until the ClusterRole applies.
      for (const name of ['ann', 'bob', 'carl']) await space.grant(name, DEVELOPER);
      await space.logIn(userOf(await space.token('ann')));
      using window = new Window(space);
      const open = await work(space, window);
      await space.logIn(userOf(await space.token('bob')));
      await refresh(window);
      await open.ends();
    });
  }

  test("ends everything if the server can't name the user", async () => {
    await using space = await workspace(cluster);
    const directives = 'proxy_buffering off; location ~ selfsubjectreviews { return 404; }';
    await using nginx = await startNginx(cluster, { directives });
    await space.grant('ann', DEVELOPER);
    await space.logIn({ token: await space.token('ann') }, nginx.server);
    using window = new Window(space);
    const open = await work(space, window);
    await space.logIn({ token: await space.token('ann') }, nginx.server);
    await refresh(window);
    await open.ends();
  });

  test('sends new credentials only to their own server, and only after Refresh', async () => {
    await using space = await workspace(cluster);
    await space.grant('ann', DEVELOPER);
    const [first, second] = [await space.token('ann'), await space.token('ann')];
    const accepting = (token: string) => ({
      directives: `proxy_buffering off; if ($http_authorization !~ "${token.slice(-40)}$") { return 418; }`,
    });
    await using old = await startNginx(cluster, accepting(first));
    await using other = await startNginx(cluster, accepting(second));
    await space.logIn({ token: first }, old.server);
    using window = new Window(space);
    const open = await work(space, window);
    await space.logIn({ token: second }, other.server);
    await eventually('Refresh is offered', () => window.worker.state?.isOutdated, PATIENCE);
    assert.equal(await other.accessLog(), '');
    await refresh(window);
    await open.ends();
    assert.doesNotMatch((await old.accessLog()) + (await other.accessLog()), / 418$/m);
  });
});
