import { findPodReferences } from '../../state/needs/references.ts';
import type { Risk } from '../dialog/riskTypes.ts';
import type { SetItem } from '../model/item.ts';
import { findMetData } from './metData/metData.ts';
import { differencesOf } from './metDataRisks.ts';
import type { Forecast } from './prediction.ts';

/** The kubelet reads variables and mounts with a `subPath` only when a container starts. */
export function* staleEnvironment(forecast: Forecast): Iterable<Risk> {
  const { effects, model } = forecast;
  const lasting = findMetData(forecast).flatMap((data) =>
    differencesOf(data).flatMap((one) => ('source' in one ? { set: data.set, source: one.source } : [])),
  );
  for (const { kind, namespace, name, changes = [], action } of effects) {
    // A restart doesn't change these values in the database, and locks out the clients that read them.
    const ignoredKeys: readonly unknown[] = lasting
      .filter(
        ({ set, source }) => set.namespace === namespace && source?.kind === kind && source.name === name,
      )
      .map(({ source }) => source?.key);
    const keys = changes
      .filter(({ path: [map] }) => map === 'data' || map === 'binaryData')
      .map(({ path: [, key] }) => key)
      .filter((key) => !ignoredKeys.includes(key));
    if (action !== 'update' || keys.length === 0 || !['ConfigMap', 'Secret'].includes(kind)) continue;
    const sets = model.sets
      .filter((set) => set.namespace === namespace && readsAtStart(set, kind, name, keys))
      .filter((set) => model.podsOf(set).some((pod) => !model.changed.has(pod)));
    if (sets.length > 0) yield { code: 'stale-environment', kind, name, objects: sets };
  }
}

function readsAtStart({ raw }: SetItem, kind: string, name: string, keys: readonly unknown[]): boolean {
  return findPodReferences(raw.spec?.template?.spec)
    .filter((reference) => reference.isReadOnce && reference.kind === kind && reference.name === name)
    .some(({ key }) => key === undefined || keys.includes(key));
}
