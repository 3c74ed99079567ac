import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { lint } from '../../../../src/manifests/lint/lint.ts';
import { applyEdits } from '../../../../src/base/text.ts';
import { LintCache } from '../../../../src/manifests/lint/cache.ts';
import type { Finding } from '../../../../src/manifests/lint/rule.ts';
import { parse, type Manifest } from '../../../../src/manifests/yaml/parse.ts';
import { amount, versions, yamlEdit, yamlText } from '../../../support/randomYaml.ts';
import { fc } from '../../../support/fastCheck.ts';

// Running all rules is slow, so use fewer rounds than the parser tests do.
const { numRuns, each } = amount(0.3);
const uri = 'file:///typed.yaml';

const { stackTraceLimit } = Error;
before(() => void (Error.stackTraceLimit = 0));
after(() => void (Error.stackTraceLimit = stackTraceLimit));

test('returns the same findings with and without a cache, and only ranges in the document', async () => {
  await fc.assert(
    fc.property(yamlText, fc.array(yamlEdit, { minLength: each, maxLength: each }), (start, edits) => {
      const cache = new LintCache();
      let manifest = parse(start);
      for (const text of versions(start, edits)) {
        manifest = parse(text, manifest);
        const cached = lint({ uri, manifest }, [], { cache });
        assert.deepEqual(cached.map(plain), lint({ uri, manifest: parse(text) }, [], {}).map(plain));
        for (const finding of cached) inside(finding, manifest);
      }
    }),
    { numRuns },
  );
});

test('returns the same fixes with and without a cache', async () => {
  await fc.assert(
    fc.property(yamlText, fc.array(yamlEdit, { minLength: 5, maxLength: 5 }), (start, edits) => {
      const cache = new LintCache();
      let manifest = parse(start);
      lint({ uri, manifest }, [], { cache });
      for (const text of versions(start, edits)) {
        manifest = parse(text, manifest);
        const cached = lint({ uri, manifest }, [], { cache });
        const uncached = lint({ uri, manifest: parse(text) }, [], {});
        assert.deepEqual(
          cached.map(({ fixes }) => fixes?.()),
          uncached.map(({ fixes }) => fixes?.()),
        );
      }
    }),
    { numRuns: Math.ceil(numRuns / 2) },
  );
});

test('fixes treat a byte order mark inside the text as part of a key', () => {
  const text = `\n\uFEFFapiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: db}\n`;
  const found = lint({ uri, manifest: parse(text) }, [], {}).find(
    ({ code }) => code === 'api-version-missing',
  );
  const [fix] = found?.fixes?.() ?? [];
  assert.equal(applyEdits(text, fix?.edits ?? []), `\napiVersion: apps/v1\n${text.slice(1)}`);
});

test('inserts apiVersion before the anchor of the first key', () => {
  const text = '&a kind: StatefulSet\nmetadata: {name: db}\n';
  const findings = lint({ uri, manifest: parse(text) }, [], {});
  const [fix] = findings.find(({ code }) => code === 'api-version-missing')?.fixes?.() ?? [];
  assert.equal(applyEdits(text, fix?.edits ?? []), `apiVersion: apps/v1\n${text}`);
});

function plain({ fixes, message, ...rest }: Finding): object {
  assert.ok(message.length > 0);
  return { ...rest, message, fixes: fixes !== undefined };
}

function inside({ code, range, related, document }: Finding, { text, documents }: Manifest): void {
  const own = documents[document]?.range;
  assert.ok(own, code);
  assert.ok(own.start <= range.start && range.start <= range.end && range.end <= own.end, code);
  for (const other of related ?? []) {
    assert.ok(
      0 <= other.range.start && other.range.start <= other.range.end && other.range.end <= text.length,
      code,
    );
  }
}
