import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TextRange } from '../../../../src/base/text.ts';
import type { Completion } from '../../../../src/manifests/language/sources.ts';
import docs from '../../../../src/manifests/language/fieldDocs.json' with { type: 'json' };
import { hoverAt } from '../../../../src/manifests/language/hover.ts';
import { lint } from '../../../../src/manifests/lint/lint.ts';
import { parse, type Manifest } from '../../../../src/manifests/yaml/parse.ts';
import { enums } from '../../../../src/manifests/schema/enums.ts';
import { resolveTypes } from '../../../../src/manifests/schema/typed.ts';
import { accepted, completeAt, parsed, scaffolds } from './support.ts';
import { fc } from '../../../support/fastCheck.ts';
import { rounds } from '../../../support/seed.ts';

const all = scaffolds();

function checkRanges(text: string, offset: number, completions: readonly Completion[]): void {
  for (const { range, label, also = [] } of completions) {
    const where = `${label} at ${offset} in ${JSON.stringify(text.slice(Math.max(0, offset - 40), offset + 20))}`;
    assert.ok(
      range.start >= 0 && range.start <= offset && offset <= range.end && range.end <= text.length,
      where,
    );
    // VS Code only accepts ranges on one line.
    assert.ok(!/[\r\n]/.test(text.slice(range.start, range.end)), where);
    for (const edit of also) assert.ok(edit.range.end <= range.start || edit.range.start >= range.end, where);
  }
}

function broken(text: string, before: Manifest): readonly string[] {
  return parse(text, before).documents.flatMap(({ error, problems }) => [
    ...(error ? [error.reason] : []),
    ...problems.map(({ code }) => code),
  ]);
}

/** Selects every ninth position, or all of them in a long run. */
const isSampled = (position: number): boolean => position % 9 < rounds(1, 9);

/** Returns no more than `most` items. The seed determines which ones. */
function some<T>(items: readonly T[], seed: number, most = 3): readonly T[] {
  return items.length <= most
    ? items
    : Array.from({ length: most }, (_, i) => items[(seed * 7 + i * 5) % items.length] as T);
}

for (const { id, text } of all) {
  test(`${id}: completions at any offset result in valid YAML`, async () => {
    const manifest = parse(text);
    for (let offset = 0; offset <= text.length; offset++) {
      const inWord = /\w/.test(text.charAt(offset - 1)) && /\w/.test(text.charAt(offset));
      // All offsets in a word have the same completions.
      if ((inWord && offset % 4 > 0) || !isSampled(offset)) continue;
      const completions = await completeAt(text, offset);
      checkRanges(text, offset, completions);
      const hover = hoverAt(manifest, offset, docs);
      if (hover)
        assert.ok(hover.range.start <= offset && offset <= hover.range.end && hover.range.end <= text.length);
      if (inWord) continue;
      for (const one of some(completions, offset)) {
        const after = accepted(text, one);
        assert.deepEqual(
          broken(after, manifest),
          [],
          `${one.label} at ${offset}:\n${after.slice(Math.max(0, offset - 120), offset + 80)}`,
        );
      }
    }
  });
}

test('completions at any column of a new line result in valid YAML', async () => {
  for (const { text } of all) {
    const was = parse(text);
    const ends = [...text.matchAll(/\n/g)].map((match) => match.index + 1);
    for (const [n, end] of ends.entries()) {
      if (!isSampled(n)) continue;
      const column = (n * 2) % 14;
      const longer = `${text.slice(0, end)}${' '.repeat(column)}\n${text.slice(end)}`;
      const manifest = parse(longer, was);
      if (broken(longer, manifest).length > 0) continue;
      const completions = await completeAt(longer, end + column);
      checkRanges(longer, end + column, completions);
      for (const one of some(completions, n)) {
        const after = accepted(longer, one);
        assert.deepEqual(
          broken(after, manifest),
          [],
          `${one.label}:\n${after.slice(Math.max(0, end - 200), end + 120)}`,
        );
      }
    }
  }
});

test('never throws in incomplete documents', async () => {
  const torn = fc
    .record({
      from: fc.constantFrom(...all.map(({ text }) => text)),
      start: fc.double({ min: 0, max: 1, noNaN: true }),
      length: fc.nat(400),
      middle: fc.constantFrom(
        '',
        '- ',
        ' ',
        '{',
        '[',
        '"',
        "'",
        '|',
        ': ',
        '\n  ',
        '\r\n',
        '\t',
        '#',
        '---\n',
        '&a ',
        '*a',
        '💥',
      ),
      cut: fc.boolean(),
      at: fc.double({ min: 0, max: 1, noNaN: true }),
    })
    .map(({ from, start, length, middle, cut, at }) => {
      const begin = Math.floor(start * from.length);
      const text = from.slice(0, begin) + middle + (cut ? '' : from.slice(begin + length));
      return {
        text,
        offset: Math.min(text.length, begin + (at > 0.5 ? middle.length : Math.floor(at * 60))),
      };
    });
  await fc.assert(
    fc.property(torn, async ({ text, offset }) => {
      checkRanges(text, offset, await completeAt(text, offset));
      const hover = hoverAt(parsed(text), offset, docs);
      if (hover) assert.ok(hover.range.start >= 0 && hover.range.end <= text.length);
    }),
    { numRuns: rounds(200, 5000) },
  );
});

test('offers only enum values that the linter accepts', async () => {
  let checked = 0;
  for (const { text } of all) {
    const manifest = parse(text);
    for (const object of manifest.documents.flatMap(({ objects }) => objects)) {
      for (const { type, node } of resolveTypes(object).all) {
        for (const [key, { value }] of node.byKey) {
          if (!enums[type]?.[key] || value.type !== 'scalar') continue;
          const found = await completeAt(text, value.range.end);
          const words = found.filter(({ kind }) => kind === 'enum');
          assert.ok(
            words.some(({ label }) => label === value.text),
            `${type}.${key}: ${value.text}`,
          );
          for (const word of words) {
            checked++;
            const after = accepted(text, word);
            const place: TextRange = {
              start: value.range.start,
              end: value.range.start + word.snippet.length,
            };
            const findings = lint({ uri: 'file:///a.yaml', manifest: parse(after) }, [], {});
            const rejected = findings.filter(
              ({ code, range }) =>
                code === 'value-unknown' && range.start < place.end && place.start < range.end,
            );
            assert.deepEqual(
              rejected.map(({ message }) => message),
              [],
              `${type}.${key}: ${word.label}`,
            );
          }
        }
      }
    }
  }
  assert.ok(checked > 100, `${checked} words`);
});
