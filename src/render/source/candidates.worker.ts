import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { RawObject } from '../../kube/api/types.ts';
import type { ManifestFile } from '../../manifests/workspace/file.ts';
import type { Naming } from '../../manifests/workspace/repository/naming.ts';
import type { Located } from '../../manifests/workspace/scope.ts';
import { mapsAt, stringAt } from '../../manifests/yaml/nodes.ts';
import type { BuildOutput } from '../buildOutput.ts';
import { foldersAround, pathFrom } from '../files.worker.ts';
import type { ChartOutput } from '../helm/chartOutput.ts';
import type { Release, SkippedSource } from '../protocol.ts';
import type { Renderer } from '../renderer.worker.ts';
import type { Repository } from '../repository.worker.ts';
import type { SetSource, SourceSearch } from './setSource.ts';

/** Files that may produce a set, judging by names. Only their output can tell. */
export interface Candidate extends Pick<SetSource, 'type'> {
  /** The paths of a manifest, a kustomization's folder, or a chart's folder and values files. */
  readonly inputs: readonly string[];
  render(renderer: Renderer): Promise<BuildOutput | ChartOutput | SkippedSource>;
  /** The object to open if nothing can be rendered. It has the exact name of the set or its manager. */
  readonly named?: Located | undefined;
  /** What Flux or Argo CD do to the names of the output's own objects, which excludes those of charts. */
  readonly namings?: readonly Naming[];
  /** True for a chart with a values file that the user hasn't selected. */
  readonly isGuess?: boolean | undefined;
}

/** Returns the manifests and kustomizations that have the set, or that declare its release. */
export async function buildCandidates(
  repository: Repository,
  { live, manager }: SourceSearch,
): Promise<readonly Candidate[]> {
  const { name = '', namespace, annotations, labels } = live.metadata ?? {};
  const kinds = manager === undefined ? [] : ['HelmRelease', 'Application', 'HelmChart'];
  const declared = await Promise.all(kinds.map((kind) => repository.objects(kind)));
  const model = await repository.model();
  const mayBeIn = ({ file, object }: Located, wanted: string | undefined): boolean =>
    !wanted || model.namespacesOf(file.uri, object.namespace).some((one) => (one ?? wanted) === wanted);
  const releases = declared
    .flat()
    // Argo CD can put the namespace before the name, with an underscore.
    .filter(({ object }) => object.name === manager?.split('_').at(-1))
    .filter((release) => mayBeIn(release, labels?.['helm.toolkit.fluxcd.io/namespace']));
  // If Helm has installed the set, a plain manifest is only a copy. Kustomize can add a prefix or suffix to
  // names.
  const written = annotations?.['meta.helm.sh/release-name'] ? [] : await repository.objects(live.kind ?? '');
  const sets = written.filter(({ object }) => object.name && name.includes(object.name));
  return [...releases, ...sets].flatMap((located): readonly Candidate[] => {
    const { file, object } = located;
    if (object.kind === live.kind && model.listsAsPatch(file.uri)) return [];
    const isNamed = object.kind !== live.kind || (object.name === name && mayBeIn(located, namespace));
    const named = isNamed ? located : undefined;
    const deployments = model.deploymentsOf(file.uri);
    if (!deployments.some(({ isKustomization }) => isKustomization)) {
      const [inputs, namings] = [[fileURLToPath(file.uri)], deployments.map(({ naming }) => naming)];
      return [{ type: 'manifest', inputs, named, namings, render: (renderer) => renderer.manifest(file) }];
    }
    return [...Map.groupBy(deployments, ({ folder }) => fileURLToPath(folder))].map(([folder, same]) => ({
      type: 'kustomization',
      inputs: [folder],
      named,
      namings: same.map(({ naming }) => naming),
      render: (renderer) => renderer.kustomization(folder),
    }));
  });
}

/** Matches paths such as `values-prod.yaml`, `values/prod.yaml` and `envs/prod/db.yaml`. */
const VALUES_FILE = /values|(?:^|\/)env(?:ironment)?s?\//;

/** Returns the charts that may have the set: alone, with each values file, and with the selected ones. */
export async function chartCandidates(
  repository: Repository,
  { live, selectedValues }: SourceSearch,
): Promise<readonly Candidate[]> {
  const release = releaseOf(live);
  if (!release) return [];
  const { labels } = live.metadata ?? {};
  const label = labels?.['helm.sh/chart'] ?? labels?.['chart'];
  const fitsLabel = (name: string): boolean => label === undefined || label.split(/-v?\d+\.\d/)[0] === name;
  const allCharts = await repository.filesNamed('Chart.yaml');
  const folders = allCharts.filter((file) => chartNamesIn(file).some(fitsLabel)).map(folderOf);
  const chartFolders = new Set(allCharts.map(folderOf));
  const valuesFiles = (await repository.paths()).filter((path) =>
    VALUES_FILE.test(pathFrom(repository.root, path)),
  );
  const filesFor = (chart: string) =>
    valuesFiles.filter((path) => {
      const owner = foldersAround(path).find((folder) => chartFolders.has(folder));
      return (owner ?? chart) === chart && !/^(?:values\.yaml$|ci\/|templates\/)/.test(pathFrom(chart, path));
    });
  const variants: readonly (SourceSearch['selectedValues'][number] & Pick<Candidate, 'isGuess'>)[] = [
    ...selectedValues.filter(({ chart }) =>
      typeof chart === 'string' ? folders.includes(chart) : fitsLabel(chart.name),
    ),
    ...folders.map((chart) => ({ chart, values: [] })),
    ...folders.flatMap((chart) => filesFor(chart).map((path) => ({ chart, values: [path], isGuess: true }))),
  ];
  return variants.map(({ chart, values, isGuess }) => ({
    type: 'chart',
    isGuess,
    inputs: typeof chart === 'string' ? [chart, ...values] : values,
    render: (renderer) =>
      typeof chart === 'string'
        ? renderer.chart({ folder: chart, values, release })
        : renderer.values(chart, values, release),
  }));
}

/** Argo CD installs charts without Helm's annotations. */
function releaseOf({ metadata = {} }: RawObject): Release | undefined {
  const { annotations = {}, labels = {}, namespace = '' } = metadata;
  const isFromChart = labels['app.kubernetes.io/managed-by'] === 'Helm' || labels['heritage'] === 'Helm';
  const labeled = isFromChart ? (labels['app.kubernetes.io/instance'] ?? labels['release']) : undefined;
  const name = annotations['meta.helm.sh/release-name'] ?? labeled;
  return name === undefined
    ? undefined
    : { name, namespace: annotations['meta.helm.sh/release-namespace'] ?? namespace };
}

/** Returns the names of a chart and of its dependencies. */
function chartNamesIn({ manifest }: ManifestFile): readonly string[] {
  const root = manifest.documents[0]?.root;
  const charts = [root, ...mapsAt(root, 'dependencies').map(({ map }) => map)];
  return charts.flatMap((chart) => stringAt(chart, 'alias') ?? stringAt(chart, 'name') ?? []);
}

function folderOf({ uri }: ManifestFile): string {
  return dirname(fileURLToPath(uri));
}
