// fluxcd.io/flux/components/helm/helmreleases
import * as l10n from '@vscode/l10n';
import { at, mapsAt, scalarsIn, stringAt, tokenOf, type YamlNode } from '../../manifests/yaml/nodes.ts';
import type { KubeObject } from '../../manifests/yaml/parse.ts';
import { decodedValues, textAt, valuesIn, type DeclaredRelease } from './declaredRelease.ts';
import { localChart, referenced, type Surroundings } from './references.worker.ts';

/** Reads a HelmRelease of Flux. */
export async function helmRelease(
  { node, name = '', namespace }: KubeObject,
  around: Surroundings,
): Promise<DeclaredRelease> {
  const spec = at(node, 'spec');
  const referent = (await referenced(at(spec, 'chartRef'), namespace, around))?.object;
  const chartSpec = referent ? at(referent.node, 'spec') : at(spec, 'chart', 'spec');
  const chart =
    referent?.kind === 'OCIRepository'
      ? ociChart(chartSpec)
      : await chartOf(chartSpec, referent?.namespace ?? namespace, around);
  const referencedValues = await Promise.all(
    mapsAt(spec, 'valuesFrom').map(({ map }) => valuesFrom(map, namespace, around)),
  );
  const paths = scalarsIn(at(chartSpec, 'valuesFiles')).map(({ text }) => text);
  // In a Git repository, these paths start at its root.
  const isLocal = typeof chart === 'string';
  const files = await Promise.all(
    (isLocal ? paths : []).map((path) => around.repository.resolve(path, around.file.uri)),
  );
  const target = stringAt(spec, 'targetNamespace');
  return {
    range: tokenOf(at(spec, 'chart', 'spec', 'chart') ?? at(spec, 'chartRef', 'name') ?? node),
    chart,
    name: stringAt(spec, 'releaseName') ?? (target === undefined ? name : `${target}-${name}`),
    namespace: target ?? namespace,
    filesInChart: isLocal ? [] : paths,
    values: [...files, ...referencedValues.flat(), ...valuesIn(at(spec, 'values'), around.file)],
    isPatched: mapsAt(spec, 'postRenderers').length > 0,
    skipsSchema: textAt(spec, 'install', 'disableSchemaValidation') === 'true',
  };
}

async function chartOf(
  spec: YamlNode | undefined,
  namespace: string | undefined,
  around: Surroundings,
): Promise<DeclaredRelease['chart']> {
  const name = textAt(spec, 'chart');
  if (textAt(spec, 'sourceRef', 'kind') === 'GitRepository') return localChart(name, around);
  const source = await referenced(at(spec, 'sourceRef'), namespace, around);
  const repository = stringAt(source?.object.node, 'spec', 'url');
  if (repository === undefined)
    return { reason: l10n.t("the chart's source isn't defined in this repository") };
  return { repository, name, version: textAt(spec, 'version') };
}

function ociChart(spec: YamlNode | undefined): DeclaredRelease['chart'] {
  const url = textAt(spec, 'url');
  const slash = url.lastIndexOf('/');
  const [version = ''] = (textAt(spec, 'ref', 'semver') || textAt(spec, 'ref', 'tag')).split('@');
  if (version === '') return { reason: l10n.t("the chart's OCIRepository has no version") };
  return { repository: url.slice(0, slash), name: url.slice(slash + 1), version };
}

async function valuesFrom(
  reference: YamlNode,
  namespace: string | undefined,
  around: Surroundings,
): Promise<DeclaredRelease['values']> {
  const found = at(reference, 'targetPath') ? undefined : await referenced(reference, namespace, around);
  if (!found) return [undefined];
  const { kind, node } = found.object;
  const key = stringAt(reference, 'valuesKey') ?? 'values.yaml';
  const plain = at(node, kind === 'Secret' ? 'stringData' : 'data', key);
  if (plain) return valuesIn(plain, found.file);
  const encoded = stringAt(node, 'data', key);
  return encoded === undefined ? [undefined] : decodedValues(Buffer.from(encoded, 'base64').toString());
}
