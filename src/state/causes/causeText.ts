import * as l10n from '@vscode/l10n';
import type { Reason } from '../rows/rows.ts';
import { containerText } from './containerText.ts';
import { claimFailureText, eventText } from './eventText.ts';
import { reasonText } from './reasonText.ts';
import { schedulerText } from './schedulerText.ts';

/** Returns a short text for tree rows, with the cause first. {@link reasonText} returns the complete text. */
export function causeText(reason: Reason): string {
  switch (reason.code) {
    case 'unschedulable':
      return schedulerText(reason.message);
    case 'event':
      return eventText(reason);
    case 'container':
      return containerText(reason);
    case 'claim':
      return claimText(reason);
    case 'failed':
      return failureText(reason);
    default:
      return reasonText(reason);
  }
}

function claimText({ name, phase, deleting, message }: Extract<Reason, { code: 'claim' }>): string {
  if (deleting) return l10n.t('Claim {0} is being deleted', name);
  if (message !== undefined) return claimFailureText(message);
  return phase === 'Lost' ? l10n.t('Volume lost: {0}', name) : l10n.t('Waiting for volume {0}', name);
}

function failureText(reason: Extract<Reason, { code: 'failed' }>): string {
  const resource = /^The node was low on resource: ([\w-]+)/.exec(reason.message ?? '')?.[1];
  return resource === undefined ? reasonText(reason) : l10n.t('Evicted: node low on {0}', resource);
}
