/**
 * An error as data that can be sent between threads. `code` is stable. `message` says what failed and why.
 * `remedy` says what to do. `reason` is a short code from the server or the operating system (`Forbidden`,
 * `ECONNREFUSED`).
 */
export interface ErrorData {
  readonly code: ErrorCode;
  readonly message: string;
  /** Replaces `message` outside the editor. A kubeconfig's path or command can be a pasted secret. */
  readonly redactedMessage?: string;
  readonly remedy?: string;
  readonly reason?: string;
}

export type ErrorCode =
  | 'no-kubeconfig' // no kubeconfig file, or no context in it
  | 'bad-kubeconfig' // a file that can't be parsed, or that refers to a missing entry
  | 'credentials' // no credentials: a plugin failed, a token file is missing
  | 'unauthorized' // 401
  | 'forbidden' // 403: no permission, or rejected by a policy
  | 'unreachable' // no response: connection refused, timed out, unknown host
  | 'bad-certificate' // TLS: unknown CA, wrong name, expired
  | 'not-found' // 404
  | 'conflict' // 409: changed, replaced or already exists
  | 'invalid' // 400, 422
  | 'gone' // 410: outdated resource version
  | 'busy' // 429: throttled, and not processed
  | 'server' // 5xx, or a response that isn't from Kubernetes
  | 'port-taken' // the local port is in use
  | 'no-such-member' // unknown set, pod, node or port
  | 'timeout' // no response in time
  | 'cancelled' // cancelled by the user: never shown
  | 'untrusted' // Restricted Mode
  | 'bug'; // unexpected: logged with its stack

/** Errors that arise before the server has seen an object, so that their messages can't quote one. */
const CONNECTION_CODES: readonly ErrorCode[] = [
  'no-kubeconfig',
  'bad-kubeconfig',
  'credentials',
  'unauthorized',
  'unreachable',
  'bad-certificate',
  'port-taken',
];

/** An expected error that is shown to the user. All other errors are bugs. */
export class UserError extends Error {
  readonly code: ErrorCode;
  readonly redactedMessage: string | undefined;
  readonly remedy: string | undefined;
  readonly reason: string | undefined;

  constructor(data: ErrorData, options?: ErrorOptions) {
    super(data.message, options);
    this.name = 'UserError';
    this.code = data.code;
    this.redactedMessage = data.redactedMessage;
    this.remedy = data.remedy;
    this.reason = data.reason;
  }

  /** See {@link logText}. */
  toLogText(): string {
    const [firstLine] = (this.redactedMessage ?? this.message).split('\n');
    return CONNECTION_CODES.includes(this.code) ? `${codesText(this)}: ${firstLine}` : codesText(this);
  }

  toData(): ErrorData {
    return {
      code: this.code,
      message: this.message,
      ...(this.redactedMessage === undefined ? {} : { redactedMessage: this.redactedMessage }),
      ...(this.remedy === undefined ? {} : { remedy: this.remedy }),
      ...(this.reason === undefined ? {} : { reason: this.reason }),
    };
  }
}

export function hasCode<C extends ErrorCode>(
  error: unknown,
  ...codes: C[]
): error is UserError & { code: C } {
  return error instanceof UserError && codes.some((code) => code === error.code);
}

/** Returns a `catch` handler that replaces a `forbidden` error with `fallback`, and rethrows others. */
export function ifForbidden<T>(fallback: T): (error: unknown) => T {
  return (error) => {
    if (hasCode(error, 'forbidden')) return fallback;
    throw error;
  };
}

/** Returns the error for cancelled work. It isn't shown to the user. */
export function cancelled(): UserError {
  return new UserError({ code: 'cancelled', message: 'Cancelled' });
}

/** Converts a thrown value to data. An `AbortError` becomes `cancelled`, an unexpected error `bug`. */
export function toErrorData(error: unknown): ErrorData {
  if (error instanceof UserError) return error.toData();
  if (error instanceof Error && error.name === 'AbortError') return cancelled().toData();
  return { code: 'bug', message: error instanceof Error ? error.message : String(error) };
}

/**
 * Describes a thrown value for the log, which users paste into bug reports. Most messages are left out,
 * because the server, a webhook, Helm or a parser can quote any value of a manifest.
 */
export function logText(error: unknown): string {
  if (error instanceof UserError) return error.toLogText();
  if (!(error instanceof Error)) return `Thrown ${typeof error}`;
  const frames = (error.stack ?? '').replace(error.message, '').match(/^ {4}at .*/gm) ?? [];
  return [`${error.name}: ${firstWords(error.message)}`, ...frames].join('\n');
}

/** A parser's excerpt, or the operand of a TypeError, follows the first words. */
function firstWords(message: string): string {
  return /^[A-Za-z ]*/.exec(message)?.[0].trim() ?? '';
}

/** Returns an error as it may leave the editor, for an agent, a diagnosis or the command line. */
export function redacted({ code, message, redactedMessage, remedy }: ErrorData): ErrorData {
  const shown = redactedMessage ?? (code === 'bug' ? firstWords(message) : message);
  return { code, message: shown, ...(remedy === undefined ? {} : { remedy }) };
}

/** Returns the codes of an error, such as `unreachable (ECONNREFUSED)`. */
export function codesText({ code, reason = '' }: Pick<UserError, 'code' | 'reason'>): string {
  // A webhook can put any text into the reason.
  return /^[A-Z][A-Za-z_]*$/.test(reason) ? `${code} (${reason})` : code;
}

/** Call this in the default branch of a switch over a union. A missing case is then a compile error. */
export function assertNever(value: never): never {
  throw new Error(`Unexpected value ${JSON.stringify(value)}`);
}

/** Returns the message of an error, followed by its remedy. */
export function withRemedy({ message, remedy }: ErrorData): string {
  return [message, remedy].filter(Boolean).join(' ');
}
