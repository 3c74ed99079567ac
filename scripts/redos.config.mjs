import redos from 'eslint-plugin-redos';
import tseslint from 'typescript-eslint';

// Checks that regular expressions take linear time, because most text that they match is untrusted:
// manifests, server responses and logs. This takes minutes, so only `npm run test:long` runs it.
// expressions.long.test.ts measures all expressions, including those that the rule can't check.
export default [
  {
    files: ['src/**/*.{ts,tsx}'],
    languageOptions: { parser: tseslint.parser },
    plugins: { redos },
    // After the timeout, the rule silently accepts an expression. Some would take many minutes.
    rules: { 'redos/no-vulnerable': ['error', { checker: 'automaton', timeout: 5_000 }] },
  },
];
