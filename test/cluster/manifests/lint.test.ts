import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRuleDocs } from '../../../scripts/lib/ruleDocs.ts';
import { catalogue } from '../../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../../src/manifests/scaffold/scaffold.ts';
import { Agreement, documentsOf, judgeOf, mutants, shown } from '../../support/agreement.ts';
import { renderRules } from '../../../src/render/rules.ts';
import { allAnswers } from '../../support/answers.ts';
import { rounds, seed } from '../../support/seed.ts';

const random = (count: number): Uint8Array => Uint8Array.from({ length: count }, (_, i) => i * 7);
/**
 * The fraction of tolerated false errors. A random seed may hit quirks of the server that we don't know about
 * yet.
 */
const allowed = rounds(0, 0.005);

const judge = judgeOf('lint');

// The examples for charts are templates and values. The tests in ../render run them through Helm.
const plainRules = [...readRuleDocs()].filter(([code]) => !renderRules.some((rule) => rule.code === code));

/** The scaffolds and the examples from the rule documentation. */
const documents = [
  ...plainRules.flatMap(([, { incorrect, correct }]) => [incorrect, correct]),
  ...[...catalogue('StatefulSet'), ...catalogue('DaemonSet')].flatMap((system) =>
    allAnswers(system).map((answers) => scaffold(system, answers, random).text),
  ),
].flatMap(documentsOf);

test('agrees with the API server on all scaffolds and examples of rules', async (t) => {
  const agreement = new Agreement();
  for (const text of new Set(documents)) await agreement.add(judge(), text, 'an example');
  t.diagnostic(String(agreement));
  assert.equal(agreement.falseAlarms.length, 0, `not rejected:${shown(agreement.falseAlarms)}`);
  assert.equal(agreement.missed.length, 0, `not found:${shown(agreement.missed)}`);
  assert.ok(agreement.rejected > 20 && agreement.accepted > 100, String(agreement));
});

test('agrees with the API server on random changes to the scaffolds and examples', async (t) => {
  const bases: string[] = [];
  for (const text of new Set(documents)) if ((await judge().verdict(text))?.accepted) bases.push(text);
  const agreement = new Agreement();
  for (const { text, operator, path } of mutants(bases, seed, rounds(400, 1500))) {
    await agreement.add(judge(), text, `${operator} ${path}`);
  }
  const { falseAlarms, accepted } = agreement;
  const alarms = falseAlarms.length > 0 ? `\nnot rejected:${shown(falseAlarms)}` : '';
  t.diagnostic(`${String(agreement)}${alarms}`);
  assert.ok(falseAlarms.length <= accepted * allowed, `seed ${seed}${alarms}`);
  assert.ok(agreement.recall >= 0.98, `seed ${seed}, ${String(agreement)}${shown(agreement.missed)}`);
  assert.ok(agreement.location >= 0.95, `seed ${seed}, ${String(agreement)}${shown(agreement.elsewhere)}`);
});
