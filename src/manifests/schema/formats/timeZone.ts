import * as l10n from '@vscode/l10n';

/** Returns whether Go accepts a time zone: a case-sensitive name in the IANA database. */
export function isTimeZone(name: string): boolean {
  const parts = name.split('/');
  if (parts.some((part) => part === '.' || part === '..' || !/^(?!-)[A-Za-z._0-9+-]{1,14}$/.test(part)))
    return false;
  if (name.toLowerCase() === 'local') return false;
  // Go accepts `Factory`, JavaScript doesn't.
  if (name === 'Factory') return true;
  const known = knownAs(name);
  return known !== undefined && (known === name || known.toLowerCase() !== name.toLowerCase());
}

export function timeZoneFault(name: string): string | undefined {
  return isTimeZone(name) ? undefined : l10n.t('unknown time zone');
}

export function meantTimeZone(name: string): string | undefined {
  const known = knownAs(name.trim().replaceAll(' ', '_'));
  return known !== undefined && known !== name ? known : undefined;
}

function knownAs(name: string): string | undefined {
  // JavaScript also accepts offsets.
  if (!/^[A-Za-z]/.test(name)) return undefined;
  try {
    return new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions().timeZone;
  } catch (error) {
    if (error instanceof RangeError) return undefined; // unknown time zone
    throw error;
  }
}
