/** The ways in which a step goes beyond the kubectl equivalent of its operation. */
export type ExtraType =
  | 'recreateSets'
  | 'replacePods'
  | 'restartPods'
  | 'deleteClaims'
  | 'retainVolumes'
  | 'detachClaims'
  | 'addPartition'
  | 'restorePolicy';
