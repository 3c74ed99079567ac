import { LineMap, type TextRange } from '../base/text.ts';
import { type Excerpt, FindingMask } from '../manifests/lint/findingMask.ts';
import type { Finding } from '../manifests/lint/rule.ts';
import { type FoundIn, mergedOverlays } from '../manifests/lint/sources.ts';
import type { ManifestFile } from '../manifests/workspace/file.ts';

export interface NamedFile extends ManifestFile {
  /** The path as the user wrote it. */
  readonly name: string;
}

/** A position in a file. Lines and columns start at 1. */
interface Position {
  readonly line: number;
  readonly column: number;
}

export interface NotedFinding extends Finding, FoundIn {
  /** Names the rendered object and field, for a finding in a chart or kustomization. */
  readonly note?: string | undefined;
  /** True if the marked text becomes a Secret's value or a credential, which only the output shows. */
  readonly isConfidential?: boolean;
  /** True if the marked text is in the values of a chart. */
  readonly isInValues?: boolean;
}

export interface LocatedFinding extends NotedFinding {
  readonly start: Position;
  readonly end: Position;
  readonly excerpt: () => Excerpt;
}

export interface FileResult {
  readonly file: NamedFile;
  readonly findings: readonly LocatedFinding[];
}

/** The characters on each side of a finding that an excerpt can use. JSON can be one long line. */
const MAX_CONTEXT = 2_000;

/** Prepares findings for any format. Masks the values of Secrets and charts, and recognizable credentials. */
export function locate(
  file: NamedFile,
  findings: readonly NotedFinding[],
  mask = new FindingMask(),
): FileResult {
  if (findings.length === 0) return { file, findings: [] };
  const { manifest } = file;
  const lines = new LineMap(manifest.text);
  const positionOf = (offset: number): Position => {
    const { line, character } = lines.positionAt(offset);
    return { line: line + 1, column: character + 1 };
  };
  const lineOf = (offset: number): TextRange => ({
    start: offset - Math.min(lines.positionAt(offset).character, MAX_CONTEXT),
    end: offset + manifest.text.slice(offset, offset + MAX_CONTEXT).search(/[\r\n]|$/),
  });
  const confidential = findings.filter(({ isConfidential }) => isConfidential).map(({ range }) => range);
  return {
    file,
    // The names of overlays and releases are added after masking, because they quote no value.
    findings: mergedOverlays(file.uri, findings, (finding) => mask.finding(finding, manifest)).map(
      (finding) => ({
        ...finding,
        start: positionOf(finding.range.start),
        end: positionOf(finding.range.end),
        excerpt: () => mask.excerpt(manifest, lineOf(finding.range.start), finding, confidential),
      }),
    ),
  };
}

export function jsonLines({ file, findings }: FileResult): string {
  return findings
    .map(({ document, start: { line, column }, code, severity, basis, path, message }) =>
      JSON.stringify({ file: file.name, document, line, column, code, severity, basis, path, message }),
    )
    .map((line) => `${line}\n`)
    .join('');
}
