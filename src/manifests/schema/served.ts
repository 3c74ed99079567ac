import { kindNamed, kinds, type KnownKind } from './kinds.ts';

/** The kinds of the groups without a domain, by API version. Only Kubernetes can define them. */
const builtIn: Readonly<Record<string, readonly string[]>> = {
  v1: [
    'Binding',
    'ComponentStatus',
    'ConfigMap',
    'Endpoints',
    'Event',
    'LimitRange',
    'List',
    'Namespace',
    'Node',
    'PersistentVolume',
    'PersistentVolumeClaim',
    'Pod',
    'PodTemplate',
    'ReplicationController',
    'ResourceQuota',
    'Secret',
    'Service',
    'ServiceAccount',
    'Status',
  ],
  'apps/v1': ['ControllerRevision', 'DaemonSet', 'Deployment', 'ReplicaSet', 'StatefulSet'],
  'batch/v1': ['CronJob', 'Job'],
  'autoscaling/v1': ['HorizontalPodAutoscaler', 'Scale'],
  'autoscaling/v2': ['HorizontalPodAutoscaler'],
  'policy/v1': ['Eviction', 'PodDisruptionBudget'],
};

const groups: ReadonlySet<string> = new Set(['', 'apps', 'batch', 'autoscaling', 'policy', 'extensions']);

/** Returns whether API servers serve a kind. `unlikely` means that only a custom API server could. */
export function isServed(apiVersion: string, kind: string): 'yes' | 'no' | 'unlikely' | 'unknown' {
  const group = apiVersion.includes('/') ? (apiVersion.split('/')[0] ?? '') : '';
  if (group.includes('.')) return isServedInDomain(apiVersion, group, kind);
  // Other tools, such as Talos and OpenShift's installer, also use versions without a group.
  if (/^v\d+(?:alpha|beta)\d+$/.test(apiVersion) && !kindLike(kind)) return 'unknown';
  if (!groups.has(group)) return 'unlikely';
  const served = Object.hasOwn(builtIn, apiVersion) ? builtIn[apiVersion] : undefined;
  const single = kind.endsWith('List') ? kind.slice(0, -4) : kind;
  return served?.includes(kind) || served?.includes(single) ? 'yes' : 'no';
}

/** A group with a domain can have custom resources, but known kinds exist only in their known versions. */
function isServedInDomain(apiVersion: string, group: string, kind: string): 'yes' | 'no' | 'unknown' {
  const known = kindNamed(kind);
  if (known?.apiVersion.startsWith(`${group}/`)) return known.apiVersion === apiVersion ? 'yes' : 'no';
  // A misspelled known kind: `Networkpolicy`.
  return kindLike(kind)?.apiVersion.startsWith(`${group}/`) ? 'no' : 'unknown';
}

/** Finds the known kind that was probably meant by a misspelling such as `statefulsets` or `stateful-set`. */
export function kindLike(kind: string): KnownKind | undefined {
  const plain = kind.toLowerCase().replace(/[-_ ]/g, '');
  return kinds.find((known) => [known.kind, `${known.kind}s`].some((name) => name.toLowerCase() === plain));
}
