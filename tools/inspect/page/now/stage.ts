/** The places of the servers and of their links. Each server has a row, and its log is beside it. */

import { computed, signal } from '@preact/signals';
import { pixels } from '../lanes/pixels.ts';
import { cluster } from './cluster-now.ts';

export interface Position {
  readonly x: number;
  readonly y: number;
}

/** Below this width, the servers stand in one column. */
const SLIM_WIDTH = 640;
/** The height of the line with the indexes. */
export const HEADER = 36;
/** The distance between two rows. */
const pitches = { least: 57, slim: 66, most: 168 };

/** In pixels of the screen. */
export const stageSize = signal({ width: 0, height: 0 });

/** `zoom` is the pixels of the screen for each unit. All other sizes are in units. */
export const stage = computed(() => {
  const { width, height } = stageSize.value;
  const count = Math.max(1, cluster.value.servers.length);
  const isSlim = width < SLIM_WIDTH;
  const zoom = Math.max(1, Math.min(1.3, width / 1100, height / (HEADER + 105 * count)));
  const pitch = isSlim
    ? pitches.slim
    : limited((height / zoom - HEADER) / count, pitches.least, pitches.most);
  return {
    ...{ isSlim, zoom, pitch, width: width / zoom },
    /** The drawing scrolls if its window is lower. */
    leastHeight: HEADER + count * (isSlim ? pitches.slim : pitches.least),
    /** Of a server, without its timer. */
    radius: isSlim ? 15 : Math.round(limited(pitch / 3.2, 20, 27)),
    logLeft: isSlim ? 144 : Math.round(limited((0.49 * width) / zoom, 330, 560)),
    /** In one column, it is above the links, which bend to the left. */
    client: isSlim ? { x: 38, y: 17 } : { x: 46, y: HEADER + (count / 2) * pitch },
  };
});

const limited = (value: number, least: number, most: number) => Math.max(least, Math.min(value, most));

export function placeOf(server: string): Position {
  const { servers } = cluster.value;
  const { isSlim, pitch, logLeft } = stage.value;
  const row = servers.findIndex(({ id }) => id === server);
  const [left, right] = [logLeft * 0.3, logLeft - 92];
  const x = isSlim ? 108 : left + (right - left) * outwards(row, servers.length);
  return { x: Math.round(x), y: Math.round(HEADER + (row + 0.5) * pitch) };
}

/** The style of an element whose middle is there. */
export const styleAt = ({ x, y }: Position) => pixels({ left: x, top: y });

/**
 * From 0 (left) to 1 (right). The servers stand on a ring, so that no link passes through a third server. Its
 * rows alternate between both sides. The middle one is on the right, because the client is on the left.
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

/** How far the middle of a link is from a single column of servers. Its messages have their place there. */
const bends = { least: 54, perRow: 11, most: 97 };

export function curveBetween(sender: string, receiver: string): Curve {
  const [from, to] = [placeOf(sender), placeOf(receiver)];
  // Links between servers that are further apart bend further to the left, up to the edge of the screen.
  const rows = Math.abs(from.y - to.y) / pitches.slim;
  const bend = stage.value.isSlim ? Math.min(bends.most, bends.least + bends.perRow * (rows - 1)) : 0;
  return [from, { x: (from.x + to.x) / 2 - 2 * bend, y: (from.y + to.y) / 2 }, to];
}

export const pathOf = ([from, control, to]: Curve) =>
  `M${from.x} ${from.y}Q${control.x} ${control.y} ${to.x} ${to.y}`;

/** `part` runs from 0 to 1. The angle is the direction of travel, in radians. */
export function pointOn([from, control, to]: Curve, part: number): Position & { readonly angle: number } {
  const between = (one: Position, other: Position) => ({
    x: one.x + part * (other.x - one.x),
    y: one.y + part * (other.y - one.y),
  });
  const [before, after] = [between(from, control), between(control, to)];
  return { ...between(before, after), angle: Math.atan2(after.y - before.y, after.x - before.x) };
}

export const shortened = (text: string) => (text.length > 14 ? `${text.slice(0, 13)}…` : text);

/** About as many pixels as the text of an entry has. Characters of East Asia are almost twice as wide. */
export const textWidth = (text: string) =>
  7.3 * (text.length + 0.75 * (text.match(/[\u1100-\uffdc]/g)?.length ?? 0));
