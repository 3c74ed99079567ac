import * as vscode from 'vscode';
import { pick } from './quickInput.ts';

/** Returns a function that asks for one container, if a pod has several. */
export function containerPicker(): (containers: readonly string[]) => Promise<string | undefined> {
  const pickContainers = containersPicker({ offersAll: false });
  return async (containers) => (await pickContainers(containers))[0];
}

/** Returns a function that asks for one container or all. Pods with the same containers share an answer. */
export function containersPicker({ offersAll = true } = {}) {
  const chosen = new Map<string, readonly string[]>();
  return async (containers: readonly string[]): Promise<readonly string[]> => {
    if (containers.length <= 1) return containers;
    const key = containers.join();
    const choices = containers.map((label) => ({ label, names: [label] }));
    if (offersAll) choices.push({ label: vscode.l10n.t('All containers'), names: [...containers] });
    const placeHolder = vscode.l10n.t('Select a container');
    const names = chosen.get(key) ?? (await pick(choices, { placeHolder })).names;
    chosen.set(key, names);
    return names;
  };
}
