/**
 * Makes text from a cluster or a file safe to display on one line. Replaces control characters and
 * bidirectional formatting characters with visible symbols, and removes invisible characters.
 */
export function visible(text: string): string {
  return oneLine(text)
    .replace(/[\u0000-\u001f]/g, controlPicture)
    .replace(/[\u200b\u2060-\u2064\ufeff]/g, '')
    .replace(/[\u007f-\u009f\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/g, '\ufffd');
}

/** Returns the Unicode symbol for a control character, such as ␛ for escape. */
function controlPicture(character: string): string {
  return String.fromCharCode(0x2400 + character.charCodeAt(0));
}

/** Joins lines. A regular expression for the spaces around line breaks would take quadratic time. */
function oneLine(text: string): string {
  const lines = text.split(/[\r\n\u2028\u2029]+/);
  if (lines.length === 1) return text;
  return lines
    .map((line) => line.trim())
    .filter(Boolean)
    .join(' ');
}

/**
 * The maximum number of characters in a line of a notification or dialog. VS Code truncates notifications to
 * this length, but it doesn't truncate dialogs or prompts.
 */
const LONGEST_LINE = 1000;

/** Like {@link visible}, but shortened to fit in a dialog. */
export function visibleLine(text: string): string {
  const line = visible(text.slice(0, LONGEST_LINE * 2));
  return line.length > LONGEST_LINE ? `${line.slice(0, LONGEST_LINE)}…` : line;
}

/**
 * Like {@link visibleLine}, for notifications, progress and input boxes. There, VS Code turns
 * `[text](command:…)` into a link that runs the command.
 */
export function withoutLinks(text: string): string {
  return visibleLine(text).replaceAll('](', '] (');
}

/** Like {@link visibleLine}, for the status bar, quick picks and CodeLenses, where `$(name)` is an icon. */
export function withoutIcons(text: string): string {
  return visibleLine(text).replace(/\$\((?=[\w~-]+\))/g, '\\$(');
}

/** Matches CSI (colors, cursor), OSC (titles, links), character set and single-character sequences. */
const ESCAPE_SEQUENCE =
  /\u001b(?:\[[0-?]*[ -/]*[@-~]|\][^\u0007\u001b]*(?:\u0007|\u001b\\)|[()][0-9A-Z]|[=>78cDEHM])/g;

/** Removes terminal escape sequences, such as colors. Replaces all other control characters except tabs. */
export function withoutControls(text: string): string {
  if (!/[\u0000-\u0008\u000a-\u001f\u007f-\u009f\u2028\u2029]/.test(text)) return text;
  return text
    .replace(ESCAPE_SEQUENCE, '')
    .replace(/\r$/, '')
    .replace(/[\u0000-\u0008\u000a-\u001f]/g, controlPicture)
    .replace(/[\u007f-\u009f\u2028\u2029]/g, '\ufffd');
}
