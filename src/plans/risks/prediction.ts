import type { ClaimUser } from '../../state/session/claimUsers.ts';
import type { Availability, Effect } from '../model/consequences.ts';
import type { SimulatedChange, Surroundings, Threat } from './surroundings.ts';

/** What is known about a change. */
export interface Prediction extends SimulatedChange {
  readonly surroundings: Surroundings;
  readonly threats: readonly Threat[];
  readonly effects: readonly Effect[];
  readonly availability: readonly Availability[];
  /** The workloads whose next pods need claims that the change deletes. */
  readonly claimUsers: readonly (ClaimUser & { readonly namespace: string })[];
}
