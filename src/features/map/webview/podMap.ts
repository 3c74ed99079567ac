import * as l10n from '@vscode/l10n';
import { visible } from '../../../base/visible.ts';
import type { MapChange, MapContent, TileState, Timeline } from '../map.ts';
import { phaseText, revisionText, timelineText } from '../mapText.ts';
import type { TableRow } from './table.ts';
import { rangeText } from './texts.ts';
import { TimelineScene } from './timelineScene.ts';
import { RANGES } from './timeScale.ts';
import { countStates, type Choice, type MapView } from './view.ts';

const MAX_EARLIER_PHASES = 5;

export class PodMap implements MapView {
  readonly #set: string;
  readonly #timelines = new Map<string, Timeline>();
  readonly scene: TimelineScene;
  /** The server's time minus the local time. */
  #ahead = 0;
  #revision: string | undefined;
  chosen: string;
  selected: TileState | undefined;

  /** `range` is the time range that the user chose before, in ms. */
  constructor(set: string, range: string | undefined) {
    this.#set = set;
    this.chosen = range ?? '';
    this.scene = new TimelineScene(set, this.#timelines, () => ({
      now: this.#now,
      range: this.chosen === '' ? undefined : Number(this.chosen),
      revision: this.#revision,
      selected: this.selected,
    }));
  }

  get choices(): readonly Choice[] {
    const ranges = RANGES.map((range) => ({ value: String(range), text: rangeText(range) }));
    return [{ value: '', text: l10n.t('Automatic') }, ...ranges];
  }

  get question(): string {
    return l10n.t('Time range');
  }

  get columns(): readonly string[] {
    return [
      ...[l10n.t('Pod'), l10n.t('State'), l10n.t('Details'), l10n.t('Node'), l10n.t('Revision')],
      l10n.t('Earlier'),
    ];
  }

  get #now(): number {
    return Date.now() + this.#ahead;
  }

  show({ timelines, now, revision }: MapContent): void {
    this.#ahead = now - Date.now();
    this.#revision = revision;
    this.#timelines.clear();
    for (const timeline of timelines) this.#timelines.set(timeline.name, timeline);
  }

  update({ timelines, removed, now, revision }: MapChange): boolean {
    const count = this.#timelines.size;
    this.#ahead = now - Date.now();
    this.#revision = revision;
    for (const name of removed) this.#timelines.delete(name);
    for (const timeline of timelines) this.#timelines.set(timeline.name, timeline);
    return removed.length === 0 && this.#timelines.size === count;
  }

  /** Includes the states of earlier phases, so that the legend explains them. */
  counts(): ReadonlyMap<TileState, number> {
    const all = [...this.#timelines.values()];
    const earlier = all.flatMap(({ phases }) => phases.map(({ state }) => [state, 0] as const));
    return new Map([...earlier, ...countStates(all.map(({ phases }) => phases.at(-1)?.state ?? 'unknown'))]);
  }

  rows(): readonly TableRow[] {
    return [...this.#timelines.keys()].flatMap((name) => this.row(name) ?? []);
  }

  row(name: string): TableRow | undefined {
    const timeline = this.#timelines.get(name);
    const current = timeline?.phases.at(-1);
    if (!timeline || !current || (this.selected ?? current.state) !== current.state) return undefined;
    const { node = '', revision = '' } = current;
    const earlier = timeline.phases.slice(0, -1).map((phase, i) => {
      return phaseText(phase, timeline.phases[i + 1]?.since ?? this.#now);
    });
    return {
      name,
      cells: [
        visible(name),
        phaseText(current, this.#now),
        timelineText(timeline),
        visible([node, timeline.zone].filter(Boolean).join(' · ')),
        revisionText(revision, this.#set),
        earlier.slice(-MAX_EARLIER_PHASES).reverse().join(', '),
      ],
    };
  }
}
