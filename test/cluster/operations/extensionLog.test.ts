import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { dump } from 'js-yaml';
import { CancellationToken } from 'vscode-jsonrpc';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { startWebhook } from '../../support/admission.ts';
import { fake } from '../../support/fakeVscode.ts';
import { TestWorker } from '../../support/worker.ts';
import { commandDeps } from './commandSupport.ts';
import type { Manifest } from './deleteSupport.ts';
import { file, noClaims, Scenario } from './scenarioSupport.ts';

const { invoke } = await import('../../../src/features/tools/tools.ui.ts');
const { showError } = await import('../../../src/host/errors.ts');
const { applyManifest } = await import('../../../src/operations/apply/applyManifest.ui.ts');
const { diffManifest } = await import('../../../src/operations/apply/diffManifest.ui.ts');

const cluster = await sharedCluster();
const here = await Scenario.start(cluster, 'extension-log');
const { namespace } = here;
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
const deps = commandDeps(worker);
after(async () => {
  worker.dispose();
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

/** Nothing marks these values as credentials, so no mask could hide them. */
const VALUE = 'madeupvalue';
const NUMBER = 47_114_711_471_147;
const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** Applies and compares a manifest like the commands do, and returns the log and Apply's notification. */
async function reject(object: Manifest): Promise<{ log: string; notification: string }> {
  worker.log.length = 0;
  fake.reset();
  const show = (error: unknown) => showError(error, deps.log);
  await applyManifest(deps, file(object)).then(() => assert.fail('The manifest was accepted.'), show);
  const notification = JSON.stringify(fake.shown);
  await diffManifest(deps, file(object)).catch(show);
  const log = worker.log.join('\n');
  for (const value of [VALUE, String(NUMBER)]) {
    assert.ok(!log.includes(value) && !log.includes(base64(value).slice(0, 12)), log);
  }
  return { log, notification };
}

const secret = (name: string, content: object) => here.object('v1', 'Secret', name, content);
const configMap = (name: string, data: object) => here.object('v1', 'ConfigMap', name, { data });
const set = (name: string, variable: object) =>
  here.manifest(name, { replicas: 0, spec: noClaims, container: { env: [{ name: 'A', ...variable }] } });

test('the log names the field and the reason of a mistake, but no value', async (t) => {
  await cluster.create(
    namespace,
    secret('existing', { stringData: { user: 'app' } }),
    configMap('existing', {}),
    set('existing', { value: 'a' }),
  );
  const mistakes: Record<string, readonly [(name: string) => Manifest, RegExp]> = {
    'a typo in a Secret': [
      (name) => secret(name, { stringdata: { keyfile: VALUE }, data: { acl: base64(String(NUMBER)) } }),
      /stringdata: unknown field/,
    ],
    'a Secret without base64': [(name) => secret(name, { data: { key: `${VALUE}!` } }), /illegal base64/],
    'a number in a ConfigMap': [
      (name) => configMap(name, { port: NUMBER, 'users.txt': `"app" "${VALUE}"` }),
      /data.*: (?:expected string|cannot unmarshal number)/,
    ],
    'a typo in a variable': [(name) => set(name, { vaule: VALUE }), /env\[0\]\.vaule: unknown field/],
    'a number in a variable': [
      (name) => set(name, { value: NUMBER }),
      /env.*value: (?:expected string|cannot unmarshal number)/,
    ],
    'no space before the value of a variable': [
      (name) => set(name, { [`value:${VALUE}`]: '' }),
      /env\[0\]\.value: unknown field/,
    ],
    'a comma in the value of a variable': [
      (name) => set(name, { value: 'a', [VALUE]: '' }),
      /env\[0\]: unknown field/,
    ],
    'a value in place of a reference': [
      (name) => set(name, { valueFrom: { secretKeyRef: { name: 'login', key: `${VALUE}!` } } }),
      /secretKeyRef\.key: Invalid value: a valid config key must/,
    ],
  };
  for (const [title, [manifest, reason]] of Object.entries(mistakes)) {
    for (const name of ['existing', 'new'])
      await t.test(`${title}, ${name}`, async () => assert.match((await reject(manifest(name))).log, reason));
  }
});

test("the log names a webhook or policy, but doesn't repeat its text", async (t) => {
  await t.test('a webhook', async () => {
    const message = `${VALUE} is too short`;
    const causes = [{ field: 'data.key', message: `Forbidden: ${message}` }];
    const denials = { plain: message, causes: { status: { code: 422, message, details: { causes } } } };
    await using _ = await startWebhook(cluster, namespace, ({ name }) =>
      name === 'plain' || name === 'causes' ? denials[name] : undefined,
    );
    for (const name of Object.keys(denials)) {
      const { log, notification } = await reject(configMap(name, { key: VALUE }));
      assert.match(log, /admission webhook "policy.example.com" denied the request/);
      assert.equal(log.includes('data.key: Forbidden'), name === 'causes');
      assert.match(notification, /policy\.example\.com.*is too short/);
    }
  });

  await t.test('a policy', async () => {
    const common = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name: namespace } };
    const rule = { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] };
    const matchConstraints = {
      resourceRules: [{ ...rule, resourceNames: ['checked'] }],
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
    };
    const validations = [{ expression: 'false', messageExpression: 'object.data.key + " is too short"' }];
    const binding = { policyName: namespace, validationActions: ['Deny'] };
    await cluster.apply({
      ...common,
      kind: 'ValidatingAdmissionPolicy',
      spec: { matchConstraints, validations },
    });
    t.after(() => cluster.delete('validatingadmissionpolicy', namespace));
    await cluster.apply({ ...common, kind: 'ValidatingAdmissionPolicyBinding', spec: binding });
    t.after(() => cluster.delete('validatingadmissionpolicybinding', namespace));
    const checked = configMap('checked', { key: VALUE });
    await eventually('the policy quotes the value', async () => {
      const input = JSON.stringify(checked);
      return (await cluster.kubectl(['create', '--dry-run=server', '-f', '-'], { input })).stderr.includes(
        VALUE,
      );
    });
    assert.match((await reject(checked)).log, new RegExp(`ValidatingAdmissionPolicy '${namespace}'`));
  });
});

