import * as vscode from 'vscode';
import { ifForbidden } from '../../base/errors.ts';
import { askText, pickSome } from '../../host/quickInput.ts';
import { selectedNamespaces, stateRequests } from '../../state/protocol.ts';
import { namespaceFault } from '../../targets/askNamespace.ui.ts';
import type { Deps } from './selectContext.ui.ts';

/** *Select Namespaces* applies to this window's context. Users who can't list namespaces type the names. */
export async function selectNamespaces({ worker, choices, views }: Deps): Promise<void> {
  const { context } = await worker.request(stateRequests.where);
  const known = await worker.request(stateRequests.namespaces).catch(ifForbidden(undefined));
  const current = selectedNamespaces(choices, context);
  const names = known ? await choose(known, current) : await typed(current);
  await choices.setNamespaces(context, names);
  await worker.configure();
  views.reset();
}

/** Returns the selected namespaces, or an empty list for all. */
async function choose(
  known: readonly string[],
  current: readonly string[] | undefined,
): Promise<readonly string[]> {
  const chosen = await pickSome(
    [...new Set([...known, ...(current ?? [])])].map((label) => ({
      label,
      picked: current?.includes(label) ?? false,
    })),
    { label: vscode.l10n.t('All namespaces'), description: vscode.l10n.t('Including new ones') },
    { title: vscode.l10n.t('Select Namespaces'), placeHolder: vscode.l10n.t('For this window only') },
  );
  return chosen.map(({ label }) => label);
}

async function typed(current: readonly string[] | undefined): Promise<readonly string[]> {
  const text = await askText({
    title: vscode.l10n.t('Select Namespaces'),
    prompt: vscode.l10n.t(
      "You don't have permission to list namespaces. Enter names separated by commas. If you enter nothing, the context's namespace is used.",
    ),
    value: current?.join(', ') ?? '',
    validate: (value) => split(value).map(namespaceFault).find(Boolean),
  });
  return split(text);
}

function split(text: string): string[] {
  return text
    .split(',')
    .map((name) => name.trim())
    .filter(Boolean);
}
