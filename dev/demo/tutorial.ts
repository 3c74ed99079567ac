import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cache } from '../lib/paths.ts';

/** The steps of the demo. Names in quotes refer to commands, views and choices. */
export const thingsToTry = [
  'Run "Kube Sets: Scaffold StatefulSet" from the Command Palette (F1). Choose "MongoDB" with "3 independent databases". Accept the name and the namespace.',
  'Run "Kube Sets: Apply Manifest" in the editor that opens.',
  'Open Kube Sets in the sidebar. The three pods of mongodb start in order.',
  'Right-click mongodb-0 and select "Port Forward". Right-click the new row in "Port Forwards", and select "Copy Connection String" for your client.',
  'Right-click mongodb-0 and select "Delete Pod". The pod is re-created with the same volume, and the port forward still works.',
  'Run "Kube Sets: Scaffold DaemonSet", choose "Fluentd", and apply the manifest. The sidebar shows its state on every node.',
  'To clean up, run "Kube Sets: Delete Manifest Objects in Order" in both files.',
] as const;

const readme = `# Try Kube Sets

The cluster of this window runs on your own machine until you stop \`npm start\`. The manifests that you create are kept in this folder.

${thingsToTry.map((thing, i) => `${i + 1}. ${thing}`).join('\n')}
`;

/** Returns the folder that the demo opens. It contains a README and the manifests of previous runs. */
export async function tutorialFolder(): Promise<string> {
  const folder = join(cache, 'tutorial');
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, 'README.md'), readme);
  return folder;
}
