import * as l10n from '@vscode/l10n';
import { clusterDomain } from '../../base/clusterDomain.ts';
import { listText } from '../../base/listText.ts';
import type { TextRange } from '../../base/text.ts';
import { claimName, podName } from '../../domain/names.ts';
import { DEFAULT_TOLERATIONS, tolerates, type Toleration } from '../../domain/tolerations.ts';
import { defaultOf } from '../schema/defaults.ts';
import { base64Stop, decodedSize } from '../schema/formats/base64.ts';
import { given, integerIn } from '../schema/given.ts';
import { isRequired, objectType, placeAt, type SchemaPlace, typeText } from '../schema/places.ts';
import { newestVersion, type Version, versionText } from '../schema/versions.ts';
import { nodeAt, type NodeAtOffset, stepsWithin } from '../yaml/locate.ts';
import { at, entryOf, mapAt, type Path, scalarAt, stringAt, type YamlNode } from '../yaml/nodes.ts';
import { setOf, type SetView } from '../yaml/objects.ts';
import type { KubeObject, Manifest } from '../yaml/parse.ts';
import { code, prose } from './markdown.ts';

/** The values that determine the names and order of a StatefulSet's pods. */
interface Numbers {
  readonly name: string;
  readonly replicas: number;
  readonly start: number;
  readonly parallel: boolean;
  readonly minReady: number;
  /** The names of the first and the last pod, formatted as code. */
  readonly first: string;
  readonly last: string;
}

/** The cluster that the manifest is for. */
interface Target {
  readonly domain: string;
  readonly version: Version;
}

const most = 5;

function readNumbers({ name, spec }: SetView): Numbers | undefined {
  if (name === undefined || !spec) return undefined;
  const replicas = integerIn(spec, 'replicas', 1);
  const start = integerIn(mapAt(spec, 'ordinals'), 'start', 0);
  const minReady = integerIn(spec, 'minReadySeconds', 0);
  if (replicas === undefined || start === undefined || minReady === undefined) return undefined;
  const pod = (ordinal: number): string => code(podName(name, ordinal));
  const parallel = stringAt(spec, 'podManagementPolicy') === 'Parallel';
  return { name, replicas, start, parallel, minReady, first: pod(start), last: pod(start + replicas - 1) };
}

// The effect of each field below `spec`, according to pkg/controller/statefulset/stateful_set_control.go.
const explanations: Readonly<
  Record<string, (numbers: Numbers, set: SetView, target: Target) => string | undefined>
> = {
  replicas: order,
  podManagementPolicy: order,
  minReadySeconds: minReady,
  'ordinals.start': names,
  ordinals: names,
  updateStrategy: update,
  'updateStrategy.type': update,
  'updateStrategy.rollingUpdate': update,
  'updateStrategy.rollingUpdate.partition': update,
  persistentVolumeClaimRetentionPolicy: (numbers, set) =>
    [whenDeleted(numbers, set), whenScaled(numbers, set)].filter(Boolean).join('\n\n') || undefined,
  'persistentVolumeClaimRetentionPolicy.whenDeleted': whenDeleted,
  'persistentVolumeClaimRetentionPolicy.whenScaled': whenScaled,
  serviceName: dnsNames,
};

function explainStatefulSet(set: SetView, field: string, target: Target): string | undefined {
  const explain = Object.hasOwn(explanations, field) ? explanations[field] : undefined;
  const numbers = explain && readNumbers(set);
  if (!explain || !numbers) return undefined;
  if (numbers.replicas <= 0) return l10n.t('No pods run, because replicas is 0.');
  return explain(numbers, set, target);
}

function order({ replicas, parallel, minReady: seconds, first, last }: Numbers): string {
  if (replicas === 1) return l10n.t('1 pod: {0}.', first);
  if (parallel) {
    return l10n.t('{0} pods, {1} to {2}, started and stopped in parallel.', replicas, first, last);
  }
  const waits =
    seconds > 0
      ? l10n.t('each waits until the previous one has been ready for {0} s', seconds)
      : l10n.t('each waits until the previous one is ready');
  return l10n.t(
    '{0} pods start in order, beginning with {1}: {2}. Scaling down begins with {3}.',
    replicas,
    first,
    waits,
    last,
  );
}

