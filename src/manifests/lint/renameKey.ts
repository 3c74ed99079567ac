import * as l10n from '@vscode/l10n';
import { setKey } from '../yaml/edits.ts';
import type { MapEntry, MapNode } from '../yaml/nodes.ts';
import type { Fix } from './rule.ts';

/** Renames a key and keeps its quotes. Returns no fix if the new key exists, or if the key was merged from elsewhere (`<<`). */
export function renameKey(
  text: string,
  map: MapNode,
  entry: MapEntry,
  name: string | undefined,
): readonly Fix[] {
  if (name === undefined || map.byKey.has(name) || !map.entries.includes(entry)) return [];
  const edits = setKey(text, entry, name);
  return [{ title: l10n.t('Change to "{0}"', name), edits, preferred: true }];
}
