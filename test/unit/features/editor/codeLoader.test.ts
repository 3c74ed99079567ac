import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CodeLoader, type ManifestCode } from '../../../../src/features/editor/codeLoader.ts';

describe('CodeLoader', () => {
  it('loads the code once, when it is first needed', async () => {
    let loads = 0;
    let changes = 0;
    const loader = new CodeLoader({
      log: { error: (message) => assert.fail(message) },
      load: () => {
        loads++;
        return import('../../../../src/features/editor/manifestCode.ts');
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
    const loader = new CodeLoader({
      log: { error: (message) => lines.push(message) },
      load: (): Promise<ManifestCode> =>
        Promise.reject(new Error('Cannot find module extension-manifestCode.js')),
    });
    loader.onDidChange(() => changes++);
    assert.equal(await loader.load(), undefined);
    assert.equal(await loader.load(), undefined);
    assert.equal(lines.length, 1);
    assert.match(lines[0] ?? '', /Couldn't load the linter.*Cannot find module extension-manifestCode\.js/s);
    assert.deepEqual([changes, loader.failed], [1, true]);
  });
});
