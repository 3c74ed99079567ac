import * as l10n from '@vscode/l10n';
import { visible } from '../../base/visible.ts';
import { formatDuration } from '../../base/duration.ts';
import type { ClaimRow, ContainerRow, FoldRow, NamespaceRow, NodeRow, Row, WarningRow } from './rows.ts';
import { causeText } from '../causes/causeText.ts';
import { forwardSetText, forwardText } from './forwardText.ts';
import { namesText } from './namesText.ts';
import { podText } from './podText.ts';
import { reasonText, stateText } from '../causes/reasonText.ts';
import {
  errorIcon,
  join,
  podsText,
  restartsText,
  stateIcon,
  warningIcon,
  type Presentation,
  type RowText,
} from './rowText.ts';
import { setText } from './setText.ts';
import { shareLines, shareText } from './usageText.ts';

/** Returns the localized texts and the icon of a row. Names and messages from the cluster are escaped. */
export function present(row: Row): Presentation {
  const { noun, ...text } = textOf(row);
  const label = visible(text.label);
  const description = visible(text.description);
  return {
    ...text,
    label,
    description,
    tooltip: text.tooltip.map(visible),
    accessibilityLabel: [noun ? `${noun} ${label}` : label, description].filter(Boolean).join(', '),
  };
}

function textOf(row: Row): RowText {
  switch (row.kind) {
    case 'namespace':
      return namespaceText(row);
    case 'statefulset':
    case 'daemonset':
      return setText(row);
    case 'ordinal':
    case 'nodeMember':
    case 'nodePod':
      return podText(row);
    case 'fold':
      return foldText(row);
    case 'group':
      return {
        noun: '',
        label: row.group === 'retainedVolumes' ? l10n.t('Retained volumes') : l10n.t('Leftover pods'),
        description: String(row.count),
        icon: row.group === 'retainedVolumes' ? 'archive' : 'question',
        tooltip: [
          row.group === 'retainedVolumes'
            ? l10n.t('Volume claims that no pod uses, because their StatefulSet was scaled down or deleted')
            : l10n.t('Pods whose ordinal is outside the range of the StatefulSet'),
        ],
      };
    case 'claim':
      return claimText(row);
    case 'container':
      return containerRowText(row);
    case 'warning':
      return warningText(row);
    case 'node':
      return nodeText(row);
    case 'problem':
      return {
        noun: l10n.t('Problem'),
        label: l10n.t("Can't show {0}", row.what),
        description: row.error.message,
        icon: 'lock',
        tooltip: row.error.remedy ? [row.error.message, row.error.remedy] : [row.error.message],
      };
    case 'forward':
      return forwardText(row);
    case 'forwardSet':
      return forwardSetText(row);
    case 'names':
      return namesText(row);
  }
}

function namespaceText(row: NamespaceRow): RowText {
  const description = join(
    row.sets === 0 ? '' : row.sets === 1 ? l10n.t('1 set') : l10n.t('{0} sets', row.sets),
    row.notReady > 0 ? l10n.t('{0} not ready', row.notReady) : '',
    row.atRisk ? l10n.t('{0} with data at risk', row.atRisk) : '',
    retainedText(row.retained ?? 0),
  );
  return {
    noun: l10n.t('Namespace'),
    label: row.name,
    description,
    icon: 'symbol-namespace',
    tooltip: [l10n.t('Namespace {0}', row.name), description],
  };
}

function retainedText(count: number): string {
  if (count === 0) return '';
  return count === 1 ? l10n.t('1 retained volume') : l10n.t('{0} retained volumes', count);
}

function foldText({ set, of, count }: FoldRow): RowText {
  const label = stateText(of);
  const nodes = count === 1 ? l10n.t('1 node') : l10n.t('{0} nodes', count);
  const description = set.kind === 'DaemonSet' ? nodes : podsText(count);
  return {
    noun: '',
    label,
    description,
    ...stateIcon(of),
    tooltip: [
      of === 'excluded' ? l10n.t('Nodes on which {0} must not run', set.name) : `${label}: ${description}`,
    ],
  };
}

function claimText(row: ClaimRow): RowText {
  const deleting = row.deleting ? l10n.t('being deleted') : '';
  const description = join(row.phase, deleting, row.size, row.storageClass);
  return {
    noun: l10n.t('Claim'),
    label: row.name,
    description,
    ...(row.phase === 'Bound' ? {} : warningIcon),
    icon: 'archive',
    tooltip: [`PersistentVolumeClaim ${row.namespace}/${row.name}`, description],
  };
}

function containerRowText(row: ContainerRow): RowText {
  const status = row.status === 'NotReady' ? stateText('notReady') : row.status;
  const restarts = restartsText(row.restarts);
  return {
    noun: l10n.t('Container'),
    label: row.name,
    description: join(row.cause ? causeText(row.cause) : status, restarts),
    ...(row.cause ? errorIcon : warningIcon),
    tooltip: [row.cause ? reasonText(row.cause) : `${row.name}: ${status}`, restarts].filter(Boolean),
  };
}

function warningText(row: WarningRow): RowText {
  const times = join(ageText(row.age), row.count > 1 ? `×${row.count}` : '');
  return {
    noun: l10n.t('Warning'),
    label: row.reason,
    description: join(causeText({ code: 'event', reason: row.reason, message: row.message }), times),
    ...warningIcon,
    tooltip: [row.message, times].filter(Boolean),
  };
}

function ageText(age: number | undefined): string {
  if (age === undefined) return '';
  return age === 0 ? l10n.t('just now') : l10n.t('{0} ago', formatDuration(age));
}

function nodeText(row: NodeRow): RowText {
  const description = join(
    row.ready ? '' : stateText('notReady'),
    row.unschedulable ? l10n.t('cordoned') : '',
    row.pods === undefined ? '' : podsText(row.pods),
    shareText(row.usage),
  );
  return {
    noun: l10n.t('Node'),
    label: row.name,
    description,
    ...(row.ready ? { icon: 'server' } : warningIcon),
    tooltip: [
      l10n.t('Node {0}', row.name),
      description,
      ...shareLines(row.usage),
      ...row.taints.map((taint) => l10n.t('Taint {0}', taint)),
    ],
  };
}
