// Finds the part of a message or a log that names the cause.
import { maskCredentials } from '../../base/mask.ts';

/** The longest text that is searched. Messages and log lines can have any length. */
const MAX_LENGTH = 2_000;

/** Ends of a chain of errors that say nothing by themselves. */
const VAGUE = /^(?:unknown|exit status \d+|EOF|nil|<nil>|error|failed|\W*)$/i;

/** Errors that need the file or address that they are about. */
const COMMON =
  /^(?:no such file or directory|permission denied|connection refused|invalid argument|not found|i\/o timeout)$/i;

/** Returns the innermost error that says something in a chain such as `a: b: c`, without the wrappers of gRPC and the mount command. */
export function innermost(message: string): string {
  const text = message.slice(0, MAX_LENGTH);
  const chains = text.split(/(?:rpc error: code = \w+)? desc = |Output: |stderr: /).map((part) => {
    const line =
      part.split('\n').find((one) => /\w/.test(one) && !one.startsWith('Running scope as unit')) ?? '';
    return line
      .replace(/, (?:status code|request id): .*/i, '')
      .split(': ')
      .map((one) => one.trim().replace(/[."]$/, ''))
      .filter((one) => !VAGUE.test(one));
  });
  const parts = chains.findLast((chain) => chain.length > 0) ?? [text];
  const [last = '', before = ''] = parts.toReversed();
  const subject = parts.findLast((part) => /[/.]\w/.test(part) && part !== last) ?? before;
  return COMMON.test(last) && subject ? `${last} (${subject.split(' ').at(-1)})` : last;
}

/** Moves what a program was trying to do behind the error itself: `failed to a: b` becomes `b (failed to a)`. */
export function errorFirst(line: string): string {
  // A colon in brackets, as in `[page id: 5]`, doesn't start an error.
  const parts = line.split(/: (?![^[\]]{0,80}\])/);
  const at =
    1 +
    parts.findLastIndex((part) =>
      /^(?:failed to|unable to|error \w+ing|could not|couldn't|cannot|can't) /i.test(part),
    );
  const error = parts.slice(at).join(': ');
  return at === 0 || VAGUE.test(error) ? line : `${error} (${parts.slice(0, at).join(': ')})`;
}

/** Returns the output of a probe as one line. Of several lines, only one that sounds like an error says something. */
export function probeOutput(output: string): string {
  const lines = output
    .slice(0, MAX_LENGTH)
    .split('\n')
    .filter((line) => /\w/.test(line));
  return (lines.length === 1 ? lines[0] : lines.findLast((line) => soundsBad(line))) ?? '';
}

interface LogLine {
  /** 3 for fatal errors, 2 for errors, 1 for lines that only sound like errors, and 0 for the rest. */
  readonly level: number;
  readonly text: string;
}

const FATAL = /^(?:fatal|panic|crit(?:ical)?|emerg|f)$/i;
const ERROR = /^(?:error|err|severe|e)$/i;
const LEVEL =
  /(?:^|[\s[=|])(FATAL|PANIC|CRIT(?:ICAL)?|ERROR|SEVERE|WARN(?:ING)?|INFO|LOG|DEBUG|NOTICE|DETAIL|HINT)(?=[\s\]:|])|(?:^|\[ ?|level=|: )(fatal|panic|emerg|crit|error|warn(?:ing)?|info|debug|note|system)(?=[\]:]| \w+=)/i;
const BAD_WORDS =
  /(?:error|exception)s?\b|fatal|\bfail(?:s|ed|ing|ures?)?\b|denied|can(?:no|')t|could ?n[o']t|unable|invalid\b|(?:not|n't) (?:found|permitted|ready|set|exist|empty|allowed|supported|defined|specified|assigned|installed|available|match|writable|a directory)|\bno (?:such|space|route|reply)|refused|unknown(?:host| \w)|segmentation fault|core dumped|unrecognized|unsupported|unexpected|unbound variable|unreachable|unauthorized|forbidden|illegal|incompatible|mismatch|corrupt|timed out|out of memory|in use\b|read-only (?:file|dir)|disk (?:is )?full|exceeded|missing|\bmust\b|\brequire[sd]?\b|\b(?:bad|wrong) |too (?:low|many)/i;
/** Text in which those words report no failure: a shell's trace, counts of zero, flags, and the names of files. */
const HARMLESS_WORDS =
  /^\++ .*|\b(?:0|no|without) (?:errors?|failures?|failed|missing)\b|\b(?:errors?|failures?|failed)[=:] ?(?:0|none|null|<nil>|false)(?![\w.])|(?<!\S)--[\w-]+|[/_-]errors?\b|\berrors?\.log/gi;

function soundsBad(line: string): boolean {
  return BAD_WORDS.test(line.replace(HARMLESS_WORDS, ''));
}

/** Lines that follow the real error. */
const AFTERMATH =
  /^\W*(?:aborting|bootstrap checks failed$|exiting|terminating|shutting down|fatal assertion|startup failed|exception encountered during startup$|unexpected exception, exiting|failed to initialize DD|data dictionary initialization failed|plugin initialization aborted|initialization of .* failed|failed to initialize (?:builtin )?plugins|elasticsearch (?:did not exit normally|exited unexpectedly|died)|worker \d+ (?:finished|exited)|the designated data directory|exit status|got signal|invalid access at|dumping siginfo|can also be caused by malfunctioning|writing fatal message|aborted$|continuing anyway|shutdown complete)/i;

/**
 * Returns the error in a program's output that most likely names the cause, without its timestamp, level and recognizable credentials.
 * Returns undefined if no line is an error.
 */
export function errorLine(output: string): string | undefined {
  const line = causeLine(maskCredentials(output));
  // Only the stack trace shows that ZooKeeper was reading its data.
  if (line === 'EOFException' && output.includes('(FileTxnLog.java')) return `${line} in FileTxnLog`;
  // Decoding a line of JSON can reveal more.
  return line && maskCredentials(line);
}

/** Returns a termination message that is one plain line. A program writes such a message to say why it has failed. */
export function statedReason(message: string): string | undefined {
  const text = maskCredentials(message).trim();
  return text === '' || text.includes('\n') || LEVEL.test(text.slice(0, 120)) ? undefined : text;
}

const MONGODB_DUMP = /"msg":"(?:Frame"|BACKTRACE"|__bm_corrupt_dump)|\{"message":"\\n"\}/;

/** Splits a program's output into lines, without empty ones and the frames of stack traces. */
export function messageLines(output: string): readonly string[] {
  return output
    .split('\n')
    .map((line) => line.slice(0, MAX_LENGTH).trimEnd())
    .filter(
      (line) =>
        /\w/.test(line) &&
        !/^\s+(?:at |from |File "|\.\.\. \d+ |\/|#\d+ 0x)|^goroutine \d|^[^\s(]+\(.*\)$/.test(line) &&
        !MONGODB_DUMP.test(line),
    );
}

/** Removes the help that a program prints after an error in its arguments. */
function withoutUsage(lines: readonly string[]): readonly string[] {
  const start = lines.findLastIndex((line) => /^usage\b/i.test(line));
  return start > 0 && soundsBad(lines[start - 1] ?? '') ? lines.slice(0, start) : lines;
}

/** Removes the dozens of lines that Kafka logs after its fatal exception and the causes of that. */
function withoutShutdown(lines: readonly string[]): readonly string[] {
  const start = lines.findLastIndex((line) => line.includes('Exiting Kafka due to fatal exception'));
  return start < 0 ? lines : lines.slice(0, start + 10);
}

/** Returns the last line that is or sounds like an error, however much follows it. `output` must be masked. */
export function lastComplaint(output: string): string | undefined {
  return messageLines(output).findLast((line) => parseLine(line).level > 0);
}

function causeLine(output: string): string | undefined {
  const lines = withoutShutdown(withoutUsage(messageLines(output))).map(parseLine);
  const telling = lines.filter(({ text }) => !AFTERMATH.test(text));
  // The innermost exception of a stack trace is the root cause.
  const exception = telling
    .slice(-15)
    .findLast(({ text }) => /^(?:Caused by: )?[\w.$:]+(?:Exception|Error)\b/.test(text));
  if (exception && !telling.slice(telling.indexOf(exception) + 1).some(({ level }) => level === 3))
    return exception.text.replace(
      /^(?:Caused by: )?(?:[\w$]+\.)*([\w$]+)(?:: (.+))?$/,
      (_, type: string, why = '') => shortException(type, String(why)),
    );
  // A line that only sounds like an error counts only near the end. A program that logs much more has survived an error.
  const reach = [0, 5, 30, Infinity];
  const worst = Math.max(
    0,
    ...telling.map(({ level }, at) => (at >= telling.length - (reach[level] ?? 0) ? level : 0)),
  );
  if (worst === 0)
    return lines.slice(-5).findLast(({ level, text }) => level > 0 && AFTERMATH.test(text))?.text;
  let at = telling.findLastIndex(({ level }) => level === worst);
  // Of several errors in a row, the first causes the others.
  while (worst > 1 && (telling[at - 1]?.level ?? 0) >= 2) at--;
  const [error = '', next] = telling.slice(at).map(({ text }) => text);
  return error.endsWith(':') && next ? `${error} ${next}` : error;
}

/** Keeps the type of an exception only if it says more than "exception". */
function shortException(type: string, why: string): string {
  if (why === '') return type;
  return /^(?:Runtime|IO|IllegalState|IllegalArgument|Config(?:uration)?|Kafka|Elasticsearch|Startup|Value)?(?:Exception|Error)$/.test(
    type,
  )
    ? why
    : `${type}: ${why}`;
}

function parseLine(line: string): LogLine {
  const json = line.startsWith('{') ? parseJson(line) : undefined;
  if (json) return json;
  // A banner only announces the error that follows it.
  if (line === '--- RDB ERROR DETECTED ---') return { level: 2, text: 'RDB error detected:' };
  const banner = /^[*=#!]{3,80} ([^*=#!]+) [*=#!]{3}/.exec(line)?.[1];
  return banner ? { level: Number(soundsBad(banner)), text: banner } : parseText(line);
}

function parseText(line: string): LogLine {
  // In the message of an exception, a word such as "log" isn't a level.
  const match = /^(?:Caused by: )?[\w.$]+Exception: /.test(line) ? null : LEVEL.exec(line.slice(0, 120));
  const word = match?.[1] ?? match?.[2] ?? /^([EFIW])\d{4} /.exec(line)?.[1];
  const rest = match
    ? line.slice(match.index + match[0].length)
    : line.replace(/^[EFIW]\d{4} [^\]]*\]|^\d+:[A-Z] [^#*]*[#*]|^[\d[][\dTZ:.,+/ \]-]{15,}/, '');
  // Removes the thread, the logger and the source file.
  const text =
    /\b(?:err(?:or)?)="((?:[^"\\]|\\.)+)"/.exec(rest)?.[1] ??
    /\bmsg="((?:[^"\\]|\\.)+)"/.exec(rest)?.[1] ??
    rest.replace(/^(?:[\s\]:|=>]|-+\s|\[[^\]]*\]|#\d+ |<[\d.]+>|\d{4}-\S+ \S+|[A-Za-z]\w*\.java:\d+)+/, '');
  return {
    level: word ? levelOf(word) : Number(soundsBad(line)),
    text: text.replaceAll('\\"', '"').trim() || line.trim(),
  };
}

