import * as l10n from '@vscode/l10n';

export type ScaffoldNameKind = 'Namespace' | 'StatefulSet' | 'DaemonSet' | 'Service' | 'Secret';

/**
 * The maximum name length for each kind. Each StatefulSet pod has a label made of the StatefulSet's name, a
 * hyphen and a hash of up to 10 characters. Label values are limited to 63 characters, so a name longer than
 * 52 can prevent pods from being created.
 */
const maxLength: Readonly<Record<ScaffoldNameKind, number>> = {
  Namespace: 63,
  StatefulSet: 52,
  DaemonSet: 63,
  Service: 63,
  Secret: 253,
};

/**
 * Returns an error message, or undefined if the name is valid. `suffixLength` reserves room for the longest
 * suffix that the scaffold appends to the name.
 */
export function validateName(kind: ScaffoldNameKind, text: string, suffixLength = 0): string | undefined {
  if (text === '') return l10n.t('Enter a name.');
  const limit = maxLength[kind] - suffixLength;
  if (text.length > limit) {
    return kind === 'StatefulSet'
      ? l10n.t(
          'Must be at most {0} characters (now {1}), because a pod label contains the name plus a hash.',
          limit,
          text.length,
        )
      : l10n.t('Must be at most {0} characters (now {1}).', limit, text.length);
  }
  if (/[A-Z]/.test(text)) return l10n.t('Use lowercase letters.');
  const invalid = (kind === 'Secret' ? /[^a-z0-9.-]/ : /[^a-z0-9-]/).exec(text);
  if (invalid) {
    return l10n.t('Can\'t contain "{0}". Use lowercase letters, digits and "-".', invalid[0]);
  }
  if (text.startsWith('-') || text.endsWith('-')) return l10n.t('Must start and end with a letter or digit.');
  if (/^\.|\.$|\.\.|-\.|\.-/.test(text))
    return l10n.t('Each part between dots must start and end with a letter or digit.');
  if (kind === 'Service' && /^[0-9]/.test(text)) {
    return l10n.t('Must start with a letter, because a Service has the same name.');
  }
  return undefined;
}

/** Returns whether YAML 1.1 would read the name as a number, date, boolean or null. */
function needsQuotes(name: string): boolean {
  return !/^[a-z][a-z0-9.-]*$/.test(name) || /^(true|false|yes|no|on|off|y|n|null)$/.test(name);
}

/** Formats an already validated name as a YAML scalar. */
export function nameScalar(name: string): string {
  return needsQuotes(name) ? `"${name}"` : name;
}

/** Returns cryptographically random bytes, e.g. `crypto.getRandomValues(new Uint8Array(count))`. */
export type RandomBytes = (count: number) => Uint8Array;
