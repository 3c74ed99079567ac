import assert from 'node:assert/strict';
import { test } from 'node:test';
import { firstSteps, nextSteps } from '../../dev/demo/tutorial.ts';
import manifest from '../../package.json' with { type: 'json' };
import texts from '../../package.nls.json' with { type: 'json' };
import { catalogue } from '../../src/manifests/scaffold/catalogue.ts';

const marked = (pattern: RegExp): string[] =>
  Array.from(firstSteps.matchAll(pattern), ([, text = '']) => text);

test('the first steps use the current names of commands, views and systems', () => {
  const known = new Set([...Object.values(texts), ...catalogue().map(({ title }) => title)]);
  const names = marked(/_([^_]+)_/g);
  assert.ok(names.includes('Scaffold StatefulSet'));
  for (const name of names) assert.ok(known.has(name), name);
});

test("the demo's three next steps use the current names of commands and views", () => {
  assert.equal(nextSteps.match(/^\d\. /gm)?.length, 3);
  const known = new Set(Object.values(texts));
  for (const [, name = ''] of nextSteps.matchAll(/_([^_]+)_/g)) assert.ok(known.has(name), name);
});

test('the walkthrough has the same steps as the README and the demo', () => {
  const steps = manifest.contributes.walkthroughs.flatMap((walkthrough) => walkthrough.steps);
  const titles = steps.map(({ title }) => texts[title.slice(1, -1) as keyof typeof texts]);
  assert.deepEqual(titles, marked(/^\d\. \*\*([^.]+)\./gm));
});

test('the walkthrough has the same lines for the terminal as the README', () => {
  const lines = marked(/^ +(npx .+)/gm);
  assert.equal(lines.length, 2);
  for (const line of lines) assert.ok(texts['walkthrough.forward.description'].includes(line), line);
});
