import type { V1StatefulSet } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';

type NotedSet = Json<V1StatefulSet>;

/**
 * The annotation in which *Scale* notes the count of a StatefulSet that it has stopped, such as
 * `replicas=5,generation=7,uid=…,revision=…`. Readers skip the fields that they don't know. It isn't JSON,
 * because the shells of Windows would drop the quotes from its kubectl command.
 */
export const STOP_NOTE = 'kubesets/stopped';

/** The annotation of a claim that holds half a restore. Its value doesn't matter. */
export const RESTORE_MARK = 'kubesets/restoring';

/**
 * The fields of a note. `uid` and `generation` are those of the set right after the stop. `revision` is set
 * if all pods were ready with it. *Back Up* and *Restore* add the fields of {@link StoppingOperation}, and
 * omit `replicas` if the set was already stopped.
 */
type Fields = Readonly<Record<string, string | number | undefined>>;

export function formatNote(fields: Fields): string {
  return Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${value}`)
    .join(',');
}

/** The run of *Back Up* or *Restore* that has stopped a set. */
export interface StoppingOperation {
  readonly operation: 'backup' | 'restore';
  /** The count to which the operation returns the set. May be 0. */
  readonly restart: number;
  /** The random ID of the run. */
  readonly run: string;
}

/**
 * Returns the fields of the set's note, if the set has certainly had no replicas since it was written. Each
 * change of the spec raises the generation by one, and a start and a stop take two. So one change, such as a
 * restart, leaves the note valid. Two can't be told from a start and a stop, because scaling leaves no field
 * manager.
 */
function currentFields({ metadata = {}, spec }: NotedSet): Readonly<Record<string, string | undefined>> {
  const pairs = (metadata.annotations?.[STOP_NOTE] ?? '').matchAll(/(?:^|,)(\w+)=([^,]*)/g);
  const fields = Object.fromEntries(pairs.map(([, name = '', value]) => [name, value] as const));
  const { uid, generation } = fields;
  const changes = Number(metadata.generation) - Number(generation);
  return spec?.replicas === 0 && uid === metadata.uid && (changes === 0 || changes === 1) ? fields : {};
}

/** Returns the set's note, if it is current and has the count of a set that was running. */
export function readNote(raw: NotedSet): (Fields & { readonly replicas: number }) | undefined {
  const fields = currentFields(raw);
  const { replicas = '' } = fields;
  return /^[1-9]\d{0,8}$/.test(replicas) ? { ...fields, replicas: Number(replicas) } : undefined;
}

/** Returns the operation in the set's note, if the note is current. */
export function readStoppingOperation(raw: NotedSet): StoppingOperation | undefined {
  const { operation, restart = '', run } = currentFields(raw);
  const isKnown = operation === 'backup' || operation === 'restore';
  return isKnown && run && /^(?:0|[1-9]\d{0,8})$/.test(restart)
    ? { operation, restart: Number(restart), run }
    : undefined;
}

/** Returns the note for the successor of a re-created set. Null removes an outdated one. */
export function successorNote(old: NotedSet, uid: string | undefined): string | null {
  const isValid = readNote(old) ?? readStoppingOperation(old);
  return isValid ? formatNote({ ...currentFields(old), generation: 1, uid }) : null;
}
