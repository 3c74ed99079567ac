// A chart without a release is rendered with a placeholder as its name, which can make other names too long.
import type { LintCache } from '../../manifests/lint/cache.ts';
import { lint, type LintOptions } from '../../manifests/lint/lint.ts';
import type { Finding } from '../../manifests/lint/rule.ts';
import { rules } from '../../manifests/lint/rules.ts';
import { parseVersion } from '../../manifests/schema/versions.ts';
import type { ManifestFile } from '../../manifests/workspace/file.ts';
import { stringAt } from '../../manifests/yaml/nodes.ts';
import { outputFile } from '../output.ts';
import { indexSources, rootOf } from '../trace.ts';
import type { RenderedChart } from './renderedChart.ts';

/** The name that `helm template` uses by default. */
export const PLACEHOLDER = 'release-name';
const SHORTEST = 'a';

/**
 * The rules that a name breaks if it is too long, or is cut to the same text as another one. Other errors are
 * mistakes, even if a release avoids them.
 */
const LENGTH_RULES = ['name-invalid', 'invalid-format', 'set-name-too-long', 'duplicate-item'];
const severities = Object.fromEntries(
  rules.filter(({ code }) => !LENGTH_RULES.includes(code)).map(({ code }) => [code, 'off'] as const),
);

/** Identifies a finding in the outputs of one chart for different releases. */
export function fieldKey({ document, path, code }: Finding): string {
  return JSON.stringify([document, path, code]);
}

/** A name can break another limit in another release. */
const pathKey = (finding: Finding): string => fieldKey({ ...finding, code: '' });

/**
 * Returns the {@link fieldKey} of each name that is short enough for another release. Tries the
 * shortest name, and that of the chart, which most charts then don't repeat.
 * @param render renders the chart for a release with this name. Most charts cause no call
 */
export async function findPlaceholderErrors(
  chart: RenderedChart,
  file: ManifestFile,
  cache: LintCache,
  render: (releaseName: string) => Promise<RenderedChart>,
): Promise<ReadonlySet<string>> {
  const avoidable = new Set<string>();
  // With the same version, the later run of all rules reuses these results.
  const version = parseVersion(chart.request.version);
  const own = lintLengths(file, { cache, version });
  const suspects = own.errors.filter(({ range }) =>
    chart.text.slice(range.start, range.end).includes(PLACEHOLDER),
  );
  if (suspects.length === 0) return avoidable;
  const chartName = stringAt(rootOf(indexSources(chart.sources).get(`${chart.uri}Chart.yaml`)), 'name');
  for (const name of new Set([SHORTEST, chartName ?? SHORTEST])) {
    const other = lintLengths(outputFile(chart.uri, (await render(name)).text), { version });
    // If Helm fails, or prints other objects, the fields can't be compared.
    if (other.kinds !== own.kinds) continue;
    const remaining = new Set(other.errors.map(pathKey));
    // With the chart's name, two names can differ for another reason than their length.
    for (const one of suspects.filter(({ code }) => name === SHORTEST || code !== 'duplicate-item'))
      if (!remaining.has(pathKey(one))) avoidable.add(fieldKey(one));
  }
  return avoidable;
}

function lintLengths(
  file: ManifestFile,
  options: LintOptions,
): { kinds: string; errors: readonly Finding[] } {
  const findings = lint(file, [], { ...options, severities, isRendered: true, isChartOutput: true });
  return {
    kinds: file.manifest.documents.map(({ root }) => stringAt(root, 'kind')).join(),
    errors: findings.filter(({ severity, code }) => severity === 'error' && LENGTH_RULES.includes(code)),
  };
}
