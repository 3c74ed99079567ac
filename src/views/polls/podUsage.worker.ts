import * as l10n from '@vscode/l10n';
import { type ErrorData, hasCode } from '../../base/errors.ts';
import { memo } from '../../base/memo.ts';
import { compareNames } from '../../domain/names.ts';
import { parseQuantity } from '../../domain/quantity.ts';
import { apiPath } from '../../kube/api/paths.ts';
import type { RawObject } from '../../kube/api/types.ts';
import type { Client } from '../../kube/client.ts';
import { intern } from '../../state/objects/intern.ts';
import type { ContainerFacts, Node, Pod } from '../../state/objects/objects.ts';
import type { Amount, NearLimit, Usage } from '../../state/objects/usage.ts';
import { isMember, isSetRow, type Row } from '../rows/rows.ts';
import { type Outcome, Poller, type Target } from './poller.worker.ts';
import type { PollContext, RowPoll, Screen } from './rowPoll.worker.ts';

/** The interval (ms) between requests. It roughly matches how often clusters update their metrics. */
const INTERVAL = 20_000;
/** How long to wait (ms) before trying again if the cluster serves no metrics. */
const RETRY_DELAY_MS = 60_000;
/** The minimum pause, as a multiple of the last request's duration. Matters only in large clusters. */
const MIN_PAUSE_FACTOR = 20;
/** The longest pause (ms). Reading also takes long if the computer sleeps or the connection is lost. */
const MAX_PAUSE = 300_000;

/**
 * Polls pod resource usage while any rows display it.
 * If the cluster has no metrics, or the user isn't allowed to read them, rows show no usage.
 */
export class PodUsage implements RowPoll {
  readonly #context: PollContext;
  readonly #poller: Poller<Target, Metrics>;
  #metrics: Metrics = new Map();
  #problem: string | undefined;
  /** The rows with their usage, cached until the next request. */
  #rows = new WeakMap<Row, Row>();

