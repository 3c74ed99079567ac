import * as l10n from '@vscode/l10n';
import type { NamesRow } from './rows.ts';
import { statusText } from './forwardText.ts';
import { join, warningIcon, type RowText } from './rowText.ts';

export function namesText(row: NamesRow): RowText {
  const { state, lastError, rejected } = row;
  const status = statusText(state, row.connections);
  const label = l10n.t('Names in {0} → localhost:{1}', row.namespaces.join(', '), row.localPort);
  const description = join(lastError, rejected, status);
  const icon = state.is === 'closed' ? 'circle-slash' : 'globe';
  return {
    noun: l10n.t('Connect by Name'),
    label,
    description,
    ...(lastError !== undefined && state.is !== 'closed' ? warningIcon : { icon }),
    tooltip: [
      label,
      ...[lastError, rejected].filter((text) => text !== undefined),
      status,
      l10n.t('Context {0}', row.context),
      l10n.t('Server {0}', row.server),
    ],
  };
}
