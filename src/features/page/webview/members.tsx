import * as l10n from '@vscode/l10n';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { nodePodsNote } from '../../../views/text/rowText.ts';
import { lineCauses } from '../lineCauses.ts';
import {
  type Button,
  type MemberDetails,
  type MemberLine,
  type Meter,
  type Page,
  PAGE_SIZE,
} from '../page.ts';
import { blurOtherLines, useMenu } from './menus.tsx';
import { Codicon, Facts, Logs, MenuButton, Name, NodeLink, Pager, ProblemBox, Tools } from './parts.tsx';
import { send } from './vscode.ts';

interface Props {
  readonly page: Page;
  readonly buttons: ReadonlyMap<string, readonly Button[]>;
}

interface Column {
  readonly title: string;
  /** A column of the class `name` shrinks if there is too little room. */
  readonly class?: 'name' | 'number';
  /** The column is hidden if the editor is narrower than this (px). */
  readonly from?: number;
  cell(member: MemberLine): ComponentChildren;
}

/** Returns the columns between the name and the buttons. Omits those that are empty, or that don't fit. */
function visibleColumns({ kind, members }: Page): readonly Column[] {
  const all: readonly Column[] = [
    { title: l10n.t('State'), cell: ({ state, cause }) => <span title={cause}>{state}</span> },
    { title: l10n.t('Role'), from: 560, cell: ({ role }) => role },
    { title: l10n.t('Namespace'), from: 480, class: 'name', cell: ({ namespace }) => namespace },
    {
      title: l10n.t('Node'),
      from: 560,
      class: 'name',
      cell: ({ node }) => kind === 'StatefulSet' && node && <NodeLink name={node} />,
    },
    { title: l10n.t('Zone'), from: 860, class: 'name', cell: ({ zone }) => zone },
    {
      title: l10n.t('Version'),
      from: 640,
      class: 'name',
      cell: ({ version, isOutdated }) =>
        version && (
          <span title={version}>
            {version} {isOutdated && <span class="soft">{l10n.t('(old)')}</span>}
          </span>
        ),
    },
    { title: l10n.t('Restarts'), from: 400, class: 'number', cell: ({ restarts }) => restarts },
    { title: l10n.t('Age'), from: 800, class: 'number', cell: ({ age }) => age },
    { title: l10n.t('CPU'), from: 780, cell: ({ cpu }) => cpu && <MeterView {...cpu} /> },
    { title: l10n.t('Memory'), from: 780, cell: ({ memory }) => memory && <MeterView {...memory} /> },
    { title: l10n.t('Volume'), from: 480, cell: ({ volume }) => volume && <MeterView {...volume} /> },
    {
      title: l10n.t('Kernel'),
      from: 1100,
      class: 'name',
      cell: ({ kernel }) => kernel && <span title={kernel}>{kernel}</span>,
    },
    {
      title: l10n.t('Kubelet'),
      from: 1100,
      class: 'name',
      cell: ({ kubelet }) => kubelet && <span title={kubelet}>{kubelet}</span>,
    },
  ];
  return all.filter(
    (column) => innerWidth >= (column.from ?? 0) && members.some((member) => column.cell(member)),
  );
}

/** The table of a set's ordinals or nodes, or of a node's pods. */
export function Members({ page, buttons }: Props) {
  const { kind, members, selected, total } = page;
  const columns = visibleColumns(page);
  const causes = lineCauses(page);
  const widths = columns.map((column) =>
    column.class === 'name' ? 'minmax(48px, auto)' : 'minmax(max-content, auto)',
  );
  const tracks = `minmax(110px, auto) ${widths.join(' ')} max-content`;
  const listsNodes = kind === 'DaemonSet';
  const nameTitle = listsNodes ? l10n.t('Node') : l10n.t('Pod');
  return (
    <section>
      <div class="bar">
        <h2 id="members">{listsNodes ? l10n.t('Nodes') : l10n.t('Pods')}</h2>
        {kind === 'Node' && <p class="soft">{nodePodsNote()}</p>}
        {(total > PAGE_SIZE || page.filter !== '') && <Search page={page} />}
      </div>
      {members.length === 0 ? (
        <p class="soft">{page.noMembers}</p>
      ) : (
        <table
          class="members"
          style={{ gridTemplateColumns: tracks }}
          aria-labelledby="members"
          onKeyDown={moveFocus}
        >
          <thead>
            <tr>
              <th>{nameTitle}</th>
              {columns.map((column) => (
                <th key={column.title} class={column.class}>
                  {column.title}
                </th>
              ))}
              <th>
                <span class="hidden">{l10n.t('Actions')}</span>
              </th>
            </tr>
          </thead>
          {members.map((member) => (
            <Member
              key={member.id}
              {...{ member, columns, kind }}
              cause={causes.get(member.id)}
              buttons={buttons.get(member.id) ?? []}
              details={selected?.id === member.id ? selected : undefined}
            />
          ))}
        </table>
      )}
    </section>
  );
}

