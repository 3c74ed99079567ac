import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { ifReadable } from '../links.worker.ts';
import { readArchive } from './archive.worker.ts';

// Helm downloads the documents that a schema refers to. Whatever these functions can't read counts as such a
// reference.

const SCHEMA_FILE = 'values.schema.json';

const REFERENCE_KEYWORDS = new Set(['$ref', '$dynamicRef', '$recursiveRef']);

/** The values of `$schema` that are built into Helm. */
const DRAFT = /^https?:\/\/json-schema\.org\/(?:draft-0[467]\/|draft\/(?:2019-09|2020-12)\/)?schema#?$/;

/**
 * An ID is the base of references such as `#/a`, and Helm may download it. These forms can't name a loopback
 * address, which is the only kind that bypasses the unreachable proxy: a fragment, a file name, and a URL
 * with a domain name.
 */
const HARMLESS_ID = /^(?:#|[\w.-]*$|https?:\/\/(?:[a-z\d-]+\.)+[a-z]+\/)/;

/** Returns the first schema or archive for which Helm may load another document. */
export async function findRemoteSchema(files: readonly string[]): Promise<string | undefined> {
  for (const file of files) {
    const isArchive = file.endsWith('.tgz');
    if (!isArchive && basename(file) !== SCHEMA_FILE) continue;
    const schemas = await (isArchive ? schemasIn(file) : ifReadable(readFile(file).then((bytes) => [bytes])));
    if (!schemas?.every(isSelfContained)) return file;
  }
  return undefined;
}

/** Of duplicate keys, both Go and JavaScript keep the last one. */
function isSelfContained(schema: Buffer): boolean {
  const references: string[] = [];
  const drafts: string[] = [];
  const ids: string[] = [];
  try {
    JSON.parse(new TextDecoder().decode(schema), (key, value: unknown) => {
      if (typeof value !== 'string') return value;
      if (REFERENCE_KEYWORDS.has(key)) references.push(value);
      else if (key === '$schema') drafts.push(value);
      else if (key === '$id' || key === 'id') ids.push(value);
      return value;
    });
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof RangeError) return false;
    throw error;
  }
  return (
    drafts.every((draft) => DRAFT.test(draft)) &&
    references.every((reference) => reference.startsWith('#')) &&
    (references.length === 0 || ids.every((id) => HARMLESS_ID.test(id)))
  );
}

/** Returns undefined if the archive could hide or rename a schema, as with an inner archive. */
async function schemasIn(archive: string): Promise<readonly Buffer[] | undefined> {
  const entries = await readArchive(archive);
  if (entries?.some(({ names }) => names.includes('.tgz'))) return undefined;
  // Helm normalizes paths such as `values.schema.json/.`.
  return entries?.filter(({ names }) => names.includes(SCHEMA_FILE)).map(({ content }) => content);
}
