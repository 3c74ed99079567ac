import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Emitter } from '../../../src/base/emitter.ts';
import { renderRequests } from '../../../src/render/protocol.ts';
import { fake, type Uri, window, workspace } from '../../support/fakeVscode.ts';
import { fakeWindow, type Files, uriOf } from './fakeWindow.ts';

const { SetTargets } = await import('../../../src/targets/setTargets.ui.ts');

const written = { kind: 'StatefulSet', name: 'web', namespace: undefined } as const;
const file = uriOf('app/web.yaml') as never;
const web = { 'app/web.yaml': 'apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: web}\n' };
const withEnv = {
  ...web,
  'app/kustomization.yaml': 'resources: [web.yaml]\nconfigMapGenerator: [{name: a, envs: [.env]}]',
};

/** Its fake worker builds one set, with the next of `names`. */
function open(files: Files, names: string[] = [], running = true) {
  const onDisk = new Emitter<Uri>();
  const none = new Emitter<Uri>().event;
  const watcher = {
    onDidChange: onDisk.event,
    onDidCreate: none,
    onDidDelete: none,
    dispose: () => undefined,
  };
  Object.assign(workspace, { createFileSystemWatcher: () => watcher });
  const deps = fakeWindow(files);
  const origins = [{ ...written, uri: String(file) }];
  const request = (type: { method: string }) =>
    type === renderRequests.overlaySets
      ? Promise.resolve([{ ...written, name: names.shift(), origins, isCertain: true }])
      : deps.worker.request(type);
  const targets = new SetTargets({
    ...deps,
    worker: { request, running },
    log: { error: assert.fail },
  });
  return {
    targets,
    overlays: deps.overlays,
    change: (path: string) => onDisk.fire(uriOf(path)),
    shown: async (): Promise<string | undefined> => {
      const use = await deps.overlays.useOf(file);
      targets.known(file, use, written);
      await nextTurn();
      return targets
        .known(file, use, written)
        ?.map(({ namespace = '', name }) => `${namespace}/${name}`)
        .join();
    },
  };
}

test('follows each input of a build, and no other file', async () => {
  const { shown, change } = open(withEnv, ['blue', 'green']);
  assert.equal(await shown(), '/blue');
  change('app/notes.md');
  assert.equal(await shown(), '/blue');
  change('app/.env');
  assert.equal(await shown(), '/green');
});

test("builds nothing for a CodeLens while the worker isn't running", async () => {
  assert.equal(await open(withEnv, ['blue'], false).shown(), undefined);
});

test("CodeLenses and their commands use an Application's namespace", async () => {
  const application =
    'apiVersion: argoproj.io/v1alpha1\nkind: Application\nspec: {source: {path: app}, destination: {namespace: audit}}';
  for (const files of [web, withEnv]) {
    const { shown, targets } = open({ ...files, 'argo.yaml': application }, ['web', 'web']);
    assert.equal(await shown(), 'audit/web');
    const { manifest } = await targets.resolve({ file, manifest: written });
    assert.deepEqual(manifest, { ...written, namespace: 'audit' });
  }
});

test("asks for a patched Application's namespace, and keeps the answer while a CodeLens shows it", async () => {
  const { shown, targets, overlays } = open({
    ...web,
    'argo/app.yaml':
      'apiVersion: argoproj.io/v1alpha1\nkind: Application\nspec: {source: {path: app}, destination: {namespace: staging}}',
    'argo/kustomization.yaml': 'resources: [app.yaml]\npatches: [{target: {kind: Application}, patch: "[]"}]',
  });
  const resolved = async (...answers: string[]) => {
    fake.answers = answers;
    return (await targets.resolve({ file, manifest: written })).manifest.namespace;
  };
  assert.equal(await shown(), undefined);
  await assert.rejects(resolved(), { code: 'cancelled' });
  assert.equal(await resolved('prod'), 'prod');
  assert.equal(await shown(), 'prod/web');
  assert.equal(await resolved('staging'), 'staging');
  assert.equal(await shown(), 'staging/web');

  const document = { uri: file } as never;
  window.visibleTextEditors = [{ document }];
  overlays.shownIn.set(document, 'file:///app#?staging');
  assert.equal(await resolved(), 'staging');
  const elsewhere = await overlays.useOf(file, 'dev');
  assert.equal(elsewhere.type === 'deployed' && elsewhere.chosen?.naming.isCertain, false);
});

test("a chosen namespace doesn't make a set lose its suffix", async () => {
  const { shown, targets } = open({
    ...web,
    'sync.yaml':
      'apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nspec: {path: app, nameSuffix: -eu, components: [a]}',
  });
  fake.answers = ['prod'];
  assert.equal((await targets.resolve({ file, manifest: written })).manifest.name, 'web-eu');
  assert.equal(await shown(), 'prod/web-eu');
});
