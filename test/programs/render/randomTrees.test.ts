import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { loadAll } from 'js-yaml';
import { ensureKubectl } from '../../../dev/cluster/binaries.ts';
import { modelOf } from '../../../src/manifests/workspace/repository/model.ts';
import { setsOf } from '../../../src/manifests/workspace/repository/sets.ts';
import { parse } from '../../../src/manifests/yaml/parse.ts';
import { seeded } from '../../support/random.ts';
import { rounds, seed } from '../../support/seed.ts';
import { FROM, PATCHED_BY, RandomTree } from './randomTree.ts';
import { temporaryFolder, writeFiles } from './support.ts';

const kubectl = await ensureKubectl(console.error);
const ROOT = 'file:///repository/';
/** The plugins and patches of which only a build tells the result. */
const RENAMES = /(?:Prefix|Namespace)Transformer|\/metadata\/name/;

interface Built {
  readonly kind: string;
  readonly metadata: { name: string; namespace?: string; annotations: Record<string, string> };
}

/** Returns whether the model says "unknown" about a set of the tree. */
function compare({ files: texts, top }: RandomTree, built: readonly Built[]): boolean {
  const files = Object.entries(texts).map(([path, text]) => ({ uri: ROOT + path, manifest: parse(text) }));
  const [model, sets] = [modelOf(files), setsOf(ROOT + top, files)];
  const pathsOf = ({ origins }: (typeof sets)[number]) => origins.map(({ uri }) => uri.slice(ROOT.length));
  const builtFrom = ({ metadata: { annotations } }: Built) =>
    Object.entries(annotations).flatMap(([key, path]) =>
      key === FROM || key.startsWith(PATCHED_BY) ? path : [],
    );
  const line = (
    kind: string,
    { name, namespace }: { name: string; namespace?: string | undefined },
    paths: readonly string[],
  ) => `${kind} ${namespace}/${name} ${[...new Set(paths)].sort().join()}`;
  const unknown = new Set(sets.filter(({ isCertain }) => !isCertain).map((set) => pathsOf(set)[0]));
  assert.ok(
    unknown.size === 0 || Object.values(texts).some((text) => RENAMES.test(text)),
    'a needless unknown',
  );
  const known = built.filter(({ metadata }) => !unknown.has(metadata.annotations[FROM]));
  assert.deepEqual(
    sets
      .filter((set) => !unknown.has(pathsOf(set)[0]))
      .map((set) => line(set.kind, set, pathsOf(set)))
      .sort(),
    known.map((set) => line(set.kind, set.metadata, builtFrom(set))).sort(),
  );
  for (const path of built.flatMap(builtFrom)) {
    assert.ok(model.inputsOf(ROOT + top).includes(ROOT + path), `${path} is an input`);
    assert.ok(model.outermost(ROOT + path).includes(`${ROOT}${top}/kustomization.yaml`), `${path} is used`);
    assert.equal(model.listsAsPatch(ROOT + path), path.includes('/patch'), `the role of ${path}`);
  }
  for (const { metadata } of known) {
    const path = metadata.annotations[FROM] ?? '';
    const [written] = loadAll(texts[path] ?? '') as Built[];
    const namespaces = model.namespacesOf(ROOT + path, written?.metadata.namespace);
    assert.ok(namespaces.includes(metadata.namespace), `the namespace of ${path}`);
  }
  return unknown.size > 0;
}

test('the model of random trees agrees with kubectl kustomize, or says "unknown"', async (t) => {
  const [root, random, wanted] = [await temporaryFolder(t), seeded(seed), rounds(60, 1000)];
  let [compared, unknown, refused] = [0, 0, 0];
  while (compared < wanted) {
    const tree = new RandomTree(random);
    const folder = join(root, String(compared + refused));
    await writeFiles(folder, tree.files);
    const { status, stdout } = spawnSync(kubectl, ['kustomize', join(folder, tree.top)], {
      encoding: 'utf8',
    });
    // A tree can have two sets with one name, or a patch for a deleted set.
    if (status !== 0) {
      assert.ok(++refused < 2 * wanted, 'kubectl refuses most trees');
      continue;
    }
    try {
      unknown += Number(compare(tree, loadAll(stdout) as Built[]));
    } catch (error) {
      t.diagnostic(JSON.stringify(tree, undefined, 1));
      throw error;
    }
    compared++;
  }
  t.diagnostic(`${compared} trees, ${unknown} with an unknown set. kubectl refused ${refused} others.`);
});
