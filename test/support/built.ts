import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from '../../dev/lib/paths.ts';
import type * as cliParts from './cliParts.ts';
import type * as workerParts from './workerParts.ts';

/**
 * Returns the path of a file in `dist`. Tests run what users get, because bundling can break code that works
 * as source.
 */
export function builtFile(name: string): string {
  const path = join(root, 'dist', name);
  if (!existsSync(path)) throw new Error(`dist/${name} is missing. Run "npm run build" first.`);
  return path;
}

const load = (name: string): Promise<unknown> => import(pathToFileURL(builtFile(name)).href);

export const builtWorkerParts = () => load('test-worker.js') as Promise<typeof workerParts>;
export const builtCliParts = () => load('test-cli.js') as Promise<typeof cliParts>;
