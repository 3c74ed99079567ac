import { memo } from '../base/memo.ts';
import { lint, type LintOptions } from '../manifests/lint/lint.ts';
import type { Finding } from '../manifests/lint/rule.ts';
import { type BuildResults, findingKey } from '../manifests/lint/sources.ts';
import type { ManifestFile } from '../manifests/workspace/file.ts';
import { documentAt } from '../manifests/yaml/locate.ts';
import { lineAround, type SourceLocation, type Sources } from './trace.ts';

/** The findings that the sources of an output have by themselves. */
export class SourceFindings {
  readonly #sources: Sources;
  readonly #scope: readonly ManifestFile[];
  readonly #optionsFor: (uri: string) => LintOptions;
  /** By URI and document. */
  readonly #known = new Map<string, ReadonlyMap<number, readonly Finding[]>>();
  readonly #confirmed = new Set<Finding>();

  /** @param scope the files in which references are resolved */
  constructor(sources: Sources, scope: readonly ManifestFile[], optionsFor: (uri: string) => LintOptions) {
    this.#sources = sources;
    this.#scope = scope;
    this.#optionsFor = optionsFor;
  }

  /** Returns those that are the same as a finding of the output whose cause is at `place`. */
  like({ code, message, severity }: Finding, { uri, range }: SourceLocation): readonly Finding[] {
    const file = this.#sources.get(uri);
    if (!file) return [];
    const line = lineAround(file.manifest.text, range.start);
    const inDocument = this.#of(file).get(documentAt(file.manifest, range.start)?.index ?? 0) ?? [];
    const similar = inDocument.filter((own) => own.code === code && own.severity === severity);
    const onLine = similar.filter((own) => line.start <= own.range.start && own.range.start <= line.end);
    const exact = (onLine.length > 0 ? onLine : similar).filter((own) => own.message === message);
    return exact.length > 0 ? exact : onLine;
  }

  /** Notes that the output has a finding, and returns whether the source has it, too. */
  confirm(finding: Finding, place: SourceLocation): boolean {
    const same = this.like(finding, place);
    for (const own of same) this.#confirmed.add(own);
    return same.length > 0;
  }

  verdicts(overlay: string): ReadonlyMap<string, BuildResults> {
    return new Map(
      this.#scope.map((file) => {
        const findings = [...this.#of(file).values()].flat();
        const remains = Object.fromEntries(
          findings.map((own) => [findingKey(own), this.#confirmed.has(own)]),
        );
        return [file.uri, { overlay, remains }];
      }),
    );
  }

  #of(file: ManifestFile): ReadonlyMap<number, readonly Finding[]> {
    return memo(this.#known, file.uri, () =>
      Map.groupBy(lint(file, this.#scope, this.#optionsFor(file.uri)), ({ document }) => document),
    );
  }
}
