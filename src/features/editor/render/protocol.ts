import type { FieldCause, ManifestObject } from '../../../kube/api/types.ts';
import type { Release } from '../../../render/protocol.ts';
import { request } from '../../../rpc/messages.ts';
import type { SetKind } from '../../../state/objects/refs.ts';
import type { Lookup } from '../../../state/protocol.ts';

/** A set in a chart that was rendered without a release name. */
export interface ChartSet {
  readonly kind: SetKind;
  readonly name: string;
  /** The label `helm.sh/chart` or `chart`. */
  readonly chart: string | undefined;
}

export interface LiveRelease extends Release {
  /** Changes when one of the release's sets is changed or re-created. */
  readonly revision: string;
}

export type ObjectName = Omit<ManifestObject, 'text'>;

/** What is known about upgrading one object. */
export interface UpgradeVerdict {
  /** The live object as JSON, without its status and most of its metadata. */
  readonly live?: string;
  /** The reasons why the upgrade would fail. Absent if the server wasn't asked, or couldn't answer. */
  readonly refusals?: readonly FieldCause[];
}

/** All use the connected cluster, and return null without one. */
export const releaseRequests = {
  /** Returns the releases that have one of these sets. Uses only the watched sets, not Helm's Secrets. */
  find: request<readonly ChartSet[], Lookup<readonly LiveRelease[]>>('release/find'),
  /** Reads the live objects, without sending anything from the chart. Returns one verdict for each. */
  readLive: request<{ release: Release; objects: readonly ObjectName[] }, Lookup<readonly UpgradeVerdict[]>>(
    'release/readLive',
  ),
  /** Sends the objects to the server as a dry run, so only a command may use it. Returns one verdict for each. */
  tryUpgrade: request<
    { release: Release; objects: readonly ManifestObject[] },
    Lookup<readonly UpgradeVerdict[]>
  >('release/tryUpgrade'),
};
