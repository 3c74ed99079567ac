import type { Memento } from 'vscode';
import { isMap } from '../base/json.ts';
import type { Log } from '../base/log.ts';
import type { Shape } from '../base/shapes.ts';

/** Returns the intact part of a stored value. That is the value itself if nothing is damaged. */
type Format<T> = (value: unknown) => T | undefined;

/** The format of each key. `name.*` stands for all keys that start with `name.`. */
export type Formats<Values> = { readonly [Key in keyof Values]: Format<Values[Key]> };

/** Stored values, whose types are those of their keys. */
export interface Stored<Values> {
  keys(): readonly string[];
  get<Key extends keyof Values & string>(key: Key): Values[Key] | undefined;
  update<Key extends keyof Values & string>(key: Key, value: Values[Key] | undefined): Thenable<void>;
}

/** Returns the format of a value that is only usable as a whole. */
export function whole<T>(shape: Shape<T>): Format<T> {
  return (value) => (shape(value) ? value : undefined);
}

/** Returns the format of a list whose items are independent of each other. */
export function eachItem<T>(shape: Shape<T>): Format<readonly T[]> {
  return (value) => {
    if (!Array.isArray(value)) return undefined;
    return value.every(shape) ? value : value.filter(shape);
  };
}

/** Returns the format of an object whose entries are independent of each other. */
export function eachEntry<T>(key: Shape<string>, shape: Shape<T>): Format<Readonly<Record<string, T>>> {
  return (value) => {
    if (!isMap(value)) return undefined;
    const intact = Object.entries(value).filter(([name, item]) => key(name) && shape(item));
    return (intact.length === Object.keys(value).length ? value : Object.fromEntries(intact)) as Record<
      string,
      T
    >;
  };
}

/**
 * VS Code's global or workspace state, without its damaged parts. A damaged value may be the only copy of a
 * StatefulSet, so these parts are added to the list `damaged.<key>` before they are overwritten.
 */
export class StoredState<Values> implements Stored<Values> {
  readonly #memento: Memento;
  readonly #formats: Partial<Record<string, Format<unknown>>>;
  readonly #log: Log;
  readonly #reported = new Set<string>();

  constructor(memento: Memento, formats: Formats<Values>, log: Log) {
    this.#memento = memento;
    this.#formats = formats;
    this.#log = log;
  }

  keys(): readonly string[] {
    return this.#memento.keys();
  }

  get<Key extends keyof Values & string>(key: Key): Values[Key] | undefined {
    return this.#read(key).intact as Values[Key] | undefined;
  }

  async update<Key extends keyof Values & string>(key: Key, value: Values[Key] | undefined): Promise<void> {
    // A type can't tell a URI from another text.
    if (this.#formatOf(key)(value) !== value)
      throw new Error(`The value for "${key}" doesn't have its stored format`);
    const { stored, intact } = this.#read(key);
    const backup = `damaged.${key}`;
    const earlier = [this.#memento.get(backup, [])].flat();
    // Both writes start at once, so that the next caller already reads the new value.
    await Promise.all([
      stored !== intact && this.#memento.update(backup, [...earlier, damagedPart(stored, intact)]),
      this.#memento.update(key, value),
    ]);
  }

  #formatOf(key: string): Format<unknown> {
    const format = this.#formats[key] ?? this.#formats[key.replace(/\..*/s, '.*')];
    if (!format) throw new Error(`The key "${key}" has no stored format`);
    return format;
  }

  #read(key: string): { readonly stored: unknown; readonly intact: unknown } {
    const stored = this.#memento.get(key);
    const intact = this.#formatOf(key)(stored);
    if (stored !== intact && !this.#reported.has(key)) {
      this.#reported.add(key);
      this.#log(
        'warn',
        `The stored value "${key}" is damaged. Only its intact entries are used. Before the others are overwritten, they are copied to "damaged.${key}".`,
      );
    }
    return { stored, intact };
  }
}

/** An intact entry can contain passwords, and must not outlive its purpose in a copy. */
function damagedPart(stored: unknown, intact: unknown): unknown {
  if (Array.isArray(stored) && Array.isArray(intact)) return stored.filter((item) => !intact.includes(item));
  if (!isMap(stored) || !isMap(intact)) return stored;
  return Object.fromEntries(Object.entries(stored).filter(([name]) => !Object.hasOwn(intact, name)));
}
