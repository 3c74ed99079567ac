import * as l10n from '@vscode/l10n';
import { timeText } from '../../../base/duration.ts';
import { visible } from '../../../base/visible.ts';
import type { Phase } from '../../../state/members/podHistory.ts';
import { compareNames } from '../../../state/objects/names.ts';
import type { TileState, Timeline } from '../map.ts';
import { phaseText, problemText, revisionText, timelineText } from '../mapText.ts';
import type { Scene } from './scene.ts';
import type { Selectable } from './selection.ts';
import { drawBar, drawSymbol, type Colors } from './symbols.ts';
import { drawText, fit } from './tileScene.ts';
import { segments, suggestRange, ticks, type Segment } from './timeScale.ts';

const AXIS = 28;
const ROW = 48;
/** The vertical centers of a row's two lines. The details are below the bar, so that they can use the whole width. */
const LINES = { bar: 14, details: 34 };
const BAR = 18;
/** Limits the width of the labels, both in pixels (`most`) and as a fraction of the window (`share`). */
const LABELS = { most: 280, share: 0.4 };
/** The minimum width of a phase, so that short ones stay visible. */
const MIN_PHASE_WIDTH = 3;

/** The state that the drawing depends on, apart from the timelines. */
interface Moment {
  readonly now: number;
  /** The length of the time axis in ms, or undefined to fit the latest changes. */
  readonly range: number | undefined;
  /** The revision that pods should have. Pods with another revision are drawn in lighter colors. */
  readonly revision: string | undefined;
  readonly selected: TileState | undefined;
}

interface SegmentTarget extends Selectable {
  readonly segment: Segment;
}

/** Draws the phases of a StatefulSet's ordinals, one row for each ordinal, on a common time axis. */
export class TimelineScene implements Scene {
  readonly #set: string;
  readonly #timelines: ReadonlyMap<string, Timeline>;
  readonly #moment: () => Moment;
  #width = 0;
  #axis = { now: 0, range: 1 };
  targets: readonly SegmentTarget[] = [];

  constructor(set: string, timelines: ReadonlyMap<string, Timeline>, moment: () => Moment) {
    this.#set = set;
    this.#timelines = timelines;
    this.#moment = moment;
  }

  get height(): number {
    return AXIS + this.#timelines.size * ROW;
  }

  resize({ width }: { readonly width: number }): void {
    this.#width = width;
    this.#place();
  }

  /** Runs on every redraw, because the time axis moves. */
  #place(): void {
    const rows = this.#rows();
    const { now, revision, range = suggestRange(rows, now, revision) } = this.#moment();
    this.#axis = { now, range };
    const scale = this.#scale();
    this.targets = rows.flatMap(({ name, phases }, row) =>
      segments(phases, now - range, now).map((segment) => {
        const x = Math.min(scale(segment.from), this.#width - MIN_PHASE_WIDTH);
        const width = Math.max(MIN_PHASE_WIDTH, scale(segment.to) - x);
        const y = AXIS + row * ROW + LINES.bar - BAR / 2;
        return { id: `${name}/${segment.phase.since}`, name, segment, x, y, width, height: BAR };
      }),
    );
  }

  #rows(): readonly Timeline[] {
    return [...this.#timelines.values()].sort((a, b) => compareNames(a.name, b.name));
  }

  get #labels(): number {
    return Math.min(LABELS.most, this.#width * LABELS.share);
  }

