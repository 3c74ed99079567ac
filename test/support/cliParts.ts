// Built as dist/test-cli.js, which isn't packaged. It lets tests call these parts in the chunks that
// dist/cli.js loads.
export { lintPaths } from '../../src/cli/lint.ts';
export { parseOptions } from '../../src/cli/options.ts';
