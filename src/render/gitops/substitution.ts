import { applyEdits, type TextEdit, type TextRange } from '../../base/text.ts';
import type { ManifestFile } from '../../manifests/workspace/file.ts';
import { type ScalarNode, scalarsIn, stringAt } from '../../manifests/yaml/nodes.ts';
import type { KubeObject, Manifest } from '../../manifests/yaml/parse.ts';
import { objectsOf, outputFile } from '../output.ts';

/** The variables of a Flux Kustomization. */
export interface Variables {
  readonly values: ReadonlyMap<string, string>;
  /** True if there are no others, so that the defaults apply. */
  readonly isComplete: boolean;
}

/** A manifest as it will be applied. */
export interface Substituted {
  readonly file: ManifestFile;
  /** Converts a range to one in the original text. */
  original(range: TextRange): TextRange;
}

/** `$${NAME}` is an escape. The other functions, such as `${NAME/a/b}`, stay unknown. */
const VARIABLE = /(?<!\$)\$\{(\w+)(?:(?::=|:-|=)([^${}\n]*))?\}/g;

/** How many characters the values may have beyond the manifest's own length. Otherwise, all stay unknown. */
const MAX_EXTRA_CHARACTERS = 65_536;

/**
 * Replaces the known variables in values
 * (fluxcd.io/flux/components/kustomize/kustomizations/#post-build-variable-substitution).
 */
export function substituted(file: ManifestFile, variables: Variables | undefined): Substituted {
  const { manifest } = file;
  const unchanged = { file, original: (range: TextRange) => range };
  if (!variables) return unchanged;
  const scalars = objectsOf(manifest)
    .filter(allowsSubstitution)
    .flatMap(({ node }) => scalarsIn(node));
  const edits = scalars.flatMap((scalar) => editsIn(manifest.text, scalar, variables));
  const inserted = edits.reduce((sum, { text }) => sum + text.length, 0);
  if (inserted === 0 || inserted > manifest.text.length + MAX_EXTRA_CHARACTERS) return unchanged;
  const result = outputFile(file.uri, applyEdits(manifest.text, edits));
  // Flux formats the objects first, so its text may be valid although ours isn't.
  if (errorCount(result.manifest) > errorCount(manifest)) return unchanged;
  return {
    file: result,
    original: (range) => ({
      start: originalOffset(edits, range, 'start'),
      end: originalOffset(edits, range, 'end'),
    }),
  };
}

export function allowsSubstitution({ node }: KubeObject): boolean {
  const settings = ['labels', 'annotations'].map((field) =>
    stringAt(node, 'metadata', field, 'kustomize.toolkit.fluxcd.io/substitute'),
  );
  return !settings.includes('disabled');
}

function editsIn(
  text: string,
  { range, style, text: value }: ScalarNode,
  { values, isComplete }: Variables,
): readonly TextEdit[] {
  return [...text.slice(range.start, range.end).matchAll(VARIABLE)].flatMap((match) => {
    const [variable, name = '', fallback] = match;
    const replacement = values.get(name) || (isComplete ? fallback : undefined);
    if (!replacement || replacement.includes('\n')) return [];
    // Kustomize drops quotes that the text doesn't need, so `"${PORT}"` becomes a number.
    if (variable === value && (style === 'single' || style === 'double')) return { range, text: replacement };
    const start = range.start + match.index;
    return { range: { start, end: start + variable.length }, text: replacement };
  });
}

function errorCount({ documents }: Manifest): number {
  return documents.filter(({ error, problems }) => error !== undefined || problems.length > 0).length;
}

/** An offset inside a replacement becomes that side of the variable. */
function originalOffset(edits: readonly TextEdit[], found: TextRange, side: keyof TextRange): number {
  let offset = found[side];
  for (const { range, text } of edits) {
    if (offset <= range.start) break;
    if (offset < range.start + text.length) return range[side];
    offset += range.end - range.start - text.length;
  }
  return offset;
}
