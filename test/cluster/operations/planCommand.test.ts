import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { after, suite, test } from 'node:test';
import { sharedCluster } from '../../../dev/cluster/cluster.ts';
import { builtFile } from '../../support/built.ts';
import { expandableClass } from '../../support/fakeResizer.ts';
import { RecordingProxy } from '../../support/recordingProxy.ts';
import { targetOf } from '../support.ts';
import { noClaims, Scenario, withImage } from './scenarioSupport.ts';

// Runs `cli plan` as a process.

const cluster = await sharedCluster();
await cluster.apply(expandableClass);
const here = await Scenario.start(cluster, 'cli-plan');
const { namespace } = here;
const proxy = new RecordingProxy(await targetOf(cluster.kubeconfig));
const kubeconfig = await proxy.start(namespace);
after(async () => {
  await proxy[Symbol.asyncDispose]();
  await here[Symbol.asyncDispose]();
  await cluster.stop();
});

await here.create('db', { replicas: 2, whenScaled: 'Delete', whenDeleted: 'Delete' });
await here.change('db', withImage('db:2'));
await here.runs('db', ['db:2', 'db:2']);
await here.ready('db');

const script = builtFile('cli.js');

/** Also asserts that nothing was changed. */
async function cli(line: string) {
  const args = [script, 'plan', ...line.split(' '), '--format', 'json', '--kubeconfig', kubeconfig];
  const result = await new Promise<{ code: unknown; stdout: string; stderr: string }>((resolve) => {
    execFile(process.execPath, args, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, stdout, stderr }),
    );
  });
  assert.deepEqual(
    proxy.changes.filter(({ path }) => !path.endsWith('/selfsubjectaccessreviews')),
    [],
  );
  return result;
}

interface Output {
  readonly losesData: boolean;
  readonly effects: readonly Readonly<
    Record<'action' | 'kind' | 'namespace' | 'name' | 'losesData', unknown>
  >[];
  readonly risks: readonly Readonly<Record<'code' | 'message', unknown>>[];
}

/**
 * Checks the shape of the output. Returns the effects on sets, pods and claims as text, with `!` for lost
 * data.
 */
async function plan(line: string) {
  const { code, stdout, stderr } = await cli(line);
  assert.match(stdout, /^[^\n]+\n$/, stderr);
  const { losesData, effects, risks } = JSON.parse(stdout) as Output;
  if (!risks.some((risk) => 'refused' in risk)) assert.equal(losesData, code === 1);
  for (const one of effects)
    assert.deepEqual(
      [one.kind, one.namespace, one.name, one.losesData].map((value) => typeof value),
      ['string', 'string', 'string', 'boolean'],
    );
  for (const { message } of risks) assert.equal(typeof message, 'string');
  return {
    code,
    effects: effects
      .filter((one) => one.namespace === namespace && one.kind !== 'ControllerRevision')
      .map(({ action, name, losesData }) => [action, name, ...(losesData ? ['!'] : [])].join(' '))
      .sort(),
    risks: risks.map((risk) => risk.code),
  };
}

suite('cli plan', { concurrency: 2 }, () => {
  const replaced = ['recreate db-0', 'recreate db-1', 'update db'];
  for (const [line, effects] of [
    ['restart statefulset/db', replaced],
    [`rollback sts/db -n ${namespace}`, replaced],
    ['scale sts/db --replicas 3', ['create data-db-2', 'create db-2', 'update db']],
    ['scale sts/db --replicas 2', []],
    ['delete pod/db-0', ['recreate db-0']],
  ] as const) {
    test(`${line.replace(namespace, '<namespace>')} exits with 0`, async () => {
      assert.deepEqual(await plan(line), { code: 0, effects, risks: [] });
    });
  }

  test('deleting a set keeps its claims', async () => {
    const { code, effects } = await plan('delete sts/db');
    assert.equal(code, 0);
    assert.deepEqual(
      effects.filter((one) => one.startsWith('delete')),
      ['delete db', 'delete db-0', 'delete db-1'],
    );
  });

  test('exits with 1 if the plan loses data', async () => {
    const effects = ['delete data-db-1 !', 'delete db-1', 'update db'];
    assert.deepEqual(await plan('scale sts/db --replicas 1'), { code: 1, effects, risks: ['data-loss'] });
  });

  test('exits with 1 if the plan loses data outside claims', async () => {
    await here.create('scratch', {
      spec: noClaims,
      pod: { volumes: [{ name: 'data', emptyDir: {} }] },
      container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
    });
    await here.create('unmounted', { spec: noClaims, image: 'mongo:8.0' });
    await here.create('rebuilt', { spec: noClaims, image: 'example.org/mongo:8.0' });
    for (const [name, risk] of [
      ['rebuilt', 'container-files'],
      ['scratch', 'empty-dir'],
      ['unmounted', 'container-files'],
    ]) {
      const { code, risks } = await plan(`restart sts/${name}`);
      assert.deepEqual([code, risks[0]], [1, risk]);
    }
  });

  test('exits with 1 if the plan is refused', async () => {
    const { code, risks } = await plan('delete pvc/data-db-0');
    assert.deepEqual([code, risks[0]], [1, 'claim-in-use']);
  });

  for (const [line, message] of [
    ['restart sts/missing', /missing/],
    ['delete pvc/missing', /missing/],
    ['restart sts/db -n kube-public', /db/],
    ['restart sts/db --context missing', /missing/],
    ['scale sts/db', /--replicas/],
    ['explode sts/db', /Unknown operation/],
  ] as const) {
    test(`${line} exits with 2`, async () => {
      const { code, stdout, stderr } = await cli(line);
      assert.deepEqual([code, stdout], [2, '']);
      assert.match(stderr, message);
    });
  }
});
