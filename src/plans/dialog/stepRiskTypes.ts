import * as l10n from '@vscode/l10n';
import { namesText, objectsText } from '../model/changeText.ts';
import type { ObjectRef } from '../model/refs.ts';
import { defineRisk, type Names, type Objects, sentences } from './riskType.ts';

export interface NewClaim {
  readonly claim: string;
  readonly source?: Partial<ObjectRef>;
  /** Set if its storage class couldn't be read. The name of the default class is unknown, too. */
  readonly unreadClass?: { readonly name: string | undefined };
}

interface EmptyVolume {
  readonly claims: readonly NewClaim[];
  readonly pod: string;
  readonly set: string;
  readonly isAlone: boolean;
  /** The name of the system, if each pod is a separate server. */
  readonly title?: string;
  readonly isCertain?: boolean;
}

interface ImmutableChange {
  readonly set: string;
  readonly addsTemplate: boolean;
  readonly changesTemplate: boolean;
  readonly changesClass?: boolean;
}

interface Hold extends Objects {
  /** The held pods whose successors get another revision. */
  readonly changing: Names;
  /** The outdated pods above the partition. */
  readonly unheld: Names;
}

interface TemporaryPod {
  readonly image: string;
  readonly user: number;
  readonly claim: string;
  readonly readOnly: boolean;
  readonly seconds: number;
  readonly hours: number;
}

