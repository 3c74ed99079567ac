import type { TextEdit } from '../../../base/text.ts';
import { BASELINE_CAPABILITIES } from '../../../domain/capabilities.ts';
import { given, isFalse, isTrue } from '../../schema/given.ts';
import type { Version } from '../../schema/versions.ts';
import { editing, insertItem, inSteps, putIn } from '../../yaml/edits.ts';
import {
  type JsonValue,
  mapAt,
  type MapNode,
  mapsAt,
  scalarAt,
  scalarsAt,
  seqAt,
  stringAt,
  type YamlNode,
} from '../../yaml/nodes.ts';
import type { RuleContext } from '../rule.ts';

/** The Pod Security Standards that restrict pods. */
export type Profile = 'baseline' | 'restricted';

export interface Violation {
  /** The invalid value, or the map in which a field is missing. */
  readonly node: YamlNode;
  /** The path of a missing field below `node`. */
  readonly missing?: readonly string[];
  /** A description such as `hostNetwork: true`. */
  readonly text: string;
}

function containers(podSpec: MapNode): readonly MapNode[] {
  const lists = ['containers', 'initContainers', 'ephemeralContainers'];
  return lists.flatMap((list) => mapsAt(podSpec, list).map(({ map }) => map));
}

const safeSysctls = new Set([
  'kernel.shm_rmid_forced',
  'net.ipv4.ip_local_port_range',
  'net.ipv4.ip_local_reserved_ports',
  'net.ipv4.ip_unprivileged_port_start',
  'net.ipv4.ping_group_range',
  'net.ipv4.tcp_fin_timeout',
  'net.ipv4.tcp_keepalive_intvl',
  'net.ipv4.tcp_keepalive_probes',
  'net.ipv4.tcp_keepalive_time',
  'net.ipv4.tcp_rmem',
  'net.ipv4.tcp_syncookies',
  'net.ipv4.tcp_wmem',
]);

/**
 * Returns the violations of a profile, like k8s.io/pod-security-admission 1.36 (`policy/check_*.go`). Fields
 * for AppArmor, SELinux and Windows aren't checked.
 */
export function violations(podSpec: MapNode, profile: Profile, version: Version): readonly Violation[] {
  // Since Kubernetes 1.35, some checks are relaxed for pods in a user namespace.
  const isInUserNamespace = version >= 35 && isFalse(podSpec, 'hostUsers');
  const own = profile === 'baseline' ? [] : [...restricted(podSpec, isInUserNamespace)];
  return [...baseline(podSpec, profile === 'restricted' || !isInUserNamespace), ...own];
}

function* baseline(podSpec: MapNode, masked: boolean): Generator<Violation> {
  for (const key of ['hostNetwork', 'hostPID', 'hostIPC']) {
    const node = scalarAt(podSpec, key);
    if (node?.value === true) yield { node, text: `${key}: true` };
  }
  for (const { map } of mapsAt(podSpec, 'volumes')) {
    const node = given(map, 'hostPath');
    if (node) yield { node, text: `hostPath: ${stringAt(node, 'path') ?? ''}`.trim() };
  }
  const pod = mapAt(podSpec, 'securityContext');
  yield* unconfined(pod);
  for (const { map } of mapsAt(pod, 'sysctls')) {
    const node = scalarAt(map, 'name');
    if (node && !safeSysctls.has(node.text)) yield { node, text: `sysctl ${node.text}` };
  }
  for (const container of containers(podSpec)) yield* containerBaseline(container, masked);
}

function* unconfined(context: MapNode | undefined): Generator<Violation> {
  const node = scalarAt(context, 'seccompProfile', 'type');
  if (node?.value === 'Unconfined') yield { node, text: 'seccompProfile: Unconfined' };
}

function* containerBaseline(container: MapNode, masked: boolean): Generator<Violation> {
  for (const { map } of mapsAt(container, 'ports')) {
    const node = scalarAt(map, 'hostPort');
    if (node && typeof node.value === 'number' && node.value !== 0) {
      yield { node, text: `hostPort: ${node.value}` };
    }
  }
  const context = mapAt(container, 'securityContext');
  const privileged = scalarAt(context, 'privileged');
  if (privileged?.value === true) yield { node: privileged, text: 'privileged: true' };
  const proc = scalarAt(context, 'procMount');
  if (masked && proc?.value === 'Unmasked') yield { node: proc, text: 'procMount: Unmasked' };
  for (const node of added(context)) {
    if (!BASELINE_CAPABILITIES.has(node.text)) yield { node, text: `capability ${node.text}` };
  }
  yield* unconfined(context);
  yield* otherHosts(container);
}

const handlers = [
  ['livenessProbe'],
  ['readinessProbe'],
  ['startupProbe'],
  ['lifecycle', 'postStart'],
  ['lifecycle', 'preStop'],
];

