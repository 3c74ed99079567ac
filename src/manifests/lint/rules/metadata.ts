import * as l10n from '@vscode/l10n';
import { isSameJson } from '../../../base/json.ts';
import { isChecked } from '../../schema/constraints/metadata.ts';
import { asName, type Check, labelFault, objectNameFault } from '../../schema/formats/names.ts';
import { filledAt, given, type StringNode, textIn } from '../../schema/given.ts';
import { knownKind } from '../../schema/kinds.ts';
import { at, mapAt, pathOf, scalarAt, stringAt, tokenOf } from '../../yaml/nodes.ts';
import { changeIfKnown, without } from '../fixes.ts';
import {
  apiRule,
  isPatch,
  type LintProblem,
  problemAt,
  problemWithout,
  relatedObject,
  type Rule,
} from '../rule.ts';
import { isMisspelled } from '../schemaChecks/misplaced.ts';

const most = 256 * 1024;

export const annotationsTooLarge = apiRule('annotations-too-large', 'any', function* (context) {
  for (const { node } of context.typed('ObjectMeta').filter(isChecked)) {
    const annotations = given(node, 'annotations');
    if (annotations?.type !== 'map') continue;
    // Skip counting bytes if the annotations are too short to exceed the limit.
    const { start, end } = annotations.range;
    if (3 * (end - start) <= most) continue;
    const encoder = new TextEncoder();
    let size = 0;
    for (const [key, { value }] of annotations.byKey)
      size += encoder.encode(key + (stringAt(value) ?? '')).length;
    if (size <= most) continue;
    yield problemAt(annotations, l10n.t('Too large: {0} bytes. The maximum is {1}.', size, most));
  }
});

export const nameInvalid = apiRule('name-invalid', 'any', function* (context) {
  const { object } = context;
  // The name of a patch is that of its base, or is ignored in favor of a target.
  if (context.partial && context.scope.repository.listsAsPatch(context.file.uri)) return;
  const check = objectNameFault(object.kind);
  yield* fault(filledAt(object.node, 'metadata', 'name'), check, object.kind);
  yield* generated(filledAt(object.node, 'metadata', 'generateName'), check, object.kind);
  if (knownKind(object.apiVersion, object.kind)?.namespaced)
    yield* fault(filledAt(object.node, 'metadata', 'namespace'), labelFault, 'Namespace');
});

function* fault(node: StringNode | undefined, check: Check, kind: string): Generator<LintProblem> {
  const reason = node && check(node.value);
  if (!node || reason === undefined) return;
  yield problemAt(node, l10n.t('Invalid {0} name "{1}": {2}.', kind, node.text, reason), {
    fixes: () => changeIfKnown(node, asName(node.text, check)),
  });
}

/** Checks a `generateName`, which can end with a dash because random characters are appended. */
function* generated(node: StringNode | undefined, check: Check, kind: string): Generator<LintProblem> {
  if (!node) return;
  const { value } = node;
  const whole = value.length > 1 && value.endsWith('-') ? `${value.slice(0, -2)}a` : value;
  const reason = check(whole);
  if (reason === undefined) return;
  yield problemAt(node, l10n.t('Invalid {0} name prefix "{1}": {2}.', kind, value, reason));
}

export const objectDefinedTwice: Rule = {
  code: 'object-defined-twice',
  severity: 'warning',
  basis: 'runtime',
  kinds: 'any',
  *check(context) {
    const { object, file, scope } = context;
    const { kind, namespace, name = '', node } = object;
    const first = scope
      .named(kind, namespace, name)
      .find((other) => other.file.uri === file.uri && other.object.namespace === namespace);
    if (!first || first.object === object || first.object.apiVersion !== object.apiVersion) return;
    // Helm creates a hook apart from the release, and can delete it again.
    if ([first.object, object].some((one) => at(one.node, 'metadata', 'annotations', 'helm.sh/hook'))) return;
    if (isPatch(context) || isSameJson(first.object.toJs(), object.toJs())) return;
    const message = l10n.t(
      '{0} "{1}" is defined twice, with different contents. Remove or rename one.',
      kind,
      name,
    );
    yield problemAt(scalarAt(node, 'metadata', 'name') ?? node, message, {
      related: [relatedObject(first, l10n.t('The first definition'))],
    });
  },
};

export const nameMissing = apiRule('name-missing', 'any', function* ({ object }) {
  const { node } = object;
  if (textIn(node, 'metadata', 'name') !== '' || textIn(node, 'metadata', 'generateName') !== '') return;
  const metadata = given(node, 'metadata');
  if (isMisspelled(object, node, 'metadata')) return;
  if (metadata?.type === 'map' && isMisspelled(object, metadata, 'name')) return;
  const message = l10n.t('{0} is required.', 'metadata.name');
  const name = at(node, 'metadata', 'name');
  if (name) yield problemAt(name, message);
  else if (metadata?.type === 'map' && metadata.entries.length > 0)
    yield problemWithout(metadata, 'name', message);
  else if (metadata?.type !== 'seq') {
    const range = tokenOf(metadata ?? at(node, 'kind') ?? node);
    yield { range, path: pathOf(node, 'metadata', 'name'), message };
  }
});

export const resourceVersionSet: Rule = {
  code: 'resource-version-set',
  severity: 'warning',
  basis: 'runtime',
  kinds: 'any',
  *check(context) {
    const metadata = mapAt(context.object.node, 'metadata');
    const node = scalarAt(metadata, 'resourceVersion');
    if (!metadata || !node || node.value === null || node.value === '') return;
    yield problemAt(node, l10n.t('resourceVersion makes most requests fail. Remove it.'), {
      fixes: () => [without(context.text, metadata, 'resourceVersion')],
    });
  },
};

// The name becomes part of a label value, and label values are limited to 63 characters. The controller
// appends a hyphen and a hash of up to ten digits (`ControllerRevisionName` in pkg/controller/history).
const longestSetName = 52;

export const setNameTooLong: Rule = {
  code: 'set-name-too-long',
  severity: 'error',
  basis: 'runtime',
  kinds: ['StatefulSet'],
  *check({ object }) {
    const name = filledAt(object.node, 'metadata', 'name');
    const length = name?.value.length ?? 0;
    if (!name || length <= longestSetName || length > 63) return;
    yield problemAt(
      name,
      l10n.t('Name too long: pods can be rejected. Use at most {0} characters.', longestSetName),
      // The name can still fit, because some hashes are shorter.
      length <= longestSetName + 2 ? { severity: 'warning' } : {},
    );
  },
};
