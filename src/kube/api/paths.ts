import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';

/** Returns `/api/v1` or `/apis/<group>/<version>`. */
export function apiRoot(apiVersion: string): string {
  return apiVersion.includes('/') ? `/apis/${apiVersion}` : `/api/${apiVersion}`;
}

/** Returns the path of a collection, or of a named object. Only raw JSON and streams need paths. */
export function apiPath(
  apiVersion: string,
  plural: string,
  { namespace, name }: { readonly namespace?: string; readonly name?: string } = {},
): string {
  const scope = namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
  return `${apiRoot(apiVersion)}${scope}/${plural}${name === undefined ? '' : `/${encodeURIComponent(name)}`}`;
}

export function podPath(
  pod: { readonly namespace: string; readonly name: string },
  subresource: 'log' | 'exec' | 'portforward',
): string {
  return `${apiPath('v1', 'pods', pod)}/${subresource}`;
}

/**
 * Validates a name with the same rules as `ValidatePathSegmentName` in
 * k8s.io/apimachinery/pkg/api/validation/path.
 * @throws UserError (`invalid`) with the reason `BadName`
 */
export function assertPathSegment(name: string): void {
  if (name !== '' && name !== '.' && name !== '..' && !/[/%]/.test(name)) return;
  throw new UserError({
    code: 'invalid',
    message: l10n.t('Invalid name "{0}".', name),
    remedy: l10n.t('A name can\'t be empty, "." or "..", and can\'t contain "/" or "%".'),
    reason: 'BadName',
  });
}
