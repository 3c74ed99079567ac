import * as l10n from '@vscode/l10n';
import { formatDuration, timeText } from '../../base/duration.ts';
import { shortListText } from '../../base/listText.ts';
import type { Cause } from '../../state/causes/cause.ts';
import { LIMITS } from '../../state/causes/limits.ts';
import { isProblem } from '../../state/causes/podReasons.ts';
import { firstStartKiller, hasNeverBeenReady, hasNewVolumes } from '../../state/causes/situation.ts';
import { claims as claimCauses } from '../../state/causes/stages/claims.ts';
import { sandbox } from '../../state/causes/stages/sandbox.ts';
import { scheduling } from '../../state/causes/stages/scheduling.ts';
import { readySince } from '../../state/members/podState.ts';
import type { Pod, SetObject } from '../../state/objects/objects.ts';
import { allMembers } from './memberRows.ts';
import type { SetRow } from './rows.ts';
import type { RowSources } from './rowSources.ts';
import { podSources } from './setRows.ts';

/** After this time (ms), a set has shown that it works with the claims that it found. */
const NEW_SET = 24 * 60 * 60_000;

/** Returns the facts that bear on the failure of a pod, but that neither log nor events state. */
export function circumstances(
  cause: Cause,
  pod: Pod | undefined,
  row: SetRow,
  sources: RowSources,
): readonly string[] {
  const set = sources.view.set(row.set.uid);
  if (!sources.view.nodes && dependsOnNodes(cause))
    return [l10n.t("Nodes couldn't be read, so the cause may be incomplete.")];
  if (pod && cause.code in claimCauses && cause.code !== 'claim-outdated')
    return storageClasses(pod, sources);
  if (!set || !pod || cause.object?.kind !== 'Container') return [];
  const facts = [
    olderClaim(pod, set, sources),
    killedFirstStart(pod, cause.object.name, sources),
    onlyFailure(pod, set, sources),
    pod.meta.uid === row.unready?.podUid ? templateChange(pod, row, set, sources) : undefined,
  ];
  return facts.filter((fact) => fact !== undefined);
}

/** Returns whether the state of the nodes can show a deeper cause. */
function dependsOnNodes({ code }: Cause): boolean {
  return code in scheduling || code in sandbox || code === 'termination-slow';
}

function storageClasses({ meta, claims }: Pod, { view }: RowSources): readonly string[] {
  const facts = claims.flatMap((name) => {
    const { phase, storageClass } = view.claim(meta.namespace, name) ?? {};
    return phase === 'Pending' && storageClass
      ? l10n.t('Claim {0} has storage class "{1}".', name, storageClass)
      : [];
  });
  const defaultClass = view.podEvidenceOf(meta.uid)?.defaultClass;
  return defaultClass ? [...facts, l10n.t('The default class is "{0}".', defaultClass.name)] : facts;
}

function olderClaim(pod: Pod, set: SetObject, { view }: RowSources): string | undefined {
  // A set that is re-created to change it adopts its running pods, and goes on with their claims.
  const isContinued = (one: Pod): boolean =>
    one.meta.created < set.meta.created || (readySince(one) !== undefined && !hasNewVolumes(one, view));
  const isOfNewSet =
    pod.meta.created < set.meta.created + NEW_SET && !view.podsOf(set.meta.uid).some(isContinued);
  if (set.kind !== 'StatefulSet' || !isOfNewSet || !hasNeverBeenReady(pod) || hasNewVolumes(pod, view))
    return undefined;
  const claim = view
    .claimsOf(set)
    .find(({ meta }) => pod.claims.includes(meta.name) && meta.created < set.meta.created);
  return (
    claim &&
    l10n.t(
      'Claim {0} is {1} older than its StatefulSet. It may have the data of an earlier installation.',
      claim.meta.name,
      formatDuration(set.meta.created - claim.meta.created),
    )
  );
}

function killedFirstStart(pod: Pod, container: string, sources: RowSources): string | undefined {
  const probe = firstStartKiller(pod, container, podSources(sources));
  return probe && l10n.t('The {0} probe killed the first start. The pod has never been ready.', probe);
}

function onlyFailure(pod: Pod, set: SetObject, sources: RowSources): string | undefined {
  const others = allMembers(set, sources).filter(
    (member) => member.pod && member.pod !== pod && member.pod.revision === pod.revision,
  );
  const worksElsewhere = others.every(
    (member) => member.state === 'ready' && !isProblem(member) && member.pod?.nodeName !== pod.nodeName,
  );
  if (others.length === 0 || !worksElsewhere || pod.nodeName === undefined) return undefined;
  return pod.claims.length > 0
    ? l10n.t(
        'It fails only on node {0}, with this volume. The other pods with this template are ready.',
        pod.nodeName,
      )
    : l10n.t('It fails only on node {0}. The other pods with this template are ready.', pod.nodeName);
}

function templateChange(
  pod: Pod,
  row: SetRow,
  set: SetObject,
  { view, now }: RowSources,
): string | undefined {
  if (!set.templateWrite || !(row.canRollBack || row.followsChange)) return undefined;
  const { at } = set.templateWrite;
  // The time is that of the manager's last write, which can also have changed only other fields.
  if (pod.meta.created < at) return undefined;
  const history = view.historyOf(set.meta.uid);
  const fields = history?.generation === set.generation ? history.lastChange : undefined;
  // Without an older pod that works, the failure can also be older than the change.
  const hasFailedAtOnce = hasNeverBeenReady(pod) || now - pod.meta.created < LIMITS.templateChanges;
  const change =
    row.canRollBack && hasFailedAtOnce
      ? l10n.t('It began with the change of the template at {0}.', timeText(at, 'short'))
      : l10n.t('This pod was created after the change of the template at {0}.', timeText(at, 'short'));
  // The cause names the setting that it is about.
  const named = row.introduced ? 1 : 0;
  return fields && fields.length > named
    ? `${change} ${l10n.t('Changed: {0}.', shortListText(fields))}`
    : change;
}
