import { MASK } from '../../base/mask.ts';
import { LineMap, wholeWord } from '../../base/text.ts';
import { FindingMask } from '../../manifests/lint/findingMask.ts';
import type { Finding } from '../../manifests/lint/rule.ts';
import { parse } from '../../manifests/yaml/parse.ts';
import type { Answer } from './answer.ts';

const severities = ['error', 'warning', 'info', 'hint'];

/** The paths of variables, headers, arguments, annotations and data. A syntax error has no path. */
const VALUES =
  /^$|\.(?:env|command|args)(?:\[\d+\])?$|\]\.value$|\.annotations\b|^(?:data|stringData|binaryData)\b/;

/** The paths at which a mistake can put such a value in the wrong place. */
const NEAR_VALUES = /\.(?:env|envFrom|lifecycle|\w+Probe)\b/;
/** For example, `name: PIN=1234` or `value:1234`. */
const NAME_WITH_VALUE = /^\S[^\s=:]*[=:]\S/;

/** Returns the findings of the file with this text, errors first. */
export function findingsAnswer(findings: readonly Finding[], text: string): Answer {
  const lines = new LineMap(text);
  const [mask, manifest] = [new FindingMask(), parse(text)];
  const items = findings
    .toSorted((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity))
    .map((finding) => ({
      line: lines.positionAt(finding.range.start).line + 1,
      severity: finding.severity,
      code: finding.code,
      message: messageForModel(mask.finding(finding, manifest), text),
    }));
  return { overview: { findings: items.length }, items };
}

/** A model also gets no values of other variables and arguments. */
function messageForModel({ range, code, path, message }: Finding, text: string): string {
  const marked = text.slice(range.start, range.end);
  const isMisplaced = NEAR_VALUES.test(path) && (code === 'wrong-type' || NAME_WITH_VALUE.test(marked));
  return VALUES.test(path) || isMisplaced ? withoutValue(message, marked) : message;
}

/** A message can repeat the marked text, or quote a part. YAML reads a password like `!abc` as a tag. */
function withoutValue(message: string, marked: string): string {
  const value = marked.replace(/^["']|["']$/g, '');
  const quotations = value.includes('"') ? /(?<=^[^"]{0,200})".*"/s : /"[^"]*"/g;
  const unquoted = message.replace(quotations, `"${MASK}"`).replace(/ !\S+/g, ` ${MASK}`);
  return /\w/.test(value) && unquoted.includes(value)
    ? unquoted.split(wholeWord(value)).join(MASK)
    : unquoted;
}
