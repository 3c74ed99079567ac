import { isMap } from './json.ts';

/** Checks that a JSON value has a type. */
export type Shape<T> = (value: unknown) => value is T;

export const isString: Shape<string> = (value) => typeof value === 'string';
export const isNumber: Shape<number> = (value) => typeof value === 'number';

export function exactly<const T>(...values: readonly T[]): Shape<T> {
  return (value): value is T => values.includes(value as T);
}

export function anyOf<T extends readonly unknown[]>(
  ...shapes: { [I in keyof T]: Shape<T[I]> }
): Shape<T[number]> {
  return (value): value is T[number] => shapes.some((shape) => shape(value));
}

export function optional<T>(shape: Shape<T>): Shape<T | undefined> {
  return anyOf(exactly(undefined), shape);
}

export function listOf<T>(item: Shape<T>): Shape<readonly T[]> {
  return (value): value is readonly T[] => Array.isArray(value) && value.every(item);
}

export function mapOf<T>(item: Shape<T>): Shape<Readonly<Record<string, T>>> {
  return (value): value is Record<string, T> => isMap(value) && Object.values(value).every(item);
}

/** Returns the shape of a `Map`'s entry. */
export function entryOf<T>(item: Shape<T>): Shape<readonly [string, T]> {
  return (value): value is [string, T] => Array.isArray(value) && isString(value[0]) && item(value[1]);
}

/** Returns the shape of an object with these fields. It may have others, too. */
export function objectWith<T>(fields: { readonly [K in keyof T]: Shape<T[K]> }): Shape<T> {
  const shapes = Object.entries<Shape<unknown>>(fields);
  return (value): value is T => isMap(value) && shapes.every(([name, shape]) => shape(value[name]));
}
