import * as l10n from '@vscode/l10n';
import { isSameJson } from '../../base/json.ts';
import { memo } from '../../base/memo.ts';
import { wholeWord } from '../../base/text.ts';
import { nearest } from '../../manifests/lint/fixes.ts';
import { at, mapAt, type MapEntry, type MapNode, scalarsIn } from '../../manifests/yaml/nodes.ts';
import type { TracedFinding } from '../output.ts';
import { valueMisspelled } from '../rules.ts';
import type { ChartTracer } from './traceChart.ts';
import { ValueReads } from './valueReads.ts';
import type { Layer } from './values.ts';

/** Finds the keys of values that no template can read, and that are close to one that templates do read. */
export class MisspelledValues {
  readonly reads: ValueReads;
  readonly #tracer: ChartTracer;
  /** The texts that can name a key in another way: strings in values, and the conditions of dependencies. */
  readonly #otherTexts: readonly string[];
  readonly #isMentioned = new Map<string, boolean>();

  /** @param before is reused if the templates are the same */
  constructor(tracer: ChartTracer, before: ValueReads | undefined) {
    const { chart } = tracer;
    this.#tracer = tracer;
    const textsOf = (path: RegExp): readonly string[] =>
      chart.sources.filter(({ uri }) => path.test(uri.slice(chart.uri.length - 1))).map(({ text }) => text);
    const strings = tracer.values.layers.flatMap(({ root }) => scalarsIn(root)).map(({ text }) => text);
    const withActions = strings.filter((text) => text.includes('{{'));
    const templates = [...textsOf(/\/templates\//), ...(chart.otherTemplates ?? []), ...withActions];
    this.reads = before && isSameJson(before.templates, templates) ? before : new ValueReads(templates);
    this.#otherTexts = [strings.join('\n'), ...textsOf(/\/(?:Chart|requirements)\.yaml$/)];
  }

  /** @param unknown the keys below which templates are missing */
  in(layer: Layer, unknown: readonly string[]): readonly TracedFinding[] {
    const visit = (map: MapNode | undefined, keys: readonly string[]): readonly TracedFinding[] => {
      const parent = keys.at(-1) ?? 'Values';
      if (!map || this.reads.wholes.has(parent) || unknown.includes(parent)) return [];
      return map.entries.flatMap((entry) => {
        if (entry.alias || this.#hasAnchor(layer, entry)) return [];
        const meant = this.#meantBy(entry.key, map, keys, layer);
        if (meant !== undefined && !this.#isPrinted(entry)) return finding(layer.uri, entry, keys, meant);
        return visit(mapAt(entry.value), [...keys, entry.key]);
      });
    };
    return this.reads.wholes.has('Values') ? [] : visit(mapAt(layer.root), layer.prefix);
  }

  #meantBy(key: string, map: MapNode, keys: readonly string[], layer: Layer): string | undefined {
    const { words, keysBelow } = this.reads;
    if (words.has(key) || !/^[\w-]+$/.test(key)) return undefined;
    const defaults = this.#tracer.values.layers
      .filter(
        (other) =>
          other.isDefault && other.uri !== layer.uri && other.prefix.every((name, i) => keys[i] === name),
      )
      .flatMap(({ root, prefix }) => [...(mapAt(root, ...keys.slice(prefix.length))?.byKey.keys() ?? [])]);
    if (defaults.includes(key)) return undefined;
    const dependencies = this.#tracer.parts.flatMap(({ names }) =>
      names.slice(0, -1).join() === keys.join() ? names.slice(-1) : [],
    );
    const known = [...defaults, ...dependencies, ...(keysBelow.get(keys.at(-1) ?? 'Values') ?? [])];
    // Beside the key that it resembles, a chart's default is a leftover rather than a typo.
    const meant = known.find((other) => isNearMiss(key, other) && !(layer.isDefault && at(map, other)));
    return meant === undefined || this.#isMentionedElsewhere(key) ? undefined : meant;
  }

  #isMentionedElsewhere(key: string): boolean {
    const word = wholeWord(key);
    return memo(this.#isMentioned, key, () => this.#otherTexts.some((text) => word.test(text)));
  }

  /** A key in the output isn't ignored. Its value must be there too, as keys like `replicas` always are. */
  #isPrinted({ key, value }: MapEntry): boolean {
    const word = wholeWord(key);
    const text = value.type === 'scalar' && !value.text.includes('\n') ? value.text : '';
    return this.#tracer.chart.text.split('\n').some((line) => line.includes(text) && word.test(line));
  }

  /** A value with an anchor can be read under the key of its alias. */
  #hasAnchor({ uri }: Layer, { keyRange, value }: MapEntry): boolean {
    const text = this.#tracer.files.get(uri)?.manifest.text ?? '';
    return text.slice(keyRange.end, value.range.start).includes('&');
  }
}

/** Accepts another case, other separators, another usual ending, swapped letters, and a few wrong ones. */
function isNearMiss(written: string, known: string): boolean {
  const [a, b] = [bare(written), bare(known)];
  if (stem(a) === stem(b)) return true;
  if (a.length < 3 || a[0] !== b[0] || Math.abs(a.length - b.length) > 2) return false;
  return nearest(a, [b]) !== undefined || a.split('').sort().join() === b.split('').sort().join();
}

/** Charts differ in endings: `storageClass` or `storageClassName`, `replicas` or `replicaCount`. */
function stem(key: string): string {
  return key.replace(/(?<=...)(?:name|count)$/, '').replace(/s$/, '');
}

function bare(key: string): string {
  return key.toLowerCase().replace(/[_-]/g, '');
}

function finding(
  uri: string,
  { key, keyRange: range, value }: MapEntry,
  keys: readonly string[],
  meant: string,
): TracedFinding {
  const isTaken = at(value.parent?.node, meant) !== undefined;
  return {
    ...valueMisspelled,
    uri,
    range,
    document: 0,
    path: [...keys, key].join('.'),
    message: l10n.t('The chart ignores "{0}". Did you mean "{1}"?', key, meant),
    fixes: () =>
      isTaken ? [] : [{ title: l10n.t('Change to "{0}"', meant), edits: [{ range, text: meant }] }],
  };
}
