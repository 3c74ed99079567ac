import type { AnySet } from './item.ts';

/**
 * The annotation in which *Scale* notes the count of a StatefulSet that it has stopped, such as
 * `replicas=5,generation=7,uid=…,revision=…`. Readers skip the fields that they don't know. It isn't JSON,
 * because the shells of Windows would drop the quotes from its kubectl command.
 */
export const STOP_NOTE = 'kubesets/stopped';

/**
 * The fields of a note. `uid` and `generation` are those of the set right after the stop. `revision` is set
 * if all pods were ready with it.
 */
type Fields = Readonly<Record<string, string | number | undefined>>;

export function formatNote(fields: Fields): string {
  return Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${value}`)
    .join(',');
}

/**
 * Returns the set's note, if the set has certainly had no replicas since it was written. Each change of the
 * spec raises the generation by one, and a start and a stop take two. So one change, such as a restart,
 * leaves the note valid. Two can't be told from a start and a stop, because scaling leaves no field manager.
 */
export function readNote({
  metadata = {},
  spec,
}: AnySet): (Fields & { readonly replicas: number }) | undefined {
  const pairs = (metadata.annotations?.[STOP_NOTE] ?? '').matchAll(/(?:^|,)(\w+)=([^,]*)/g);
  const fields = Object.fromEntries(pairs.map(([, name = '', value]) => [name, value] as const));
  const { replicas = '', uid, generation } = fields;
  const changes = Number(metadata.generation) - Number(generation);
  const isCurrent = spec?.replicas === 0 && uid === metadata.uid && (changes === 0 || changes === 1);
  return isCurrent && /^[1-9]\d{0,8}$/.test(replicas) ? { ...fields, replicas: Number(replicas) } : undefined;
}

/** Returns the note for the successor of a re-created set. Null removes an outdated one. */
export function successorNote(old: AnySet, uid: string | undefined): string | null {
  const note = readNote(old);
  return note ? formatNote({ ...note, generation: 1, uid }) : null;
}
