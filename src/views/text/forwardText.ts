import * as l10n from '@vscode/l10n';
import { shortName } from '../../state/objects/refs.ts';
import type { ForwardGroupRow, ForwardRow, ForwardSetRow, ForwardState, NamesRow } from '../rows/rows.ts';
import { join, type RowText, warningIcon } from './rowText.ts';

interface Facts {
  readonly state: ForwardState;
  readonly exposed: boolean;
  readonly lastError?: string | undefined;
  readonly warning?: string | undefined;
}

export function forwardGroupText(row: ForwardGroupRow): RowText {
  return {
    noun: l10n.t('Namespace'),
    label: row.namespace,
    description: row.hasOtherContext ? shortName(row) : '',
    icon: 'symbol-namespace',
    tooltip: [l10n.t('Context {0}, namespace {1}', row.context, row.namespace)],
  };
}

export function forwardText(row: ForwardRow): RowText {
  const ports = String(row.localPort);
  const description = describeForward(row, conflictText(row), statusText(row.state, row.connections));
  return {
    noun: l10n.t('Port forward'),
    ...forwardLabels(row, ports),
    description,
    ...forwardIcon(row),
    tooltip: [
      `${addressText(row, ports)} → ${row.member}:${row.remotePort}`,
      description,
      ...goneLines(row.state),
      l10n.t('Context {0}, namespace {1}', row.context, row.namespace),
      l10n.t('Server {0}', row.server),
    ],
  };
}

/** Summarizes a set's forwards and shows the worst of their states. */
export function forwardSetText(row: ForwardSetRow): RowText {
  const { forwards, member, remotePort, localPort } = row;
  const [first] = forwards;
  const ports = first ? portsText(forwards.map((forward) => forward.localPort)) : String(localPort);
  const worst = (['closed', 'waiting', 'starting'] as const)
    .map((type) => forwards.filter(({ state }) => state.type === type))
    .find((some) => some.length > 0);
  const state: ForwardState = worst?.[0]?.state ??
    first?.state ?? { type: 'waiting', why: l10n.t('no pods') };
  const connections = forwards.reduce((sum, forward) => sum + forward.connections, 0);
  const status =
    state.type === 'waiting' && worst && worst.length < forwards.length
      ? l10n.t('{0} of {1} waiting: {2}', worst.length, forwards.length, state.why)
      : statusText(state, connections);
  const all: Facts = {
    state,
    exposed: first?.exposed === true,
    lastError: forwards.find(({ lastError }) => lastError !== undefined)?.lastError,
    warning: forwards.find(({ warning }) => warning !== undefined)?.warning,
  };
  const description = describeForward(all, forwards.map(conflictText).find(Boolean), status);
  return {
    noun: l10n.t('Port forwards'),
    ...forwardLabels(row, ports),
    description,
    ...forwardIcon(all),
    tooltip: [
      `${first ? addressText(first, ports) : ports} → ${member}:${remotePort}`,
      description,
      ...goneLines(state),
      l10n.t('Context {0}, namespace {1}', row.context, row.namespace),
    ],
  };
}

/** For example `27018 → shop/mongodb-0`. In the sidebar, the row's group has the namespace and context. */
function forwardLabels(
  row: ForwardRow | ForwardSetRow,
  ports: string,
): Pick<RowText, 'label' | 'shortLabel'> {
  return {
    label: `${withContext(row, ports)} → ${row.namespace}/${row.member}`,
    shortLabel: `${ports} → ${row.shortName ?? row.member}`,
  };
}

/** Adds the row's context to a text, unless it is the selected context. */
export function withContext(row: ForwardRow | ForwardSetRow | NamesRow, text: string): string {
  return row.hasOtherContext ? `${text} (${shortName(row)})` : text;
}

/**
 * Explains why a forward didn't get the requested local port. Returns '' if it did. A narrow sidebar shows
 * only the first two or three words.
 */
export function conflictText({ wantedPort: port, conflict }: ForwardRow): string {
  if (port === undefined || !conflict) return '';
  if (conflict.with === 'forward') return l10n.t('{0} in use by your forward to {1}', port, conflict.name);
  if (conflict.with === 'program') return l10n.t('{0} in use by another program', port);
  // Higher ports need no permission, but Windows reserves some for Hyper-V.
  return port < 1024
    ? l10n.t('No permission to listen on port {0}', port)
    : l10n.t('{0} blocked or reserved by the system', port);
}

export function isGone(
  state: ForwardState,
): state is ForwardState & { readonly type: 'waiting'; readonly isGone: true } {
  return state.type === 'waiting' && state.isGone === true;
}

function goneLines(state: ForwardState): readonly string[] {
  return isGone(state)
    ? [state.why, l10n.t('Next step: Stop the port forward to free its port, or apply the workload again.')]
    : [];
}

/** Returns ports as ranges, such as `8080–8082, 8090`. */
export function portsText(ports: readonly number[]): string {
  const ranges: [first: number, last: number][] = [];
  for (const port of [...ports].sort((a, b) => a - b)) {
    const range = ranges.at(-1);
    if (range && port === range[1] + 1) range[1] = port;
    else ranges.push([port, port]);
  }
  return ranges.map(([from, to]) => (from === to ? String(from) : `${from}–${to}`)).join(', ');
}

function addressText({ address, exposed }: ForwardRow, ports: string): string {
  const host = address.includes(':') ? `[${address}]` : address;
  return `${exposed ? host : 'localhost'}:${ports}`;
}

function describeForward(
  { state, lastError, warning, exposed }: Facts,
  conflict: string | undefined,
  status: string,
): string {
  const exposure = exposed ? l10n.t('reachable from other machines') : '';
  if (isGone(state)) return join(l10n.t('Workload is gone'), exposure);
  return join(lastError, warning, conflict, exposure, status);
}

function statusText(state: ForwardState, connections: number): string {
  switch (state.type) {
    case 'starting':
      return l10n.t('Starting');
    case 'listening':
      return join(l10n.t('Listening'), connectionsText(connections));
    case 'waiting':
      return l10n.t('Waiting: {0}', state.why);
    case 'closed':
      return l10n.t('Closed: {0}', state.why);
  }
}

function connectionsText(count: number): string {
  if (count === 0) return '';
  return count === 1 ? l10n.t('1 connection') : l10n.t('{0} connections', count);
}

function forwardIcon({ state, lastError, warning, exposed }: Facts): Pick<RowText, 'icon' | 'color'> {
  if (state.type === 'closed') return { icon: 'circle-slash' };
  if (isGone(state) || lastError !== undefined || warning !== undefined) return warningIcon;
  const icon = state.type === 'listening' ? 'arrow-swap' : 'loading~spin';
  return { ...(exposed ? warningIcon : {}), icon };
}

export function namesText(row: NamesRow): RowText {
  const { state, lastError, rejected } = row;
  const status = statusText(state, row.connections);
  const label = l10n.t(
    '{0} → names in {1}',
    withContext(row, String(row.localPort)),
    row.namespaces.join(', '),
  );
  const description = join(lastError, rejected, status);
  const icon = state.type === 'closed' ? 'circle-slash' : 'globe';
  return {
    noun: l10n.t('Connect by Name'),
    label,
    description,
    ...(lastError !== undefined && state.type !== 'closed' ? warningIcon : { icon }),
    tooltip: [
      label,
      ...[lastError, rejected].filter((text) => text !== undefined),
      status,
      l10n.t('SOCKS5 proxy on localhost:{0}', row.localPort),
      l10n.t('Context {0}', row.context),
      l10n.t('Server {0}', row.server),
    ],
  };
}
