import * as l10n from '@vscode/l10n';
import type { BackupDefinition } from '../../systems/definition.ts';
import { namesText } from '../model/changeText.ts';
import { defineRisk, type Names, sentences } from './riskType.ts';

/** Why a Secret isn't read: the user's role, or the setting `readSecrets`. */
type Unread = 'forbidden' | 'setting';

export interface UnwrittenPassword {
  readonly variable: string;
  readonly reason: Unread | 'noVariable' | 'notInSecret' | 'managed' | 'immutable';
  readonly secret?: string;
  readonly owner?: string;
}

export interface SystemLimit {
  readonly limit:
    | Exclude<ReturnType<BackupDefinition['files' | 'afterStop']>, 'complete' | 'serves'>
    | 'spansSets'
    | 'mayHavePeers';
  readonly title: string;
  readonly set: string;
  /** The other StatefulSets of the same cluster. */
  readonly others: Names;
}

/** The limits whose text is the headline. */
const STATED_LIMITS = ['losesData', 'sealed', 'needsBootstrap'];

/** What a backup means for a system and its passwords. */
export const backupRiskTypes = {
  'must-be-suspended': defineRisk<{ set: string; starters: Names }>({
    meaning: 'Argo CD, Flux or KEDA could start the pods during a backup or restore',
    level: 'availability',
    headline: ({ starters }) => l10n.t('{0} must be suspended.', namesText(starters, 2)),
    outcome: ({ set }) => ({
      reason: l10n.t(
        "Kube Sets can't check the suspension. Without it, {0} may start halfway through the copy.",
        set,
      ),
    }),
  }),
  'scales-from-zero': defineRisk<{ set: string; name: string }>({
    meaning: 'An autoscaler with `minReplicas: 0` could start the pods during a backup or restore',
    level: 'availability',
    message: ({ set, name }) =>
      l10n.t(
        'Set minReplicas of HorizontalPodAutoscaler {0} to 1 first, or {1} may start halfway through the copy.',
        name,
        set,
      ),
  }),
  'claim-shared': defineRisk<{ user: string; claims: Names }>({
    meaning: 'Another workload could start a pod with a claim during a backup or restore',
    level: 'availability',
    message: ({ user, claims }) =>
      l10n.t('{0} also mounts {1}, so keep it from running meanwhile.', user, namesText(claims, 2)),
  }),
  'claims-left-out': defineRisk<{ claims: Names }>({
    meaning: 'A StatefulSet writes to a claim that no template makes, and that its backup therefore lacks',
    level: 'data',
    losesData: false,
    message: ({ claims }) =>
      l10n.t(
        'The backup leaves out {0}, because it has only the claims of the templates.',
        namesText(claims),
      ),
    headline: () => l10n.t('The backup will be incomplete.'),
  }),
  'system-limit': defineRisk<SystemLimit>({
    meaning:
      'A system [needs more than its files](backups.md#what-is-refused), or more than a start after a stop',
    level: ({ limit }) =>
      ['sealed', 'needsBootstrap', 'encrypted', 'unsupported', 'primary'].includes(limit)
        ? 'availability'
        : 'data',
    losesData: ({ limit }) => ['losesData', 'part', 'spansSets'].includes(limit),
    headline: (risk) => (STATED_LIMITS.includes(risk.limit) ? limitText(risk) : undefined),
    message: limitText,
    outcome: ({ limit }) => ({
      kind: limit === 'losesData' ? 'dataLost' : undefined,
      reason: STATED_LIMITS.includes(limit) ? '' : undefined,
    }),
  }),
  'backup-password': defineRisk<{
    contents: Unread | 'saved' | 'none' | 'missing' | 'absent';
    isFromSecret?: boolean;
  }>({
    meaning: 'Whether a backup has the password of its data',
    level: 'availability',
    message({ contents, isFromSecret }) {
      if (contents === 'saved')
        return sentences(
          l10n.t('The backup has the password, unencrypted, so keep it private.'),
          isFromSecret && l10n.t("It is the Secret's present value, and the data may have an earlier one."),
        );
      if (contents === 'none')
        return l10n.t('Kube Sets knows of no password for this data, so it saves none.');
      if (contents === 'absent')
        return l10n.t(
          'The backup lacks a password of this StatefulSet. The data keeps the one that it had then.',
        );
      const reason = contents === 'missing' ? l10n.t('Its Secret or key is missing.') : unreadText(contents);
      return sentences(l10n.t('The backup lacks the password, so keep a copy of it.'), reason);
    },
    outcome: ({ contents }) => (contents === 'saved' || contents === 'none' ? { kind: 'note' } : {}),
  }),
  'other-directory': defineRisk<{ title: string; from: string; to: string }>({
    meaning: 'A server looks for its data in another folder than the backup has it in',
    level: 'data',
    losesData: true,
    message: ({ title, from, to }) =>
      l10n.t(
        "{0} won't find the restored data: the backup has it in {1}, but this server uses {2}.",
        title,
        from,
        to,
      ),
  }),
  'password-restored': defineRisk<{
    name: string;
    release: string | undefined;
    readers: Names;
    areAllKnown: boolean;
  }>({
    meaning: "_Restore_ gives a Secret the backup's password",
    level: 'data',
    losesData: false,
    message: ({ name, release, readers, areAllKnown }) =>
      sentences(
        l10n.t("Secret {0} gets the backup's password.", name),
        release && l10n.t('If the values of {0} set it, change them, too.', release),
        readers.length > 0 && l10n.t('Restart its other readers afterward: {0}.', namesText(readers, 3)),
        !areAllKnown && l10n.t("Couldn't check all of its readers."),
      ),
    outcome: () => ({ kind: 'warning' }),
  }),
  'password-not-restored': defineRisk<UnwrittenPassword>({
    meaning: "_Restore_ can't give a variable the backup's password",
    level: 'data',
    losesData: false,
    message: (password) =>
      sentences(
        l10n.t('Logins may fail until you set {0} to its value in passwords.json.', password.variable),
        unwrittenText(password),
      ),
  }),
};

