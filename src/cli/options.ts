import { parseArgs } from 'node:util';
import type { Severity } from '../manifests/lint/rule.ts';
import { newestVersion, parseVersion, versionText, type Version } from '../manifests/schema/versions.ts';

const formats = ['text', 'json', 'sarif'] as const;
type Format = (typeof formats)[number];

export const severities: readonly Severity[] = ['error', 'warning', 'info', 'hint'];

export interface Options {
  /** The files and folders to check. `-` means standard input. */
  readonly paths: readonly string[];
  readonly format: Format;
  readonly stdinName: string;
  readonly version: Version | undefined;
  /** The lowest severity to report. */
  readonly severity: Severity;
  readonly wants: 'help' | 'version' | undefined;
}

export const help = `Checks Kubernetes manifests, with a focus on StatefulSets and DaemonSets.

Usage: node dist/cli.js [options] <file or folder>…

  -                             read a manifest from standard input
  --stdin-filename <path>       report standard input under this name
  --format <text|json|sarif>    output format (default: text)
  --severity <severity>         least severity to report: error, warning, info or hint
                                (default: info; hint for json)
  --kubernetes-version <1.x>    version of the cluster (default: ${versionText(newestVersion)})
  --help                        show this help
  --version                     show the version of Kube Sets

Exit codes: 0 no errors, 1 errors found, 2 failed to run
`;

/** A mistake on the command line; the message is for the user. */
export class UsageError extends Error {}

const definitions = {
  format: { type: 'string', default: 'text' },
  'kubernetes-version': { type: 'string' },
  severity: { type: 'string' },
  'stdin-filename': { type: 'string', default: '<stdin>' },
  help: { type: 'boolean', short: 'h' },
  version: { type: 'boolean' },
} as const;

function parseWords(args: readonly string[]) {
  try {
    return parseArgs({ args: [...args], allowPositionals: true, options: definitions });
  } catch (error) {
    if (error instanceof TypeError) throw new UsageError(error.message, { cause: error });
    throw error;
  }
}

/** Parses the arguments. Throws a {@link UsageError} if they are invalid. */
export function parseOptions(args: readonly string[]): Options {
  const { values, positionals } = parseWords(args);
  const format = formats.find((one) => one === values.format);
  if (!format) throw new UsageError(`Unknown format "${values.format}". Use ${formats.join(', ')}.`);
  const given = values.severity ?? (format === 'json' ? 'hint' : 'info');
  const severity = severities.find((one) => one === given);
  if (!severity) throw new UsageError(`Unknown severity "${given}". Use ${severities.join(', ')}.`);
  const target = values['kubernetes-version'];
  const version = target === undefined ? undefined : parseVersion(target);
  if (target !== undefined && version === undefined)
    throw new UsageError(
      `Invalid Kubernetes version "${target}". Use a version such as ${versionText(newestVersion)}.`,
    );
  const wants = values.help ? 'help' : values.version ? 'version' : undefined;
  if (positionals.length === 0 && !wants) throw new UsageError('No files specified. See --help.');
  return { paths: positionals, format, stdinName: values['stdin-filename'], version, severity, wants };
}
