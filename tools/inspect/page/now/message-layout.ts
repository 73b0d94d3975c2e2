/** Positions messages, and the labels of their entries, along the links so that nothing overlaps. */

import { cluster } from './cluster-now.ts';
import { type Curve, type Position, pointOn, positionOf, stage, textWidth } from './stage.ts';

/** An occupied area: a circle, stretched horizontally by `reach` on each side. */
interface Spot extends Position {
  readonly radius: number;
  readonly reach: number;
}

export type Arrow = Spot & { readonly angle: number };

const areApart = (one: Spot, other: Spot) =>
  Math.hypot(Math.max(0, Math.abs(one.x - other.x) - one.reach - other.reach), one.y - other.y) >=
  one.radius + other.radius;

/** The offsets that a message tries if its position is taken: a spiral, nearest first. */
const detours = Array.from({ length: 900 }, (_, turn) => {
  const [distance, goldenAngle] = [2.6 * Math.sqrt(turn), 2.4];
  return { x: distance * Math.cos(turn * goldenAngle), y: distance * Math.sin(turn * goldenAngle) };
});

/** Half the size of an arrow, and half the height of the box with its entries. */
const RADIUS = 11;
/** Messages keep this far to the right of their link, so that those in both directions can pass. */
const SIDE = 6;

/** The centre of the entries' label relative to the arrow. It lies on the link, behind the arrow. */
export const boxBehind = (text: string, angle: number) => ({
  x: -Math.cos(angle) * (textWidth(text) / 2 + 2 * RADIUS),
  y: -Math.sin(angle) * (2 * RADIUS + 2),
});

/** The layout for one step of the trace. Positions are assigned first come, first served. */
export class MessageLayout {
  readonly #taken: Spot[] = [
    ...cluster.value.servers.map(({ id }) => ({
      ...positionOf(id),
      radius: stage.value.radius + 11,
      reach: 0,
    })),
    { ...stage.value.client, radius: 18, reach: 16 },
  ];

  /**
   * Reserves a position for a message's arrow. `fraction` is its progress along the link, from 0 to 1, or
   * above 1 if it has arrived. `text` is the label of its entries, for which room is left behind the arrow.
   */
  takeArrow(curve: Curve, fraction: number, text = ''): Arrow {
    const { radius, logLeft, isSlim } = stage.value;
    const [from, control] = curve;
    const fractionAfter = (distance: number) =>
      distance / 2 / Math.hypot(control.x - from.x, control.y - from.y);
    const box = boxBehind(text, pointOn(curve, 0).angle);
    const behind = text === '' || isSlim ? 0 : 1.5 * Math.hypot(box.x, box.y);
    // Leaves room next to both servers for a message that has just arrived.
    const first = Math.min(0.55, fractionAfter(radius + 36 + behind));
    const last = 1 - Math.min(0.4, fractionAfter(radius + (fraction > 1 ? 22 : 44)));
    const { x, y, angle } = pointOn(curve, first + Math.min(1, fraction) * (last - first));
    const wanted = { x: x - Math.sin(angle) * SIDE, y: y + Math.cos(angle) * SIDE };
    for (const detour of detours) {
      const arrow = { x: wanted.x + detour.x, y: wanted.y + detour.y, angle, radius: RADIUS, reach: 0 };
      if (arrow.x > RADIUS && arrow.x < logLeft - 40 && this.#take(arrow)) return arrow;
    }
    // If no position is free, the messages overlap.
    return { ...wanted, angle, radius: RADIUS, reach: 0 };
  }

  /**
   * Reserves space for the label of a message's entries. Returns false if it does not fit. Omitting it loses
   * little, because the messages of a broadcast usually have the same label.
   */
  takeBox(arrow: Arrow, text: string): boolean {
    if (text === '' || stage.value.isSlim) return false;
    const { x, y } = boxBehind(text, arrow.angle);
    return this.#take(
      { x: arrow.x + x, y: arrow.y + y, radius: RADIUS, reach: textWidth(text) / 2 + 4 },
      arrow,
    );
  }

  #take(spot: Spot, own?: Spot): boolean {
    const isFree = this.#taken.every((other) => other === own || areApart(spot, other));
    if (isFree) this.#taken.push(spot);
    return isFree;
  }
}
