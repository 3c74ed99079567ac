import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { findRefusal } from '../../src/plans/planFacts.ts';
import type { RestoreStep } from '../../src/plans/steps/helpers/copySteps.ts';
import { database, postgres, restoring, withPassword } from './operations/backup/support.ts';
import { isHelperName } from '../../src/domain/names.ts';
import { UnclosedVolumes } from '../../src/features/files/unclosedVolumes.ui.ts';
import { ForwardClient } from '../../src/features/forward/forwardClient.ts';
import { isForwardId } from '../../src/features/forward/registry.worker.ts';
import { ClusterIds } from '../../src/host/clusterIds.ts';
import { type Formats, StoredState } from '../../src/host/storedState.ts';
import { clusterId } from '../../src/kube/auth/clusterIdentity.ts';
import type { ClusterIdentity } from '../../src/kube/auth/types.ts';
import { parse } from '../../src/manifests/yaml/parse.ts';
import { fromFingerprints } from '../../src/operations/edit/fingerprints.ts';
import type { StoredEdits } from '../../src/operations/edit/liveEdits.ui.ts';
import { SavedSets } from '../../src/operations/volumes/savedSets.ui.ts';
import type { AnySet } from '../../src/plans/model/item.ts';
import { parseDefinition } from '../../src/plans/model/savedSet.ts';
import { readNote } from '../../src/state/objects/stopNote.ts';
import { realContainers } from '../../src/plans/steps/helpers/podContainers.ts';
import { FIELD_MANAGER } from '../../src/plans/steps/helpers/requests.worker.ts';
import { findGeneratedSecret } from '../../src/state/needs/references.ts';
import { repairSince } from '../../src/state/objects/repair.ts';
import { globalFormats, workspaceFormats } from '../../src/storedFormats.ts';
import { FakeMemento } from '../support/fakeMemento.ts';
import { Uri, workspace } from '../support/fakeVscode.ts';
import { apiWithSet, db, deleting, FakeApi, ref } from './plans/fakeApi.ts';

const { Choices } = await import('../../src/host/choices.ts');
const { findUse } = await import('../../src/targets/fileUse.ui.ts');
const { keyOf } = await import('../../src/features/files/fileSystem.ui.ts');
const { rememberForwards } = await import('../../src/features/forward/rememberForwards.ui.ts');
const { pausedChoices } = await import('../../src/features/forward/restoreForwards.ui.ts');

type Values = Record<string, unknown>;

const fixture = (name: string, format = '1.0.0'): unknown =>
  JSON.parse(readFileSync(new URL(`../fixtures/stored/${format}/${name}.json`, import.meta.url), 'utf8'));
const released = { ...(fixture('workspaceState') as Values), ...(fixture('globalState') as Values) };
const cluster = fixture('cluster') as {
  readonly fieldManager: string;
  readonly fingerprints: readonly { readonly target: ClusterIdentity; readonly id: string }[];
  readonly halfRecreatedSet: AnySet;
  readonly podInRepair: Parameters<typeof realContainers>[0];
  readonly helperJob: { readonly metadata: { readonly name: string } };
};

const uri = (path: string) => Uri.parse(`file:///shop/${path}`) as never;

// Forwards stay paused until the workspace is trusted.
Object.assign(workspace, {
  isTrusted: false,
  onDidGrantWorkspaceTrust: () => ({ dispose: () => undefined }),
});

/** Opens what the release has stored, with other values for some keys. */
function open(changed: Values = {}) {
  const memento = new FakeMemento({ ...released, ...changed });
  const logged: string[] = [];
  const stored = <Values>(formats: Formats<Values>) =>
    new StoredState(memento, formats, (_, text) => logged.push(text));
  const [workspaceState, globalState] = [stored(workspaceFormats), stored(globalFormats)];
  const ignore = () => undefined;
  const forwards = new ForwardClient({ on: ignore, onDidDie: ignore, keep: ignore } as never, ignore);
  rememberForwards({ forwards, workspaceState } as never);
  return {
    memento,
    logged,
    forwards,
    choices: new Choices(workspaceState),
    volumes: new UnclosedVolumes(workspaceState),
    savedSets: new SavedSets(globalState),
    clusterIds: new ClusterIds(globalState),
    get: (key: string) =>
      (key in globalFormats ? globalState.get(key as never) : workspaceState.get(key as never)) as unknown,
  };
}