function Search({ page: { kind, filter, offset, matching } }: { page: Page }) {
  const label =
    kind === 'Node' ? l10n.t('Filter by name or namespace') : l10n.t('Filter by name, node or zone');
  // Use only the first value: `filter` lags behind typing, and would overwrite newer input.
  const initial = useRef(filter).current;
  return (
    <>
      <input
        type="text"
        placeholder={label}
        aria-label={label}
        defaultValue={initial}
        onInput={({ currentTarget }) => send({ type: 'choose', filter: currentTarget.value, offset: 0 })}
      />
      <Pager
        offset={offset}
        size={PAGE_SIZE}
        count={matching}
        onMove={(to) => send({ type: 'choose', offset: to })}
      />
    </>
  );
}

/** Up, Down, Home and End move between the lines. */
function moveFocus(event: KeyboardEvent): void {
  const expanders = [...(event.currentTarget as HTMLElement).querySelectorAll<HTMLElement>('.expander')];
  const current = expanders.findIndex((button) => button.closest('tbody')?.contains(event.target as Node));
  const targets: Readonly<Record<string, number>> = {
    ArrowUp: current - 1,
    ArrowDown: current + 1,
    Home: 0,
    End: expanders.length - 1,
  };
  const next = expanders[targets[event.key] ?? -1];
  if (!next) return;
  next.focus();
  event.preventDefault();
}

interface MemberProps {
  readonly member: MemberLine;
  readonly kind: Page['kind'];
  readonly columns: readonly Column[];
  readonly buttons: readonly Button[];
  /** The text below the line. */
  readonly cause: string | undefined;
  /** Set if the member is selected. */
  readonly details: MemberDetails | undefined;
}

function Member({ member, kind, columns, buttons, cause, details }: MemberProps) {
  const { id, name, suffix, node = id } = member;
  const problem = details?.problem;
  const isSelected = details !== undefined;
  const body = useRef<HTMLTableSectionElement>(null);
  useLayoutEffect(() => {
    if (!isSelected || !body.current) return;
    body.current.scrollIntoView({ block: 'nearest' });
    blurOtherLines(body.current);
  }, [isSelected]);
  const toggle = (): void => send({ type: 'choose', selected: isSelected ? '' : id });
  const onClick = ({ target }: MouseEvent): void => {
    if (!(target as Element).closest('button') && getSelection()?.isCollapsed) toggle();
  };
  const menu = useMenu(id);
  const span = columns.length + 2;
  return (
    <tbody ref={body} data-member={id} class={isSelected ? 'selected' : ''}>
      <tr class="line" onClick={onClick} {...menu}>
        <th scope="row">
          <button class="expander" aria-expanded={isSelected} onClick={toggle}>
            <Codicon icon={isSelected ? 'chevron-down' : 'chevron-right'} />
            <Codicon {...member} />
            <Name name={suffix ? node : name} />
            {suffix && ` ${suffix}`}
          </button>
        </th>
        {columns.map((column) => (
          <td key={column.title} class={column.class}>
            {column.cell(member)}
          </td>
        ))}
        <td class="actions">
          <Tools buttons={buttons} line={member} />
          <MenuButton name={name} />
        </td>
      </tr>
      {cause && !problem && (
        <tr class="line cause" onClick={onClick} {...menu}>
          <td colSpan={span}>{cause}</td>
        </tr>
      )}
      {details && (
        <tr class="details">
          <td colSpan={span}>
            {problem && <ProblemBox problem={problem} buttons={buttons} member={id} color={member.color} />}
            <Logs logs={details.logs} />
            <Facts facts={details.facts} />
            {kind === 'DaemonSet' && <NodeLink name={node} text={l10n.t('Show Node {0}', node)} />}
            {kind === 'Node' && (
              <button class="link" onClick={() => send({ type: 'showSet', member: id })}>
                {l10n.t('Show Workload')}
              </button>
            )}
          </td>
        </tr>
      )}
    </tbody>
  );
}

function MeterView({ text, label, percent, isHigh }: Meter) {
  return (
    <span class={isHigh ? 'meter high' : 'meter'} role="img" title={label} aria-label={label}>
      <span>{text}</span>
      {percent !== undefined && (
        <span class="track">
          <span style={{ width: `${Math.min(100, percent)}%` }} />
        </span>
      )}
    </span>
  );
}
