// A chart without a release is rendered with a placeholder as its name, which can make other names too long.
import { lint } from '../../manifests/lint/lint.ts';
import type { Finding } from '../../manifests/lint/rule.ts';
import { stringAt } from '../../manifests/yaml/nodes.ts';
import { outputFile } from '../output.ts';
import { indexSources, rootOf } from '../trace.ts';
import type { RenderedChart } from './renderedChart.ts';

/** The name that `helm template` uses by default. */
export const PLACEHOLDER = 'release-name';

/** Identifies the field of a finding in the outputs of one chart for different releases. */
export function fieldKey({ document, path }: Finding): string {
  return JSON.stringify([document, path]);
}

/**
 * Returns the {@link fieldKey} of each error in a field that is valid for another release. Tries the
 * shortest name, and that of the chart, which most charts then don't repeat.
 * @param render renders the chart for a release with this name. Most charts cause no call
 */
export async function findPlaceholderErrors(
  chart: RenderedChart,
  render: (releaseName: string) => Promise<RenderedChart>,
): Promise<ReadonlySet<string>> {
  const avoidable = new Set<string>();
  const own = lintOutput(chart);
  const suspects = own.errors.filter(({ range }) =>
    chart.text.slice(range.start, range.end).includes(PLACEHOLDER),
  );
  if (suspects.length === 0) return avoidable;
  const chartName = stringAt(rootOf(indexSources(chart.sources).get(`${chart.uri}Chart.yaml`)), 'name');
  for (const name of new Set(['a', chartName ?? 'a'])) {
    const other = lintOutput(await render(name));
    // If Helm fails, or prints other objects, the fields can't be compared.
    if (other.kinds !== own.kinds) continue;
    const remaining = new Set(other.errors.map(fieldKey));
    for (const key of suspects.map(fieldKey)) if (!remaining.has(key)) avoidable.add(key);
  }
  return avoidable;
}

function lintOutput({ uri, text }: RenderedChart): { kinds: string; errors: readonly Finding[] } {
  const file = outputFile(uri, text);
  const findings = lint(file, [], { isRendered: true, isChartOutput: true });
  return {
    kinds: file.manifest.documents.map(({ root }) => stringAt(root, 'kind')).join(),
    errors: findings.filter(({ severity }) => severity === 'error'),
  };
}
