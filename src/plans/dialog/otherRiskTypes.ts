import * as l10n from '@vscode/l10n';
import { namesText, objectLabel, objectsText } from '../model/changeText.ts';
import { defineRisk, type Names, type Objects, type RiskLevel, sentences } from './riskType.ts';

/** Something that a plan couldn't check. */
type Unknown =
  /** `endangers` is what depends on these kinds in this plan. */
  | { type: 'kinds'; resources: Names; isForbidden: boolean; hasFailed?: boolean; endangers: RiskLevel }
  /** Unless the server `hasFailed`, the reason is the user's role or the change, such as a new namespace. */
  | {
      type: 'new-pods';
      permissions: Names;
      hasFailed: boolean;
      includesAdmission: boolean;
      includesPlacement: boolean;
    }
  | { type: 'admission' | 'version' }
  | ({ type: 'replicas' | 'claimRef' | 'eviction' | 'secret' } & Objects)
  | ({ type: 'owners'; dependent: string } & Objects);

type ReasonToKeep =
  | ({ type: 'contents' } & Objects)
  | { type: 'denied' | 'unreadable' }
  | { type: 'unchecked'; resources: Names }
  | { type: 'password'; secret: string };

export const otherRiskTypes = {
  autoscaler: defineRisk<{ name: string; isKeda: boolean }>({
    meaning: 'An autoscaler may revert the number of replicas',
    level: 'other',
    message: ({ name, isKeda }) =>
      isKeda
        ? l10n.t(
            'KEDA may revert this change with HorizontalPodAutoscaler {0}. Change or pause its ScaledObject instead.',
            name,
          )
        : l10n.t(
            'HorizontalPodAutoscaler {0} may revert this change. Change its minReplicas or maxReplicas instead.',
            name,
          ),
  }),
  'pod-security-relaxed': defineRisk<{ namespace: string }>({
    meaning: 'An existing namespace may get a less strict Pod Security level',
    level: 'other',
    headline: ({ namespace }) => l10n.t('This may relax Pod Security in {0}.', namespace),
    message: ({ namespace }) =>
      l10n.t(
        'Namespace {0} already exists, and the change affects all of its pods. To keep its policy, leave the Namespace object out.',
        namespace,
      ),
  }),
  'count-not-noted': defineRisk<{ name: string; replicas: number }>({
    meaning:
      "_Scale_ to 0 can't note the count, because of a missing permission, admission or a failed request",
    level: 'other',
    message: ({ name, replicas }) =>
      l10n.t(
        "Remember the count of {0}, which is {1}: Kube Sets can't note it in an annotation.",
        name,
        replicas,
      ),
  }),
  'namespace-kept': defineRisk<{ name: string; reason: ReasonToKeep }>({
    meaning: 'A deletion leaves out a Namespace of the files',
    level: 'other',
    message: ({ name, reason }) => keptNamespaceText(name, reason),
    outcome: () => ({ rank: -1 }),
  }),
  'secret-owned': defineRisk<{ name: string; owner: string; keys: Names }>({
    meaning: 'A Secret lacks keys that would be generated, but belongs to an operator or another tool',
    level: 'other',
    message: ({ name, owner, keys }) =>
      l10n.t(
        "Secret {0} belongs to {1}, so its missing keys aren't generated: {2}.",
        name,
        owner,
        namesText(keys, 3),
      ),
  }),
  'network-pause': defineRisk<{ set: string }>({
    meaning: 'A ready pod of a network plugin is replaced',
    level: 'other',
    message: ({ set }) =>
      l10n.t(
        'While network plugin {0} is down on a node, new pods there may have to wait. Running pods usually keep their network.',
        set,
      ),
  }),
  'in-progress': defineRisk<{ set: string }>({
    meaning: 'A rollout is in progress, and the effects include the rest of it',
    level: 'other',
    message: ({ set }) => l10n.t('A rollout of {0} is in progress. The plan includes the rest of it.', set),
  }),
  'not-applied': defineRisk<{ label: string }>({
    meaning: 'An object of the manifest is being deleted, and is skipped',
    level: 'other',
    headline: () => l10n.t('Not all objects are applied.'),
    message: ({ label }) => l10n.t('{0} is being deleted. Apply the manifest again when it is gone.', label),
  }),
  'not-updated': defineRisk<Objects & { set: string; partition?: number }>({
    meaning: 'A partition or the strategy `OnDelete` leaves pods as they are',
    level: 'other',
    message: ({ set, partition, objects }) =>
      partition === undefined
        ? l10n.t('The update strategy of {0} is OnDelete: each pod is updated only after you delete it.', set)
        : l10n.t("{0} won't be updated: the partition is {1}.", objectsText(objects), partition),
  }),
  'hold-stays': defineRisk<{ set: string }>({
    meaning: 'A rollback leaves the partition as it is',
    level: 'other',
    message: ({ set }) =>
      l10n.t('{0} stays on hold, also for its next change. Continue Rollout ends the hold.', set),
  }),
  'config-in-use': defineRisk<Objects & { missing: readonly string[] }>({
    meaning: 'Workloads use the edited ConfigMap',
    level: 'other',
    headline: ({ missing: [key] }) => key && l10n.t('New pods can\'t start without the key "{0}".', key),
    message: ({ objects }) =>
      l10n.t('Used by {0}.', namesText(objects.map(({ kind, name }) => `${kind} ${name}`))),
  }),
  'credentials-deleted': defineRisk<Objects>({
    meaning: 'A workload is deleted with a Secret that it uses, but its claims stay',
    level: 'other',
    message: ({ objects }) =>
      objects.length === 1
        ? l10n.t('Keep a copy of Secret {0}: you may need it to access the data again.', objectsText(objects))
        : l10n.t(
            'Keep a copy of Secrets {0}: you may need them to access the data again.',
            objectsText(objects),
          ),
    outcome: () => ({ kind: 'wayOut' }),
  }),
  'stale-environment': defineRisk<Objects & { kind: string; name: string }>({
    meaning: 'Pods keep the old values of a ConfigMap or Secret until they restart',
    level: 'other',
    message: ({ objects, kind, name }) =>
      l10n.t(
        'The pods of {0} keep the old values of {1} {2} until you restart them.',
        objectsText(objects),
        kind,
        name,
      ),
  }),
  preemption: defineRisk<Objects>({
    meaning: 'New pods may evict pods with a lower priority. Only in the dialog if a claim would go, too',
    level: ({ objects }) => (objects.length > 0 ? 'data' : 'detail'),
    losesData: ({ objects }) => objects.length > 0,
    message: ({ objects }) =>
      sentences(
        l10n.t('If no node has room, the new pods evict pods with a lower priority.'),
        objects.length > 0 &&
          l10n.t('These volume claims are being deleted, and would go with them: {0}.', objectsText(objects)),
      ),
  }),
  warning: defineRisk<{ warning: string }>({
    meaning: 'The server has sent a warning',
    level: 'other',
    message: ({ warning }) => l10n.t('Warning from the server: {0}', warning),
  }),
  unchecked: defineRisk<Unknown>({
    meaning:
      "Something [couldn't be checked](plan-reference.md#if-a-check-fails): a permission is missing, or a request failed",
    level: uncheckedLevel,
    losesData: (unknown) => uncheckedLevel(unknown) === 'data',
    message: uncheckedText,
    outcome: (unknown) => (['data', 'detail'].includes(uncheckedLevel(unknown)) ? {} : { kind: 'unchecked' }),
  }),
};

