import * as l10n from '@vscode/l10n';

const netBios = /^[^\\/:*?"<>|.][^\\/:*?"<>|]{0,14}$/;
const dnsLabel = /^[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?$/;
const control = /[\u0000-\u001f\u007f]/;

/** `runAsUserName`: a user with an optional domain, `DOMAIN\user`. */
export function windowsUserFault(text: string): string | undefined {
  if (control.test(text)) return l10n.t("it can't contain control characters");
  const parts = text.split('\\');
  const user = parts.at(-1) ?? '';
  const domain = parts.length === 2 ? (parts[0] ?? '') : undefined;
  if (parts.length > 2) return l10n.t('only one backslash is allowed, between a domain and a user');
  if (domain !== undefined && (domain.length >= 256 || !isDomain(domain)))
    return l10n.t('the domain must be a NetBIOS or DNS name');
  if (user === '' || user.length > 104) return l10n.t('the user name must have 1 to 104 characters');
  if (/^[. ]+$/.test(user)) return l10n.t("the user name can't consist only of dots and spaces");
  return /["/\\:;|=,+*?<>@[\]]/.test(user)
    ? l10n.t('the user name can\'t contain any of " / \\ : ; | = , + * ? < > @ [ ]')
    : undefined;
}

function isDomain(domain: string): boolean {
  return netBios.test(domain) || domain.split('.').every((part) => dnsLabel.test(part));
}

/** Checks `gmsaCredentialSpec`. */
export function credentialSpecFault(text: string): string | undefined {
  return text !== '' && text.length <= 64 * 1024 ? undefined : l10n.t('it must have 1 to 65,536 characters');
}
