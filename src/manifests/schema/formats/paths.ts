import * as l10n from '@vscode/l10n';

/** Like `validatePathNoBacksteps` in k8s.io/kubernetes. */
export function pathFault(path: string): string | undefined {
  return path.split('/').includes('..') ? l10n.t("it can't contain ..") : undefined;
}

/** Like `validateLocalDescendingPath` in k8s.io/kubernetes. */
export function relativePathFault(path: string): string | undefined {
  return path.startsWith('/') ? l10n.t("it can't start with /") : pathFault(path);
}

/** Like `validateLocalNonReservedPath` in k8s.io/kubernetes. The kubelet's own files start with `..`. */
export function volumePathFault(path: string): string | undefined {
  return relativePathFault(path) ?? (path.startsWith('..') ? l10n.t("it can't start with ..") : undefined);
}

export function absolutePathFault(path: string): string | undefined {
  return path.startsWith('/') ? undefined : l10n.t('it must start with /');
}

export function asRelativePath(path: string): string | undefined {
  const meant = path.replace(/^\/+/, '');
  return meant === '' || meant === path || volumePathFault(meant) !== undefined ? undefined : meant;
}
