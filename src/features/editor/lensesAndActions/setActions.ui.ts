import * as vscode from 'vscode';
import { withoutLinks } from '../../../base/visible.ts';
import { type Commands, isAllowed } from '../../../host/command.ts';
import type { ManifestSelection } from '../../../host/contributions.ts';
import type { LiveCluster } from '../../../host/liveCluster.ts';
import type { FileUse } from '../../../targets/fileUse.ui.ts';
import type { Overlays } from '../../../targets/overlays.ui.ts';
import type { SetTargets } from '../../../targets/setTargets.ui.ts';
import { isUserFile } from '../../../targets/tabs.ui.ts';
import { type Documents, manifestLanguages } from '../documents.ui.ts';
import { lightbulbCommands, setAt } from './setCommands.ui.ts';

const kind = vscode.CodeActionKind.Empty.append('kubesets');

/** How long (ms) the lightbulb waits to find out whether a set exists. */
const TIMEOUT = 300;

interface SetActionsDeps {
  readonly commands: Commands;
  readonly documents: Documents;
  readonly cluster: Pick<LiveCluster, 'live' | 'hasSet'>;
  readonly overlays: Pick<Overlays, 'useOf'>;
  readonly setTargets: Pick<SetTargets, 'known'>;
}

/** Adds the commands for sets to the lightbulb. Without a cluster or trust, they explain what is missing. */
export function registerSetActions(deps: SetActionsDeps): vscode.Disposable {
  const { commands, documents, cluster, overlays, setTargets } = deps;
  const provider: vscode.CodeActionProvider = {
    async provideCodeActions(document, range, context) {
      if (context.only && !context.only.contains(kind)) return undefined;
      const { uri: file } = document;
      const manifest = isUserFile(file) ? documents.get(document) : undefined;
      const written = manifest && setAt(manifest, document.offsetAt(range.start));
      if (!written) return undefined;
      const use = await overlays.useOf(file);
      const targets = setTargets.known(file, use, written);
      if (targets?.length === 0) return undefined;
      const target = targets?.length === 1 ? targets[0] : undefined;

      // Without a connection or a single target, this is unknown, and all commands are offered.
      const exists = target && (await cluster.hasSet(target, TIMEOUT));
      const selection: ManifestSelection = { manifest: written, file };
      const ofSet = lightbulbCommands(commands, { ...written, ...target }, cluster.live);
      const offered: vscode.Command[] =
        exists === false ? [] : ofSet.map((command) => ({ ...command, arguments: [selection] }));
      if (!exists && !isRefused(use) && isAllowed(commands.applyManifest, cluster.live)) {
        const title = vscode.l10n.t('Apply Manifest…');
        offered.push({ command: 'kubesets.applyManifest', title, arguments: [file] });
      }
      return offered.map(toAction);
    },
  };
  return vscode.languages.registerCodeActionsProvider(manifestLanguages, provider, {
    providedCodeActionKinds: [kind],
  });
}

function isRefused(use: FileUse): boolean {
  return use.type === 'deployed' && use.chosen?.difference !== undefined;
}

function toAction(command: vscode.Command): vscode.CodeAction {
  const action = new vscode.CodeAction(
    withoutLinks(command.title),
    kind.append(command.command.replace('kubesets.', '')),
  );
  action.command = command;
  return action;
}
