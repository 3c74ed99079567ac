import * as l10n from '@vscode/l10n';
import { ifForbidden } from '../../base/errors.ts';
import { findOption } from '../../base/text.ts';
import { namesText } from '../../plans/model/changeText.ts';
import { types } from '../../plans/model/item.ts';
import { findNames } from '../../state/needs/references.ts';
import { type FixContext, type LocatedContainer, POD_SPEC } from './fixContext.worker.ts';
import type { Fix } from './protocol.ts';

interface Text {
  readonly text: string;
  readonly path: Fix['path'];
  /** The innermost map around the text that has a name. */
  readonly owner: { readonly name?: string; readonly secretName?: string; readonly optional?: boolean };
}

function textsIn(value: unknown, path: Text['path'], outer: Text['owner'] = {}): readonly Text[] {
  if (typeof value === 'string') return [{ text: value, path, owner: outer }];
  if (Array.isArray(value))
    return value.flatMap((item: Text['owner'], i) =>
      textsIn(item, [...path, item.name ? { name: item.name } : i], outer),
    );
  const map: Text['owner'] = value ?? {};
  const owner = (map.name ?? map.secretName) ? map : outer;
  return Object.entries(map).flatMap(([key, field]) => textsIn(field, [...path, key], owner));
}

/** Goes to the option in the error, or else to the container's only ConfigMap, or to the container. */
export async function configurationFix(located: LocatedContainer, context: FixContext): Promise<Fix> {
  const { container, path } = located;
  const { snapshot, set, spec, cause } = context;
  const names = findNames('ConfigMap', { volumes: spec.volumes, containers: [container] });
  const read = (name: string) =>
    snapshot.find({ ...types.ConfigMap, namespace: set.namespace, name }).catch(ifForbidden(undefined));
  const configMaps = (await Promise.all(names.map(read))).filter((item) => item !== undefined);
  const { command, args, env } = container;
  const texts: readonly (Text & Pick<Fix, 'configMap'>)[] = [
    ...textsIn({ command, args }, path),
    ...configMaps.flatMap(({ name, raw }) =>
      textsIn(raw['data'], ['data']).map((text) => ({ ...text, configMap: name })),
    ),
    ...textsIn({ env }, path),
  ];
  const { option: quoted = '' } = cause.values;
  // Programs reformat what they quote, so only the option's name may match.
  for (const option of [quoted, ...(/\w[\w.-]*/.exec(quoted) ?? [])].filter(Boolean)) {
    const found = texts.find(
      (field) => findOption(field.text, option) ?? (field.configMap && field.path[1] === option),
    );
    if (found) return { path: found.path, configMap: found.configMap, option, note: cause.remedy };
  }
  const only = names.length === 1 ? configMaps[0] : undefined;
  return { path: only ? ['data'] : path, configMap: only?.name, note: cause.remedy };
}

/** Goes to the program that wasn't found. It can also be in `args`, or within a script. */
export function commandFix(
  { container: { command, args }, path }: LocatedContainer,
  { cause }: FixContext,
): Fix {
  const { command: option } = cause.values;
  const found = option && textsIn({ command, args }, path).find(({ text }) => findOption(text, option));
  return { path: found ? found.path : [...path, 'command'], option, note: cause.remedy };
}

/**
 * Goes to the reference to a missing key, and proposes the object's only key. For a volume, the kubelet
 * doesn't name the object.
 */
export async function keyFix({ snapshot, set, spec, cause }: FixContext): Promise<Fix | undefined> {
  const { key, kind, name: reported } = cause.values;
  const type = String(kind).toLowerCase() === 'secret' ? types.Secret : types.ConfigMap;
  const fields = type === types.Secret ? ['secret', 'secretKeyRef'] : ['configMap', 'configMapKeyRef'];
  for (const { text, path, owner } of textsIn(spec, POD_SPEC)) {
    const name = owner.name ?? owner.secretName ?? '';
    const isReference = path.at(-1) === 'key' && fields.some((field) => path.includes(field));
    if (!isReference || text !== key || owner.optional || (reported && name !== reported)) continue;
    const keys = await snapshot
      .keysOf({ ...type, namespace: set.namespace, name })
      .catch(ifForbidden(undefined));
    if (!keys?.length) return { path, note: cause.remedy };
    if (keys.includes(key)) continue;
    if (keys.length === 1)
      return { path, value: keys[0], note: l10n.t('That is the only key of {0} {1}.', type.kind, name) };
    const note = l10n.t('{0} {1} has these keys: {2}.', type.kind, name, namesText(keys, 20));
    return { path, note };
  }
  return undefined;
}