function levelOf(word: string): number {
  return FATAL.test(word) ? 3 : ERROR.test(word) ? 2 : 0;
}

/** Reads the formats of MongoDB, Elastic, zap and logrus. */
function parseJson(line: string): LogLine | undefined {
  let fields: Readonly<Record<string, unknown>>;
  try {
    fields = JSON.parse(line) as typeof fields;
  } catch {
    return undefined; // Only a line that starts with a brace.
  }
  const first = (object: unknown, ...keys: readonly string[]): string | undefined =>
    keys.map((key) => (object as typeof fields | null)?.[key]).find((value) => typeof value === 'string');
  const attributes = fields['attr'] as typeof fields | undefined;
  // WiredTiger nests its message, which starts with a function and a line number.
  const nested = first(attributes?.['message'], 'msg')?.replace(/^\w+:\d+:/, '');
  const text =
    (nested && [nested, first(attributes?.['message'], 'error_str') ?? []].flat().join(': ')) ??
    first(attributes?.['error'], 'errmsg', 'what') ??
    first(attributes, 'error', 'message', 'reason') ??
    first(fields, 'error.message', 'error', 'err', 'msg', 'message');
  // pino and bunyan use 50 for errors, and 60 for fatal errors.
  const isNumericError = typeof fields['level'] === 'number' && fields['level'] >= 50;
  const word = isNumericError ? 'error' : first(fields, 's', 'level', '@level', 'log.level', 'severity');
  return { level: word ? levelOf(word) : Number(soundsBad(text ?? '')), text: text ?? line };
}

/** Returns the first absolute path in a text, or ''. */
export function pathIn(text: string): string {
  return /(?:^|[\s"'‘(:])(\/[\w./-]*[\w/])/.exec(text)?.[1] ?? '';
}