/** The risks that planners add to their own steps. */
export const stepRiskTypes = {
  lint: defineRisk<{ finding: string }>({
    meaning: "A manifest can't work",
    level: 'availability',
    message: ({ finding }) => finding,
  }),
  'only-recorded': defineRisk({
    meaning: '_Apply Manifest_ writes only the annotation `last-applied-configuration`',
    level: 'other',
    message: () => l10n.t("Applying would change nothing but kubectl's record of the last applied manifest."),
  }),
  immutable: defineRisk<ImmutableChange>({
    meaning: 'A StatefulSet is re-created',
    level: 'other',
    message: (change) =>
      sentences(
        l10n.t(
          'StatefulSet {0} is re-created and adopts its pods, because immutable fields change.',
          change.set,
        ),
        templateText(change),
        classWayOut(change),
      ),
    outcome: (change) => ({
      kind: change.changesClass ? 'warning' : undefined,
      reason: templateText(change),
      wayOut: classWayOut(change),
    }),
  }),
  'dns-names': defineRisk<{ from: string; to: string | undefined }>({
    meaning: 'A new `serviceName` changes the DNS names of the pods',
    level: 'availability',
    message: ({ from, to }) =>
      to === undefined
        ? l10n.t('The pods lose their DNS names, such as {0}, when they are next re-created.', from)
        : l10n.t("The pods' DNS names change when they are next re-created: {0} becomes {1}.", from, to),
  }),
  'saved-definition': defineRisk<{ set: string; savedAt: number | undefined }>({
    meaning: '_Resume_ uses an earlier definition of a StatefulSet',
    level: 'data',
    losesData: false,
    headline: () => l10n.t('The saved definition may be outdated.'),
    message: ({ set, savedAt }) =>
      l10n.t(
        '{0} will be created from the definition saved on {1} UTC, even if someone has changed or deleted it on purpose since then. Show Plan has the definition.',
        set,
        savedAt === undefined ? '?' : new Date(savedAt).toISOString().slice(0, 16).replace('T', ' '),
      ),
    outcome: () => ({ kind: 'warning' }),
  }),
  'only-copy': defineRisk<{ set: string }>({
    meaning: '_Discard_ drops the only definition of a StatefulSet',
    level: 'data',
    losesData: false,
    message: ({ set }) => l10n.t('The saved definition is the only complete copy of StatefulSet {0}.', set),
  }),
  held: defineRisk<Hold>({
    meaning: '_Hold Rollout_ leaves pods as they are',
    level: ({ changing, unheld }) => (changing.length + unheld.length > 0 ? 'availability' : 'other'),
    losesData: false,
    message: (hold) => sentences(heldText(hold), changingText(hold), unheldText(hold)),
  }),
  'revision-forgotten': defineRisk<Objects>({
    meaning: 'A StatefulSet that is re-created during a rollout loses track of its old revision',
    level: 'other',
    message: ({ objects }) =>
      l10n.t(
        'The re-created StatefulSet forgets the old revision of {0}. Even with Hold Rollout, a re-created pod then gets the new one.',
        objectsText(objects),
      ),
  }),
  'not-unblocked': defineRisk<Objects>({
    meaning: "Failing pods block a rollout, and can't be deleted",
    level: 'other',
    message: ({ objects }) =>
      l10n.t("You aren't allowed to delete what blocks the change: {0}.", objectsText(objects)),
  }),
  'unbound-claims': defineRisk({
    meaning: 'Claims that wait for the old storage class are deleted',
    level: 'detail',
    message: () => l10n.t('The deleted claims have no volume, and so no data.'),
  }),
  'may-recover': defineRisk<{ remedy: 'unblock' | 'deletePod' }>({
    meaning: "A pod that runs but isn't ready blocks the rollout, and stays",
    level: 'other',
    message: ({ remedy }) =>
      l10n.t(
        "A pod that isn't ready may be recovering. To replace it anyway, use {0}.",
        remedy === 'unblock' ? l10n.t('Unblock Rollout') : l10n.t('Delete Pod'),
      ),
    outcome: () => ({ kind: 'wayOut' }),
  }),
  'returns-outdated': defineRisk<Objects>({
    meaning: 'A failing pod stays, because it would return with the old template',
    level: 'other',
    message: ({ objects }) =>
      l10n.t(
        '{0} would return with the old template, because updateStrategy lacks rollingUpdate. Unblock Rollout adds that and replaces the pod.',
        objectsText(objects),
      ),
    outcome: () => ({ kind: 'wayOut' }),
  }),
  'more-blockers': defineRisk<{ pod: string; objects: readonly ObjectRef[] }>({
    meaning: 'One failing pod is replaced, and others block the rollout next',
    level: 'other',
    message: ({ objects }) =>
      objects.length === 1
        ? l10n.t(
            "The rollout then waits for {0}. If it doesn't recover, use Unblock Rollout.",
            objectsText(objects),
          )
        : l10n.t(
            "The rollout then waits for {0}. If they don't recover, use Unblock Rollout.",
            objectsText(objects),
          ),
  }),
  'one-by-one': defineRisk({
    meaning: '_Restart_ replaces several failing pods, each after the previous one is re-created and ready',
    level: 'availability',
    message: () =>
      l10n.t(
        'Each failing pod is replaced only after the previous one is ready. If none can get ready without its peers, use Delete Pod.',
      ),
  }),
  orphaned: defineRisk({
    meaning: 'Pods lose their workload',
    level: 'other',
    message: () =>
      l10n.t(
        "The pods keep running, but won't be re-created. A new workload with the same selector adopts them.",
      ),
  }),
  'unknown-kind': defineRisk<{ names: Names }>({
    meaning: "The cluster doesn't know the kind of an object",
    level: 'other',
    message: ({ names }) =>
      l10n.t("Skipped objects whose kind doesn't exist in the cluster: {0}", namesText(names)),
  }),
  permanent: defineRisk({
    meaning: "A [debug container](commands.md#debug-containers) can't be removed",
    level: 'other',
    message: () =>
      l10n.t("A debug container can't be removed. It keeps running until the pod is re-created."),
  }),
  'debug-access': defineRisk<{ notes: readonly string[] }>({
    meaning: 'What a debug container can access',
    level: 'other',
    message: ({ notes }) => sentences(...notes),
  }),
  'not-retained': defineRisk<{ volume: string }>({
    meaning: "_Replace Volume_ can't keep the old volume",
    level: 'data',
    losesData: true,
    message: ({ volume }) =>
      l10n.t("Can't keep PersistentVolume {0}: no permission to set its reclaim policy to Retain.", volume),
  }),
  'no-provisioner': defineRisk<{ pod: string; claim: string }>({
    meaning: 'After _Replace Volume_, the pod waits for a PersistentVolume',
    level: 'data',
    losesData: false,
    message: ({ pod, claim }) =>
      l10n.t(
        '{0} stays Pending until a matching PersistentVolume is available, because nothing provisions one for claim {1}. The claim binds to any such volume, which may hold old data.',
        pod,
        claim,
      ),
  }),
  'claim-differs': defineRisk<{ claim: string; field: 'size' | 'class'; from: string; to: string }>({
    meaning: 'The new claim of _Replace Volume_ is smaller, or has another storage class',
    level: 'data',
    losesData: false,
    message: ({ claim, field, from, to }) =>
      field === 'size'
        ? l10n.t(
            'The new claim {0} has only {1} instead of {2}, as its template says. To keep the size, run More Actions > Grow Volumes.',
            claim,
            to,
            from,
          )
        : l10n.t('The new claim {0} has storage class "{1}" instead of "{2}".', claim, to, from),
    outcome: () => ({ kind: 'warning' }),
  }),
  'empty-volume': defineRisk<EmptyVolume>({
    meaning: 'After _Replace Volume_, a pod needs its data from peers or a backup',
    level: 'data',
    losesData: true,
    outcome: (risk) => ({ reason: sentences(...risk.claims.map(contentsText)), wayOut: recoveryText(risk) }),
  }),
  'no-peer': defineRisk<{ pod: string; set: string }>({
    meaning: '_Replace Volume_ finds no other ready pod',
    level: 'data',
    losesData: true,
    message: ({ pod, set }) =>
      l10n.t(
        'No other pod of {0} is ready, so you may have to restore a backup. Pods that start later may copy the incomplete state of {1}.',
        set,
        pod,
      ),
  }),
  'volume-works': defineRisk<{ pod: string }>({
    meaning: 'The pod of _Replace Volume_ is ready',
    level: 'data',
    losesData: false,
    message: ({ pod }) => l10n.t("{0} is ready, so its volume isn't lost.", pod),
    outcome: () => ({ kind: 'warning' }),
  }),
  'may-stay': defineRisk<{ pod: string; node: string }>({
    meaning: "_Replace Volume_ can't read the pod's node, and so doesn't force the deletion",
    level: 'availability',
    message: ({ pod, node }) =>
      l10n.t('If node {0} is down, {1} stays until you run Force Delete Pod.', node, pod),
  }),
  'same-place': defineRisk<Objects & { pod: string }>({
    meaning: 'After _Replace Volume_, another volume of the pod is still in the lost place',
    level: 'availability',
    message: ({ pod, objects }) =>
      l10n.t(
        "{0} still can't start without the node or zone of the old volume, because it has more volumes there: {1}.",
        pod,
        objectsText(objects),
      ),
  }),
  'temporary-pod': defineRisk<TemporaryPod>({
    meaning: 'How the pod of [Browse Files](files.md) runs, and when it ends',
    level: 'other',
    message: ({ image, user, claim, readOnly, seconds, hours }) =>
      sentences(
        l10n.t('Its pod runs {0} as user {1}, and mounts {2}.', image, String(user), claim),
        l10n.t(
          'It ends when you close the volume or another pod needs it, {0} seconds after this window disconnects, or after {1} hours.',
          seconds,
          hours,
        ),
        readOnly &&
          l10n.t('The volume is read-only, because the cluster adds an fsGroup that would change its files.'),
      ),
  }),
  repair: defineRisk<{ pod: string; node: string; isCordoned: boolean | undefined }>({
    meaning: 'What can end a [repair](repair.md) early',
    level: 'availability',
    message: ({ pod, node, isCordoned }) =>
      sentences(
        l10n.t(
          '{0} stays down until Finish Repair re-creates it. A rollout, a drain or an operator could restart it on half-repaired data.',
          pod,
        ),
        isCordoned && l10n.t('Node {0} is cordoned, so it may be drained soon.', node),
      ),
  }),
  'other-writers': defineRisk<Objects>({
    meaning: 'Other pods use the claims of a pod that is stopped for repair',
    level: 'data',
    losesData: true,
    headline: () => l10n.t('Other pods may write to the volume.'),
    message: ({ objects }) =>
      objects.length === 1
        ? l10n.t('Pod {0} uses the same volume, and keeps running.', objectsText(objects))
        : l10n.t('These pods use the same volume, and keep running: {0}.', objectsText(objects)),
  }),
  'sidecar-order': defineRisk<{ names: Names }>({
    meaning: 'A repair may stop native sidecars before the server',
    level: 'availability',
    message: ({ names }) =>
      l10n.t(
        "Sidecars may stop first: {0}. A server that needs them can't shut down cleanly.",
        namesText(names),
      ),
  }),
  'repair-terminal': defineRisk({
    meaning: '_Finish Repair_ ends the terminal',
    level: 'availability',
    message: () =>
      l10n.t('Programs in its terminal are killed, and files outside persistent volumes are lost.'),
  }),
};

