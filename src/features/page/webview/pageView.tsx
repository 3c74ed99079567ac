import * as l10n from '@vscode/l10n';
import { NodeMap } from '../../map/webview/nodeMap.tsx';
import type { Tiles } from '../../map/webview/tiles.ts';
import { type Button, type Page, PAGE_SIZE } from '../page.ts';
import { Changes } from './changes.tsx';
import { Members } from './members.tsx';
import { useMenu } from './menus.tsx';
import { Codicon, Facts, MenuButton, ProblemBox, Tools } from './parts.tsx';
import { TimelineView } from './timeline.tsx';
import { send } from './vscode.ts';

interface Props {
  readonly page: Page;
  readonly buttons: ReadonlyMap<string, readonly Button[]>;
  readonly tiles: Tiles | undefined;
}

/** The height (px) that the map of a DaemonSet tries to fit in. */
const MAP_HEIGHT = 260;

/** The page of a set or node. A DaemonSet has a map only if the table can't show all nodes at once. */
export function PageView({ page, buttons, tiles }: Props) {
  const own = buttons.get('') ?? [];
  return (
    <>
      <Header page={page} buttons={own} />
      {page.problem && <ProblemBox problem={page.problem} buttons={own} member="" color={page.color} />}
      <Findings page={page} />
      <Facts facts={[...configMapsFact(page, own), ...page.facts]} />
      <Members page={page} buttons={buttons} />
      {page.changes && <Changes changes={page.changes} buttons={buttons} />}
      {page.history && page.history.timelines.length > 0 && <TimelineView history={page.history} />}
      {tiles && tiles.all.size > PAGE_SIZE && (
        <NodeMap
          title={l10n.t('Map')}
          tiles={tiles}
          height={MAP_HEIGHT}
          onOpen={(node) => send({ type: 'choose', selected: tiles.all.get(node)?.member ?? node })}
          onGroup={(groupBy) => send({ type: 'choose', groupBy })}
        />
      )}
      <Events page={page} />
      <Facts facts={page.footnotes ?? []} />
    </>
  );
}

function Header({ page, buttons }: { page: Page; buttons: readonly Button[] }) {
  const menu = useMenu('');
  const copy = l10n.t('Copy as Markdown');
  return (
    <header {...menu}>
      <div class="title">
        <h1>
          <Codicon {...page} /> {page.name}
        </h1>
        <p class="count">{page.status}</p>
        <div class="tools">
          <Tools buttons={buttons} />
          <button class="icon" title={copy} aria-label={copy} onClick={() => send({ type: 'copy' })}>
            <Codicon icon="copy" />
          </button>
          <MenuButton name={page.name} />
        </div>
      </div>
      <p class="soft" title={page.fullContext}>
        {[page.kind, ...page.origin].join(' · ')}
      </p>
    </header>
  );
}

function Findings({ page: { findings = [] } }: { page: Page }) {
  if (findings.length === 0) return null;
  return (
    <ul class="findings" aria-label={l10n.t('Findings')}>
      {findings.map(({ message, remedy }) => (
        <li key={message}>
          <Codicon icon="info" />
          <div>
            <p>{message}</p>
            <p class="soft">{l10n.t('Next step: {0}', remedy)}</p>
          </div>
        </li>
      ))}
    </ul>
  );
}

function configMapsFact({ configMaps = [] }: Page, buttons: readonly Button[]) {
  const link = (name: string) => (
    <button
      class="link"
      aria-label={l10n.t('Edit ConfigMap {0}', name)}
      onClick={() => send({ type: 'editConfigMap', name })}
    >
      {name}
    </button>
  );
  const lines = buttons.some(({ command }) => command === 'editWorkload') ? configMaps.map(link) : configMaps;
  return lines.length > 0 ? [{ label: l10n.t('ConfigMaps'), lines }] : [];
}

function Events({ page: { kind, events, eventNotes } }: { page: Page }) {
  if (kind !== 'Node' && !events?.length && eventNotes.length === 0) return null;
  const types = {
    warning: { title: l10n.t('Warning'), icon: 'warning', color: 'list.warningForeground' },
    resolved: { title: l10n.t('Resolved warning'), icon: 'history' },
    normal: { title: l10n.t('Normal'), icon: 'info' },
  };
  const none = events ? l10n.t('No recent events.') : l10n.t('Loading…');
  return (
    <section>
      <h2 id="events">{kind === 'Node' ? l10n.t('Events') : l10n.t('Warnings')}</h2>
      {events?.length ? (
        <table class="events" aria-labelledby="events">
          <thead>
            <tr>
              {[l10n.t('Reason'), l10n.t('Object'), l10n.t('Message'), l10n.t('Last seen')].map((title) => (
                <th>{title}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {events.map(({ type, reason, objects, message, age, count }) => (
              <tr class={type === 'warning' ? '' : 'soft'}>
                <td>
                  <span role="img" title={types[type].title} aria-label={types[type].title}>
                    <Codicon {...types[type]} />
                  </span>{' '}
                  {reason}
                </td>
                <td>{objects}</td>
                <td class="message">{message}</td>
                <td>{count > 1 ? `${age} · ×${count}` : age}</td>
              </tr>
            ))}
          </tbody>
        </table>
      ) : (
        eventNotes.length === 0 && <p class="soft">{none}</p>
      )}
      {eventNotes.map((note) => (
        <p class="soft">{note}</p>
      ))}
    </section>
  );
}
