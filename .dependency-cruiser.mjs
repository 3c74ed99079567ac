// The import rules of src, as a configuration for dependency-cruiser. docs/architecture.md shows the table of
// modules, and a test compares the two.

const manifests = (...names) => names.map((name) => `manifests/${name}`);
const lint = manifests('yaml', 'schema', 'workspace', 'lint');

/** The modules that each module may import, in addition to the {@link foundations}. */
export const modules = {
  base: [],
  domain: [],
  systems: [],
  'manifests/yaml': [],
  'manifests/schema': manifests('yaml'),
  'manifests/workspace': manifests('yaml', 'schema'),
  'manifests/lint': ['systems', ...manifests('yaml', 'schema', 'workspace')],
  'manifests/language': manifests('yaml', 'schema', 'workspace'),
  'manifests/scaffold': ['systems', ...manifests('yaml', 'schema')],
  render: ['kube', 'rpc', ...lint],
  cli: ['kube', 'state', 'views', 'plans', 'operations', 'render', ...lint],
  kube: [],
  state: ['systems', 'kube', 'rpc', ...manifests('lint')],
  views: ['kube', 'state', 'rpc'],
  rpc: [],
  host: ['kube', 'state', 'views', 'rpc'],
  targets: ['state', 'rpc', 'host', 'render', ...manifests('yaml', 'workspace')],
  plans: ['systems', 'kube', 'state', 'views', ...manifests('yaml')],
  operations: [
    'systems',
    'kube',
    'state',
    'views',
    'rpc',
    'host',
    'targets',
    'plans',
    'render',
    ...manifests('yaml', 'schema', 'lint'),
  ],
  features: [
    'systems',
    'kube',
    'state',
    'views',
    'rpc',
    'host',
    'targets',
    'plans',
    'operations',
    'render',
    ...lint,
    ...manifests('language', 'scaffold'),
  ],
};

/**
 * The lower layers of `plans`, and the other parts of it that each may import. The rest of `plans` may import
 * all of them.
 */
export const layers = {
  'plans/model': [],
  'plans/steps': ['plans/model'],
  'plans/simulation': ['plans/model', 'plans/steps'],
  'plans/risks': ['plans/model', 'plans/steps', 'plans/simulation', 'plans/dialog'],
};

/** All other modules may import these, and `domain` may import `base`. */
const foundations = ['base', 'domain'];

/** Returns the patterns for all files in some folders of src. */
const inside = (...folders) => folders.map((folder) => `^src/${folder}/`);

/** Everything in src except the entry points. */
const anyModule = inside(...Object.keys(modules));
const ui = [...inside('host'), '\\.ui\\.ts$'];
const worker = [
  ...inside('kube', 'cli', 'state/evidence', 'state/session', 'state/store'),
  '\\.worker\\.ts$',
  '^src/rpc/(connection|requestRouter|thread)\\.ts$',
];
const exceptTypes = { dependencyTypesNot: ['type-only', 'type-import'] };

const rules = [
  ...Object.entries(modules).map(([name, allowed]) => ({
    name: 'modules',
    comment: 'See the table of modules in docs/architecture.md.',
    from: { path: inside(name) },
    to: { path: '^src/', pathNot: inside(name, ...allowed, ...(name === 'base' ? [] : foundations)) },
  })),
  ...Object.entries(layers).map(([name, allowed]) => ({
    name: 'layers',
    comment: 'See the layers of plans in docs/architecture.md.',
    from: { path: inside(name) },
    to: { path: inside('plans'), pathNot: inside(name, ...allowed) },
  })),
  {
    name: 'features',
    comment: 'A feature may not import another feature.',
    from: { path: inside('features/([^/]+)'), pathNot: inside('features/page') },
    to: { path: inside('features/[^/]+'), pathNot: inside('features/$1', 'features/tree') },
  },
  {
    name: 'page',
    comment: 'The page may embed only the map.',
    from: { path: inside('features/page') },
    to: { path: inside('features/[^/]+'), pathNot: inside('features/(page|map|tree)') },
  },
  {
    name: 'tree',
    comment: 'Other features may import only types from the tree.',
    from: { path: inside('features'), pathNot: inside('features/tree') },
    to: { path: inside('features/tree'), ...exceptTypes },
  },
  {
    name: 'vscode',
    comment: 'Only host and .ui.ts files may import VS Code.',
    from: { path: anyModule, pathNot: ui },
    to: { path: ['^vscode$', '/@types/vscode/'] },
  },
  {
    name: 'node',
    comment: "Only the worker's files may import Node's modules.",
    from: { path: anyModule, pathNot: worker },
    to: { dependencyTypes: ['core'] },
  },
  ...[ui, worker].map((thread) => ({
    name: 'threads',
    comment: "Only a thread's own files may import more than types from it.",
    from: { path: anyModule, pathNot: thread },
    to: { path: thread, ...exceptTypes },
  })),
  {
    name: 'cycles',
    comment: 'Circular imports are forbidden, even of types.',
    from: {},
    to: { circular: true, viaOnly: { dependencyTypesNot: ['dynamic-import'] } },
  },
];

export default {
  forbidden: rules.map((rule) => ({ ...rule, severity: 'error' })),
  options: {
    doNotFollow: { path: 'node_modules' },
    // Includes the imports of types.
    tsPreCompilationDeps: true,
    skipAnalysisNotInRules: true,
  },
};
