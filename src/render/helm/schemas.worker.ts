import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { ifReadable } from '../links.worker.ts';

// Helm downloads the documents that a schema refers to. Whatever these functions can't read counts as such a reference.

const SCHEMA_FILE = 'values.schema.json';
const MAX_ARCHIVE_BYTES = 100 << 20;
const TAR_BLOCK = 512;

const REFERENCE_KEYWORDS = new Set(['$ref', '$dynamicRef', '$recursiveRef']);

/** The values of `$schema` that are built into Helm. */
const DRAFT = /^https?:\/\/json-schema\.org\/(?:draft-0[467]\/|draft\/(?:2019-09|2020-12)\/)?schema#?$/;

/**
 * An ID is the base of references such as `#/a`, and Helm may download it. These forms can't name a loopback address, which is the only
 * kind that bypasses the unreachable proxy: a fragment, a file name, and a URL with a domain name.
 */
const HARMLESS_ID = /^(?:#|[\w.-]*$|https?:\/\/(?:[a-z\d-]+\.)+[a-z]+\/)/;

/** Returns the first schema or archive among the files of a chart for which Helm may load another document. */
export async function findRemoteSchema(files: readonly string[]): Promise<string | undefined> {
  for (const file of files) {
    const isArchive = file.endsWith('.tgz');
    if (!isArchive && basename(file) !== SCHEMA_FILE) continue;
    const schemas = await ifReadable(
      readFile(file).then(async (bytes) =>
        isArchive
          ? schemasIn(await promisify(gunzip)(bytes, { maxOutputLength: MAX_ARCHIVE_BYTES }))
          : [bytes],
      ),
    );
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

/**
 * Returns the schemas in a tar archive like those of `helm package`. Returns undefined for anything else that can hold or rename a schema,
 * such as an inner archive. Helm doesn't follow links in archives.
 */
function schemasIn(tar: Buffer): readonly Buffer[] | undefined {
  const schemas: Buffer[] = [];
  for (let offset = 0; offset < tar.length;) {
    const header = tar.toString('latin1', offset, (offset += TAR_BLOCK));
    if (/^\0+$/.test(header)) continue;
    const size = parseInt(/^([0-7]{11})[\0 ]$/.exec(header.slice(124, 136))?.[1] ?? '', 8);
    const type = header.charAt(156);
    const isFolderOrLink = ['1', '2', '5'].includes(type) && size === 0;
    if (isFolderOrLink) continue;
    if (Number.isNaN(size) || header.includes('.tgz')) return undefined;
    const content = tar.subarray(offset, offset + size);
    if (type === 'x' ? !namesOrdinaryFile(content.toString('latin1')) : type !== '0') return undefined;
    // Helm normalizes paths such as `values.schema.json/.`.
    if (type === '0' && header.includes(SCHEMA_FILE)) schemas.push(content);
    offset += Math.ceil(size / TAR_BLOCK) * TAR_BLOCK;
  }
  return schemas;
}

/** An extended header has the next file's path if that is long or isn't ASCII. Its other records can change how the archive is read. */
function namesOrdinaryFile(records: string): boolean {
  return /^\d+ path=[^\n]*\n$/.test(records) && !records.includes(SCHEMA_FILE) && !records.includes('.tgz');
}
