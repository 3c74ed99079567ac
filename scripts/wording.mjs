// Rejects phrases that are hard to read: `node scripts/wording.mjs`. `npm run lint` includes this check.
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Phrases that are never correct here, and their replacements. */
const phrases = {
  'has to be there': 'must exist',
  'in its stead': 'instead',
  'in trouble': 'not ready',
  'is no amount': 'is invalid',
  'refuses the object': 'rejects the object',
  'that is to say': 'a shorter sentence',
  'went silent': 'lost connection',
  'api server refuses': 'API server rejects',
  'what stands in': 'the contents of',
  anew: 'again, or re-created',
  shall: 'must, can or will',
};

const root = fileURLToPath(new URL('..', import.meta.url));
const texts = [
  'README.md',
  'CHANGELOG.md',
  'package.json',
  'package.nls.json',
  'docs',
  'scripts',
  'snippets',
  'src',
  'test',
];
const excluded = /node_modules|fixtures|artifacts|package-lock|wording\.mjs/;

const files = texts.flatMap((text) =>
  statSync(join(root, text)).isDirectory()
    ? readdirSync(join(root, text), { recursive: true }).map((file) => join(text, file))
    : [text],
);
const pattern = new RegExp(`\\b(?:${Object.keys(phrases).join('|')})\\b`, 'gi');
for (const file of files) {
  if (excluded.test(file) || !/\.(?:ts|mjs|cjs|js|json|md)$/.test(file)) continue;
  const text = readFileSync(join(root, file), 'utf8');
  for (const { 0: phrase, index } of text.matchAll(pattern)) {
    const line = text.slice(0, index).split('\n').length;
    console.error(`${file}:${line}: Replace "${phrase}" with: ${phrases[phrase.toLowerCase()]}`);
    process.exitCode = 1;
  }
}
