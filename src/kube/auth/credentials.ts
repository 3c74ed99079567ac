import * as l10n from '@vscode/l10n';
import { UserError } from '../../base/errors.ts';
import type { TlsMaterial } from '../http/dialer.ts';
import { blockedHostRemedy } from './kubeconfig.ts';
import { oidcToken } from './oidc.ts';
import { type CredentialsDeps, PluginCredential, type PluginSource } from './pluginCredential.ts';
import type { ClusterIdentity, UserEntry } from './types.ts';

/** How often (ms) to reread credential files. client-go uses the same interval for tokens. */
const REREAD_INTERVAL_MS = 60_000;

/** Headers and TLS material for requests. Remains the same object until something changes. */
export interface Credential {
  readonly headers: Readonly<Record<string, string | string[]>>;
  readonly tls: TlsMaterial;
}

/** Gets, caches and renews the credentials for a target. Reads and runs nothing before the first call. */
export class Credentials {
  readonly #target: ClusterIdentity;
  readonly #deps: CredentialsDeps;
  readonly #files = new Map<string, { readonly at: number; readonly text: string }>();
  readonly #plugin: PluginSource | undefined;
  #kept: Credential | undefined;
  #withheld = false;

  /** With a `lender`, the plugin never runs. Only the credential that the lender has cached is used. */
  constructor(target: ClusterIdentity, deps: CredentialsDeps, lender?: Credentials) {
    this.#target = target;
    this.#deps = deps;
    this.#plugin = lender
      ? lender.#plugin?.cached()
      : target.user.exec && new PluginCredential(target.user.exec, target.cluster, deps);
  }

  /** Returns the current credential. @throws UserError (`credentials`, `bad-kubeconfig`) */
  async current(): Promise<Credential> {
    const { user, cluster } = this.#target;
    if (!isEncrypted(cluster.server)) return this.#anonymous();
    const configured = await this.#fromKubeconfig(user);
    const ca = await this.#pem('certificate-authority', cluster.caData, cluster.caFile);
    // As in client-go, don't run the plugin if the user has other credentials.
    const hasOther = configured.authorization !== undefined || configured.cert !== undefined;
    const exec = hasOther ? undefined : await this.#plugin?.current(ca);
    const cert = exec?.cert ?? configured.cert;
    const key = exec?.key ?? configured.key;
    const authorization = exec?.token === undefined ? configured.authorization : `Bearer ${exec.token}`;
    return this.#keep({
      headers: {
        ...(authorization === undefined ? {} : { authorization: headerValue(authorization, user) }),
        ...impersonation(user),
      },
      tls: { insecure: cluster.insecure, ca, cert, key, serverName: cluster.tlsServerName },
    });
  }

  /**
   * Returns a new credential after a 401, or undefined if none is available.
   * If many requests are rejected at once, the plugin runs only once.
   * @throws UserError if the credentials were withheld
   */
  async renew(rejected: Credential): Promise<Credential | undefined> {
    if (this.#withheld) throw withheld(this.#target.cluster.server);
    if (this.#kept === rejected) {
      this.#files.clear();
      this.#plugin?.reject();
    }
    const next = await this.current();
    return next === rejected ? undefined : next;
  }

  /** Returns the latest TLS material, or else only what verifies the server. Never runs the plugin. */
  async knownTls(): Promise<TlsMaterial> {
    if (this.#kept) return this.#kept.tls;
    const { caData, caFile, insecure, tlsServerName } = this.#target.cluster;
    return {
      insecure,
      ca: await this.#pem('certificate-authority', caData, caFile),
      serverName: tlsServerName,
    };
  }

  allowSignIn(): void {
    this.#plugin?.allow();
  }

  /** Ends a running plugin, and runs it again. */
  restartPlugin(): void {
    this.#plugin?.restart();
  }

  dispose(): void {
    this.#plugin?.dispose();
  }

  /**
   * Returns a credential with only the impersonation headers, which grant nothing by themselves.
   * Like client-go, this method reads no secrets and runs no plugin, because anyone could intercept
   * credentials over plain HTTP.
   */
  #anonymous(): Credential {
    const { user, cluster } = this.#target;
    if (!this.#withheld && hasCredentials(user)) {
      this.#withheld = true;
      this.#deps.log('warn', withheld(cluster.server).message);
    }
    return this.#keep({ headers: impersonation(user), tls: { insecure: false } });
  }

  /**
   * Returns the previous object if the content is the same. Callers can then compare credentials by identity,
   * and connections are reused.
   */
  #keep(next: Credential): Credential {
    const kept = this.#kept;
    if (kept && JSON.stringify(kept) === JSON.stringify(next)) return kept;
    const tls = kept && JSON.stringify(kept.tls) === JSON.stringify(next.tls) ? kept.tls : next.tls;
    this.#kept = { headers: next.headers, tls };
    return this.#kept;
  }

  async #fromKubeconfig(user: UserEntry): Promise<{ authorization?: string; cert?: string; key?: string }> {
    const cert = await this.#pem('client-certificate', user.certData, user.certFile);
    const key = cert === undefined ? undefined : await this.#pem('client-key', user.keyData, user.keyFile);
    const authorization = await this.#authorization(user);
    return key === undefined ? { authorization } : { authorization, cert, key };
  }

  async #authorization(user: UserEntry): Promise<string | undefined> {
    if (user.tokenFile !== undefined) return `Bearer ${await this.#tokenIn(user.tokenFile, user.token)}`;
    if (user.token !== undefined) return `Bearer ${user.token}`;
    if (user.username !== undefined) {
      return `Basic ${Buffer.from(`${user.username}:${user.password ?? ''}`).toString('base64')}`;
    }
    if (!user.authProvider) return undefined;
    const { 'idp-certificate-authority-data': data, 'idp-certificate-authority': file } =
      user.authProvider.config;
    const authority = (): Promise<string | undefined> =>
      this.#pem('idp-certificate-authority', data || undefined, file || undefined);
    return `Bearer ${await oidcToken(user.authProvider, this.#target.context.name, this.#deps, authority)}`;
  }

  /** Like client-go, prefers the token file to the kubeconfig's token, unless it is unreadable or empty. */
  async #tokenIn(path: string, token: string | undefined): Promise<string> {
    try {
      return (await this.#file('tokenFile', path)).trim() || (token ?? '');
    } catch (error) {
      if (token === undefined) throw error;
      return token;
    }
  }

  async #pem(what: string, data: string | undefined, file: string | undefined): Promise<string | undefined> {
    if (data !== undefined) return Buffer.from(data, 'base64').toString('utf8');
    return file === undefined ? undefined : this.#file(what, file);
  }

  async #file(what: string, path: string): Promise<string> {
    const now = this.#deps.clock.now();
    const kept = this.#files.get(path);
    if (kept && now - kept.at < REREAD_INTERVAL_MS) return kept.text;
    try {
      const text = await this.#deps.readFile(path);
      this.#files.set(path, { at: now, text });
      return text;
    } catch (error) {
      const code = (error as NodeJS.ErrnoException).code ?? 'unknown error';
      throw new UserError(
        {
          code: 'credentials',
          message: l10n.t("Can't read {0} ({1} in the kubeconfig): {2}.", path, what, code),
          redactedMessage: l10n.t("Can't read the file that {0} names in the kubeconfig: {1}.", what, code),
          remedy:
            blockedHostRemedy(code) ?? l10n.t('Correct the kubeconfig, or sign in to the cluster again.'),
          reason: code,
        },
        { cause: error },
      );
    }
  }
}

