import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { parse } from '../../../src/manifests/yaml/parse.ts';
import { catalogue } from '../../../src/manifests/scaffold/catalogue.ts';
import { scaffoldFiles } from '../../../src/manifests/scaffold/scaffold.ts';
import { sharedCluster, type Cluster } from '../../../dev/cluster/cluster.ts';
import { allAnswers, podAnswers } from '../../support/answers.ts';
import { ScaffoldChecks } from '../../support/scaffoldChecks.ts';

let cluster: Cluster;
let checks: ScaffoldChecks;

before(async () => {
  cluster = await sharedCluster();
  checks = new ScaffoldChecks(cluster);
});

after(async () => {
  await cluster?.stop();
});

// Different systems run concurrently, because the tests mostly wait. The variants of one system run in sequence, because their pods can
// require the same node port.
describe('the scaffolds', { concurrency: 4 }, () => {
  for (const system of catalogue()) {
    describe(system.id, { concurrency: false }, () => {
      it('has no findings and passes a strict dry run with all combinations of answers', async () => {
        await checks.inNamespace(async (namespace) => {
          for (const answers of allAnswers(system).filter(({ layout }) => layout === 'one')) {
            assert.deepEqual(checks.linted(system, answers), [], JSON.stringify(answers));
            assert.ok((await checks.dryRun(system, { ...answers, size: '3Gi' }, namespace)) > 1);
          }
        });
      });

      for (const answers of podAnswers(system)) {
        const what =
          system.kind === 'StatefulSet'
            ? 'pods become ready with bound claims'
            : 'runs on the expected nodes';
        it(`${JSON.stringify(answers)}: ${what}`, async (t) => {
          t.diagnostic(await checks.run(system, answers));
        });
      }
    });
  }
});

describe('separate files for each object', () => {
  it('kubectl kustomize returns the same objects in the same order', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'kubesets-kustomize-'));
    try {
      for (const system of catalogue()) {
        const answers = { ...podAnswers(system).at(-1), layout: 'each' };
        const { files, whole } = scaffoldFiles(system, answers, (n) => new Uint8Array(n), system.id);
        for (const { path, text } of files) {
          await mkdir(dirname(join(folder, path)), { recursive: true });
          await writeFile(join(folder, path), text);
        }
        const built = await cluster.must(['kustomize', join(folder, system.id)]);
        const objects = (text: string): readonly unknown[] =>
          parse(text).documents.flatMap((document) => document.objects.map((object) => object.toJs()));
        assert.deepEqual(objects(built), objects(whole.text), system.id);
      }
    } finally {
      await rm(folder, { recursive: true });
    }
  });
});
