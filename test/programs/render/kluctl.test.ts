import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { assertFindings, temporaryFolder, useRealPrograms } from './support.ts';

await useRealPrograms();

const seed = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: seed, annotations: {weight: 5}}';

for (const marker of ['.kluctl.yaml', '.kluctl.yml']) {
  test(`skips the files below a ${marker}, however they are given`, async (t) => {
    const files = {
      [`lab/${marker}`]: 'targets: [{name: lab}]\n',
      'lab/app/seed.yaml': seed,
      'lab/proxy/kustomization.yaml': 'resources: [helm-rendered.yaml, ../../base]\n',
      'base/kustomization.yaml': 'resources: []\nconfigMapGenerator: [{name: base}]\n',
      'lab2/seed.yaml': `${seed} ← value-unquoted\n`,
    };
    const root = await temporaryFolder(t, files);
    const below = join(root, 'lab/app/seed.yaml');
    for (const path of [root, join(root, 'lab/app'), below]) {
      const { skipped } = await assertFindings(root, files, [path, join(root, 'lab2')]);
      const [reason = ''] = [...skipped].find(([, names]) => names.includes(below)) ?? [];
      assert.match(reason, /Kluctl/);
    }
  });
}
