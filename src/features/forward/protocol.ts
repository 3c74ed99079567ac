import type { AllMembers, ForwardIdentity, ForwardMember } from '../forward/types.ts';

export interface StartForward {
  readonly identity: ForwardIdentity<ForwardMember | AllMembers>;
  /** The local port, or 0 for any free port. If the requested port is in use, the next free port is used. */
  readonly localPort: number;
  /** If true, fail when the local port is in use. Otherwise, use the next free port. */
  readonly isExact?: boolean;
  /** The ID of a forward to restore. The request fails if the context now refers to a different server or user. */
  readonly restores?: string;
  /** The local ports to restore for the pods of a set, by ordinal or node. */
  readonly memberPorts?: Readonly<Record<string, number>>;
  /** The ports of all forwards that are restored together. They are skipped in the search for a free port. */
  readonly reserved?: readonly number[];
}
