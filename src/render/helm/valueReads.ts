// Finds out which values templates can read, without running them. A value is known only by its last key, so
// it can count as read although it isn't.
import { addTo } from '../../base/multiMap.ts';
import { anyOf } from '../../base/patterns.ts';
import { type TemplateLine, templateLines } from './goTemplate.ts';

/** The functions that read all keys of a map. */
const READS_ALL = anyOf(
  /(?<![\w.$"])(?:mustTo|to)\w*(?:Yaml|YamlPretty|Json|Toml)(?![\w"])/, // toYaml
  /(?<![\w.$"])(?:keys|values|merge\w*|mustMerge\w*|set)(?![\w"])/, // mergeOverwrite
);

/** A variable or field with its further fields, or a dot. */
const OPERAND = /[$.][\w.]*/g;
const STRING = /"(?:[^"\\]|\\.)*(?:"|\\?$)/gs;

export class ValueReads {
  readonly templates: readonly string[];
  /** All words in actions. */
  readonly words = new Set<string>();
  /** For each key, the keys that templates read below it. The root is `Values`. */
  readonly keysBelow = new Map<string, string[]>();
  /** The keys of the values that are read as a whole, among other names. */
  readonly wholes = new Set<string>();
  /** The names assigned to each variable, `dict` entry and argument of a named template. */
  readonly #origins = new Map<string, string[]>();
  /** The same for the items of a `list`. A loop over the list doesn't read their keys. */
  readonly #items = new Map<string, string[]>();
  readonly #looped = new Set<string>();

  constructor(templates: readonly string[]) {
    this.templates = templates;
    for (const [file, text] of templates.entries()) {
      for (const line of templateLines(text)) this.#addLine(line, file);
    }
    addOrigins(this.wholes, [this.#origins, this.#items]);
    addOrigins(this.#looped, [this.#origins]);
    for (const name of this.#looped) this.wholes.add(name);
  }

  #addLine({ actions, scopes }: TemplateLine, file: number): void {
    // A block can begin on the line itself.
    const open = [...scopes];
    for (const action of actions) {
      this.#addAction(withFields(action), (code) => namesIn(code, open, file));
      if (/^(?:define|with|range)\b/.test(action)) open.push(action);
    }
  }

  /** @param code the action without the content of its strings */
  #addKeys(action: string, code: string): void {
    for (const [word] of action.matchAll(/[\w-]+/g)) this.words.add(word);
    for (const [operand] of code.matchAll(OPERAND)) {
      const keys = operand.split('.');
      for (const [i, key] of keys.slice(1).entries()) addTo(this.keysBelow, keys[i] ?? '', key);
    }
  }

  #addAction(action: string, names: (code: string) => readonly string[]): void {
    const code = action.replace(STRING, '""');
    this.#addKeys(action, code);
    const [left = '', right] = code.split(/:?=/);
    const expression = right ?? left;
    // The dot of `else with` isn't followed.
    if (READS_ALL.test(code) || /^else\s+with\b/.test(code))
      for (const name of names(expression)) this.wholes.add(name);
    if (/^range\b/.test(code)) {
      // The dot or a variable can be an item of a list.
      const isField = /\.\w/.test(expression) && !/\(/.test(code);
      for (const name of names(expression)) (isField ? this.#looped : this.wholes).add(name);
    }
    if (right !== undefined)
      for (const variable of names(left)) assign(this.#origins, variable, names(right));
    for (const { 0: quoted, index } of action.matchAll(STRING)) {
      const argument = argumentAt(action, index + quoted.length);
      // The entries of a dict have their own names.
      if (/^\(\s*dict\b/.test(argument)) continue;
      assign(
        /^\(\s*list\b/.test(argument) ? this.#items : this.#origins,
        quoted.slice(1, -1),
        names(argument),
      );
    }
  }
}

function assign(table: Map<string, string[]>, name: string, origins: readonly string[]): void {
  for (const origin of origins) addTo(table, name, origin);
}

/** Adds everything that the names are set to, directly or not. */
function addOrigins(names: Set<string>, tables: readonly ReadonlyMap<string, readonly string[]>[]): void {
  for (const name of names) {
    for (const origin of tables.flatMap((table) => table.get(name) ?? [])) names.add(origin);
  }
}

/** Rewrites `index .a "b"` and `(.a).b` to `.a.b`. */
function withFields(action: string): string {
  return action
    .replace(
      /\b(?:index|get) ([$.][\w.]*)((?: "\w+")+)/g,
      (_, operand: string, keys: string) => operand + keys.replaceAll(' "', '.').replaceAll('"', ''),
    )
    .replace(/\(([$.][\w.]*)\)\./g, '$1.');
}

/**
 * Returns the names of the operands in some code. The dot of a named template has that template's name, and
 * variables have it as a prefix.
 * @param scopes the actions around the code, outermost first
 */
function namesIn(code: string, scopes: readonly string[], file: number): readonly string[] {
  const template = /^define\s+"([^"]*)"/.exec(scopes[0] ?? '')?.[1] ?? String(file);
  const operands = new Set(code.replace(STRING, '""').match(OPERAND));
  return [...operands].flatMap((operand) => {
    if (operand === '$') return template;
    if (!operand.includes('.')) return template + operand;
    if (operand !== '.') return operand.slice(operand.lastIndexOf('.') + 1);
    const inner = scopes.at(-1);
    return inner === undefined || inner.startsWith('define')
      ? template
      : namesIn(withFields(inner), scopes.slice(0, -1), file);
  });
}

/** Returns the next word, or the next expression in parentheses. */
function argumentAt(action: string, start: number): string {
  const rest = action.slice(start).trimStart();
  let depth = 0;
  for (const { 0: sign, index } of rest.matchAll(/[()\s]/g)) {
    if (sign === '(') depth++;
    else if (sign === ')') depth--;
    if (depth <= 0) return rest.slice(0, index);
  }
  return rest;
}
