/** The field names in MongoDB, Elasticsearch (ECS), Vault, Log4j, zap, logrus, pino, slog and bunyan. */
const TIME = ['t', 'ts', 'time', 'timestamp', '@timestamp', 'timeMillis'];
const LEVEL = ['level', 'log.level', '@level', 'severity', 's'];
const MESSAGE = ['msg', 'message', '@message'];

/** The severities of MongoDB, and the numeric levels of pino and bunyan, as JSON. */
const LEVELS = new Map([
  ...Object.entries({ '"F"': 'FATAL', '"E"': 'ERROR', '"W"': 'WARN', '"I"': 'INFO' }),
  ...[1, 2, 3, 4, 5].map((n) => [`"D${n}"`, `DEBUG${n}`] as const),
  ...Object.entries({ 10: 'TRACE', 20: 'DEBUG', 30: 'INFO', 40: 'WARN', 50: 'ERROR', 60: 'FATAL' }),
]);

/** Characters that can end a line, control a terminal or reorder text. */
const CONTROLS = /[\u0000-\u001f\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g;

/** A top-level field as its original JSON. Parsing would round big numbers, and drop or reorder keys. */
interface Field {
  readonly key: string;
  readonly value: string;
}

/**
 * Formats a JSON log line as `time LEVEL message  key=value …`, on one line and with all its fields. Returns
 * any other text unchanged, including JSON that lacks a message, or both a time and a level.
 */
export function formatJsonLine(line: string): string {
  if (!isObject(line)) return line;
  const fields = splitFields(line);
  /** Removes the first field that has one of the names and a known format, and returns its text. */
  const take = (names: readonly string[], read: (field: Field) => string | undefined): string | undefined => {
    for (const [i, field] of fields.entries()) {
      const text = names.includes(field.key.slice(1, -1)) ? read(field) : undefined;
      if (text === undefined) continue;
      fields.splice(i, 1);
      return text;
    }
    return undefined;
  };
  // A number can also be a duration.
  const time = take(TIME, readDate) ?? take(TIME, readEpoch);
  const [level, message] = [take(LEVEL, readLevel), take(MESSAGE, readMessage)];
  if (message === undefined || (time ?? level) === undefined) return line;
  const head = [time, level?.padEnd(5), message].filter(Boolean).join(' ');
  const rest = fields.map(({ key, value }) => `${unquoted(key)}=${unquoted(value)}`).join(' ');
  return (rest === '' ? head : `${head}  ${rest}`).replace(CONTROLS, escaped);
}

function isObject(line: string): boolean {
  if (!line.startsWith('{') || !line.trimEnd().endsWith('}')) return false;
  try {
    JSON.parse(line);
    return true;
  } catch (error) {
    if (error instanceof SyntaxError) return false;
    throw error;
  }
}

/** Splits a valid JSON object into its fields. */
function splitFields(json: string): Field[] {
  const fields: Field[] = [];
  let [depth, start, colon] = [0, 1, 0];
  for (let i = 0; i < json.length; i++) {
    const character = json[i];
    if (character === '"') i = endOfString(json, i);
    else if (character === '{' || character === '[') depth++;
    else if (character === '}' || character === ']') depth--;
    else if (character === ':' && depth === 1) colon = i;
    if (colon < start || !(depth === 0 || (depth === 1 && character === ','))) continue;
    fields.push({ key: json.slice(start, colon).trim(), value: json.slice(colon + 1, i).trim() });
    start = i + 1;
  }
  return fields;
}

function endOfString(json: string, quote: number): number {
  let i = quote + 1;
  while (json[i] !== '"') i += json[i] === '\\' ? 2 : 1;
  return i;
}

/** Reads a date, or MongoDB's `{"$date": …}`. */
function readDate({ value }: Field): string | undefined {
  return /^(?:\{"\$date":)?"(\d{4}[-/][\d:.,TZ +/-]{5,35})"\}?$/.exec(value)?.[1];
}

/** Reads the seconds, ms, µs or ns since 1970. Keeps all digits. */
function readEpoch({ value }: Field): string | undefined {
  const [, seconds, digits] = /^(\d{10})(\.\d{1,9}|(?:\d{3}){0,3})$/.exec(value) ?? [];
  if (digits === undefined) return undefined;
  const fraction = digits.replace('.', '').padEnd(3, '0');
  return `${new Date(Number(seconds) * 1000).toISOString().slice(0, 19)}.${fraction}Z`;
}

function readLevel({ key, value }: Field): string | undefined {
  // Outside MongoDB, a field named `s` can be anything.
  if (key === '"s"') return value.startsWith('"') ? LEVELS.get(value) : undefined;
  return LEVELS.get(value) ?? /^"([a-z][\w+-]{0,11})"$/i.exec(value)?.[1]?.toUpperCase();
}

function readMessage({ value }: Field): string | undefined {
  return value.startsWith('"') ? (JSON.parse(value) as string) : undefined;
}

/** Removes the quotes of a string that can't be mistaken for several fields. */
function unquoted(json: string): string {
  return /^"[^\s"\\=]+"$/.test(json) ? json.slice(1, -1) : json;
}

function escaped(control: string): string {
  const json = JSON.stringify(control).slice(1, -1);
  return json === control ? `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}` : json;
}
