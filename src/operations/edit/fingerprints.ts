import { isMap } from '../../base/json.ts';

/**
 * An object in which each value is replaced by its salted hash. A set can contain passwords, so only this is
 * stored of the text from which an edit began.
 */
export type Fingerprints = Readonly<Record<string, unknown>>;

export async function fingerprintsOf(object: object, salt: string): Promise<Fingerprints> {
  return (await mapValues(object, (value) => hash(value, salt))) as Fingerprints;
}

/**
 * Rebuilds an object from the values in its later versions. A value that none of them has becomes a
 * placeholder, so a merge still sees that each version has changed it.
 */
export async function fromFingerprints(
  fingerprints: Fingerprints,
  salt: string,
  versions: readonly object[],
): Promise<unknown> {
  const values = new Map<unknown, unknown>();
  await mapValues(versions, async (value) => values.set(await hash(value, salt), value));
  return mapValues(fingerprints, (key) =>
    values.has(key) ? values.get(key) : `unknown-${String(key).slice(0, 8)}`,
  );
}

async function mapValues(tree: unknown, change: (value: unknown) => unknown): Promise<unknown> {
  if (Array.isArray(tree)) return Promise.all(tree.map((item) => mapValues(item, change)));
  if (!isMap(tree)) return change(tree);
  const entries = Object.entries(tree).map(async ([key, field]) => [key, await mapValues(field, change)]);
  return Object.fromEntries(await Promise.all(entries));
}

async function hash(value: unknown, salt: string): Promise<string> {
  const digest = await crypto.subtle.digest(
    'SHA-256',
    new TextEncoder().encode(JSON.stringify({ salt, value })),
  );
  return new DataView(digest).getBigUint64(0).toString(16);
}
