import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import type { V1StatefulSet } from '@kubernetes/client-node';
import { loadAll } from 'js-yaml';
import { UserError } from '../../../../src/base/errors.ts';
import { lint } from '../../../../src/manifests/lint/lint.ts';
import { parse, type Manifest } from '../../../../src/manifests/yaml/parse.ts';
import { catalogue } from '../../../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../../../src/manifests/scaffold/scaffold.ts';
import type { Answers, ScaffoldDefinition } from '../../../../src/manifests/scaffold/definition.ts';
import { findGeneratedSecret } from '../../../../src/state/needs/references.ts';
import { allAnswers } from '../../../support/answers.ts';

const random = (count: number): Uint8Array => crypto.getRandomValues(new Uint8Array(count));
const same = (count: number): Uint8Array => new Uint8Array(count);

function system(id: string): ScaffoldDefinition {
  const found = catalogue().find((s) => s.id === id);
  assert.ok(found);
  return found;
}

/** Returns the linter's findings, as `code path`. */
function findings(manifest: Manifest): string[] {
  return lint({ uri: 'file:///x.yaml', manifest }, []).map(({ code, path }) => `${code} ${path}`);
}

/** Returns true if the scaffold requires a Secret that the user must create. */
function needsSecret(answers: Answers): boolean {
  return (answers['output'] ?? 'stdout') !== 'stdout';
}

describe('catalogue', () => {
  it('lists each scaffold once, for its kind of workload, with the generic one last', () => {
    const ids = catalogue().map(({ id }) => id);
    assert.equal(new Set(ids).size, ids.length);
    for (const kind of ['StatefulSet', 'DaemonSet'] as const) {
      assert.ok(catalogue(kind).every((definition) => definition.kind === kind));
      assert.equal(catalogue(kind).at(-1)?.id, kind.toLowerCase());
    }
  });

  for (const each of catalogue()) {
    for (const answers of allAnswers(each)) {
      it(`${each.id} ${JSON.stringify(answers)}: is tidy, and knows where its workload starts`, () => {
        const { text, workloadLine } = scaffold(each, answers, random);
        const [first] = loadAll(text.split('\n').slice(workloadLine).join('\n')) as V1StatefulSet[];
        assert.equal(first?.kind, each.kind);
        assert.ok(text.endsWith('\n') && !text.endsWith('\n\n'));
        assert.ok(!text.includes('\t'));
        assert.deepEqual(
          text
            .split('\n')
            .filter((line) => (line.length > 120 && !line.startsWith('# kubectl ')) || line.endsWith(' ')),
          [],
        );
      });
    }
    it(`${each.id}: has no findings`, () => {
      for (const answers of allAnswers(each)) {
        const renamed: readonly Answers[] = [
          {},
          { name: 'a1', namespace: 'default' },
          { namespace: '2026-11-23' },
        ];
        for (const names of renamed) {
          const manifest = parse(scaffold(each, { ...answers, ...names }, random).text);
          assert.ok(manifest.documents.every(({ error, objects }) => !error && objects.length === 1));
          const unexpected = findings(manifest).filter(
            (finding) => !(needsSecret(answers) && /^reference-missing .*[sS]ecret/.test(finding)),
          );
          assert.deepEqual(unexpected, []);
        }
      }
    });
    it(`${each.id}: two scaffolds differ only in a cluster's ID`, () => {
      for (const answers of allAnswers(each)) {
        assert.equal(scaffold(each, answers, same).text, scaffold(each, answers, same).text);
        const [one = [], two = []] = [1, 2].map(() => scaffold(each, answers, random).text.split('\n'));
        const differing = one.filter((line, i) => line !== two[i]);
        for (const line of differing) assert.match(line, /^ {14}value: "[\w-]{22}"$/);
      }
    });
    it(`${each.id}: has no password, and its command creates the Secret that Apply would generate`, () => {
      for (const answers of allAnswers(each)) {
        const { text } = scaffold(each, answers, random);
        assert.doesNotMatch(
          text,
          /^kind: Secret$|changeme|admin123|password: "?(?:password|root|secret)\b/im,
        );
        const set =
          (loadAll(text) as V1StatefulSet[]).find(({ kind }) => kind === each.kind) ?? assert.fail();
        const secret = findGeneratedSecret(set);
        const [, namespace, name] = /^# kubectl -n (\S+) create secret generic (\S+)/m.exec(text) ?? [];
        const keys = [...text.matchAll(/--from-literal=([\w-]+)/g)].map(([, key]) => key);
        assert.deepEqual(
          [namespace, name, keys.sort()],
          [secret && set.metadata?.namespace, secret?.name, secret?.keys.toSorted() ?? []],
        );
      }
    });
    it(`${each.id}: has valid defaults`, () => {
      for (const question of each.questions) {
        if (question.type === 'text') assert.equal(question.validate(question.default), undefined);
        else assert.ok(question.options.some((option) => option.value === question.default));
      }
    });
  }
});

