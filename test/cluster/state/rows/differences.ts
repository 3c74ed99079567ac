import assert from 'node:assert/strict';
import type { Tile } from '../../../../src/features/map/map.ts';
import { groupTitle } from '../../../../src/features/map/webview/texts.ts';
import { PAGE_SIZE } from '../../../../src/features/page/page.ts';
import { isMember, isSetRow, type Row, type SetRow } from '../../../../src/views/rows/rows.ts';
import { present } from '../../../../src/views/text/present.ts';
import type { TestPage } from '../../../support/page.ts';
import { ordinalOf, type PodOnServer, type SetOnServer } from '../../walk/setOnServer.ts';

// How the places that show a set differ from what the server says about it.

function desiredOf({ set: { kind, spec, status } }: SetOnServer): number {
  return (kind === 'DaemonSet' ? status?.desiredNumberScheduled : spec?.replicas) ?? 0;
}

/** Unlike the status, a row doesn't count the leftover pods of a scale-down, which have their own group. */
function readyOf(onServer: SetOnServer): number {
  const { set, pods } = onServer;
  if (set.kind === 'DaemonSet') return set.status?.numberReady ?? 0;
  const leftovers = pods.filter((pod) => pod.reportsReady && ordinalOf(pod) >= desiredOf(onServer));
  return (set.status?.readyReplicas ?? 0) - leftovers.length;
}

/** Returns whether the controller has yet to replace a pod, as `kubectl rollout status` would say. */
function isUpdating(onServer: SetOnServer): boolean {
  const { set, pods } = onServer;
  const { type, rollingUpdate: { partition = 0 } = {} } = set.spec?.updateStrategy ?? {};
  if (type !== 'RollingUpdate') return false;
  if (set.kind === 'DaemonSet')
    return (set.status?.updatedNumberScheduled ?? 0) < (set.status?.currentNumberScheduled ?? 0);
  return pods.some(
    (pod) => !pod.isUpdated && ordinalOf(pod) >= partition && ordinalOf(pod) < desiredOf(onServer),
  );
}

/** The node of a DaemonSet's pod, even if it is pending. */
function targetOf({ node, live }: PodOnServer): string | undefined {
  return node ?? /"metadata.name".*?"values":\["([^"]+)"/.exec(JSON.stringify(live.spec))?.[1];
}

/** Names what is hard to show about a state. */
export function* situationsOf(onServer: SetOnServer): Generator<string> {
  const { set, pods } = onServer;
  const isRollback = set.kind === 'StatefulSet' && set.status?.currentRevision === set.status?.updateRevision;
  if (isUpdating(onServer)) yield isRollback ? 'rollback' : 'rollout';
  if (set.spec?.minReadySeconds && pods.some((pod) => pod.isReady)) yield 'settling';
  if (pods.some((pod) => pod.isTerminating)) yield 'terminating';
  if (set.kind === 'DaemonSet' && new Set(pods.map(targetOf)).size < pods.length) yield 'second pod';
}

function* ofPods(
  { set }: SetOnServer,
  pods: readonly PodOnServer[],
  rows: readonly Row[],
): Generator<string> {
  for (const { name, uid, isUpdated, isReady } of pods) {
    const [row, second] = rows.filter(isMember).filter(({ pod }) => pod?.ref.uid === uid);
    if (second) yield `${name} has two rows`;
    if (!row) {
      yield `${name} has no row`;
      continue;
    }
    const { description, icon } = present(row);
    if (row.pod?.updated !== isUpdated) yield `${name} is called ${isUpdated ? 'old' : 'current'}`;
    if ((row.state === 'ready') !== isReady) yield `${name} has the state ${row.state}`;
    if (isReady && icon !== 'pass') yield `${name} has the icon ${icon}`;
    if (isReady && description.includes('not available yet') !== Boolean(set.spec?.minReadySeconds))
      yield `${name} says "${description}"`;
  }
}

/** Compares the text of a set's row, or of its page's header. */
function* ofSummary(onServer: SetOnServer, row: SetRow, text: string): Generator<string> {
  const { set, pods } = onServer;
  const desired = desiredOf(onServer);
  const old = pods.filter((pod) => !pod.isUpdated).length;
  const updated = set.status?.updatedNumberScheduled ?? set.status?.updatedReplicas ?? 0;
  const stopped = set.status?.replicas ? 'Stopping' : 'Stopped';
  const ready = set.spec?.replicas === 0 ? stopped : `${readyOf(onServer)}/${desired} ready`;
  if (!text.includes(ready)) yield `"${text}" lacks "${ready}"`;
  if (isUpdating(onServer) && !text.includes(`${updated}/${desired} updated`))
    yield `"${text}" lacks "${updated}/${desired} updated"`;
  if (row.updatesOnDelete && (row.outdated ?? 0) !== old) yield `it doesn't count ${old} old pods`;
  const isWhole = pods.filter((pod) => !pod.isTerminating).length >= desired;
  if (row.rolling && old === 0 && isWhole) yield 'it is updating, but no pod is old';
}

