import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { certificateFiles, createAuthority } from '../../../dev/cluster/pki.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { actionsFor } from '../../../src/features/tree/actions.ts';
import { connectionText } from '../../../src/features/tree/connectionText.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { fake } from '../../support/fakeVscode.ts';
import { TestWorker } from '../../support/worker.ts';
import { folder, plugin } from '../../unit/kube/auth/plugins.ts';

const { selectContext } = await import('../../../src/features/contexts/selectContext.ui.ts');

// One worker meets all problems, one after the other. Each test rewrites the kubeconfig and runs *Refresh*.

const cluster = await sharedCluster();
const kubeconfig = join(folder, 'problems');
const worker = new TestWorker({ kubeconfig: [kubeconfig], namespaces: ['kube-public'] }, { HOME: folder });
after(async () => {
  worker.dispose();
  await cluster.stop();
});
await worker.client.show('sets', true);
await createAuthority(folder);

const good = JSON.parse(await readFile(cluster.kubeconfig, 'utf8')) as {
  readonly clusters: readonly [{ readonly name: string; readonly cluster: object }];
};

const withUser = (user: object): string => JSON.stringify({ ...good, users: [{ name: 'admin', user }] });

function withCluster(fields: object): string {
  const [{ name, cluster: known }] = good.clusters;
  return JSON.stringify({ ...good, clusters: [{ name, cluster: { ...known, ...fields } }] });
}

const withPlugin = (command: string): string =>
  withUser({ exec: { apiVersion: 'client.authentication.k8s.io/v1', interactiveMode: 'Never', command } });

/**
 * Uses a kubeconfig, and waits for the empty view. That is the name of a welcome view, or a message and the
 * first action below it.
 */
async function assertShows(text: string, expected: RegExp): Promise<void> {
  await writeFile(kubeconfig, text);
  await worker.client.request(stateRequests.refresh);
  let shown = '';
  await eventually(String(expected), () => {
    if (!worker.state) return false;
    const { problem, message, remedies } = connectionText(worker.state, false, Date.now());
    shown = message === undefined ? problem : `${message} [${actionsFor(remedies)[0]?.label ?? ''}]`;
    return expected.test(shown);
  }).catch((error: unknown) => assert.fail(`${String(error)}, but the view shows: ${shown}`));
}

const problems: Readonly<Record<string, readonly [kubeconfig: string, shown: RegExp]>> = {
  'an empty kubeconfig': ['', /^noKubeconfig$/],
  'a malformed kubeconfig': [
    'apiVersion: v1\nclusters:\n  - name: x\n   cluster: {\n',
    /^Invalid kubeconfig .*: YAML syntax error on line 4, column 4.*\[Try Again\]$/s,
  ],
  'a missing current context': [JSON.stringify({ ...good, 'current-context': '' }), /^noContext$/],
  'a dead server': [
    withCluster({ server: 'https://127.0.0.1:1' }),
    /Connection refused by .*Retrying in \d+ s.*\[Try Again\]$/s,
  ],
  'a wrong authority': [
    withCluster({ 'certificate-authority': certificateFiles(folder, 'ca').cert }),
    /Unknown certificate authority.*\[Try Again\]$/s,
  ],
  'a wrong token': [
    withUser({ token: 'expired-long-ago' }),
    /Invalid or expired credentials for.*\[Try Again\]$/s,
  ],
  'a missing plugin': [
    withPlugin('no-such-login-tool'),
    /plugin no-such-login-tool failed: command not found.*\[Try Again\]$/s,
  ],
  'a failing plugin': [
    withPlugin((await plugin('echo "Session expired: run login-tool" >&2; exit 3')).command),
    /failed: exit code 3\.\s*Session expired: run login-tool.*\[Sign In\]$/s,
  ],
};

for (const [name, [text, expected]] of Object.entries(problems))
  test(`explains ${name}`, () => assertShows(text, expected));

test('Select Context works while a plugin waits for a login, and a repaired kubeconfig connects', async () => {
  await assertShows(
    withPlugin((await plugin('exec sleep 600')).command),
    /^Waiting for credential plugin .*plugin-/,
  );
  fake.reset();
  await assert.rejects(selectContext({ worker: worker.client, choices: {} } as never), { code: 'cancelled' });
  assert.match(fake.texts('pick').join(), /^kube-sets$/m);
  await assertShows(JSON.stringify(good), /^empty$/);
});
