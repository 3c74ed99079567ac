import * as l10n from '@vscode/l10n';
import { sentence } from '../../base/text.ts';
import { lookUpCause } from '../../state/causes/cause.ts';
import { resourceNames } from '../../state/causes/stages/creation.ts';
import type { MemberCommands } from '../../systems/definition.ts';
import { listMismatchText } from '../../systems/members.ts';
import {
  changeText,
  type FieldChange,
  namesText,
  objectsText,
  shortChangeText,
} from '../model/changeText.ts';
import type { Obstacle } from '../model/checks.ts';
import { defineRisk, type Names, type Objects, sentences, type Wording } from './riskType.ts';

/** Pods with the same obstacle. `positions` has their names, or for a DaemonSet their nodes. */
interface BlockedPods extends Obstacle {
  readonly set: string;
  readonly namespace?: string;
  /** True if the manifest has a controller or Job that may create a missing Secret or ConfigMap. */
  readonly appliesOtherWorkload?: boolean;
  readonly daemonSet: string | undefined;
  readonly positions: Names;
  readonly isLost: boolean;
  readonly keepsOldPod?: true;
}

interface AwaitedByRollout {
  readonly pods: readonly { readonly name: string; readonly node: string | undefined }[];
  readonly nodes: Names;
}

interface Outage {
  readonly kind: string;
  readonly set: string;
  readonly namespace?: string;
  readonly isTemporary: boolean;
  /** True if the pods are several members of a quorum. */
  readonly isQuorum?: boolean;
}

interface Quorum {
  readonly set: string;
  readonly namespace?: string;
  readonly ready: number;
  readonly members: number;
  /** The other sets with ready voters of the same system, which may belong to the same quorum. */
  readonly peers: Names;
}

