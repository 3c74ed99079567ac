import kubernetes from '../../../snippets/kubernetes.json' with { type: 'json' };
import parts from '../../../snippets/parts.json' with { type: 'json' };
import type { Completion } from './completion.ts';
import type { Cursor } from './cursor.ts';

interface Whole {
  readonly kind: string;
  readonly description: string;
  readonly body: string;
}

/**
 * Snippets that insert a whole object. The last word of each snippet's name is the object's kind. These snippets have no prefix, because VS
 * Code would otherwise suggest them everywhere in a YAML file.
 */
const wholes: readonly Whole[] = Object.entries({ ...kubernetes, ...parts }).flatMap(
  ([name, { description, body }]) =>
    body[0]?.startsWith('apiVersion:')
      ? [{ kind: name.slice(name.lastIndexOf(' ') + 1), description, body: body.join('\n') }]
      : [],
);

/** Matches the first word of a new object: `kind: Stat`, `Stat` or `k8s-stat`. */
const begun = /^(kind:[ \t]*)?((?:[A-Za-z][\w-]*)?)$/;

/** Returns whether the document is empty or contains only the first word of an object. */
export function isBegun(text: string, { document }: Pick<Cursor, 'document'>): boolean {
  return begun.test(contentOf(text, document).trimEnd());
}

function contentOf(text: string, { start, end }: Cursor['document']): string {
  return text
    .slice(start, end)
    .replace(/^\uFEFF?(?:---[^\r\n]*)?/, '')
    .replace(/^[ \t]*#[^\r\n]*$/gm, '')
    .trimStart();
}

/** Returns one completion for each kind. A completion replaces the typed text with a whole object. */
export function wholeObjects(text: string, cursor: Cursor, eol: string): readonly Completion[] {
  const [, prefix = '', word = ''] = begun.exec(contentOf(text, cursor.document).trimEnd()) ?? [];
  const start = cursor.range.start - (cursor.expects === 'value' ? lineBefore(text, cursor.range.start) : 0);
  const range = {
    start,
    end: Math.max(cursor.range.end, cursor.range.start + (cursor.typed === '' ? 0 : word.length)),
  };
  return wholes.map(({ kind, description, body }) => ({
    label: kind,
    kind: 'object' as const,
    detail: description,
    snippet: body.replaceAll('\n', eol),
    range,
    filter: `${prefix}${kind} k8s-${kind.toLowerCase()}`,
    sort: `0${kind}`,
  }));
}

function lineBefore(text: string, offset: number): number {
  return offset - (Math.max(text.lastIndexOf('\n', offset - 1), text.lastIndexOf('\r', offset - 1)) + 1);
}
