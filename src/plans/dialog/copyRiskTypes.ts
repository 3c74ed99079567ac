import * as l10n from '@vscode/l10n';
import { formatDuration } from '../../base/duration.ts';
import { sizeText } from '../../base/sizeText.ts';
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
  readonly images: Names;
  readonly createdAt: string;
  /** The size of the unpacked files. */
  readonly bytes: number;
  readonly wasKilled: boolean;
}

/** What Back Up and Restore do to a set and its volumes. */
export const copyRiskTypes = {
  'stopped-meanwhile': defineRisk<Stop>({
    meaning: '[_Back Up_ and _Restore_](backups.md) stop a StatefulSet, and then give it its count again',
    level: 'availability',
    message({ set, replicas, isRunning }) {
      if (replicas === 0) return l10n.t('{0} is stopped, and stays so.', set);
      if (isRunning) return l10n.t('{0} will be stopped meanwhile.', set);
      return l10n.t(
        'This takes over from the backup or restore that has stopped {0}, and then scales it back to {1}.',
        set,
        replicas,
      );
    },
    headline: ({ set, isRunning }) =>
      isRunning ? l10n.t('{0} is down until the copy is done.', set) : undefined,
    outcome: ({ isRunning }) =>
      isRunning ? { kind: 'down', aside: l10n.t('until the copy is done'), reason: '' } : { kind: 'note' },
  }),
  'data-replaced': defineRisk<Replacement>({
    meaning: '_Restore_ replaces all files in the claims of a StatefulSet',
    level: 'data',
    losesData: true,
    headline: () => l10n.t('The present data will be lost.'),
    outcome: ({ objects, origin: { name, context, namespace }, images, createdAt, bytes, wasKilled }) => ({
      kind: 'dataLost',
      rank: -1,
      reason: sentences(
        l10n.t(
          'The data in {0} is replaced with the backup of {1} in {2}: {3}.',
          objects.length > 1 ? l10n.t('its {0} claims', objects.length) : objectsText(objects, 1),
          name,
          `${context}/${namespace}`,
          [...images.slice(0, 2), dateText(createdAt), sizeText(bytes)].join(', '),
        ),
        wasKilled && l10n.t('A pod was killed before that backup, so it may have to recover.'),
      ),
    }),
  }),
  'deleted-first': defineRisk({
    meaning: "_Restore_ deletes the present data before it copies, because both copies wouldn't fit",
    level: 'data',
    losesData: true,
    headline: () => l10n.t('The present data is deleted first.'),
    message: () =>
      l10n.t(
        'No data has changed so far. If the restore then fails or you cancel it, there is nothing to go back to. With Grow Volumes, both copies may fit.',
      ),
    outcome: () => ({ kind: 'dataLost', rank: -2 }),
  }),
  'newer-writes': defineRisk<{ set: string; goesBack: boolean }>({
    meaning: 'A StatefulSet may have run since its restore was interrupted',
    level: 'data',
    losesData: true,
    headline: () => l10n.t('Newer writes will be lost.'),
    message: ({ set, goesBack }) =>
      sentences(
        l10n.t('{0} may have run since the interruption. What it has written since will be lost.', set),
        goesBack && l10n.t("A claim that wasn't swapped yet keeps it, so the claims may no longer match."),
      ),
    outcome: () => ({ kind: 'dataLost' }),
  }),
  'restore-undone': defineRisk<{ set: string }>({
    meaning: 'An interrupted restore goes back',
    level: 'availability',
    message: ({ set }) => l10n.t('{0} gets its data from before the restore.', set),
    outcome: () => ({ kind: 'note' }),
  }),
  'restore-finished': defineRisk<{ set: string }>({
    meaning: 'An interrupted restore has already swapped all claims',
    level: 'note',
    message: ({ set }) => l10n.t("{0} already has the backup's data. This deletes its old files.", set),
  }),
  'mounted-folders': defineRisk<{ folders: Names }>({
    meaning: '_Back Up_ saves only the folders that a StatefulSet mounts with `subPath`',
    level: 'note',
    message: ({ folders }) =>
      l10n.t(
        'The backup has only what the pods mount: {0}. Other folders on the volume are left out.',
        namesText(folders, 3),
      ),
  }),
  'skipped-folders': defineRisk<{ folders: Names }>({
    meaning: "_Restore_ skips the folders of a backup that the StatefulSet doesn't mount",
    level: 'availability',
    message: ({ folders }) =>
      l10n.t("Not restored, because it isn't this StatefulSet's data: {0}.", namesText(folders, 5)),
  }),
};

/** Returns a text such as `2027-01-09 08:30 UTC (3h ago)`. */
function dateText(date: string): string {
  const time = Date.parse(date);
  const minute = new Date(time).toISOString().slice(0, 16).replace('T', ' ');
  return l10n.t('{0} UTC ({1} ago)', minute, formatDuration(Math.max(0, Date.now() - time)));
}
