import * as vscode from 'vscode';
import { notify } from '../../host/notify.ts';
import { selectedSet, setOf } from '../../host/pickers.ts';
import { askText, pick } from '../../host/quickInput.ts';
import { rowsOf } from '../../host/selection.ts';
import { invalidError } from '../../plans/model/errors.ts';
import type { SetRef } from '../../state/objects/refs.ts';
import { assertPossible, commonTarget, type ConfirmDeps, confirmPlan } from '../confirm.ui.ts';
import type { Scaling } from '../operation.ts';
import { planRequests, type PodCounts } from '../protocol.ts';

interface Counted extends PodCounts {
  readonly set: SetRef;
}

export async function scaleSet(deps: ConfirmDeps, clicked?: unknown, selected?: unknown): Promise<void> {
  const [first, ...others] = rowsOf(clicked, selected).flatMap(setOf);
  if (first && others.length > 0) return scaleSeveral(deps, [first, ...others]);
  return scaleOne(
    deps,
    first ?? (await selectedSet(deps.worker, clicked, vscode.l10n.t('Scale'), 'StatefulSet')),
  );
}

/** *Start* gives a stopped set its earlier count. It asks for one only if none is noted. */
export async function startSet(deps: ConfirmDeps, clicked?: unknown): Promise<void> {
  const set = await selectedSet(deps.worker, clicked, vscode.l10n.t('Start'), 'StatefulSet');
  const { proposed } = await deps.worker.request(planRequests.readCounts, { set });
  return proposed?.source === 'note' ? confirmScale(deps, set, proposed.replicas) : scaleOne(deps, set);
}

async function scaleOne(deps: ConfirmDeps, set: SetRef): Promise<void> {
  const { current, proposed } = await deps.worker.request(planRequests.readCounts, { set });
  await assertPossible(deps, set, [{ type: 'scale', set, replicas: current + 1 }]);
  let prompt = vscode.l10n.t('Number of pods. Currently: {0}', current);
  if (proposed?.source === 'note')
    prompt = vscode.l10n.t('Number of pods. Currently: 0. Before: {0}', proposed.replicas);
  else if (proposed)
    prompt = vscode.l10n.t('Number of pods. Currently: 0. A guess: {0}', proposalText(proposed));
  const replicas = await askCount(
    vscode.l10n.t('Scale {0}', set.name),
    prompt,
    proposed?.replicas ?? current,
  );
  await confirmScale(deps, set, replicas);
}

async function confirmScale(deps: ConfirmDeps, set: SetRef, replicas: number): Promise<void> {
  await confirmPlan(deps, {
    target: set,
    operation: { type: 'scale', set, replicas },
    message: (place) => vscode.l10n.t('Scale {0} to {1} in {2}?', set.name, replicas, place),
    known: () => ({ changed: set }),
    action: vscode.l10n.t('Scale'),
  });
}

async function scaleSeveral(deps: ConfirmDeps, sets: readonly [SetRef, ...SetRef[]]): Promise<void> {
  const target = commonTarget(sets);
  const daemonSet = sets.find(({ kind }) => kind === 'DaemonSet');
  if (daemonSet)
    throw invalidError(
      vscode.l10n.t("DaemonSet {0} can't be scaled.", daemonSet.name),
      vscode.l10n.t('Select only StatefulSets.'),
    );
  const all = await Promise.all(
    sets.map(async (set) => ({ set, ...(await deps.worker.request(planRequests.readCounts, { set })) })),
  );
  const samples = all.map(({ set, current }) => ({ set, replicas: current + 1 }));
  await assertPossible(deps, target, [{ type: 'scaleSeveral', scalings: samples }]);
  const title = vscode.l10n.t('Scale {0} StatefulSets', sets.length);
  const common = { target, action: vscode.l10n.t('Scale') };
  const start = await pickStart(title, all);
  if (start) {
    const { scalings, message, detail } = start;
    const operation = { type: 'scaleSeveral', scalings } as const;
    await confirmPlan(deps, { ...common, operation, message, detail: `${detail}.` });
    return;
  }
  const counts = all.map(({ set, current }) => `${set.name} ${current}`).join(', ');
  const replicas = await askCount(title, vscode.l10n.t('Number of pods for each. Currently: {0}', counts));
  const { steps } = await confirmPlan(deps, {
    ...common,
    operation: { type: 'scaleSeveral', scalings: sets.map((set) => ({ set, replicas })) },
    message: (place) => vscode.l10n.t('Scale {0} StatefulSets to {1} in {2}?', sets.length, replicas, place),
    selection: sets,
  });
  if (steps.length === 0)
    void notify('information', vscode.l10n.t('All are already scaled to {0}.', replicas));
}

/** A choice that gives each stopped set its own count. */
interface Start {
  readonly label: string;
  readonly detail: string;
  readonly scalings: readonly Scaling[];
  readonly message: (place: string) => string;
}

/** Returns undefined if all sets are to get one number. */
async function pickStart(title: string, all: readonly Counted[]): Promise<Start | undefined> {
  const noted = all.filter(({ proposed }) => proposed?.source === 'note');
  const startable = all.filter(({ proposed }) => proposed);
  const starts: Start[] = [];
  if (noted.length > 0) {
    starts.push({
      ...startOf(noted, all),
      label: vscode.l10n.t('Earlier Counts'),
      message: (place) =>
        vscode.l10n.t('Scale the stopped StatefulSets to their earlier counts in {0}?', place),
    });
  }
  if (startable.length > noted.length) {
    starts.push({
      ...startOf(startable, all),
      label: noted.length > 0 ? vscode.l10n.t('Noted and Guessed Counts') : vscode.l10n.t('Guessed Counts'),
      message: (place) => vscode.l10n.t('Start the stopped StatefulSets in {0}, with guessed counts?', place),
    });
  }
  if (starts.length === 0) return undefined;
  const choices = [...starts, { label: vscode.l10n.t('One Number for All…') }];
  const chosen = await pick(choices, { title, placeHolder: vscode.l10n.t('Select the number of pods') });
  return starts.find(({ label }) => label === chosen.label);
}

function startOf(started: readonly Counted[], all: readonly Counted[]): Pick<Start, 'detail' | 'scalings'> {
  const texts = all.map((one) =>
    one.proposed && started.includes(one)
      ? `${one.set.name}: ${proposalText(one.proposed)}`
      : vscode.l10n.t('{0} stays at {1}', one.set.name, one.current),
  );
  return {
    detail: texts.join('; '),
    scalings: started.flatMap(({ set, proposed }) => (proposed ? { set, replicas: proposed.replicas } : [])),
  };
}

function proposalText({ replicas, source }: NonNullable<PodCounts['proposed']>): string {
  switch (source) {
    case 'note':
      return vscode.l10n.t('{0}, as before the stop', replicas);
    case 'manifest':
      return vscode.l10n.t('{0}, as in the last applied manifest', replicas);
    case 'claims':
      return vscode.l10n.t('{0}, judging by its volume claims', replicas);
  }
}

async function askCount(title: string, prompt: string, proposal?: number): Promise<number> {
  const text = await askText({
    title,
    prompt,
    value: String(proposal ?? ''),
    validate: (value) =>
      /^\d{1,4}$/.test(value.trim()) ? undefined : vscode.l10n.t('Enter a number from 0 to 9999.'),
  });
  return Number(text);
}
