import * as l10n from '@vscode/l10n';
import { cancelled, hasCode } from '../base/errors.ts';
import type { Failure, Progress, StepResults } from './plan.ts';
import { FATAL } from './steps/helpers/clientSideApply.worker.ts';

interface Reporter {
  readonly signal: AbortSignal;
  report(progress: Omit<Progress, 'id'>): void;
}

/**
 * Runs groups of steps at the same time, and merges their progress. A failure ends only its own group, unless
 * the connection is lost.
 * @param doneBefore the number of steps that have run earlier
 * @throws UserError (`cancelled`)
 */
export async function runConcurrently<Runner extends Reporter, Group>(
  runner: Runner,
  doneBefore: number,
  groups: readonly Group[],
  run: (runner: Runner, group: Group) => Promise<StepResults>,
): Promise<StepResults> {
  const stop = new AbortController();
  const signal = AbortSignal.any([runner.signal, stop.signal]);
  const failures: Failure[] = [];
  /** The message that has stayed the same for the longest time comes first. */
  const messages = new Map<Group, string>();
  let done = doneBefore;

  const show = (group: Group, message: string): void => {
    if (messages.get(group) === message) return;
    messages.delete(group);
    if (message !== '') messages.set(group, message);
    // The other groups may wait for a long time, so a failure can't wait for the end.
    const failed = failures.map(({ object, error }) => `${object.name}: ${error.message}`);
    const [first = '', ...others] = [...failed, ...messages.values()];
    runner.report({
      done,
      message: others.length > 0 ? l10n.t('{0} (and {1} more)', first, others.length) : first,
    });
  };

  const runGroup = async (group: Group): Promise<void> => {
    let doneInGroup = 0;
    const report: Reporter['report'] = (progress) => {
      done += progress.done - doneInGroup;
      doneInGroup = progress.done;
      show(group, progress.message);
    };
    try {
      const result = await run({ ...runner, signal, report }, group);
      failures.push(...result.failures);
      if (result.failures.some(({ error }) => FATAL.includes(error.code))) stop.abort(cancelled());
      show(group, '');
    } catch (error) {
      if (stop.signal.aborted && hasCode(error, 'cancelled')) return;
      stop.abort(cancelled());
      throw error;
    }
  };

  await Promise.all(groups.map(runGroup));
  return { done, failures };
}
