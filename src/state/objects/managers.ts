import type { V1ObjectMeta, V1OwnerReference } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import type { Json } from '../../kube/api/types.ts';

// The marks in this file are from each project's source, as of August 2026.

/** The deployment tool or operator that controls an object. */
export interface Manager {
  readonly type: 'operator' | 'flux' | 'argocd' | 'helm';
  /** The name of the tool, such as `Helm`, or the kind of the operator's resource, such as `Prometheus`. */
  readonly kind: string;
  /** The name of the release, application or resource. Empty if it is unknown. */
  readonly name: string;
  /** The API version of the operator's resource. */
  readonly apiVersion?: string;
  /** The field of the operator's resource that sets the number of pods, if it is known. */
  readonly replicasField?: string;
}

type Metadata = Json<V1ObjectMeta>;

/** The field that sets the number of pods, or '', by the `<kind>.<group>` of known operators' resources. */
const REPLICAS_FIELDS: Readonly<Record<string, string>> = {
  'Prometheus.monitoring.coreos.com': 'spec.replicas',
  'Alertmanager.monitoring.coreos.com': 'spec.replicas',
  'ThanosRuler.monitoring.coreos.com': 'spec.replicas',
  'postgresql.acid.zalan.do': 'spec.numberOfInstances',
  'PostgresCluster.postgres-operator.crunchydata.com': 'spec.instances[].replicas',
  'Elasticsearch.elasticsearch.k8s.elastic.co': 'spec.nodeSets[].count',
  'RabbitmqCluster.rabbitmq.com': 'spec.replicas',
  'PerconaServerMongoDB.psmdb.percona.com': 'spec.replsets[].size',
  'MongoDBCommunity.mongodbcommunity.mongodb.com': 'spec.members',
  'MariaDB.k8s.mariadb.com': 'spec.replicas',
  'RedisReplication.redis.redis.opstreelabs.in': 'spec.clusterSize',
  'RedisCluster.redis.redis.opstreelabs.in': 'spec.clusterSize',
  'RedisSentinel.redis.redis.opstreelabs.in': 'spec.clusterSize',
  'CassandraDatacenter.cassandra.datastax.com': 'spec.size',
  'Redis.redis.redis.opstreelabs.in': '',
  'Installation.operator.tigera.io': '',
};

function replicasFieldOf({ kind, apiVersion = '' }: Json<V1OwnerReference>): string | undefined {
  return REPLICAS_FIELDS[`${kind}.${apiVersion.split('/')[0]}`];
}

/** Operators that don't always set an owner. `nameLabel` has the name of their resource. */
const LABELED_OPERATORS = [
  {
    marks: { application: 'spilo' },
    nameLabel: 'cluster-name',
    apiVersion: 'acid.zalan.do/v1',
    kind: 'postgresql',
  },
  {
    marks: { 'app.kubernetes.io/managed-by': 'percona-server-mongodb-operator' },
    nameLabel: 'app.kubernetes.io/instance',
    apiVersion: 'psmdb.percona.com/v1',
    kind: 'PerconaServerMongoDB',
  },
  {
    marks: {},
    nameLabel: 'clickhouse.altinity.com/chi',
    apiVersion: 'clickhouse.altinity.com/v1',
    kind: 'ClickHouseInstallation',
  },
  {
    marks: {},
    nameLabel: 'clickhouse-keeper.altinity.com/chk',
    apiVersion: 'clickhouse-keeper.altinity.com/v1',
    kind: 'ClickHouseKeeperInstallation',
  },
];

/**
 * Returns the manager of an object of this kind, or undefined. An owner counts as an operator if it is the
 * controller or a known resource. Operators come first, because they copy the marks of other tools from their
 * resource.
 */
export function detectManager(kind: string, metadata: Metadata = {}): Manager | undefined {
  return (
    operator(ownerOf(metadata)) ??
    detectFlux(metadata) ??
    detectArgo(kind, metadata) ??
    detectHelm(metadata) ??
    // Charts without an operator can have the same labels.
    operator(labeledResource(metadata))
  );
}

/** A resource of Flux, Argo CD or an operator. Without `namespace`, it can be in any. */
export interface TrackingResource {
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string | undefined;
}