describe('scaffold', () => {
  it('rejects invalid answers', () => {
    const invalid = (error: unknown): boolean => error instanceof UserError && error.code === 'invalid';
    assert.throws(() => scaffold(system('mongodb'), { name: 'Mongo' }, random), invalid);
    assert.throws(() => scaffold(system('mongodb'), { name: 'x\ny: z' }, random), invalid);
    assert.throws(() => scaffold(system('mongodb'), { replicas: '2' }, random), invalid);
  });

  it("probes MySQL as a known user, so that the server doesn't log warnings", () => {
    const probes = scaffold(system('mysql'), {}, random).text.match(/"mysqladmin".*/g) ?? [];
    assert.deepEqual(
      probes.map((probe) => probe.includes('"-u", "root"')),
      [true, true],
    );
  });

  it("overrides the variable with which MongoDB's image refuses new kernels", () => {
    for (const replicas of ['1', '3', 'replicaSet']) {
      const { text } = scaffold(system('mongodb'), { replicas }, random);
      assert.match(text, /name: GLIBC_TUNABLES\n +value: glibc\.pthread\.rseq=1\n/);
    }
  });

  it('starts no large program in a probe that repeats', () => {
    for (const each of catalogue()) {
      for (const answers of allAnswers(each)) {
        const sets = loadAll(scaffold(each, answers, random).text) as Partial<V1StatefulSet>[];
        const commands = sets
          .flatMap(({ spec }) => spec?.template?.spec?.containers ?? [])
          .flatMap(({ readinessProbe, livenessProbe }) => [readinessProbe, livenessProbe])
          .flatMap((probe) => probe?.exec?.command ?? []);
        assert.doesNotMatch(commands.join(' '), /nodetool|cqlsh|mongosh|filebeat|java|\.sh\b/, each.id);
      }
    }
  });

  it('passes no password to a probe, a hook or an init container', () => {
    for (const each of catalogue()) {
      for (const answers of allAnswers(each)) {
        for (const { spec } of loadAll(scaffold(each, answers, random).text) as Partial<V1StatefulSet>[]) {
          const { containers = [], initContainers } = spec?.template?.spec ?? {};
          const checks = containers.map((one) => [
            one.startupProbe,
            one.readinessProbe,
            one.livenessProbe,
            one.lifecycle,
          ]);
          assert.doesNotMatch(JSON.stringify([checks, initContainers]), /password/i, each.id);
        }
      }
    }
  });

  it("lists the README's MongoDB first", () => {
    const topology = catalogue('StatefulSet')[0]?.questions.find((question) => question.type === 'choice');
    const readme = readFileSync(new URL('../../../../README.md', import.meta.url), 'utf8');
    assert.ok(readme.includes(`_MongoDB_ with ${topology?.options[0]?.label}`));
  });

  it('omits built-in namespaces, because they would be deleted with the manifest', () => {
    for (const namespace of ['default', 'kube-system']) {
      assert.ok(!scaffold(system('fluentd'), { namespace }, random).text.includes('kind: Namespace'));
    }
    assert.ok(scaffold(system('fluentd'), {}, random).text.includes('kind: Namespace'));
  });

  it('quotes names that YAML would read as numbers', () => {
    const { text } = scaffold(system('fluentd'), { name: '1', namespace: '2' }, random);
    assert.match(text, /name: "1"\n {2}namespace: "2"\n/);
    assert.match(text, /name: "1-2"\n/);
  });

  it('mentions that several replicas are independent databases', () => {
    assert.ok(scaffold(system('mongodb'), { replicas: '3' }, random).text.includes('independent databases'));
    assert.ok(!scaffold(system('mongodb'), { replicas: '1' }, random).text.includes('independent databases'));
  });

  it('tolerates the taints of the chosen nodes', () => {
    const text = (nodes: string): string => scaffold(system('fluentd'), { nodes }, random).text;
    assert.match(text('ordinary'), /tolerations: \[\] /);
    assert.match(text('controlPlane'), /tolerations:\n +- key: node-role\.kubernetes\.io\/control-plane\n/);
    assert.match(text('every'), /tolerations:\n +- operator: Exists /);
  });
});
