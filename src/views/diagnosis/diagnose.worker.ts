import type { V1Pod, V1StatefulSet } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { redacted, UserError } from '../../base/errors.ts';
import { apiPath } from '../../kube/api/paths.ts';
import type { Json } from '../../kube/api/types.ts';
import { isResolved } from '../../state/causes/podReasons.ts';
import { newestWarnings, utcText } from '../../state/causes/sources.ts';
import type { SecretMask } from '../../state/evidence/secretMask.ts';
import { literalCredentials } from '../../state/objects/credentials.ts';
import { managerText } from '../../state/objects/managers.ts';
import type { Node, Pod, SetObject } from '../../state/objects/objects.ts';
import { setKinds } from '../../state/objects/refs.ts';
import { serverVersion } from '../../state/session/lookupRequests.ts';
import type { Session } from '../../state/session/session.ts';
import type { LiveFinding } from '../../state/session/setFindings.ts';
import type { Explanation } from '../rows/explanations.ts';
import { allMembers, memberRow } from '../rows/memberRows.ts';
import { nodePodRows, nodeRow } from '../rows/nodeRows.ts';
import { rowSeverity } from '../rows/rowCause.ts';
import type { PodRow, SetRow } from '../rows/rows.ts';
import type { RowSources } from '../rows/rowSources.ts';
import { urgencyRank } from '../rows/unreadyMember.ts';
import { memberText } from '../text/podText.ts';
import { present, progressText, readyText } from '../text/present.ts';
import { join, restartsText } from '../text/rowText.ts';
import { containerEntries } from './containerEntries.ts';
import type { Diagnosis, Entry } from './diagnosisText.ts';

const TIMEOUT_MS = 5_000;
const MAX_PODS = 10;
const MAX_WARNINGS = 4;
/** Of the log of a further cause, only this many lines are kept. */
const SHORT_LOG = 3;

/**
 * Collects what someone needs to solve a set's problem without access to the cluster. Reads the set, the pod
 * of the first cause and the server's version, but no Secret. A read that fails is named in the result.
 */
export async function diagnoseSet(
  session: Session,
  row: SetRow,
  [main, ...others]: readonly Explanation[],
  sources: RowSources,
  findings: readonly LiveFinding[] = [],
): Promise<Diagnosis> {
  const { kind, namespace, name, uid } = row.set;
  const pod = sources.view.pod(main?.podUid ?? '');
  const reads = new OptionalReads(session);
  const [rawSet, rawPod, version] = await Promise.all([
    reads.object<Json<V1StatefulSet>>(apiPath('apps/v1', setKinds[kind].resource, row.set)),
    pod && reads.object<Json<V1Pod>>(apiPath('v1', 'pods', pod.meta)),
    reads.version(),
  ]);
  const spec = rawPod?.spec ?? rawSet?.spec?.template?.spec ?? {};
  const set = sources.view.set(uid);
  const entries = [
    { line: `${kind} ${namespace}/${name}: ${join(readyText(row), progressText(row), rowSeverity(row))}` },
    { line: join(...origin(version, sources), managerLine(row, rawSet)) },
    ...reads.problems,
    ...(main ? causeEntries(main, Infinity) : []),
    ...findings.map(findingEntry),
    ...containerEntries(spec, pod?.containers ?? []),
    ...(set ? [podsEntry(worstMembers(set, sources))] : []),
    ...others.flatMap((other) => causeEntries(other, SHORT_LOG)),
    ...(pod ? warningsEntry(pod, sources) : []),
  ];
  return { entries, credentials: literalCredentials(spec) };
}

export async function diagnoseNode(session: Session, node: Node, sources: RowSources): Promise<Diagnosis> {
  const reads = new OptionalReads(session);
  const version = await reads.version();
  const { name } = node.meta;
  const conditions = node.conditions.map(({ type, status, message }) => join(`${type}=${status}`, message));
  const row = nodeRow(node, sources);
  const entries = [
    { line: `Node ${name}: ${present(row).description}`, details: [...conditions, ...row.taints] },
    { line: join(...origin(version, sources)) },
    ...reads.problems,
    podsEntry(worstPodsOn(node, sources)),
  ];
  return { entries, credentials: [] };
}

/** Reads what only completes a diagnosis. Without a connection, it doesn't wait for an answer. */
class OptionalReads {
  readonly problems: Entry[] = [];
  readonly #session: Session;

  constructor(session: Session) {
    this.#session = session;
    const { watch } = session.state;
    if (watch.type === 'retrying')
      this.problems.push({ line: l10n.t('Outdated: {0}', redacted(watch.why).message) });
  }

  object<T>(path: string): Promise<T | undefined> {
    return this.#try(() => this.#session.client.json<T>({ path, timeout: TIMEOUT_MS }));
  }

