import { difference, type TextRange } from '../../../base/text.ts';
import type { Finding } from '../../../manifests/lint/rule.ts';
import type { Manifest, ManifestDocument } from '../../../manifests/yaml/parse.ts';

export interface Shown {
  readonly manifest: Manifest;
  readonly findings: readonly Finding[];
}

/**
 * Keeps a document's previous findings while it can't be parsed, which is common during typing. The findings
 * move with the text, and a finding is dropped if its token was edited. All fixes are dropped, because they
 * belong to the old text.
 *
 * If all edited documents are invalid, unchanged documents also keep their findings, because they may refer
 * to objects in the invalid documents. The same applies if the syntax error makes the file look like a
 * template, for example because `{{ }}` is unquoted.
 */
export function keepFindings(before: Shown, now: Shown): readonly Finding[] {
  const { documents } = now.manifest;
  if (isTemplate(now.manifest) || !documents.some(({ error }) => error)) return now.findings;
  const known = new Set(before.manifest.documents.map((document) => textOf(before.manifest, document)));
  const changed = documents.filter((document) => !known.has(textOf(now.manifest, document)));
  const hold = now.manifest.templated || (changed.length > 0 && changed.every(({ error }) => error));
  const move = mover(before.manifest.text, now.manifest.text);
  const kept = before.findings.flatMap((finding) => {
    const range = finding.code === 'yaml-syntax' ? undefined : move(finding.range);
    const document = range && documents.find((candidate) => holds(candidate.range, range));
    return range && document ? [{ finding, range, document }] : [];
  });
  return documents
    .flatMap((document) => {
      const fresh = now.findings.filter((finding) => finding.document === document.index);
      if (!document.error && !hold) return fresh;
      const own = kept.filter((entry) => entry.document === document);
      const again = own.map(
        ({ finding, range }) =>
          fresh.find((other) => other.code === finding.code && other.range.start === range.start) ??
          withoutFixes(finding, range, document.index),
      );
      return document.error ? [...fresh, ...again.filter((finding) => !fresh.includes(finding))] : again;
    })
    .sort((a, b) => a.range.start - b.range.start);
}

/** Returns whether there is evidence of a template outside the line with the syntax error. */
function isTemplate({ templated, documents }: Manifest): boolean {
  const evident = documents.filter(({ template }) => template);
  return templated && (evident.length === 0 || evident.some(({ template }) => template === 'line'));
}

function withoutFixes(
  { fixes: _, related: __, ...finding }: Finding,
  range: TextRange,
  document: number,
): Finding {
  return { ...finding, range, document };
}

function holds(outer: TextRange, inner: TextRange): boolean {
  return outer.start <= inner.start && inner.end <= outer.end;
}

function textOf({ text }: Manifest, { range }: ManifestDocument): string {
  return text.slice(range.start, range.end);
}

/** Returns a function that maps a range from the old text to the new one, unless it was edited. */
function mover(from: string, to: string): (range: TextRange) => TextRange | undefined {
  const { range } = difference(from, to) ?? { range: { start: from.length, end: from.length } };
  const by = to.length - from.length;
  return ({ start, end }) => {
    if (end <= range.start) return { start, end };
    if (start >= range.end) return { start: start + by, end: end + by };
    return undefined;
  };
}
