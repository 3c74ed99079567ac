import * as l10n from '@vscode/l10n';
import { objectsText } from '../model/changeText.ts';
import { type Objects, defineRisk } from './riskType.ts';

/** The risks that planners add to their own steps. */
export const stepRiskTypes = {
  'eviction-blocked': defineRisk<Objects & { problem: string }>({
    meaning: 'The server rejects the eviction of a pod',
    level: 'availability',
    message: ({ objects, problem }) =>
      l10n.t("{0} can't be evicted now: {1}", objectsText(objects, undefined, true), problem),
  }),
  'no-pods': defineRisk({
    meaning: 'A drain would evict nothing',
    level: 'other',
    message: () => l10n.t('No pods would be evicted.'),
  }),
};
