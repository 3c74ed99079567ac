import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { answerText } from '../../../src/features/tools/answer.ts';
import { findingsAnswer } from '../../../src/features/tools/findings.ts';
import { lint } from '../../../src/manifests/lint/lint.ts';
import { builtFile } from '../../support/built.ts';
import { helmFolder } from '../../support/helm.ts';
import { plantedFolders, plantedManifests } from '../../support/plantedManifests.ts';
import { RecordingProxy } from '../../support/recordingProxy.ts';
import { callTool } from '../../support/tools.ts';
import { TestWorker } from '../../support/worker.ts';
import { fileOf } from '../../unit/manifests/lint/support.ts';
import { isReady, noClaims, onDelete, type Pod, Scenario } from '../operations/scenarioSupport.ts';
import { targetOf } from '../support.ts';

// The status, events and logs of the kubelet are fakes.

const cluster = await sharedCluster();
const here = await Scenario.start(cluster, 'planted');
const { namespace } = here;
const folder = join(cluster.dir, namespace);
const PATH = [await helmFolder(), dirname(cluster.kubectlPath), process.env['PATH']].join(delimiter);
after(async () => {
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

/** "Planted", also in base64. */
const PLANTED = /planted|UGxhbnRl/i;

async function write(name: string, text: string): Promise<string> {
  const path = join(folder, name);
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, text);
  return path;
}

/** Returns standard output and standard error. */
function cli(...args: readonly string[]): Promise<string> {
  const options = { cwd: folder, env: { ...process.env, PATH } };
  return new Promise((resolve) => {
    execFile(process.execPath, [builtFile('cli.js'), ...args], options, (_, out, err) => resolve(out + err));
  });
}

/** Creates a set whose pods print their Secret and a variable, and have this state. */
async function failing(name: string, state: object, replicas = 1): Promise<void> {
  const env = [
    { name: 'PIN', valueFrom: { secretKeyRef: { name: 'db', key: 'pin' } } },
    { name: 'HTTP_PROXY_PASS', value: 'Planted-51' },
  ];
  const spec = { ...noClaims, podManagementPolicy: 'Parallel' };
  await here.create(name, { replicas, spec, pod: { containers: [{ name: 'main', image: 'db:1', env }] } });
  await Promise.all(Array.from({ length: replicas }, (_, ordinal) => fail(`${name}-${ordinal}`, state)));
}

async function fail(pod: string, state: object): Promise<void> {
  const container = {
    name: 'main',
    image: 'db:1',
    imageID: '',
    ready: false,
    started: true,
    restartCount: 1,
  };
  await here.failProbe(pod);
  await cluster.patch('pod', `${pod}/status`, namespace, {
    status: { containerStatuses: [{ ...container, ...state }] },
  });
}

/** Creates a set whose new revision crashes in one pod. A plan predicts the same for the other one. */
async function failingUpdate(name: string): Promise<void> {
  await here.create(name, { replicas: 2, spec: { ...noClaims, ...onDelete } });
  await here.change(name, { template: { metadata: { annotations: { version: '2' } } } });
  const old = await here.uid('pod', `${name}-1`);
  await cluster.must(['-n', namespace, 'delete', 'pod', `${name}-1`, '--wait=false']);
  await eventually('the new pod is ready', async () => {
    const pod = await here.get<Pod>('pod', `${name}-1`);
    return pod?.metadata.uid !== old && isReady(pod);
  });
  await fail(`${name}-1`, crashed('last words: Planted-52'));
}

const crashed = (message?: string): object => ({
  state: { waiting: { reason: 'CrashLoopBackOff' } },
  lastState: { terminated: { exitCode: 1, reason: 'Error', message } },
});

async function plantInCluster(): Promise<void> {
  await cluster.create(namespace, here.object('v1', 'Secret', 'db', { stringData: { pin: 'Planted-50' } }));
  await Promise.all([
    failing('traced', crashed()),
    // More pods than a diagnosis lists.
    failing('message', crashed('last words: Planted-50 and Planted-51'), 12),
    failing('probe', { state: { running: {} } }),
  ]);
  const lines = [
    "+ '[' -n Planted-50 ']'",
    '+ connect Planted-51',
    "cat: can't open Planted-50: No such file",
  ];
  const log = lines.map((line) => `${new Date().toISOString()} stdout F ${line}\n`).join('');
  await cluster.mapLogs({ namespace, name: 'traced-0', file: await write('traced.log', log) });
  await cluster.create(
    namespace,
    here.object('v1', 'Event', 'probe', {
      type: 'Warning',
      reason: 'Unhealthy',
      involvedObject: { kind: 'Pod', namespace, name: 'probe-0', uid: await here.uid('pod', 'probe-0') },
      message: 'Readiness probe failed: + check Planted-50',
      lastTimestamp: new Date(Date.now() + 2_000).toISOString(),
    }),
  );
}

/** Returns the answers and errors of the tools that need a cluster. */
async function toolAnswers(kubeconfig: string, readSecrets = true): Promise<string> {
  const worker = new TestWorker({ kubeconfig: [kubeconfig], namespaces: [namespace], readSecrets });
  const call = (tool: Parameters<typeof callTool>[1], input = {}) =>
    callTool(worker.client, tool, { namespace, ...input }).catch(String);
  try {
    const answers = await Promise.all([
      call('list_problems'),
      ...['traced', 'message', 'probe'].map((name) => call('explain_workload', { name })),
      call('preview_operation', { operation: 'restart', kind: 'StatefulSet', name: 'message' }),
    ]);
    return answers.join('\n');
  } finally {
    worker.dispose();
  }
}

const kubeconfigWith = (user: object): string =>
  JSON.stringify({
    'current-context': 'shop',
    clusters: [{ name: 'shop', cluster: { server: cluster.server, 'insecure-skip-tls-verify': true } }],
    contexts: [{ name: 'shop', context: { cluster: 'shop', user: 'ci' } }],
    users: [{ name: 'ci', user }],
  });
const plugin = (exec: object): object => ({
  exec: { apiVersion: 'client.authentication.k8s.io/v1beta1', ...exec },
});
const brokenUsers: readonly (readonly [object, RegExp])[] = [
  [{ 'client-certificate-data': 'YQ==', 'client-key': btoa('Planted-60') }, /file that client-key names/],
  [{ tokenFile: 'Planted-61' }, /file that tokenFile names/],
  [plugin({ command: 'login --pin Planted-62' }), /command not found/],
  [plugin({ command: 'sh', args: ['Planted-63\0'] }), /argument/],
  [
    plugin({
      command: 'sh',
      args: ['-xc', 'test -z "$API_TOKEN"'],
      env: [{ name: 'API_TOKEN', value: 'Planted-64' }],
    }),
    /exit code 1/,
  ],
];

test('no output of the command line or the tools has a value from a Secret, a credential or a kubeconfig', async () => {
  const leaks: string[] = [];
  const missing: string[] = [];
  /** `expected` proves that the output is about the planted mistake. */
  const search = (what: string, output: string, ...expected: readonly (RegExp | string)[]): void => {
    const lines = output.replaceAll(namespace, '').split('\n');
    leaks.push(...lines.filter((line) => PLANTED.test(line)).map((line) => `${what}: ${line.slice(0, 300)}`));
    for (const text of expected)
      if (typeof text === 'string' ? !output.includes(text) : !text.test(output))
        missing.push(`${what}: ${String(text)} in ${output.slice(0, 1500)}`);
  };
  const files = { ...plantedManifests, ...plantedFolders };
  for (const [name, text] of Object.entries(files))
    await write(join('k8s', name), text.replace('OWN_SERVER', new URL(cluster.server).host));
  await plantInCluster();

  const places = Object.keys(files).map((name) => `k8s/${name.replace(/\/.*/, '/')}`);
  for (const format of ['text', 'json', 'sarif'])
    search(`lint as ${format}`, await cli('lint', 'k8s', '--severity=hint', `--format=${format}`), ...places);
  search('lint of a text', await cli('lint', plantedManifests['not-base64.yaml'] ?? ''), /standard input/);
  for (const [name, text] of Object.entries(plantedManifests)) {
    const answer = findingsAnswer(lint(fileOf(text), []), text);
    search(`the tool for ${name}`, answerText(answer, { item: 500, total: 6000 }), '"code"');
  }

  const printed = ["can't open ***", 'last words: *** and ***', '+ check ***'];
  for (const format of ['text', 'json']) {
    const options = ['-n', namespace, '--kubeconfig', cluster.kubeconfig, `--format=${format}`];
    search(`status as ${format}`, await cli('status', ...options), ...printed);
    for (const operation of [
      'restart sts/message',
      'scale sts/message --replicas=13',
      'delete pod/message-0',
    ])
      search(`plan as ${format}`, await cli('plan', ...operation.split(' '), ...options), /message-\d/);
  }
  search('the tools', await toolAnswers(cluster.kubeconfig), ...printed);

  await using proxy = new RecordingProxy(await targetOf(cluster.kubeconfig));
  const recorded = await proxy.start(namespace);
  const withoutSecrets = await toolAnswers(recorded, false);
  search('the tools without readSecrets', withoutSecrets, /exit code 1/, /log: .*readSecrets is off/);
  const secretRequests = proxy.requests.filter((request) => /^\S+ \S*\/secrets/.test(request));
  proxy.fails = (request) => (request.includes('/secrets') ? 403 : undefined);
  const denied = await toolAnswers(recorded);
  search(
    'the tools without permission',
    denied,
    /"note":.*Secrets couldn't be read/,
    /log: .*Secrets couldn't/,
  );

  // This pod has no such Secret, so only plans can be expected to hide its message.
  await failingUpdate('update');
  const deletion = await cli(
    'plan',
    'delete',
    'pod/update-0',
    '-n',
    namespace,
    '--kubeconfig',
    cluster.kubeconfig,
  );
  search('plan with a crashing peer', deletion, /probably won't come back/);

  const content = kubeconfigWith({ token: 'Planted-65' });
  const kubeconfigs: (readonly [string, RegExp])[] = [[content, /No kubeconfig found/]];
  for (const [i, [user, expected]] of brokenUsers.entries())
    kubeconfigs.push([await write(`${i}.kubeconfig`, kubeconfigWith(user)), expected]);
  for (const [kubeconfig, expected] of kubeconfigs) {
    const [status, plan, tools] = await Promise.all([
      cli('status', '--kubeconfig', kubeconfig),
      cli('plan', 'restart', 'sts/traced', '--kubeconfig', kubeconfig),
      toolAnswers(kubeconfig),
    ]);
    search('status with a broken kubeconfig', status, expected);
    search('plan with a broken kubeconfig', plan, expected);
    search('the tools with a broken kubeconfig', tools, '"error"');
  }

  assert.deepEqual({ leaks, missing, secretRequests }, { leaks: [], missing: [], secretRequests: [] });
});
