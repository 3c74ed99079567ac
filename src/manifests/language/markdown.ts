import { visible } from '../../base/visible.ts';

/** Formats untrusted text as code. */
export function code(text: string): string {
  const shown = visible(text);
  const longest = Math.max(0, ...[...shown.matchAll(/`+/g)].map(([ticks]) => ticks.length));
  const fence = '`'.repeat(longest + 1);
  const pad = longest > 0 ? ' ' : '';
  return `${fence}${pad}${shown}${pad}${fence}`;
}

/** Escapes text for Markdown, except code in backticks. */
export function prose(text: string): string {
  return text.replace(/`[^`]*`|[\\*_{}[\]()<>#|~!&]/g, (part) => (part.length > 1 ? part : `\\${part}`));
}
