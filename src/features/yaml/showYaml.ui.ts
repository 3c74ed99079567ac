import * as vscode from 'vscode';
import { selectedSet } from '../../host/pickers.ts';
import { forEachSelected, rowsOf } from '../../host/selection.ts';
import type { WorkerClient } from '../../host/workerClient.ts';
import { positionOf } from '../../state/members/member.ts';
import { clusterRef, type SetRef } from '../../state/objects/refs.ts';
import { formatKey, memberRowKey } from '../../views/rows/keys.ts';
import { isMember, isSecondPod, type Row } from '../../views/rows/rows.ts';
import type { LiveDocuments } from './liveDocuments.ui.ts';
import { type RowRef, yamlRequests } from './protocol.ts';

/** *Show YAML*: the object as the API server returns it, without managed fields. */
export async function showYaml(
  { worker, yaml }: { worker: WorkerClient; yaml: LiveDocuments },
  ...args: readonly unknown[]
): Promise<void> {
  await forEachSelected(await objects(worker, args, vscode.l10n.t('Show YAML')), nameOf, (object) =>
    yaml.open(`${object.name}.yaml`, object.key, (isRefresh) =>
      worker.request(yamlRequests.yaml, { ...object.ref, isRefresh }),
    ),
  );
}

/** *Show Managing Resource*: the resource of a set's operator, as YAML. */
export async function showManager(
  { worker, yaml }: { worker: WorkerClient; yaml: LiveDocuments },
  arg?: unknown,
): Promise<void> {
  const set = await selectedSet(worker, arg, vscode.l10n.t('Show Managing Resource'));
  await yaml.open(`${set.name}.manager.yaml`, ofSet(set).key, (isRefresh) =>
    worker.request(yamlRequests.managerYaml, { set, isRefresh }),
  );
}

interface ShownObject {
  readonly name: string;
  readonly key: string;
  readonly ref: Omit<RowRef, 'isRefresh'>;
}

const nameOf = ({ name }: ShownObject): string => name;

async function objects(
  worker: WorkerClient,
  [clicked, selected]: readonly unknown[],
  title: string,
): Promise<readonly ShownObject[]> {
  const rows = rowsOf(clicked, selected).flatMap((row) => shownObject(row) ?? []);
  return rows.length > 0 ? rows : [ofSet(await selectedSet(worker, clicked, title))];
}

function shownObject(row: Row): ShownObject | undefined {
  if (isMember(row) && row.pod && isSecondPod(row)) {
    // The key of its member would lead to the node's other pod.
    const { ref } = row.pod;
    return shown(ref.name, formatKey({ type: 'nodePod', context: ref.context, uid: ref.uid }), ref);
  }
  switch (row.type) {
    case 'statefulset':
    case 'daemonset':
      return ofSet(row.set);
    case 'ordinal':
      return shown(row.name, row.key, row.set);
    case 'nodeMember':
      return shown(row.pod?.ref.name ?? row.node, row.key, row.set);
    case 'nodePod': {
      const { set, member, pod } = row;
      if (!set || member.type === 'pod') return shown(pod.ref.name, row.key, pod.ref);
      // Unlike the row's key, this key still identifies the pod after it is re-created.
      return shown(pod.ref.name, memberRowKey(set, positionOf(member)), set);
    }
    case 'node':
      return { name: row.name, key: row.key, ref: { target: clusterRef(row), key: row.key } };
    case 'claim':
      return shown(row.name, row.key, row);
    default:
      return undefined;
  }
}

function ofSet(set: SetRef): ShownObject {
  return shown(set.name, formatKey({ type: 'set', context: set.context, uid: set.uid }), set);
}

function shown(name: string, key: string, object: Omit<SetRef, 'kind' | 'uid'>): ShownObject {
  return { name, key, ref: { target: clusterRef(object), namespace: object.namespace, key } };
}
