// The most common banners. The scheduler and the controllers are real. The kubelet's reports are fakes, and
// the logs were recorded from the real programs.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { unreadyLabel } from '../../../dev/cluster/kwok.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import { commands } from '../../../src/commands.ts';
import { pageButtons } from '../../../src/features/page/buttons.ts';
import { lineCauses } from '../../../src/features/page/lineCauses.ts';
import type { PageProblem } from '../../../src/features/page/page.ts';
import { computeContextValue } from '../../../src/host/command.ts';
import { stateRequests } from '../../../src/state/protocol.ts';
import { pageCause, rowCause } from '../../../src/views/rows/rowCause.ts';
import { statuses } from '../../support/causeCases.ts';
import { TestPage } from '../../support/page.ts';
import { TestWorker } from '../../support/worker.ts';
import { claimSpec, type Scenario, type SetOptions } from '../operations/scenarioSupport.ts';

export interface Banner {
  readonly problem: PageProblem;
  readonly buttons: readonly string[];
}

interface Incident extends SetOptions {
  /** The code of its cause. */
  readonly code: string;
  /** The state of the container, as the kubelet would report it. */
  readonly status?: {
    readonly state: { readonly running?: { readonly startedAt: string }; readonly waiting?: object };
  } & Record<string, unknown>;
  readonly log?: string;
  /** An object that exists before the set. */
  readonly before?: (here: Scenario, name: string) => object;
  /** A change of the set's spec, once its first pod runs. */
  readonly correction?: object;
  readonly warning?: { readonly reason: string; readonly message: string };
}

const ago = (seconds: number): string => new Date(Date.now() - seconds * 1000).toISOString();
const recorded = (name: string): string =>
  readFileSync(join(import.meta.dirname, '../../fixtures/failures', name), 'utf8');
const waiting = (reason: string, message: string) => ({ state: { waiting: { reason, message } } });
const crashed = (exitCode = 1, reason = 'Error') => ({
  ...waiting('CrashLoopBackOff', 'back-off 5m0s restarting failed container=main'),
  restartCount: 6,
  lastState: { terminated: { exitCode, reason, startedAt: ago(12), finishedAt: ago(10) } },
});
const withClass = (storageClassName: string) => ({
  volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: { ...claimSpec, storageClassName } }],
});
const apart = { topologyKey: 'kubernetes.io/hostname', labelSelector: {}, matchLabelKeys: ['app'] };
const full = { code: 'disk-full', status: crashed(), log: recorded('disk-full/postgres-full.log') };
const refusing = (seconds: number) => ({
  status: { started: true, state: { running: { startedAt: ago(seconds) } } },
  warning: {
    reason: 'Unhealthy',
    message: 'Readiness probe failed: dial tcp 10.0.0.1:3306: connect: connection refused',
  },
  log: "Warning: Unable to load 'zone.tab' as time zone. Skipping it.\n[Note] running /docker-entrypoint-initdb.d/dump.sql\n",
});
const noHost = 'Looking for a replica set\nMongoNetworkError: getaddrinfo ENOTFOUND mongodb-headless\n';
export const crowded = {
  replicas: 3,
  spec: { podManagementPolicy: 'OrderedReady' },
  pod: { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } } },
};