function heldText({ objects, changing }: Hold): string {
  const pods = objectsText(objects);
  if (changing.length > 0)
    return l10n.t("The rollout doesn't replace {0} until you choose Continue Rollout.", pods);
  return objects.length === 1
    ? l10n.t("Pod {0} isn't updated until you choose Continue Rollout.", pods)
    : l10n.t("These pods aren't updated until you choose Continue Rollout: {0}.", pods);
}

function changingText({ changing }: Hold): string {
  if (changing.length === 0) return '';
  return changing.length === 1
    ? l10n.t('If {0} is re-created, it still gets another revision.', namesText(changing))
    : l10n.t('If {0} are re-created, they still get another revision.', namesText(changing));
}

function unheldText({ unheld }: Hold): string {
  if (unheld.length === 0) return '';
  return l10n.t("{0} can't be held without moving a pod back to an older revision.", namesText(unheld));
}

function classWayOut({ changesClass }: ImmutableChange): string | undefined {
  if (!changesClass) return undefined;
  return l10n.t('To move their data, follow the recipe "Change the storage class" in the manual.');
}

function templateText({ addsTemplate, changesTemplate, changesClass }: ImmutableChange): string {
  if (changesClass) return l10n.t('Bound claims stay on their storage class.');
  if (addsTemplate) return l10n.t('No data is copied to the claims of a new template.');
  return changesTemplate ? l10n.t("Bound claims don't change. Only Grow Volumes changes their size.") : '';
}

