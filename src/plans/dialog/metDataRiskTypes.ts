import * as l10n from '@vscode/l10n';
import type { ImageDifference } from '../../systems/imageChange.ts';
import { namesText } from '../model/changeText.ts';
import type { ObjectRef } from '../model/refs.ts';
import { defineRisk, type Names, sentences } from './riskType.ts';

interface Server {
  readonly namespace: string | undefined;
  readonly set: string;
  /** The name of the system. */
  readonly title: string;
  /** True if the data is that of a backup, which _Restore_ is about to write. */
  readonly isBackup?: boolean;
}

interface NewImage extends Server {
  readonly writer: string;
  readonly reader: string;
  readonly change: ImageDifference;
  readonly upgradeTool: string | undefined;
  readonly suggestsHold: boolean;
}

interface NewSetting extends Server {
  readonly setting: string;
  readonly isReadOnce: boolean;
  readonly isChanged: boolean;
  readonly isTurnedOn: boolean;
}

interface NewPassword extends Pick<ObjectRef, 'kind' | 'name'> {
  readonly title: string;
  readonly isChanged: boolean;
  readonly creator?: Pick<ObjectRef, 'kind' | 'name'> | undefined;
}

interface NewName extends Omit<Server, 'title'> {
  readonly claims: Names;
  readonly sharedServices: Names;
  readonly movedServices: Names;
}

interface EarlierVolumes {
  readonly claims: Names;
  readonly volumes: Names;
  readonly changesClass: boolean;
}

/** The risks of a pod that meets other data than its own, or none although there is some. */
export const metDataRiskTypes = {
  'database-version': defineRisk<NewImage>({
    meaning:
      "The data of a known system meets an [image that isn't known to read it](systems.md#what-is-safe)",
    level: 'data',
    losesData: true,
    headline: imageHeadline,
    outcome: (image) => ({ reason: versionText(image), wayOut: imageAdvice(image) }),
  }),
  'unchecked-version': defineRisk<Server>({
    meaning: "It is unknown which version of a system has written a pod's data",
    level: 'note',
    message: ({ set, title, isBackup }) =>
      isBackup
        ? l10n.t("Couldn't check which version of {0} wrote the backup.", title)
        : l10n.t("Couldn't check which version of {0} wrote the data of {1}.", title, set),
    outcome: () => ({ kind: 'unchecked' }),
  }),
  'data-setting': defineRisk<NewSetting>({
    meaning: 'A [setting that the data remembers](systems.md#settings-that-last) changes',
    level: ({ isChanged }) => (isChanged ? 'data' : 'note'),
    losesData: ({ isChanged }) => isChanged,
    headline: settingHeadline,
    outcome: (setting) =>
      setting.isChanged
        ? { reason: '', wayOut: settingAdvice(setting) }
        : { kind: 'unchecked', reason: settingAdvice(setting) },
  }),
  'first-password': defineRisk<NewPassword>({
    meaning: 'A password that a system reads only at its first start meets existing data',
    level: 'availability',
    losesData: ({ isChanged }) => isChanged,
    headline: ({ title, isChanged }) => (isChanged ? l10n.t('Logins to {0} may fail.', title) : undefined),
    message: passwordText,
    outcome: ({ isChanged }) => (isChanged ? { kind: 'dataAtRisk', rank: 1 } : {}),
  }),
  'password-regenerated': defineRisk<{ namespace: string | undefined; name: string }>({
    meaning: 'A password is [generated](manifests.md#passwords) for volumes that already exist',
    level: 'data',
    losesData: true,
    headline: () => l10n.t('The new password may not open the existing data.'),
    message: ({ name }) =>
      l10n.t(
        'The volumes already exist. If they have data, first restore Secret {0} with its old password.',
        name,
      ),
  }),
  'new-name': defineRisk<NewName>({
    meaning:
      "A new StatefulSet starts empty, while it matches another name's claims or pods, or takes their Service",
    level: 'data',
    losesData: true,
    headline: ({ set }) => l10n.t('{0} starts without the existing data.', set),
    outcome: (risk) => ({ reason: newNameText(risk) }),
  }),
  'earlier-volume': defineRisk<EarlierVolumes>({
    meaning: 'A claim gets another volume, or none, although its earlier one is Released',
    level: 'data',
    losesData: true,
    headline: () => l10n.t('The earlier data stays behind.'),
    message: (earlier) => earlierVolumesText(earlier, Infinity),
    // It explains why a password is regenerated, and why no volume matches.
    outcome: (earlier) => ({ rank: -1, reason: earlierVolumesText(earlier, 3) }),
  }),
};

