import redos from 'eslint-plugin-redos';
import { expressionsIn } from './lib/expressions.ts';

// The rule reads only literals. So it gets each expression as one literal, on its original line.
const asLiterals = {
  // ESLint's cache needs a name.
  meta: { name: 'as-literals' },
  preprocess(code, file) {
    const lines = code.split('\n').fill('');
    for (const { line, expression } of expressionsIn(file, code)) lines[line] += `${expression};`;
    return [lines.join('\n')];
  },
  postprocess: (messages) => messages.flat(),
};

// Checks that regular expressions take linear time, because most text that they match is untrusted:
// manifests, server responses and logs. This takes minutes, so only `npm run test:long` runs it.
// expressions.long.test.ts measures all expressions, including those that the rule can't check.
export default [
  {
    files: ['src/**/*.{ts,tsx}'],
    processor: asLiterals,
    plugins: { redos },
    // After the timeout, the rule silently accepts an expression. Some would take many minutes.
    rules: { 'redos/no-vulnerable': ['error', { checker: 'automaton', timeout: 5_000 }] },
  },
];