test('opens every stored value of 1.0.0 whole', () => {
  const { get, logged, memento } = open();
  for (const [key, value] of Object.entries(released)) assert.deepEqual(get(key), value);
  assert.deepEqual([logged, memento.values], [[], released]);
});

test('finds the port forwards of 1.0.0, with IDs that the worker accepts', () => {
  const { forwards } = open();
  assert.deepEqual([...forwards.postponed], released['forwards']);
  for (const [id, { identity }] of forwards.postponed) assert.ok(isForwardId(id, identity), id);
  assert.equal(pausedChoices(forwards).length, 5);
});

test('finds the open volumes of 1.0.0 by the keys in their editors', () => {
  const volumes = [...open().volumes.all.values()];
  assert.deepEqual(
    volumes.map((volume) => [keyOf(volume), volume]),
    released['unclosedVolumes'],
  );
});

test('finds the choices of 1.0.0', async () => {
  const { choices, logged } = open();
  assert.deepEqual([choices.context, choices.namespaces], ['prod', ['shop', 'monitoring']]);
  assert.deepEqual(choices.scaffold('mongodb'), { name: 'orders', namespace: 'shop' });
  assert.deepEqual(choices.lastScaffold, uri('orders.yaml'));
  assert.deepEqual(choices.chart(uri('charts/db')), {
    values: [uri('base.yaml'), uri('prod.yaml')],
    release: { name: 'db', namespace: 'shop' },
  });
  assert.deepEqual(choices.chart(uri('charts/cache')), { values: [], release: 'none' });
  assert.deepEqual(choices.chartsWith(uri('agent.yaml')), [uri('charts/agent')]);
  assert.deepEqual(choices.remoteChart(uri('queue.yaml')), {
    repository: 'https://charts.example.com',
    name: 'queue',
    version: '1.2.3',
  });
  assert.equal(choices.selectedValues.length, 5);

  await choices.setContext('staging', 'prod');
  assert.deepEqual(choices.namespacesByContext, [['prod', ['shop', 'monitoring']]]);
  assert.deepEqual(logged, []);
});

test('opens the namespaces and overlays that format 2 stores for each context', () => {
  const stored = fixture('workspaceState', 'format-2') as Values;
  const { choices, get, logged } = open({ ...stored, namespaces: undefined });
  for (const [key, value] of Object.entries(stored)) assert.deepEqual(get(key), value);
  assert.deepEqual(choices.namespacesByContext, [
    ['dev', ['shop-dev']],
    ['prod', ['shop', 'monitoring']],
  ]);
  const overlays = (context?: string) => choices.overlaysIn(context).map((id) => id.split('/').at(-1));
  assert.deepEqual(
    [overlays('prod'), overlays('dev'), overlays()],
    [['prod', 'staging'], ['dev'], ['staging']],
  );
  assert.deepEqual(logged, []);
});

test('finds the deployments that the overlay IDs of format 3 name', () => {
  const stored = fixture('workspaceState', 'format-3') as Values;
  const { choices, get, logged } = open({ ...stored, namespaces: undefined });
  for (const [key, value] of Object.entries(stored)) assert.deepEqual(get(key), value);
  const files = Object.entries(fixture('repository', 'format-3') as Record<string, string>).map(
    ([path, text]) => ({ uri: `file://${path}`, manifest: parse(text) }),
  );
  for (const context of ['dev', 'prod']) {
    const ids = choices.overlaysIn(context);
    const chosen = ['queue/queue.yaml', 'db/db.yaml', 'web/base/web.yaml'].map((path) => {
      const use = findUse(uri(path), files, ids);
      return use.type === 'deployed' && use.all.length === 2 && use.chosen?.id;
    });
    assert.deepEqual(chosen, ids);
  }
  assert.deepEqual(logged, []);
});

test('recognizes the generated Secret of format 3, and its set', async () => {
  const { setWithGeneratedSecret: set, generatedSecret } = fixture('cluster', 'format-3') as Record<
    string,
    AnySet
  >;
  assert.deepEqual(findGeneratedSecret(set ?? {}), { name: 'db-credentials', keys: ['password'] });
  const api = new FakeApi();
  api.put('StatefulSet', 'db', set ?? {}, { metadata: { uid: 'db' } });
  api.put('Secret', 'db-credentials', generatedSecret ?? {});
  assert.equal(await api.run(await api.plan(deleting('nothing', db))), '');
  assert.deepEqual(api.writes, ['DELETE db', 'DELETE db-credentials']);
});

