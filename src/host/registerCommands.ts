import * as vscode from 'vscode';
import { DisposableStore, type Disposable } from '../base/disposable.ts';
import { entriesOf, type Commands } from './command.ts';
import { showError } from './errors.ts';

interface Options<Deps> {
  /** Returns the dependencies. The compiler checks that they include what each command declares. */
  deps(): Promise<Deps>;
  /** Returns the rows to which a keyboard shortcut in the Sets view applies. */
  chosenRows(): Promise<readonly unknown[]>;
  readonly log: vscode.LogOutputChannel;
}

/** Registers the commands and shows their errors. Loads the code of a command when it first runs. */
export function registerCommands<Deps>(
  commands: Commands<NoInfer<Deps>>,
  options: Options<Deps>,
): Disposable {
  const store = new DisposableStore();
  for (const [name, { load }] of entriesOf<Deps>(commands)) {
    store.add(
      vscode.commands.registerCommand(`kubesets.${name}`, async (...args: unknown[]) => {
        try {
          const [run, deps] = await Promise.all([load(), options.deps()]);
          // Keybindings pass the name of their view instead of rows.
          const rows = args[0] === 'sets' ? await options.chosenRows() : undefined;
          return await run(deps, ...(rows ? [rows[0], rows] : args));
        } catch (error) {
          void showError(error, options.log);
          return undefined;
        }
      }),
    );
  }
  return store;
}
