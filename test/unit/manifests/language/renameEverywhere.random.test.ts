import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { UserError } from '../../../../src/base/errors.ts';
import { applyEdits } from '../../../../src/base/text.ts';
import { rename } from '../../../../src/manifests/language/rename.ts';
import { lint } from '../../../../src/manifests/lint/lint.ts';
import { parse } from '../../../../src/manifests/yaml/parse.ts';
import { catalogue } from '../../../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../../../src/manifests/scaffold/scaffold.ts';
import { Names } from '../../../../src/manifests/workspace/names.ts';
import { placeOf } from '../../../../src/manifests/workspace/occurrence.ts';
import { allAnswers } from '../../../support/answers.ts';
import { fc } from '../../../support/fastCheck.ts';
import { rounds } from '../../../support/seed.ts';

const uri = 'file:///shop/set.yaml';
const fixtures = new URL('../../../fixtures/manifests/', import.meta.url);

function texts(): readonly (readonly [string, string])[] {
  const written = catalogue().flatMap((system) => {
    const answers = allAnswers(system).at(-1) ?? {};
    return [[system.id, scaffold(system, answers, (count) => new Uint8Array(count)).text] as const];
  });
  const read = readdirSync(fixtures)
    .filter((name) => name.endsWith('.yaml'))
    .map((name) => [name, readFileSync(new URL(name, fixtures), 'utf8')] as const);
  return [...written, ...read];
}

const fileOf = (text: string) => ({ uri, manifest: parse(text) });

function renamed(text: string, offset: number, name: string): string | undefined {
  try {
    return applyEdits(text, rename([fileOf(text)], uri, offset, name).get(uri) ?? []);
  } catch (error) {
    if (error instanceof UserError) return undefined;
    throw error;
  }
}

/** Omits `claim-unused`, which applies only to a claim that is named after a StatefulSet. */
const codesOf = (text: string): readonly string[] =>
  lint(fileOf(text), [])
    .map(({ code }) => code)
    .filter((code) => code !== 'claim-unused')
    .sort();

describe('names in scaffolds and invalid manifests', () => {
  for (const [title, text] of texts()) {
    const all = new Names([fileOf(text)]).in(uri);

    it(`have the right ranges in ${title}`, () => {
      for (const { range, name, alias } of all) {
        if (!alias) assert.equal(text.slice(range.start, range.end), name);
      }
    });

    it(`can be changed and restored in ${title} without new findings`, async () => {
      if (all.length === 0) return;
      await fc.assert(
        fc.property(fc.nat(all.length - 1), fc.stringMatching(/^zz-[a-x]{2,6}$/), (index, other) => {
          const occurrence = all[index];
          assert.ok(occurrence);
          const { start } = placeOf(occurrence);
          // Invalid manifests can contain invalid names, which can't be renamed.
          if (renamed(text, start, `${occurrence.name}x`) === undefined) return;
          const after = renamed(text, start, other);
          if (after === undefined) return;
          assert.notEqual(after, text);
          const again = new Names([fileOf(after)]).in(uri).find(({ name }) => name === other);
          assert.ok(again, `${occurrence.kind} ${occurrence.name}`);
          const back = renamed(after, again.range.start, occurrence.name);
          assert.equal(back, text);
          // The linter recognizes credentials by their keys, so renaming a key can change the findings.
          if (occurrence.kind.endsWith('Key')) return;
          const [found, expected] = [codesOf(after), [...codesOf(text)]];
          // A misspelled reference is reported only while an object has a similar name.
          if (found.length < expected.length && expected.includes('reference-missing'))
            expected.splice(expected.indexOf('reference-missing'), 1);
          assert.deepEqual(found, expected, `${occurrence.kind} ${occurrence.name}`);
        }),
        { numRuns: rounds(1, 12) },
      );
    });
  }
});
