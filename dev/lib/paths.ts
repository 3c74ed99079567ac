import { join } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };

export const root = join(import.meta.dirname, '../..');

/** The folder for data that is reused between runs; ignored by Git. */
export const cache = join(root, '.cache');

/** The VSIX that `npm run package` builds. */
export const packagePath = join(root, `${manifest.name}-${manifest.version}.vsix`);

/** The npm package with the command line, which `npm run package` builds, too. */
export const commandLinePackagePath = join(root, `${manifest.name}-${manifest.version}.tgz`);
