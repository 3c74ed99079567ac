import * as l10n from '@vscode/l10n';
import type { MapChange, MapContent, MapMessage, MapRequest, MapStart, TileState } from '../map.ts';
import { WORST_FIRST } from '../../../state/rows/rows.ts';
import { tileStateText } from '../mapText.ts';
import { Legend } from './legend.ts';
import { NodeMap } from './nodeMap.ts';
import { PodMap } from './podMap.ts';
import { Surface } from './surface.ts';
import { Table } from './table.ts';
import type { MapView } from './view.ts';

// The script of the map's webview. Text from the cluster is only used as text, never as HTML.

/** The user's choices, which VS Code keeps while the editor is hidden. */
interface SavedState {
  readonly chosen?: string;
  readonly isTable?: boolean;
}

declare function acquireVsCodeApi(): {
  postMessage(request: MapRequest): void;
  getState(): SavedState | undefined;
  setState(state: SavedState): void;
};

function element<T extends HTMLElement>(id: string): T {
  const found = document.getElementById(id);
  if (!found) throw new Error(`The page has no ${id}`);
  return found as T;
}

const ORDER: readonly TileState[] = ['nodeNotReady', 'podsNotReady', ...WORST_FIRST, 'cordoned'];

const vscode = acquireVsCodeApi();
const start = JSON.parse(element('start').textContent) as MapStart;
if (start.texts) l10n.config({ contents: start.texts });
let saved: SavedState = vscode.getState() ?? {};

const isOfPods = start.set?.kind === 'StatefulSet';
const view: MapView = isOfPods ? new PodMap(start.set.name, saved.chosen) : new NodeMap();
const reveal = (name: string): void => vscode.postMessage({ is: 'reveal', name });
const surface = new Surface(
  {
    window: element('window'),
    canvas: element<HTMLCanvasElement>('canvas'),
    spacer: element('spacer'),
    ring: element('ring'),
    tooltip: element('tooltip'),
    announcement: element('announcement'),
  },
  reveal,
);
const table = new Table(element<HTMLTableElement>('table'), reveal);
const legend = new Legend(element('legend'), () => {
  view.selected = legend.selected;
  surface.redraw();
  if (isTable()) fillTable();
});
const select = element<HTMLSelectElement>('choice');
const toggle = element<HTMLButtonElement>('toggle');

function save(change: SavedState): void {
  saved = { ...saved, ...change };
  vscode.setState(saved);
}

/** Users with a screen reader get the table, unless they chose the map. */
function isTable(): boolean {
  return saved.isTable ?? document.body.classList.contains('vscode-using-screen-reader');
}

function fillTable(): void {
  table.show(document.title, view.columns, view.rows());
}

function showMode(): void {
  element('window').hidden = isTable();
  element('tableWindow').hidden = !isTable();
  toggle.textContent = isTable() ? l10n.t('Show as Map') : l10n.t('Show as Table');
  if (isTable()) fillTable();
  surface.resize();
}

function showCounts(): void {
  const counts = view.counts();
  const states = ORDER.filter((state) => counts.has(state));
  legend.show(states.map((state) => ({ state, text: `${tileStateText(state)} ${counts.get(state)}` })));
}

function showGone({ isGone, problem = '' }: MapChange | MapContent): void {
  element('empty').textContent = isGone
    ? l10n.t("This workload was deleted, or isn't in the selected context and namespaces.")
    : problem;
}

function showContent(content: MapContent): void {
  view.show(content);
  select.replaceChildren(
    ...view.choices.map(({ value, text }) => new Option(text, value, false, value === view.chosen)),
  );
  showGone(content);
  showCounts();
  surface.show(view.scene);
  if (isTable()) fillTable();
}

function update(change: MapChange): void {
  const isPlaced = view.update(change);
  showGone(change);
  showCounts();
  // In maps of pods, the time axis moves, so redraw everything.
  if (isPlaced) surface.redraw(isOfPods ? undefined : change.tiles.map(({ name }) => name));
  else surface.resize();
  if (!isTable()) return;
  const items = [...change.tiles, ...change.timelines];
  if (!isPlaced || !items.every(({ name }) => table.update(name, view.row(name)))) fillTable();
}

document.title = start.title;
element('canvas').ariaLabel = start.title;
element('question').textContent = view.question;
select.addEventListener('change', () => {
  save({ chosen: select.value });
  view.chosen = select.value;
  surface.redraw();
  if (!isOfPods) vscode.postMessage({ is: 'open', groupBy: select.value });
});
toggle.addEventListener('click', () => {
  save({ isTable: !isTable() });
  showMode();
});
window.addEventListener('message', ({ data }: MessageEvent<MapMessage>) => {
  if (data.status !== undefined) element('status').textContent = data.status;
  if (data.content) showContent(data.content);
  if (data.change) update(data.change);
});
new MutationObserver(() => {
  legend.paint();
  // A screen reader may have been turned on or off.
  if (element('window').hidden !== isTable()) showMode();
}).observe(document.body, { attributes: true });
// Redraw every second, because the time axis moves and durations grow.
if (isOfPods) setInterval(() => (isTable() ? fillTable() : surface.redraw()), 1000);
showMode();
vscode.postMessage({ is: 'open', groupBy: isOfPods ? undefined : saved.chosen });