function newNameText({ claims, sharedServices: shared, movedServices: moved }: NewName): string {
  return sentences(
    l10n.t('The data stays in {0}, because claims are named after their StatefulSet.', namesText(claims, 3)),
    shared.length === 1 &&
      l10n.t('Service {0} will reach both the old and the empty pods.', namesText(shared)),
    shared.length > 1 &&
      l10n.t('Services {0} will reach both the old and the empty pods.', namesText(shared, 3)),
    moved.length === 1 && l10n.t('Service {0} will reach only the empty pods.', namesText(moved)),
    moved.length > 1 && l10n.t('Services {0} will reach only the empty pods.', namesText(moved, 3)),
  );
}

function imageHeadline({ set, title, reader, change, isBackup, upgradeTool }: NewImage): string {
  if (isBackup) {
    return change.type === 'version' && upgradeTool !== undefined
      ? l10n.t("{0} can't read the backup.", shortImage(reader))
      : l10n.t('{0} may not read the backup.', shortImage(reader));
  }
  if (change.type === 'version') {
    if (!change.isUpgrade) return l10n.t('{0} {1} may not read the data of {2}.', title, change.to, set);
    return upgradeTool === undefined
      ? l10n.t('The upgrade of {0} may be irreversible.', set)
      : l10n.t("{0} {1} can't use the existing data of {2}.", title, change.to, set);
  }
  if (change.type !== 'hiddenVersion')
    return l10n.t('{0} may not read the data of {1}.', shortImage(reader), set);
  return change.to === undefined
    ? l10n.t('This may change the {0} version of {1}.', title, set)
    : l10n.t('This may downgrade {0} to {1} {2}.', set, title, change.to);
}

function versionText({ set, title, change, isBackup }: NewImage): string {
  if (isBackup || change.type !== 'version') return '';
  return change.isUpgrade
    ? l10n.t('This upgrades {0} from {1} {2} to {3}.', set, title, change.from, change.to)
    : l10n.t('This downgrades {0} from {1} {2} to {3}.', set, title, change.from, change.to);
}

