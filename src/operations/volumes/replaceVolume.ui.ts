import * as vscode from 'vscode';
import { claimName, parseOrdinal, podName } from '../../domain/names.ts';
import { selectedMembers, selectedSet } from '../../host/pickers.ts';
import { rowOf } from '../../host/selection.ts';
import { objectsText } from '../../plans/model/changeText.ts';
import { type Named, stepObjects } from '../../plans/model/refs.ts';
import { hasRisk } from '../../plans/planFacts.ts';
import type { ClaimTemplate } from '../../state/objects/objects.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import { rowCause } from '../../views/rows/rowCause.ts';
import { isMember, isSetRow, type OrdinalRow, type Row } from '../../views/rows/rows.ts';
import { type ConfirmDeps, confirmPlan, type Question } from '../confirm.ui.ts';
import { pickTemplate, readTemplates } from './growVolumes.ui.ts';

interface Member {
  readonly set: SetRef;
  readonly ordinal: number;
}

/** *Replace Volume* gives a StatefulSet's pod a new, empty claim. Safe to repeat after an interruption. */
export async function replaceVolume(deps: ConfirmDeps, arg?: unknown): Promise<void> {
  const title = vscode.l10n.t('Replace Volume');
  const row = rowOf(arg);
  const set = memberOf(row)?.set ?? (await selectedSet(deps.worker, arg, title, 'StatefulSet'));
  const templates = await readTemplates(deps, set);
  const member = memberOf(row) ?? (await pickMember(deps, set, title));
  const claimFor = ({ name }: ClaimTemplate) => claimName(name, set.name, member.ordinal);
  const questionFor = (name: string) => question(member, [{ namespace: set.namespace, name }]);
  const samples = (template: ClaimTemplate) => [questionFor(claimFor(template)).operation];
  const claim = claimOf(row) ?? claimFor(await pickTemplate(deps, set, { title, templates, samples }));
  await confirmPlan(deps, questionFor(claim));
}

function memberOf(row: Row | undefined): Member | undefined {
  if (row?.type === 'claim') return row.member;
  if (row?.type === 'ordinal') return row;
  if (!row || !(isSetRow(row) || isMember(row)) || !row.set) return undefined;
  const ordinal = parseOrdinal(row.set.name, (isSetRow(row) ? row.unready?.member : row.pod?.ref.name) ?? '');
  return ordinal === undefined ? undefined : { set: row.set, ordinal };
}

function claimOf(row: Row | undefined): string | undefined {
  if (row?.type === 'claim') return row.name;
  const object = row && rowCause(row)?.object;
  return object?.kind === 'PersistentVolumeClaim' ? object.name : undefined;
}

async function pickMember({ worker }: ConfirmDeps, set: SetRef, title: string): Promise<Member> {
  const [row] = await selectedMembers(worker, [{ row: { type: 'statefulset', set } }], {
    title,
    accepts: ({ type }) => type === 'ordinal',
    none: (name) => vscode.l10n.t('{0} currently has no pod.', name),
  });
  return row as OrdinalRow;
}

function question({ set, ordinal }: Member, claims: readonly Named[]): Question {
  const pod = podName(set.name, ordinal);
  const names = claims.map(({ name }) => name).join(', ');
  const withClaims = (others: readonly Named[]): Question => question({ set, ordinal }, others);
  return {
    target: set,
    operation: { type: 'replaceVolume', set, ordinal, claims },
    message: (place) =>
      claims.length === 1
        ? vscode.l10n.t('Replace volume claim {0} of pod {1} in {2}?', names, pod, place)
        : vscode.l10n.t('Replace volume claims {0} of pod {1} in {2}?', names, pod, place),
    action: (plan) => (hasRisk(plan, 'forced') ? vscode.l10n.t('Force Replace') : vscode.l10n.t('Replace')),
    known: () => ({ deleted: claims.map(({ name }) => ({ kind: 'PersistentVolumeClaim', name })) }),
    name: pod,
    canRetry: true,
    // A cause has only the name of its claim. With the UID, a later plan can't replace the new claim.
    onPlan({ steps }) {
      const found = stepObjects(steps, 'deleteClaim');
      return found.length > 0 && claims.some(({ uid }) => !uid) ? withClaims(found) : undefined;
    },
    decision({ risks }) {
      const { objects = [] } = risks.find(({ code }) => code === 'same-place') ?? {};
      if (objects.length === 0) return undefined;
      return {
        placeHolder: vscode.l10n.t('{0} has more volumes on the same node or in the same zone', pod),
        choices: [
          {
            label: vscode.l10n.t('Replace Only {0}', names),
            detail: vscode.l10n.t("The pod still can't start without that node or zone"),
          },
          {
            label: vscode.l10n.t('Include These Volumes'),
            detail: objectsText(objects),
            instead: withClaims([...claims, ...objects]),
          },
        ],
      };
    },
  };
}
