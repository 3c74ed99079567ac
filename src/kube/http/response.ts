import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import * as l10n from '@vscode/l10n';
import type { Dispatcher } from 'undici';
import { UserError } from '../../base/errors.ts';

const gunzipAsync = promisify(gunzip);
/** The maximum size of a decompressed response in bytes. A typical list page is a few megabytes. */
const MAX_BYTES = 128 << 20;

/** Returns the uncompressed body. @throws UserError if it is larger than {@link MAX_BYTES} */
export async function readBody({ body, headers }: Dispatcher.ResponseData): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of body as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > MAX_BYTES) throw tooLarge();
    chunks.push(chunk);
  }
  const bytes = Buffer.concat(chunks);
  if (headers['content-encoding'] !== 'gzip') return bytes;
  try {
    return await gunzipAsync(bytes, { maxOutputLength: MAX_BYTES });
  } catch (error) {
    throw (error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE' ? tooLarge() : error;
  }
}

function tooLarge(): UserError {
  return new UserError({
    code: 'server',
    message: l10n.t("The server's response is larger than {0} MB.", MAX_BYTES >> 20),
    remedy: l10n.t('Select fewer namespaces.'),
  });
}

/** Returns the texts of `Warning: 299 - "text"` headers (RFC 7234, section 5.5). */
export function parseWarnings(answer: Dispatcher.ResponseData): readonly string[] {
  const headers = [answer.headers.warning ?? []].flat();
  return headers.flatMap((line) =>
    [...line.matchAll(/\b299 \S+ "((?:[^"\\]|\\.)*)"/g)].map((m) => (m[1] ?? '').replace(/\\(.)/g, '$1')),
  );
}
