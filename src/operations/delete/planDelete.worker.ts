import * as l10n from '@vscode/l10n';
import { hasCode } from '../../base/errors.ts';
import { sentences } from '../../plans/dialog/riskType.ts';
import { describeRisk, type Risk } from '../../plans/dialog/riskTypes.ts';
import { type Draft, refused } from '../../plans/draft.worker.ts';
import { deleteOrder } from '../../plans/model/deleteOrder.ts';
import { missingError } from '../../plans/model/errors.ts';
import type { SetItem, SimulatedObject } from '../../plans/model/item.ts';
import {
  createItem,
  hasType,
  isClaim,
  isPod,
  isSet,
  nameKey,
  stepObject,
  types,
} from '../../plans/model/item.ts';
import { type ClusterState, isUnchecked } from '../../plans/model/model.ts';
import { stepObjects } from '../../plans/model/refs.ts';
import { deletesClaims, isTemplateClaim } from '../../plans/model/sets.ts';
import { predict } from '../../plans/preflight/predict.worker.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { deletedPasswordsOf, generatedSecretOf } from '../../plans/risks/generatedSecretRisks.ts';
import { isSnapshot } from '../../plans/simulation/dataAtStake.ts';
import { hasUnknownContents } from '../../plans/simulation/dataAtStake.ts';
import { simulate } from '../../plans/simulation/simulate.worker.ts';
import type { DeleteStep } from '../../plans/steps/delete.worker.ts';
import { parseDocument, withoutNulls } from '../../plans/steps/helpers/parseDocument.ts';
import { type RetainClaimsStep, retainedOwners } from '../../plans/steps/retainClaims.worker.ts';
import type { Step } from '../../plans/steps/table.worker.ts';
import type { OperationOf } from '../operation.ts';
import { findKeptNamespaces } from './keptNamespaces.worker.ts';
import { findRetainedPasswords } from './retainedPasswords.worker.ts';
import { findUnusedSecrets } from './unusedSecrets.worker.ts';

/** Plans to delete objects, with their StatefulSets' claims at any ordinal, and their generated Secrets. */
export async function planDelete(snapshot: Snapshot, operation: OperationOf<'delete'>): Promise<Draft> {
  const { found, sets, ...selection } = await findObjects(snapshot, operation);
  const { all } = snapshot;
  const isOfSets = ({ namespace, name }: SimulatedObject): boolean =>
    sets.some((set) => set.namespace === namespace && isTemplateClaim(name, set));
  const claims = all.filter(isClaim).filter(isOfSets);
  if (operation.keep === 'pods') {
    const steps = found
      .filter(isSet)
      .flatMap((set): readonly Step[] => [
        ...retention(snapshot, set).map((step) => ({ ...step, keepsPods: true as const })),
        { ...deletion(set), orphan: true },
      ]);
    const pods = found.flatMap((set) => snapshot.podsOf(set));
    return { steps, kept: [...pods, ...claims], risks: [{ code: 'orphaned' }] };
  }
  const selected = deleteOrder([...new Set([...claims.toReversed(), ...found])]);
  const passwords = (await findRetainedPasswords(snapshot, sets, operation.retainVolumes)).filter(
    (secret) => !found.some((item) => nameKey(item) === nameKey(secret)),
  );
  const keptNamespaces = await findKeptNamespaces(snapshot, selected.map(deletion), sets, passwords);
  const risks = [...selection.risks, ...keptNamespaces];
  const objects = selected.filter(
    (item) => !hasType(item, types.Namespace) || !keptNamespaces.some(({ name }) => name === item.name),
  );
  const { model } = (await predict(snapshot, objects.map(deletion))).healed;
  const unused = await findUnusedSecrets(snapshot, sets, model, passwords);
  // A volume that can't be read may be retained.
  const secrets = isUnchecked(snapshot, types.Volume) ? [] : unused;
  const reasons = risks
    .filter(({ code }) => code === 'namespace-kept')
    .map((risk) => describeRisk(risk).message);
  if (objects.length + secrets.length === 0 && reasons.length > 0)
    return refused('no-deletion', sentences(l10n.t('Nothing to delete.'), ...reasons));
  if (operation.keep === 'data') {
    // Each object is simulated, so leave out the many that none of them affects.
    const affected = new Set([...model.changed.keys()].map(({ uid }) => uid));
    const isRelevant = (item: SimulatedObject): boolean =>
      affected.has(item.uid) || isPod(item) || 'metadata' in item.raw;
    const { nodes, podsByNode, hasAllNodes, unchecked, checkResults, minorVersion, date } = snapshot;
    const items = new Map([...snapshot.items].filter(([, item]) => isRelevant(item)));
    const state: ClusterState = {
      items,
      nodes,
      podsByNode,
      hasAllNodes,
      unchecked,
      checkResults,
      minorVersion,
      date,
    };
    const candidates = objects.filter((item) => !isClaim(item) || !item.isTerminating);
    const { steps, kept = [] } = keepingData(state, candidates);
    return { steps, kept: [...kept, ...remaining(secrets, steps)], risks };
  }
  // A claim in a deleted namespace goes with it, after the other pods that may use it.
  const emptied = new Set(objects.filter((item) => hasType(item, types.Namespace)).map(({ name }) => name));
  const deletions = objects
    .filter((item) => !isClaim(item) || !emptied.has(item.namespace ?? ''))
    .map(deletion);
  // A Secret goes last, so that it stays if the deletion of a claim fails.
  const steps = [...deletions, ...remaining(secrets, deletions).map(deletion)];
  // The checks of a plan don't see the sets that an earlier deletion has left only in the manifest.
  const earlierSets = sets.filter((set) => !found.includes(set) && generatedSecretOf(set));
  const lostPasswords =
    earlierSets.length > 0
      ? deletedPasswordsOf(simulate(snapshot, steps).healed.model, earlierSets, operation.retainVolumes)
      : [];
  return { steps, kept: [...passwords, ...remaining(unused, steps)], risks: [...risks, ...lostPasswords] };
}

