import assert from 'node:assert/strict';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { kustomizeFailure } from '../../../src/render/kustomize/kustomizeErrors.ts';
import { Repositories, Repository } from '../../../src/render/repository.worker.ts';
import { indexSources } from '../../../src/render/trace.ts';

// Kustomize and Node.js write the drive letter in upper case, and VS Code in lower case. The tests of
// repositories meet one only on Windows.

const asInVscode = (path: string): string => path.replace(/^[A-Z]:/, (drive) => drive.toLowerCase());

test('names the missing file of a kustomization', () => {
  const files = indexSources([
    { uri: 'file:///c:/shop/kustomization.yaml', text: 'resources: [extra.yaml]' },
  ]);
  const error = String.raw`accumulating resources: evalsymlink failure on 'C:\shop\extra.yaml' : CreateFile`;
  assert.equal(kustomizeFailure(files, error).message, '"extra.yaml" doesn\'t exist.');
});

test('a repository contains the path of a missing file', () => {
  const root = join(homedir(), 'shop');
  const repository = new Repository(asInVscode(root), true);
  assert.equal(repository.contains(join(root, 'login.env')), true);
  assert.equal(repository.contains(`${root}-2`), false);
});

test('the home folder is no repository', async () => {
  const home = asInVscode(homedir());
  const { root } = await new Repositories().around(join(home, 'shop'), [home]);
  assert.equal(root, join(home, 'shop'));
});
