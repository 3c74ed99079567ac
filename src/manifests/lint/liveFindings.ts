import * as l10n from '@vscode/l10n';
import { addTo } from '../../base/multiMap.ts';
import { withoutAddedLabels } from '../../domain/podLabels.ts';
import type { ManifestFile } from '../workspace/file.ts';
import { Scope } from '../workspace/scope.ts';
import { labelsIn, workloadOf } from '../workspace/workloads.ts';
import { nodeAt } from '../yaml/locate.ts';
import { stringAt } from '../yaml/nodes.ts';
import { type KubeObject, parse } from '../yaml/parse.ts';
import { lint } from './lint.ts';
import { selectorOf, workloadsBehind } from './objects/services.ts';
import type { Finding } from './rule.ts';
import { rules } from './rules.ts';

// Runs the rules for Services on live objects. Their messages are about files, so the texts here
// say what a finding means for one set.

/** A fault of a Service, a budget or a placement. It may be intended, so it is never a problem of the set. */
export interface LiveFinding {
  /** The code of the rule, if the linter has one for this fault. */
  readonly code: string;
  readonly message: string;
  readonly remedy: string;
}

const CODES = [
  'reference-missing',
  'service-selector-mismatch',
  'service-selects-nothing',
  'target-port-unknown',
];

const severities = Object.fromEntries(
  rules.filter(({ code }) => !CODES.includes(code)).map(({ code }) => [code, 'off'] as const),
);

/** Returns the findings of each set, by `Kind/name`. Takes the objects of one namespace, as manifests. */
export function lintLiveObjects(
  sets: readonly object[],
  services: readonly object[],
): ReadonlyMap<string, LiveFinding[]> {
  // Across two files, the rules take only an obvious typo for a mistake.
  const setsFile = fileOf('sets', sets);
  const servicesFile = fileOf('services', services);
  const scope = new Scope(setsFile, []);
  const findings = new Map<string, LiveFinding[]>();
  const check = (file: ManifestFile, other: ManifestFile): void => {
    for (const finding of lint(file, [other], { severities, isRendered: true })) {
      const { object, node } = nodeAt(file.manifest, finding.range.start) ?? {};
      if (!object) continue;
      for (const set of affectedSets(finding, object, scope, setsFile)) {
        const texts = describe(finding.code, object, set, stringAt(node) ?? '');
        if (texts) addTo(findings, `${set.kind}/${set.name}`, { code: finding.code, ...texts });
      }
    }
  };
  check(setsFile, servicesFile);
  check(servicesFile, setsFile);
  return findings;
}

function fileOf(name: string, objects: readonly object[]): ManifestFile {
  const manifest = parse(objects.map((object) => JSON.stringify(object)).join('\n---\n'));
  return { uri: `live:/${name}.yaml`, manifest };
}

function affectedSets(
  { code, severity, related: [meant] = [] }: Finding,
  object: KubeObject,
  scope: Scope,
  setsFile: ManifestFile,
): readonly KubeObject[] {
  switch (code) {
    case 'service-selector-mismatch':
      // Without a selector, something else manages the endpoints, such as Patroni.
      return severity === 'info' ? [] : scope.governed(object.name ?? '').map(({ set }) => set.object);
    case 'service-selects-nothing':
      return [(meant && nodeAt(setsFile.manifest, meant.range.start)?.object) ?? []].flat();
    case 'target-port-unknown':
      return workloadsBehind(scope, object).map((workload) => workload.object);
    default:
      return [object];
  }
}

type Texts = Omit<LiveFinding, 'code'>;

/** `value` is the text that the finding points to. */
function describe(code: string, object: KubeObject, set: KubeObject, value: string): Texts | undefined {
  const { name = '' } = object;
  switch (code) {
    case 'reference-missing':
      return {
        message: l10n.t("Service {0} doesn't exist, so the pods have no DNS names.", value),
        remedy: l10n.t('If members or clients need these names, create a headless Service {0}.', value),
      };
    case 'service-selector-mismatch':
      return describeMismatch(object, set);
    case 'service-selects-nothing':
      // A Service that is named like its selector has no typo: postgrest selects PostgREST, not postgres.
      return name.includes(value) ? undefined : describeMismatch(object, set);
    case 'target-port-unknown':
      return {
        message: l10n.t(
          'Service {0} can\'t reach the pods on targetPort "{1}": they have no port with that name.',
          name,
          value,
        ),
        remedy: l10n.t("Set the Service's targetPort to the name or number of a container's port."),
      };
    default:
      return undefined;
  }
}

/** Returns undefined if the Service selects this set, and only misses another one. */
function describeMismatch(service: KubeObject, set: KubeObject): Texts | undefined {
  const { name = '' } = service;
  const labels = labelsIn(workloadOf(set)?.labelsNode);
  const wanted = [...withoutAddedLabels(selectorOf(service))];
  const remedy = l10n.t('If the Service is meant for these pods, correct its selector.');
  if (wanted.length === 0) {
    const message = l10n.t('Service {0} has no selector, so Kubernetes gives the pods no DNS names.', name);
    return { message, remedy };
  }
  const missing = wanted.find(([key, value]) => labels.get(key) !== value)?.join('=');
  if (missing === undefined) return undefined;
  const message = l10n.t(
    "Service {0} doesn't reach the pods: it selects the label {1}, which their template doesn't have.",
    name,
    missing,
  );
  return { message, remedy };
}
