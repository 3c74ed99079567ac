import * as l10n from '@vscode/l10n';
import type { ScalarNode } from '../../yaml/nodes.ts';

/** Parses a percentage (`25%` → 25) like `IsValidPercent` in k8s.io/apimachinery. */
export function parsePercent(text: string): number | undefined {
  return /^[0-9]+%$/.test(text) ? Number(text.slice(0, -1)) : undefined;
}

export type Portion = { readonly count: number } | { readonly percent: number };

/** Parses a number or percentage of pods (`IntOrString`). */
export function parsePortion(node: ScalarNode | undefined): Portion | undefined {
  const value = node?.value;
  if (typeof value === 'number') return Number.isInteger(value) ? { count: value } : undefined;
  const percent = typeof value === 'string' ? parsePercent(value) : undefined;
  return percent === undefined ? undefined : { percent };
}

export function percentFault(text: string): string | undefined {
  return parsePercent(text) === undefined ? l10n.t('use a number or a percentage such as 25%') : undefined;
}

/** Like `percentFault`, but also rejects values above 100%. */
export function shareFault(text: string): string | undefined {
  return percentFault(text) ?? ((parsePercent(text) ?? 0) > 100 ? l10n.t('the maximum is 100%') : undefined);
}

export function meantPortion(text: string): string | number | undefined {
  if (/^[0-9]{1,9}$/.test(text)) return Number(text);
  return (parsePercent(text) ?? 0) > 100 ? '100%' : undefined;
}
