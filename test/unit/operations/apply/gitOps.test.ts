import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fakeWindow, type Files, uriOf } from '../../targets/fakeWindow.ts';

const { openManifests } = await import('../../../../src/operations/apply/manifestDocument.ui.ts');
const { findTarget } = await import('../../../../src/targets/findTarget.ui.ts');

const object = (kind: string, rest = '', metadata = ''): string =>
  `apiVersion: v1\nkind: ${kind}\nmetadata: {name: a${metadata}}\n${rest}\n`;
const flux = (spec: string): string =>
  `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nspec: {path: db, targetNamespace: shop, ${spec}}`;
const VARIABLES = 'postBuild: {substituteFrom: [{kind: Secret, name: a}]}';
const KEY = 'decryption: {provider: sops}';

/** Returns where each object of the selected files would go. */
async function sent(files: Files, selected: readonly string[], needs: 'values' | 'names' = 'values') {
  const deps = fakeWindow(files);
  const uris = selected.map(uriOf);
  const target = await findTarget(deps as never, [uris[0], uris], { title: '', changes: true, needs });
  const manifests = await openManifests(target, deps.worker as never, needs);
  return manifests.flatMap(({ objects }) =>
    objects.map(({ namespace = target.where.namespace }) => namespace),
  );
}

const deployed = (spec: string, text: string, needs?: 'names') =>
  sent({ 'sync.yaml': flux(spec), 'db/a.yaml': text }, ['db/a.yaml'], needs);

test('refuses an object in which Flux substitutes, and names the variable without its default', async () => {
  for (const [rest, message] of [
    [
      "spec: {containers: [{args: ['${CACHE_PASSWORD}']}]}",
      '${CACHE_PASSWORD} in Pod "a", at spec.containers[0].args[0]',
    ],
    ['spec: {a: "echo ${name:=hunter2} now"}', '${name} in Pod "a", at spec.a'],
    ['spec: {"${KEY}": a}', '${KEY} in Pod "a", at spec'],
    ['spec: {a: "echo $${HOME}"}', '"$$" in Pod "a", at spec.a'],
  ])
    await assert.rejects(deployed(VARIABLES, object('Pod', rest)), { message: `Flux replaces ${message}.` });
});

test('sends an object that substitution and decryption leave as it is', async () => {
  const script = 'data: {run: "echo ${name}"}';
  const disabled = ', labels: {kustomize.toolkit.fluxcd.io/substitute: disabled}';
  for (const [spec, text] of [
    [`${VARIABLES}, ${KEY}`, object('ConfigMap', '# ${COMMENT}\ndata: {run: "echo $HOME $(NAME)"}')],
    [VARIABLES, object('ConfigMap', script, disabled)],
    [KEY, object('ConfigMap', script)],
  ] as const)
    assert.deepEqual(await deployed(spec, text), ['shop']);
  assert.deepEqual(await deployed(VARIABLES, object('ConfigMap', script), 'names'), ['shop']);
});

test('refuses a Secret with an encrypted file only if Flux decrypts it', async () => {
  const secret = object('Secret', `data: {a.env: ${btoa('A=ENC[AES256_GCM,data:abc,type:str]')}}`);
  await assert.rejects(deployed(KEY, secret), /Flux decrypts Secret "a"/);
  await assert.rejects(
    deployed(KEY, object('Secret', 'data: {a: "ENC[AES256_GCM,data:abc]"}')),
    /Flux decrypts/,
  );
  assert.deepEqual(await deployed(VARIABLES, secret), ['shop']);
});

test('gives the objects of each selected file the namespace that they would get alone', async () => {
  const files = {
    'sync.yaml': flux(''),
    'db/a.yaml': object('Pod'),
    'named.yaml': object('Pod', '', ', namespace: books'),
    'plain.yaml': object('Pod'),
  };
  assert.deepEqual(await sent(files, ['plain.yaml', 'db/a.yaml', 'named.yaml']), [
    'sidebar',
    'shop',
    'books',
  ]);
});
