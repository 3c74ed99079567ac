import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cache, root } from '../lib/paths.ts';

const sections = (await readFile(join(root, 'README.md'), 'utf8')).split(/^## (.+)/m);

/** The README's first steps, as Markdown. Names in italics are commands, views and choices. */
export const firstSteps = (sections[sections.indexOf('First steps') + 1] ?? '').trim();

const readme = `# Try Kube Sets

The cluster of this window runs on your own machine until you stop \`npm start\`. The manifests that you create are kept in this folder.
Its control plane is real. By default, its nodes and their containers are simulated, except for MongoDB.

${firstSteps}
`;

/** Returns the folder that the demo opens. It contains a README and the manifests of previous runs. */
export async function tutorialFolder(): Promise<string> {
  const folder = join(cache, 'tutorial');
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, 'README.md'), readme);
  return folder;
}
