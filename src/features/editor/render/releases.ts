import { addTo } from '../../../base/multiMap.ts';
import { PLACEHOLDER } from '../../../render/helm/releaseName.ts';
import type { Release } from '../../../render/protocol.ts';
import type { SetObject } from '../../../state/objects/objects.ts';
import type { ChartSet, LiveRelease, ObjectName } from './protocol.ts';

/** Returns the releases that have a set of a chart, sorted by namespace and name. */
export function findReleases(
  wanted: readonly ChartSet[],
  sets: readonly SetObject[],
): readonly LiveRelease[] {
  const found = new Map<string, SetObject[]>();
  for (const set of sets) {
    const release = releaseOf(set);
    if (release !== undefined) addTo(found, `${set.meta.namespace}/${release}`, set);
  }
  return [...found.keys()].sort().flatMap((key) => {
    const [namespace = '', name = ''] = key.split('/');
    const own = found.get(key) ?? [];
    if (!own.some((set) => wanted.some((chartSet) => isSame(chartSet, set, name)))) return [];
    const revisions = own.map(({ meta, generation }) => `${meta.uid}:${generation}`);
    return { name, namespace, revision: revisions.sort().join() };
  });
}

/** Returns the names of a release's StatefulSets that aren't among the objects of its next upgrade. */
export function droppedSets(
  release: Release,
  objects: readonly ObjectName[],
  sets: readonly SetObject[],
): readonly string[] {
  return sets
    .filter(
      (set) =>
        set.kind === 'StatefulSet' &&
        set.meta.namespace === release.namespace &&
        releaseOf(set) === release.name,
    )
    .map(({ meta }) => meta.name)
    .filter((name) => !objects.some((object) => object.kind === 'StatefulSet' && object.name === name));
}

/** Argo CD and Flux install charts, too. Only the chart's labels tell their release name. */
function releaseOf({ manager, meta: { labels } }: SetObject): string | undefined {
  if (!manager || manager.type === 'operator') return undefined;
  return manager.type === 'helm' ? manager.name : (labels['app.kubernetes.io/instance'] ?? labels['release']);
}

function isSame({ kind, name, chart }: ChartSet, set: SetObject, release: string): boolean {
  const { labels } = set.meta;
  if (kind !== set.kind) return false;
  // A new version of a chart may rename its sets.
  const liveChart = labels['helm.sh/chart'] ?? labels['chart'];
  if (chart !== undefined && liveChart !== undefined) return nameOf(chart) === nameOf(liveChart);
  if (name.replaceAll(PLACEHOLDER, release) === set.meta.name) return true;
  // The helper from `helm create` leaves out the chart's name if the release's name contains it.
  const rest = set.meta.name.startsWith(release) ? set.meta.name.slice(release.length) : undefined;
  if (rest === undefined || !name.startsWith(`${PLACEHOLDER}-`) || !name.endsWith(rest)) return false;
  return release.includes(name.slice(PLACEHOLDER.length + 1, name.length - rest.length));
}

/** Removes the version from a label such as `redis-cluster-9.1.0`. */
function nameOf(chart: string): string {
  return chart.split(/-v?\d+\.\d/)[0] ?? chart;
}