  #scale(): (at: number) => number {
    const { now, range } = this.#axis;
    const width = this.#width - this.#labels;
    return (at) => this.#labels + ((at - now + range) / range) * width;
  }

  draw(
    context: CanvasRenderingContext2D,
    { top, bottom }: { top: number; bottom: number },
    colors: Colors,
  ): void {
    this.#place();
    context.textBaseline = 'middle';
    this.#drawAxis(context, { top, bottom }, colors);
    for (const [row, timeline] of this.#rows().entries()) {
      const y = AXIS + row * ROW;
      if (y < bottom && y + ROW > top) this.#drawLabel(context, timeline, y, colors);
    }
    context.fillStyle = colors.text;
    drawText(context, this.#progress(), { x: 2, y: AXIS / 2, width: this.#labels - 16 });
    const { revision, selected } = this.#moment();
    let label = '';
    for (const target of this.targets) {
      if (target.y > bottom || target.y + BAR < top) continue;
      const { phase } = target.segment;
      const isCurrent = phase.revision === undefined || phase.revision === revision;
      context.globalAlpha = (selected ?? phase.state) === phase.state ? (isCurrent ? 1 : 0.55) : 0.15;
      drawBar(context, phase.state, target, colors);
      context.globalAlpha = 1;
      const text = this.#memberText(phase);
      if (phase.state === 'ready' && `${target.name}${text}` !== label) {
        context.fillStyle = colors.text;
        context.fillText(fit(context, text, target.width - 12), target.x + 6, target.y + BAR / 2 + 1);
        label = `${target.name}${text}`;
      }
    }
  }

  /** Returns the rollout progress, such as `2/3 updated`, or '' if all pods are up to date. */
  #progress(): string {
    const { revision } = this.#moment();
    const all = [...this.#timelines.values()].map(({ phases }) => phases.at(-1)?.revision);
    if (!all.some((other) => other !== undefined && other !== revision)) return '';
    const updated = all.filter((other) => other === revision).length;
    return l10n.t('{0}/{1} updated', updated, all.length);
  }

  #memberText({ node, revision }: Phase): string {
    return [revision && revisionText(revision, this.#set), node && visible(node)].filter(Boolean).join(' · ');
  }

  #drawAxis(
    context: CanvasRenderingContext2D,
    { top, bottom }: { top: number; bottom: number },
    colors: Colors,
  ): void {
    const { now, range } = this.#axis;
    const scale = this.#scale();
    const offset = -new Date(now).getTimezoneOffset() * 60_000;
    const { step, times } = ticks(
      [now - range, now],
      Math.max(2, (this.#width - this.#labels) / 110),
      offset,
    );
    const format = new Intl.DateTimeFormat(undefined, { timeStyle: step < 60_000 ? 'medium' : 'short' });
    for (const at of times) {
      const x = Math.round(scale(at));
      context.fillStyle = colors.soft;
      const text = format.format(at);
      if (x + context.measureText(text).width < this.#width) context.fillText(text, x + 4, AXIS / 2);
      context.globalAlpha = 0.25;
      context.fillRect(x, top, 1, bottom - top);
      context.globalAlpha = 1;
    }
  }

  #drawLabel(context: CanvasRenderingContext2D, timeline: Timeline, y: number, colors: Colors): void {
    const phase = timeline.phases.at(-1);
    const state = phase?.state ?? 'unknown';
    drawSymbol(context, state, { x: 2, y: y + 8, size: 12 }, colors);
    const width = this.#labels - 36;
    context.fillStyle = colors.text;
    const left = drawText(context, visible(timeline.name), { x: 22, y: y + LINES.bar, width });
    context.fillStyle = colors.soft;
    if (phase && state !== 'ready') drawText(context, phaseText(phase, this.#moment().now), left);
    drawText(context, this.#details(timeline), { x: 22, y: y + LINES.details, width: this.#width - 22 });
  }

  /** Returns the cause of a problem, if any, and the pod's node and zone. */
  #details({ phases, reason, zone }: Timeline): string {
    const last = phases.at(-1);
    const cause = last && last.state !== 'ready' && reason && problemText({ state: last.state, reason });
    return visible([cause, last?.node, zone].filter(Boolean).join(' · '));
  }

  describe({ id, name }: Selectable): readonly string[] {
    const timeline = this.#timelines.get(name);
    const segment = this.targets.find((target) => target.id === id)?.segment;
    if (!timeline || !segment) return [];
    const { phase, isLast } = segment;
    const { node, revision, since } = phase;
    return [
      visible(name),
      `${phaseText(phase, segment.to)} · ${l10n.t('since {0}', timeText(since))}`,
      ...(isLast && timeline.reason ? [timelineText(timeline)] : []),
      ...(node
        ? [
            l10n.t('Node {0}', visible(node)) +
              (isLast && timeline.zone ? ` · ${visible(timeline.zone)}` : ''),
          ]
        : []),
      ...(revision ? [l10n.t('Revision {0}', revisionText(revision, this.#set))] : []),
    ];
  }
}
