import * as vscode from 'vscode';
import { cancelled } from '../base/errors.ts';
import { withoutIcons, withoutLinks } from '../base/visible.ts';

/** A quick pick item. Its text is shown literally. */
export interface Choice {
  readonly label: string;
  readonly description?: string;
  readonly detail?: string;
  readonly kind?: vscode.QuickPickItemKind;
  readonly picked?: boolean;
}

/** Converts a choice to a quick pick item, making sure that VS Code renders none of its text as icons. */
export function toItem<T extends Choice>(choice: T): T {
  const { label, description, detail } = choice;
  return {
    ...choice,
    label: withoutIcons(label),
    ...(description === undefined ? {} : { description: withoutIcons(description) }),
    ...(detail === undefined ? {} : { detail: withoutIcons(detail) }),
  };
}

/**
 * Asks the user to choose an item. Shows progress while the items are loading.
 * @throws `cancelled`, or any error from loading `choices`
 */
export async function pick<T extends Choice>(
  choices: readonly T[] | Promise<readonly T[]>,
  options: { readonly title?: string; readonly placeHolder: string },
): Promise<T> {
  const originals = new Map<T, T>();
  const items = async (): Promise<T[]> => {
    for (const choice of await choices) originals.set(toItem(choice), choice);
    return [...originals.keys()];
  };
  const chosen = await vscode.window.showQuickPick(items(), {
    ...options,
    matchOnDescription: true,
    matchOnDetail: true,
  });
  const choice = chosen && originals.get(chosen);
  if (!choice) throw cancelled();
  return choice;
}

/**
 * Asks the user to choose one or more items.
 * @throws `cancelled` if the user cancels or chooses nothing
 */
export async function pickMany<T extends Choice>(
  choices: readonly T[],
  options: { readonly title: string; readonly placeHolder: string },
): Promise<readonly T[]> {
  const chosen = await pickSome(choices, undefined, options);
  if (chosen.length === 0) throw cancelled();
  return chosen;
}

/**
 * Asks the user to enter text. `problemOf` returns an error message if the input is invalid.
 * @throws `cancelled`
 */
export async function askText({
  validate,
  ...options
}: {
  readonly title: string;
  readonly prompt: string;
  readonly value?: string;
  readonly ignoreFocusOut?: boolean;
  readonly validate: (text: string) => string | undefined;
}): Promise<string> {
  const text = await vscode.window.showInputBox({
    ...options,
    prompt: withoutLinks(options.prompt),
    validateInput(value) {
      const problem = validate(value);
      return problem === undefined ? undefined : withoutLinks(problem);
    },
  });
  if (text === undefined) throw cancelled();
  return text;
}

/**
 * Asks the user to select either individual choices or `all`. Returns an empty list for `all`.
 * VS Code would ignore what the user has typed or highlighted without checking it. Here, Enter selects that:
 * in addition to the checked choices if the user has changed those, and otherwise in their place.
 * @throws `cancelled`
 */
