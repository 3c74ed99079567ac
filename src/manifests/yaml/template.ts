import type { TextRange } from '../../base/text.ts';
import { scalarsIn, type YamlNode } from './nodes.ts';
import { closingQuote } from './scalars.ts';

/**
 * Evidence that a document is a template. `line` means that a line or value starts with `{{`, which only
 * happens in templates. `fault` means that template code appears only on the line with the syntax error.
 */
export type TemplateSign = 'line' | 'fault';

const action = /^\s*(?:- +)*\{\{/;
const actionAsValue = /^\s*(?:- +)*[\w./-]+:[ \t]+\{\{/;
const quoted = /"(?:[^"\\]|\\[^])*(?:"|\\?$)|'[^']*(?:'|$)/g;

/**
 * Looks for evidence that an unparsable document is a Helm or Go template. Ignores `{{ }}` inside quotes and
 * block scalars, because alerts and configuration files often use it there. `isYaml` checks a single line.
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
    if (atFault && line.replace(quoted, '').includes('{{') && !isYaml(line)) sign = 'fault';
  }
  return sign;
}

const statement = /^[ \t]*(?:\{[%#]|<%[^=]|%\{|#@ ?(?:if|for|def|overlay)\b)/gm;

/** Returns whether a document has statements of Jinja, ERB, Terraform or ytt outside its strings. */
export function hasStatements(file: string, document: TextRange, root: YamlNode | undefined): boolean {
  const count = ({ start, end }: TextRange): number => file.slice(start, end).match(statement)?.length ?? 0;
  let outside = count(document);
  for (const { style, range } of outside > 0 ? scalarsIn(root) : [])
    if (style !== 'plain') outside -= count(range);
  return outside > 0;
}

/** Returns whether a line starts a block scalar, or has an unclosed quote. */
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

/** Yields the lines outside comments and multi-line scalars, judging by indentation. */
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
