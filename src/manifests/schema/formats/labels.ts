import * as l10n from '@vscode/l10n';
import { trimEnd } from '../../../base/text.ts';
import { subdomainFault, tooLong } from './names.ts';

// Checks the format of labels, annotations, taints, finalizers and resources. Each check returns a clause or
// undefined, as in names.ts. See `pkg/api/validate/content/kube.go` and `pkg/api/validation/objectmeta.go` in
// k8s.io/apimachinery.

const part = /^[A-Za-z0-9](?:[-A-Za-z0-9_.]*[A-Za-z0-9])?$/;

/** Checks a qualified name: an optional DNS subdomain with `/`, and at most 63 more characters. */
export function labelKeyFault(key: string): string | undefined {
  if (key.length <= 63 && part.test(key)) return undefined;
  const parts = key.split('/');
  if (parts.length > 2) return l10n.t("only one '/' is allowed, between a prefix and a name");
  const name = parts.at(-1) ?? '';
  const prefix = parts.length === 2 ? parts[0] : undefined;
  if (prefix === '') return l10n.t("the prefix before '/' is empty");
  const fault = prefix === undefined ? undefined : subdomainFault(prefix);
  if (fault !== undefined) return l10n.t('its prefix must be a DNS name ({0})', fault);
  if (name === '')
    return parts.length === 2 ? l10n.t("the name after '/' is empty") : l10n.t("it can't be empty");
  return tooLong(name, 63) ?? partFault(name);
}

/** The value of a label: at most 63 characters, or empty. */
export function labelValueFault(value: string): string | undefined {
  return value === '' ? undefined : (tooLong(value, 63) ?? partFault(value));
}

/** Like a label's key, but the prefix can contain uppercase letters. */
export function annotationKeyFault(key: string): string | undefined {
  return labelKeyFault(key.toLowerCase());
}

const finalizers: readonly string[] = ['kubernetes', 'orphan', 'foregroundDeletion'];

/** The name of a finalizer. It must contain a domain, unless Kubernetes defines the finalizer. */
export function finalizerFault(text: string): string | undefined {
  const bare = !text.includes('/') && !finalizers.includes(text);
  return (
    labelKeyFault(text) ?? (bare ? l10n.t('it must have a domain, such as example.org/cleanup') : undefined)
  );
}

function partFault(text: string): string | undefined {
  if (part.test(text)) return undefined;
  return /[^-A-Za-z0-9_.]/.test(text)
    ? l10n.t("use only letters, digits, '-', '_' and '.'")
    : l10n.t('it must start and end with a letter or digit');
}

function trimSeparators(text: string): string {
  return trimEnd(text.replace(/^[-_.]+/, ''), '-_.');
}

/** Returns the valid label value that was probably meant, or undefined if nothing valid remains. */
export function asLabelValue(value: string): string | undefined {
  const text = trimSeparators(value.replace(/[^-A-Za-z0-9_.]+/g, '-').slice(0, 63));
  return text === '' || text === value || labelValueFault(text) !== undefined ? undefined : text;
}

/** Returns the valid label or annotation key that was probably meant. */
export function asLabelKey(key: string): string | undefined {
  const [name, ...before] = key.split('/').reverse();
  const prefix = before
    .reverse()
    .join('.')
    .toLowerCase()
    .replace(/[^-.a-z0-9]+/g, '-');
  const text = trimSeparators((name ?? '').replace(/[^-A-Za-z0-9_.]+/g, '-'));
  const meant = prefix === '' ? text : `${prefix}/${text}`;
  return meant === key || labelKeyFault(meant) !== undefined ? undefined : meant;
}
