import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from '../../../../../src/manifests/yaml/parse.ts';
import { languages } from '../../../../support/fakeVscode.ts';
import { fakeWindow, uriOf } from '../../../targets/fakeWindow.ts';

const { commands } = await import('../../../../../src/commands.ts');
const { registerSetActions } =
  await import('../../../../../src/features/editor/lensesAndActions/setActions.ui.ts');

const web = 'apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: web}\n';

interface Provider {
  provideCodeActions(document: object, range: object, context: object): Promise<{ title: string }[]>;
}

/** Returns the lightbulb's titles for a workload that the cluster lacks, and that Flux deploys. */
async function titles(fields: string): Promise<string[]> {
  const { overlays } = fakeWindow({
    'app/web.yaml': web,
    'flux.yaml': `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nspec: {path: app, ${fields}}`,
  });
  const { promise, resolve } = Promise.withResolvers<Provider>();
  Object.assign(languages, { registerCodeActionsProvider: (_: unknown, one: Provider) => resolve(one) });
  registerSetActions({
    commands,
    overlays,
    documents: { get: () => parse(web) } as never,
    cluster: { live: undefined, hasSet: () => Promise.resolve(false) },
    setTargets: { known: (_file, _use, written) => [written] },
  });
  const document = { uri: uriOf('app/web.yaml'), offsetAt: () => 0 };
  return (await (await promise).provideCodeActions(document, {}, {})).map(({ title }) => title);
}

test("the lightbulb doesn't offer Apply for a folder that Flux would change", async () => {
  assert.deepEqual(await titles('interval: 1m'), ['Apply Manifest…']);
  assert.deepEqual(await titles('images: [{name: app, newTag: "2"}]'), []);
});
