/** The positions of the servers and their links. Each server has a row, with its log beside it. */

import { computed, signal } from '@preact/signals';
import { pixels } from '../lanes/pixels.ts';
import { cluster } from './cluster-now.ts';

export interface Position {
  readonly x: number;
  readonly y: number;
}

/** Below this width, the servers form a single column. */
const SLIM_WIDTH = 640;
/** The height of the line with the indexes. */
export const HEADER = 36;
/** The distance between two rows. */
const pitches = { min: 57, slim: 66, max: 168 };

/** The measured size of the drawing, in screen pixels. */
export const stageSize = signal({ width: 0, height: 0 });

/**
 * The dimensions of the drawing. `zoom` is the number of screen pixels per drawing unit. All other sizes are
 * in drawing units.
 */
export const stage = computed(() => {
  const { width, height } = stageSize.value;
  const count = Math.max(1, cluster.value.servers.length);
  const isSlim = width < SLIM_WIDTH;
  const zoom = Math.max(1, Math.min(1.3, width / 1100, height / (HEADER + 105 * count)));
  const pitch = isSlim ? pitches.slim : clamp((height / zoom - HEADER) / count, pitches.min, pitches.max);
  return {
    isSlim,
    zoom,
    pitch,
    width: width / zoom,
    /** The drawing scrolls if its container is shorter than this. */
    minHeight: HEADER + count * (isSlim ? pitches.slim : pitches.min),
    /** The radius of a server, without its timer. */
    radius: isSlim ? 15 : Math.round(clamp(pitch / 3.2, 20, 27)),
    logLeft: isSlim ? 144 : Math.round(clamp((0.49 * width) / zoom, 330, 560)),
    /** The client's position. In the single-column layout, it is above the links, which bend to the left. */
    client: isSlim ? { x: 38, y: 17 } : { x: 46, y: HEADER + (count / 2) * pitch },
  };
});

const clamp = (value: number, min: number, max: number) => Math.max(min, Math.min(value, max));

export function positionOf(server: string): Position {
  const { servers } = cluster.value;
  const { isSlim, pitch, logLeft } = stage.value;
  const row = servers.findIndex(({ id }) => id === server);
  const [left, right] = [logLeft * 0.3, logLeft - 92];
  const x = isSlim ? 108 : left + (right - left) * outwards(row, servers.length);
  return { x: Math.round(x), y: Math.round(HEADER + (row + 0.5) * pitch) };
}

/** The style of an element that is centred on this position. */
export const styleAt = ({ x, y }: Position) => pixels({ left: x, top: y });

/**
 * The horizontal position of the server in this row, from 0 (left) to 1 (right). The servers form a ring, so
 * that no link passes through a third server, and rows alternate between the ring's two sides. The middle row
 * is on the right, because the client is on the left.
 */
function outwards(row: number, count: number): number {
  if (count < 3) return 0.4;
  const level = (2 * row) / (count - 1) - 1;
  const bulge = Math.sqrt(1 - level * level);
  if (count === 3) return bulge;
  const isRight = (row - Math.floor((count - 1) / 2)) % 2 === 0;
  return isRight ? 0.5 + bulge / 2 : 0.5 - bulge / 2;
}

/** A quadratic Bézier curve. */
export type Curve = readonly [from: Position, control: Position, to: Position];

/** How far a link bends away from a single column of servers, which makes room for its messages. */
const bends = { min: 54, perRow: 11, max: 97 };

export function curveBetween(sender: string, receiver: string): Curve {
  const [from, to] = [positionOf(sender), positionOf(receiver)];
  // Links between servers that are further apart bend further to the left, up to the edge of the screen.
  const rows = Math.abs(from.y - to.y) / pitches.slim;
  const bend = stage.value.isSlim ? Math.min(bends.max, bends.min + bends.perRow * (rows - 1)) : 0;
  return [from, { x: (from.x + to.x) / 2 - 2 * bend, y: (from.y + to.y) / 2 }, to];
}

export const pathOf = ([from, control, to]: Curve) =>
  `M${from.x} ${from.y}Q${control.x} ${control.y} ${to.x} ${to.y}`;

/** `fraction` runs from 0 to 1. The angle is the direction of travel, in radians. */
export function pointOn([from, control, to]: Curve, fraction: number): Position & { readonly angle: number } {
  const between = (one: Position, other: Position) => ({
    x: one.x + fraction * (other.x - one.x),
    y: one.y + fraction * (other.y - one.y),
  });
  const [before, after] = [between(from, control), between(control, to)];
  return { ...between(before, after), angle: Math.atan2(after.y - before.y, after.x - before.x) };
}

export const shortened = (text: string) => (text.length > 14 ? `${text.slice(0, 13)}…` : text);

/** The approximate width of an entry's label in pixels. East Asian characters are almost twice as wide. */
export const textWidth = (text: string) =>
  7.3 * (text.length + 0.75 * (text.match(/[\u1100-\uffdc]/g)?.length ?? 0));