export const availabilityRiskTypes = {
  'no-ready-pod': defineRisk<Outage>({
    meaning: 'No pod of a remaining workload stays ready',
    level: 'availability',
    message: ({ kind, set, isTemporary }) =>
      isTemporary
        ? l10n.t('{0} {1} will have no ready pod until a new one has started.', kind, set)
        : l10n.t('No pod of {0} will be ready.', set),
    headline: ({ set, isTemporary }) =>
      isTemporary ? l10n.t('{0} is down until a new pod is ready.', set) : l10n.t('{0} goes down.', set),
    outcome: ({ isTemporary }) => ({
      kind: 'down',
      reason: '',
      ...(isTemporary && { rank: 1, isBrief: true, aside: l10n.t('until a new pod is ready') }),
    }),
  }),
  majority: defineRisk<Quorum>({
    meaning: 'Half or fewer of the members of a quorum system, such as ZooKeeper or etcd, stay ready',
    level: 'availability',
    headline: ({ set, peers }) =>
      peers.length > 0 ? l10n.t('{0} may lose its quorum.', set) : l10n.t('{0} will lose its quorum.', set),
    message: (quorum) =>
      quorum.peers.length > 0
        ? sharedQuorumText(quorum)
        : l10n.t(
            'StatefulSet {0} will lose its quorum: {1} of {2} ready pods is not a majority.',
            quorum.set,
            quorum.ready,
            quorum.members,
          ),
    outcome: (quorum) => ({
      kind: 'noQuorum',
      rank: Number(quorum.peers.length > 0),
      aside: l10n.t('{0} of {1} ready', quorum.ready, quorum.members),
      reason:
        quorum.peers.length > 0
          ? sharedQuorumText(quorum)
          : l10n.t('Only {0} of {1} will be ready.', quorum.ready, quorum.members),
    }),
  }),
  'half-ready': defineRisk<Quorum>({
    meaning: 'Half of the members stay ready, and another workload, such as an arbiter, may break the tie',
    level: 'availability',
    message: sharedQuorumText,
  }),
  'separate-servers': defineRisk<{ set: string; title: string; replicas: number; isCertain: boolean }>({
    meaning: 'More replicas are separate servers with their own data, such as two PostgreSQL primaries',
    level: 'availability',
    message: ({ set, title, replicas, isCertain }) =>
      isCertain
        ? l10n.t(
            "{0}: The pods will be {1} separate {2} servers that don't share their data. A Service can send clients to any of them.",
            set,
            replicas,
            title,
          )
        : l10n.t(
            "{0}: Unless a script or file sets up replication, the pods will be {1} separate {2} servers that don't share their data.",
            set,
            replicas,
            title,
          ),
  }),
  members: defineRisk<
    { set: string; replicas: number; list?: { variable: string; count: number } } & MemberCommands
  >({
    meaning: "The [system's members](systems.md#scaling) don't follow the number of replicas",
    level: 'availability',
    message: ({ set, replicas, list, add, move, remove }) =>
      sentences(
        `${set}:`,
        list && listMismatchText(list, replicas),
        add && l10n.t('New pods don\'t become members until you add them with "{0}".', add),
        move && l10n.t('Removed pods keep their share of the data. First move it with "{0}".', move),
        remove && l10n.t('Removed pods count as failed members. First remove them with "{0}".', remove),
      ),
  }),
  budget: defineRisk<{ budget: string; needed: number; ready: number }>({
    meaning: 'A PodDisruptionBudget will be violated',
    level: 'availability',
    message: ({ budget, needed, ready }) =>
      l10n.t(
        'PodDisruptionBudget {0} will be violated. Ready pods: {1} required, {2} left.',
        budget,
        needed,
        ready,
      ),
  }),
  primary: defineRisk<Objects>({
    meaning: 'The [primary](plans.md#roles) will be deleted or re-created, while its workload stays',
    level: 'availability',
    message: ({ objects }) =>
      l10n.t('The primary is affected: {0}. Writes can fail until there is a new one.', objectsText(objects)),
  }),
  revision: defineRisk<Objects & { changes: readonly FieldChange[]; isResumed: boolean }>({
    meaning: 'Pods get a template that was waiting for them, such as a held update',
    level: 'availability',
    message: ({ objects, changes }) =>
      l10n.t('Re-creating {0} applies another revision: {1}.', objectsText(objects), changeText(changes)),
    outcome: ({ objects, changes, isResumed }) => ({
      reason: isResumed
        ? undefined
        : l10n.t(
            'An unfinished rollout also changes {0}: {1}.',
            objectsText(objects),
            shortChangeText(changes),
          ),
    }),
  }),
  downgrade: defineRisk<Objects & { set: string; namespace?: string; changes: readonly FieldChange[] }>({
    meaning: 'A pod below the partition is re-created with an older revision than it has',
    level: 'availability',
    headline: ({ objects }) => l10n.t('{0} will get an older revision.', objectsText(objects, 3)),
    message: ({ objects, changes }) =>
      l10n.t(
        'Because of the partition, {0} will get an older revision: {1}.',
        objectsText(objects),
        changeText(changes),
      ),
    outcome: ({ changes }) => ({
      reason: l10n.t('The partition undoes the update: {0}.', shortChangeText(changes)),
    }),
  }),
  obstacle: defineRisk<BlockedPods>({
    meaning: "A pod won't come back, or a [new pod](plan-reference.md#new-pods) won't start",
    level: 'availability',
    headline: (pods) => (pods.isLost && !pods.awaitsUncordon ? obstacleText(pods) : undefined),
    message: (pods) => sentences(obstacleText(pods), peerText(pods), obstacleRemedy(pods)),
    outcome: obstacleOutcome,
  }),
  'ordered-return': defineRisk<Objects & { first: string }>({
    meaning: 'With OrderedReady, deleted pods return only after the lowest of them is ready',
    level: 'availability',
    headline: ({ objects, first }) => waitingText(objectsText(objects, 3), first),
    outcome: ({ objects, first }) => ({
      kind: 'staysDown',
      names: objects.map(({ name }) => name),
      aside: l10n.t('until {0} is ready', first),
      reason: '',
      wayOut: l10n.t(
        "Pods return one at a time. If {0} can't get ready without its peers, delete only {0}.",
        first,
      ),
    }),
  }),
  excluded: defineRisk<{ set: string; nodes: Names }>({
    meaning: 'A node loses its pod of a DaemonSet, and is excluded from getting a new one',
    level: 'availability',
    headline: ({ set, nodes }) => l10n.t("{0} won't come back on {1}.", set, namesText(nodes, 3)),
    outcome: ({ set, nodes }) => ({
      kind: 'staysDown',
      names: [l10n.t('{0} on {1}', set, namesText(nodes, 3))],
      reason: l10n.t('Taints, or its node selector or affinity, exclude it there.'),
    }),
  }),
  mutation: defineRisk<{ kind: string; name: string; changes: readonly FieldChange[]; isInSpec: boolean }>({
    meaning: 'Admission changes more than the steps do. The effects include it',
    level: ({ isInSpec }) => (isInSpec ? 'availability' : 'other'),
    losesData: false,
    headline: ({ isInSpec }) => (isInSpec ? l10n.t('Admission changes more than you asked for.') : undefined),
    message: ({ kind, name, changes }) =>
      l10n.t('Admission also changes {0} {1}: {2}.', kind, name, changeText(changes)),
  }),
  'claim-template': defineRisk<Objects & { set: string }>({
    meaning: 'The rollout stops, because running pods lack a claim',
    level: 'availability',
    message: ({ set, objects }) =>
      l10n.t(
        "Running pods can't get a new volume, so {0} makes no progress until you delete these pods, the lowest ordinal first: {1}.",
        set,
        objectsText(objects),
      ),
  }),
  'host-port': defineRisk<{ set: string; port: number }>({
    meaning: "New pods can't start, because the old ones have their port",
    level: 'availability',
    message: ({ set, port }) =>
      l10n.t(
        "The new pods of {0} can't start, because the old ones use host port {1}. Set maxSurge to 0 and maxUnavailable to 1.",
        set,
        port,
      ),
  }),
  'name-taken': defineRisk<Objects & { set: string }>({
    meaning: "Pods can't be created, because others have their names",
    level: 'availability',
    headline: ({ set }) => l10n.t("{0} can't create some of its pods.", set),
    message: ({ set, objects }) =>
      l10n.t(
        "{0} makes no progress, because these pods have its names but don't belong to it: {1}. Restore their labels or delete them.",
        set,
        objectsText(objects),
      ),
  }),
  'network-plugin': defineRisk<{ set: string; nodes: Names }>({
    meaning: 'A node loses the pod of its network plugin, such as Cilium, and gets no new one that works',
    level: 'availability',
    outcome: ({ set }) => ({
      kind: 'down',
      rank: -1,
      aside: l10n.t('the network plugin'),
      reason: l10n.t(
        "Without network plugin {0}, new pods there may not start, and its routes and network policies aren't updated.",
        set,
      ),
    }),
    headline: ({ set, nodes }) =>
      l10n.t('Pods on {0} may lose their network.', namesText(nodes, 3) || l10n.t('the nodes of {0}', set)),
  }),
  'object-in-use': defineRisk<Objects & { kind: string; name: string }>({
    meaning: 'A remaining workload uses a deleted ServiceAccount, ConfigMap, Secret or governing Service',
    level: 'availability',
    message({ kind, name, objects }) {
      const users = namesText(objects.map((user) => `${user.kind} ${user.name}`));
      return kind === 'Service'
        ? l10n.t('Without Service {0}, the pods of {1} lose their DNS names.', name, users)
        : l10n.t('{0} {1} is still used by {2}. Without it, new pods may not start.', kind, name, users);
    },
  }),
  'binding-lost': defineRisk<Objects & { kind: string; name: string; namespace: string; account: string }>({
    meaning:
      "A running workload loses a role, because a binding's subjects change, or it or its role is deleted",
    level: 'availability',
    headline: ({ objects }) =>
      objects.length > 0 ? l10n.t('A running workload loses permissions.') : undefined,
    message({ kind, name, namespace, account, objects }) {
      const users = namesText(
        objects.map((user) => `${user.kind} ${user.name}`),
        3,
      );
      return objects.length > 0
        ? l10n.t(
            '{0} {1} will no longer grant its role to {2} in namespace {3}.',
            kind,
            name,
            users,
            namespace,
          )
        : l10n.t(
            "Couldn't check which workloads use ServiceAccount {0}, which loses the role of {1} {2}.",
            `${namespace}/${account}`,
            kind,
            name,
          );
    },
  }),
  'no-endpoints': defineRisk<Objects & { service: string; hasOthers: boolean }>({
    meaning: 'A Service stops selecting pods, because their labels or its selector change',
    level: 'availability',
    message: ({ service, objects, hasOthers }) =>
      hasOthers
        ? l10n.t('Service {0} will no longer select {1}.', service, objectsText(objects))
        : l10n.t(
            'Service {0} will have no endpoints: it will no longer select {1}.',
            service,
            objectsText(objects),
          ),
    outcome: ({ service, hasOthers }) =>
      hasOthers ? {} : { kind: 'down', names: [`Service ${service}`], aside: l10n.t('no endpoints') },
  }),
  'waits-for-node': defineRisk<{ nodes: Names; delaysSuccessor: boolean }>({
    meaning: 'The remaining effects are _delayed_ until a node is ready',
    level: 'availability',
    headline: ({ delaysSuccessor }) =>
      delaysSuccessor ? l10n.t("A pod won't come back while a node isn't ready.") : undefined,
    message: ({ nodes }) =>
      nodes.length === 1
        ? l10n.t("The change can't finish while node {0} isn't ready.", namesText(nodes))
        : l10n.t("The change can't finish while these nodes aren't ready: {0}.", namesText(nodes)),
  }),
  'waits-for-pod': defineRisk<{ pods: Names }>({
    meaning: 'The remaining effects are _delayed_ until a pod is ready',
    level: 'availability',
    message: ({ pods }) =>
      pods.length === 1
        ? l10n.t("The change can't finish while pod {0} isn't ready.", namesText(pods))
        : l10n.t("The change can't finish while these pods aren't ready: {0}.", namesText(pods)),
  }),
  'rollout-waits': defineRisk<AwaitedByRollout>({
    meaning:
      "An earlier rollout is stuck. Its remaining effects are _delayed_, and don't follow from the change",
    level: 'other',
    message: rolloutConditionText,
  }),
  finalizer: defineRisk<Objects & { finalizer: string }>({
    meaning: 'The remaining effects are _delayed_ until a finalizer is removed',
    level: 'availability',
    message: ({ finalizer, objects }) =>
      l10n.t(
        'Finalizer {0} keeps {1} Terminating, even after a forced deletion, until its controller has cleaned up. That may delete more than is listed here.',
        finalizer,
        objectsText(objects),
      ),
  }),
  'resize-lost': defineRisk<Objects & { changes: readonly FieldChange[] }>({
    meaning: 'A pod was resized in place, and the re-created pod gets the resources of the template',
    level: 'availability',
    message: ({ objects, changes }) =>
      l10n.t(
        'The in-place resize of {0} is lost: {1}. To keep it, change the template.',
        objectsText(objects),
        changeText(changes),
      ),
  }),
};

