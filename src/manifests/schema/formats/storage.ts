import * as l10n from '@vscode/l10n';

const initiator =
  /^(?:iqn\.[0-9]{4}-[0-9]{2}\.[A-Za-z0-9.-]+:[^,;*&$|\s]+|eui.[A-Za-z0-9]{16}|naa.[A-Za-z0-9]{32})$/;

export function iscsiNameFault(name: string): string | undefined {
  return initiator.test(name) ? undefined : l10n.t('it must have the format iqn.…, eui.… or naa.…');
}

/** Comma-separated addresses with ports, as Go's `net.SplitHostPort` reads them. */
export function hostPortsFault(text: string): string | undefined {
  return text.split(',').every((pair) => /^(?:[^:[\]]*|\[[^[\]]*\]):[^:[\]]*$/.test(pair))
    ? undefined
    : l10n.t('it must have the format host:port');
}

export function flexOptionFault(key: string): string | undefined {
  const namespace = `.${(key.split('/')[0] ?? '').toLowerCase()}`;
  return namespace.endsWith('.kubernetes.io') || namespace.endsWith('.k8s.io')
    ? l10n.t('kubernetes.io and k8s.io are reserved')
    : undefined;
}
