import { LineMap, type TextRange } from '../base/text.ts';
import type { Finding } from '../manifests/lint/rule.ts';
import type { ManifestFile } from '../manifests/workspace/file.ts';
import { nodeAt, type NodeAtOffset } from '../manifests/yaml/locate.ts';
import { pathOf, type ScalarNode, type YamlNode } from '../manifests/yaml/nodes.ts';
import { type Manifest, parse } from '../manifests/yaml/parse.ts';
import type { SourceFile } from './protocol.ts';

/** A range in a source. */
export interface SourceLocation {
  readonly uri: string;
  readonly range: TextRange;
}

/** Returns the cause of a finding in the output, and perhaps the template that uses it. */
export type Trace = (finding: Finding) => readonly [SourceLocation, ...SourceLocation[]];

/** Parses a source on first use. */
export function parseLazily({ uri, text }: SourceFile): SourceFile & ManifestFile {
  let manifest: Manifest | undefined;
  return {
    uri,
    text,
    get manifest() {
      return (manifest ??= parse(text));
    },
  };
}

/** The sources of an output, by URI. */
export type Sources = ReadonlyMap<string, ManifestFile>;

/** Returns the root of a file's first document. */
export function rootOf(file: ManifestFile | undefined): YamlNode | undefined {
  return file?.manifest.documents[0]?.root;
}

/** @param before earlier sources. The unchanged ones aren't parsed again */
export function indexSources(sources: readonly SourceFile[], before?: Sources): Sources {
  return new Map(
    sources.map((source) => {
      const known = before?.get(source.uri);
      return [
        source.uri,
        known && 'text' in known && known.text === source.text ? known : parseLazily(source),
      ];
    }),
  );
}

/** Returns the node that a finding is about. Returns undefined for a syntax error. */
export function findSubject(output: Manifest, { code, range, path }: Finding): NodeAtOffset | undefined {
  const found = code === 'yaml-syntax' ? undefined : nodeAt(output, range.start);
  const map = found?.onKey ? found.node.parent?.node : undefined;
  // An item of a list has no key, so its findings are shown on its first field.
  const isAboutItem = found && map?.parent?.node.type === 'seq' && !path.startsWith(found.path);
  return isAboutItem ? { ...found, node: map, path: pathOf(map) } : found;
}

/** Returns whether a message has a word of a value. That identifies the wrong part of an image or name. */
export function mentions(message: string, value: string): boolean {
  return (value.toLowerCase().match(/[a-z]{3,}/g) ?? []).some((word) => message.toLowerCase().includes(word));
}

/**
 * Returns whether `written` can be the origin of `rendered`: the parts that both have are equal, and there is
 * at least one. A string with a template in it can become anything.
 */
export function agrees(written: YamlNode, rendered: YamlNode): boolean {
  if (written.type === 'scalar') {
    if (written.text.includes('{{')) return true;
    if (rendered.type !== 'scalar') return false;
    return written.text === rendered.text || written.value === rendered.value;
  }
  if (written.type === 'seq' && rendered.type === 'seq') {
    if (written.items.length === 0) return rendered.items.length === 0;
    return written.items.every(({ value }) => rendered.items.some((item) => agrees(value, item.value)));
  }
  if (written.type !== 'map' || rendered.type !== 'map') return false;
  const common = [...written.byKey].flatMap(([key, { value }]) => {
    const other = rendered.byKey.get(key)?.value;
    return other ? [agrees(value, other)] : [];
  });
  return common.length > 0 ? !common.includes(false) : written.byKey.size + rendered.byKey.size === 0;
}

/** Returns the range of the line at an offset, without its indentation. */
export function lineAround(text: string, offset: number): TextRange {
  const start = text.lastIndexOf('\n', offset - 1) + 1;
  const line = text.slice(start).split(/[\r\n]/, 1)[0] ?? '';
  return { start: start + Math.max(0, line.search(/\S/)), end: start + line.length };
}

/** Returns the range in the file of a literal block's line. `index` counts the value's lines from 0. */
export function lineInBlock(text: string, block: ScalarNode, index: number): TextRange {
  const lines = new LineMap(text);
  return lineAround(text, lines.lineStart(lines.positionAt(block.range.start).line + 1 + index));
}
