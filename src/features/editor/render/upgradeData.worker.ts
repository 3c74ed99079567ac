import * as l10n from '@vscode/l10n';
import { ifForbidden } from '../../../base/errors.ts';
import type { FieldCause, ManifestObject, RawObject } from '../../../kube/api/types.ts';
import type { Client } from '../../../kube/client.ts';
import { sentences } from '../../../plans/dialog/riskType.ts';
import { describeRisks } from '../../../plans/dialog/riskTypes.ts';
import { namesText } from '../../../plans/model/changeText.ts';
import { diff } from '../../../plans/model/diff.ts';
import { hasType, isSet, nameKey, type SetItem, stepObject, types } from '../../../plans/model/item.ts';
import { merged } from '../../../plans/model/mergePatch.ts';
import { volumeOf } from '../../../plans/model/model.ts';
import { assess } from '../../../plans/plan.worker.ts';
import { Snapshot } from '../../../plans/preflight/snapshot.worker.ts';
import { claimsUsedBy } from '../../../plans/risks/external/ownership.ts';
import { findMetData, type SetData } from '../../../plans/risks/metData/metData.ts';
import { risksOfSet } from '../../../plans/risks/metDataRisks.ts';
import type { Forecast } from '../../../plans/risks/prediction.ts';
import type { ApplyStep } from '../../../plans/steps/apply.worker.ts';
import type { Release } from '../../../render/protocol.ts';

/** The kinds that decide which data a pod meets. The check of an upgrade reads no Secrets. */
const KINDS = [types.StatefulSet, types.DaemonSet, types.ConfigMap];

/**
 * Returns, for each object of a chart, what a plan would say about the data of its pods.
 * @param dropped the names of the release's StatefulSets that the chart no longer has
 * @throws UserError if the server can't be reached
 */
export async function findDataWarnings(
  client: Client,
  release: Release,
  objects: readonly ManifestObject[],
  dropped: readonly string[],
  signal: AbortSignal,
): Promise<readonly (readonly FieldCause[])[]> {
  const snapshot = new Snapshot(client, signal, false);
  const steps = await Promise.all(
    objects.map((object) => stepFor(snapshot, object, release).catch(ifForbidden(undefined))),
  );
  await snapshot.loadNamespace(release.namespace);
  const { healed } = await assess(
    snapshot,
    steps.filter((step) => step !== undefined),
    { skipsDependents: true },
  );
  const bySet = new Map(findMetData(healed).map((data) => [nameKey(data.set), data]));
  const all = steps.map((step) => step && bySet.get(nameKey(step.object)));
  const warnings = all.map((data) => (data ? warningsOf(healed, data) : []));

  // The data of a dropped set may be meant for a new one.
  const startsEmpty = (data: SetData | undefined): boolean => {
    const claims = data?.isNew ? data.pods.flatMap((pod) => pod.claims) : [];
    return claims.length > 0 && claims.every(({ holds }) => holds !== 'data');
  };
  const at = all.findIndex(startsEmpty);
  const sets = snapshot.all.filter(isSet).filter((set) => hasType(set, types.StatefulSet));
  for (const set of sets.filter(
    ({ namespace, name }) => namespace === release.namespace && dropped.includes(name),
  )) {
    const claims = claimsUsedBy(snapshot, set).filter((claim) => volumeOf(claim) !== undefined);
    const { annotations = {} } = set.raw.metadata ?? {};
    if (claims.length === 0 || 'helm.sh/hook' in annotations) continue;
    const names = namesText(
      claims.map(({ name }) => name),
      3,
    );
    const message = sentences(
      annotations['helm.sh/resource-policy'] === 'keep'
        ? l10n.t('The chart no longer has StatefulSet {0}, whose data is in {1}.', set.name, names)
        : l10n.t('The upgrade deletes StatefulSet {0}, whose data is in {1}.', set.name, names),
      at >= 0 && l10n.t('{0} starts without that data.', objects[at]?.name ?? ''),
    );
    warnings[Math.max(0, at)]?.unshift({ field: 'metadata.name', message });
  }
  return warnings;
}

async function stepFor(
  snapshot: Snapshot,
  manifest: ManifestObject,
  release: Release,
): Promise<ApplyStep | undefined> {
  const type = KINDS.find((kind) => hasType(manifest, kind));
  if (!type) return undefined;
  const { name, namespace = release.namespace } = manifest;
  const named = { ...type, namespace, name };
  const live = await snapshot.find(named);
  const after = merged(JSON.parse(manifest.text), { metadata: { namespace } }) as RawObject;
  const [object, changes] = live ? [stepObject(live), diff(live.raw, after)] : [named, []];
  return { type: 'apply', extra: false, object, manifest, changes, after, isKindNew: false };
}

function warningsOf(forecast: Forecast, data: SetData): FieldCause[] {
  return describeRisks([...risksOfSet(forecast, data)])
    .filter(({ losesData }) => losesData)
    .map((risk) => ({
      field: risk.code === 'database-version' ? imageField(data.set, risk.reader) : 'metadata.name',
      message: risk.message,
    }));
}

function imageField({ raw }: SetItem, wanted: string): string {
  const index = raw.spec?.template?.spec?.containers?.findIndex(({ image }) => image === wanted) ?? -1;
  return index < 0 ? 'metadata.name' : `spec.template.spec.containers[${index}].image`;
}
