import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../base/disposable.ts';
import { UserError } from '../base/errors.ts';
import type { Row } from '../views/rows/rows.ts';
import { type Command, commandEntries, type Commands } from './command.ts';
import { type CommandName, isManifestSelection, type ManifestSelection } from './contributions.ts';
import { showError } from './errors.ts';
import { rowOf, type Suggestion } from './selection.ts';

interface NestedRow {
  readonly row: Row;
  readonly parent: NestedRow | undefined;
}

interface RowSource {
  /** Returns the rows to which a keyboard shortcut in a view applies. */
  chosenRows(view: 'sets'): Promise<readonly NestedRow[]>;
  /** Returns whether a row is below a collapsed one. */
  hides(node: NestedRow): boolean;
  highlightedRow(): Promise<Row | undefined>;
  /** Asks the user to choose among the rows that offer a command. */
  askForRows(command: CommandName, canPickMany: boolean): Promise<readonly unknown[]>;
}

interface PageSource {
  /** Returns the row of a member of the page. @throws UserError unless its menu offers the command */
  clickedRow(command: CommandName, member: unknown): Row;
  /** Returns the row to which a keyboard shortcut on the page applies. @throws UserError if there is none */
  focusedRow(command: CommandName): Row;
}

interface Sources {
  readonly pages: PageSource;
  /** Replaces a set in a file by the one that it becomes in the cluster. */
  readonly setTargets: { resolve(selection: ManifestSelection): Promise<ManifestSelection> };
}

interface Options<Deps> {
  /** Returns the dependencies. The compiler checks that they include what each command declares. */
  deps(): Promise<Deps>;
  readonly views: RowSource;
  readonly log: vscode.LogOutputChannel;
}

/**
 * Registers the commands and shows their errors. Loads the code of a command when it first runs.
 *
 * A command gets `deps`, followed by VS Code's arguments. In a view, these are the clicked row and the
 * selected rows. A command that fails returns undefined to its caller.
 */
export function registerCommands<Deps extends Sources>(
  commands: Commands<NoInfer<Deps>>,
  options: Options<Deps>,
): Disposable {
  const store = new DisposableStore();
  for (const [name, command] of commandEntries<Deps>(commands)) {
    const handler = async (...given: unknown[]) => {
      try {
        const args = withoutHiddenRows(given, options.views);
        const [run, deps] = await Promise.all([command.load(), options.deps()]);
        const row = rowOnPage(name, args[0], deps.pages);
        if (row) return await run(deps, { row });
        if (isManifestSelection(args[0])) return await run(deps, await deps.setTargets.resolve(args[0]));
        const rows = await missingRows(name, command, args, options.views);
        if (command.single) assertOneRow(command, rows ?? args[1]);
        if (rows) return await run(deps, rows[0], rows);
        const highlighted = args.length === 0 && takesRows(command) && (await options.views.highlightedRow());
        if (highlighted) return await run(deps, { highlighted } satisfies Suggestion);
        return await run(deps, ...args);
      } catch (error) {
        void showError(error, options.log);
        return undefined;
      }
    };
    store.add(vscode.commands.registerCommand(`kubesets.${name}`, handler));
  }
  return store;
}

/** Leaves out the selected rows that aren't highlighted, because the user has collapsed their parent. */
function withoutHiddenRows(args: readonly unknown[], views: RowSource): readonly unknown[] {
  const [clickedRow, selectedRows] = args;
  if (!Array.isArray(selectedRows)) return args;
  const isShown = (node: unknown) => node === clickedRow || !rowOf(node) || !views.hides(node as NestedRow);
  return args.with(1, selectedRows.filter(isShown));
}

/** Returns the row of a command that a key or menu of the page has started. */
function rowOnPage(name: CommandName, arg: unknown, pages: PageSource): Row | undefined {
  if (arg === 'page') return pages.focusedRow(name);
  // VS Code adds `webview` to a menu's argument. The webview controls the rest, so commands must not get it.
  if (typeof arg !== 'object' || arg === null || !('webview' in arg)) return undefined;
  return pages.clickedRow(name, 'member' in arg ? arg.member : undefined);
}

/** Returns the rows of a command if its arguments lack them. */
function missingRows(
  name: CommandName,
  command: Command,
  args: readonly unknown[],
  views: RowSource,
): Promise<readonly unknown[]> | undefined {
  const [clickedRow, selectedRows] = args;
  // Keybindings pass the name of their view instead of rows.
  if (clickedRow === 'sets') return rowsForKey(command, views);
  if (!takesRows(command)) return undefined;
  // VS Code passes undefined for a row that is gone, or whose parent it is reloading. The palette passes no
  // arguments.
  const lacksSelectedRow = Array.isArray(selectedRows) && selectedRows.includes(undefined);
  const isInTitle = command.menus?.some(({ menu }) => menu === 'view/title');
  const lacksClickedRow = args.length > 0 && clickedRow === undefined && !isInTitle;
  if (!lacksSelectedRow && !lacksClickedRow) return undefined;
  const canPickMany = lacksSelectedRow && !command.single;
  return views.askForRows(name, canPickMany);
}

/** @throws UserError if several rows are highlighted, because the command would act on only one of them */
function assertOneRow({ title }: Command, selectedRows: unknown): void {
  if (!Array.isArray(selectedRows) || selectedRows.length < 2) return;
  throw new UserError({
    code: 'invalid',
    message: vscode.l10n.t('{0} works on one row, but {1} are selected.', title(), selectedRows.length),
    remedy: vscode.l10n.t('Select only one.'),
  });
}

function takesRows({ rows, remedy }: Command): boolean {
  return rows !== undefined || remedy !== undefined;
}

/** A key applies to each chosen row if it can, and otherwise to a row above it, such as the set of a pod. */
async function rowsForKey({ rows }: Command, views: RowSource): Promise<readonly NestedRow[]> {
  const offering = (node: NestedRow | undefined): NestedRow | undefined =>
    !node || rows?.(node.row) ? node : offering(node.parent);
  const chosenRows = await views.chosenRows('sets');
  return [...new Set(chosenRows.map((node) => offering(node) ?? node))];
}
