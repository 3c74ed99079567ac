import type { SetKind } from '../../state/objects/refs.ts';
import type { StartForward } from './protocol.ts';

/** Returns the set that a forward leads to, or its pod if it follows no set. */
export function workloadOf({ identity: { namespace, member } }: StartForward): {
  readonly kind: SetKind | 'Pod';
  readonly namespace: string;
  readonly name: string;
} {
  if (member.type === 'pod') return { kind: 'Pod', namespace, name: member.name };
  if (member.type === 'set') return { kind: member.setKind, namespace, name: member.set };
  return { kind: member.type === 'ordinal' ? 'StatefulSet' : 'DaemonSet', namespace, name: member.set };
}