function keptNamespaceText(name: string, reason: ReasonToKeep): string {
  switch (reason.type) {
    case 'contents': {
      const labels = reason.objects.map(({ kind, name: own }) => `${kind} ${own}`);
      return l10n.t('Namespace {0} stays, because it also has {1}.', name, namesText(labels, 4));
    }
    case 'denied':
      return l10n.t("Namespace {0} stays, because you aren't allowed to delete it.", name);
    case 'unreadable':
      return l10n.t("Namespace {0} stays, because you don't have permission to read it.", name);
    case 'unchecked':
      return l10n.t(
        "Namespace {0} stays, because its {1} couldn't be checked.",
        name,
        namesText(reason.resources, 3),
      );
    case 'password':
      return l10n.t(
        'Namespace {0} stays, because a retained volume needs the password in Secret {1}.',
        name,
        reason.secret,
      );
  }
}

function uncheckedLevel(unknown: Unknown): RiskLevel {
  if (unknown.type === 'kinds') return unknown.endangers;
  if (unknown.type === 'new-pods') return unknown.hasFailed ? 'other' : 'detail';
  return ['admission', 'version', 'eviction', 'secret'].includes(unknown.type) ? 'other' : 'data';
}

function unreadKindsText({
  resources,
  endangers,
  isForbidden,
  hasFailed,
}: Unknown & { type: 'kinds' }): string {
  const kinds = namesText(resources, endangers === 'detail' ? Infinity : 3);
  if (isForbidden) return l10n.t("Couldn't check {0}: no permission.", kinds);
  return hasFailed
    ? l10n.t("Couldn't check {0}: a request failed.", kinds)
    : l10n.t("Couldn't check all {0}.", kinds);
}

function uncheckedText(unknown: Unknown): string {
  const names = 'objects' in unknown ? namesText(unknown.objects.map(objectLabel)) : '';
  switch (unknown.type) {
    case 'kinds':
      return sentences(
        unreadKindsText(unknown),
        unknown.endangers === 'data' && l10n.t('The change may delete data.'),
      );
    case 'version':
      return l10n.t("Couldn't check the version of Kubernetes.");
    case 'new-pods':
      return unknown.hasFailed || unknown.permissions.length === 0
        ? l10n.t("Couldn't check whether new pods can start.")
        : l10n.t(
            "Couldn't check whether new pods can start: no permission to {0}.",
            namesText(unknown.permissions),
          );
    case 'admission':
      return l10n.t("Couldn't check whether admission accepts all steps.");
    case 'replicas':
      return l10n.t('{0} has too many replicas to predict what happens to its pods.', names);
    case 'eviction':
      return l10n.t("Couldn't check whether {0} can be evicted: no permission.", names);
    case 'secret':
      return l10n.t("Couldn't check or generate {0}. Pods can't start if it is missing.", names);
    case 'claimRef':
      return l10n.t(
        "Can't read the claim of {0}. Unless it has the UID in spec.claimRef, the volume is deleted with its data.",
        names,
      );
    case 'owners':
      return l10n.t(
        "Can't read the owners of {0}: {1}. If none exists with the UID in metadata.ownerReferences, the garbage collector deletes it.",
        unknown.dependent,
        names,
      );
  }
}
