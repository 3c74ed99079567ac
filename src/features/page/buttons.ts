import * as l10n from '@vscode/l10n';
import type { Commands } from '../../host/command.ts';
import { pageCause, pendingUpdate, rowCause } from '../../views/rows/rowCause.ts';
import { isMember, isSetRow, type Row } from '../../views/rows/rows.ts';
import type { Button } from './page.ts';

/** The icons of the commands that get a button if their row offers them. A remedy always gets one. */
const MEMBER_BUTTONS = { showLogs: 'output', openShell: 'terminal', portForward: 'arrow-swap' };
const HEADER_BUTTONS = {
  showLogs: 'output',
  editWorkload: 'edit',
  scaleSet: 'arrow-both',
  restartSet: 'sync',
  uncordon: 'unlock',
  drain: 'sign-out',
  previewDrain: 'eye',
};

/** Returns the buttons for the commands in a row's `contextValue`, and for those that get `help`. */
export function pageButtons(
  commands: Commands,
  row: Row,
  contextValue: string,
  help: readonly string[],
): readonly Button[] {
  const offered = contextValue.split(' ');
  const button = (command: string, icon: string, place: Button['place']): Button => {
    // The full title leaves no room for a second button.
    const title =
      command === 'showPreviousLog'
        ? l10n.t('Show Previous Log')
        : commands[command as keyof Commands].title();
    return { command, title, icon, place };
  };
  const hasNoRemedy = rowCause(row)?.hasNoRemedy === true;
  const remedies = offered
    .flatMap((name) => /^remedy:(\w+)$/.exec(name)?.[1] ?? [])
    .concat(offered.filter((name) => isNextStep(name, row)))
    // The banner shows the end of that log, and getting help comes first.
    .filter((name) => !(hasNoRemedy && name === 'showPreviousLog'));
  const tools = Object.entries(buttonsOf(row)).filter(
    ([name]) => offered.includes(name) && !remedies.includes(name),
  );
  return [
    ...remedies.map((name) => button(name, '', 'banner')),
    ...help.map((name) => button(name, '', hasNoRemedy || name === 'askInChat' ? 'banner' : 'bannerMenu')),
    ...tools.map(([name, icon]) => button(name, icon, 'tools')),
  ];
}

function buttonsOf(row: Row): Readonly<Record<string, string>> {
  if (!isMember(row)) return HEADER_BUTTONS;
  return row.pod?.isInRepair ? { showLogs: 'output', repairPod: 'terminal' } : MEMBER_BUTTONS;
}

/** Returns whether the page offers a command as the next step, although it is no remedy in the tree. */
function isNextStep(command: string, row: Row): boolean {
  if (row.type === 'node') return command === 'uncordon' && row.ready && !row.reason;
  // The files show what fills a volume.
  if (command === 'browseFiles') return pageCause(row)?.command === 'growVolumes';
  return command === 'restartSet' && isSetRow(row) && !rowCause(row) && pendingUpdate(row) !== undefined;
}
