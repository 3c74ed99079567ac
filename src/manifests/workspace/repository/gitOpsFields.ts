import { isNull, mapsAt, scalarsAt, seqAt, stringAt, type YamlNode } from '../../yaml/nodes.ts';
import { parse } from '../../yaml/parse.ts';
import { keepsNames } from './patchTarget.ts';

// Lists the fields that we understand, from the schemas of Flux's kustomize-controller 1.10 and Argo CD 3.6.
// Every other field may change anything.

/**
 * What a field does to the objects, beyond what we reproduce: nothing, a change of `values` that keeps names
 * and namespaces, a known change of `names`, names from a `variable`, or something `unknown`.
 */
export type Effect = 'none' | 'values' | 'names' | 'variable' | 'unknown';

interface Fields {
  readonly [key: string]: Effect | Fields | ((value: YamlNode) => Effect) | undefined;
}

function none(...keys: readonly string[]): Fields {
  return Object.fromEntries(keys.map((key) => [key, 'none']));
}

/** A variable is replaced only in the cluster. */
function ifLiteral(effect: Effect): (value: YamlNode) => Effect {
  return (value) => (value.type === 'scalar' && /^[-a-z\d.]*$/.test(value.text) ? effect : 'variable');
}

function effectOfPatches(patches: YamlNode): Effect {
  const isHarmless = mapsAt(patches).every(
    ({ map }) =>
      map.entries.every(({ key }) => key === 'patch' || key === 'target') &&
      keepsNames(parse(stringAt(map, 'patch') ?? '')),
  );
  return isHarmless ? 'values' : 'unknown';
}

const KUSTOMIZE: Fields = {
  ignoreMissingComponents: 'none',
  images: 'values',
  namePrefix: ifLiteral('names'),
  nameSuffix: ifLiteral('names'),
  patches: effectOfPatches,
};

const FLUX: Fields = {
  ...KUSTOMIZE,
  ...none('deletionPolicy', 'dependsOn', 'force', 'healthCheckExprs', 'healthChecks', 'interval'),
  ...none('kubeConfig', 'path', 'prune', 'retryInterval', 'serviceAccountName', 'sourceRef', 'suspend'),
  ...none('timeout', 'validation', 'wait'),
  targetNamespace: ifLiteral('none'),
  // These two change only some objects, so the commands check the objects.
  decryption: none('provider', 'secretRef', 'serviceAccountName'),
  postBuild: none('substitute', 'substituteFrom', 'substituteStrategy'),
  buildMetadata: 'values',
  commonMetadata: 'values',
  ignore: 'values',
};

const ARGO: Fields = {
  ...none('ignoreDifferences', 'info', 'project', 'revisionHistoryLimit'),
  // Each source is checked by itself.
  ...none('source', 'sources'),
  destination: { ...none('name', 'server'), namespace: ifLiteral('none') },
  syncPolicy: none('automated', 'managedNamespaceMetadata', 'retry', 'syncOptions'),
};

const ARGO_SOURCE: Fields = {
  ...none('name', 'path', 'ref', 'repoURL', 'tagPrefix', 'targetRevision'),
  directory: none('disableExtensionFilter', 'exclude', 'include', 'jsonnet', 'recurse'),
  kustomize: {
    ...KUSTOMIZE,
    ...none('commonAnnotationsEnvsubst', 'forceCommonAnnotations', 'forceCommonLabels'),
    ...none('labelIncludeTemplates', 'labelWithoutSelector'),
    namespace: ifLiteral('none'),
    apiVersions: 'values',
    commonAnnotations: 'values',
    commonLabels: 'values',
    kubeVersion: 'values',
    replicas: 'values',
    version: 'values',
  },
};

export interface ChangingField {
  /** The path in the object, such as `spec.images`. */
  readonly field: string;
  readonly effect: Exclude<Effect, 'none'>;
}

export function changingFluxFields(spec: YamlNode | undefined): readonly ChangingField[] {
  return changingFields(spec, FLUX, 'spec');
}

/** @param path the path of `source` in the Application */
export function changingArgoFields(
  spec: YamlNode | undefined,
  source: YamlNode | undefined,
  path: string,
): readonly ChangingField[] {
  // With this option, a sync keeps the live values of the ignored fields.
  const keepsIgnored = scalarsAt(spec, 'syncPolicy', 'syncOptions').some(
    ({ text }) => text === 'RespectIgnoreDifferences=true',
  );
  return [
    ...changingFields(source, ARGO_SOURCE, path),
    ...changingFields(spec, keepsIgnored ? { ...ARGO, ignoreDifferences: 'values' } : ARGO, 'spec'),
  ];
}

function changingFields(node: YamlNode | undefined, fields: Fields, path: string): readonly ChangingField[] {
  if (!node || isEmpty(node)) return [];
  if (node.type !== 'map') return [{ field: path, effect: 'unknown' }];
  return [...node.byKey].flatMap(([key, { value }]) => {
    const known = (Object.hasOwn(fields, key) && fields[key]) || 'unknown';
    const field = `${path}.${key}`;
    if (typeof known === 'object') return changingFields(value, known, field);
    const effect = typeof known === 'function' ? known(value) : known;
    return effect === 'none' || isEmpty(value) ? [] : { field, effect };
  });
}

/** An empty map can have a meaning: `plugin: {}` makes Argo CD look for a plugin. */
function isEmpty(node: YamlNode): boolean {
  return isNull(node) || stringAt(node) === '' || seqAt(node)?.items.length === 0;
}
