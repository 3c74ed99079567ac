import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { sharedCluster, testNamespace } from '../../../dev/cluster/cluster.ts';
import objects from '../../../snippets/kubernetes.json' with { type: 'json' };
import parts from '../../../snippets/parts.json' with { type: 'json' };
import { lint } from '../../../src/manifests/lint/lint.ts';
import { knownKind } from '../../../src/manifests/schema/kinds.ts';
import { parse } from '../../../src/manifests/yaml/parse.ts';
import { documentsOf } from '../../support/agreement.ts';
import { expandSnippet } from '../../support/expandSnippet.ts';
import { fc } from '../../support/fastCheck.ts';
import { resourcePath } from '../../support/judge.ts';
import { rounds } from '../../support/seed.ts';
import { accepted, completeAt } from '../../unit/manifests/language/support.ts';

const cluster = await sharedCluster();
const namespace = await testNamespace(cluster, 'snippets');
after(async () => {
  await namespace.remove();
  await cluster.stop();
});

const textOf = ({ body }: { body: readonly string[] }) => `${expandSnippet(body.join('\n'))}\n`;
const findings = (text: string) => lint({ uri: 'file:///snippet.yaml', manifest: parse(text) }, []);
const checked = new Set<string>();

/** A strict dry run also rejects a duplicate key. */
async function assertValid(text: string): Promise<void> {
  const faults = findings(text).filter(
    ({ severity, code }) => severity === 'error' || /twice|duplicate/.test(code),
  );
  assert.deepEqual(
    faults.map(({ message }) => message),
    [],
    `${faults[0]?.message}\n${text}`,
  );
  assert.doesNotMatch(text, /\$|- -|k8s-/);
  for (const document of documentsOf(text).filter((one) => !checked.has(one))) {
    const { apiVersion, kind, name = '' } = parse(document).documents[0]?.objects[0] ?? assert.fail(document);
    const path = resourcePath(knownKind(apiVersion, kind) ?? assert.fail(kind), namespace.name);
    await cluster.api.apply(`${path}/${name}`, document, '&fieldValidation=Strict&dryRun=All');
    checked.add(document);
  }
}

/** Returns what each snippet makes of a text if `k8s-` is typed on a new line, in any column. */
async function insertions(text: string, line: number): Promise<readonly { label: string; text: string }[]> {
  const lines = text.split('\n');
  const [above, below] = [lines.slice(0, line), lines.slice(line)];
  const indented = ['', '- '].flatMap((dash) => Array.from({ length: 8 }, (_, i) => '  '.repeat(i) + dash));
  const results = [];
  for (const start of line === lines.length - 1 ? [...indented, '---\n'] : indented) {
    const before = [...above, `${start}k8s-`].join('\n');
    const typed = [before, ...below].join('\n');
    for (const one of await completeAt(typed, before.length, { fields: false }))
      if (one.kind === 'part' || one.kind === 'object')
        results.push({ label: one.label, text: accepted(typed, one) });
  }
  // A second set of the same name differs from one that has been edited, and is marked for that.
  return results.filter(({ label }) => !text.includes(`\nkind: ${label}\n`) || !label.endsWith('Set'));
}

const initContainers = `      initContainers:
        - name: prepare
          image: registry.example/prepare:1.0.0
        - name: sidecar
          image: registry.example/sidecar:1.0.0
          restartPolicy: Always
`;
const sets = [objects['Kubernetes StatefulSet'], objects['Kubernetes DaemonSet']].map((snippet) =>
  textOf(snippet).replace('      containers:\n', `${initContainers}$&`),
);

describe('snippets', () => {
  for (const [name, snippet] of Object.entries(objects)) {
    it(`${name}: is valid with its defaults`, async () => {
      await assertValid(textOf(snippet));
      assert.deepEqual(
        findings(textOf(snippet)).filter(({ severity }) => severity === 'warning'),
        [],
      );
    });
  }

  it('are valid at every place that offers them, and each part is offered somewhere', async () => {
    const labels = new Set<string>();
    const bare = (text: string) =>
      text.replace(
        /^ {2}(?:volumeClaimTemplates|updateStrategy):\n(?: {4}.*\n)*|^ {10}volumeMounts:\n(?: {12}.*\n)*/gm,
        '',
      );
    for (const set of [...sets, ...sets.map(bare)]) {
      for (const line of set.split('\n').keys()) {
        for (const { label, text } of await insertions(set, line)) {
          labels.add(label);
          await assertValid(text);
        }
      }
    }
    assert.deepEqual(
      Object.values(parts).filter(({ prefix }) => !labels.has(prefix)),
      [],
    );
  });

  it('are valid in random sequences', async () => {
    const steps = fc.array(fc.tuple(fc.nat(), fc.nat()), { minLength: 20, maxLength: 20 });
    const property = fc.property(fc.constantFrom(...sets), steps, async (set, choices) => {
      let text = set;
      for (const [line, choice] of choices) {
        const offered = await insertions(text, line % text.split('\n').length);
        text = offered[choice % offered.length]?.text ?? text;
        await assertValid(text);
      }
    });
    await fc.assert(property, { numRuns: rounds(20, 300), endOnFailure: true });
  });
});
