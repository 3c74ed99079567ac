import { endsWithCredentialWord } from '../../../base/mask.ts';
import { anyOf, inSequence } from '../../../base/patterns.ts';

const switchWord = /allow_empty|random_root|empty|require|use|enable|disable|has|no/i;
// Names that look like credentials but aren't, such as `ALLOW_EMPTY_PASSWORD` and `PASSWORD_FILE`.
const harmless = anyOf(
  inSequence(switchWord, /[-_]?(?:root[-_])?(?:password|passwd|pass|token)$/i), // USE_PASSWORD
  /onetime|public/i, // MYSQL_ONETIME_PASSWORD
  /(?:max|min|length|count|type|name|id|url|file|path|dir)$/i, // TOKEN_URL
  /cluster[-_]token$|^ETCD_AUTH_TOKEN$|^(?:csrf|xsrf)/i, // ETCD_INITIAL_CLUSTER_TOKEN
);

// Variables that often name a Secret or its key, such as `TLS_SECRET`, and those among them that don't.
const reference = /(?:secret(?:[-_.]?key)?|credentials?)$/i;
const sharedSecret = /(?:jwt|client|session|cookie|minio|s3|aws)[-_.]?secret/i;

export function isCredential(name: string, value: string): boolean {
  // `PWD` is the working directory.
  if (/^(?:PWD|OLDPWD)$/.test(name)) return false;
  if (reference.test(name) && !sharedSecret.test(name) && /^[a-z][a-z._-]*(?:-v?\d+)?$/.test(value))
    return false;
  return endsWithCredentialWord(name) && !harmless.test(name) && isLiteralCredential(value);
}

/**
 * Returns whether a value looks like a real credential. Flags, variables, paths, hosts and placeholders
 * (`<password>`, `xxx`) don't count.
 */
function isLiteralCredential(value: string): boolean {
  const text = value.trim();
  if (text === '' || /^(?:true|false|yes|no|on|off|none|null|\d{1,2})$/i.test(text)) return false;
  if (/^(?:your|(?:replace|insert|enter)[-_ ]|(?:change|replace)[-_]?me$|placeholder|todo$)/i.test(text))
    return false;
  // The name of a variable, a key, a file or an entry in a vault.
  if (/^(?:\$[A-Z_]+$|[A-Z][A-Z\d]*_[A-Z\d_]*[A-Z]$|vault:|arn:|projects\/)/.test(text)) return false;
  if (/\.(?:json|pem|key|txt|ya?ml|p12)$/.test(text)) return false;
  if (/\{\{|^(?:\$?\$[({][^)}]*[)}]|<[^>]*>|\[[^\]]*\]|%[^%]*%|__.*__|[xX*.#]+)$/.test(text)) return false;
  return !/^(?:\.{0,2}\/\S*|file:|https?:\/\/[^@]*$|\S+\.svc(?:\.|:|$))/.test(text);
}

/** Returns the password from a URL such as `postgres://app:secret@db:5432`. Ignores placeholder passwords. */
export function passwordInUrl(value: string): string | undefined {
  const password = /^[a-z][a-z0-9+.-]{1,20}:\/\/[^\s:/@?#]*:([^\s@/]+)@/i.exec(value)?.[1];
  return password !== undefined && isLiteralCredential(password) && !/[$<{]/.test(password)
    ? password
    : undefined;
}
