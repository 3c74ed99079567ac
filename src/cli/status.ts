import { hasCode } from '../base/errors.ts';
import type { Log } from '../base/log.ts';
import { visible } from '../base/visible.ts';
import { typedClients } from '../kube/api/typedClients.ts';
import type { Client } from '../kube/client.ts';
import { setResources } from '../state/objects/refs.ts';
import { Session } from '../state/session/session.ts';
import { VolumeUsage } from '../views/polls/volumeUsage.worker.ts';
import {
  investigateSets,
  listedSets,
  type StatusCause,
  toWorkloadStatus,
  type WorkloadStatus,
} from '../views/status.worker.ts';
import { remarkText } from '../views/text/remarkText.ts';
import { connect } from './connect.ts';
import { type Options, UsageError } from './options.ts';

interface PrintedStatus extends WorkloadStatus {
  /** Says why the output of a pod is left out. */
  readonly note?: string;
}

const log: Log = (level, message) => {
  if (level === 'error') process.stderr.write(`${message}\n`);
};

/**
 * Prints the state of all sets. Returns whether one has a warning or an error.
 * @throws UsageError for invalid arguments, or UserError if the sets or their pods can't be listed
 */
export async function printStatus(options: Options): Promise<boolean> {
  const { paths, format, namespace, replicas } = options;
  if (paths.length > 0 || format === 'sarif' || replicas !== undefined)
    throw new UsageError('Usage: status [-n <namespace>] [--format <text|json>]');
  const { target, client } = await connect(options);
  const session = new Session({ target, client, clock: client.clock, log });
  const volumes = new VolumeUsage({ session, clock: client.clock, log, changed: () => undefined });
  try {
    session.setNamespaces(namespace === undefined ? undefined : [namespace], []);
    session.start();
    const sets = await listedSets(session);
    const { rows, sources, findings, mask } = await investigateSets(session, volumes, sets, log);
    const statuses = rows.map((row): PrintedStatus => ({
      ...toWorkloadStatus(row, sources, findings.get(row.set.uid)),
      ...(!mask.isCompleteFor(row.set.uid) && { note: mask.omission }),
    }));
    if (statuses.length === 0 && namespace !== undefined) await checkNamespace(client, namespace);
    for (const denial of setResources.flatMap((name) => session.denied(name, undefined) ?? []))
      process.stderr.write(`${visible(denial.message)}\n`);
    const where = session.namespaces
      ? `namespace ${session.namespaces.join()}`
      : `context ${target.context.name}`;
    if (format === 'json')
      process.stdout.write(statuses.map((status) => `${JSON.stringify(status)}\n`).join(''));
    else
      process.stdout.write(
        statuses.map((status) => statusText(status, sources.now)).join('') ||
          `No StatefulSets or DaemonSets in ${visible(where)}.\n`,
      );
    return statuses.some(hasProblem);
  } finally {
    volumes.dispose();
    session.dispose();
  }
}

function hasProblem({ severity }: WorkloadStatus): boolean {
  return severity === 'warning' || severity === 'error';
}

/** A mistyped namespace must not look healthy in a pipeline. Passes if the user may not read it. */
async function checkNamespace(client: Client, name: string): Promise<void> {
  const { core } = await typedClients(client);
  try {
    await core.readNamespace({ name });
  } catch (error) {
    if (hasCode(error, 'not-found')) throw new UsageError(`Namespace ${visible(name)} doesn't exist.`);
    if (!hasCode(error, 'forbidden')) throw error;
  }
}

function statusText(status: PrintedStatus, now: number): string {
  const { kind, namespace, name, ready, desired, severity, cause, otherCauses = [], findings = [] } = status;
  const title = `${severity.padEnd(11)} ${kind} ${namespace}/${name}  ${ready}/${desired} ready`;
  const details = [
    ...(cause ? causeLines(cause) : []),
    ...otherCauses.flatMap((other) => [`Also: ${other.summary}`, ...causeLines(other)]),
    ...findings.map(({ message }) => `Note: ${message}`),
  ];
  const { note, recent } = status;
  const remark = recent && !hasProblem(status) && remarkText({ ...recent, age: now - Date.parse(recent.at) });
  if (note !== undefined && !details.some((line) => line.includes(note))) details.push(`Note: ${note}`);
  const lines = [
    [title, remark, cause?.summary].filter(Boolean).join('  '),
    ...details.map((line) => `${' '.repeat(12)}${line}`),
  ];
  return lines.map((line) => `${visible(line)}\n`).join('');
}

function causeLines({ evidence, remedy }: StatusCause): readonly string[] {
  return `${evidence}\nNext step: ${remedy}`.split('\n');
}
