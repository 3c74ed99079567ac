import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { catalogue } from '../../../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../../../src/manifests/scaffold/scaffold.ts';
import { allAnswers } from '../../../support/answers.ts';
import { expandSnippet } from '../../../support/expandSnippet.ts';

const random = (count: number): Uint8Array => new Uint8Array(count);

/** A command stays on one line, so that it can be copied. */
function longComments(text: string, columns = 88): readonly string[] {
  return text.split('\n').filter((line) => line.length > columns && /(?:^| )# (?!kubectl )/.test(line));
}

// A window of 1280 pixels with a sidebar shows 88 columns.
describe('comments fit into the editor', () => {
  for (const system of catalogue()) {
    it(`in the scaffold ${system.id}, in a new and in an existing namespace`, () => {
      const namespace = system.questions.find(({ id }) => id === 'namespace')?.default ?? assert.fail();
      for (const answers of allAnswers(system)) {
        assert.deepEqual(longComments(scaffold(system, answers, random).text), []);
        assert.deepEqual(longComments(scaffold(system, answers, random, [namespace]).text), []);
      }
    });
  }

  // Parts are inserted at the cursor, at most as deep as the fields of a container.
  for (const [file, column] of Object.entries({ 'kubernetes.json': 0, 'parts.json': 10 })) {
    it(`in the snippets of ${file}`, () => {
      const json = readFileSync(new URL(`../../../../snippets/${file}`, import.meta.url), 'utf8');
      for (const { body } of Object.values(JSON.parse(json) as Record<string, { body: string[] }>)) {
        const lines = body.map((line) => ' '.repeat(column) + line);
        assert.deepEqual(longComments(expandSnippet(lines.join('\n').replace(/\$[A-Z_]+/g, '')), 100), []);
      }
    });
  }
});
