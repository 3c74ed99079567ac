import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { catalogue } from '../../../src/manifests/scaffold/catalogue.ts';
import { sharedCluster, type Cluster } from '../../../dev/cluster/cluster.ts';
import { allAnswers } from '../../support/answers.ts';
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

// Different systems run concurrently, because the tests mostly wait. The variants of one system run in
// sequence, because their pods can require the same node port.
describe('the scaffolds', { concurrency: 4 }, () => {
  for (const system of catalogue()) {
    describe(system.id, { concurrency: false }, () => {
      it('has no findings and passes a strict dry run with all combinations of answers', async () => {
        await checks.inNamespace(async (namespace) => {
          for (const answers of allAnswers(system)) {
            assert.deepEqual(checks.linted(system, answers), [], JSON.stringify(answers));
            assert.ok((await checks.dryRun(system, answers, namespace)) > 1);
          }
        });
      });

      for (const answers of allAnswers(system)) {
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
