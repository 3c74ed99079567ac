import type { TextRange } from '../../../base/text.ts';
import { commandEntries, type Commands, isAllowed } from '../../../host/command.ts';
import type { CommandId, ManifestSelection } from '../../../host/contributions.ts';
import type { LiveContext } from '../../../host/liveCluster.ts';
import { documentAt, nodeAt, stepsWithin } from '../../../manifests/yaml/locate.ts';
import {
  at,
  entryOf,
  type MapNode,
  type Path,
  scalarAt,
  seqAt,
  stringAt,
} from '../../../manifests/yaml/nodes.ts';
import type { KubeObject, Manifest } from '../../../manifests/yaml/parse.ts';
import { isSetKind } from '../../../state/objects/refs.ts';
import type { SetRow } from '../../../views/rows/rows.ts';

type SetSelection = ManifestSelection['manifest'];

interface SetCommand {
  readonly command: CommandId;
  readonly title: string;
}

export interface SetInText {
  readonly object: KubeObject;
  readonly target: SetSelection;
}

export interface SetCommandState {
  readonly row?: SetRow | undefined;
  /** Without a connected cluster, all commands are offered. */
  readonly live?: LiveContext | undefined;
}

/** Returns the set whose `apiVersion`, `kind`, name or container port is at the offset. */
export function setAt(manifest: Manifest, offset: number): SetSelection | undefined {
  if (manifest.templated) return undefined;
  const line = lineAt(manifest.text, offset);
  for (const object of documentAt(manifest, offset)?.objects ?? []) {
    const set = setIn(object);
    if (!set) continue;
    const port = portAt(manifest, object, offset) ?? portAt(manifest, object, line.start);
    if (port !== undefined) return { ...set, port };
    if (head.some((path) => isOnLine(object.node, path, line))) return set;
  }
  return undefined;
}

/** Returns the lightbulb's commands for a set, or for one of its ports. */
export function lightbulbCommands(
  commands: Commands,
  set: SetSelection,
  live?: LiveContext,
): readonly SetCommand[] {
  return allowedCommands(commands, set, { live })
    .filter(({ command }) => set.port === undefined || command === 'kubesets.portForward')
    .sort((a, b) => (a.lightbulb?.position ?? 0) - (b.lightbulb?.position ?? 0))
    .flatMap(({ command, lightbulb }) => (lightbulb ? { command, title: lightbulb.title(set) } : []));
}

/** Returns the commands that the user may run on a set, each with its ID. */
export function allowedCommands(commands: Commands, target: SetSelection, { row, live }: SetCommandState) {
  const subject = {
    type: target.kind === 'StatefulSet' ? 'statefulset' : 'daemonset',
    namespace: target.namespace ?? live?.namespace,
    updatesOnDelete: row?.updatesOnDelete,
    manager: row?.manager,
  } as const;
  return commandEntries(commands)
    .filter(([, entry]) => isAllowed(entry, live, subject))
    .map(([name, entry]) => ({ ...entry, command: `kubesets.${name}` as const }));
}

export function setIn({ apiVersion, kind, namespace, name }: KubeObject): SetSelection | undefined {
  if (!apiVersion.startsWith('apps/') || name === undefined) return undefined;
  return isSetKind(kind) ? { kind, namespace, name } : undefined;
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
function isOnLine(node: MapNode, path: Path, line: TextRange): boolean {
  const field = scalarAt(node, ...path);
  const entry = field && entryOf(field);
  return !!entry && entry.keyRange.start <= line.end && line.start <= entry.value.range.end;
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
