import * as l10n from '@vscode/l10n';
import type { CommandId } from '../../host/contributions.ts';

/**
 * A tree row that runs a command. Used instead of a welcome view button, because VS Code hides the welcome
 * view while the tree shows a message.
 */
export interface Action {
  readonly label: string;
  readonly icon: string;
  /** The ID of the icon's theme color. */
  readonly color?: string;
  readonly command: CommandId;
}

/** The kind of problem to offer actions for. */
export type Remedies = 'kubeconfig' | 'connection' | 'signIn';

/** Returns the actions that an empty view offers for a problem, or none if there is no problem. */
export function actionsFor(remedies: Remedies | undefined): readonly Action[] {
  if (remedies === undefined) return [];
  const settings = action(l10n.t('Choose Kubeconfig in Settings'), 'gear', 'kubesets.chooseKubeconfig');
  return [
    remedies === 'signIn'
      ? action(l10n.t('Sign In'), 'sign-in', 'kubesets.refresh')
      : action(l10n.t('Try Again'), 'refresh', 'kubesets.refresh'),
    action(l10n.t('Select Context'), 'plug', 'kubesets.selectContext'),
    ...(remedies === 'kubeconfig' ? [settings] : []),
    action(l10n.t('Show Extension Log'), 'output', 'kubesets.showLog'),
  ];
}

function action(label: string, icon: string, command: CommandId): Action {
  return { label, icon, command };
}
