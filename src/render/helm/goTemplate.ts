// The structure of a Go template (pkg.go.dev/text/template), as far as tracing needs it.

/** Stands for an action that prints something. */
export const OUTPUT = '\0';

/** A line of a template. Line breaks inside an action don't end it. */
export interface TemplateLine {
  /** The offsets of the line, without its line break. */
  readonly start: number;
  readonly end: number;
  /** The text outside of actions, with {@link OUTPUT} for each action that prints something. */
  readonly literal: string;
  /** The offset after the last text or action that prints something. */
  readonly outputEnd: number;
  readonly actions: readonly string[];
  /** The `define`, `with` and `range` actions around the line, outermost first. */
  readonly scopes: readonly string[];
}

const CONTROL = /^(?:(?:if|else|end|with|range|define|break|continue)\b|\/\*|\$\w+\s*:?=)/;

export function templateLines(text: string): readonly TemplateLine[] {
  const lines: TemplateLine[] = [];
  const open: string[] = [];
  const begin = (start: number) => ({
    start,
    literal: '',
    outputEnd: start,
    actions: [] as string[],
    scopes: open.filter((action) => !action.startsWith('if')),
  });
  let line = begin(0);
  let at = 0;
  const next = /\{\{|\r?\n|$/g;
  for (let found = next.exec(text); found; found = next.exec(text)) {
    const literal = text.slice(at, found.index);
    line.literal += literal;
    if (literal.trim() !== '') line.outputEnd = found.index;
    if (found[0] !== '{{') {
      lines.push({ ...line, end: found.index });
      if (found[0] === '') break;
      line = begin((at = next.lastIndex));
      continue;
    }
    at = next.lastIndex = actionEnd(text, next.lastIndex);
    const action = text.slice(found.index + 2, at - 2).replace(/^-?\s*/, '');
    if (!action.startsWith('/*')) line.actions.push(action);
    if (/^(?:if|with|range|define|block)\b/.test(action)) open.push(action);
    else if (/^end\b/.test(action)) open.pop();
    if (CONTROL.test(action)) continue;
    line.literal += OUTPUT;
    line.outputEnd = at;
  }
  return lines;
}

/** Returns whether a line prints something with `indent` or `nindent`. */
export function indents({ literal, actions }: TemplateLine): boolean {
  return literal.includes(OUTPUT) && actions.some((action) => /\bn?indent\b/.test(action));
}

/** Returns the offset after the `}}` that ends an action. Strings and comments can contain `}}`, too. */
function actionEnd(text: string, start: number): number {
  const token = /\}\}|"(?:[^"\\]|\\.)*"?|'(?:[^'\\]|\\.)*'?|`[^`]*`?|\/\*.*?(?:\*\/|$)/gs;
  token.lastIndex = start;
  for (let found = token.exec(text); found; found = token.exec(text))
    if (found[0] === '}}') return token.lastIndex;
  return text.length;
}
