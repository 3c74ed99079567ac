import { memo } from '../base/memo.ts';
import type { TextRange } from '../base/text.ts';
import { type Ignored, ignores } from '../manifests/lint/ignore.ts';
import type { LintOptions } from '../manifests/lint/lint.ts';
import type { Finding, Fix, Severity } from '../manifests/lint/rule.ts';
import type { FoundIn } from '../manifests/lint/sources.ts';
import type { ManifestFile } from '../manifests/workspace/file.ts';
import { documentAt } from '../manifests/yaml/locate.ts';
import { type KubeObject, type Manifest, parse } from '../manifests/yaml/parse.ts';
import type { SkippedSource } from './protocol.ts';
import { renderFailed } from './rules.ts';
import type { SourceLocation, Sources } from './trace.ts';

/** A finding at its cause. Only `path` and `rendered` refer to the output rather than the source. */
export interface TracedFinding extends Omit<Finding, 'related'>, SourceLocation, Pick<FoundIn, 'releases'> {
  /** The finding's place in the output. Absent if there is no output. */
  readonly rendered?: { readonly range: TextRange; readonly object: KubeObject | undefined } | undefined;
  /** The template line that prints the value, or the resource that the patch changes. */
  readonly via?: SourceLocation | undefined;
  /** True if linting the source by itself gives this finding, too. */
  readonly isInSource?: boolean;
  /** True if the cause is in the values of a chart: a values file, or the inline values of a release. */
  readonly isInValues?: boolean;
}

/** The objects of a chart, kustomization or manifest as they will be applied, with their sources. */
export interface Output {
  /** The objects as YAML. */
  readonly text: string;
  readonly objects: readonly KubeObject[];
  readonly files: Sources;
  /** Why there is no output. */
  readonly error: string | undefined;
  readonly skippedSources: readonly SkippedSource[];
  /** Returns the findings at their causes. A cause that affects several objects is reported once. */
  lint(options: LintOptions): readonly TracedFinding[];
}

/** A reason why a chart or kustomization has no output, or not all of it. */
export interface RenderFailure extends SourceLocation {
  readonly message: string;
  readonly severity?: Severity;
  /** The field at fault. Absent if the message has the program's words, which can quote any value. */
  readonly path?: string;
}

export function failureFinding(failure: RenderFailure): TracedFinding {
  return { ...renderFailed, path: '', ...failure, document: 0 };
}

/** @param before an earlier output, whose unchanged documents aren't parsed again */
export function outputFile(uri: string, text: string, before?: ManifestFile): ManifestFile {
  // Rendered text can contain `{{`, for example in alerts.
  return { uri: `${uri}#rendered`, manifest: { ...parse(text, before?.manifest), templated: false } };
}

export function objectsOf({ documents }: Manifest): readonly KubeObject[] {
  return documents.flatMap(({ objects, error }) => (error ? [] : objects));
}

/** Moves a finding to a source. Keeps fixes that replace only the marked token, if the source has it. */
export function moveToSource<T extends Finding>(
  { related: _related, fixes, ...finding }: T,
  output: Manifest,
  { uri, range }: SourceLocation,
  files: Sources,
): Omit<T, 'related' | 'fixes'> & SourceLocation & Pick<Finding, 'fixes'> {
  const { start, end } = finding.range;
  const movedFixes = (): readonly Fix[] => {
    const written = files.get(uri)?.manifest.text.slice(range.start, range.end);
    if (!fixes || written !== output.text.slice(start, end)) return [];
    return fixes().flatMap(({ title, edits: [edit, ...more] }) => {
      const isReplacement = more.length === 0 && edit?.range.start === start && edit.range.end === end;
      return isReplacement ? { title, edits: [{ range, text: edit.text }] } : [];
    });
  };
  return { ...finding, uri, range, fixes: movedFixes };
}

/**
 * Applies the user's severities and ignore comments, and drops repetitions.
 * @param variantOf returns a text that tells apart findings with the same code and place
 */
export function selectReported(
  findings: readonly TracedFinding[],
  files: Sources,
  { severities }: LintOptions,
  variantOf: (finding: TracedFinding) => string,
): readonly TracedFinding[] {
  const comments = new Map<string, Ignored>();
  const distinct = new Map<string, TracedFinding>();
  for (const finding of findings) {
    const { uri, range, code } = finding;
    const severity = severities?.[code] ?? finding.severity;
    const key = JSON.stringify([uri, range.start, code, severity, variantOf(finding)]);
    if (severity === 'off' || distinct.has(key)) continue;
    const manifest = files.get(uri)?.manifest;
    const document = manifest && documentAt(manifest, range.start);
    if (document && memo(comments, uri, () => ignores(manifest))(document, code, range.start)) continue;
    distinct.set(key, { ...finding, severity, document: document?.index ?? 0 });
  }
  return [...distinct.values()];
}
