import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Emitter } from '../../../src/base/emitter.ts';
import { renderRequests } from '../../../src/render/protocol.ts';
import { type Uri, workspace } from '../../support/fakeVscode.ts';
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