/** Yields the `host` fields of probes and hooks. They can make the kubelet send requests to other hosts. */
function* otherHosts(container: MapNode): Generator<Violation> {
  for (const handler of handlers) {
    for (const kind of ['httpGet', 'tcpSocket']) {
      const node = scalarAt(container, ...handler, kind, 'host');
      if (node && node.value !== null && node.value !== '') yield { node, text: `host: ${node.text}` };
    }
  }
}

function added(context: MapNode | undefined) {
  return scalarsAt(context, 'capabilities', 'add').filter(({ value }) => value !== null);
}

const restrictedVolumes =
  'configMap csi downwardAPI emptyDir ephemeral image persistentVolumeClaim projected secret'.split(' ');

function* restricted(podSpec: MapNode, isInUserNamespace: boolean): Generator<Violation> {
  for (const { map } of mapsAt(podSpec, 'volumes')) {
    const source = map.entries.find(({ key, value }) => key !== 'name' && given(value) !== undefined);
    // `hostPath` already violates the baseline profile. A volume without a source becomes an `emptyDir`.
    if (!source || source.key === 'hostPath' || restrictedVolumes.includes(source.key)) continue;
    yield { node: source.value, text: source.key };
  }
  yield* notDropped(podSpec);
  if (!isInUserNamespace) yield* mayBeRoot(podSpec);
  for (const container of containers(podSpec)) {
    for (const node of added(mapAt(container, 'securityContext'))) {
      // Capabilities that aren't in `BASELINE_CAPABILITIES` already violate the baseline profile.
      if (node.text !== 'NET_BIND_SERVICE' && BASELINE_CAPABILITIES.has(node.text)) {
        yield { node, text: `capability ${node.text}` };
      }
    }
  }
}

/** Yields the privileges that containers keep by default, but rarely need. */
function* notDropped(podSpec: MapNode): Generator<Violation> {
  if (stringAt(podSpec, 'os', 'name') === 'windows') return;
  const seccompOfPod = given(podSpec, 'securityContext', 'seccompProfile') !== undefined;
  for (const container of containers(podSpec)) {
    const context = mapAt(container, 'securityContext');
    const escalation = scalarAt(context, 'allowPrivilegeEscalation');
    if (escalation?.value !== false) {
      const text = 'allowPrivilegeEscalation: false';
      if (escalation && escalation.value !== null) yield { node: escalation, text };
      else yield { node: container, missing: ['securityContext', 'allowPrivilegeEscalation'], text };
    }
    if (!scalarsAt(context, 'capabilities', 'drop').some(({ value }) => value === 'ALL')) {
      const path = ['securityContext', 'capabilities', 'drop'];
      yield { node: container, missing: path, text: 'capabilities.drop: ["ALL"]' };
    }
    if (!seccompOfPod && !given(context, 'seccompProfile')) {
      const path = ['securityContext', 'seccompProfile', 'type'];
      yield { node: container, missing: path, text: 'seccompProfile.type: RuntimeDefault' };
    }
  }
}

function* mayBeRoot(podSpec: MapNode): Generator<Violation> {
  const pod = mapAt(podSpec, 'securityContext');
  for (const context of [
    pod,
    ...containers(podSpec).map((container) => mapAt(container, 'securityContext')),
  ]) {
    const user = scalarAt(context, 'runAsUser');
    if (user?.value === 0) yield { node: user, text: 'runAsUser: 0' };
    const nonRoot = scalarAt(context, 'runAsNonRoot');
    if (nonRoot?.value === false) yield { node: nonRoot, text: 'runAsNonRoot: false' };
  }
  if (isTrue(pod, 'runAsNonRoot')) return;
  for (const container of containers(podSpec)) {
    if (given(container, 'securityContext', 'runAsNonRoot')) continue;
    yield { node: container, missing: ['securityContext', 'runAsNonRoot'], text: 'runAsNonRoot: true' };
  }
}

const values: Readonly<Record<string, JsonValue>> = {
  allowPrivilegeEscalation: false,
  drop: ['ALL'],
  type: 'RuntimeDefault',
  runAsNonRoot: true,
};

/** Returns edits that set the missing fields in `found` to secure values. */
export function hardened({ text, object }: RuleContext, found: readonly Violation[]): readonly TextEdit[] {
  const steps = found.flatMap(({ node, missing = [] }) => {
    const value = values[missing.at(-1) ?? ''];
    return value === undefined ? [] : editing(mapAt(node), (now, map) => write(now, map, missing, value));
  });
  return inSteps(text, object, steps);
}

function write(text: string, holder: MapNode, path: readonly string[], value: JsonValue): TextEdit[] {
  const list = seqAt(holder, ...path);
  if (list && list.items.length > 0 && Array.isArray(value))
    return insertItem(text, list, value[0] as JsonValue);
  return putIn(text, holder, path, value, { after: 'image' });
}
