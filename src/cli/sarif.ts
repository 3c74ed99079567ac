import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { isAbsolute, relative, sep } from 'node:path';
import type { Basis, Severity } from '../manifests/lint/rule.ts';
import type { FileResult, LocatedFinding, NamedFile } from './result.ts';

interface RuleDocs {
  /** The file name of the page in docs/rules. */
  readonly page: string;
  readonly title: string;
  /** The Markdown section that documents this rule. */
  readonly text: string;
}

interface RuleInfo {
  readonly code: string;
  readonly severity: Severity;
  readonly basis: Basis;
}

interface Tool {
  readonly version: string;
  /** npm accepts both forms, and `npm pkg fix` turns the first into `git+https://….git` in the second. */
  readonly repository?: string | { readonly url: string };
}

export function readRuleDocs(folder: URL): ReadonlyMap<string, RuleDocs> {
  return new Map(
    readdirSync(folder).flatMap((page) => {
      const [, ...sections] = readFileSync(new URL(page, folder), 'utf8').split(/^## /m);
      return sections.map((section): [string, RuleDocs] => {
        const code = section.slice(0, section.search(/\s/));
        const text = section.slice(code.length).trim();
        return [code, { page, title: /^\*\*(.+?)\*\*/.exec(text)?.[1] ?? code, text }];
      });
    }),
  );
}

const levels = { error: 'error', warning: 'warning', info: 'note', hint: 'note' } as const;

/** Returns a SARIF 2.1.0 log with all the details that GitHub code scanning displays. */
export function sarifLog(
  results: readonly FileResult[],
  rules: readonly RuleInfo[],
  docs: ReadonlyMap<string, RuleDocs>,
  { version, repository }: Tool,
): object {
  const url = typeof repository === 'string' ? repository : repository?.url;
  const homepage = url?.replace(/^git\+|\.git$/g, '');
  const used = new Set(results.flatMap(({ findings }) => findings.map(({ code }) => code)));
  const described = rules.filter(({ code }) => used.has(code));
  const indexes = new Map(described.map(({ code }, index) => [code, index]));
  return {
    $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
    version: '2.1.0',
    runs: [
      {
        tool: {
          driver: {
            name: 'Kube Sets',
            version,
            ...(homepage === undefined ? {} : { informationUri: homepage }),
            rules: described.map((rule) => describeRule(rule, docs, homepage)),
          },
        },
        columnKind: 'utf16CodeUnits',
        results: results.flatMap(({ file, findings }) => {
          const fingerprint = fingerprints(file);
          return findings.map((finding) => ({
            ruleId: finding.code,
            ruleIndex: indexes.get(finding.code),
            level: levels[finding.severity],
            message: { text: finding.message },
            locations: [locationOf(file, finding)],
            partialFingerprints: { primaryLocationLineHash: fingerprint(finding) },
          }));
        }),
      },
    ],
  };
}

function describeRule(
  { code, severity, basis }: RuleInfo,
  docs: ReadonlyMap<string, RuleDocs>,
  homepage: string | undefined,
): object {
  const { title = code, text = code, page = '' } = docs.get(code) ?? {};
  return {
    id: code,
    shortDescription: { text: title },
    fullDescription: { text: title },
    help: { text, markdown: text },
    ...(homepage === undefined ? {} : { helpUri: `${homepage}/blob/HEAD/docs/rules/${page}#${code}` }),
    defaultConfiguration: { level: levels[severity] },
    properties: { tags: ['kubernetes', basis] },
  };
}

/**
 * Returns a path relative to the working directory, which is the repository's root in CI. A file outside this
 * directory gets a complete URI.
 */
function uriOf({ name, uri }: NamedFile): string {
  const path = relative('', name);
  const steps = path.split(sep);
  // On Windows, no relative path leads to another drive.
  return steps[0] === '..' || isAbsolute(path) ? uri : steps.map(encodeURIComponent).join('/');
}

function locationOf(file: NamedFile, { start, end, path }: LocatedFinding): object {
  return {
    physicalLocation: {
      artifactLocation: { uri: uriOf(file) },
      region: { startLine: start.line, startColumn: start.column, endLine: end.line, endColumn: end.column },
    },
    logicalLocations: [{ fullyQualifiedName: path }],
  };
}

/**
 * Returns a function that computes a finding's fingerprint. Fingerprints ignore line numbers, so code
 * scanning still recognizes a finding after it moves.
 */
function fingerprints(file: NamedFile): (finding: LocatedFinding) => string {
  const seen = new Map<string, number>();
  return ({ code, path, document }) => {
    const objects = file.manifest.documents[document]?.objects ?? [];
    const identity = JSON.stringify([code, path, ...objects.map(({ kind, name }) => [kind, name])]);
    const nth = (seen.get(identity) ?? 0) + 1;
    seen.set(identity, nth);
    return `${createHash('sha256').update(identity).digest('hex').slice(0, 16)}:${nth}`;
  };
}
