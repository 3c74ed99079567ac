import { existsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import type { Severity } from '../manifests/lint/rule.ts';
import {
  newestVersion,
  parseVersion,
  recentVersions,
  type Version,
  versionText,
} from '../manifests/schema/versions.ts';
import { parseChartAddress } from '../render/helm/remoteChart.ts';
import type { RemoteChart } from '../render/protocol.ts';

const formats = ['text', 'json', 'sarif'] as const;
type Format = (typeof formats)[number];

export const severities: readonly Severity[] = ['error', 'warning', 'info', 'hint'];

export interface Options {
  readonly command: 'lint' | 'status' | 'plan';
  /** The files and folders to check, or the arguments of `plan`. `-` means standard input. */
  readonly paths: readonly string[];
  readonly format: Format;
  readonly stdinName: string;
  /** The values files for charts. */
  readonly values: readonly string[];
  /** The remote chart to which the given files are values. */
  readonly chart: RemoteChart | undefined;
  readonly downloadsCharts: boolean;
  /** Patterns in the syntax of `.gitignore`. */
  readonly exclude: readonly string[];
  readonly version: Version | undefined;
  /** The lowest severity to report. */
  readonly severity: Severity;
  readonly wants: 'help' | 'version' | undefined;
  // The options of `status` and `plan`.
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
  readonly namespace?: string | undefined;
  readonly replicas?: string | undefined;
}

export const help = `Checks Kubernetes manifests, explains the state of StatefulSets and DaemonSets, and predicts changes to them.

Usage: kube-sets lint <file, folder or chart>… [options]

  -                             read a manifest from standard input
  --stdin-filename <path>       report standard input under this name
  -f, --values <file>           render charts with this values file; can be repeated
  --chart <address>             check the files as values of this chart, such as
                                https://charts.example.com/db@1.2.3 or oci://example.com/charts/db
  --download-charts             download remote charts and missing dependencies with helm, and keep them
  --exclude <pattern>           skip files and folders, as in .gitignore; can be repeated
  --format <text|json|sarif>    output format (default: text)
  --severity <severity>         least severity to report: error, warning, info or hint
                                (default: info; hint for json)
  --kubernetes-version <1.x>    version of the cluster (default: ${recentVersions.map(versionText).join(', ')})
  --help                        show this help
  --version                     show the version of Kube Sets

Usage: kube-sets status [options]

  Prints the state of each StatefulSet and DaemonSet, with the cause of a problem and its remedy.
  Without -n, covers all namespaces that you may read.

Usage: kube-sets plan <restart|scale|rollback|delete|drain> <kind>/<name> [options]

  Prints what the change would do, without making it.

  --replicas <number>           new number of pods, for scale

Options of status and plan:

  -n, --namespace <name>        namespace (default for plan: that of the context)
  --context <name>              context (default: the current one)
  --kubeconfig <path>           kubeconfig file (default: KUBECONFIG or ~/.kube/config)
  --format <text|json>          output format (default: text)

Exit codes: 0 success, 2 failed to run or nothing could be checked, 1 a manifest has errors,
            a workload has a problem, or the plan may lose data, is refused, or is a drain that
            can't finish, costs a quorum, or ends a pod for good
`;

/** A mistake on the command line; the message is for the user. */
export class UsageError extends Error {}

const definitions = {
  format: { type: 'string', default: 'text' },
  'kubernetes-version': { type: 'string' },
  severity: { type: 'string' },
  'stdin-filename': { type: 'string', default: '<stdin>' },
  values: { type: 'string', short: 'f', multiple: true },
  chart: { type: 'string' },
  'download-charts': { type: 'boolean', default: false },
  exclude: { type: 'string', multiple: true, default: [] as string[] },
  kubeconfig: { type: 'string' },
  context: { type: 'string' },
  namespace: { type: 'string', short: 'n' },
  replicas: { type: 'string' },
  help: { type: 'boolean', short: 'h' },
  version: { type: 'boolean' },
} as const;

function parseWords(args: readonly string[]) {
  try {
    return parseArgs({ args: [...args], allowPositionals: true, options: definitions });
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    throw new UsageError(`${error.message.split(/\.\s/)[0]}. See --help.`, { cause: error });
  }
}

function parseChart(address: string | undefined): RemoteChart | undefined {
  if (address === undefined) return undefined;
  const chart = parseChartAddress(address);
  if (chart) return chart;
  throw new UsageError(
    `Invalid chart "${address}". Use <repository>/<name>@<version>. For a chart in a folder, pass the folder and --values.`,
  );
}

function parseCommand(positionals: readonly string[]): Pick<Options, 'command' | 'paths'> {
  const [first = '', ...rest] = positionals;
  // `lint` is optional, and a folder can be named like a command.
  const isPath = existsSync(first) && rest.every((path) => first !== 'lint' && existsSync(path));
  const command = !isPath && (first === 'status' || first === 'plan') ? first : 'lint';
  if (first !== command && rest.length > 0 && /^[a-z]+$/.test(first) && !existsSync(first))
    throw new UsageError(`${first} is neither a command nor a file. See --help.`);
  return { command, paths: !isPath && first === command ? rest : positionals };
}

/** Parses the arguments. Throws a {@link UsageError} if they are invalid. */
export function parseOptions(args: readonly string[]): Options {
  const { values, positionals } = parseWords(args);
  const format = formats.find((name) => name === values.format);
  if (!format) throw new UsageError(`Unknown format "${values.format}". Use ${formats.join(', ')}.`);
  const given = values.severity ?? (format === 'json' ? 'hint' : 'info');
  const severity = severities.find((name) => name === given);
  if (!severity) throw new UsageError(`Unknown severity "${given}". Use ${severities.join(', ')}.`);
  const target = values['kubernetes-version'];
  const version = target === undefined ? undefined : parseVersion(target);
  if (target !== undefined && version === undefined)
    throw new UsageError(
      `Invalid Kubernetes version "${target}". Use a version such as ${versionText(newestVersion)}.`,
    );
  const wants = (['help', 'version'] as const).find((flag) => values[flag]);
  const { command, paths } = parseCommand(positionals);
  if (command === 'lint' && paths.length === 0 && !wants && !(values.chart && values.values))
    throw new UsageError('No files specified. See --help.');
  return {
    ...values,
    command,
    paths,
    format,
    stdinName: values['stdin-filename'],
    values: values.values ?? [],
    chart: parseChart(values.chart),
    downloadsCharts: values['download-charts'],
    version,
    severity,
    wants,
  };
}
