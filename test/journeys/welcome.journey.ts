import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { sharedCluster, testNamespace } from '../../dev/cluster/cluster.ts';
import { certificateFiles, createAuthority } from '../../dev/cluster/pki.ts';
import { eventually } from './driver.ts';
import { statefulSet } from './sets.ts';
import { journey } from './window.ts';

// Tests all problems that prevent a connection, one after the other in one window. For each problem, the test rewrites the kubeconfig and
// runs *Refresh*. The view must then explain the problem.
const cluster = await sharedCluster();
const folder = await mkdtemp(join(tmpdir(), 'kube-sets-welcome-'));
after(() => rm(folder, { recursive: true, force: true }));
const kubeconfig = join(folder, 'config');

interface Config {
  readonly clusters: readonly [{ readonly name: string; readonly cluster: Record<string, unknown> }];
  readonly contexts: readonly object[];
}
const text = await readFile(cluster.kubeconfig, 'utf8');
const good = JSON.parse(text) as Config;
await createAuthority(folder);

function withUser(user: object): string {
  return JSON.stringify({ ...good, users: [{ name: 'admin', user }] });
}

function withCluster(fields: object): string {
  const [{ name, cluster: known }] = good.clusters;
  return JSON.stringify({ ...good, clusters: [{ name, cluster: { ...known, ...fields } }] });
}

async function withPlugin(command: string, script?: string): Promise<string> {
  if (script) await writeFile(join(folder, command), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const exec = {
    apiVersion: 'client.authentication.k8s.io/v1',
    interactiveMode: 'Never',
    command: script ? `./${command}` : command,
  };
  return withUser({ exec });
}

interface Obstacle {
  readonly name: string;
  readonly text: string;
  /** Matches the text that the view shows instead of rows. */
  readonly expected: RegExp;
  /** The first button below the text. The default is *Try Again*. */
  readonly button?: 'Sign In';
}

const obstacles: readonly Obstacle[] = [
  { name: 'empty', text: '', expected: /No clusters found/ },
  {
    name: 'malformed',
    text: 'apiVersion: v1\nclusters:\n  - name: x\n   cluster: {\n',
    expected: /Invalid kubeconfig .*config: YAML syntax error on line 4, column 4/,
  },
  {
    name: 'no-context',
    text: JSON.stringify({ ...good, 'current-context': '' }),
    expected: /has no current context.*Select Context/s,
  },
  {
    name: 'dead-server',
    text: withCluster({ server: 'https://127.0.0.1:1' }),
    expected: /Connection refused by .*Retrying in \d+ s/s,
  },
  {
    name: 'wrong-authority',
    text: withCluster({ 'certificate-authority': certificateFiles(folder, 'ca').cert }),
    expected: /Unknown certificate authority/,
  },
  {
    name: 'wrong-token',
    text: withUser({ token: 'expired-long-ago' }),
    expected: /Invalid or expired credentials for/,
  },
  {
    name: 'missing-plugin',
    text: await withPlugin('no-such-login-tool'),
    expected: /plugin no-such-login-tool failed: command not found/,
  },
  {
    name: 'failing-plugin',
    text: await withPlugin('login-tool', 'echo "Session expired: run login-tool" >&2; exit 3'),
    expected: /login-tool failed: exit code 3\.\s*Session expired: run login-tool/,
    button: 'Sign In',
  },
];

journey(
  'explains each problem that prevents a connection',
  import.meta.filename,
  { env: { KUBECONFIG: kubeconfig } },
  async (window) => {
    await using namespace = await testNamespace(cluster, 'welcome');
    const input = JSON.stringify(statefulSet('web', 1));
    await cluster.must(['-n', namespace.name, 'create', '-f', '-'], { input });
    const tryAgain = async (next: string): Promise<void> => {
      await writeFile(kubeconfig, next);
      await window.palette('Refresh');
    };

    await window.openView('Kube Sets');
    await eventually(async () =>
      assert.match(await window.welcome(), /No clusters found.*Try Again.*Scaffold StatefulSet/s),
    );
    await window.screenshot('no-kubeconfig');

    for (const obstacle of obstacles) {
      await tryAgain(obstacle.text);
      await eventually(async () => {
        const shown = `${await window.message()}\n${await window.welcome()}`;
        assert.match(shown, obstacle.expected, obstacle.name);
        await window
          .view('Sets')
          .getByRole('button', { name: obstacle.button ?? 'Try Again' })
          .waitFor({ timeout: 5_000 });
      });
      await window.screenshot(obstacle.name);
    }

    // A plugin waits for a login in the browser. The view shows this, and the user can still do other things.
    await tryAgain(await withPlugin('slow-login-tool', 'exec sleep 600'));
    await eventually(async () =>
      assert.match(await window.message(), /Waiting for credential plugin .*slow-login-tool/),
    );
    await window.screenshot('hanging-plugin');
    await window.palette('Select Context');
    await window.choices.filter({ hasText: 'kube-sets' }).waitFor({ timeout: 5_000 });
    await window.page.keyboard.press('Escape');

    await tryAgain(text);
    await window.row(namespace.name).waitFor();
    await window.until('web', /1\/1 ready/);
    await eventually(async () => assert.equal(await window.message(), ''));
    assert.match(await window.headline(), /^kube-sets$/);
    await window.screenshot('there');
    assert.deepEqual(await window.toasts(), []);
  },
);