function minReady({ minReady: seconds, replicas, parallel }: Numbers): string {
  if (seconds === 0) return l10n.t('Pods are available as soon as they are ready.');
  if (replicas === 1 || parallel) {
    return l10n.t(
      'Pods are available after they have been ready for {0} s. Updates wait until each new pod is available.',
      seconds,
    );
  }
  return l10n.t(
    'Each pod waits until the previous one has been ready for {0} s. Starting or updating all {1} pods takes at least {2} s.',
    seconds,
    replicas,
    seconds * (replicas - 1),
  );
}

function names({ replicas, first, last }: Numbers): string {
  return replicas === 1
    ? l10n.t('1 pod: {0}.', first)
    : l10n.t('{0} pods: {1} to {2}.', replicas, first, last);
}

function update(
  { name, replicas, start, first, last }: Numbers,
  { spec }: SetView,
  { version }: Target,
): string | undefined {
  const type = stringAt(spec, 'updateStrategy', 'type') || 'RollingUpdate';
  if (type === 'OnDelete') return l10n.t('Pods get a new revision only after you delete them.');
  if (type === 'Recreate') return recreate(version);
  if (type !== 'RollingUpdate') return undefined;
  const rollingUpdate = mapAt(spec, 'updateStrategy', 'rollingUpdate');
  const partition = integerIn(rollingUpdate, 'partition', 0);
  if (partition === undefined) return undefined;
  // The partition counts from `ordinals.start` (`stateful_set_control.go`).
  if (partition >= replicas) {
    return l10n.t(
      'No pod gets a new revision, because all ordinals are below the partition. The last pod is {0}.',
      last,
    );
  }
  if (partition <= 0 && replicas > 1 && integerIn(rollingUpdate, 'maxUnavailable', 1) !== 1) {
    return l10n.t(
      'Updates go from {0} down to {1}. If the cluster supports maxUnavailable, that many pods can be unavailable at once.',
      last,
      first,
    );
  }
  if (partition <= 0) {
    return replicas === 1
      ? l10n.t('An update re-creates {0}. No pod is available until the new one is ready.', first)
      : l10n.t(
          'Updates replace one pod at a time, from {0} down to {1}. Each new pod must be ready before the next one is replaced.',
          last,
          first,
        );
  }
  const from = code(podName(name, start + partition));
  return partition === replicas - 1
    ? l10n.t('Only {0} gets a new revision. The other pods keep the old one.', from)
    : l10n.t(
        'Only the pods from {1} down to {0} get a new revision. The other pods keep the old one.',
        from,
        last,
      );
}

function recreate(version: Version): string {
  const effect = l10n.t(
    'An update deletes all pods at once, and creates new ones after the last has ended. No pod is available in between.',
  );
  const requirement = l10n.t(
    'This requires Kubernetes 1.38, or 1.37 with feature gate StatefulSetRecreateStrategy.',
  );
  return version < 38 ? `${effect} ${requirement}` : effect;
}

function claims({ name, start, replicas }: Numbers, { claimTemplates }: SetView): string | undefined {
  const templates = claimTemplates.flatMap((template) => template.name ?? []);
  if (templates.length === 0) return undefined;
  const all = templates.flatMap((template) =>
    Array.from({ length: Math.min(replicas, most) }, (_, i) => code(claimName(template, name, start + i))),
  );
  return listText(all.slice(0, most), replicas * templates.length - most);
}

function whenDeleted(numbers: Numbers, set: SetView): string | undefined {
  const which = claims(numbers, set);
  if (which === undefined) return undefined;
  return stringAt(set.spec, 'persistentVolumeClaimRetentionPolicy', 'whenDeleted') === 'Delete'
    ? l10n.t('Deleting the StatefulSet also deletes these volume claims and their data: {0}.', which)
    : l10n.t(
        'Deleting the StatefulSet keeps these volume claims: {0}. A new StatefulSet with the same name reuses them.',
        which,
      );
}

function whenScaled(numbers: Numbers, set: SetView): string | undefined {
  if (set.claimTemplates.length === 0) return undefined;
  return stringAt(set.spec, 'persistentVolumeClaimRetentionPolicy', 'whenScaled') === 'Delete'
    ? l10n.t(
        'Scaling down also deletes the volume claims and data of the removed pods, starting with {0}.',
        numbers.last,
      )
    : l10n.t('Scaling down keeps the volume claims of the removed pods. Scaling up reuses them.');
}