test('reads the count that format 5 notes on a stopped set', () => {
  const { stoppedSet } = fixture('cluster', 'format-5') as { stoppedSet: AnySet };
  assert.equal(readNote(stoppedSet)?.replicas, 5);
});

test('restores the backup of format 6 into a set whose restore it has interrupted', async () => {
  const { setInRestore, markedClaim } = fixture('cluster', 'format-6') as Record<string, AnySet>;
  const api = database({ ...postgres(), replicas: 0 });
  for (const name of ['db-0', 'db-1']) api.remove('Pod', name);
  api.put('StatefulSet', 'db', { spec: { minReadySeconds: 1 } }, setInRestore ?? {});
  api.put('Claim', 'data-db-0', markedClaim ?? {});
  const scaling = await api.plan({ type: 'scale', set: db, replicas: 2 });
  assert.equal(findRefusal(scaling)?.code, 'restore-unfinished');

  const folder = fileURLToPath(new URL('../fixtures/stored/format-6/backup', import.meta.url));
  const plan = await api.plan(restoring(folder));
  const { replicas, claims, secrets } = plan.steps[0] as RestoreStep;
  assert.deepEqual(
    [plan.risks.map(({ code }) => code), replicas, claims.length, secrets[0]?.patch],
    [['data-replaced', 'password-restored', 'stopped-meanwhile'], 2, 2, withPassword('fixture-password')],
  );
});

test('finds the namespace that format 7 stores for a folder whose repository lacks it', () => {
  const { choices } = open(fixture('workspaceState', 'format-7') as Values);
  const texts = {
    'db/db.yaml': 'apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: db}',
    'sync.yaml':
      "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nspec: {path: db, targetNamespace: '${NS}'}",
  };
  const files = Object.entries(texts).map(([path, text]) => ({
    uri: `file:///shop/${path}`,
    manifest: parse(text),
  }));
  const use = findUse(uri('db/db.yaml'), files, choices.overlaysIn('prod'));
  assert.equal(use.type === 'deployed' && use.chosen?.naming.namespace, 'prod');
});

test('finds the place for backups of format 6', () => {
  const { choices } = open(fixture('workspaceState', 'format-6') as Values);
  assert.equal(choices.backupPlace?.path, '/home/ada/backups');
});

test('rebuilds the base of an unsaved edit of format 4', async () => {
  const stored = fixture('workspaceState', 'format-4') as StoredEdits;
  const { get, logged } = open(stored);
  assert.deepEqual([get('unsavedEdits'), logged], [stored.unsavedEdits, []]);
  const { id, base } = stored.unsavedEdits[0] ?? assert.fail();
  const object = { kind: 'ConfigMap', data: { mode: 'fast' } };
  assert.deepEqual(await fromFingerprints(base, id, [object]), object);
});

