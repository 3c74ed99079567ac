import * as l10n from '@vscode/l10n';
import { GENERATE_SECRET } from '../../../domain/secrets.ts';
import { isMadeByOthers } from '../../workspace/references.ts';
import { scalarAt } from '../../yaml/nodes.ts';
import { isPartOfObject, requiredObjects } from '../objects/references.ts';
import { problemAt, type Rule, type RuleContext } from '../rule.ts';

const annotation = ['metadata', 'annotations', GENERATE_SECRET];

export const secretNotGenerated: Rule = {
  code: 'secret-not-generated',
  severity: 'warning',
  basis: 'runtime',
  kinds: ['StatefulSet', 'DaemonSet', 'Deployment', 'Job', 'CronJob', 'Pod'],
  *check(context) {
    const { node } = context.object;
    const own = scalarAt(node, ...annotation);
    const named = own ?? scalarAt(node, 'spec', 'template', ...annotation);
    if (!named || isPartOfObject(context) || isProvided(context, named.text)) return;
    if (!own || !context.set) {
      const message = l10n.t(
        'Secret "{0}" isn\'t generated: the annotation works only in the metadata of a StatefulSet or DaemonSet.',
        named.text,
      );
      yield problemAt(named, message);
    } else if (!requiresKey(context, named.text)) {
      const message = l10n.t(
        'Secret "{0}" isn\'t generated: the pods require none of its keys by name. Name each key in secretKeyRef or items, without optional.',
        named.text,
      );
      yield problemAt(named, message);
    }
  },
};

function requiresKey(context: RuleContext, secret: string): boolean {
  return requiredObjects(context).some(
    ({ kind, name, keys }) => kind === 'Secret' && name === secret && keys.length > 0,
  );
}

/** Kustomize adds affixes and a hash to a Secret's name and its references, but not to the annotation. */
function isProvided(context: RuleContext, secret: string): boolean {
  const { scope, object } = context;
  const spellings = requiredObjects(context)
    .filter(({ kind, name }) => kind === 'Secret' && name.includes(secret))
    .map(({ name }) => name);
  return [secret, ...spellings].some(
    (name) => scope.resolve('Secret', object.namespace, name).length > 0 || isMadeByOthers(scope, name),
  );
}