function dnsNames(
  { name, start, replicas }: Numbers,
  { serviceName, namespace }: SetView,
  { domain }: Target,
): string | undefined {
  const service = serviceName?.value;
  if (typeof service !== 'string' || service === '') return undefined;
  const place = `${service}.${namespace ?? 'NAMESPACE'}.svc.${domain}`;
  const pods = Array.from(
    { length: Math.min(replicas, most) },
    (_, i) => `- ${code(`${podName(name, start + i)}.${place}`)}`,
  );
  const more = replicas > most ? `\n- ${l10n.t('and {0} more', replicas - most)}` : '';
  return `${l10n.t('DNS names of the pods:')}\n\n${pods.join('\n')}${more}`;
}

export type FieldDocs = Readonly<Record<string, Readonly<Record<string, string>>>>;

export interface Hover {
  readonly range: TextRange;
  /** The sections of the hover. VS Code shows a line between them. */
  readonly markdown: readonly string[];
}

export function hoverAt(
  manifest: Manifest,
  offset: number,
  docs: FieldDocs,
  domain?: string,
  version = newestVersion,
): Hover | undefined {
  const place = nodeAt(manifest, offset);
  const object = place?.object;
  if (!place || !object) return undefined;
  const range = tokenAt(place);
  const path = stepsWithin(object, place.node);
  if (!range || path.length === 0) return undefined;
  const type = objectType(object.apiVersion, object.kind);
  const schema = type === undefined ? undefined : placeAt(type, path);
  // User-defined keys, such as label names, have no documentation.
  const field = schema?.field.name === path.findLast((step) => typeof step === 'string') ? schema : undefined;
  const parts = [
    field ? fieldText(field, docs) : undefined,
    describeEffect(object, path, place.node, { domain: clusterDomain(domain), version }),
  ];
  const markdown = parts.filter((part) => part !== undefined);
  return markdown.length > 0 ? { range, markdown } : undefined;
}

function tokenAt({ node, onKey }: NodeAtOffset): TextRange | undefined {
  if (onKey) return entryOf(node)?.keyRange;
  return node.type === 'scalar' && node.range.end > node.range.start ? node.range : undefined;
}

function fieldText({ field, owner }: SchemaPlace, docs: FieldDocs): string {
  const fallback = defaultOf(owner, field.name);
  const facts = [
    `**${prose(field.name)}** · \`${typeText(field)}\``,
    ...(isRequired(owner, field) ? [l10n.t('required')] : []),
    ...(field.since === undefined ? [] : [l10n.t('since Kubernetes {0}', versionText(field.since))]),
    ...(fallback === undefined ? [] : [l10n.t('default {0}', `\`${fallback}\``)]),
  ];
  const text = docText(`${owner}.${field.name}`, docs);
  return text === undefined ? facts.join(' · ') : `${facts.join(' · ')}\n\n${text}`;
}

/** Returns the documentation of a field (`Type.field`) as Markdown. */
export function docText(name: string, docs: FieldDocs): string | undefined {
  const [type = '', key = ''] = name.split('.');
  const text = docs[type]?.[key];
  return text === undefined ? undefined : prose(text);
}

function describeEffect(object: KubeObject, path: Path, node: YamlNode, target: Target): string | undefined {
  if (object.kind === 'Secret') return secretText(path, node);
  const tolerations = path.indexOf('tolerations');
  if (tolerations >= 0 && path.length > tolerations + 1) {
    return explainToleration(at(object.node, ...path.slice(0, tolerations + 2)), object.kind);
  }
  if (tolerations >= 0 && node.type === 'seq') {
    const each = node.items.map((item) => explainToleration(item.value, object.kind));
    const bullets = each.filter((text) => text !== undefined).map((text) => `- ${text}`);
    return bullets.join('\n') || undefined;
  }
  const set = path[0] === 'spec' ? setOf(object) : undefined;
  if (!set) return undefined;
  const field = path.slice(1).join('.');
  return set.kind === 'StatefulSet' ? explainStatefulSet(set, field, target) : explainDaemonSet(set, field);
}

/** Returns the size of a Secret's value, never the value itself. */
function secretText(path: Path, node: YamlNode): string | undefined {
  if (path.length !== 2 || node.type !== 'scalar' || typeof node.value !== 'string') return undefined;
  const size = secretSize(path, node.value);
  if (size === undefined) return undefined;
  return size === 1 ? l10n.t('1 byte decoded') : l10n.t('{0} bytes decoded', size);
}

