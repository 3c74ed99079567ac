import { memo } from '../../base/memo.ts';
import type { SourceFile } from '../protocol.ts';
import type { ChartPart } from './dependencies.ts';
import { type TemplateLine, templateLines } from './goTemplate.ts';
import type { Marker } from './markers.ts';
import type { RenderedChart } from './renderedChart.ts';

export interface SourceLine extends TemplateLine {
  readonly source: SourceFile;
}

/** How many levels of variables and named templates are followed. */
const MAX_DEPTH = 4;

/** The templates of a chart and of its dependencies. */
export class Templates {
  readonly #chart: RenderedChart;
  readonly #parts: readonly ChartPart[];
  /** By decoded URI. */
  readonly #sources: ReadonlyMap<string | undefined, SourceFile>;
  readonly #lines = new Map<SourceFile, readonly SourceLine[]>();
  readonly #words = new Map<string, ReadonlyMap<string, number>>();
  #named: ReadonlyMap<string | undefined, readonly SourceLine[]> | undefined;

  constructor(chart: RenderedChart, parts: readonly ChartPart[]) {
    this.#parts = parts;
    this.#chart = chart;
    this.#sources = new Map(chart.sources.map((source) => [decodeURIComponent(source.uri), source]));
  }

  /** Returns the source for a path in Helm's output, such as `db/charts/cache/templates/a.yaml`. */
  findSource(path: string): SourceFile | undefined {
    const inner = path.slice(path.indexOf('/') + 1);
    const pathOf = ({ names }: ChartPart): string => names.map((name) => `charts/${name}/`).join('');
    const part = this.#parts.findLast((part) => inner.startsWith(pathOf(part)));
    const wanted = part && decodeURIComponent(part.uri) + inner.slice(pathOf(part).length);
    return this.#sources.get(wanted);
  }

  linesOf(source: SourceFile): readonly SourceLine[] {
    return memo(this.#lines, source, () => templateLines(source.text).map((line) => ({ ...line, source })));
  }

  lineOf({ source, line }: Marker): SourceLine | undefined {
    const found = this.#chart.sources[source];
    return found && this.linesOf(found)[line];
  }

  /**
   * Returns the words that may name the values that lines print. The number is the distance: 0 for the
   * actions on the lines and around them, and 1 more for each variable or named template in between.
   */
  collectWords(lines: readonly SourceLine[]): ReadonlyMap<string, number> {
    const key = lines.map(({ source, start }) => `${source.uri} ${start}`).join();
    return memo(this.#words, key, () => this.#findWords(lines));
  }

  #findWords(lines: readonly SourceLine[]): ReadonlyMap<string, number> {
    const words = new Map<string, number>();
    const seen = new Set(lines);
    let ring = lines;
    for (let distance = 0; distance <= MAX_DEPTH; distance++) {
      const next: SourceLine[] = [];
      for (const line of ring) {
        const code = [...line.scopes.filter((scope) => !scope.startsWith('define')), ...line.actions].join(
          ' ',
        );
        for (const [word] of code.matchAll(/[\w-]+/g)) if (!words.has(word)) words.set(word, distance);
        next.push(...this.#usedBy(code, line.source));
      }
      ring = next.filter((line) => !seen.has(line) && seen.add(line));
    }
    return words;
  }

  /** Returns the lines that define the variables and named templates in `code`. */
  #usedBy(code: string, source: SourceFile): readonly SourceLine[] {
    const variables = new Set(code.match(/\$\w+/g));
    const sets = (action: string): boolean =>
      variables.has(/^(?:\$_\s*:?=\s*set\s+)?(\$\w+)/.exec(action)?.[1] ?? '') && action.includes('=');
    return [
      ...(variables.size > 0 ? this.linesOf(source).filter(({ actions }) => actions.some(sets)) : []),
      ...[...code.matchAll(/\b(?:include|template) +"([^"]+)"/g)].flatMap(
        ([, name = '']) => this.#namedTemplates().get(name) ?? [],
      ),
    ];
  }

  #namedTemplates(): ReadonlyMap<string | undefined, readonly SourceLine[]> {
    return (this.#named ??= Map.groupBy(
      this.#chart.sources
        .filter(({ text }) => text.includes('define '))
        .flatMap((file) => this.linesOf(file)),
      ({ scopes, actions }) => /^define +"([^"]+)"/.exec(scopes[0] ?? actions[0] ?? '')?.[1],
    ));
  }
}