function sharedQuorumText({ set, ready, members, peers }: Quorum): string {
  return sentences(
    ready === 1
      ? l10n.t('1 of {0} pods stays ready in {1}.', members, set)
      : l10n.t('{0} of {1} pods stay ready in {2}.', ready, members, set),
    l10n.t('A majority needs members elsewhere, perhaps in {0}.', namesText(peers, 3)),
  );
}

function peerText({ peer }: BlockedPods): string {
  return peer ? l10n.t('{0} already fails this way.', peer) : '';
}

function obstacleOutcome(pods: BlockedPods): Wording {
  const names = pods.daemonSet === undefined ? pods.positions : [blockedPodsText(pods)];
  const wayOut = obstacleRemedy(pods);
  if (pods.awaitsUncordon)
    return { kind: pods.lacksRoom ? 'waitsForRoom' : 'waitsForNode', names, reason: '' };
  if (!pods.isLost) return { names, reason: sentences(obstacleText(pods), peerText(pods)), wayOut };
  return {
    kind: 'staysDown',
    names,
    aside:
      pods.reason.type === 'waitsForOrdinal'
        ? l10n.t('until {0} is ready', pods.reason.pod)
        : lookUpCause(pods.reason).summary,
    reason: peerText(pods),
    wayOut,
  };
}

