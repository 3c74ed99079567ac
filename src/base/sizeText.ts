import * as l10n from '@vscode/l10n';

const UNITS = ['Ki', 'Mi', 'Gi', 'Ti'];

/** For example `12 bytes`, `1.5Ki` or `120Mi`. */
export function sizeText(bytes: number): string {
  if (bytes === 1) return l10n.t('1 byte');
  if (bytes < 1024) return l10n.t('{0} bytes', bytes);
  const power = Math.min(UNITS.length, Math.floor(Math.log2(bytes) / 10));
  const amount = bytes / 1024 ** power;
  return `${Number(amount.toFixed(amount < 10 ? 1 : 0))}${UNITS[power - 1]}`;
}
