import type { ContextInfo } from '../../kube/auth/types.ts';

/** Returns whether a pattern matches the context, cluster or server, ignoring case. `*` matches any text. */
export function matchesContext(
  patterns: readonly string[],
  { name, cluster, server }: Pick<ContextInfo, 'name' | 'cluster' | 'server'>,
): boolean {
  return patterns.some((pattern) => [name, cluster, server].some((text) => matches(pattern, text)));
}

function matches(pattern: string, text: string): boolean {
  const [first = '', ...rest] = pattern.toLowerCase().split('*');
  const name = text.toLowerCase();
  const last = rest.pop();
  if (last === undefined) return name === first;
  if (!name.startsWith(first)) return false;
  let at = first.length;
  for (const part of rest) {
    const found = name.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return name.endsWith(last) && name.length - last.length >= at;
}