test("doesn't store a value that it would drop at the next start", async () => {
  const memento = new FakeMemento({});
  const state = new StoredState(memento, workspaceFormats, assert.fail);
  // @ts-expect-error The key has another type.
  await assert.rejects(state.update('namespaces', 'shop'), /doesn't have its stored format/);
  await assert.rejects(state.update('lastScaffold', 'no URI'), /doesn't have its stored format/);
  assert.deepEqual(memento.values, {});
});

test('identifies servers and users like 1.0.0', () => {
  for (const { target, id } of cluster.fingerprints) assert.equal(clusterId(target), id);
  assert.deepEqual(open().clusterIds.all, released['kubesets.clusterIds']);
});

test('resumes a re-creation that 1.0.0 left after the deletion', async () => {
  const saved = open().savedSets.unfinished[1] ?? assert.fail();
  const api = apiWithSet();
  api.remove('StatefulSet', 'db');
  assert.equal(await api.run(await api.plan({ type: 'resume', saved })), '');
  assert.deepEqual(api.get('StatefulSet', 'db')?.spec, parseDefinition(saved).spec);
});

test('completes a set that 1.0.0 has marked as half re-created', async () => {
  const saved = open().savedSets.unfinished[0] ?? assert.fail();
  const api = apiWithSet();
  api.put('StatefulSet', 'db', cluster.halfRecreatedSet);
  assert.equal(await api.run(await api.plan({ type: 'resume', saved })), '');
  const { metadata, spec } = api.get('StatefulSet', 'db') ?? assert.fail();
  assert.deepEqual(metadata?.annotations, {});
  assert.deepEqual(spec?.template?.spec, parseDefinition(saved).spec?.template?.spec);
  assert.equal(spec?.updateStrategy?.rollingUpdate?.partition, 1);
});

test('continues and finishes a repair that 1.0.0 has begun', async () => {
  const { podInRepair } = cluster;
  assert.equal(repairSince(podInRepair.metadata?.labels), 1_800_000_001_000);
  assert.deepEqual(
    realContainers(podInRepair).map(({ image }) => image),
    ['app:1', 'init:1'],
  );
  const api = apiWithSet();
  api.put('Pod', 'db-1', podInRepair);
  const pod = { ...ref('Pod', 'db-1'), namespace: 'shop' };
  const continued = await api.plan({ type: 'repair', pod, container: 'main' });
  assert.deepEqual([continued.steps, continued.debugContainer], [[], 'repair-a847a5-1']);
  const { steps } = await api.plan({ type: 'finishRepair', pod });
  assert.deepEqual(
    steps.map(({ type }) => type),
    ['endRepair'],
  );
});

test('recognizes the temporary pods and the fields of 1.0.0 as its own', () => {
  assert.ok(isHelperName(cluster.helperJob.metadata.name));
  assert.equal(FIELD_MANAGER, cluster.fieldManager);
});

test('ignores a value of another shape, and reports it once without its content', () => {
  const keys = [...Object.keys(released), 'namespacesByContext', 'overlays.prod'];
  for (const key of keys) {
    for (const value of [null, 7, [['hunter2', 7]], { hunter2: ['hunter2'] }]) {
      const { get, logged, memento } = open({ [key]: value });
      assert.deepEqual(Object.keys(get(key) ?? {}), [], key);
      for (const other of keys) if (other !== key) assert.deepEqual(get(other), released[other]);
      get(key);
      assert.equal(logged.length, 1);
      assert.ok(logged[0]?.includes(`"${key}" is damaged`));
      assert.doesNotMatch(logged.join(), /hunter2/);
      assert.deepEqual(memento.get(key), value);
    }
  }
});

/** Yields copies of a value, in each of which one nested part is replaced. */
function* damaged(value: unknown): Iterable<unknown> {
  yield null;
  if (typeof value !== 'object' || value === null) return;
  for (const [name, part] of Object.entries(value)) {
    // The server validates the fields of a template.
    for (const other of name === 'heldTemplate' ? [null] : damaged(part))
      yield Object.assign(structuredClone(value), { [name]: other });
  }
}

test('keeps the intact entries beside an entry with any damaged field', () => {
  for (const key of ['forwards', 'unclosedVolumes', 'replacements', 'namespaces']) {
    const intact = released[key] as readonly unknown[];
    for (const entry of intact.flatMap((one) => [...damaged(one)]))
      assert.deepEqual(open({ [key]: [entry, ...intact] }).get(key), intact);
  }
  for (const key of ['charts', 'scaffold.mongodb', 'kubesets.clusterIds']) {
    const intact = released[key] as Values;
    for (const entry of Object.values(intact).flatMap((one) => [...damaged(one)]))
      assert.deepEqual(open({ [key]: { 'file:///other': entry, ...intact } }).get(key), intact);
  }
});

test('ignores a URI that VS Code rejects', () => {
  for (const text of ['a b:c', 'file:////c']) {
    const { choices } = open({ lastScaffold: text, charts: { [text]: { values: [] } } });
    assert.deepEqual([choices.lastScaffold, choices.selectedValues.length], [undefined, 2]);
  }
});

test('keeps each damaged saved set when other re-creations are saved', async () => {
  const [first = assert.fail(), second = assert.fail()] = open().savedSets.unfinished;
  const cut = [{ ...first, manifest: first.manifest.slice(0, -1) }];
  const { savedSets, memento } = open({ replacements: cut });
  await Promise.all([first, second].map((saved) => savedSets.update({ saved, isDone: false })));
  assert.deepEqual(savedSets.unfinished, [first, second]);

  await memento.update('replacements', first);
  await savedSets.update({ saved: second, isDone: true });
  assert.deepEqual(memento.get('damaged.replacements'), [cut, first]);
});

test('keeps no copy of an intact saved set beside a damaged one', async () => {
  const [first = assert.fail(), second = assert.fail()] = open().savedSets.unfinished;
  const cut = { ...first, manifest: first.manifest.slice(0, -1) };
  const { savedSets, memento } = open({ replacements: [cut, second] });
  await savedSets.update({ saved: second, isDone: true });
  assert.deepEqual(memento.get('damaged.replacements'), [[cut]]);
});

test('rejects a key that has no format', () => {
  assert.throws(() => open().get('other'), /no stored format/);
});