test('the log and the tools quote no secret that takes the place of a path or command', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'kube-sets-log-'));
  t.after(() => rm(folder, { recursive: true }));
  const kubeconfigOf = (user: object): string =>
    dump({
      'current-context': 'shop',
      clusters: [{ name: 'shop', cluster: { server: 'https://127.0.0.1:1' } }],
      contexts: [{ name: 'shop', context: { cluster: 'shop', user: 'ada' } }],
      users: [{ name: 'ada', user }],
    });
  const assertHidden = async (KUBECONFIG: string, reason: RegExp): Promise<void> => {
    const own = new TestWorker({ kubeconfig: [] }, { KUBECONFIG });
    t.after(() => own.dispose());
    await own.client.show('sets', true);
    await eventually('an error in the log', () =>
      own.log.some((line) => /credentials|kubeconfig/.test(line)),
    );
    const toolDeps = { worker: own.client } as never;
    const answer = await invoke(toolDeps, 'list_problems', {}, CancellationToken.None).then(
      () => assert.fail('The tool has connected.'),
      String,
    );
    for (const text of [own.log.join('\n'), answer]) {
      assert.ok(!text.includes(VALUE), text);
      assert.match(text, reason);
    }
  };

  const exec = { apiVersion: 'client.authentication.k8s.io/v1beta1', command: `login ${VALUE}` };
  const users = {
    'client-key': { 'client-certificate-data': base64('made up'), 'client-key': VALUE },
    tokenFile: { tokenFile: VALUE },
    'exec.command': { exec },
  };
  for (const [field, user] of Object.entries(users)) {
    const path = join(folder, 'config');
    await writeFile(path, kubeconfigOf(user));
    // Tools run no plugin.
    await t.test(field, () => assertHidden(path, new RegExp(`${field}|Sign-in required`)));
  }
  // A real token is longer than a file's name can be.
  for (const token of [VALUE, VALUE.repeat(100)]) {
    await t.test(`a token of ${token.length} characters in KUBECONFIG`, () =>
      assertHidden(kubeconfigOf({ token }), /KUBECONFIG names no file/),
    );
  }
});
