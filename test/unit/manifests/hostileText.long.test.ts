import { after, before, describe, test } from 'node:test';
import { visible } from '../../../src/base/visible.ts';
import { complete } from '../../../src/manifests/language/complete.ts';
import docs from '../../../src/manifests/language/fieldDocs.json' with { type: 'json' };
import { hoverAt } from '../../../src/manifests/language/hover.ts';
import { lint } from '../../../src/manifests/lint/lint.ts';
import { parse } from '../../../src/manifests/yaml/parse.ts';
import { Names } from '../../../src/manifests/workspace/names.ts';
import { Scope } from '../../../src/manifests/workspace/scope.ts';
import { growsLinearly } from '../../support/growth.ts';
import { hostile, hostileStructures, hostileText } from '../../support/hostileYaml.ts';
import { amount } from '../../support/randomYaml.ts';
import { fc } from '../../support/fastCheck.ts';

const uri = 'file:///work/a.yaml';

/**
 * Everything that the editor does with an open file, even in Restricted Mode. Each function returns the work
 * to measure.
 */
const steps: Readonly<Record<string, (text: string) => () => unknown>> = {
  parsing: (text) => () => parse(text),
  'parsing after an edit': (text) => {
    const parsed = parse(text);
    // Insert a whole invalid line. An edit within a line could cause a syntax error at only one of the sizes.
    const middle = text.lastIndexOf('\n', text.length >> 1) + 1;
    return () => parse(`${text.slice(0, middle)}]\n${text.slice(middle)}`, parsed);
  },
  linting: (text) => {
    const file = { uri, manifest: parse(text) };
    return () => lint(file, [], { maxFindings: 1000 });
  },
  'computing fixes': (text) => {
    const findings = lint({ uri, manifest: parse(text) }, [], { maxFindings: 1000 });
    return () => findings.slice(0, 8).forEach((finding) => finding.fixes?.());
  },
  completion: (text) => {
    const below = `${text.trimEnd()}\n      `;
    const file = { uri, manifest: parse(below) };
    const scope = new Scope(file, []);
    const places = [text.length >> 1, text.trimEnd().length, below.length];
    return async () => {
      for (const offset of places) await complete({ file, scope, offset, fields: true });
    };
  },
  hover: (text) => {
    const manifest = parse(text);
    return () => [text.length >> 1, text.length - 2].map((offset) => hoverAt(manifest, offset, docs));
  },
  'finding names': (text) => {
    const file = { uri, manifest: parse(text) };
    return () => {
      const names = new Names([file]);
      for (const offset of [text.length >> 1, text.length - 8]) {
        const name = names.at(uri, offset);
        if (name) names.same(name);
      }
    };
  },
};

async function allGrowLinearly(title: string, text: (n: number) => string, size: number): Promise<void> {
  for (const [step, prepare] of Object.entries(steps)) {
    const work = { 1: prepare(text(size)), 4: prepare(text(size * 4)) };
    await growsLinearly(`${step}, ${title}`, (times) => work[times]());
  }
}

describe('takes linear time for hostile manifests', () => {
  const { stackTraceLimit } = Error;
  before(() => void (Error.stackTraceLimit = 0));
  after(() => void (Error.stackTraceLimit = stackTraceLimit));

  for (const [title, text] of Object.entries(hostileStructures)) {
    test(title, () => allGrowLinearly(title, text, 6000));
  }

  test('takes linear time for exclamation marks', () =>
    allGrowLinearly(
      'exclamation marks',
      (n) => hostileText({ place: 'value', piece: '!', end: ' x' }, n),
      7,
    ));

  test('takes linear time for random repeated characters', async () => {
    const property = fc.property(hostile, (one) =>
      allGrowLinearly(JSON.stringify(one), (n) => hostileText(one, n), 6000),
    );
    await fc.assert(property, { numRuns: amount(0.4).numRuns, endOnFailure: true });
  });
});

test('takes linear time to show a long run of spaces', () =>
  growsLinearly('spaces', (times) => visible(' '.repeat(50_000 * times))));
