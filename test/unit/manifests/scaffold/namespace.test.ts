import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { catalogue } from '../../../../src/manifests/scaffold/catalogue.ts';
import { fluentd } from '../../../../src/manifests/scaffold/fluentd.ts';
import { scaffold } from '../../../../src/manifests/scaffold/scaffold.ts';

const random = (count: number): Uint8Array => new Uint8Array(count);
const label = /^ {4}# .*\n {4}pod-security\.kubernetes\.io\/enforce: privileged$/m;
const command = (namespace: string): string =>
  `# kubectl label --overwrite namespace ${namespace} pod-security.kubernetes.io/enforce=privileged\n`;

describe("a scaffold's namespace", () => {
  for (const system of catalogue()) {
    const isAgent = system.kind === 'DaemonSet';

    it(`${system.id}: is created if it is new, and labeled only for node agents`, () => {
      const { text } = scaffold(system, { namespace: 'shop' }, random, ['other']);
      assert.match(text, /^kind: Namespace$/m);
      assert.equal(label.test(text), isAgent);
    });

    it(`${system.id}: is left alone if it exists, with a comment for node agents`, () => {
      for (const namespace of ['shop', 'default', 'kube-system']) {
        const { text } = scaffold(system, { namespace }, random, ['shop']);
        assert.doesNotMatch(text, /^kind: Namespace$/m);
        assert.equal(text.includes(command(namespace)), isAgent);
      }
    });
  }

  it('is left alone if it belongs to Elasticsearch', () => {
    const { text } = scaffold(fluentd(), { output: 'scaffold' }, random);
    assert.doesNotMatch(text, /^kind: Namespace$/m);
    assert.ok(text.includes(command('elasticsearch')));
  });
});