export function limitText({ limit, title, set, others }: SystemLimit): string {
  switch (limit) {
    case 'part':
      return l10n.t('{0} has only a part of the data of {1}, and other servers have the rest.', set, title);
    case 'spansSets':
      return l10n.t(
        "{0} forms one cluster with {1}, whose data wouldn't match the backup.",
        set,
        namesText(others, 3),
      );
    case 'primary':
      return l10n.t(
        'The replicas in {0} will copy the restored data, and lose their own.',
        namesText(others, 3),
      );
    case 'encrypted':
      return l10n.t(
        "The backup works only with its unseal keys or its auto-unseal key, which it doesn't have.",
      );
    case 'unsupported':
      return l10n.t(
        "A copy of its files isn't a reliable backup of {0}. Take a snapshot with its API, too.",
        title,
      );
    case 'sealed':
      return l10n.t('The pods return sealed, so have the unseal keys ready.');
    case 'needsBootstrap':
      return l10n.t('{0} may stay down until you bootstrap its cluster again.', set);
    case 'losesPeers':
      return l10n.t(
        "The {0} cluster may stay down after a stop: its nodes get new IPs, and don't find each other.",
        title,
      );
    case 'losesData':
      return l10n.t('The stop loses all keys: {0} saves none.', set);
    case 'mayHavePeers':
      return l10n.t('If the original {0} had other nodes, this copy will contact them.', title);
  }
}

function unreadText(reason: Unread): string {
  return reason === 'setting'
    ? l10n.t('kubesets.readSecrets is off.')
    : l10n.t("You aren't allowed to read its Secret.");
}

function unwrittenText({ reason, secret = '', owner = '' }: UnwrittenPassword): string {
  switch (reason) {
    case 'noVariable':
      return l10n.t("The pods don't have that variable.");
    case 'notInSecret':
      return l10n.t("It doesn't come from one key of a Secret.");
    case 'managed':
      return l10n.t('Secret {0} belongs to {1}, so change it there.', secret, owner);
    case 'immutable':
      return l10n.t('Secret {0} is immutable.', secret);
    default:
      return unreadText(reason);
  }
}
