import type { V1ControllerRevision, V1PodTemplateSpec } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';
import { selects } from '../../state/needs/placement.ts';
import { type Change, diff } from '../model/diff.ts';
import { controllerOf, hasType, type SetItem, type SimulatedObject, types } from '../model/item.ts';
import { revisionOf } from '../model/sets.ts';

export type Template = Json<V1PodTemplateSpec>;

/** A stored pod template. */
export interface Revision {
  readonly name: string;
  /** The `controller-revision-hash` of its pods: the name, or for a DaemonSet only the hash. */
  readonly label: string;
  readonly number: number;
  readonly created: number;
  /** Raw JSON, with the fields that the client library doesn't know. */
  readonly template: Template;
}

/** The name of a revision that the controller hasn't created yet. */
export const NEW_REVISION = 'new';

/** Returns whether a set owns an object, or will adopt it. */
export function belongsTo(set: SetItem, item: SimulatedObject): boolean {
  if (item.namespace !== set.namespace) return false;
  const owner = controllerOf(item);
  return owner ? owner.uid === set.uid : selects(set.raw.spec?.selector, item);
}

/** Returns the revisions of a set among `items`, newest first. */
export function findRevisions(set: SetItem, items: Iterable<SimulatedObject>): readonly Revision[] {
  return [...items]
    .filter((item) => hasType(item, types.Revision) && 'data' in item.raw && belongsTo(set, item))
    .map((item) => {
      const { metadata, revision = 0 } = item.raw as Json<V1ControllerRevision>;
      const data = item.raw['data'];
      const { $patch: _, ...template } =
        (data as { spec?: { template?: { $patch?: string } } }).spec?.template ?? {};
      const label = set.kind === 'StatefulSet' ? item.name : revisionOf(item);
      const created = Date.parse(String(metadata?.creationTimestamp));
      return { name: item.name, label, number: revision, created, template };
    })
    .sort((a, b) => b.number - a.number);
}

export function templateChanges(from: Template, to: Template): readonly Change[] {
  return diff(from, to, ['spec', 'template']);
}
