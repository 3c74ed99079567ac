import * as l10n from '@vscode/l10n';
import { timeText } from '../../base/duration.ts';
import { visibleLine } from '../../base/visible.ts';
import { lastRestarts, RECENT, type Restart } from '../../state/members/recentEvents.ts';
import type { SetObject } from '../../state/objects/objects.ts';
import { isTrue } from '../../state/objects/podStatus.ts';
import type { SetRow } from '../../views/rows/rows.ts';
import { ageText, exitText, restartCause } from '../../views/text/remarkText.ts';
import { join } from '../../views/text/rowText.ts';
import type { ChangeLine, PageRows, RecentChanges } from './page.ts';
import type { PageSources } from './readPage.worker.ts';
import { readRevisions, type SetChanges } from './readRevisions.worker.ts';

const MAX_RESTARTS = 10;
/** Kubernetes keeps the current revision and, by default, ten more. */
const MAX_REVISIONS = 11;
/** A controller stores a revision within this time (ms) after the change. */
const REVISION_DELAY = 60_000;

/** Returns what the pods and revisions of a set record, and the rows for the buttons of its lines. */
export function recentChanges(
  set: SetObject,
  row: SetRow,
  { session, sources: { view, now }, reads }: PageSources,
): { readonly changes: RecentChanges; readonly restartRows: PageRows } {
  const { uid } = set.meta;
  const { value, problem } = reads.getVersion(
    `revisions ${uid}`,
    `${set.generation}/${set.status.observedGeneration}`,
    (signal) => readRevisions(session.client, set, signal),
  );
  const revisions = value?.revisions ?? [];
  const isOld = ({ at }: Restart): number => Number(at <= now - RECENT);
  const restarts = lastRestarts(view.podsOf(uid)).toSorted((a, b) => isOld(a) - isOld(b));
  const shown = restarts.slice(0, MAX_RESTARTS);
  // One line is enough for each container of the template. If a pod isn't ready, the banner has its fix.
  const fixable = shown.filter((restart) => {
    const pod = view.pod(restart.podUid);
    return restartCause(restart) && set.containers.includes(restart.container) && pod && isTrue(pod, 'Ready');
  });
  const fixes = [...Map.groupBy(fixable, ({ container }) => container).values()].flatMap(
    ([one]) => one ?? [],
  );
  const when = (at: number | undefined) =>
    at === undefined ? {} : { age: ageText(now - at), time: timeText(at, 'short') };
  const lines: readonly ChangeLine[] = [
    ...shown.map((restart) => ({
      ...restartLine(restart, set, fixes.includes(restart)),
      ...when(restart.at),
    })),
    ...revisions.slice(0, MAX_REVISIONS).map(({ number, at, lines }) => {
      const title = l10n.t('Revision {0}', number);
      return { id: title, icon: 'git-commit', title, lines, ...when(at) };
    }),
  ];
  const notes = [
    restarts.length > MAX_RESTARTS &&
      l10n.t(
        'Only {0} of {1} restarts are listed. Select a pod to see its own.',
        MAX_RESTARTS,
        restarts.length,
      ),
    revisions.length > MAX_REVISIONS && l10n.t('Show Revisions has the older revisions.'),
    value?.denial ?? problem,
  ];
  return {
    changes: {
      writer: value && writerText(value, set, now),
      lines,
      notes: notes.flatMap((note) => (note ? visibleLine(note) : [])),
      isLoading: !value && problem === undefined,
    },
    restartRows: fixes.map((restart) => [restartId(restart), { ...row, listedRestart: restart }]),
  };
}

/** No member has a space in its ID. */
function restartId({ pod, container }: Restart): string {
  return `restart ${pod} ${container}`;
}

function restartLine(restart: Restart, set: SetObject, hasFix: boolean): ChangeLine {
  const { pod, container } = restart;
  const isOnly = set.containers.join() === container;
  const remedy = hasFix ? restartCause(restart)?.remedy : undefined;
  return {
    id: restartId(restart),
    icon: 'debug-restart',
    title: l10n.t('{0} restarted', pod),
    lines: [visibleLine(join(exitText(restart), isOnly ? '' : l10n.t('container {0}', container)))],
    remedy,
  };
}

/** A tool that only removes fields leaves no record. The last one that did would then get the blame. */
function writerText(
  { write, revisions }: SetChanges,
  { meta, generation }: SetObject,
  now: number,
): string | undefined {
  if (!write?.at || (revisions[0]?.at ?? 0) > write.at + REVISION_DELAY) return undefined;
  // The API server's name for a client without a user agent.
  if (write.manager === 'unknown') return undefined;
  const tool = visibleLine(write.manager);
  if (generation > 1 && write.at > meta.created)
    return l10n.t('Last changed by {0} {1}', tool, ageText(now - write.at));
  return revisions.some(({ at = Infinity }) => at < meta.created)
    ? l10n.t('Re-created by {0} {1}', tool, ageText(now - meta.created))
    : l10n.t('Created by {0} {1}', tool, ageText(now - meta.created));
}
