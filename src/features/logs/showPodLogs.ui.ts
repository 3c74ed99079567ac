import * as vscode from 'vscode';
import { UserError } from '../../base/errors.ts';
import { type Containers, containersPicker } from '../../host/pickContainer.ts';
import { findPodWithCause, selectedPods, selectedSetOrPod, setOf } from '../../host/pickers.ts';
import { pickSome } from '../../host/quickInput.ts';
import { rowOf, rowsOf } from '../../host/selection.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import type { PodFacts } from '../../state/members/podState.ts';
import { clusterRef, type PodRef, type SetRef } from '../../state/objects/refs.ts';
import { viewRequests } from '../../views/protocol.ts';
import { rowCause } from '../../views/rows/rowCause.ts';
import { isMember, isSecondPod } from '../../views/rows/rows.ts';
import { present } from '../../views/text/present.ts';
import { isAll, type LogRange } from './logs.ts';
import type { PodLogs } from './podLogs.ui.ts';

type Choice = ({ readonly set: SetRef } & Containers) | { readonly pods: readonly PodFacts[] };

/** *Show Pod Logs* follows the log of a container or pod, or the merged logs of several pods or a set. */
export async function showPodLogs(
  { worker, podLogs }: { worker: WorkerClient; podLogs: PodLogs },
  ...args: readonly unknown[]
): Promise<void> {
  const title = vscode.l10n.t('Show Pod Logs');
  const pickContainers = containersPicker();
  const rows = rowsOf(args[0], args[1]);
  const pods = rows.flatMap((row) => (isMember(row) && row.pod ? [row.pod] : []));
  const choices: Choice[] = pods.length > 0 ? [{ pods }] : [];
  for (const set of rows.flatMap(setOf)) choices.push({ set, ...(await requestMembers(worker, set)) });
  const containers = rows.filter((row) => row.type === 'container');
  for (const { pod, name } of containers) await openContainer(podLogs, pod, name);
  if (choices.length + containers.length === 0) choices.push(await choose(worker, args, title));
  for (const choice of choices) {
    if ('set' in choice) await openSet(podLogs, choice, await pickContainers(choice));
    else await openPods(podLogs, choice.pods, pickContainers);
  }
}

/** *Show Log of Previous Container*: shows the log of the crash that is the cause of a row. */
export async function showPreviousLog(
  { worker, podLogs }: { worker: WorkerClient; podLogs: PodLogs },
  arg?: unknown,
): Promise<void> {
  const row = rowOf(arg);
  if (row?.type === 'container') return openContainer(podLogs, row.pod, row.name, crashedRun(row.restarts));
  const object = row && rowCause(row)?.object;
  const pod = await findPodWithCause(worker, row);
  if (!pod || object?.kind !== 'Container') {
    const message = vscode.l10n.t('The pod has changed in the meantime. Use Show Pod Logs.');
    throw new UserError({ code: 'conflict', message });
  }
  await openContainer(podLogs, pod.ref, object.name, crashedRun(pod.restarts));
}

function openContainer(
  podLogs: PodLogs,
  pod: PodRef,
  container: string,
  range: LogRange = {},
): Promise<void> {
  return podLogs.open({
    name: `${pod.name}.${container}`,
    of: { pods: [{ pod, containers: [container] }] },
    range,
  });
}

/** Until the first restart, the crashed container is still the current one. */
function crashedRun(restarts: number): LogRange {
  return { previous: restarts > 0 };
}

async function requestMembers(worker: WorkerClient, set: SetRef) {
  const { kind, namespace, name } = set;
  const { members, containers } = await worker.request(viewRequests.members, {
    kind,
    namespace,
    name,
    ...clusterRef(set),
  });
  // Prefer a pod's containers to the template's, because they include injected containers.
  const usual = members.find(({ pod }) => pod)?.pod?.containers ?? containers;
  // An update can add the container that crashes.
  const added = members.filter(isSecondPod).flatMap(({ pod }) => pod?.containers ?? []);
  const unhealthy = members.flatMap(({ pod }) => pod?.unhealthy ?? []);
  return { members, containers: [...new Set([...usual, ...added])], unhealthy };
}

/** Asks the user to choose pods, unless the command was invoked on tree rows. */
async function choose(worker: WorkerClient, args: readonly unknown[], title: string): Promise<Choice> {
  const [arg] = args;
  if (rowsOf(arg, args[1]).length > 0)
    return { pods: (await selectedPods(worker, args, title)).map(({ pod }) => pod) };
  const { set, pod: podRow } = await selectedSetOrPod(worker, arg, title, {
    accepts: (row) => row.pod !== undefined,
  });
  if (podRow?.pod) return { pods: [podRow.pod] };
  const { members, ...containers } = await requestMembers(worker, set);
  const choices = members.flatMap((row) => {
    const { label, description } = present(row);
    return row.pod ? [{ label, description, pod: row.pod }] : [];
  });
  const placeHolder = vscode.l10n.t('Select pods of {0}', set.name);
  const some = await pickSome(choices, { label: vscode.l10n.t('All pods') }, { title, placeHolder });
  return some.length > 0 ? { pods: some.map(({ pod }) => pod) } : { set, ...containers };
}

function openSet(
  podLogs: PodLogs,
  { set, containers: offered }: { readonly set: SetRef } & Containers,
  containers: readonly string[],
): Promise<void> {
  return podLogs.open({
    name: withContainer(set.name, offered, containers),
    of: { set, containers },
    range: {},
  });
}

async function openPods(
  podLogs: PodLogs,
  pods: readonly PodFacts[],
  pickContainers: (pod: Containers) => Promise<readonly string[]>,
): Promise<void> {
  const chosen: { pod: PodFacts['ref']; containers: readonly string[] }[] = [];
  for (const pod of pods) chosen.push({ pod: pod.ref, containers: await pickContainers(pod) });
  const [first] = pods;
  if (!first) return;
  const name = first.ref.name + (pods.length > 1 ? `+${pods.length - 1}` : '');
  const names = [...new Set(chosen.flatMap(({ containers }) => containers))];
  await podLogs.open({ name: withContainer(name, first.containers, names), of: { pods: chosen }, range: {} });
}

/** Adds the container to the name of a log, if it is one of several. */
function withContainer(name: string, offered: readonly string[], chosen: readonly string[]): string {
  return offered.length > 1 && !isAll(chosen) ? [name, ...chosen].join('.') : name;
}