export function pickSome<T extends Choice>(
  choices: readonly T[],
  all: Choice | undefined,
  { title, placeHolder }: { readonly title: string; readonly placeHolder: string },
): Promise<readonly T[]> {
  const picker = vscode.window.createQuickPick<Choice>();
  const { promise, resolve, reject } = Promise.withResolvers<readonly T[]>();
  const allItems = all ? [toItem(all)] : [];
  const items = choices.map(toItem);
  const separator = { label: '', kind: vscode.QuickPickItemKind.Separator };
  const picked = items.filter((item) => item.picked);
  Object.assign(picker, { title, placeholder: placeHolder, canSelectMany: true, matchOnDescription: true });
  picker.items = all ? [...allItems, separator, ...items] : items;
  let checked: readonly Choice[] = picked.length > 0 ? picked : allItems;
  /** The typed text at the time when the user last changed a checkbox. */
  let textAtLastCheck: string | undefined;
  let highlighted: readonly Choice[] = [];
  picker.selectedItems = checked;
  picker.onDidChangeSelection((now) => {
    const added = now.filter((item) => !checked.includes(item));
    if (added.length === 0 && now.length === checked.length) return;
    textAtLastCheck = picker.value;
    const others = now.filter((item) => !allItems.includes(item));
    checked = others.length === 0 || added.some((item) => allItems.includes(item)) ? allItems : others;
    if (checked.length !== now.length) picker.selectedItems = checked;
  });
  picker.onDidChangeActive((now) => (highlighted = now));
  picker.onDidChangeValue(() => (highlighted = []));

  /** Returns undefined if nothing matches the typed text. */
  const acceptedItems = (): readonly Choice[] | undefined => {
    const text = picker.value.trim();
    const hasChecked = textAtLastCheck !== undefined;
    if (textAtLastCheck === picker.value) return checked;
    if (text === '' && (hasChecked || highlighted.length === 0)) return checked;
    const wanted = highlighted.length > 0 ? highlighted : matchesOf(text, [...allItems, ...items]);
    if (wanted.length === 0) return undefined;
    return hasChecked && wanted.some((item) => !allItems.includes(item)) ? [...checked, ...wanted] : wanted;
  };
  picker.onDidAccept(() => {
    const accepted = acceptedItems();
    if (accepted) resolve(choices.filter((_, i) => accepted.includes(items[i]!)));
  });
  picker.onDidHide(() => reject(cancelled()));
  picker.show();
  return promise.finally(() => picker.dispose());
}

/** Returns the items whose label is the text, or else starts with it, or else those that contain it. */
function matchesOf(text: string, items: readonly Choice[]): readonly Choice[] {
  const wanted = text.toLowerCase();
  const tests: readonly ((item: Choice) => boolean)[] = [
    ({ label }) => label.toLowerCase() === wanted,
    ({ label }) => label.toLowerCase().startsWith(wanted),
    ({ label, description = '' }) =>
      [label, description].some((shown) => shown.toLowerCase().includes(wanted)),
  ];
  return tests.map((test) => items.filter(test)).find((matches) => matches.length > 0) ?? [];
}

interface SearchOptions {
  readonly title: string;
  readonly placeHolder: string;
  /** The text to show if a search finds nothing. */
  readonly noMatches: string;
}

/**
 * Asks the user to choose among more items than a quick pick can hold. Runs one search at a time, for the
 * latest text.
 * @throws `cancelled`, or any error of `search`
 */
export function searchPick<T extends Choice>(
  search: (text: string) => Promise<readonly T[]>,
  { title, placeHolder, noMatches }: SearchOptions,
): Promise<T> {
  const picker = vscode.window.createQuickPick<vscode.QuickPickItem & { readonly choice?: T }>();
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  /** The text at which the user pressed Enter before its matches had arrived. */
  let acceptedText: string | undefined;
  const update = async (): Promise<void> => {
    const text = picker.value;
    picker.busy = true;
    const choices = await search(text);
    if (text !== picker.value) return update();
    if (text === acceptedText && choices[0]) return resolve(choices[0]);
    const items = choices.map((choice) => ({ ...toItem(choice), choice, alwaysShow: true }));
    picker.items = items.length > 0 ? items : [{ label: noMatches, alwaysShow: true }];
    picker.busy = false;
  };
  picker.title = title;
  picker.placeholder = placeHolder;
  picker.onDidChangeValue(() => {
    if (!picker.busy) update().catch(reject);
  });
  picker.onDidAccept(() => {
    if (picker.busy) {
      acceptedText = picker.value;
      return;
    }
    // The window may still have shown the previous matches.
    const item = picker.selectedItems.find((shown) => picker.items.includes(shown)) ?? picker.items[0];
    if (item?.choice) resolve(item.choice);
  });
  picker.onDidHide(() => reject(cancelled()));
  picker.show();
  update().catch(reject);
  return promise.finally(() => picker.dispose());
}
