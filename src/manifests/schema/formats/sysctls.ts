import * as l10n from '@vscode/l10n';

const segment = /^[a-z0-9](?:[-_a-z0-9]*[a-z0-9])?$/;

/** The name of a kernel parameter: `net.core.somaxconn` or `net/core/somaxconn`. */
export function sysctlFault(name: string): string | undefined {
  return name.length <= 253 && name.split(/[./]/).every((part) => segment.test(part))
    ? undefined
    : l10n.t("use lowercase letters, digits, '-' and '_', separated by '.' or '/'");
}

// Each kernel parameter belongs to a Linux namespace. A pod can't set the parameter if it shares that
// namespace with the node (component-helpers `sysctl/namespace.go`).

export function networkSysctlFault(name: string): string | undefined {
  return dotted(name).startsWith('net.')
    ? l10n.t("it can't be combined with {0}", 'hostNetwork: true')
    : undefined;
}

export function ipcSysctlFault(name: string): string | undefined {
  return /^(?:kernel\.(?:sem|shm(?:all|max|mni|_rmid_forced)?|msg(?:max|mnb|mni)?)$|fs\.mqueue\.)/.test(
    dotted(name),
  )
    ? l10n.t("it can't be combined with {0}", 'hostIPC: true')
    : undefined;
}

/** Swaps dots and slashes if the first separator is a slash. */
function dotted(name: string): string {
  if (/[./]/.exec(name)?.[0] !== '/') return name;
  return name.replaceAll(/[./]/g, (separator) => (separator === '/' ? '.' : '/'));
}