function rowOfSet({ set }: SetOnServer, rows: readonly Row[]): SetRow {
  const { name } = set.metadata;
  return rows.filter(isSetRow).find((row) => row.set.name === name) ?? assert.fail(`${name} has no row.`);
}

export function* inSetsView(set: SetOnServer, rows: readonly Row[]): Generator<string> {
  const row = rowOfSet(set, rows);
  yield* ofSummary(set, row, present(row).description);
  yield* ofPods(set, set.pods, rows);
}

function countPods(all: readonly SetOnServer[], node: string): number {
  return all.flatMap(({ pods }) => pods).filter((pod) => targetOf(pod) === node).length;
}

/** The view has no sets, and needn't have pods without a node. It also has the pods that no set owns. */
export function* inNodesView(
  set: SetOnServer,
  all: readonly SetOnServer[],
  rows: readonly Row[],
): Generator<string> {
  const scheduled = set.pods.filter(({ node }) => node !== undefined);
  yield* ofPods(set, scheduled, rows);
  for (const { node = '' } of scheduled) {
    const row = rows.filter((one) => one.type === 'node').find(({ name }) => name === node);
    if (row && (row.pods ?? 0) < countPods(all, node)) yield `${node} counts ${row.pods} pods`;
  }
}

export function* onPage(set: SetOnServer, { content: page, rows, tiles }: TestPage): Generator<string> {
  if (typeof page !== 'object') {
    yield `the page says "${page}"`;
    return;
  }
  yield* ofSummary(set, rowOfSet(set, rows), page.status);
  const hasRow = ({ uid }: PodOnServer) => rows.filter(isMember).some(({ pod }) => pod?.ref.uid === uid);
  const listed = page.total > PAGE_SIZE ? set.pods.filter(hasRow) : set.pods;
  yield* ofPods(set, listed, rows);
  for (const { label, lines } of page.facts) if (label === 'Pods') yield `the page says "${lines.join()}"`;
  const readyLines = page.members.filter(({ state }) => state === 'Ready').length;
  if (readyLines !== listed.filter((pod) => pod.isReady).length) yield `${readyLines} lines are ready`;
  for (const { name, phases } of page.history?.timelines ?? []) {
    const isReady = set.pods.some((pod) => pod.name === name && pod.isReady);
    const state = phases.at(-1)?.state;
    if ((state === 'ready') !== isReady) yield `the timeline of ${name} ends with ${state}`;
  }
  if (set.set.kind === 'DaemonSet')
    yield* inMapOfSet(set, tiles, !page.facts.some(({ label }) => label === 'Nodes'));
}

function* inMapOfSet(
  set: SetOnServer,
  tiles: ReadonlyMap<string, Tile>,
  knowsNodes: boolean,
): Generator<string> {
  for (const [node = '', pods] of Map.groupBy(set.pods, targetOf)) {
    const state = tiles.get(node)?.state;
    const staying = pods.filter((pod) => !pod.isTerminating);
    // A pod that terminates for too long is a problem, too.
    if (state === 'terminating' && staying.length < pods.length) continue;
    if (staying.length > 0 && (state === 'ready') !== staying.every((pod) => pod.isReady))
      yield `the tile of ${node} has the state ${state}`;
  }
  const [, count] = groupTitle('', [...tiles.values()], true);
  // Only the nodes tell which pods are on excluded ones.
  if (knowsNodes && !count.startsWith(`${readyOf(set)}/`)) yield `the map says "${count}"`;
}

export function* inMapOfNodes(
  set: SetOnServer,
  all: readonly SetOnServer[],
  tiles: ReadonlyMap<string, Tile>,
): Generator<string> {
  for (const pod of set.pods) {
    const node = targetOf(pod);
    if (node === undefined) continue;
    const { state, pods = 0 } = tiles.get(node) ?? {};
    if (pod.isPending && state !== 'podsNotReady') yield `the tile of ${node} has the state ${state}`;
    if (pods < countPods(all, node)) yield `the tile of ${node} counts ${pods} pods`;
  }
}
