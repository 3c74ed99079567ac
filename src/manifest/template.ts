import type { TextRange } from '../base/text.ts';
import { closingQuote } from './quotes.ts';

/**
 * Evidence that a document is a template. `line`: a line or a value starts with `{{`, which only happens in templates. `fault`: only the line with the syntax error
 * contains template code.
 */
export type TemplateSign = 'line' | 'fault';

const action = /^\s*(?:- +)*\{\{/;
const actionAsValue = /^\s*(?:- +)*[\w./-]+:[ \t]+\{\{/;
const quoted = /"(?:[^"\\]|\\[^])*(?:"|\\?$)|'[^']*(?:'|$)/g;

/**
 * Finds evidence that a document with a syntax error is a Helm or Go template. Ignores `{{ }}` in quotes and block scalars, which
 * is common in alerts and configuration files. `isYaml` checks a single line.
 */
export function templateSign(
  text: string,
  { range, fault }: { readonly range: TextRange; readonly fault: TextRange },
  isYaml: (line: string) => boolean,
): TemplateSign | undefined {
  let sign: TemplateSign | undefined;
  if (!text.slice(range.start, range.end).includes('{{')) return sign;
  for (const { line, start } of linesOutside(text, range)) {
    if (action.test(line)) return 'line';
    const atFault = start <= fault.start && fault.start <= start + line.length;
    if (!atFault && actionAsValue.test(line)) return 'line';
    if (atFault && isTemplated(line) && !isYaml(line)) sign = 'fault';
  }
  return sign;
}

function isTemplated(line: string): boolean {
  return line.includes('{{') && (endsInAction(line) || line.replace(quoted, '').includes('{{'));
}

/** Matches `"{{ .x | default "y" }}"`: valid for Helm, but in YAML the string ends too early. */
function endsInAction(line: string): boolean {
  const double = line.indexOf('"');
  const single = line.indexOf("'");
  return [...line.matchAll(/\{\{([^{}]*)\}\}/g)].some(({ 1: inside = '', index }) => {
    const ends = double >= 0 && double < index && /^[^"]*[^\\"]"/.test(inside);
    return ends || (single >= 0 && single < index && inside.includes("'"));
  });
}

/** Returns whether a line starts a scalar that continues below: a block scalar, or an unclosed quoted one. */
function opensText(line: string): boolean {
  const value = /(?:^|[:-][ \t]+)(?=["'|>])/g;
  for (let found = value.exec(line); found; found = value.exec(line)) {
    const start = found.index + found[0].length;
    const quote = /["']/.test(line.charAt(start));
    const end = quote ? closingQuote(line, start) : start + 1;
    if (end === undefined || (!quote && /^[-+\d]*[ \t]*(?:#|$)/.test(line.slice(end)))) return true;
    value.lastIndex = end;
  }
  return false;
}

/** Yields the lines outside comments, block scalars and quoted scalars. Uses the indentation to find where a scalar ends. */
function* linesOutside(text: string, range: TextRange): Generator<{ line: string; start: number }> {
  let start = range.start;
  let inside: number | undefined;
  while (start < range.end) {
    const newline = text.indexOf('\n', start);
    const end = newline < 0 ? range.end : Math.min(newline, range.end);
    const line = text.slice(start, end).replace(/\r$/, '');
    const indent = line.search(/\S/);
    if (indent >= 0 && (inside === undefined || indent <= inside)) {
      inside = opensText(line) ? indent : undefined;
      if (line[indent] !== '#') yield { line, start };
    }
    start = end + 1;
  }
}