function rolloutConditionText({ pods, nodes }: AwaitedByRollout): string {
  const [pod, secondPod] = pods;
  if (nodes.length > 0)
    return nodes.length === 1 && !pod
      ? l10n.t('If node {0} becomes ready, the rollout goes on.', namesText(nodes))
      : l10n.t("If the nodes and pods that aren't ready recover, the rollout goes on.");
  if (!pod || secondPod) return l10n.t("If the pods that aren't ready recover, the rollout goes on.");
  return pod.name.endsWith('*')
    ? l10n.t('If the new pod on node {0} becomes ready, the rollout goes on.', pod.node ?? '')
    : l10n.t('If {0} becomes ready, the rollout goes on.', pod.name);
}

function waitingText(pods: string, awaited: string): string {
  return l10n.t("{0} won't come back until {1} is ready.", pods, awaited);
}

/** Returns the missing Secret or ConfigMap if the manifest itself may provide it later. */
function awaitedObject({ reason, appliesOtherWorkload }: BlockedPods): string | undefined {
  const { code, values } = lookUpCause(reason);
  const { kind = '', name = '' } = values;
  const isMissing = code === 'object-missing' && ['Secret', 'ConfigMap'].includes(kind);
  return isMissing && appliesOtherWorkload ? `${kind} "${name}"` : undefined;
}

