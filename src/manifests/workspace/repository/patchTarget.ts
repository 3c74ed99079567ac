import { at, scalarsIn, stringAt, type YamlNode } from '../../yaml/nodes.ts';
import type { Manifest } from '../../yaml/parse.ts';

const TARGET_FIELDS = ['group', 'version', 'kind', 'namespace', 'name'] as const;

/** An object as a patch's `target` sees it. A field is absent if its value isn't known. */
export type TargetId = Partial<Record<(typeof TARGET_FIELDS)[number], string | undefined>>;

/**
 * Returns whether a patch's `target` selects an object, or undefined if that depends on a selector, a pattern
 * or an unknown field.
 * @param ids the identities under which the object can be selected
 */
export function selects(target: YamlNode, ids: readonly TargetId[]): boolean | undefined {
  const fields = TARGET_FIELDS.filter((field) => stringAt(target, field));
  const literals = fields.filter(
    (field) => /^[\w.-]+$/.test(stringAt(target, field) ?? '') && ids.every((id) => id[field] !== undefined),
  );
  if (!literals.every((field) => ids.some((id) => id[field] === stringAt(target, field)))) return false;
  const hasSelector = at(target, 'labelSelector') ?? at(target, 'annotationSelector');
  return hasSelector || literals.length < fields.length ? undefined : true;
}

/** The operations of a JSON patch can have the path of the name or the namespace. */
export function keepsNames(patch: Manifest | undefined): boolean {
  const texts = patch?.documents.flatMap(({ root }) => (root?.type === 'seq' ? scalarsIn(root) : []));
  return texts?.every(({ text }) => !/^\/metadata(?:\/name(?:space)?)?$/.test(text)) ?? false;
}
