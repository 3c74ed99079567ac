import * as vscode from 'vscode';
import { pick } from '../host/quickInput.ts';

/** Returns a function that asks the user to pick a container if a pod has more than one. Pods with the same containers share one answer. */
export function containerPicker(): (containers: readonly string[]) => Promise<string | undefined> {
  const chosen = new Map<string, string>();
  return async (containers) => {
    if (containers.length <= 1) return containers[0];
    const key = containers.join();
    const label = chosen.get(key) ?? (await ask(containers));
    chosen.set(key, label);
    return label;
  };
}

/** Like {@link containerPicker}, but also lets the user choose all containers at once. */
export function containersPicker(): (containers: readonly string[]) => Promise<readonly string[]> {
  const chosen = new Map<string, readonly string[]>();
  return async (containers) => {
    if (containers.length <= 1) return containers;
    const key = containers.join();
    const all = { label: vscode.l10n.t('All containers'), containers };
    const choices = [...containers.map((label) => ({ label, containers: [label] })), all];
    const placeHolder = vscode.l10n.t('Select a container');
    const names = chosen.get(key) ?? (await pick(choices, { placeHolder })).containers;
    chosen.set(key, names);
    return names;
  };
}

async function ask(containers: readonly string[]): Promise<string> {
  const choices = containers.map((label) => ({ label }));
  return (await pick(choices, { placeHolder: vscode.l10n.t('Select a container') })).label;
}
