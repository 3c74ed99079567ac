import { complete } from '../../../../src/manifests/language/complete.ts';
import type { Completion, ClusterNameLookup } from '../../../../src/manifests/language/sources.ts';
import docs from '../../../../src/manifests/language/fieldDocs.json' with { type: 'json' };
import { hoverAt } from '../../../../src/manifests/language/hover.ts';
import { parse, type Manifest } from '../../../../src/manifests/yaml/parse.ts';
import { catalogue } from '../../../../src/manifests/scaffold/catalogue.ts';
import { scaffold } from '../../../../src/manifests/scaffold/scaffold.ts';
import { newestVersion } from '../../../../src/manifests/schema/versions.ts';
import { Scope } from '../../../../src/manifests/workspace/scope.ts';
import { expandSnippet } from '../../../support/expandSnippet.ts';

/** Removes the mark `¦` and returns its offset. */
export function marked(text: string): { readonly text: string; readonly offset: number } {
  const offset = text.indexOf('¦');
  if (offset < 0) throw new Error(`No ¦ in ${text}`);
  return { text: text.replace('¦', ''), offset };
}

export interface Around {
  readonly others?: readonly string[];
  readonly fields?: boolean;
  readonly version?: number;
  readonly cluster?: ClusterNameLookup;
}

let last = parse('');

/** Parses incrementally, like the editor. */
export function parsed(text: string): Manifest {
  if (last.text !== text) last = parse(text, last);
  return last;
}

export async function completeAt(
  text: string,
  offset: number,
  { others = [], fields = true, cluster, version = newestVersion }: Around = {},
): Promise<readonly Completion[]> {
  const file = { uri: 'file:///work/here.yaml', manifest: parsed(text) };
  const beside = others.map((other, i) => ({ uri: `file:///work/other${i}.yaml`, manifest: parse(other) }));
  return complete({ file, scope: new Scope(file, beside), offset, fields, cluster, version });
}

/** Returns the completions at the mark, in the order in which the editor shows them. */
export async function offered(textWithMark: string, around: Around = {}): Promise<readonly Completion[]> {
  const { text, offset } = marked(textWithMark);
  const found = await completeAt(text, offset, around);
  return [...found].sort((a, b) => (a.sort < b.sort ? -1 : a.sort > b.sort ? 1 : 0));
}

export async function labels(textWithMark: string, around: Around = {}): Promise<readonly string[]> {
  return (await offered(textWithMark, around)).map(({ label }) => label);
}

export function accepted(text: string, { snippet, range, also = [] }: Completion): string {
  const edits = [{ range, text: expandSnippet(snippet) }, ...also];
  edits.sort((a, b) => b.range.start - a.range.start);
  return edits.reduce(
    (now, edit) => now.slice(0, edit.range.start) + edit.text + now.slice(edit.range.end),
    text,
  );
}

/** Returns the text after accepting the completion with this label at the mark. */
export async function accepting(textWithMark: string, label: string, around: Around = {}): Promise<string> {
  const one = (await offered(textWithMark, around)).find((candidate) => candidate.label === label);
  if (!one) throw new Error(`${label} is not offered`);
  return accepted(marked(textWithMark).text, one);
}

/** Returns the parts of the hover at the mark. */
export function hovered(textWithMark: string, domain?: string, version?: number): readonly string[] {
  const { text, offset } = marked(textWithMark);
  return hoverAt(parse(text), offset, docs, domain, version)?.markdown ?? [];
}

export function scaffolds(): readonly { readonly id: string; readonly text: string }[] {
  return catalogue().map((system) => ({
    id: system.id,
    text: scaffold(system, { name: 'thing', namespace: 'space' }, (size) => new Uint8Array(size)).text,
  }));
}