  constructor(context: PollContext) {
    const { session } = context;
    this.#context = context;
    this.#poller = new Poller(context, {
      name: 'Metrics',
      read: () => readMetrics(session.client, session.namespaces),
      apply: (outcome) => this.#replace(outcome),
      pause: pauseAfter,
    });
  }

  /** Why there is no usage, if the latest read has failed. */
  get problem(): string | undefined {
    return this.#problem;
  }

  follow(screen: Screen): void {
    const isWanted = this.#context.session.isRunning && showsUsage(screen);
    this.#poller.want(isWanted ? [{ id: 'pods' }] : []);
  }

  addTo(row: Row): Row {
    if (this.#metrics.size === 0) return row;
    return memo(this.#rows, row, () => {
      const usage = this.#usageOf(row);
      return usage ? { ...row, usage } : row;
    });
  }

  ofContainers(podUid: string): ReadonlyMap<string, Usage> {
    const pod = this.#context.session.store.pod(podUid);
    return pod ? containerUsage(this.#metrics, pod) : new Map();
  }

  #usageOf(row: Row): Usage | undefined {
    const { store, namespaces } = this.#context.session;
    if (isSetRow(row)) return sumUsage(this.#metrics, store.podsOf(row.set.uid));
    if (isMember(row)) {
      const pod = row.pod && store.pod(row.pod.ref.uid);
      return pod && sumUsage(this.#metrics, [pod]);
    }
    // A node's total usage is known only if all namespaces are shown.
    const node = row.type === 'node' && !namespaces ? store.node(row.name) : undefined;
    return node && daemonSetUsage(this.#metrics, node, store.podsOn(node.meta.name));
  }

  #replace(outcome: Outcome<Metrics>): void {
    const metrics: Metrics = outcome.type === 'answered' ? outcome.value : new Map();
    const problem = outcome.type === 'failed' ? problemText(outcome.error) : undefined;
    const hasChanged = metrics.size > 0 || this.#metrics.size > 0 || problem !== this.#problem;
    this.#metrics = metrics;
    this.#problem = problem;
    this.#rows = new WeakMap();
    if (hasChanged) this.#context.changed();
  }

  dispose(): void {
    this.#poller.dispose();
  }
}

function problemText({ code, message }: ErrorData): string {
  if (code === 'not-found') return l10n.t('Unknown: the cluster has no Metrics API, such as metrics-server.');
  return l10n.t("Unknown: the Metrics API couldn't be read. {0}", message);
}

function showsUsage({ visibleViews, expanded, onPages }: Screen): boolean {
  // The top rows of the Sets view show no usage.
  const showsSets = visibleViews.includes('sets') && [...expanded.sets.keys()].some((key) => key !== '');
  const showsNodes = visibleViews.includes('nodes') && expanded.nodes.size > 0;
  return showsSets || showsNodes || onPages.length > 0;
}

function pauseAfter(outcome: Outcome<Metrics>): number {
  if (outcome.type === 'failed') return RETRY_DELAY_MS;
  return Math.min(MAX_PAUSE, Math.max(INTERVAL, MIN_PAUSE_FACTOR * outcome.duration));
}

const RESOURCES = ['cpu', 'memory'] as const;
/** CPU is measured in millicores, and memory in MiB. */
const UNITS = { cpu: 1e-3, memory: 2 ** 20 } as const;
/** Containers that use at least this share of their limit are reported. */
const NEAR = 0.9;

type Resource = (typeof RESOURCES)[number];

interface RawMetrics extends RawObject {
  readonly timestamp: string;
  readonly containers: readonly {
    readonly name: string;
    readonly usage: Readonly<Partial<Record<Resource, string>>>;
  }[];
}

interface PodMetrics {
  /** The time of the measurement, in ms since 1970. */
  readonly at: number;
  readonly containers: readonly ({ readonly name: string } & Readonly<Record<Resource, number>>)[];
}

/** The measured usage of pods, by namespace and name. */
export type Metrics = ReadonlyMap<string, PodMetrics>;

/**
 * Reads the resource usage of all StatefulSet and DaemonSet pods. If `namespaces` is undefined, covers all
 * namespaces. Skips forbidden namespaces, unless all of them are forbidden.
 */
export async function readMetrics(
  client: Pick<Client, 'stream'>,
  namespaces: readonly string[] | undefined,
): Promise<Metrics> {
  const metrics = new Map<string, PodMetrics>();
  let allowed = namespaces?.length ?? 1;
  for (const namespace of namespaces ?? [undefined]) {
    const chunks = await client
      .stream({
        path: apiPath('metrics.k8s.io/v1beta1', 'pods', { namespace }),
        query: { labelSelector: 'controller-revision-hash' },
      })
      .catch((error: unknown) => {
        allowed -= 1;
        if (allowed > 0 && hasCode(error, 'forbidden')) return undefined;
        throw error;
      });
    if (!chunks) continue;
    for await (const { metadata, timestamp, containers } of parseItems(chunks)) {
      metrics.set(`${metadata?.namespace}/${metadata?.name}`, {
        at: Date.parse(timestamp),
        containers: containers.map(({ name, usage }) => ({
          name: intern(name),
          cpu: parseAmount(usage.cpu, 'cpu') ?? 0,
          memory: parseAmount(usage.memory, 'memory') ?? 0,
        })),
      });
    }
  }
  return metrics;
}

/** The separator of list items. It can't occur in a JSON string, where the quotes would be escaped. */
const BETWEEN = '},{"metadata":{';

/**
 * Parses a list as it arrives. The metrics API has no pages, and parsing 100 MB for 150,000 pods at once
 * delays all rows by a second.
 */
async function* parseItems(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<RawMetrics> {
  const parse = (text: string): readonly RawMetrics[] =>
    (JSON.parse(text) as { readonly items?: readonly RawMetrics[] }).items ?? [];
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of chunks) {
    rest += decoder.decode(chunk, { stream: true });
    const end = rest.lastIndexOf(BETWEEN);
    if (end < 0) continue;
    yield* parse(`${rest.slice(0, end)}}]}`);
    rest = `{"items":[{"metadata":{${rest.slice(end + BETWEEN.length)}`;
  }
  yield* parse(rest);
}

export function sumUsage(metrics: Metrics, pods: readonly Pod[]): Usage | undefined {
  const byPod = pods.map((pod) => measureContainers(metrics, pod));
  const measured = byPod.filter((containers) => containers.length > 0).length;
  if (measured === 0) return undefined;
  const omitted = pods.filter(({ phase }, i) => phase === 'Running' && byPod[i]?.length === 0).length;
  const usage = total(byPod.flat());
  return omitted === 0 ? usage : { ...usage, partial: { measured, running: measured + omitted } };
}

export function containerUsage(metrics: Metrics, pod: Pod): ReadonlyMap<string, Usage> {
  return new Map(measureContainers(metrics, pod).map((container) => [container.name, total([container])]));
}

/** Adds up the usage and requests of a node's DaemonSets. The limit is the node's allocatable amount. */
export function daemonSetUsage(metrics: Metrics, node: Node, pods: readonly Pod[]): Usage | undefined {
  const daemonPods = pods.filter(({ meta }) => meta.owner?.kind === 'DaemonSet');
  const usage = sumUsage(metrics, daemonPods);
  const [cpu, memory] = RESOURCES.map((resource) => parseAmount(node.allocatable?.[resource], resource));
  if (!usage || !cpu || !memory) return undefined;
  return {
    cpu: { ...usage.cpu, limit: Math.round(cpu) },
    memory: { ...usage.memory, limit: Math.round(memory) },
    ...(usage.partial ? { partial: usage.partial } : {}),
  };
}

interface Measured extends Readonly<Record<Resource, Amount>> {
  readonly name: string;
  readonly member: string;
}

function measureContainers(metrics: Metrics, { meta, containers, targetNode }: Pod): readonly Measured[] {
  const found = metrics.get(`${meta.namespace}/${meta.name}`);
  // These metrics belong to an earlier pod with the same name.
  if (!found || found.at < meta.created) return [];
  const member = (meta.owner?.kind === 'DaemonSet' && targetNode) || meta.name;
  return found.containers.map(({ name, ...used }) => {
    const facts = containers.find((container) => container.name === name);
    const measure = (resource: Resource): Amount => ({
      used: used[resource],
      ...parseBounds(facts, resource),
    });
    return { name, member, cpu: measure('cpu'), memory: measure('memory') };
  });
}

function parseBounds(facts: ContainerFacts | undefined, resource: Resource): Omit<Amount, 'used'> {
  const request = parseAmount(facts?.resources?.requests?.[resource], resource);
  const limit = parseAmount(facts?.resources?.limits?.[resource], resource);
  return { ...(request ? { request } : {}), ...(limit ? { limit } : {}) };
}

function parseAmount(text: string | undefined, resource: Resource): number | undefined {
  const nanos = text === undefined ? undefined : parseQuantity(text);
  return nanos === undefined ? undefined : Number(nanos) / 1e9 / UNITS[resource];
}

function total(measured: readonly Measured[]): Usage {
  const near = nearest(measured);
  return {
    cpu: sum(measured.map(({ cpu }) => cpu)),
    memory: sum(measured.map(({ memory }) => memory)),
    ...(near ? { near } : {}),
  };
}

function sum(amounts: readonly Amount[]): Amount {
  const add = (values: readonly (number | undefined)[]): number =>
    Math.round(values.reduce<number>((all, value = 0) => all + value, 0));
  const request = add(amounts.map((amount) => amount.request));
  const isLimited = amounts.every(({ limit }) => limit !== undefined);
  return {
    used: add(amounts.map(({ used }) => used)),
    ...(request > 0 ? { request } : {}),
    ...(isLimited ? { limit: add(amounts.map(({ limit }) => limit)) } : {}),
  };
}

/** Returns the container that is closest to its limit. In a tie, the first member by name wins. */
function nearest(measured: readonly Measured[]): NearLimit | undefined {
  let near: NearLimit | undefined;
  let highest = NEAR;
  for (const { member, ...container } of measured) {
    for (const resource of RESOURCES) {
      const { used, limit } = container[resource];
      if (limit === undefined || used / limit < highest) continue;
      if (near && used / limit === highest && compareNames(member, near.member) > 0) continue;
      highest = used / limit;
      near = { resource, used: Math.round(used), limit: Math.round(limit), member };
    }
  }
  return near;
}
