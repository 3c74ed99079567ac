/** An editor tab stop with its default text. */
export interface Stop {
  /** The tab stop's ID. Tab stops that share an ID are edited together. */
  readonly id: string;
  readonly text: string;
}

/** A fragment of a scaffold: literal text or a tab stop. Pieces can be rendered as plain text or as an editor snippet. */
export type Piece = string | Stop;

export function stop(id: string, text: string): Stop {
  return { id, text };
}

/** Builds pieces from a template literal, which can contain other pieces. */
export function pieces(
  literals: TemplateStringsArray,
  ...values: readonly (Piece | readonly Piece[] | number)[]
): readonly Piece[] {
  const result: Piece[] = [];
  literals.forEach((literal, i) => {
    if (literal !== '') result.push(literal);
    const value = values[i];
    if (value === undefined || value === '') return;
    if (typeof value === 'number') result.push(String(value));
    else if (typeof value === 'string' || 'id' in value) result.push(value);
    else result.push(...value);
  });
  return result;
}

/** Joins YAML documents. Each must end with a line break. */
export function documents(parts: readonly (readonly Piece[])[]): readonly Piece[] {
  return parts.flatMap((part, i) => (i === 0 ? [...part] : ['---\n', ...part]));
}

/** Returns plain text in which each tab stop is replaced by its default. */
export function toText(template: readonly Piece[]): string {
  return template.map((piece) => (typeof piece === 'string' ? piece : piece.text)).join('');
}

/** Returns the text in VS Code's snippet syntax. Tab stops are numbered in order of appearance. */
export function toSnippet(template: readonly Piece[]): string {
  const numbers = new Map<string, number>();
  const texts = new Map<string, string>();
  return template
    .map((piece) => {
      if (typeof piece === 'string') return escapeSnippet(piece);
      const known = numbers.get(piece.id);
      const text = texts.get(piece.id) ?? piece.text;
      if (text !== piece.text)
        throw new Error(`Stop ${piece.id} has two defaults: ${text} and ${piece.text}`);
      texts.set(piece.id, text);
      if (known !== undefined) return `\${${known}}`;
      numbers.set(piece.id, numbers.size + 1);
      return `\${${numbers.size}:${escapeSnippet(piece.text)}}`;
    })
    .join('');
}

function escapeSnippet(text: string): string {
  return text.replace(/[\\$}]/g, '\\$&');
}
