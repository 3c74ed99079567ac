import type { ClaimUser } from '../../state/session/claimUsers.ts';
import type { Availability, Effect } from '../model/consequences.ts';
import type { ExternalDeletion, RelatedObjects, SimulatedChange } from './relatedObjects.ts';

/** What is known about a change. */
export interface Prediction extends SimulatedChange {
  readonly related: RelatedObjects;
  readonly externalDeletions: readonly ExternalDeletion[];
  readonly effects: readonly Effect[];
  readonly availability: readonly Availability[];
  /** The workloads whose next pods need claims that the change deletes. */
  readonly claimUsers: readonly (ClaimUser & { readonly namespace: string })[];
}
