import * as vscode from 'vscode';
import type { PodFacts, UnhealthyContainer } from '../state/members/podState.ts';
import { containerRowText } from '../views/text/present.ts';
import { type Choice, pick } from './quickInput.ts';

export type Containers = Pick<PodFacts, 'containers' | 'unhealthy'>;

interface Options {
  readonly offersAll?: boolean;
  /** Lists failing containers last. Otherwise, those with a problem come first. */
  readonly needsRunning?: boolean;
}

interface ContainerChoice extends Choice {
  readonly names: readonly string[];
  readonly iconPath: vscode.ThemeIcon;
}

/** Returns a function that asks for one container, if a pod has several. */
export function containerPicker(options: Options = {}): (pod: Containers) => Promise<string | undefined> {
  const pickContainers = containersPicker({ ...options, offersAll: false });
  return async (pod) => (await pickContainers(pod))[0];
}

/** Returns a function that asks for one container or all. Pods with the same containers share an answer. */
export function containersPicker({ offersAll = true, needsRunning = false }: Options = {}): (
  pod: Containers,
) => Promise<readonly string[]> {
  const chosen = new Map<string, readonly string[]>();
  return async ({ containers, unhealthy = [] }) => {
    if (containers.length <= 1) return containers;
    const key = containers.join();
    // In a set, a container can have a different problem in each pod.
    const problems = unhealthy.toSorted((a, b) => urgency(b) - urgency(a));
    const problemOf = (name: string): UnhealthyContainer | undefined =>
      problems.find((problem) => problem.name === name);
    const rank = (name: string): number =>
      needsRunning ? Number(problemOf(name)?.cause !== undefined) : -urgency(problemOf(name));
    const choices = containers
      .toSorted((a, b) => rank(a) - rank(b))
      .map((name) => choiceOf(name, problemOf(name)));
    if (offersAll)
      choices.push({
        label: vscode.l10n.t('All containers'),
        names: containers,
        iconPath: new vscode.ThemeIcon('layers'),
      });
    const placeHolder = vscode.l10n.t('Select a container');
    const names = chosen.get(key) ?? (await pick(choices, { placeHolder })).names;
    chosen.set(key, names);
    return names;
  };
}

/** A container that runs between two crashes has restarts, but no cause. */
function urgency(problem: UnhealthyContainer | undefined): number {
  if (!problem) return 0;
  return 1 + (problem.cause ? 2 : 0) + (problem.restarts > 0 ? 1 : 0);
}

function choiceOf(name: string, problem: UnhealthyContainer | undefined): ContainerChoice {
  const { description, icon = 'package' } = problem ? containerRowText(problem) : {};
  return { label: name, description, names: [name], iconPath: new vscode.ThemeIcon(icon) };
}
