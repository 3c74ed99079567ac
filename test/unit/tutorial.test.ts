import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root } from '../../dev/lib/paths.ts';
import { thingsToTry } from '../../dev/demo/tutorial.ts';
import { catalogue } from '../../src/manifests/scaffold/catalogue.ts';

const titles = JSON.parse(readFileSync(join(root, 'package.nls.json'), 'utf8')) as Record<string, string>;

test('the demo uses the current names of commands, views and choices', () => {
  const commands = Object.entries(titles).flatMap(([key, title]) =>
    key.startsWith('command.') ? [title, `Kube Sets: ${title}`] : [],
  );
  const views = Object.entries(titles).flatMap(([key, name]) => (key.startsWith('view.') ? [name] : []));
  for (const step of thingsToTry) {
    const names = [...step.matchAll(/"([^"]+)"/g)].map(([, name = '']) => name);
    const system = catalogue().find(({ title }) => names.includes(title));
    const labels = (system?.questions ?? []).flatMap((question) =>
      question.type === 'choice' ? question.options.map(({ label }) => label) : [],
    );
    const known = new Set([...commands, ...views, ...labels, system?.title]);
    assert.deepEqual(
      names.filter((name) => !known.has(name)),
      [],
      step,
    );
  }
  assert.match(thingsToTry.join(' '), /"MongoDB" with "[^"]+"/);
});
