// A chart without a release is rendered with a placeholder as its name, which can make other names too long.
import { lint } from '../../manifests/lint/lint.ts';
import type { Finding } from '../../manifests/lint/rule.ts';
import { stringAt } from '../../manifests/yaml/nodes.ts';
import { outputFile } from '../output.ts';
import { indexSources, rootOf } from '../trace.ts';
import type { RenderedChart } from './renderedChart.ts';

/** The name that `helm template` uses by default. */
export const PLACEHOLDER = 'release-name';

/** The lowest limit for the name of an object, which is that of StatefulSets and CronJobs. */
const SAFE_LENGTH = 52;

/** Identifies a finding in the outputs of one chart for different releases. */
export function findingKey({ document, code, path }: Finding): string {
  return JSON.stringify([document, code, path]);
}

/**
 * Returns the {@link findingKey} of each error in a long name that another release doesn't get. Tries the
 * shortest name, and that of the chart, which most charts then don't repeat.
 * @param render renders the chart for a release with this name. Most charts cause no call
 */
export async function findPlaceholderErrors(
  chart: RenderedChart,
  render: (releaseName: string) => Promise<RenderedChart>,
): Promise<ReadonlySet<string>> {
  const hasLongName = (text: string): boolean =>
    text.split(/[^\w-]+/).some((name) => name.length > SAFE_LENGTH && name.includes(PLACEHOLDER));
  const avoidable = new Set<string>();
  if (!hasLongName(chart.text)) return avoidable;
  const suspects = errorsOf(chart).filter(({ range }) =>
    hasLongName(chart.text.slice(range.start, range.end)),
  );
  if (suspects.length === 0) return avoidable;
  const chartName = stringAt(rootOf(indexSources(chart.sources).get(`${chart.uri}Chart.yaml`)), 'name');
  for (const name of new Set(['a', chartName ?? 'a'])) {
    const other = await render(name);
    if (other.error !== undefined) continue;
    const remaining = new Set(errorsOf(other).map(findingKey));
    for (const key of suspects.map(findingKey)) if (!remaining.has(key)) avoidable.add(key);
  }
  return avoidable;
}

function errorsOf({ uri, text }: RenderedChart): readonly Finding[] {
  const findings = lint(outputFile(uri, text), [], { isRendered: true, isChartOutput: true });
  return findings.filter(({ severity }) => severity === 'error');
}
