import * as l10n from '@vscode/l10n';
import type { ErrorData } from '../../base/errors.ts';
import { sentence } from '../../base/text.ts';
import type { ManifestObject } from '../../kube/api/types.ts';
import { at } from '../../manifests/yaml/nodes.ts';
import { parse } from '../../manifests/yaml/parse.ts';
import type { ApplyOutcome } from '../../plans/model/applyOutcome.ts';
import { objectLabel } from '../../plans/model/changeText.ts';
import { isAboutText } from './isAboutText.ts';

type Failure = Extract<ApplyOutcome, { type: 'failed' }>;

/** How the server starts a rejection. Our label has the namespace, too. */
const NAME_OF_OBJECT = /^\S+ "[^"]*" is (?:invalid|forbidden): /;

/** Returns the error of the first object that the server rejected. */
export function firstFailure(
  objects: readonly ManifestObject[],
  outcomes: readonly ApplyOutcome[],
): ErrorData | undefined {
  const [first, ...rest] = objects.flatMap((object, i) => {
    const outcome = outcomes[i];
    return outcome?.type === 'failed' ? [{ ...outcome, object }] : [];
  });
  if (!first) return undefined;
  const marked = rest.filter(({ error }) => isAboutText(error)).length;
  const more = [
    marked > 0 ? l10n.t(' The Problems view has {0} more.', marked) : '',
    rest.length > marked ? l10n.t(' Further failures: {0}.', rest.length - marked) : '',
  ].join('');
  const label = objectLabel(first.object);
  const problem = sentence(first.error.message.replace(NAME_OF_OBJECT, ''));
  const remedy = /namespaces "[^"]+" not found/.test(problem)
    ? l10n.t('Create the namespace first, or add it to the manifest.')
    : (remedyFor(first, first.object) ?? first.error.remedy);
  return {
    ...first.error,
    ...(remedy && { remedy }),
    message: `${problem.startsWith(label) ? '' : `${label}: `}${problem}${more}`,
  };
}

/** Explains the rejections that depend on the live object, so that the manifest doesn't show their cause. */
function remedyFor({ causes }: Failure, object: ManifestObject): string | undefined {
  const hasCause = (path: string, text: string): boolean =>
    causes.some(({ field, message }) => field.startsWith(path) && message.includes(text));
  // spec.clusterIPs[0]: Invalid value: ["None"]: may not change once set
  if (hasCause('spec.clusterIP', 'may not change'))
    return l10n.t(
      'Restore clusterIP in the manifest, or delete the Service first, which interrupts its clients.',
    );
  // The server has added the field as a default, and keeps it (kubernetes/kubernetes#100151).
  // spec.updateStrategy.rollingUpdate: Invalid value: {…}: only allowed for updateStrategy 'RollingUpdate'
  if (
    hasCause('spec.updateStrategy.rollingUpdate', 'only allowed for updateStrategy') &&
    !hasRollingUpdate(object)
  )
    return l10n.t(
      'The live StatefulSet still has this field. To remove it, add "rollingUpdate: null" to updateStrategy.',
    );
  return undefined;
}

function hasRollingUpdate({ text }: ManifestObject): boolean {
  return at(parse(text).documents[0]?.root, 'spec', 'updateStrategy', 'rollingUpdate') !== undefined;
}
