import * as vscode from 'vscode';
import { hasCode } from '../../base/errors.ts';
import { claimBase, parseOrdinal } from '../../domain/names.ts';
import { nano, parseQuantity } from '../../domain/quantity.ts';
import { isManifestSelection } from '../../host/contributions.ts';
import { notify } from '../../host/notify.ts';
import { selectedSet } from '../../host/pickers.ts';
import { askText, pick } from '../../host/quickInput.ts';
import { rowOf } from '../../host/selection.ts';
import { invalidError } from '../../plans/model/errors.ts';
import { parseAmount } from '../../state/needs/requests.ts';
import type { ClaimTemplate } from '../../state/objects/objects.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import { trimStatefulSet } from '../../state/objects/trim.ts';
import { isMember, type Row } from '../../views/rows/rows.ts';
import { assertPossible, type ConfirmDeps } from '../confirm.ui.ts';
import type { Operation } from '../operation.ts';
import { planRequests } from '../protocol.ts';
import { confirmRecreation, type RecreateDeps } from './resume.ui.ts';

/**
 * *Grow Volumes* requests the new size for the claims of a StatefulSet, re-creates the set with that size,
 * and then waits for the volumes. Its pods keep running. It is safe to repeat.
 */
export async function growVolumes(deps: RecreateDeps, arg?: unknown): Promise<void> {
  const row = rowOf(arg);
  const memberRow = row && isMember(row) ? row : undefined;
  const member = row?.type === 'claim' ? row.member : memberRow;
  const set =
    member?.set ?? (await selectedSet(deps.worker, arg, vscode.l10n.t('Grow Volumes'), 'StatefulSet'));
  const title = vscode.l10n.t('Grow Volumes of {0}', set.name);
  const growth = isManifestSelection(arg) ? arg.growth : undefined;
  const templates = await readTemplates(deps, set);
  // Some claims may still be smaller than their template, so the current size is an answer, too.
  const samples = ({ name, storage }: ClaimTemplate): Operation[] => [
    { type: 'grow', set, template: name, size: String((parseQuantity(storage) ?? 0n) / nano + 1n) },
    { type: 'grow', set, template: name, size: storage },
  ];
  const template =
    templates.find(({ name }) => name === growth?.template) ??
    (await pickTemplate(deps, set, { title, templates, samples }));
  await assertPossible(deps, set, samples(template));
  const text = await askText({
    title,
    prompt: vscode.l10n.t(
      "New size of each volume. Currently: {0}. You can't reduce it later. The StatefulSet is re-created without its pods.",
      template.storage,
    ),
    value: growth?.size ?? proposedSize(template.storage, knownBytes(row, set, template)),
    validate: (value) => sizeProblem(value.trim(), template.storage),
  });
  const size = text.trim();
  let hasBegun = false;
  try {
    const { steps } = await confirmRecreation(deps, {
      target: set,
      operation: { type: 'grow', set, template: template.name, size },
      message: (place) => vscode.l10n.t('Grow the volumes of {0} to {1} in {2}?', set.name, size, place),
      action: vscode.l10n.t('Grow'),
      known: () => ({
        paths: [`spec.volumeClaimTemplates[${template.name}].spec.resources.requests.storage`],
      }),
      onProgress: () => (hasBegun = true),
    });
    // A file system can grow after its volume, and a crashing pod waits for its next restart.
    const message =
      steps.length === 0
        ? vscode.l10n.t('The volumes of {0} are already {1}.', set.name, size)
        : vscode.l10n.t(
            'Grew the volumes of {0} to {1}. Pods may need a few minutes or a restart to use the new space. Also change the size in your manifest.',
            set.name,
            size,
          );
    void notify('information', message);
  } catch (error) {
    if (hasBegun && hasCode(error, 'cancelled')) {
      const message = vscode.l10n.t(
        'Stopped waiting for the volumes of {0}. Those that were requested keep growing. To check or finish, run More Actions > Grow Volumes again and enter {1}.',
        set.name,
        size,
      );
      void notify('information', message);
    }
    throw error;
  }
}

/** Returns the size of the row's own or full volume, or 0. A claim can be larger than its template. */
function knownBytes(row: Row | undefined, set: SetRef, template: ClaimTemplate): number {
  const isOfTemplate = (claim: string) =>
    parseOrdinal(claimBase(template.name, set.name), claim) !== undefined;
  if (row?.type === 'claim') return isOfTemplate(row.name) ? parseAmount(row.size) : 0;
  const volume = row && 'fullVolume' in row ? row.fullVolume : undefined;
  return volume && isOfTemplate(volume.claim) ? volume.bytes.total : 0;
}

/** Proposes half as much again, rounded up to the unit of the template. */
function proposedSize(current: string, volumeBytes: number): string {
  const [unit = ''] = /[kKMGTP]i?$/.exec(current) ?? [];
  const bytes = Math.max(parseAmount(current), volumeBytes);
  return `${Math.ceil((1.5 * bytes) / parseAmount(`1${unit}`))}${unit}`;
}

/** Accepts the current size, because some claims may still be smaller. */
function sizeProblem(size: string, current: string): string | undefined {
  const wanted = parseQuantity(size);
  if (!wanted) return vscode.l10n.t('Enter a size such as 20Gi.');
  if (wanted >= (parseQuantity(current) ?? 0n)) return undefined;
  return /^[\d.]+$/.test(size)
    ? vscode.l10n.t('Add a unit, such as {0}Gi.', size)
    : vscode.l10n.t("Volumes can't shrink. Enter at least {0}.", current);
}

/** @throws UserError if the set has no claim templates */
export async function readTemplates({ worker }: ConfirmDeps, set: SetRef): Promise<readonly ClaimTemplate[]> {
  const { claimTemplates } = trimStatefulSet(await worker.request(planRequests.readSet, { set }));
  if (claimTemplates.length > 0) return claimTemplates;
  const message = vscode.l10n.t('StatefulSet {0} has no volumeClaimTemplates.', set.name);
  throw invalidError(message);
}

interface TemplateQuestion {
  readonly title: string;
  readonly templates: readonly ClaimTemplate[];
  readonly samples: (template: ClaimTemplate) => readonly Operation[];
}

/** Returns the only claim template, or asks for one if the command can work with any of them. */
export async function pickTemplate(
  deps: ConfirmDeps,
  set: SetRef,
  { title, templates, samples }: TemplateQuestion,
): Promise<ClaimTemplate> {
  if (templates.length === 1 && templates[0]) return templates[0];
  await assertPossible(deps, set, templates.flatMap(samples));
  const choices = templates.map((template) => ({
    label: template.name,
    description: template.storage,
    template,
  }));
  return (await pick(choices, { title, placeHolder: vscode.l10n.t('Select a volume claim template') }))
    .template;
}