  version(): Promise<string | undefined> {
    return this.#try(() => serverVersion(this.#session.client));
  }

  async #try<T>(read: () => Promise<T>): Promise<T | undefined> {
    if (this.#session.state.watch.type === 'retrying') return undefined;
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      this.problems.push({ line: l10n.t('Incomplete: {0}', redacted(error).message) });
      return undefined;
    }
  }
}

function origin(version: string | undefined, { view, now }: RowSources): readonly string[] {
  return [version ? `Kubernetes ${version}` : '', l10n.t('Context {0}', view.context), utcText(now)];
}

function managerLine({ manager }: SetRow, set: Json<V1StatefulSet> | undefined): string {
  const labels = set?.metadata?.labels ?? {};
  const chart = labels['helm.sh/chart'] ?? labels['chart'];
  return join(manager && l10n.t('Managed by {0}', managerText(manager)), chart && l10n.t('Chart {0}', chart));
}

function causeEntries(explanation: Explanation, logLines: number): readonly Entry[] {
  const { cause, circumstances, logs, related, responsibleObject } = explanation;
  const details = [
    cause.evidence === cause.summary ? undefined : cause.evidence,
    ...circumstances,
    related?.text,
    cause.hasNoRemedy ? l10n.t('No remedy is known.') : l10n.t('Next step: {0}', cause.remedy),
    responsibleObject && `${responsibleObject.object}: ${responsibleObject.kubectl}`,
  ];
  return [
    { line: l10n.t('Cause: {0}', cause.summary), details: details.filter((line) => line !== undefined) },
    ...logs.map(({ label, lines }) => ({ line: `${label}:`, details: lines.slice(-logLines) })),
  ];
}

function findingEntry({ message, remedy }: LiveFinding): Entry {
  return { line: l10n.t('Note: {0}', message), details: [l10n.t('Next step: {0}', remedy)] };
}

interface SomePods {
  readonly rows: readonly PodRow[];
  readonly total: number;
}

function worstMembers(set: SetObject, sources: RowSources): SomePods {
  const members = allMembers(set, sources).filter(({ state }) => state !== 'excluded');
  const worst = members.toSorted((a, b) => urgencyRank(a) - urgencyRank(b)).slice(0, MAX_PODS);
  return { rows: worst.map((member) => memberRow(set, member, sources)), total: members.length };
}

function worstPodsOn(node: Node, sources: RowSources): SomePods {
  const rows = nodePodRows(node.meta.name, sources).toSorted((a, b) => urgencyRank(a) - urgencyRank(b));
  return { rows: rows.slice(0, MAX_PODS), total: rows.length };
}

/** Returns sources in which the Secrets of the pods are masked. */
export async function maskedSources(
  sources: RowSources,
  mask: SecretMask,
  pods: readonly Pod[],
): Promise<RowSources> {
  // The cached rows have the store's texts.
  return {
    ...sources,
    view: await mask.view(pods),
    setRows: new Map(),
    nodeRows: new Map(),
    members: new Map(),
  };
}

/** Returns the pods whose output the diagnosis of a set or node can quote. */
export function quotedPods(
  object: SetObject | Node,
  explanations: readonly Explanation[],
  sources: RowSources,
): readonly Pod[] {
  const { rows } = object.kind === 'Node' ? worstPodsOn(object, sources) : worstMembers(object, sources);
  const listed = rows.filter(({ reasons }) => reasons.length > 0).map(({ pod }) => pod?.ref.uid);
  const explained = explanations.flatMap(({ podUid, related }) => [podUid, related?.row.unready?.podUid]);
  return [...new Set([...explained, ...listed])].flatMap((uid) => sources.view.pod(uid ?? '') ?? []);
}

function podsEntry({ rows, total }: SomePods): Entry {
  const lines = rows.map((row) => {
    const { pod } = row;
    const outdated = pod?.updated === false ? l10n.t('old template') : '';
    const node = row.type === 'ordinal' ? pod?.node : undefined;
    return `${present(row).label}: ${join(memberText(row), pod?.role, restartsText(pod?.restarts ?? 0), outdated, node)}`;
  });
  const more = total > rows.length ? [l10n.t('{0} more', total - rows.length)] : [];
  return { line: l10n.t('Pods:'), details: [...lines, ...more] };
}

function warningsEntry(pod: Pod, { view }: RowSources): readonly Entry[] {
  const current = view.warningsOf(pod.meta.uid).filter((warning) => !isResolved(warning, pod));
  const details = newestWarnings(current, MAX_WARNINGS).map(
    ({ reason, message, count }) => `${reason} (×${count}): ${message}`,
  );
  return details.length > 0 ? [{ line: l10n.t('Warnings of {0}:', pod.meta.name), details }] : [];
}
