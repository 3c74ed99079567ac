import type { TextRange } from '../../../base/text.ts';
import {
  entriesOf,
  isAllowed,
  type Command,
  type Commands,
  type ManifestSet,
} from '../../../host/command.ts';
import type { CommandId, CommandName, ManifestSelection } from '../../../host/contributions.ts';
import type { LiveContext } from '../../../host/liveCluster.ts';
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
import { isSetKind } from '../../../state/objects/refs.ts';

type SetSelection = ManifestSelection['manifest'];

export interface SetCommand {
  readonly command: CommandId;
  readonly title: string;
  readonly arguments: [ManifestSelection];
}

export interface SetInText {
  readonly object: KubeObject;
  readonly target: SetSelection;
}

export interface SetCommandState {
  readonly row?: ManifestSet['row'];
  /** Without a connected cluster, all commands are offered. */
  readonly live?: LiveContext | undefined;
}

export type RowOf = (set: SetSelection) => ManifestSet['row'];

/**
 * Returns the commands for a set if `offset` is on the line of its `apiVersion`, `kind` or name. Returns the commands for a port
 * if `offset` is on a container port.
 */
export function setCommandsAt(
  commands: Commands,
  manifest: Manifest,
  offset: number,
  { live, rowOf }: Pick<SetCommandState, 'live'> & { readonly rowOf?: RowOf } = {},
): readonly SetCommand[] {
  if (manifest.templated) return [];
  const line = lineAt(manifest.text, offset);
  for (const object of documentAt(manifest, offset)?.objects ?? []) {
    const target = setIn(object);
    if (!target) continue;
    const actions = (more?: { port: number }) =>
      offered(
        'action',
        entriesOf(commands),
        { object, target: { ...target, ...more } },
        { live, row: rowOf?.(target) },
      );
    const port = portAt(manifest, object, offset) ?? portAt(manifest, object, line.start);
    if (port !== undefined)
      return [...actions({ port }), ...actions()].filter(({ command }) => command === 'kubesets.portForward');
    if (head.some((path) => isWritten(object.node, path, line))) return actions();
  }
  return [];
}

/** Returns the commands that the table offers for a set as actions or CodeLenses, if the user may run them. */
export function offered(
  as: 'action' | 'lens',
  commands: readonly [CommandName, Command][],
  { object, target }: SetInText,
  { row, live }: SetCommandState,
): readonly SetCommand[] {
  const hasClaims = (seqAt(object.node, 'spec', 'volumeClaimTemplates')?.items.length ?? 0) > 0;
  const strategy = stringAt(object.node, 'spec', 'updateStrategy', 'type');
  const subject = {
    type: target.kind === 'StatefulSet' ? 'statefulset' : 'daemonset',
    namespace: target.namespace ?? live?.namespace,
    updatesOnDelete: row ? row.updatesOnDelete : strategy === 'OnDelete',
    manager: row?.manager,
  } as const;
  return commands.flatMap(([name, command]) => {
    const manifest = name === 'portForward' ? firstMember(object, target) : target;
    const set = { ...manifest, hasClaims, row };
    const offer = command[as];
    if (!offer || offer.when?.(set) === false || !isAllowed(command, live, subject)) return [];
    return { command: `kubesets.${name}`, title: offer.title(set), arguments: [{ manifest }] };
  });
}

export function setIn({ apiVersion, kind, namespace, name }: KubeObject): SetSelection | undefined {
  if (!apiVersion.startsWith('apps/') || name === undefined) return undefined;
  return isSetKind(kind) ? { kind, namespace, name } : undefined;
}

function firstMember(object: KubeObject, set: SetSelection): SetSelection {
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
