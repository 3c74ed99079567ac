import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import {
  sharedCluster,
  testNamespace,
  type Cluster,
  type TestNamespace,
} from '../../../dev/cluster/cluster.ts';
import { documentsOf } from '../../support/agreement.ts';
import { Judge } from '../../support/judge.ts';
import { findingsOf, withFirstFixes, lintFixtures } from '../../support/lintFixtures.ts';

/** Mistakes without a quick fix. */
const undecided = ['mongodb-port-out-of-range', 'mongodb-service-address'];

/** Returns one flag per document, which is true if the linter reports an error. */
function refusedByUs(text: string): readonly boolean[] {
  const errors = findingsOf(text).filter(
    // The server rejects duplicate keys. The linter only warns about them, because kubectl sends just the
    // last one.
    ({ code, basis, severity }) => (basis === 'api' && severity === 'error') || code === 'duplicate-key',
  );
  return documentsOf(text).map((_, index) => errors.some(({ document }) => document === index));
}

describe("the tutorial's manifests with typical mistakes", () => {
  let cluster: Cluster;
  let namespace: TestNamespace;
  let judge: Judge;

  before(async () => {
    cluster = await sharedCluster();
    namespace = await testNamespace(cluster, 'fixtures');
    judge = new Judge(cluster.kubeconfig, namespace.name);
  });

  after(async () => {
    judge?.close();
    await namespace?.remove();
    await cluster?.stop();
  });

  /** Returns the server's error for each document, or '' if it accepts the document. */
  async function serverErrors(text: string): Promise<readonly string[]> {
    const errors: string[] = [];
    for (const document of documentsOf(text)) {
      const verdict = await judge.verdict(document);
      if (verdict) errors.push(verdict.message);
      else errors.push(await kubectlError(document));
    }
    return errors;
  }

  /** Returns kubectl's error for a document. kubectl rejects unknown kinds before they reach the server. */
  async function kubectlError(document: string): Promise<string> {
    const args = ['create', '-n', namespace.name, '--validate=strict', '--dry-run=server', '-f', '-'];
    const { code, stderr } = await cluster.kubectl(args, { input: document });
    return code === 0 ? '' : stderr;
  }

  for (const { name, text } of lintFixtures()) {
    it(`${name}: reports errors exactly in the documents that the server rejects`, async () => {
      const errors = await serverErrors(text);
      assert.deepEqual(
        refusedByUs(text),
        errors.map((message) => message !== ''),
        errors.join('\n'),
      );
    });

    it(`${name}: is accepted by the server after the quick fixes`, async () => {
      const fixed = withFirstFixes(text);
      const errors = (await serverErrors(fixed)).join('');
      if (undecided.includes(name)) assert.notEqual(errors, '', 'has a single correction now');
      else assert.equal(errors, '', fixed);
    });
  }
});
