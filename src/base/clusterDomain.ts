/** Normalizes the value of the setting `kubesets.clusterDomain`. */
export function clusterDomain(setting = ''): string {
  return setting.trim().toLowerCase().split('.').filter(Boolean).join('.') || 'cluster.local';
}
