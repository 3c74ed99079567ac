import * as vscode from 'vscode';
import type { Choices } from '../../host/choices.ts';
import { pick } from '../../host/quickInput.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { HiddenEntry } from '../../kube/auth/types.ts';
import { stateRequests } from '../../state/protocol.ts';
import { join } from '../../views/text/rowText.ts';
import type { Views } from '../tree/views.ui.ts';

export interface Deps {
  readonly worker: WorkerClient;
  readonly choices: Choices;
  readonly views: Pick<Views, 'reset'>;
}

/** *Select Context* changes the context of this window, not the kubeconfig. */
export async function selectContext({ worker, choices, views }: Deps): Promise<void> {
  const contexts = await worker.request(stateRequests.contexts);
  const selected = choices.context ?? contexts.find(({ isSelected }) => isSelected)?.name;
  // The picker highlights its first item.
  const sorted = contexts.toSorted((a, b) => Number(b.name === selected) - Number(a.name === selected));
  const items = sorted.map((context) => ({
    label: context.label,
    description: join(
      context.label === context.name ? '' : context.name,
      context.name === selected ? vscode.l10n.t('selected') : '',
    ),
    detail: join(context.server, hiddenText(context.hiddenEntries), context.user),
    context,
  }));
  const answer = await pick(items, {
    title: vscode.l10n.t('Select Context'),
    placeHolder: vscode.l10n.t("For this window only. The kubeconfig doesn't change."),
  });
  // Store the name even if it is the kubeconfig's current context, so that `kubectl config use-context`
  // doesn't change the selection.
  await choices.setContext(answer.context.name, selected);
  await worker.configure();
  if (answer.context.name !== selected) views.reset();
}

/** For example `prod.yaml hides cluster "default", user "default" of test.yaml`. */
function hiddenText(entries: readonly HiddenEntry[]): string {
  const byFiles = Map.groupBy(entries, ({ file, hiddenBy }) => `${file}\n${hiddenBy}`);
  const texts = [...byFiles.values()].map((group) => {
    const [{ file, hiddenBy }] = group as [HiddenEntry];
    const shown = (path: string): string => (baseName(file) === baseName(hiddenBy) ? path : baseName(path));
    const names = group.map(({ type, name }) => `${type} "${name}"`).join(', ');
    return vscode.l10n.t('{0} hides {1} of {2}', shown(hiddenBy), names, shown(file));
  });
  return join(...texts);
}

function baseName(path: string): string {
  return path.split(/[\\/]/).at(-1) ?? path;
}
