import * as l10n from '@vscode/l10n';
import { changeText, namesText } from '../model/changeText.ts';
import type { Risk } from '../model/consequences.ts';
import type { FieldChange } from '../model/diff.ts';
import { nameKey } from '../model/item.ts';
import type { Step } from '../steps/table.worker.ts';
import type { Outcome } from '../simulation/simulate.worker.ts';

/** Refuses steps that fit a quota one by one, but not together. */
export function* exceededQuotas({
  model,
  steps,
}: Outcome & { readonly steps: readonly Step[] }): Iterable<Risk> {
  const written = new Set(steps.map(({ object }) => nameKey(object)));
  const resources = [...model.fates].flatMap(([item, { exceeded }]) =>
    exceeded && written.has(nameKey(item)) ? exceeded : [],
  );
  if (resources.length === 0) return;
  const message = l10n.t(
    "Quota exceeded: {0}. Can't make this change, because the quota allows only part of it. Raise the namespace's ResourceQuota, or request less.",
    namesText([...new Set(resources)]),
  );
  yield { code: 'rejected', level: 'refusal', message };
}

/** Says what admission changes beyond the steps. The effects already include it. */
export function* mutationRisks({ model }: Outcome): Iterable<Risk> {
  for (const [{ kind, name }, { mutations = [] }] of model.fates) {
    const changes = mutations.filter((change) => !isDefault(change));
    if (changes.length === 0) continue;
    const message = l10n.t('Admission also changes {0} {1}: {2}.', kind, name, changeText(changes));
    const changesSpec = changes.some(({ path }) => path.startsWith('spec.'));
    yield changesSpec
      ? {
          code: 'mutation',
          level: 'availability',
          message,
          headline: l10n.t('Admission changes more than you asked for.'),
        }
      : { code: 'mutation', level: 'other', message };
  }
}

/** The server completes `rollingUpdate` when a step adds a partition to it. */
function isDefault({ path, from }: FieldChange): boolean {
  return from === '' && path.startsWith('spec.updateStrategy.');
}
