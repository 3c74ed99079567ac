import type { V1PodTemplateSpec } from '@kubernetes/client-node';
import type { Json } from '../../../kube/api/types.ts';
import type { Backup, ClaimPosition, Passwords, SavedClaim } from '../../model/backup.ts';
import type { StepObject } from '../../model/refs.ts';
import type { BaseStep } from '../baseStep.ts';

export interface CopiedClaim extends ClaimPosition {
  readonly object: StepObject;
  /** The temporary pod that mounts it. */
  readonly pod: Json<V1PodTemplateSpec>;
}

/** Stops a StatefulSet, works on its claims, and gives it `replicas` again. */
export interface CopyStep extends BaseStep {
  readonly replicas: number;
  readonly claims: readonly CopiedClaim[];
  /** The absolute path of the backup. */
  readonly folder: string;
  /** False if a quota has room for a temporary pod only once the set is stopped. */
  readonly canTryPod: boolean;
}

export interface BackUpStep extends CopyStep {
  readonly type: 'backUp';
  readonly claims: readonly (CopiedClaim & Pick<SavedClaim, 'capacityBytes' | 'user'>)[];
  readonly description: Pick<Backup, 'set' | 'servers'>;
  readonly passwords: Passwords;
}

export interface RestoreStep extends CopyStep {
  readonly type: 'restore';
  /** `keptFolders` are the folders that the kubelet creates for a `subPath`. */
  readonly claims: readonly (CopiedClaim & {
    readonly saved: SavedClaim;
    readonly keptFolders: readonly string[];
  })[];
  /** The merge patches that give Secrets the backup's passwords. */
  readonly secrets: readonly { readonly object: StepObject; readonly patch: SecretPatch }[];
}

interface SecretPatch {
  readonly metadata?: object;
  readonly data: Readonly<Record<string, string>>;
}
