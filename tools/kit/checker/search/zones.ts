/**
 * Tracks which timers can fire next. The possible remaining times of the running timers form a zone, which is
 * stored as a difference bound matrix (Dill 1989; Berthomieu and Diaz 1991). Time is dense: nothing is
 * rounded to ticks.
 */

import type { Timer } from '../actor-state.ts';
import type { Step } from './numbered-steps.ts';

/** `bounds[i][j]` is the maximum of (deadline i − deadline j), in microseconds. Index 0 stands for now. */
interface Matrix {
  /** The timer with the index i is `timers[i - 1]`. Sorted. */
  readonly timers: readonly string[];
  readonly bounds: readonly (readonly number[])[];
}

/** Interned. Has a matrix for the clock of each actor, and with `clocks` a last one for real time. */
export interface Zone {
  readonly number: number;
  readonly matrices: readonly Matrix[];
  readonly successors: Map<Step, Zone | null>;
}

/** Which timers constrain each other: none, those of one actor, or all, with this bound on clock drift. */
export type Timing = 'unordered' | 'perActor' | { readonly drift: number };

/** The least and the greatest real duration of a timer, in microseconds. Rounded outward. */
export function durationOf({ delayMs }: Timer, drift: number): readonly [number, number] {
  const micros = Math.round(1000 * Math.min(Math.max(delayMs, 0) || 0, 2 ** 40));
  const spread = Math.ceil(micros * drift);
  // Node.js drops the fraction of a millisecond. It waits for at least 1 ms, and a browser may not.
  return [Math.max(0, micros - (micros % 1000) - spread), Math.max(micros + spread, 1000)];
}

const noTimers: Matrix = { timers: [], bounds: [[0]] };

export class Zones {
  readonly initial: Zone;
  readonly #timing: Timing;
  readonly #zones = new Map<string, Zone>();

  constructor(timing: Timing, starts: readonly Step[]) {
    this.#timing = timing;
    const own = timing === 'unordered' ? [] : starts.map(() => noTimers);
    let matrices: readonly Matrix[] = typeof timing === 'string' ? own : [...own, noTimers];
    // All actors start at the same time.
    for (const start of starts) matrices = this.#changed(matrices, start) as readonly Matrix[];
    this.initial = this.#intern(matrices.map(elapsed));
  }

  /** Null if the step fires a timer that cannot be due yet, because another one must fire first. */
  after(zone: Zone, step: Step): Zone | null {
    if (this.#timing === 'unordered') return zone;
    const known = zone.successors.get(step);
    if (known !== undefined) return known;
    const matrices = this.#changed(zone.matrices, step);
    const next = matrices === null ? null : this.#intern(matrices.map(elapsed));
    zone.successors.set(step, next);
    return next;
  }

  #changed(matrices: readonly Matrix[], step: Step): readonly Matrix[] | null {
    const timing = this.#timing;
    const changed = matrices.map((matrix, index) => {
      if (typeof timing !== 'string' && index === matrices.length - 1)
        return matrixAfter(matrix, step, timing.drift);
      return index === step.actor ? matrixAfter(matrix, step, 0) : matrix;
    });
    return changed.every((matrix) => matrix !== null) ? changed : null;
  }

  #intern(matrices: readonly Matrix[]): Zone {
    const key = JSON.stringify(matrices);
    const zone = this.#zones.get(key) ?? { number: this.#zones.size, matrices, successors: new Map() };
    this.#zones.set(key, zone);
    return zone;
  }
}

/** True if `larger` allows all remaining times that `smaller` allows. Both must have the same timers. */
export function includesZone(larger: Zone, smaller: Zone): boolean {
  if (larger === smaller) return true;
  return smaller.matrices.every(({ bounds }, index) => {
    const others = (larger.matrices[index] as Matrix).bounds;
    return bounds.every((row, i) => row.every((bound, j) => bound <= boundIn(others, i, j)));
  });
}

function matrixAfter(matrix: Matrix, { actor, result }: Step, drift: number): Matrix | null {
  const { event, after, started } = result;
  const nameOf = (id: string) => `${actor} ${id}`;
  const old = matrix.bounds.map((row) => [...row]);
  if (event.kind === 'timer') {
    const fired = 1 + matrix.timers.indexOf(nameOf(event.id));
    if (boundIn(old, 0, fired) < 0) return null;
    (old[fired] as number[])[0] = 0;
    tighten(old);
  }
  const others = matrix.timers.filter((name) => !name.startsWith(nameOf('')));
  const timers = [...others, ...after.timers.map(({ id }) => nameOf(id))].sort();
  const fresh = after.timers.filter(({ id }) => started.includes(id));
  const durations = new Map(fresh.map((timer) => [nameOf(timer.id), durationOf(timer, drift)]));
  // A timer that starts in this step is bounded relative to now, and every other one as before.
  const origins = [
    { index: 0, least: 0, most: 0 },
    ...timers.map((name) => {
      const [least, most] = durations.get(name) ?? [0, 0];
      return { index: durations.has(name) ? 0 : 1 + matrix.timers.indexOf(name), least, most };
    }),
  ];
  const bounds = origins.map((one) =>
    origins.map((other) =>
      one === other ? 0 : boundIn(old, one.index, other.index) + one.most - other.least,
    ),
  );
  return { timers, bounds };
}

/** Lets any amount of time pass, up to the first deadline. */
function elapsed({ timers, bounds }: Matrix): Matrix {
  const later = bounds.map((row, index) => row.map((bound) => (index === 0 ? 0 : bound)));
  tighten(later);
  return { timers, bounds: later };
}

/** Makes every bound as tight as the others imply (Floyd–Warshall), so that equal zones look alike. */
function tighten(bounds: number[][]): void {
  for (const [via, fromVia] of bounds.entries())
    for (const row of bounds)
      for (const [to, bound] of fromVia.entries())
        row[to] = Math.min(row[to] as number, (row[via] as number) + bound);
}

const boundIn = (bounds: Matrix['bounds'], i: number, j: number) => bounds[i]?.[j] as number;