/** A function, because some causes depend on how long ago a container started. */
const incidents = (): Readonly<Record<string, Incident>> => ({
  'The tutorial lacks a variable': {
    code: 'variable-missing',
    image: 'mongo:8.0',
    container: { env: [{ name: 'MONGO_INITDB_ROOT_PASSWORD', value: 'a' }] },
    status: crashed(),
    log: "error: missing 'MONGO_INITDB_ROOT_USERNAME' or 'MONGO_INITDB_ROOT_PASSWORD'\n       both must be specified for a user to be created\n",
  },
  'An unknown error': { code: 'crash', status: crashed(), log: 'INFO Starting\nERROR License has expired\n' },
  'Data from another version': {
    code: 'data-version',
    status: crashed(),
    log: recorded('data-version/postgres-older.log'),
  },
  'A full volume': full,
  "A full volume that can't grow": { ...full, spec: withClass('standard') },
  'Out of memory': {
    code: 'out-of-memory',
    container: { resources: { limits: { memory: '64Mi' } } },
    status: crashed(137, 'OOMKilled'),
    log: 'Loading data\n',
  },
  'A mistyped image': {
    code: 'image-not-found',
    image: 'postgres:81',
    status: waiting(
      'ErrImagePull',
      'failed to pull and unpack image "docker.io/library/postgres:81": not found',
    ),
  },
  'A missing Secret': {
    code: 'object-missing',
    status: waiting('CreateContainerConfigError', 'secret "password" not found'),
  },
  'A missing key': {
    code: 'key-missing',
    status: waiting('CreateContainerConfigError', "couldn't find key password in Secret banners/login"),
  },
  'A wrong probe': {
    code: 'probe-failed',
    status: { started: true, state: { running: { startedAt: ago(600) } } },
    log: 'Listening on port 8080\nGET /healthz 404\n',
    warning: {
      reason: 'Unhealthy',
      message: 'Readiness probe failed: HTTP probe failed with statuscode: 404',
    },
  },
  'Too little CPU': {
    code: 'insufficient-resources',
    container: { resources: { requests: { cpu: '12' } } },
  },
  'A mistyped node selector': { code: 'label-missing', pod: { nodeSelector: { disk: 'sdd' } } },
  'A missing storage class': { code: 'storage-class-missing', spec: withClass('gp3-fast') },
  'More pods than nodes': { ...crowded, code: 'pod-anti-affinity' },
  'A wrong command': {
    code: 'command-not-found',
    status: {
      ...crashed(),
      lastState: {
        terminated: {
          exitCode: 128,
          reason: 'StartError',
          message: 'unable to start container process: exec: "postgress": executable file not found in $PATH',
        },
      },
    },
  },
  'A first start that imports a dump': { ...refusing(35), code: 'not-listening-yet' },
  'A first start that takes days': { ...refusing(10 * 86_400), code: 'not-listening' },
  "A probe fails because of the log's error": { ...refusing(600), code: 'host-unknown', log: noHost },
  'A write to a ConfigMap': {
    code: 'read-only-file-system',
    pod: { volumes: [{ name: 'config', configMap: { name: 'fluentd' } }] },
    container: { volumeMounts: [{ name: 'config', mountPath: '/fluentd/etc' }] },
    status: crashed(4),
    log: "sed: couldn't open temporary file /fluentd/etc/sedQ1: Read-only file system\n",
  },
  'An old pod keeps its anti-affinity': {
    ...crowded,
    replicas: 1,
    code: 'peer-outdated',
    correction: { replicas: 2, template: { spec: { affinity: null } } },
  },
  'A claim keeps its old class': {
    code: 'claim-outdated',
    spec: withClass('standard'),
    before: (here, name) =>
      here.object('v1', 'PersistentVolumeClaim', `data-${name}-0`, {
        spec: { ...claimSpec, storageClassName: 'gp3' },
      }),
  },
  'A crashing pod blocks its fix': {
    code: 'rollout-blocked',
    spec: { podManagementPolicy: 'OrderedReady' },
    status: crashed(),
    log: 'INFO Starting\nERROR License has expired\n',
    correction: { template: { metadata: { annotations: { license: 'new' } } } },
  },
  "Another cluster's storage class": {
    code: 'provisioner-silent',
    spec: withClass('fast'),
    before: () => ({
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: { name: 'fast' },
      provisioner: 'k8s.io/minikube-hostpath',
    }),
  },
});

