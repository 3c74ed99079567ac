import * as l10n from '@vscode/l10n';
import type { MemberState } from '../../state/members/memberState.ts';
import type { PodCount } from '../rows/rows.ts';

/** How VS Code displays a row. `icon` and `color` are IDs of product icons and theme colors. */
export interface Presentation {
  readonly label: string;
  /** The label in the sidebar, which has the row's `shortName`. */
  readonly shortLabel: string;
  readonly description: string;
  readonly icon: string;
  readonly color?: string;
  /** The tooltip, as lines of plain text. It includes the description. */
  readonly tooltip: readonly string[];
  readonly accessibilityLabel: string;
}

export interface RowText extends Omit<Presentation, 'shortLabel' | 'accessibilityLabel'> {
  /** Needed only if the label has more than the name. */
  readonly shortLabel?: string;
  /** The kind of object, for screen readers. */
  readonly noun: string;
}

const WARNING = 'list.warningForeground';
const ERROR = 'list.errorForeground';

const STATE_ICONS: Readonly<Record<MemberState, readonly [icon: string, color?: string]>> = {
  ready: ['pass', 'testing.iconPassed'],
  notReady: ['warning', WARNING],
  starting: ['loading~spin'],
  pending: ['clock', WARNING],
  failing: ['error', ERROR],
  terminating: ['trash'],
  missing: ['circle-slash', ERROR],
  waiting: ['circle-outline'],
  misscheduled: ['question', WARNING],
  excluded: ['dash'],
  loading: ['loading~spin'],
  unknown: ['question'],
};

type Icon = Pick<Presentation, 'icon' | 'color'>;

export function stateIcon(state: MemberState): Icon {
  const [icon, color] = STATE_ICONS[state];
  return color ? { icon, color } : { icon };
}

export const warningIcon: Icon = { icon: 'warning', color: WARNING };
export const errorIcon: Icon = { icon: 'error', color: ERROR };

export function join(...parts: readonly (string | undefined)[]): string {
  return parts.filter(Boolean).join(' · ');
}

export function restartsText(count: number): string {
  if (count === 0) return '';
  return count === 1 ? l10n.t('1 restart') : l10n.t('{0} restarts', count);
}

export function podsText(count: number): string {
  if (count === 0) return l10n.t('no pods');
  return count === 1 ? l10n.t('1 pod') : l10n.t('{0} pods', count);
}

/** Counts the pods on a node. The pods of other workloads aren't watched, so the total is unknown. */
export function nodePodsText({ pods, isOfSelection }: PodCount): string {
  if (pods !== 0) return pods === undefined ? '' : podsText(pods);
  return isOfSelection ? l10n.t('no pods to show in the selected namespaces') : l10n.t('no pods to show');
}

/** Explains the count of {@link nodePodsText}. */
export function nodePodsNote(): string {
  return l10n.t('Only pods of StatefulSets and DaemonSets are shown. The node may run others.');
}

/** Adds a warning to the row of a set or pod if one of its claims is being deleted. */
export function withClaimWarning(text: RowText, claim: string | undefined): RowText {
  if (claim === undefined) return text;
  return {
    ...text,
    ...(text.icon === errorIcon.icon ? {} : warningIcon),
    description: join(l10n.t('Data at risk: claim {0} is being deleted', claim), text.description),
    tooltip: [
      ...text.tooltip,
      l10n.t(
        'Volume claim {0} is being deleted. Its data will be lost when the pods that use it are deleted or re-created.',
        claim,
      ),
    ],
  };
}
