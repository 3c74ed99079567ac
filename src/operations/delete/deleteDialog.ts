import * as l10n from '@vscode/l10n';
import { compareNames, parsePodName } from '../../state/objects/names.ts';
import { objectLabel } from '../plan/changeText.ts';
import type { DeletePlan } from './protocol.ts';

/**
 * The dialog that confirms a deletion. Each button corresponds to one list in `plan.deletes`. The text names every object to be deleted.
 */
export interface DeleteDialog {
  readonly message: string;
  /** The paragraphs. A nested array is a paragraph with one item per line. */
  readonly detail: readonly (string | readonly string[])[];
  readonly where: string;
  readonly buttons: readonly { readonly label: string; readonly claims: 'keep' | 'delete' }[];
}

type PlannedObject = DeletePlan['objects'][number];

/** Returns the confirmation for a plan, or undefined if there is nothing to delete. */
export function deleteDialog(plan: DeletePlan): DeleteDialog | undefined {
  const { keep, delete: all } = plan.deletes;
  if (all.length === 0) return undefined;
  const offersKeep = keep.length > 0 && keep.length < all.length;
  const always = objectLines(plan, offersKeep ? keep : all);
  const data = [
    ...objectLines(plan, offersKeep ? all.filter((uid) => !keep.includes(uid)) : []),
    ...claimLines(plan),
  ];
  const deleteAll = keep.length === all.length ? l10n.t('Delete') : l10n.t('Delete with Claims and Data');
  const [only, ...more] = [...always, ...data];
  return {
    message:
      only !== undefined && more.length === 0
        ? l10n.t('Delete {0} from {1}?', only, plan.context)
        : l10n.t('Delete these objects from {0}?', plan.context),
    detail: [
      always.map((line, i) => `${i + 1}. ${line}`),
      [...(offersKeep ? [l10n.t('"{0}" also deletes:', deleteAll)] : []), ...data],
      ...(offersKeep ? plan.objects.filter((entry) => entry.retains).map(retainsText) : []),
      ...ephemeralText(plan),
      ...unservedText(plan),
    ].filter((part) => part.length > 0),
    where: l10n.t('Server {0}', plan.server),
    buttons: [
      ...(offersKeep ? [{ label: keepLabel(plan), claims: 'keep' } as const] : []),
      { label: deleteAll, claims: 'delete' },
    ],
  };
}

function keepLabel({ objects, deletes }: DeletePlan): string {
  const kept = objects.filter(({ uid }) => uid !== undefined && !deletes.keep.includes(uid));
  return kept.some(({ object }) => object.kind === 'Namespace')
    ? l10n.t('Delete, Keep Claims and Namespace')
    : l10n.t('Delete, Keep Claims');
}

function objectLines({ objects }: DeletePlan, uids: readonly string[]): readonly string[] {
  return uids.flatMap((uid) => {
    const entry = objects.find((one) => one.uid === uid);
    return entry ? [objectText(entry)] : [];
  });
}

function objectText({ object, customResources }: PlannedObject): string {
  const label = objectLabel(object);
  if (object.kind === 'Namespace' && object.apiVersion === 'v1')
    return l10n.t('{0} and everything in it', label);
  if (!customResources) return label;
  const { count, complete } = customResources;
  if (!complete) return l10n.t('{0} and all of its custom resources', label);
  if (count === 0) return label;
  return count === 1
    ? l10n.t("{0} and 1 custom resource that isn't in this manifest", label)
    : l10n.t("{0} and {1} custom resources that aren't in this manifest", label, count);
}

/** Lists the claims that aren't already shown as manifest objects, with one line per namespace. */
function claimLines({ claims, objects, deletes }: DeletePlan): readonly string[] {
  const listed = new Set(objects.map(({ uid }) => uid).filter((uid) => deletes.delete.includes(uid ?? '')));
  const names = new Map<string, string[]>();
  for (const { namespace, name, uid, goesWith } of claims) {
    if (goesWith === 'pod' || listed.has(uid)) continue;
    names.set(namespace, [...(names.get(namespace) ?? []), name]);
  }
  return [...names].map(([namespace, all]) =>
    l10n.t('PersistentVolumeClaims in {0}: {1}', namespace, namesText(all)),
  );
}

/** Formats a list of names. Three or more consecutive ordinals become a range: `data-db-0 to data-db-9`. */
function namesText(names: readonly string[]): string {
  const runs: string[][] = [];
  for (const name of [...names].sort(compareNames)) {
    const run = runs.at(-1);
    const last = parsePodName(run?.at(-1) ?? '');
    const next = parsePodName(name);
    if (run && last && next?.parent === last.parent && next.ordinal === last.ordinal + 1) run.push(name);
    else runs.push([name]);
  }
  return runs
    .flatMap((run) => (run.length < 3 ? run : [l10n.t('{0} to {1}', run[0] ?? '', run.at(-1) ?? '')]))
    .join(', ');
}

function retainsText({ object }: PlannedObject): string {
  return l10n.t('To keep the claims, Kube Sets first sets whenDeleted: Retain on {0}.', objectLabel(object));
}

function ephemeralText({ claims }: DeletePlan): readonly string[] {
  const names = claims
    .filter(({ goesWith }) => goesWith === 'pod')
    .map(({ namespace, name }) => `${namespace}/${name}`);
  return names.length === 0
    ? []
    : [l10n.t('Ephemeral volumes are always deleted with their pods: {0}', namesText(names))];
}

function unservedText({ objects }: DeletePlan): readonly string[] {
  const names = objects
    .filter(({ served }) => served === false)
    .map(({ object }) => `${object.kind} ${object.name}`);
  return names.length === 0
    ? []
    : [l10n.t("Skipped objects whose kind doesn't exist in the cluster: {0}", names.join(', '))];
}
