import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, suite, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { unreadyLabel } from '../../../dev/cluster/kwok.ts';
import { eventually } from '../../../dev/lib/waiting.ts';
import type { Operation } from '../../../src/operations/operation.ts';
import type { NamedSet } from '../../../src/plans/model/refs.ts';
import { findRefusal } from '../../../src/plans/planFacts.ts';
import { expandableClass, fakeResizer } from '../../support/fakeResizer.ts';
import { fake } from '../../support/fakeVscode.ts';
import { helm as runHelm } from '../../support/helm.ts';
import { TestWorker } from '../../support/worker.ts';
import { commandDeps, perform, planOf, runPlan } from './commandSupport.ts';
import { definition, gadget, type Manifest } from './deleteSupport.ts';
import { claimSpec, codesOf, Scenario, setRow, type LiveSet } from './scenarioSupport.ts';
import type { Plan } from '../../../src/plans/plan.ts';

const { scaleSet } = await import('../../../src/operations/scale/scale.ui.ts');

// Changes sets that Helm or an operator manages, and checks that the plan is right about what the manager
// does next.

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const here = await Scenario.start(cluster, 'managers');
const { namespace } = here;
const worker = new TestWorker({ kubeconfig: [cluster.kubeconfig], namespaces: [namespace] });
const home = await mkdtemp(join(tmpdir(), 'kubesets-helm-'));
after(async () => {
  worker.dispose();
  await rm(home, { recursive: true });
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

const podTemplate = (app: string): string => `  selector: {matchLabels: {app: "${app}"}}
  template:
    metadata:
      labels: {app: "${app}"{{ if .Values.broken }}, ${unreadyLabel}: "true"{{ end }}}
    spec:
      terminationGracePeriodSeconds: 0
      nodeSelector: {kubernetes.io/hostname: worker-1}
      containers:
        - name: main
          image: {{ .Values.image }}
          env:
            - {name: MODE, value: fast}
            {{- if .Values.extra }}
            - {name: EXTRA, value: "1"}
            {{- end }}`;

const chart = join(home, 'chart');
await mkdir(join(chart, 'templates'), { recursive: true });
await writeFile(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: db\nversion: 1.0.0\n');
await writeFile(join(chart, 'values.yaml'), 'size: 1Mi\n');
await writeFile(
  join(chart, 'templates/all.yaml'),
  `apiVersion: v1
kind: ConfigMap
metadata: {name: "{{ .Release.Name }}"}
data: {image: "{{ .Values.image }}"}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: "{{ .Release.Name }}-agent"}
spec:
${podTemplate('{{ .Release.Name }}-agent')}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: "{{ .Release.Name }}"}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: db
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Retain}
${podTemplate('{{ .Release.Name }}')}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: ${JSON.stringify(claimSpec).replace('1Mi', '{{ .Values.size }}')}
`,
);

const helm = (...args: readonly string[]): Promise<void> =>
  runHelm(cluster.kubeconfig, home, [...args, `--namespace=${namespace}`]);

interface Values {
  readonly replicas: number;
  readonly image: string;
  /** Adds an environment variable. */
  readonly extra?: boolean;
  /** Keeps new pods from becoming ready. */
  readonly broken?: boolean;
  readonly size?: string;
}

const FIRST: Values = { replicas: 1, image: 'db:1', extra: true };
const SECOND: Values = { replicas: 2, image: 'db:2' };
const THIRD: Values = { replicas: 3, image: 'db:3' };

let releases = 0;

/** A release of the chart. Its StatefulSet and ConfigMap have its name. */
class Release implements AsyncDisposable {
  readonly name = `shop${++releases}`;
  readonly set: NamedSet = { kind: 'StatefulSet', namespace, name: this.name };
  readonly agent: NamedSet = { kind: 'DaemonSet', namespace, name: `${this.name}-agent` };

  /** Installs a release with two revisions. */
  static async install(...flags: readonly string[]): Promise<Release> {
    const release = new Release();
    for (const values of [FIRST, SECOND]) {
      await release.upgrade(values, '--install', ...flags);
      await release.assertDeployed(values);
    }
    return release;
  }

  /** Deletes the pods, because the tests of all files share one worker node. */
  async [Symbol.asyncDispose](): Promise<void> {
    for (const { kind, name } of [this.set, this.agent])
      await cluster.delete(kind.toLowerCase(), name, namespace);
  }

  upgrade(values: Values, ...flags: readonly string[]): Promise<void> {
    const settings = Object.entries(values).map(([key, value]) => `--set=${key}=${value}`);
    return helm('upgrade', this.name, chart, ...settings, ...flags);
  }

  rollBack(revision: number, ...flags: readonly string[]): Promise<void> {
    return helm('rollback', this.name, String(revision), ...flags);
  }

  /**
   * Asserts that all objects match the values, and waits for the pods. `held` has the images of the pods that
   * aren't updated.
   */
  async assertDeployed({ replicas, image, extra }: Values, held: readonly string[] = []): Promise<void> {
    for (const { kind, name } of [this.set, this.agent]) {
      const live = await here.get<LiveSet>(kind.toLowerCase(), name);
      const [container] = live?.spec?.template?.spec?.containers ?? [];
      const variables = container?.env?.map((variable) => variable.name);
      assert.deepEqual(
        [kind, container?.image, variables],
        [kind, image, extra ? ['MODE', 'EXTRA'] : ['MODE']],
      );
    }
    assert.equal((await here.set(this.name)).spec?.replicas, replicas);
    assert.deepEqual((await here.get<{ data: object }>('configmap', this.name))?.data, { image });
    await here.runs(
      this.name,
      Array.from({ length: replicas }, (_, i) => held[i] ?? image),
    );
    await here.runs(this.agent.name, [image]);
    await here.ready(this.name);
  }
}

function messageOf({ risks }: Plan, code: string): string {
  return risks.flatMap((risk) => (risk.code === code ? risk.message : [])).join('\n');
}

interface Case {
  run(release: Release): Promise<Plan>;
  readonly advice: RegExp;
  readonly held?: readonly string[];
}

const reverts = /^Managed by Helm release shop\d+\. Redeploying it may undo this change or need/;
const noLine = /^Managed by Helm release \w+\.$/;

const cases: Readonly<Record<string, Case>> = {
  Scale: { run: ({ set }) => perform(worker, { type: 'scale', set, replicas: 0 }), advice: reverts },
  Restart: {
    run: ({ set, agent }) => perform(worker, { type: 'restart', sets: [set, agent] }),
    advice: noLine,
  },
  'Hold Rollout': {
    run: ({ set }) => perform(worker, { type: 'hold', set }),
    advice: reverts,
    held: ['db:2', 'db:2'],
  },
  'Continue Rollout': {
    async run({ set }) {
      await perform(worker, { type: 'hold', set });
      return perform(worker, { type: 'continue', set, pods: 'all' });
    },
    advice: /^Managed by Helm release/,
  },
  'Unblock Rollout': {
    async run(release) {
      await release.upgrade({ ...SECOND, broken: true });
      await eventually('the rollout is stuck', async () => {
        const [, pod] = await here.pods(release.name);
        return pod?.metadata.labels?.[unreadyLabel] !== undefined && pod.status?.phase === 'Running';
      });
      await release.upgrade(SECOND);
      await here.change(release.name, {});
      return perform(worker, { type: 'unblock', set: release.set });
    },
    advice: noLine,
  },
  'Delete Pod': {
    run: ({ name }) => perform(worker, { type: 'deletePods', pods: [{ namespace, name: `${name}-0` }] }),
    advice: noLine,
  },
  Delete: {
    run({ set, agent }) {
      const objects = [set, agent].map(({ kind, name }) => ({
        apiVersion: 'apps/v1',
        kind,
        namespace,
        name,
        text: '',
      }));
      return perform(worker, { type: 'delete', objects, namespace, keep: 'data' });
    },
    advice: /may undo this deletion/,
  },
};

/** Each gets its own release, because one could repair what would break the other. */
const deployments = [
  {
    command: 'helm upgrade',
    values: THIRD,
    deploy: (release: Release, ...flags: string[]) => release.upgrade(THIRD, ...flags),
  },
  {
    command: 'helm rollback',
    values: FIRST,
    deploy: (release: Release, ...flags: string[]) => release.rollBack(1, ...flags),
  },
];

suite('Helm', { concurrency: 4 }, () => {
  for (const { command, values, deploy } of deployments) {
    for (const [title, one] of Object.entries(cases)) {
      test(`${command} works after ${title}`, async () => {
        await using release = await Release.install();
        const claim = await here.uid('pvc', `data-${release.name}-0`);
        const plan = await one.run(release);
        assert.match(messageOf(plan, 'managed'), one.advice);
        await deploy(release, ...(title === 'Scale' ? ['--force-conflicts'] : []));
        await release.assertDeployed(values, one.held);
        assert.equal(await here.uid('pvc', `data-${release.name}-0`), claim);
      });
    }
  }

  test('Roll Back names helm rollback, unless it downgrades a database', async () => {
    await using release = await Release.install();
    const rollBack = () => planOf(worker, { type: 'rollBack', set: release.set });
    assert.match(messageOf(await rollBack(), 'managed'), /use helm history and helm rollback\.$/);
    for (const image of ['mongo:7.0', 'mongo:8.0']) {
      await release.upgrade({ ...SECOND, image });
      await release.assertDeployed({ ...SECOND, image });
    }
    const downgrade = await rollBack();
    assert.ok(downgrade.risks.some(({ losesData }) => losesData));
    assert.match(messageOf(downgrade, 'managed'), /--force-conflicts\.$/);
  });

  test('Helm fails after Grow Volumes until the values have the new size, as the plan says', async () => {
    await using release = await Release.install();
    {
      await using _resizer = fakeResizer(cluster, namespace);
      const plan = await perform(worker, { type: 'grow', set: release.set, template: 'data', size: '2Mi' });
      assert.match(messageOf(plan, 'managed'), /Redeploying it may fail/);
    }
    for (const { deploy } of deployments)
      await assert.rejects(deploy(release), /updates to statefulset spec|immutable/);
    for (const values of [FIRST, THIRD]) {
      await release.upgrade({ ...values, size: '2Mi' });
      await release.assertDeployed(values);
    }
    // Revision 0 is the previous one.
    await release.rollBack(0);
    await release.assertDeployed(FIRST);
  });
});

/** Keeps a StatefulSet as the spec of a Gadget describes it. */
class FakeOperator implements AsyncDisposable {
  readonly #resource: Manifest;
  readonly #running: Promise<void>;
  #isStopped = false;

  constructor(resource: Manifest) {
    this.#resource = resource;
    this.#running = this.#run();
  }

  async #run(): Promise<void> {
    const {
      apiVersion,
      kind,
      metadata: { name },
    } = this.#resource;
    for (; !this.#isStopped; await sleep(200)) {
      const live = await here.get<{ metadata: { uid: string }; spec: Values }>(
        `gadgets.${apiVersion.split('/')[0]}`,
        name,
      );
      if (!live) continue;
      const ownerReferences = [{ apiVersion, kind, name, uid: live.metadata.uid, controller: true }];
      const set = here.manifest(name, {
        ...live.spec,
        spec: { updateStrategy: { rollingUpdate: { partition: 0 } } },
      });
      await cluster.apply({ ...set, metadata: { ...set.metadata, ownerReferences } });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }
}

test('a set that an operator owns', async (t) => {
  const group = `${namespace}.example.com`;
  const resource = gadget(group, 'main', namespace);
  await cluster.create('', definition(group));
  t.after(() => cluster.delete('crd', `gadgets.${group}`));
  await cluster.apply({ ...resource, spec: { replicas: 2, image: 'db:1' } });
  await using _operator = new FakeOperator(resource);
  await here.runs('main', ['db:1', 'db:1']);
  await cluster.apply({ ...resource, spec: SECOND });
  await here.runs('main', ['db:2', 'db:2']);
  const set = await here.ready('main');

  const change = 'Managed by Gadget main. Its operator would revert this change. Change the Gadget instead.';
  const objects = [{ ...set, apiVersion: 'apps/v1', text: '' }];
  const deletion = 'Managed by Gadget main. Its operator would create it again. Delete the Gadget instead.';
  const refused: readonly (readonly [string, Operation, string])[] = [
    ['Scale', { type: 'scale', set, replicas: 1 }, change],
    ['Roll Back', { type: 'rollBack', set }, change],
    ['Hold Rollout', { type: 'hold', set }, change],
    ['Grow Volumes', { type: 'grow', set, template: 'data', size: '2Mi' }, change],
    ['Delete, Keep Claims', { type: 'delete', objects, namespace, keep: 'data' }, deletion],
    ['Delete Without Pods', { type: 'delete', objects, namespace, keep: 'pods' }, deletion],
    ['Delete with Data', { type: 'delete', objects, namespace, keep: 'nothing' }, deletion],
  ];
  for (const [title, operation, advice] of refused) {
    await t.test(`refuses ${title}`, async () => {
      const { generation } = (await here.set('main')).metadata;
      const plan = await planOf(worker, operation);
      assert.equal(findRefusal(plan)?.message, advice);
      assert.ok('changed' in (await runPlan(worker, operation, plan)));
      const { metadata } = await here.set('main');
      assert.deepEqual([metadata.uid, metadata.generation], [set.uid, generation]);
    });
  }

  await t.test('offers to show the managing resource instead of a dialog', async () => {
    fake.reset('Show Managing Resource');
    await assert.rejects(scaleSet(commandDeps(worker), setRow(set)), { code: 'cancelled' });
    assert.deepEqual([fake.texts('warning'), fake.texts('dialog'), fake.answers], [[change], [], []]);
  });

  const allowed: readonly (readonly [string, Operation])[] = [
    ['Restart', { type: 'restart', sets: [set] }],
    ['Delete Pod', { type: 'deletePods', pods: [{ namespace, name: 'main-0' }] }],
  ];
  for (const [title, operation] of allowed) {
    await t.test(`${title} works with a remark`, async () => {
      const uid = await here.uid('pod', 'main-0');
      const plan = await perform(worker, operation);
      assert.deepEqual(codesOf(plan), ['managed']);
      await here.gone('pod', 'main-0', uid);
      await here.runs('main', ['db:2', 'db:2']);
    });
  }

  await t.test('the operator reverts a direct change', async () => {
    await cluster.patch('sts', 'main', namespace, { spec: { replicas: 3 } });
    await eventually('the change is reverted', async () => (await here.set('main')).spec?.replicas === 2);
  });
});