/** Creates a set that has the incident. */
async function cause(here: Scenario, name: string, incident: Incident): Promise<void> {
  const { cluster, namespace } = here;
  const { status, log, warning, before, correction } = incident;
  if (before) await cluster.apply(before(here, name));
  const manifest = here.manifest(name, incident) as { spec?: { template: { metadata: { labels: object } } } };
  if (status) Object.assign(manifest.spec?.template.metadata.labels ?? {}, { [unreadyLabel]: 'true' });
  await cluster.create(namespace, manifest);
  if (!status && !correction) return;
  const pod = `${name}-0`;
  await eventually(`${pod} runs`, async () => (await here.pods(name))[0]?.status?.phase === 'Running');
  if (correction) await cluster.patch('statefulset', name, namespace, { spec: correction });
  if (!status) return;
  if (log) {
    const file = join(cluster.dir, `${pod}.log`);
    writeFileSync(file, log.replace(/^(?=.)/gm, `${ago(10)} stdout F `));
    await cluster.mapLogs({ namespace, name: pod, file });
  }
  const container = { name: 'main', image: 'db', imageID: '', ready: false, restartCount: 0, ...status };
  const lastTransitionTime = status.state.running?.startedAt ?? ago(0);
  const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime }];
  await cluster.patch('pod', `${pod}/status`, namespace, {
    status: { conditions, containerStatuses: [container] },
  });
  if (!warning) return;
  const uid = await here.uid('pod', pod);
  const involvedObject = { kind: 'Pod', namespace, name: pod, uid, fieldPath: 'spec.containers{main}' };
  const fields = { ...warning, type: 'Warning', count: 9, lastTimestamp: ago(0), involvedObject };
  await cluster.create(namespace, here.object('v1', 'Event', pod, fields));
}

/** Returns the banners by their situation. */
export async function commonBanners(here: Scenario): Promise<ReadonlyMap<string, Banner>> {
  const { cluster, namespace } = here;
  const named = Object.entries(incidents()).map((entry, i) => [`db${i + 1}`, ...entry] as const);
  await Promise.all(named.map(([name, , incident]) => cause(here, name, incident)));
  // The command line reads all evidence first. A page has done so when it says the same.
  const final = await eventually(
    'the causes',
    async () => {
      const all = new Map(
        (await statuses(cluster.kubeconfig, '-n', namespace)).map((one) => [one.name, one.cause]),
      );
      return named.every(([name, , { code }]) => all.get(name)?.code === code) && all;
    },
    90_000,
  );
  const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
  using _ = { [Symbol.dispose]: () => worker.dispose() };
  await worker.client.show('pages', true);
  const banners = new Map<string, Banner>();
  for (const [name, situation, { log }] of named) {
    const set = await eventually(name, async () =>
      (await worker.client.request(stateRequests.sets)).find((one) => one.name === name),
    );
    const page = new TestPage(worker, set);
    const shown = await page.until(({ problem }) => {
      const { summary, evidence, remedy } = final.get(name) ?? assert.fail();
      assert.equal(problem?.summary, summary);
      assert.ok(remedy.startsWith(problem.remedy), problem.remedy);
      assert.equal(
        problem.circumstances?.join().includes('default class'),
        evidence.includes('default class'),
      );
      assert.ok(!log || problem.logs?.length, `${situation}: the log`);
    });
    const { problem = assert.fail(), members } = shown;
    if (log) {
      const repeated = lineCauses(shown).get(members[0]?.id ?? assert.fail());
      assert.equal(repeated, undefined, `${situation}: the table repeats the banner with "${repeated}"`);
    }
    const row = page.row ?? assert.fail();
    const contextValue = computeContextValue(commands, row, {}, pageCause(row));
    const help = rowCause(row) ? ['askInChat', 'searchForError'] : [];
    const buttons = pageButtons(commands, row, contextValue, help)
      .filter(({ place }) => place === 'banner')
      .map(({ title }) => title);
    banners.set(situation, { problem, buttons });
  }
  return banners;
}
