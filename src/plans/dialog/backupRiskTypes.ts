import * as l10n from '@vscode/l10n';
import { formatDuration } from '../../base/duration.ts';
import type { BackupOrigin } from '../model/backup.ts';
import { namesText, objectsText } from '../model/changeText.ts';
import { defineRisk, type Names, type Objects, sentences } from './riskType.ts';

interface Stop {
  readonly set: string;
  /** The count afterward. */
  readonly replicas: number;
  readonly isRunning: boolean;
}

interface Replacement extends Objects {
  readonly origin: BackupOrigin;
  readonly createdAt: string;
  readonly wasKilled: boolean;
}

/** Why a Secret isn't read: the user's role, or the setting `readSecrets`. */
type Unread = 'forbidden' | 'setting';

export interface UnwrittenPassword {
  readonly variable: string;
  readonly reason: Unread | 'noVariable' | 'notInSecret' | 'managed' | 'immutable';
  readonly secret?: string;
  readonly owner?: string;
}

/** The risks of Back Up and Restore. */
export const backupRiskTypes = {
  'stopped-meanwhile': defineRisk<Stop>({
    meaning: '[_Back Up_ and _Restore_](backups.md) stop a StatefulSet, and then give it its count again',
    level: 'availability',
    losesData: false,
    headline: ({ set, isRunning }) => (isRunning ? l10n.t('{0} will be stopped meanwhile.', set) : undefined),
    message({ set, replicas, isRunning }) {
      if (replicas === 0) return l10n.t('{0} is stopped, and stays so.', set);
      if (isRunning) return l10n.t('{0} will be stopped meanwhile.', set);
      return l10n.t(
        'This takes over from the backup or restore that has stopped {0}, and then scales it back to {1}.',
        set,
        replicas,
      );
    },
  }),
  'interrupts-copy': defineRisk<{ set: string }>({
    meaning: 'A change starts a StatefulSet that _Back Up_ or _Restore_ has stopped',
    level: 'availability',
    losesData: false,
    headline: () => l10n.t('A backup or restore may fail.'),
    message: ({ set }) =>
      l10n.t('{0} was stopped for a backup or restore. If that is still running, this makes it fail.', set),
  }),
  'must-be-suspended': defineRisk<{ set: string; starters: Names }>({
    meaning: 'Argo CD, Flux or an autoscaler could start the pods during a backup or restore',
    level: 'availability',
    losesData: false,
    rank: () => 1,
    headline: ({ starters }) => l10n.t('{0} must be suspended.', namesText(starters, 2)),
    message: ({ set, starters }) =>
      sentences(
        l10n.t('{0} must be suspended.', namesText(starters, 2)),
        l10n.t(
          "Kube Sets can't check the suspension. Without it, {0} may start halfway through the copy.",
          set,
        ),
      ),
  }),
  'backup-password': defineRisk<{ contents: Unread | 'saved' | 'none' | 'missing' | 'absent' }>({
    meaning: 'Whether a backup has the password of its data',
    level: 'availability',
    losesData: false,
    message({ contents }) {
      if (contents === 'saved')
        return l10n.t('The backup has the password, unencrypted, so keep it private.');
      if (contents === 'none')
        return l10n.t('Kube Sets knows of no password for this data, so it saves none.');
      if (contents === 'absent')
        return l10n.t(
          'The backup lacks a password of this StatefulSet. The data keeps the one that it had then.',
        );
      const reason = contents === 'missing' ? l10n.t('Its Secret or key is missing.') : unreadText(contents);
      return sentences(l10n.t('The backup lacks the password, so keep a copy of it.'), reason);
    },
  }),
  'data-replaced': defineRisk<Replacement>({
    meaning: '_Restore_ replaces all files in the claims of a StatefulSet',
    level: 'data',
    losesData: true,
    rank: () => -2,
    headline: () => l10n.t('Its present data will be lost.'),
    message: ({ objects, origin, createdAt, wasKilled }) =>
      sentences(
        l10n.t(
          'The data in {0} is replaced with the backup of {1} in {2} (namespace {3}), which is {4} old.',
          objects.length > 1 ? l10n.t('its {0} claims', objects.length) : objectsText(objects, 1),
          origin.name,
          origin.context,
          origin.namespace,
          formatDuration(Math.max(0, Date.now() - Date.parse(createdAt))),
        ),
        wasKilled && l10n.t('A pod was killed before that backup, so it may have to recover.'),
      ),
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
  'password-restored': defineRisk<{ name: string; readers: Names; areAllKnown: boolean }>({
    meaning: "_Restore_ gives a Secret the backup's password",
    level: 'data',
    losesData: false,
    message: ({ name, readers, areAllKnown }) =>
      sentences(
        l10n.t("Secret {0} gets the backup's password.", name),
        readers.length > 0 && l10n.t('Restart its other readers afterward: {0}.', namesText(readers, 3)),
        !areAllKnown && l10n.t("Couldn't check all of its readers."),
      ),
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