/** Leaves out the Secrets that the steps delete, by name or with their namespace. */
function remaining(secrets: readonly SimulatedObject[], steps: readonly Step[]): readonly SimulatedObject[] {
  const deleted = stepObjects(steps, 'delete');
  return secrets.filter(
    ({ uid, namespace }) =>
      !deleted.some(
        (object) => object.uid === uid || (hasType(object, types.Namespace) && object.name === namespace),
      ),
  );
}

function deletion(item: SimulatedObject): DeleteStep {
  return { type: 'delete', extra: false, object: { ...stepObject(item), generation: undefined } };
}

/** Returns the step that detaches a set's claims, if it owns any or may come to own them. */
function retention(
  { items }: ClusterState,
  set: SetItem,
  others: readonly SimulatedObject[] = [],
): readonly RetainClaimsStep[] {
  const claims = others.map(({ uid }) => uid);
  const isOwned = (item: SimulatedObject): boolean =>
    isClaim(item) &&
    item.namespace === set.namespace &&
    retainedOwners(set, item, claims).length < item.owners.length;
  return deletesClaims(set.raw, 'whenDeleted') || [...items.values()].some(isOwned)
    ? [{ type: 'retainClaims', extra: 'detachClaims', object: stepObject(set), claims }]
    : [];
}

/** Skips each object whose deletion would delete data in any way. A set's claims are detached instead. */
function keepingData(
  state: ClusterState,
  objects: readonly SimulatedObject[],
): Pick<Draft, 'steps' | 'kept'> {
  const retentions: Step[] = [];
  const deletions: Step[] = [];
  const kept: SimulatedObject[] = [];
  for (const item of objects) {
    const lostWith = (more: readonly Step[]): readonly SimulatedObject[] =>
      lostData(state, [...retentions, ...more, ...deletions, deletion(item)]);
    let lost = lostWith([]);
    // Another StatefulSet would take its claims back.
    const isFree = (claim: SimulatedObject): boolean =>
      isClaim(claim) && claim.owners.every(({ kind, uid }) => kind !== 'StatefulSet' || uid === item.uid);
    const detaching = isSet(item) ? retention(state, item, lost.filter(isFree)) : [];
    if (detaching.length > 0) lost = lostWith(detaching);
    if (lost.length > 0 || hasUnknownContents(state, item)) kept.push(item, ...lost.filter(isClaim));
    else {
      retentions.push(...detaching);
      deletions.push(deletion(item));
    }
  }
  return {
    steps: [...retentions, ...deletions],
    kept: kept.filter((item) => !item.isTerminating || !isClaim(item)),
  };
}

/** Returns the data that the steps delete, except ephemeral and terminating claims, which can't be kept. */
function lostData(state: ClusterState, steps: readonly Step[]): readonly SimulatedObject[] {
  const { model } = simulate(state, steps).healed;
  const ephemeral = model.ephemeralClaimUids();
  const lost = model.deleted({ exceptTerminating: true }).filter((item) => {
    const { cause } = model.changeOf(item);
    if (cause === 'reclaim') return false;
    if (isClaim(item)) return !ephemeral.has(item.uid);
    return hasType(item, types.Volume) || isSnapshot(item) || cause === 'definition';
  });
  return lost.map((item) => model.original(item) ?? item);
}

interface Selection {
  readonly found: readonly SimulatedObject[];
  /** Includes the sets that exist only in the manifest, because their claims and Secrets may still exist. */
  readonly sets: readonly SetItem[];
  readonly risks: readonly Risk[];
}

async function findObjects(
  snapshot: Snapshot,
  { objects, namespace: defaultNamespace }: OperationOf<'delete'>,
): Promise<Selection> {
  const found = new Set<SimulatedObject>();
  const sets: SetItem[] = [];
  const unknown: string[] = [];
  const risks: Risk[] = [];
  for (const object of objects) {
    const location = await snapshot.locate(object, defaultNamespace);
    if (!location) {
      unknown.push(`${object.kind} ${object.name}`);
      continue;
    }
    const { namespace } = location;
    const { text: _, ...ref } = { ...object, namespace };
    const live = await snapshot.find(ref).catch((error: unknown) => {
      if (!hasType(ref, types.Namespace) || !hasCode(error, 'forbidden')) throw error;
      risks.push({ code: 'namespace-kept', name: ref.name, reason: { type: 'unreadable' } });
      return undefined;
    });
    if (object.uid !== undefined && live && live.uid !== object.uid) throw missingError(ref, live);
    if (live) found.add(live);
    if (namespace !== undefined) await snapshot.loadNamespace(namespace);
    const setType = [types.StatefulSet, types.DaemonSet].find((type) => hasType(ref, type));
    if (!setType) continue;
    const document = withoutNulls(parseDocument(object));
    const metadata = { namespace, name: ref.name, annotations: document.metadata?.annotations };
    sets.push((live ?? createItem(setType, { ...document, metadata })) as SetItem);
  }
  if (unknown.length > 0) risks.push({ code: 'unknown-kind', names: unknown });
  return { found: [...found], sets, risks };
}
