// Masks credentials in text from a cluster. This is a best effort: a password that nothing marks as one can't
// be recognized. All expressions take linear time, because the text is untrusted and must be masked before it
// is shortened.

import { findValues } from './knownValues.ts';
import { anyOf, inSequence, namedGroup } from './patterns.ts';
import type { TextRange } from './text.ts';

export const MASK = '***';
const TERMINAL_COLOR = /\u001b\[[\d;]*m/g;

/**
 * Replaces the `known` values and all recognizable credentials with `***`. Also removes terminal colors,
 * which can separate a name from its value. Call it before cutting or splitting a text: a part may no longer
 * be recognizable.
 */
export function maskCredentials(text: string, known: readonly string[] = []): string {
  const plain = text.replace(TERMINAL_COLOR, '');
  // A variable such as TLS_SECRET can have the name of a Secret, which a cause needs.
  const values = findValues(plain, known).filter(
    ({ start, end }) => !(plain.endsWith('secret "', start) && plain.startsWith('" not found', end)),
  );
  // All rules read the original text, so that none of them hides the clue that another one needs.
  return maskRanges(plain, [...values, ...findCredentials(plain)]);
}

/** Replaces only the given values with `***`. */
export function maskValues(text: string, values: readonly string[]): string {
  return maskRanges(text, findValues(text, values));
}

/** Returns the recognizable credentials in a text, such as the password in a URL. */
export function credentialsIn(text: string): readonly string[] {
  return findCredentials(text).map(({ start, end }) => text.slice(start, end));
}

/** Returns whether the name of a variable or key marks its value as a credential. */
export function isCredentialName(name: string): boolean {
  return isPasswordName(name) || isSecretName(name);
}

/** Like {@link isCredentialName}, but only for the names that are certain enough for a finding. */
export function endsWithCredentialWord(name: string): boolean {
  return PASSWORD_WORD.test(name) || SECRET_WORD.test(name);
}

export function findCredentials(text: string): readonly TextRange[] {
  return [
    ...CREDENTIAL_SHAPES.flatMap((shape) => findMatches(text, shape).map(rangeOf)),
    ...CREDENTIAL_PREFIXES.flatMap((prefix) => credentialsAfter(text, prefix, () => 'always')),
    ...credentialsAfter(text, NAME_AND_SEPARATOR, whenToMaskAfter),
  ];
}

export function maskRanges(text: string, ranges: readonly TextRange[]): string {
  let masked = '';
  let copied = 0;
  for (const { start, end } of ranges.toSorted((a, b) => a.start - b.start)) {
    if (start >= copied) masked += text.slice(copied, start) + MASK;
    copied = Math.max(copied, end);
  }
  return masked + text.slice(copied);
}

/** Searches first, because `matchAll` copies the expression, which is slow for thousands of messages. */
function findMatches(text: string, expression: RegExp): readonly RegExpExecArray[] {
  return text.search(expression) < 0 ? [] : [...text.matchAll(expression)];
}

function rangeOf(match: RegExpExecArray): TextRange {
  return { start: match.index, end: match.index + match[0].length };
}

const AFTER_USER = /(?<=(?<![\w./:-])[\w.-]{1,64}:)(?!\/\/|\[\]|\w{1,20}:\/\/|\w{1,100},Value:)/g;
const BEFORE_ADDRESS = /(?=@(?!sha\d+:)(?:\w{0,8}\(|[\w.-]{0,100}(?:\/|:\d)))/g;
const AWS_KEY = /(?:AKIA|ASIA)[A-Z\d]{16}/g;
const TOKEN_PREFIX = anyOf(
  /AIza|ya29\.|gh[oprsu]_|github_pat_|glpat-|xox[abeprs]-|[rs]k_(?:live|test)_/g,
  /hv[bs]\.|npm_(?![a-z]+_)|hf_|do[opr]_v1_|SG\.|k8s-aws-v1\.|sha256~/g,
);
const PREFIXED_TOKEN = inSequence(TOKEN_PREFIX, /[\w.-]{16,}/g);
const AFTER_KEY = /(?<=[Kk]ey(?: \d)?["']?[:=] ?["']?)/g;
const MIXED_CHARACTERS = /(?=[\w+/-]{0,40}[a-z])(?=[\w+/-]{0,40}[A-Z])(?=[\w+/-]{0,40}\d)[\w+/-]{16,}={0,2}/g;

/** Credentials that are recognizable by their shape. */
const CREDENTIAL_SHAPES = [
  // The body of a private key, even without its end.
  /(?<=BEGIN [A-Z ]{0,20}PRIVATE KEY(?: BLOCK)?-----)(?:(?!-----)[^"'])+/g,
  // The password in a URL can contain `@` and `/`. A port or an image digest isn't a password.
  /(?<=:\/\/[^\s:/"[]{0,100}:)(?!\d{1,5}[/?,])(?:(?!:\/\/)[^\s"])+(?=@(?!sha\d+:))/g,
  // A token as the user of a URL.
  /(?<=:\/\/)[\w-]{20,}(?=@)/g,
  // An address without a scheme: `app:x@tcp(db)`, `app:x@/shop`, `app:x@db:5432`.
  inSequence(AFTER_USER, /[^\s"]{1,200}/g, BEFORE_ADDRESS),
  // A JSON Web Token.
  /(?<![\w-])eyJ[\w-]{8,}\.[\w.-]{8,}/g,
  // The tokens of AWS, Google, GitHub, GitLab, Slack, Stripe, Vault, npm, Hugging Face, DigitalOcean,
  // SendGrid, EKS and OpenShift.
  inSequence(/(?<![\w-])/g, anyOf(AWS_KEY, PREFIXED_TOKEN)),
  // The keys of OpenAI and Anthropic. Unlike the name of an object, they have capitals.
  /(?<![\w-])sk-(?=[\w-]{0,40}[A-Z])[\w-]{20,}/g,
  // A key with lowercase letters, capitals and digits. The name of a key in a Secret rarely has all three.
  inSequence(AFTER_KEY, MIXED_CHARACTERS),
  // The first passwords of MySQL, and of programs such as Jenkins, which print them on a line of their own.
  /(?<=password is generated for \S{1,100}: ).+/g,
  /(?<=following (?:password|token)[^\n:]{0,60}:\s{1,10})\S{8,200}$/gim,
  // Redis quotes a directive that it rejects, even a misspelled one.
  /(?<=>>> '[\w-]{0,20}(?:requ|pas|auth)[\w-]{0,20} "?)[^"\n].{0,999}?(?="?'(?:$|:))/gm,
  // A failed login at Dragonfly.
  /(?<=\bAUTH ).{1,200}?(?= failed with reason)/g,
  // A variable in the kubelet's errors. Its value isn't quoted, but can contain spaces.
  /(?<=[, ]Value:)(?!,)(?:(?!Value:).)+?(?=[, ]ValueFrom:)/g,
  // The URLs of Slack, Discord and Telegram.
  /(?<=hooks\.slack\.com\/services\/)[\w/]+/g,
  /(?<=\/api\/webhooks\/\d{1,20}\/|\/bot\d{1,20}:)[\w-]{20,}/g,
  // The password of Oracle's clients: `app/x@db`.
  /(?<=\b(?:sqlplus|expdp|impdp) (?:-\w{1,10} ){0,3}\w{1,64}\/)\S{1,200}(?=@)/g,
  // HTTP credentials, and an XML element.
  /(?<=\b(?:[Bb]earer|Basic) )(?![A-Za-z][a-z-]{0,14}(?![\w+/])|realm=|error=)[\w.~+/=-]{8,}/g,
  /(?<=\bCookie: )[^\n"']+/g,
  /(?<=<[\w.-]{0,40}(?:password|secret|token|apikey)>)[^<\n]+(?=<\/)/gi,
];

const CLIENT_WITH_P_FLAG = anyOf(
  /\bmongo(?:sh|dump|restore|import|export)?/g,
  /\b(?:cqlsh|sshpass|rabbitmqadmin)/g,
  /\b(?:docker|podman|registry) login/g,
);

/** Text that is always followed by a credential. Arguments can be quoted, or be the items of a list. */
const CREDENTIAL_PREFIXES = [
  /\b(?:mysql|mariadb)[a-z-]{0,10}["', ].{0,300}?(?<=["' ])-p(?=[^\s,])/g,
  /(?<![\w-])-u ?(?!\d)[\w.-]{1,64} -p ?(?=\S)/g,
  /\b(?:redis|valkey|keydb)-(?:cli|benchmark)\b.{0,300}?["' ]-a(?:\\?["'],)? ?(?=[^\s,])/g,
  inSequence(CLIENT_WITH_P_FLAG, /(?=["' ]).{0,300}?["' ]-p(?:\\?["'],)? ?(?=[^\s,])/g),
  /\b(?:sqlcmd|mosquitto_[ps]ub)\b.{0,300}?["' ]-P(?:\\?["'],)? ?(?=[^\s,])/g,
  /\bldap[a-z]{3,6} .{0,300}?(?<= )-w ?/g,
  /\brabbitmqctl (?:add_user|change_password|authenticate_user) \S{1,64} /g,
  /\bmc (?:alias set|config host add) (?:\S{1,200} ){3}/g,
  // The user of curl and etcdctl: `-u app:x`.
  /(?<![\w-])(?:-[a-zA-Z]{0,4}[uU]|--(?:proxy-)?user)[\\"',= ]{0,6}(?!\d+:)[\w.@-]{1,64}:/g,
  /\bidentified (?:with \S{1,40} )?(?:by|as) (?:password )?(?=\\?["'])|\bIDENTIFIED BY /gi,
  /authorization[\\"'\]]{0,4}[:=] ?[\\"'[]{0,4}(?:bearer|basic|token|apikey|negotiate) /gi,
  // Docker's configuration, and the signatures of URLs.
  /\bauth(?:\\{0,3}": ?|=)|[?&](?:sig|key|[\w-]{0,10}signature)=/gi,
  // Any variable of a container, as JSON, YAML or in the format of Go.
  /\bname[\\"]{0,4}[:=] ?[\\"]{0,4}[\w.-]{1,100}[\\",\s]{1,40}value[\\"]{0,4}[:=] ?(?!,)/gi,
];

/** A name and what may separate it from a value: `=`, `:`, `=>`, a comma between arguments, or a space. */
const NAME_AND_SEPARATOR = inSequence(
  /(?<![\w.-])([\w.-]+)/g,
  namedGroup(
    'separator',
    /(?:\\{0,7}["'])?\]?[ \t]{0,40}(?:=>|:=|=|:(?!:)(?: [|>][+-]?\n)?)[ \t]{0,40}/g, // "password": x
    /\\?["'], ?/g, // "--password", "x"
    /(?: is| was)?[ \t]{1,40}/g, // password is x
  ),
);

const PASSWORD_WORD = /(?:password|passwd|passphrase|pwd|(?<!by|com|sur|tres)pass)$/i;
const SECRET_WORD = /(?:secret|token|credentials?|(?:api|access|secret|private)[-_.]?key)$/i;
const PASSWORD_NAME = anyOf(
  PASSWORD_WORD,
  /pass(?:word|wd|phrase)(?:s|\d|[_.][a-z\d]{1,20})$/i, // PASSWORD_ADMIN
  /(?:(?<![a-z])pw|rootpw|bindpw|masterauth)$/i, // DB_PW
);
const SECRET_NAME = anyOf(
  SECRET_WORD,
  /(?:secret(?:_id|_key_base|_value)|token_value)$/i, // SECRET_KEY_BASE
  /(?:authorization|cookie|_auth|key-data)$/i, // client-key-data
  /(?:account|master|shared|encryption|signing|license)[-_.]?key$/i, // masterKey
);
/** Names such as `PASSWORD_FILE`, whose values describe a password. */
const PASSWORD_PROPERTY_NAME = /[_.](?:file|path|name|policy|encryption|length|command|required|enabled)$/i;

/** Names whose value follows after only a space: flags, and the directives of Redis and OpenLDAP. */
const FLAG_OR_DIRECTIVE = /^-|^(?:requirepass|masterauth|rootpw|bindpw)$/;

/** When to mask unquoted text after a name. Quoted text is always masked, except for Kyverno's verdict. */
type WhenToMask =
  'always' | 'unlessErrorMessage' | 'wholeLineUnlessErrorMessage' | 'unlessSentence' | 'ifDigitsOrSymbols';

/** Returns undefined if no credential follows this match of {@link NAME_AND_SEPARATOR}. */
function whenToMaskAfter(match: RegExpExecArray): WhenToMask | undefined {
  const [, name = '', separator = ''] = match;
  const isPassword = isPasswordName(name);
  if (!isPassword && !isSecretName(name)) return undefined;
  const before = match.input.slice(Math.max(0, match.index - 40), match.index);
  const startsLine = /(?:^|\n)[ \t]{0,39}$/.test(before);
  if (separator.includes('=')) {
    const isIniLine = startsLine && separator.includes(' = ');
    return isIniLine ? 'wholeLineUnlessErrorMessage' : 'always';
  }
  if (isOtherUseOfName(before, name)) return undefined;
  if (!separator.includes(':')) return whenToMaskAfterWord(match, isPassword);
  if (!isPassword || /["']/.test(separator)) return 'unlessSentence';
  const isYamlLine = startsLine && separator !== ':';
  return isYamlLine ? 'wholeLineUnlessErrorMessage' : 'unlessErrorMessage';
}

/** Recognizes a file (`/run/password: …`), an image (`example.com/token:1`), a taint or a parser's token. */
function isOtherUseOfName(before: string, name: string): boolean {
  return before.endsWith('/') || before.endsWith('taint {') || /unexpected token$/i.test(before + name);
}

/** Decides about a name that only a space or a comma separates from the next word. */
function whenToMaskAfterWord(match: RegExpExecArray, isPassword: boolean): WhenToMask | undefined {
  const [, name = '', separator = ''] = match;
  if (FLAG_OR_DIRECTIVE.test(name)) return 'unlessErrorMessage';
  // The kubelet lists volumes and containers this way: `[db-password data-0]`.
  const isInListOfNames = name.includes('-') && /^[a-z\d -]+\]/.test(lineAt(match.input, rangeOf(match).end));
  if (isInListOfNames) return undefined;
  // `secret` doesn't count, because Kubernetes' messages name a Secret this way: `secret "db" not found`.
  const namesCredentialInProse = isPassword || /token$|^AUTH$|api_?key$/i.test(name);
  return namesCredentialInProse && !separator.includes(',') ? 'ifDigitsOrSymbols' : undefined;
}

function isPasswordName(name: string): boolean {
  return PASSWORD_NAME.test(name) && !PASSWORD_PROPERTY_NAME.test(name);
}

function isSecretName(name: string): boolean {
  // In lowercase, these words are too common.
  return SECRET_NAME.test(name) || /_KEY$|^AUTH$/.test(name);
}

/** Quotes can be escaped several times. Without a closing quote, the value extends to the end of the line. */
const QUOTED_VALUE = /(?<open>[[b]?(\\{0,7}["'`]))(?<value>.*?)(?:(?<!\\)\2(?!\w|\2)|$)/my;
const VALUE_END =
  /(?=\s|$|[&;,][\w. -]{1,40}=|,\w{1,40}:|,\\?"|\\{0,7}["'][,:}\]]|[\\"'`)\]},;]{1,8}(?:\s|$))/y;
/** Punctuation ends a value only where another setting or the surrounding text continues. */
const UNQUOTED_VALUE = inSequence(/(?<value>\S+?)/y, VALUE_END);
const REST_OF_LINE = /(?<value>.+)/y;

const HARMLESS_WORD = anyOf(
  /yes|no|true|false|null|nil|none|undefined/i,
  /<[a-z -]+>|\$\{\w+\}|\$\(\w+\)/i, // $(PASSWORD)
  /\/[a-z]+(?:\/[\w.-]*)*/i, // /run/secrets/db
  /--[a-z-]+|[{[]/i, // --verbose
);
const WORD_END = /[\\"'`)\]}.,;:]{0,4}(?:\s|$)/i;
/** Values that aren't credentials: flags, placeholders, variables, paths, nested objects and masks. */
const HARMLESS_VALUE = anyOf(
  /^(?:\*{3}|\{\\*")/i, // {"name":
  inSequence(/^/i, HARMLESS_WORD, WORD_END),
  inSequence(/^/i, WORD_END),
  /^(?:true|false|null),\\*"/i, // null,"user":
);
const FIRST_WORD_OF_ERROR = anyOf(
  /an?|the|is|are|was|has|and|or|not?|to|for|must|should|can|cannot|can't|could|does/i,
  /failed|unable|invalid|illegal|unexpected|unknown|incorrect|wrong|missing|empty|expired/i,
  /required|requires|too|error|forbidden|unauthorized|permission|access|authentication/i,
  /connection|context|open|read|stat|dial|get|post|rpc|option|flag|value|environment/i,
  /inappropriate|unbound|parameter|timeout|timed|instead|when|password validation|EOF/i,
);
const ERROR_START = inSequence(/^/i, FIRST_WORD_OF_ERROR, /[.:,]? |\.?$/i);
/** The next link in a chain of errors: an error code such as `NoCredentialProviders`, or a package of Go. */
const WRAPPED_ERROR = /^(?:(?:[A-Z][a-z]+){2,8}|\w+(?:Error|Exception)|x509|oauth2|tls|cipher): /;
/** Kyverno's message follows the name of a rule, which can end with `token` or `secret`. */
const KYVERNO_VERDICT = /^'validation (?:error|failure): /;
const SENTENCE_START = /^\[?[A-Za-z][A-Za-z']{0,19}[:,]? |^v?\d{1,5}(?:\.\d+)*(?![\w-])/;
const WORD_WITH_DIGITS_OR_SYMBOLS = /^(?=\S{6})[A-Za-z_-]*[\d!@#$%^&*+]/;

/** Returns whether the unquoted text after a name is the rest of a message. */
function isProse(text: string, when: WhenToMask): boolean {
  const isError = ERROR_START.test(text) || WRAPPED_ERROR.test(text);
  switch (when) {
    case 'always':
      return false;
    case 'unlessErrorMessage':
    case 'wholeLineUnlessErrorMessage':
      return isError;
    case 'unlessSentence':
      return isError || SENTENCE_START.test(text);
    case 'ifDigitsOrSymbols':
      return !WORD_WITH_DIGITS_OR_SYMBOLS.test(text);
  }
}

/** Returns the credentials that follow the matches of `prefix`, without their quotes. */
function credentialsAfter(
  text: string,
  prefix: RegExp,
  whenToMask: (match: RegExpExecArray) => WhenToMask | undefined,
): readonly TextRange[] {
  const credentials: TextRange[] = [];
  for (const match of findMatches(text, prefix)) {
    const { end } = rangeOf(match);
    // Skipping the matches inside a credential keeps the time linear.
    if (end < (credentials.at(-1)?.end ?? 0)) continue;
    const when = whenToMask(match);
    const credential = when && credentialAt(text, end, when);
    if (credential) credentials.push(credential);
  }
  return credentials;
}

/** Returns the rest of the line, but at most 200 characters, which keeps the time linear. */
function lineAt(text: string, at: number): string {
  return text.slice(at, at + 200).split(/[\r\n]/, 1)[0] ?? '';
}

function credentialAt(text: string, at: number, when: WhenToMask): TextRange | undefined {
  const read = (expression: RegExp) => {
    expression.lastIndex = at;
    return expression.exec(text)?.groups;
  };
  const quoted = read(QUOTED_VALUE);
  const ahead = lineAt(text, at);
  if (KYVERNO_VERDICT.test(ahead)) return undefined;
  if (!quoted && (HARMLESS_VALUE.test(ahead) || isProse(ahead, when))) return undefined;
  const unquoted = when === 'wholeLineUnlessErrorMessage' ? REST_OF_LINE : UNQUOTED_VALUE;
  const { open = '', value = '' } = quoted ?? read(unquoted) ?? {};
  const start = at + open.length;
  // An empty password is often the cause of an error.
  return value === '' ? undefined : { start, end: start + value.length };
}
