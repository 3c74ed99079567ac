import * as l10n from '@vscode/l10n';
import { formatDuration, timeText } from '../../base/duration.ts';
import { type Cause, found, lookUpCause } from '../../state/causes/cause.ts';
import { isMemoryKill, type RecentEvent, type Restart } from '../../state/members/recentEvents.ts';
import type { Remark, SetRow } from '../rows/rows.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

/** For example `OOMKilled 7h ago`. */
export function remarkText(remark: Pick<Remark, 'type' | 'age'> & { readonly reason?: string }): string {
  const when = ageText(remark.age);
  if (remark.type === 'change') return l10n.t('changed {0}', when);
  if (remark.type === 'creation') return l10n.t('created {0}', when);
  return remark.reason === 'OOMKilled' ? `OOMKilled ${when}` : l10n.t('restarted {0}', when);
}

/** Has only one unit, such as `7h ago`. */
export function ageText(age: number): string {
  if (age < MINUTE) return l10n.t('just now');
  const [minutes, hours] = [Math.floor(age / MINUTE), Math.floor(age / HOUR)];
  if (hours >= 48) return l10n.t('{0} ago', formatDuration(age - (age % (24 * HOUR))));
  return l10n.t('{0} ago', hours === 0 ? `${minutes}m` : `${hours}h`);
}

/** Returns the parts of a description and a tooltip. A row with a problem has no room for a remark. */
export function rowRemark(
  { remark }: Pick<SetRow, 'remark'>,
  hasProblem: boolean,
): readonly [string, string] {
  return remark && !hasProblem ? [remarkText(remark), eventText(remark)] : ['', ''];
}

function eventText(event: RecentEvent): string {
  const time = timeText(event.at, 'short');
  if (event.type !== 'restart')
    return event.type === 'change' ? l10n.t('Changed: {0}', time) : l10n.t('Created: {0}', time);
  const { container, pod } = event;
  return l10n.t('Container {0} of {1} restarted: {2} · {3}', container, pod, time, exitText(event));
}

/** For example `OOMKilled (limit 64Mi)`, or `Error, exit code 1`. */
export function exitText(restart: Restart): string {
  if (isMemoryKill(restart) && restart.hasChangedSpec && restart.memoryLimit)
    return l10n.t('OOMKilled (the limit is now {0})', restart.memoryLimit);
  return restartCause(restart)?.summary ?? l10n.t('{0}, exit code {1}', restart.reason, restart.exitCode);
}

/** Returns the cause of a restart if the pod's status alone proves it. */
export function restartCause(restart: Restart): Cause | undefined {
  if (!isMemoryKill(restart) || restart.hasChangedSpec) return undefined;
  const object = { kind: 'Container', name: restart.container } as const;
  return lookUpCause(found('out-of-memory', { limit: restart.memoryLimit }, '', object));
}
