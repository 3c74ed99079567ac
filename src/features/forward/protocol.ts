import { request } from '../../rpc/messages.ts';
import type { Member } from '../../state/members/member.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import type { ForwardRow, ForwardSetRow, NamesRow } from '../../views/rows/rows.ts';
import type { AllMembers, ForwardIdentity } from './types.ts';

export interface StartForward {
  readonly identity: ForwardIdentity<Member | AllMembers>;
  /** The local port, or 0 for any free port. If the requested port is in use, the next free port is used. */
  readonly localPort: number;
  /** If true, fail when the local port is in use. Otherwise, use the next free port. */
  readonly isExact?: boolean;
  /** The ID of a forward to restore. The request fails if the context has another server or user now. */
  readonly restores?: string;
  /** The local ports for the pods of a set, by ordinal or node. */
  readonly memberPorts?: Readonly<Record<string, number>>;
  /** The ports of all forwards that are restored together. They are skipped in the search for a free port. */
  readonly reserved?: readonly number[];
}

export interface CopiedString {
  readonly text: string;
  /** If true, `text` is only an address. The addresses of several members can be joined with commas. */
  readonly isAddress: boolean;
  /** If true, the server may require credentials that an address can't contain. */
  readonly mayNeedLogin: boolean;
  /** The reasons why a client may fail with it, such as missing credentials. */
  readonly warnings: readonly string[];
}

export interface CopiedPassword {
  readonly password: string;
  readonly username: string | undefined;
  /** The objects that have the password, such as `Secret db`. Empty if the pod template spells it out. */
  readonly sources: readonly string[];
}

/** The ports of a listener whose clients are sent to their own machine. */
export interface AdvertisedPorts {
  readonly remotePort: number;
  /** The local port that each pod advertises, by ordinal. */
  readonly localPorts: Readonly<Record<string, number>>;
}

/** The row of something that the user has started, and can stop. */
export type TopRow = ForwardRow | ForwardSetRow | NamesRow;

export const forwardRequests = {
  startForward: request<StartForward, ForwardRow | ForwardSetRow>('forward/start'),
  stopForward: request<{ id: string }, void>('forward/stop'),
  forwards: request<void, readonly TopRow[]>('forward/all'),
  /**
   * Returns a connection string for a client that connects to the forward at `address` (host and port). The
   * string contains a password, so show it only to the user who requested it.
   */
  connectionString: request<{ id: string; address: string }, CopiedString>('forward/connectionString'),
  password: request<SetRef, CopiedPassword>('forward/password'),
  /** Returns whether a forward's workload exists, and isn't being deleted. */
  hasWorkload: request<StartForward, boolean>('forward/hasWorkload'),
  /** Returns the window's context, unless it is protected. Runs no credential plugin. */
  unprotectedContext: request<void, string | null>('forward/unprotectedContext'),
  /** Returns the contexts whose user has a credential plugin. Runs no plugin. */
  contextsWithPlugin: request<void, readonly string[]>('forward/contextsWithPlugin'),
  advertisedPorts: request<SetRef, AdvertisedPorts | null>('forward/advertisedPorts'),
};
