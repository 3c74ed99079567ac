import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  LintLoader,
  looksLikeManifest,
  type LintCode,
} from '../../../../../src/features/editor/diagnostics/lintLoader.ts';
import { parse } from '../../../../../src/manifests/yaml/parse.ts';

describe("the linter's code", () => {
  it("loads the linter's code once, when it is first needed", async () => {
    let loads = 0;
    let changes = 0;
    const loader = new LintLoader({
      log: { error: (message) => assert.fail(message) },
      load: () => {
        loads++;
        return import('../../../../../src/features/editor/diagnostics/lintCode.ts');
      },
    });
    loader.onDidChange(() => changes++);
    assert.equal(loads, 0);
    assert.equal(loader.code, undefined);
    const [first, second] = await Promise.all([loader.load(), loader.load()]);
    assert.ok(first && first === second && loader.code === first);
    assert.deepEqual([loads, changes, loader.failed], [1, 1, false]);
  });

  it('logs an error once if loading fails', async () => {
    const lines: string[] = [];
    let changes = 0;
    const loader = new LintLoader({
      log: { error: (message) => lines.push(message) },
      load: (): Promise<LintCode> => Promise.reject(new Error('Cannot find module extension-lintCode.js')),
    });
    loader.onDidChange(() => changes++);
    assert.equal(await loader.load(), undefined);
    assert.equal(await loader.load(), undefined);
    assert.equal(lines.length, 1);
    assert.match(lines[0] ?? '', /Couldn't load the linter.*Cannot find module extension-lintCode\.js/s);
    assert.deepEqual([changes, loader.failed], [1, true]);
  });
});

describe('looksLikeManifest', () => {
  for (const text of [
    'apiVersion: v1\nkind: Service\n',
    'kind: Service\n',
    '# c\n---\n"kind" : x\n',
    '{"apiVersion": "v1", "kind": "Service"}',
    'Kind: DaemonSet\n',
    'a: 1\n---\napiVersion: v1\nkind: [\n',
  ])
    it(`returns true for ${JSON.stringify(text)}`, () => assert.equal(looksLikeManifest(parse(text)), true));
  for (const text of ['', '# kind: x\n', 'services:\n  web:\n    kind: x\n', '- hosts: all\n', 'kinds: 1\n'])
    it(`returns false for ${JSON.stringify(text)}`, () =>
      assert.equal(looksLikeManifest(parse(text)), false));
});