function contentsText({ claim, source, unreadClass }: NewClaim): string {
  const origin =
    source &&
    l10n.t('The new claim {0} starts with the data of {1}.', claim, `${source.kind} ${source.name}`);
  if (unreadClass && unreadClass.name === undefined) {
    return sentences(
      origin,
      l10n.t(
        'The storage class of the new claim {0} is unknown: no permission to list storage classes.',
        claim,
      ),
    );
  }
  if (origin) return origin;
  if (unreadClass?.name === undefined) return l10n.t('The new claim {0} starts empty.', claim);
  return l10n.t(
    "Couldn't check whether the new claim {0} gets an empty volume: no permission to read storage class {1}.",
    claim,
    unreadClass.name,
  );
}

function recoveryText({ pod, set, isAlone, title, isCertain }: EmptyVolume): string {
  if (isAlone)
    return l10n.t(
      '{0} is the only pod of {1}, and starts without the data of its old volume. Restore a backup.',
      pod,
      set,
    );
  if (title === undefined)
    return l10n.t(
      "{0} must get its data back from its peers. Kubernetes doesn't copy data between pods.",
      pod,
    );
  return isCertain
    ? l10n.t(
        '{0} is a separate {1} server, so no other pod has its data. Only a backup can restore it.',
        pod,
        title,
      )
    : l10n.t(
        'Unless a script or file sets up replication, {0} is a separate {1} server, and only a backup can restore its data.',
        pod,
        title,
      );
}
