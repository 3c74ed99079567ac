import type { V1ControllerRevision, V1PodTemplateSpec } from '@kubernetes/client-node';
import type { Json } from '../../kube/api/types.ts';
import { selects } from '../../state/needs/placement.ts';
import { lastRevisionWrite, time } from '../../state/objects/trim.ts';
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
  /** When it last became the current one (ms since 1970), if that is known. */
  readonly at: number | undefined;
  readonly changeCause: string | undefined;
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
  const all = [...items]
    .filter((item) => hasType(item, types.Revision) && 'data' in item.raw && belongsTo(set, item))
    .map((item) => {
      const { metadata, revision = 0 } = item.raw as Json<V1ControllerRevision>;
      const data = item.raw['data'];
      const { $patch: _, ...template } =
        (data as { spec?: { template?: { $patch?: string } } }).spec?.template ?? {};
      const label = set.kind === 'StatefulSet' ? item.name : revisionOf(item);
      const at = lastUse(metadata, time(set.raw.metadata?.creationTimestamp) ?? 0);
      const changeCause = metadata?.annotations?.['kubernetes.io/change-cause'];
      return { name: item.name, label, number: revision, at, changeCause, template };
    })
    .sort((a, b) => b.number - a.number);
  // An adoption hides when a revision was reused.
  return all.map((one, i) => ((one.at ?? 0) < (all[i + 1]?.at ?? 0) ? { ...one, at: undefined } : one));
}

/** A set adopts the revisions of the one that it replaces within this time (ms). */
const ADOPTION_DELAY = 10_000;

function lastUse(metadata: Json<V1ControllerRevision>['metadata'], setCreated: number): number | undefined {
  const [created, written] = [time(metadata?.creationTimestamp), lastRevisionWrite(metadata)];
  const isAdopted = created !== undefined && created < setCreated && written < setCreated + ADOPTION_DELAY;
  return isAdopted ? created : written || undefined;
}

export function templateChanges(from: Template, to: Template): readonly Change[] {
  return diff(from, to, ['spec', 'template']);
}
