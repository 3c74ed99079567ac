import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';

/**
 * Returns the token of a legacy `auth-provider`. For `oidc`, this is the ID token in the kubeconfig, if it is still valid. Only
 * kubectl renews it. `gcp` and `azure` are rejected, because kubectl 1.26 removed them. `now` is in ms.
 * @throws UserError (`credentials`)
 */
export function oidcToken(
  provider: { readonly name: string; readonly config: Readonly<Record<string, string>> },
  context: string,
  now: number,
): string {
  if (provider.name !== 'oidc') {
    throw new UserError({
      code: 'credentials',
      message: l10n.t('Unsupported auth-provider "{0}" in context "{1}".', provider.name, context),
      remedy:
        provider.name === 'gcp'
          ? l10n.t('Run `gcloud container clusters get-credentials` to switch to gke-gcloud-auth-plugin.')
          : provider.name === 'azure'
            ? l10n.t('Run `kubelogin convert-kubeconfig` to switch to the kubelogin plugin.')
            : l10n.t('Use a credential plugin (`exec`) instead of `auth-provider`.'),
    });
  }
  const token = provider.config['id-token'] ?? '';
  const expires = expiryOf(token);
  if (token !== '' && (expires === undefined || now < expires)) return token;
  throw new UserError({
    code: 'credentials',
    message: l10n.t('The OIDC token of context "{0}" has expired.', context),
    remedy: provider.config['refresh-token']
      ? l10n.t('Run `kubectl --context "{0}" auth whoami` to renew it, then refresh.', context)
      : l10n.t('Sign in to the cluster again, then refresh.'),
  });
}

/** Returns the time at which a JWT expires, in ms. Doesn't check its signature. */
function expiryOf(token: string): number | undefined {
  const payload = token.split('.')[1];
  if (payload === undefined) return undefined;
  try {
    const claims = JSON.parse(Buffer.from(payload, 'base64url').toString('utf8')) as { exp?: unknown };
    return typeof claims.exp === 'number' ? claims.exp * 1000 : undefined;
  } catch {
    return undefined; // The token isn't a JWT, so only the server can tell whether it is valid.
  }
}
