import * as vscode from 'vscode';
import { DisposableStore, type Disposable } from '../base/disposable.ts';
import { commandIds } from '../host/contributions.ts';
import { showError } from '../host/errors.ts';
import { registerInstallGuides } from '../features/scaffold/installGuide.ui.ts';
import type { Command, Wiring } from './command.ts';

/** Registers all commands and shows their errors. Loads their code when the first command runs. */
export function registerCommands(wiring: Wiring): Disposable {
  const store = new DisposableStore();
  // Register this early, because VS Code can restore editors before a command runs.
  store.add(registerInstallGuides());
  let loading: Promise<ReadonlyMap<string, Command>> | undefined;
  const load = (): Promise<ReadonlyMap<string, Command>> =>
    (loading ??= import('../commands.ts').then(({ makeCommands }) => makeCommands(wiring, store)));
  /** Keybindings pass the name of their view instead of rows. */
  const chosen = async (args: readonly unknown[]): Promise<readonly unknown[]> => {
    if (args[0] !== 'sets') return args;
    const rows = await wiring.views.chosenRows('sets');
    return [rows[0], rows];
  };
  for (const id of commandIds) {
    store.add(
      vscode.commands.registerCommand(id, async (...args: unknown[]) => {
        try {
          return await (await load()).get(id)?.run(...(await chosen(args)));
        } catch (error) {
          void showError(error, wiring.log);
          return undefined;
        }
      }),
    );
  }
  // Loading the commands also offers to resume interrupted replacements.
  if (wiring.replacements.unfinished.length > 0) void load();
  return store;
}