function secretSize([field]: Path, value: string): number | undefined {
  if (field === 'stringData') return new TextEncoder().encode(value).length;
  if (field === 'data' && base64Stop(value) === undefined) return decodedSize(value);
  return undefined;
}

const controlPlane = { key: 'node-role.kubernetes.io/control-plane', value: '', effect: 'NoSchedule' };

/** Describes the effect of a DaemonSet's update strategy, as Markdown (pkg/controller/daemon/update.go). */
function explainDaemonSet({ spec }: SetView, field: string): string | undefined {
  if (!/^updateStrategy(?:\.|$)/.test(field)) return undefined;
  if (stringAt(spec, 'updateStrategy', 'type') === 'OnDelete') {
    return l10n.t('Pods get a new revision only after you delete them.');
  }
  const amount = (key: string, unset: string): string => {
    const node = given(spec, 'updateStrategy', 'rollingUpdate', key);
    return node?.type === 'scalar' ? node.text : unset;
  };
  const surge = amount('maxSurge', '0');
  if (!/^0%?$/.test(surge)) {
    return l10n.t(
      'Updates start new pods before they stop the old ones, at most {0} at a time. An old pod stops when the new one is ready.',
      code(surge),
    );
  }
  return l10n.t(
    'Updates replace at most {0} pods at a time. Their nodes have no ready pod in the meantime.',
    code(amount('maxUnavailable', '1')),
  );
}

function explainToleration(node: YamlNode | undefined, kind: string): string | undefined {
  const toleration: Toleration = {
    key: stringAt(node, 'key'),
    operator: stringAt(node, 'operator'),
    value: stringAt(node, 'value'),
    effect: stringAt(node, 'effect'),
  };
  if (node?.type !== 'map' || node.entries.length === 0) return undefined;
  const sentences = [where(toleration, kind)];
  const seconds = scalarAt(node, 'tolerationSeconds')?.value;
  const isDefault = kind === 'DaemonSet' && DEFAULT_TOLERATIONS.some((added) => isSame(added, toleration));
  if (isDefault) sentences.push(l10n.t('The DaemonSet controller adds this toleration automatically.'));
  if (toleration.effect === 'NoExecute' && typeof seconds === 'number') {
    sentences.push(
      isDefault
        ? l10n.t('The controller also removes tolerationSeconds, so this value has no effect.')
        : l10n.t('Pods are evicted {0} s after the taint is added.', seconds),
    );
  }
  return sentences.join(' ');
}

/**
 * Returns whether the DaemonSet controller overwrites a toleration (AddOrUpdateTolerationInPodSpec in
 * pkg/apis/core/v1/helper).
 */
function isSame(own: Toleration, written: Toleration): boolean {
  return own.key === written.key && own.effect === written.effect && written.operator === 'Exists';
}

function where(toleration: Toleration, kind: string): string {
  const { key, value, effect, operator } = toleration;
  const agent = kind === 'DaemonSet';
  if (!key) {
    if (operator !== 'Exists') return l10n.t('Without a key, the operator must be Exists.');
    if (!effect) {
      return agent
        ? l10n.t(
            'Tolerates all taints. Pods run on all nodes that match the node selector and affinity, including control-plane nodes.',
          )
        : l10n.t('Tolerates all taints. Pods can run on all nodes, including control-plane nodes.');
    }
    const all = l10n.t('Tolerates all taints with the effect {0}.', code(effect));
    return tolerates(toleration, controlPlane) ? `${all} ${onControlPlane(agent)}` : all;
  }
  if (tolerates(toleration, controlPlane)) return onControlPlane(agent);
  const taint = operator === 'Exists' ? key : `${key}=${value ?? ''}`;
  const shown = code(effect ? `${taint}:${effect}` : taint);
  return agent
    ? l10n.t('Pods also run on nodes with the taint {0}.', shown)
    : l10n.t('Pods can also run on nodes with the taint {0}.', shown);
}

function onControlPlane(agent: boolean): string {
  return agent
    ? l10n.t('Pods also run on control-plane nodes.')
    : l10n.t('Pods can also run on control-plane nodes.');
}
