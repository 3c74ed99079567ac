import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkoutAt } from '../../../../src/manifests/workspace/repository/checkout.ts';
import { modelOf } from '../../../../src/manifests/workspace/repository/model.ts';
import { parse } from '../../../../src/manifests/yaml/parse.ts';

const checkout = checkoutAt(
  'file:///home/apps/fleet',
  '[remote "origin"]\n\turl = git@example.com:me/fleet.git\n',
);
const object = (apiVersion: string, kind: string, spec: string): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: a}\nspec: {${spec}}\n---\n`;
const argo = (source: string, repository = 'fleet'): string =>
  object(
    'argoproj.io/v1alpha1',
    'Application',
    `source: {repoURL: 'https://example.com/team/${repository}/', ${source}}, destination: {namespace: shop}`,
  );
const flux = (more: string, repository = 'fleet', kind = 'GitRepository'): string =>
  object('source.toolkit.fluxcd.io/v1', kind, `url: 'https://example.com/team/${repository}.git'`) +
  object(
    'kustomize.toolkit.fluxcd.io/v1',
    'Kustomization',
    `targetNamespace: shop, sourceRef: {kind: ${kind}, name: a}, ${more}`,
  );

/** Returns the files that an applier takes to its namespace. */
function deployedBy(applier: string): string {
  const paths = ['top.yaml', 'apps/a.yaml', 'apps/b.yaml', 'apps/db/c.yaml', 'fleet/d.yaml'];
  const uriOf = (path: string): string => `${checkout.root}/${path}`;
  const model = modelOf([
    { uri: uriOf('clusters/sync.yaml'), manifest: parse(applier), checkout },
    // Dapr's kind has the name of Kustomize's.
    ...paths.map((path) => ({
      uri: uriOf(path),
      manifest: parse(object('dapr.io/v1alpha1', 'Component', '')),
    })),
  ]);
  return paths.filter((path) => model.namespaceOf(uriOf(path), undefined) === 'shop').join(' ');
}

test("a path starts in the applier's checkout, whatever the folders around that are called", () => {
  assert.equal(deployedBy(flux('path: ./apps')), 'apps/a.yaml apps/b.yaml apps/db/c.yaml');
  assert.equal(deployedBy(argo('path: fleet')), 'fleet/d.yaml');
  assert.equal(deployedBy(argo('path: .')), 'top.yaml');
});

test('an applier of another repository, or of the root of an artifact, deploys nothing here', () => {
  assert.equal(deployedBy(flux('path: ./apps', 'podinfo')), '');
  assert.equal(deployedBy(argo('path: apps', 'podinfo')), '');
  assert.equal(deployedBy(flux('path: ./', 'fleet', 'OCIRepository')), '');
});

test('an Application selects the files of its folder', () => {
  assert.equal(deployedBy(argo('path: apps')), 'apps/a.yaml apps/b.yaml');
  assert.equal(
    deployedBy(argo("path: apps, directory: {recurse: true, exclude: 'b.*'}")),
    'apps/a.yaml apps/db/c.yaml',
  );
  assert.equal(
    deployedBy(argo("path: apps, directory: {recurse: true, include: '{b.yaml,db/*}'}")),
    'apps/b.yaml apps/db/c.yaml',
  );
});
