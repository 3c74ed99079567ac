import type { TextRange } from '../../../base/text.ts';
import type { ManifestSelection } from '../../../host/contributions.ts';
import { documentAt, nodeAt, stepsWithin } from '../../../manifests/yaml/locate.ts';
import {
  at,
  entryOf,
  scalarAt,
  seqAt,
  stringAt,
  type MapNode,
  type Path,
} from '../../../manifests/yaml/nodes.ts';
import type { KubeObject, Manifest } from '../../../manifests/yaml/parse.ts';
import { isSetKind } from '../../../state/objects/setKinds.ts';

/** A command in the lightbulb, and its target in the manifest. */
export interface SetCommand {
  readonly id:
    | 'forwardPort'
    | 'portForward'
    | 'showLogs'
    | 'unblockRollout'
    | 'holdRollout'
    | 'continueRollout'
    | 'scaleSet'
    | 'restartSet'
    | 'showRevisions'
    | 'rollBack'
    | 'growVolumes'
    | 'failoverDrill'
    | 'deletePod'
    | 'forceDeletePod'
    | 'delete';
  readonly target: ManifestSelection['manifest'];
}

/**
 * Returns the commands for a set if `offset` is on the line of its `apiVersion`, `kind` or name. Returns the commands for a port
 * if `offset` is on a container port.
 */
export function setCommandsAt(manifest: Manifest, offset: number): readonly SetCommand[] {
  if (manifest.templated) return [];
  const line = lineAt(manifest.text, offset);
  for (const object of documentAt(manifest, offset)?.objects ?? []) {
    const set = setIn(object);
    if (!set) continue;
    const first = firstMember(object, set);
    const port = portAt(manifest, object, offset) ?? portAt(manifest, object, line.start);
    const forward: SetCommand = { id: 'portForward', target: first };
    if (port !== undefined) return [{ id: 'forwardPort', target: { ...first, port } }, forward];
    if (head.some((path) => isWritten(object.node, path, line))) return commandsOf(object, set);
  }
  return [];
}

export function commandsOf(object: KubeObject, set: SetSelection): readonly SetCommand[] {
  const commands = set.kind === 'StatefulSet' ? statefulSetCommands : daemonSetCommands;
  const grows = (seqAt(object.node, 'spec', 'volumeClaimTemplates')?.items.length ?? 0) > 0;
  return [
    { id: 'portForward', target: firstMember(object, set) },
    ...commands.filter((id) => id !== 'growVolumes' || grows).map((id): SetCommand => ({ id, target: set })),
  ];
}

const statefulSetCommands: readonly SetCommand['id'][] = [
  'showLogs',
  'unblockRollout',
  'continueRollout',
  'scaleSet',
  'restartSet',
  'holdRollout',
  'showRevisions',
  'rollBack',
  'growVolumes',
  'failoverDrill',
  'deletePod',
  'forceDeletePod',
  'delete',
];

const daemonSetCommands: readonly SetCommand['id'][] = [
  'showLogs',
  'restartSet',
  'showRevisions',
  'rollBack',
  'failoverDrill',
  'deletePod',
  'forceDeletePod',
  'delete',
];

type SetSelection = ManifestSelection['manifest'];

export function setIn({ apiVersion, kind, namespace, name }: KubeObject): SetSelection | undefined {
  if (!apiVersion.startsWith('apps/') || name === undefined) return undefined;
  return isSetKind(kind) ? { kind, namespace, name } : undefined;
}

export function firstMember(object: KubeObject, set: SetSelection): SetSelection {
  return set.kind === 'StatefulSet' ? { ...set, ordinal: firstOrdinal(object) } : set;
}

const head: readonly Path[] = [['apiVersion'], ['kind'], ['metadata', 'name']];

/** Returns the line at `offset` without its indentation and dashes. */
function lineAt(text: string, offset: number): TextRange {
  const before = text.slice(0, offset);
  const start = Math.max(before.lastIndexOf('\n'), before.lastIndexOf('\r')) + 1;
  const length = text.slice(start).search(/[\r\n]/);
  const end = length < 0 ? text.length : start + length;
  const indent = /^[ \t]*(?:-[ \t]+)*/.exec(text.slice(start, end))?.[0].length ?? 0;
  return { start: start + indent, end };
}

/** Returns whether the field is at least partly on the line. */
function isWritten(node: MapNode, path: Path, line: TextRange): boolean {
  const field = scalarAt(node, ...path);
  const entry = field && entryOf(field);
  return !!entry && entry.keyRange.start <= line.end && line.start <= entry.value.range.end;
}

function firstOrdinal(object: KubeObject): number {
  const start = scalarAt(object.node, 'spec', 'ordinals', 'start')?.value;
  return typeof start === 'number' ? start : 0;
}

/** Returns the number of the TCP port at the offset. */
function portAt(manifest: Manifest, object: KubeObject, offset: number): number | undefined {
  const cursor = nodeAt(manifest, offset);
  if (cursor?.object !== object) return undefined;
  const path = stepsWithin(object, cursor.node);
  const [spec, template, podSpec, containers, , ports, index] = path;
  if (`${spec}.${template}.${podSpec}` !== 'spec.template.spec' || ports !== 'ports') return undefined;
  // Include init containers, because the ports of sidecars can be reached, too.
  if (containers !== 'containers' && containers !== 'initContainers') return undefined;
  const list = seqAt(object.node, ...path.slice(0, 6));
  if (typeof index !== 'number' || !list) return undefined;
  const entry = at(list, index);
  const protocol = stringAt(entry, 'protocol') ?? 'TCP';
  const number = scalarAt(entry, 'containerPort')?.value;
  return protocol === 'TCP' && typeof number === 'number' ? number : undefined;
}
