// Proves that a new template has introduced the setting that a cause is about. A change of the same field
// isn't enough: a request may have been lowered, and the missing Secret may be another one.
import type { V1Container, V1PodSpec } from '@kubernetes/client-node';
import * as l10n from '@vscode/l10n';
import { isSameJson } from '../../base/json.ts';
import type { Json } from '../../kube/api/types.ts';
import { findPodReferences } from '../needs/references.ts';
import { parseAmount, podTotal } from '../needs/requests.ts';
import type { Cause } from './cause.ts';

type Spec = Json<V1PodSpec>;
type Container = Json<V1Container>;

/** `subject` is what a cause can name. A setting is also new if its `value` differs. */
type Setting = readonly [subject: string, text: string, value?: unknown];

/** Returns the texts of the settings that only `after` has, by their subjects. They have no credentials. */
export function introducedSettings(before: Spec, after: Spec): ReadonlyMap<string, string> {
  const old = new Map(settingsOf(before).map(([subject, , value]) => [subject, value]));
  const added = settingsOf(after).filter(
    ([subject, , value]) => !old.has(subject) || !isSameJson(old.get(subject), value),
  );
  return new Map([...added, ...tighterResources(before, after)].map(([subject, text]) => [subject, text]));
}

/** Returns the subjects that a cause can be about, the most precise one first. */
export function subjectsOf(cause: Cause): readonly string[] {
  const { code, values } = cause.inner ?? cause;
  const { kind = '', name, key, resource, label, probe, command, path, port, existing } = values;
  const container = cause.object?.name;
  switch (code) {
    case 'image-not-found':
    case 'image-name-invalid':
    case 'image-not-on-node':
    case 'image-platform':
      return [`image ${container}`];
    // Another tag doesn't explain a failure of the registry or its credentials.
    case 'image-denied':
    case 'registry-unreachable':
      return [`repository ${container}`];
    case 'object-missing':
      return [`${kind.toLowerCase()} ${name}`];
    case 'key-missing':
      return [`${kind.toLowerCase()} ${name} ${key}`];
    case 'pull-secret-missing':
      return [`pullSecret ${name}`];
    case 'insufficient-resources':
      return [`request ${resource}`];
    case 'out-of-memory':
      return [`limit ${container}`];
    case 'label-missing':
    case 'no-node-matches':
      return [`label ${label}`, 'nodes'];
    case 'pod-affinity':
    case 'pod-anti-affinity':
    case 'topology-spread':
      return existing ? [] : [code];
    case 'command-not-found':
    case 'command-not-executable':
      return [`command ${container} ${command}`];
    case 'host-path-missing':
      return [`hostPath ${path}`];
    case 'host-port-taken':
      return [`hostPort ${port}`];
    case 'sysctl-forbidden':
      return [`sysctl ${name}`];
    default:
      return code.startsWith('probe-') ? [`probe ${container} ${probe}`] : [];
  }
}

function containersOf({ containers = [], initContainers = [] }: Spec): readonly Container[] {
  return [...containers, ...initContainers];
}

function settingsOf(spec: Spec): readonly Setting[] {
  return [...objectSettings(spec), ...nodeSettings(spec), ...containersOf(spec).flatMap(containerSettings)];
}

function* objectSettings(spec: Spec): Iterable<Setting> {
  const objects = [
    ...findPodReferences(spec).filter(({ isOptional }) => !isOptional),
    { kind: 'ServiceAccount', name: spec.serviceAccountName, key: undefined },
    { kind: 'PriorityClass', name: spec.priorityClassName, key: undefined },
    { kind: 'RuntimeClass', name: spec.runtimeClassName, key: undefined },
  ];
  for (const { kind, name, key } of objects) {
    const subject = `${kind.toLowerCase()} ${name}`;
    if (name) yield [subject, `${kind} "${name}"`];
    if (name && key) yield [`${subject} ${key}`, l10n.t('key "{0}" of {1} "{2}"', key, kind, name)];
  }
  for (const { name } of spec.imagePullSecrets ?? [])
    yield [`pullSecret ${name}`, `imagePullSecrets ${name}`];
}

function* nodeSettings(spec: Spec): Iterable<Setting> {
  const { nodeSelector = {}, affinity = {}, topologySpreadConstraints: spread } = spec;
  const labels = Object.entries(nodeSelector).map((label) => label.join('='));
  // A cause names a label without its prefix.
  for (const label of labels) yield [`label ${label.replace(/^[^/=]*\//, '')}`, `nodeSelector ${label}`];
  const required = (type: keyof typeof affinity) =>
    affinity[type]?.requiredDuringSchedulingIgnoredDuringExecution;
  // This is new only if the old template allowed all nodes.
  if (labels.length > 0) yield ['nodes', `nodeSelector ${labels.join(', ')}`];
  else if (required('nodeAffinity')) yield ['nodes', 'nodeAffinity'];
  if (required('podAffinity')) yield ['pod-affinity', 'podAffinity', required('podAffinity')];
  if (required('podAntiAffinity'))
    yield ['pod-anti-affinity', 'podAntiAffinity', required('podAntiAffinity')];
  if (spread) yield ['topology-spread', 'topologySpreadConstraints', spread];
  for (const { name } of spec.securityContext?.sysctls ?? []) yield [`sysctl ${name}`, `sysctl ${name}`];
  for (const { hostPath } of spec.volumes ?? [])
    if (hostPath) yield [`hostPath ${hostPath.path}`, `hostPath ${hostPath.path}`, hostPath.type];
}

function containerSettings(container: Container): readonly Setting[] {
  const { name, image = '', command: [program] = [], ports = [] } = container;
  const settings: Setting[] = [
    [`image ${name}`, `image ${image}`, image],
    [`repository ${name}`, `image ${image}`, image.replace(/(?::[\w.-]+)?(?:@[\w:]+)?$/, '')],
  ];
  if (program) settings.push([`command ${name} ${program}`, 'command']);
  for (const { hostPort } of ports)
    if (hostPort) settings.push([`hostPort ${hostPort}`, `hostPort ${hostPort}`]);
  const { readinessProbe: Readiness, livenessProbe: Liveness, startupProbe: Startup } = container;
  for (const [type, probe] of Object.entries({ Readiness, Liveness, Startup })) {
    // Another period doesn't explain why a check fails.
    const check = probe && [probe.httpGet, probe.tcpSocket, probe.exec, probe.grpc];
    if (check) settings.push([`probe ${name} ${type}`, `${type.toLowerCase()}Probe`, check]);
  }
  return settings;
}

/** Finds higher requests, and lower limits for memory. A limit without a request is also the request. */
function* tighterResources(before: Spec, after: Spec): Iterable<Setting> {
  const names = [after, ...containersOf(after)].flatMap(({ resources }) =>
    Object.keys({ ...resources?.requests, ...resources?.limits }),
  );
  for (const name of new Set(names)) {
    const total = (spec: Spec) =>
      podTotal(spec, ({ requests, limits }) => requests?.[name] ?? limits?.[name]);
    if (total(after) > total(before)) yield [`request ${name}`, `requests.${name}`];
  }
  for (const { name, resources } of containersOf(after)) {
    const limit = resources?.limits?.['memory'];
    const old = containersOf(before).find((other) => other.name === name)?.resources?.limits?.['memory'];
    if (limit && (!old || parseAmount(limit) < parseAmount(old)))
      yield [`limit ${name}`, `limits.memory ${limit}`];
  }
}