/** Leaves out the registry, and most of a digest. */
function shortImage(image: string): string {
  return image.replace(/^[^/]*[.:][^/]*\//, '').replace(/(?<=@sha256:\w{8})\w+$/, '…');
}

function imageAdvice(image: NewImage): string {
  const { title, change } = image;
  const [writer, reader] = [shortImage(image.writer), shortImage(image.reader)];
  if (image.isBackup) return l10n.t('{0} wrote it, so switch to that image first.', writer);
  if (change.type === 'version') return versionAdvice(image, change);
  if (change.type === 'hiddenVersion') {
    return change.to === undefined
      ? l10n.t(
          "{0} wrote the data, and the tag of {1} doesn't show its version. Back up the data first.",
          writer,
          reader,
        )
      : l10n.t(
          '{0} wrote the data, and that tag can stand for a newer release. Back up the data first.',
          writer,
        );
  }
  if (change.type === 'distribution' && change.missingFiles)
    return l10n.t(
      "The data of Bitnami's image lacks {0}, and has another owner. Roll Back doesn't repair a failed start. Use a dump.",
      namesText(change.missingFiles),
    );
  if (change.type === 'library' && change.sortsText)
    return l10n.t(
      '{0} wrote the data, and another C library can sort text differently, which corrupts indexes. Back up the data first, and rebuild the indexes afterward.',
      writer,
    );
  return change.type === 'system'
    ? l10n.t('{0} wrote the data ({1}). Back it up first.', title, writer)
    : l10n.t('Another build of {0} wrote the data ({1}). Back it up first.', title, writer);
}

function versionAdvice(
  { title, upgradeTool, suggestsHold }: NewImage,
  { from, isUpgrade }: ImageDifference & { readonly type: 'version' },
): string {
  if (!isUpgrade) return l10n.t('Back it up first, because {0} {1} may have changed it.', title, from);
  if (upgradeTool !== undefined)
    return l10n.t('A new major version needs a dump or {0}. Back up the data first.', upgradeTool);
  return sentences(
    l10n.t('Back up the data first, because {0} {1} may not read it afterward.', title, from),
    suggestsHold && l10n.t('To try one pod as a canary, use Hold Rollout before this change.'),
  );
}

function turnsOnAppendOnly({ setting, isTurnedOn }: NewSetting): boolean {
  return setting === 'appendonly' && isTurnedOn;
}

function settingHeadline(change: NewSetting): string | undefined {
  const { set, title, setting, isReadOnce, isChanged } = change;
  if (!isChanged) return undefined;
  if (change.isBackup) return l10n.t('The backup was written with another value of {0}.', setting);
  if (isReadOnce) return l10n.t('{0} will ignore the new {1}.', title, setting);
  return turnsOnAppendOnly(change)
    ? l10n.t('{0} may start empty, and lose the keys of {1}.', title, set)
    : l10n.t('{0} may not read the data of {1}.', title, set);
}

function settingAdvice(change: NewSetting): string {
  const { set, title, setting, isReadOnce, isChanged } = change;
  if (change.isBackup) {
    if (!isChanged) return l10n.t("Couldn't check whether {0} of {1} matches the backup.", setting, set);
    return isReadOnce
      ? l10n.t(
          '{0} keeps that value, which is in backup.json, so clients that rely on the present one fail.',
          title,
        )
      : l10n.t('{0} may not read it, so first set the value from backup.json.', title);
  }
  if (!isChanged) return l10n.t("Couldn't check whether {0} of {1} still matches its data.", setting, set);
  if (isReadOnce)
    return l10n.t(
      'It applies only to empty volumes, so clients that rely on it fail. Keep the old value until you have made the change in {0}, too.',
      title,
    );
  return turnsOnAppendOnly(change)
    ? l10n.t(
        'With appendonly, it ignores its snapshot. First run "CONFIG SET appendonly yes" in each pod, and wait until "INFO persistence" shows 0 for aof_rewrite_in_progress and aof_rewrite_scheduled.',
      )
    : l10n.t(
        'The data was written with another value of {0}. Keep that value, or back up the data first.',
        setting,
      );
}

function passwordText({ title, kind, name, isChanged, creator }: NewPassword): string {
  if (creator)
    return l10n.t(
      '{0} {1} will overwrite Secret {2}, but the {3} data keeps its first password. First store that password in its source.',
      creator.kind,
      creator.name,
      name,
      title,
    );
  return isChanged
    ? l10n.t(
        'The new password in {1} {2} applies only to empty volumes. Keep the old one until you have changed it in {0}, too.',
        title,
        kind,
        name,
      )
    : l10n.t(
        'The {0} data in the existing volumes keeps its first password. Logins fail if {1} {2} has another one.',
        title,
        kind,
        name,
      );
}

function earlierVolumesText({ claims, volumes, changesClass }: EarlierVolumes, maxNames: number): string {
  const names = [namesText(claims, maxNames), namesText(volumes, maxNames)];
  return sentences(
    volumes.length === 1
      ? l10n.t('The earlier data of {0} is in the Released PersistentVolume {1}.', ...names)
      : l10n.t('The earlier data of {0} is in the Released PersistentVolumes {1}.', ...names),
    changesClass
      ? l10n.t('To use it, keep the storage class, and remove only the uid from the claimRef there.')
      : l10n.t('To use it, first remove only the uid from the claimRef there.'),
    volumes.length > claims.length && l10n.t('Choose one volume for each claim.'),
  );
}