/** Returns the resources that an object's tracking labels and annotations name. */
export function trackingResources(kind: string, metadata: Metadata): readonly TrackingResource[] {
  const { labels = {}, namespace } = metadata;
  const flux = (group: string) => ({
    name: labels[`${group}/name`],
    namespace: labels[`${group}/namespace`],
  });
  const labeled = labeledResource(metadata);
  const candidates: readonly Json<TrackingResource>[] = [
    { kind: 'Kustomization', ...flux('kustomize.toolkit.fluxcd.io') },
    { kind: 'HelmRelease', ...flux('helm.toolkit.fluxcd.io') },
    // An Application outside Argo CD's own namespace is tracked as `<namespace>_<name>`.
    { kind: 'Application', name: detectArgo(kind, metadata)?.name.split('_').at(-1) },
    { kind: labeled?.kind, name: labeled?.name, namespace },
  ];
  return candidates.filter((resource): resource is TrackingResource => resource.name !== undefined);
}

type Resource = Json<Pick<V1OwnerReference, 'apiVersion' | 'kind' | 'name'>>;

function ownerOf({ ownerReferences: all = [] }: Metadata): Resource | undefined {
  return (
    all.find(({ controller }) => controller) ?? all.find((owner) => replicasFieldOf(owner) !== undefined)
  );
}

function labeledResource({ labels = {} }: Metadata): Resource | undefined {
  const found = LABELED_OPERATORS.find(
    ({ marks, nameLabel }) =>
      labels[nameLabel] !== undefined && Object.entries(marks).every(([key, value]) => labels[key] === value),
  );
  return found && { ...found, name: labels[found.nameLabel] };
}

function operator(resource: Resource | undefined): Manager | undefined {
  if (!resource) return undefined;
  const { apiVersion = '', kind = '', name = '' } = resource;
  const replicasField = replicasFieldOf(resource);
  return { type: 'operator', kind, name, apiVersion, ...(replicasField ? { replicasField } : {}) };
}

function detectFlux({ labels = {} }: Metadata): Manager | undefined {
  const release = labels['helm.toolkit.fluxcd.io/name'];
  if (release !== undefined) return { type: 'flux', kind: 'Flux HelmRelease', name: release };
  const name = labels['kustomize.toolkit.fluxcd.io/name'];
  return name === undefined ? undefined : { type: 'flux', kind: 'Flux Kustomization', name };
}

/** A tracking ID, `<application>:<group>/<kind>:<namespace>/<name>`, counts only if it names this object. */
function detectArgo(kind: string, metadata: Metadata): Manager | undefined {
  const { annotations = {}, labels = {}, managedFields = [], namespace, name } = metadata;
  const [application = '', type, path] = annotations['argocd.argoproj.io/tracking-id']?.split(':') ?? [];
  // A cluster-scoped object gets the namespace of the application's destination.
  const isOwn = namespace === undefined ? path?.endsWith(`/${name}`) : path === `${namespace}/${name}`;
  if (type?.endsWith(`/${kind}`) && isOwn) return { type: 'argocd', kind: 'Argo CD', name: application };
  if (!managedFields.some(({ manager }) => manager === 'argocd-controller')) return undefined;
  const instance = labels['argocd.argoproj.io/instance'] ?? labels['app.kubernetes.io/instance'];
  return { type: 'argocd', kind: 'Argo CD', name: instance ?? '' };
}

/** Ignores `app.kubernetes.io/managed-by: Helm`, because the output of `helm template` has it, too. */
function detectHelm({ annotations = {} }: Metadata): Manager | undefined {
  const name = annotations['meta.helm.sh/release-name'];
  return name === undefined ? undefined : { type: 'helm', kind: 'Helm', name };
}

/** For example `Helm release shop` or `Prometheus main`. */
export function managerText({ type, kind, name }: Manager): string {
  if (type === 'helm') return l10n.t('Helm release {0}', name);
  return type === 'argocd' && name ? l10n.t('Argo CD application {0}', name) : `${kind} ${name}`.trim();
}

/** Names the manager or the owner of an object, which would undo a change of its contents. */
export function ownerText(kind: string, metadata: Metadata | undefined): string | undefined {
  const manager = detectManager(kind, metadata);
  const [first] = metadata?.ownerReferences ?? [];
  return manager ? managerText(manager) : first && `${first.kind} ${first.name}`;
}
