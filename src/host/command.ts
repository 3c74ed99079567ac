import type { Cause } from '../state/causes/cause.ts';
import type { ConnectionState } from '../state/protocol.ts';
import { isMember, isSetRow, type Row, type SetRow } from '../views/rows/rows.ts';
import type { CommandName, ManifestSelection } from './contributions.ts';

/**
 * Runs a command. The type of `deps` declares the dependencies that it uses. `args` are the clicked row and
 * the selected rows, a {@link ManifestSelection}, or files. The palette passes at most a `Suggestion`.
 */
export type CommandFunction<Deps = never> = (deps: Deps, ...args: unknown[]) => unknown;

/** Permissions, written as for `kubectl auth can-i`: `verb resource[.group][/subresource]`. */
type Needs = readonly `${'get' | 'list' | 'create' | 'patch' | 'delete'} ${string}`[];

/** The place of a command in the menus of its rows. Conditions are `when` clauses. */
interface RowMenu {
  /** Defaults to `3_operate`. */
  readonly group?: '1_open' | '2_forward' | '8_copy' | '9_destructive';
  readonly when?: string;
  /** When the command is under *More Actions*. A remedy is always at the top. */
  readonly more?: string;
  /** When the command is the row's button. There is room for only one, and a remedy takes its place. */
  readonly button?: string;
}

/** An entry in the table of commands. */
export interface Command<Deps = never> {
  readonly title: () => string;
  /** The codicon of its buttons. */
  readonly icon?: string;
  readonly load: () => Promise<CommandFunction<Deps>>;
  /** The rows whose context menu offers the command. */
  readonly rows?: (row: Row) => boolean;
  /** The rows that get a menu item, and with an `icon` a button, if the command remedies their cause. */
  readonly remedy?: (row: Row) => boolean;
  /** Refuses several selected rows. */
  readonly single?: true;
  /** Hides a command that can change the cluster in read-only contexts. */
  readonly changes?: true;
  /** Hides the command in protected contexts. */
  readonly unprotectedOnly?: true;
  /** Hides a command for sets that have an operator, because the operator would undo it. */
  readonly fightsOperator?: true;
  /** Hides the command without these permissions, which can depend on the row and the update strategy. */
  readonly needs?: Needs | Partial<Record<Row['type'] | 'onDelete', Needs>>;
  /** The `when` clause for the palette. Without one, the command isn't there. */
  readonly palette?: string;
  readonly rowMenu?: RowMenu;
  /** Items in other menus of VS Code, such as `view/title`. */
  readonly menus?: readonly Readonly<Record<'menu' | 'when' | 'group', string>>[];
  /** Offers the command in the lightbulb of a set. */
  readonly lightbulb?: { readonly position: number; title(set: ManifestSelection['manifest']): string };
  /** Offers the command as a CodeLens above a set that is known to exist. */
  readonly lens?: { when(row: SetRow): boolean; readonly first?: true };
  /** Offers the command as a CodeLens at the top of a manifest. Returns the tooltip. */
  readonly fileLens?: () => string;
}

export type Commands<Deps = never> = Readonly<Record<CommandName, Command<Deps>>>;

/** What the settings and the cluster allow. */
export type Access = Pick<ConnectionState, 'readOnly' | 'isProtected' | 'denied'>;

/** The target of a command. `namespace` is '' for a node, and undefined if it is unknown. */
interface Subject {
  readonly type: Row['type'];
  readonly namespace: string | undefined;
  readonly updatesOnDelete?: boolean | undefined;
  readonly manager?: SetRow['manager'];
}

export function commandEntries<Deps = never>(
  commands: Commands<NoInfer<Deps>>,
): readonly [CommandName, Command<Deps>][] {
  return Object.entries(commands) as [CommandName, Command<Deps>][];
}

export function collectPermissions(commands: Commands): readonly string[] {
  const all = Object.values(commands).flatMap(({ needs = [] }) =>
    'length' in needs ? needs : Object.values(needs).flat(),
  );
  return [...new Set(all)];
}

/** Returns whether the user may run a command. Permissions that haven't been checked count as granted. */
export function isAllowed(command: Command, access: Access = {}, subject?: Subject): boolean {
  if ((command.changes && access.readOnly) || (command.unprotectedOnly && access.isProtected)) return false;
  if (command.fightsOperator && subject?.manager?.type === 'operator') return false;
  return hasPermissions(command, access, subject);
}

function hasPermissions({ needs }: Command, access: Access, subject: Subject | undefined): boolean {
  if (!needs || subject?.namespace === undefined) return true;
  const denied = access.denied?.[subject.namespace] ?? [];
  const isDenied = (need: (typeof denied)[number]) => denied.includes(need);
  if ('length' in needs) return !needs.some(isDenied);
  const needed = subject.updatesOnDelete && needs.onDelete ? needs.onDelete : needs[subject.type];
  return !needed?.some(isDenied);
}

/**
 * Returns the names of the commands that a row offers, separated by spaces, for the `when` clauses of menus.
 * A remedy has the prefix `remedy:`. Sets and pods also have `isSet` or `isPod`, because their menus differ.
 */
export function computeContextValue(commands: Commands, row: Row, access: Access, cause?: Cause): string {
  const subject = { ...row, namespace: namespaceOf(row) };
  const ofCause = cause?.object?.kind === 'Node' ? { ...subject, namespace: '' } : subject;
  const canRun = (name: CommandName): boolean =>
    commands[name].remedy?.(row) === true && isAllowed(commands[name], access, subject);
  const remedies = cause ? chooseRemedies(cause, canRun) : [];
  return commandEntries(commands)
    .flatMap(([name, command]) => {
      if (remedies.includes(name) && command.remedy?.(row))
        return isAllowed(command, access, ofCause) ? `remedy:${name}` : [];
      return command.rows?.(row) && isAllowed(command, access, subject) ? name : [];
    })
    .concat(isSetRow(row) ? 'isSet' : [], isMember(row) && row.pod ? 'isPod' : [])
    .join(' ');
}

/** A command that can remove a cause takes the place of its log, if the user may run it. */
function chooseRemedies(cause: Cause, canRun: (name: CommandName) => boolean): readonly CommandName[] {
  const remedies = [cause.fix && ('fixInEditor' as const), cause.command].filter(
    (name) => name !== undefined,
  );
  return cause.hasExited && !remedies.some(canRun) ? ['showPreviousLog'] : remedies;
}

function namespaceOf(row: Row): string | undefined {
  if (row.type === 'node') return '';
  if (row.type === 'claim') return row.namespace;
  if (row.type === 'container') return row.pod.namespace;
  return 'set' in row ? row.set?.namespace : undefined;
}