const isEncrypted = (server: string): boolean => new URL(server).protocol === 'https:';

const hasCredentials = (user: UserEntry): boolean =>
  Object.keys(user).some((field) => field !== 'name' && field !== 'as');

function withheld(server: string): UserError {
  return new UserError({
    code: 'unauthorized',
    message: l10n.t("Credentials not sent to {0}: the connection isn't encrypted.", server),
    remedy: l10n.t('Use an https:// address for the server in the kubeconfig.'),
  });
}

/** Returns the impersonation headers, one per value, because the server doesn't split them at commas. */
function impersonation(user: UserEntry): Record<string, string | string[]> {
  const { as } = user;
  if (!as) return {};
  const encode = (value: string): string => headerValue(value, user);
  const lists: Record<string, string[]> = { 'impersonate-group': as.groups.map(encode) };
  for (const [key, values] of Object.entries(as.extra)) {
    // The server converts the name to lowercase, and then decodes it.
    const escaped = encodeURIComponent(key.replace(/[A-Z]/g, (letter) => letter.toLowerCase()));
    const name = `impersonate-extra-${escaped.replaceAll('(', '%28').replaceAll(')', '%29')}`;
    (lists[name] ??= []).push(...values.map(encode));
  }
  return {
    'impersonate-user': encode(as.user),
    ...(as.uid === undefined ? {} : { 'impersonate-uid': encode(as.uid) }),
    ...Object.fromEntries(Object.entries(lists).filter(([, values]) => values.length > 0)),
  };
}

/** Returns one character for each byte of UTF-8, because Node sends headers as Latin-1. */
function headerValue(text: string, user: UserEntry): string {
  if (!/[\x00-\x08\x0a-\x1f\x7f]/.test(text)) return Buffer.from(text.trim()).toString('latin1');
  throw new UserError({
    code: 'credentials',
    message: l10n.t(
      'The credentials of user "{0}" contain a line break or another control character.',
      user.name,
    ),
    remedy: l10n.t('Correct the kubeconfig, or sign in to the cluster again.'),
  });
}
