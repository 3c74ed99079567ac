import * as l10n from '@vscode/l10n';
import { defineRisk } from './riskType.ts';

export const unfinishedRiskTypes = {
  'copy-interrupted': defineRisk<{ set: string; operation: 'backup' | 'restore' }>({
    meaning: 'An interrupted backup or restore has left the StatefulSet stopped',
    level: 'note',
    message: ({ set, operation }) =>
      operation === 'backup'
        ? l10n.t('{0} is stopped only because its backup was interrupted.', set)
        : l10n.t('{0} is stopped only because its restore was interrupted.', set),
  }),
  'half-restored': defineRisk<{ name: string }>({
    meaning: 'A command opens the files of an unfinished restore',
    level: 'other',
    message: ({ name }) =>
      l10n.t(
        'The restore of {0} is unfinished, so its files may be incomplete. If you change them, Restore may be unable to finish or go back.',
        name,
      ),
  }),
};
