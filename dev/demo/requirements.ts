import { statSync } from 'node:fs';
import { ensurePackages } from '../lib/systemPackages.ts';
import { UserError } from '../../src/base/errors.ts';
import { canGetGo, installGoOrMicromamba, needsBuild } from '../cluster/binaries.ts';
import { volumesFolder } from '../cluster/cleanUp.ts';
import { realNodePackages, realNodeSupport } from '../cluster/realNode/support.ts';
import { hostSupport } from '../vscode/host.ts';
import { fasterCluster } from './otherClusters.ts';

function missingForWindow(desktop: boolean): string[] {
  const support = hostSupport();
  if (desktop || support.ok) return [];
  const remedy =
    'Install VS Code and its `code` command (in VS Code: "Shell Command: Install code command").';
  return [`The \`code\` command isn't on the PATH. ${support.why} ${remedy}`];
}

async function missingForCluster(realNode: boolean): Promise<string[]> {
  if (process.platform === 'win32')
    return ["The demo cluster doesn't run on Windows. Run `npm start` in WSL."];
  const missing: string[] = [];
  if ((await needsBuild()) && !(await canGetGo()))
    missing.push(`The demo cluster requires Go or micromamba. ${installGoOrMicromamba}`);
  const volumes = statSync(volumesFolder, { throwIfNoEntry: false });
  if (volumes && ![0, volumes.uid].includes(process.getuid?.() ?? 0))
    missing.push(
      `The demo cluster keeps its volumes in ${volumesFolder}, which belongs to another user. Ask them to remove it.`,
    );
  if (realNode) {
    if (process.platform === 'linux') await ensurePackages(realNodePackages);
    const support = await realNodeSupport();
    if (!support.ok) missing.push(`Can't start a real node: ${support.why}. ${support.remedy}`);
  }
  return missing;
}

/**
 * Checks that this machine can run the demo. `desktop` says whether desktop VS Code is installed.
 * @throws UserError that lists everything that is missing
 */
export async function checkRequirements(demo: {
  readonly desktop: boolean;
  readonly demoCluster: boolean;
  readonly realNode: boolean;
}): Promise<void> {
  const forCluster = demo.demoCluster ? await missingForCluster(demo.realNode) : [];
  const missing = [...missingForWindow(demo.desktop), ...forCluster];
  if (missing.length === 0) return;
  const ownCluster = [
    '',
    'To use a cluster of your own instead, run:',
    '  npm start -- --kubeconfig <file> [--context <name>]',
    ...fasterCluster(),
  ];
  throw new UserError({
    code: 'not-found',
    message: ["Can't start the demo:", ...missing.map((line) => `- ${line}`)].join('\n'),
    ...(forCluster.length > 0 ? { remedy: ownCluster.join('\n') } : {}),
  });
}
