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
  const parts = line.split(': ');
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
  return (lines.length === 1 ? lines[0] : lines.findLast((line) => SOUNDS_BAD.test(line))) ?? '';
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
const SOUNDS_BAD =
  /error|exception|fatal|fail|denied|can(?:no|')t|could ?n[o']t|unable|invalid|not (?:found|permitted|ready|set)|no such|no space|refused|unknown|missing|must|requires?|bad |too (?:low|many)/i;
/** Lines that follow the real error. */
const AFTERMATH =
  /^\W*(?:aborting|bootstrap checks failed$|exiting|terminating|shutting down|fatal assertion|startup failed|exception encountered during startup$|unexpected exception, exiting|failed to initialize DD|data dictionary initialization failed|plugin initialization aborted|initialization of .* failed|failed to initialize (?:builtin )?plugins|elasticsearch (?:did not exit normally|exited unexpectedly|died)|worker \d+ (?:finished|exited)|the designated data directory|exit status|got signal|invalid access at|writing fatal message|aborted$|continuing anyway|shutdown complete)/i;

/** Returns the line of a crashed program's output that most likely names the cause, without its timestamp, level and recognizable credentials. */
export function errorLine(output: string): string | undefined {
  const line = causeLine(maskCredentials(output));
  // Decoding a line of JSON can reveal more.
  return line && maskCredentials(line);
}

function causeLine(output: string): string | undefined {
  const lines = output
    .split('\n')
    .map((line) => line.slice(0, MAX_LENGTH).trimEnd())
    .filter(
      (line) =>
        /\w/.test(line) &&
        !/^\s+(?:at |from |File "|\.\.\. \d+ |\/)|^goroutine \d|^[^\s(]+\(.*\)$/.test(line),
    )
    .map(parseLine);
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
  // A line that only sounds like an error counts only near the end.
  const worst = Math.max(
    0,
    ...telling.map(({ level }, at) => (level > 1 || at >= telling.length - 5 ? level : 0)),
  );
  let at = telling.findLastIndex(({ level }) => level === worst);
  // Of several errors in a row, the first causes the others.
  while (worst > 1 && (telling[at - 1]?.level ?? 0) >= 2) at--;
  return (telling[at] ?? lines.at(-1))?.text;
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
  const match = LEVEL.exec(line.slice(0, 120));
  const word = match?.[1] ?? match?.[2] ?? /^([EF])\d{4} /.exec(line)?.[1];
  const rest = match
    ? line.slice(match.index + match[0].length)
    : line.replace(/^[EFIW]\d{4} [^\]]*\]|^\d+:[A-Z] [^#*]*[#*]|^[\d[][\dTZ:.,+/ \]-]{15,}/, '');
  // Removes the thread, the logger and the source file.
  const text =
    /\b(?:err(?:or)?)="((?:[^"\\]|\\.)+)"/.exec(rest)?.[1] ??
    /\bmsg="((?:[^"\\]|\\.)+)"/.exec(rest)?.[1] ??
    rest.replace(/^(?:[\s\]:|=>]|-+\s|\[[^\]]*\]|#\d+ |<[\d.]+>|\d{4}-\S+ \S+|[A-Za-z]\w*\.java:\d+)+/, '');
  return {
    level: word ? levelOf(word) : Number(SOUNDS_BAD.test(line)),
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
  const text =
    first(attributes?.['error'], 'errmsg', 'what') ??
    first(attributes, 'error', 'message', 'reason') ??
    first(fields, 'error.message', 'error', 'err', 'msg', 'message');
  return { level: levelOf(first(fields, 's', 'level', 'log.level', 'severity') ?? ''), text: text ?? line };
}

/** Returns the first absolute path in a text, or ''. */
export function pathIn(text: string): string {
  return /(?:^|[\s"'‘(:])(\/[\w./-]*[\w/])/.exec(text)?.[1] ?? '';
}
