import { builtinModules } from 'node:module';
import redos from 'eslint-plugin-redos';
import tseslint from 'typescript-eslint';

// The modules in src, and what each of them may import: `vscode`, Node's modules, the modules in `may`, and only types from the
// modules in `types`. docs/architecture.md shows the same table, and a test compares them.
export const modules = {
  base: { vscode: false, node: false, may: [], types: [] },
  manifest: { vscode: false, node: false, may: ['base'], types: [] },
  schema: { vscode: false, node: false, may: ['base', 'manifest'], types: [] },
  workspace: { vscode: false, node: false, may: ['base', 'manifest', 'schema'], types: [] },
  lint: { vscode: false, node: false, may: ['base', 'manifest', 'schema', 'workspace'], types: [] },
  language: {
    vscode: false,
    node: false,
    may: ['base', 'manifest', 'schema', 'workspace', 'model'],
    types: [],
  },
  scaffold: { vscode: false, node: false, may: ['base', 'manifest'], types: [] },
  model: { vscode: false, node: false, may: ['base'], types: [] },
  wording: { vscode: false, node: false, may: ['base', 'model'], types: [] },
  map: { vscode: false, node: false, may: ['base', 'model', 'wording'], types: [] },
  cluster: { vscode: false, node: true, may: ['base', 'schema', 'model'], types: [] },
  forward: { vscode: false, node: true, may: ['base', 'cluster'], types: ['model'] },
  protocol: { vscode: false, node: false, may: ['base'], types: ['model', 'cluster', 'forward'] },
  worker: { vscode: false, node: true, may: ['base', 'model', 'cluster', 'forward', 'protocol'], types: [] },
  host: { vscode: true, node: false, may: ['base', 'protocol'], types: ['model'] },
  editor: {
    vscode: true,
    node: false,
    may: ['base', 'manifest', 'schema', 'workspace', 'lint', 'language', 'wording', 'host', 'protocol'],
    types: ['model'],
  },
  tree: { vscode: true, node: false, may: ['base', 'model', 'wording', 'host', 'protocol'], types: [] },
  cli: {
    vscode: false,
    node: true,
    may: ['base', 'manifest', 'schema', 'workspace', 'lint'],
    types: [],
  },
  commands: {
    vscode: true,
    node: false,
    may: ['base', 'manifest', 'scaffold', 'model', 'wording', 'host', 'protocol'],
    types: ['tree'],
  },
};

const names = Object.keys(modules);
const nodeModules = [...builtinModules.filter((m) => !m.startsWith('_')), 'node:*'];

/** Returns a rule that rejects all imports that the module may not have. */
function boundaries(name) {
  const module = modules[name];
  const patterns = [{ group: ['**/extension.ts'], message: 'Nothing may import src/extension.ts.' }];
  if (!module.vscode) patterns.push({ group: ['vscode'], message: `${name} may not import VS Code.` });
  if (!module.node) patterns.push({ group: nodeModules, message: `${name} may not import Node's modules.` });
  for (const other of names) {
    if (other === name || module.may.includes(other)) continue;
    const typesOnly = module.types.includes(other);
    patterns.push({
      regex: `/${other}/`,
      allowTypeImports: typesOnly,
      message: `${name} may not import ${other}${typesOnly ? ' (except types)' : ''}: see the table in eslint.config.mjs.`,
    });
  }
  return {
    files: [`src/${name}/**/*.ts`],
    rules: { '@typescript-eslint/no-restricted-imports': ['error', { patterns }] },
  };
}

// VS Code turns parts of the text that these functions show into icons, or into links that run commands. Only these files may call
// them, because they remove icons and links from foreign text first.
const shown = {
  files: ['src/host/notify.ts', 'src/host/quickInput.ts', 'src/host/multiStep.ts'],
  calls: [
    ...['showInformationMessage', 'showWarningMessage', 'showErrorMessage', 'withProgress'],
    ...['setStatusBarMessage', 'showInputBox', 'createInputBox', 'showQuickPick', 'createQuickPick'],
  ],
};

export default tseslint.config(
  { ignores: ['dist/**', '.cache/**', '**/node_modules/**', 'test/artifacts/**', '.vscode-test/**'] },
  {
    files: ['**/*.ts'],
    extends: [...tseslint.configs.recommendedTypeChecked],
    languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } },
    rules: {
      '@typescript-eslint/no-floating-promises': ['error', { checkThenables: true }],
      '@typescript-eslint/switch-exhaustiveness-check': [
        'error',
        { considerDefaultExhaustiveForUnions: true },
      ],
      '@typescript-eslint/consistent-type-imports': 'error',
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
      '@typescript-eslint/restrict-template-expressions': [
        'error',
        { allowNumber: true, allowBoolean: true },
      ],
      'no-restricted-syntax': [
        'error',
        { selector: 'ExportDefaultDeclaration', message: 'Named exports only.' },
        { selector: 'ExportAllDeclaration', message: 'No barrels.' },
        { selector: "PropertyDefinition[accessibility='private']", message: 'Use #private.' },
        { selector: "MethodDefinition[accessibility='private']", message: 'Use #private.' },
      ],
      eqeqeq: ['error', 'always', { null: 'ignore' }],
    },
  },
  {
    files: ['src/**/*.ts'],
    plugins: { redos },
    rules: {
      // Most text that expressions match is untrusted: manifests, server responses and logs. test/unit/expressions.test.ts measures
      // the expressions that this rule can't check. If the timeout is too short, the rule silently accepts an expression.
      'redos/no-vulnerable': ['error', { checker: 'automaton', timeout: 120_000 }],
      'no-restricted-globals': [
        'error',
        { name: 'RegExp', message: 'Only literals are checked. See wholeWord in base/text.ts.' },
      ],
      'no-console': 'error',
      'max-lines': ['error', 400],
      complexity: ['error', { max: 16, variant: 'modified' }],
      'no-restricted-properties': [
        'error',
        ...shown.calls.map((property) => ({
          property,
          message: 'Use src/host/notify.ts or src/host/quickInput.ts: they neutralize foreign text.',
        })),
      ],
    },
  },
  { files: shown.files, rules: { 'no-restricted-properties': 'off' } },
  {
    files: ['test/**/*.ts', 'scripts/**/*.ts'],
    rules: { '@typescript-eslint/no-floating-promises': 'off', '@typescript-eslint/require-await': 'off' },
  },
  ...names.map(boundaries),
);