function obstacleRemedy(pods: BlockedPods): string | undefined {
  if (awaitedObject(pods)) return l10n.t('Another workload of the manifest may create it.');
  const { reason } = pods;
  const { remedy, hasNoRemedy, hasExited } = lookUpCause(reason);
  // The remedy for a crash depends on the log, which only the pod's row has read.
  const needsLog = hasExited && reason.type === 'container' && !reason.memoryLimit;
  return reason.type === 'waitsForOrdinal' || hasNoRemedy || needsLog ? undefined : remedy;
}

function blockedPodsText({ daemonSet, positions, keepsOldPod }: BlockedPods): string {
  const names = namesText(positions, 3);
  if (daemonSet === undefined) return names;
  return keepsOldPod
    ? l10n.t('The new pod of {0} on {1}', daemonSet, names)
    : l10n.t('{0} on {1}', daemonSet, names);
}

function obstacleText(pods: BlockedPods): string {
  const { reason, peer, lacksNode, isLost } = pods;
  const subject = blockedPodsText(pods);
  if (reason.type === 'waitsForOrdinal') return waitingText(subject, reason.pod);
  if (pods.lacksRoom) return l10n.t('{0} will wait until there is room, or a node is added.', subject);
  if (pods.awaitsUncordon) return l10n.t('{0} will wait until the node is uncordoned.', subject);
  const awaited = awaitedObject(pods);
  if (awaited && isLost) return l10n.t("{0} won't come back until {1} exists.", subject, awaited);
  if (awaited) return l10n.t('{0} will wait until {1} exists.', subject, awaited);
  const { code, values, summary } = lookUpCause(reason);
  if (code === 'quota-exceeded' && isLost && peer === undefined)
    return l10n.t(
      "{0} won't come back, because the quota for {1} is too low.",
      subject,
      resourceNames(values['amounts'] ?? ''),
    );
  const cause = sentence(summary);
  if (peer !== undefined) {
    return isLost
      ? l10n.t("{0} probably won't come back: {1}", subject, cause)
      : l10n.t("{0} probably won't start: {1}", subject, cause);
  }
  if (lacksNode) {
    return isLost
      ? l10n.t("{0} won't come back on the current nodes: {1}", subject, cause)
      : l10n.t("{0} won't start on the current nodes: {1}", subject, cause);
  }
  return isLost
    ? l10n.t("{0} won't come back: {1}", subject, cause)
    : l10n.t("{0} won't start: {1}", subject, cause);
}
