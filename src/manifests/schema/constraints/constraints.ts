import { autoscalingConstraints } from './autoscaling.ts';
import { claimConstraints } from './claims.ts';
import { configConstraints } from './config.ts';
import type { Constraint } from './constraint.ts';
import { containerConstraints } from './containers.ts';
import { jobConstraints } from './jobs.ts';
import { metadataConstraints } from './metadata.ts';
import { networkConstraints } from './network.ts';
import { objectConstraints } from './objects.ts';
import { podConstraints } from './pod.ts';
import { podReferenceConstraints } from './podReferences.ts';
import { rbacConstraints } from './rbac.ts';
import { schedulingConstraints } from './scheduling.ts';
import { securityConstraints } from './security.ts';
import { serviceConstraints } from './services.ts';
import { storageConstraints } from './storage.ts';
import { volumeConstraints } from './volumes.ts';
import { workloadConstraints } from './workloads.ts';

export const constraints: readonly Constraint[] = [
  ...podConstraints,
  ...podReferenceConstraints,
  ...containerConstraints,
  ...volumeConstraints,
  ...schedulingConstraints,
  ...securityConstraints,
  ...workloadConstraints,
  ...jobConstraints,
  ...autoscalingConstraints,
  ...networkConstraints,
  ...storageConstraints,
  ...claimConstraints,
  ...configConstraints,
  ...metadataConstraints,
  ...objectConstraints,
  ...rbacConstraints,
  ...serviceConstraints,
];
