import * as l10n from '@vscode/l10n';
import type { ErrorData } from '../../base/errors.ts';
import { sentence } from '../../base/text.ts';
import type { ManifestObject } from '../../kube/api/types.ts';
import type { ApplyOutcome } from '../../plans/model/applyOutcome.ts';
import { objectLabel } from '../../plans/model/changeText.ts';

/** How the server starts a rejection. Our label has the namespace, too. */
const NAME_OF_OBJECT = /^\S+ "[^"]*" is (?:invalid|forbidden): /;

/** Returns the error of the first object that the server rejected. */
export function firstFailure(
  objects: readonly ManifestObject[],
  outcomes: readonly ApplyOutcome[],
): ErrorData | undefined {
  const [first, ...rest] = objects.flatMap((object, i) => {
    const outcome = outcomes[i];
    return outcome?.type === 'failed' ? [{ object, error: outcome.error }] : [];
  });
  if (!first) return undefined;
  const more = rest.length > 0 ? l10n.t(' ({0} more in the Problems view.)', rest.length) : '';
  const label = objectLabel(first.object);
  const problem = sentence(first.error.message.replace(NAME_OF_OBJECT, ''));
  const remedy = /namespaces "[^"]+" not found/.test(problem)
    ? l10n.t('Create the namespace first, or add it to the manifest.')
    : first.error.remedy;
  return {
    ...first.error,
    ...(remedy && { remedy }),
    message: `${problem.startsWith(label) ? '' : `${label}: `}${problem}${more}`,
  };
}
