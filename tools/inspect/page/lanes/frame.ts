/** Maps moments and servers to pixels in the timeline's lanes. Time runs to the right. */

import type { RunHistory } from '../../run/run-history.ts';
import type { ClientRequest } from '../../run/what-happened.ts';
import { firstFrom } from '../../timeline/sorted.ts';
import type { TimeScale } from '../../timeline/time-scale.ts';
import type { Timeline } from '../../timeline/timeline.ts';
import type { Range } from '../time/range.ts';

/** Ticks that are closer than this would form a solid line. */
export const MIN_DISTANCE = 2.5;

export class Frame {
  readonly scale: TimeScale;
  readonly range: Range;
  /** The visible width, in pixels. */
  readonly width: number;
  readonly pixelsPerStep: number;

  constructor(scale: TimeScale, range: Range, width: number) {
    this.scale = scale;
    this.range = range;
    this.width = width;
    this.pixelsPerStep = width / (range.to - range.from);
  }

  get firstMoment(): number {
    return Math.max(0, this.scale.momentAt(this.range.from));
  }

  get lastMoment(): number {
    return Math.min(this.scale.last, this.scale.momentAt(this.range.to) + 1);
  }

  ofPosition(position: number): number {
    return (position - this.range.from) * this.pixelsPerStep;
  }

  of(moment: number): number {
    return this.ofPosition(this.scale.positionOf(moment));
  }

  isVisible(moment: number): boolean {
    const along = this.of(moment);
    return along >= -1 && along <= this.width + 1;
  }

  /**
   * Like `of`, but clamped to the visible range. `moment` is null for the end of a period that is still open,
   * which extends to the right edge.
   */
  limited(moment: number | null): number {
    const { readTo = Number.POSITIVE_INFINITY } = this.range;
    if (moment === null) return Math.min(this.ofPosition(readTo), this.width);
    return Math.max(0, Math.min(this.of(moment), this.width));
  }

  positionAt(along: number): number {
    return this.range.from + along / this.pixelsPerStep;
  }

  momentAt(along: number): number {
    return this.scale.closestTo(this.positionAt(along));
  }

  /** The items of the visible moments, and the one before. `items` must be sorted by moment. */
  visible<Item>(items: readonly Item[], momentOf: (item: Item) => number): readonly Item[] {
    const start = firstFrom(items, this.firstMoment, momentOf);
    return items.slice(Math.max(0, start - 1), firstFrom(items, this.lastMoment + 1, momentOf));
  }

  /** The visible moments that are far enough apart to get a tick each. */
  ticksOf(moments: readonly number[]): readonly number[] {
    let last = Number.NEGATIVE_INFINITY;
    return this.visible(moments, (moment) => moment).filter((moment) => {
      const isApart = this.of(moment) - last >= MIN_DISTANCE;
      if (isApart) last = this.of(moment);
      return isApart;
    });
  }
}

/** The positions of the lanes, in pixels from the top. */
export interface Layout {
  readonly servers: readonly string[];
  readonly first: number;
  readonly pitch: number;
  /**
   * How far below its lane a server's log is drawn. 0 in the compact timeline, which shows only roles and
   * votes.
   */
  readonly log: number;
  /** The position of the clients' lane, or null if there is none. */
  readonly client: number | null;
  /** The minimum height of the drawing. */
  readonly height: number;
}

/** A run, and its layout on the screen. */
export interface Drawing {
  readonly frame: Frame;
  readonly layout: Layout;
  readonly timeline: Timeline;
  readonly history: RunHistory;
  /** True when zoomed out too far to show individual entries and messages. */
  readonly isZoomedOut: boolean;
  /** The request whose path is highlighted. */
  readonly followed?: ClientRequest | null;
}

/** Null: the server has no lane. */
export function laneOf({ servers, first, pitch }: Layout, server: string): number | null {
  const index = servers.indexOf(server);
  return index === -1 ? null : first + index * pitch;
}

interface Text {
  readonly along: number;
  /** If labels would overlap, the one with the lowest rank is kept. */
  readonly rank: number;
}

const GAP = 8;

/** Picks labels that are at least `minWidth` apart, by rank. Each gets the space up to the next one. */
export function withoutOverlap<Item extends Text>(
  items: readonly Item[],
  minWidth: number,
  end: number,
): readonly (Item & { readonly width: number })[] {
  const chosen: Item[] = [];
  for (const item of items.toSorted((one, other) => one.rank - other.rank)) {
    const along = Math.max(0, Math.min(item.along, end - minWidth));
    if (chosen.every((other) => Math.abs(other.along - along) >= minWidth)) chosen.push({ ...item, along });
  }
  chosen.sort((one, other) => one.along - other.along);
  return chosen.map((item, index) => ({
    ...item,
    width: (chosen[index + 1]?.along ?? end) - item.along - GAP,
  }));
}
