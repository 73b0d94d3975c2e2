/**
 * Maps moments to positions on the timeline's axis. The scale is linear where something happens, and idle
 * periods are compressed ("folded"), so an election of 60 ms is as visible as an idle hour.
 *
 * The unit of a position is called a step: the typical time between two non-routine moments. It is unrelated
 * to the step of a server. The zoom level sets the pixels per step.
 */

export interface ScaledRun {
  /** The numbers of the oldest and the newest moment. */
  readonly first: number;
  readonly last: number;
  timeMs(moment: number): number;
  /** Routine moments, such as heartbeats, do not stretch the scale. */
  isRoutine(moment: number): boolean;
}

/** An idle period that is drawn compressed. `from` and `to` are positions on the scale. */
export interface Fold {
  readonly from: number;
  readonly to: number;
}

/** Gaps up to this many steps keep their length. */
const LINEAR_STEPS = 5;
/** Longer gaps grow with the logarithm of their duration, by this much per doubling. */
const STEPS_PER_DOUBLING = 0.6;
/** Two events at the same time are still this far apart. */
const MIN_STEPS = 0.4;
/** A gap is drawn as a fold if it lasts more than this many times `LINEAR_STEPS`. */
const MARKED_FACTOR = 2;

export class TimeScale {
  readonly first: number;
  readonly last: number;
  readonly isFolded: boolean;
  /** Sorted by position. */
  readonly folds: Fold[];
  /** The time that one unit of the scale stands for, outside of folds. */
  readonly stepMs: number;
  /** The number of moments from which `stepMs` was derived. */
  readonly sampled: number;
  readonly #count: number;
  /** The position and the monotonic time of each moment. The arrays have spare capacity, to grow in place. */
  readonly #positions: Float64Array;
  readonly #times: Float64Array;
  /** The index of the last non-routine moment. New moments may shift the routine moments after it. */
  #settled = 0;

  /**
   * `earlier` is a scale that was computed when the same run had fewer moments. If possible, the new scale
   * takes over its arrays and lays out only the added moments.
   */
  constructor(run: ScaledRun, isFolded: boolean, earlier: TimeScale | null = null) {
    this.first = run.first;
    this.last = run.last;
    this.isFolded = isFolded;
    this.#count = Math.max(0, run.last - run.first + 1);
    const begun = earlier !== null && canGrow(earlier, run, isFolded) ? earlier : null;
    this.stepMs = begun === null ? usualGapMs(run) : begun.stepMs;
    this.sampled = begun === null ? this.#count : begun.sampled;
    this.#positions = withCapacity(begun === null ? null : begun.#positions, this.#count);
    this.#times = withCapacity(begun === null ? null : begun.#times, this.#count);
    this.folds = begun === null ? [] : begun.folds;
    this.#settled = begun === null ? 0 : begun.#settled;
    this.#layOut(run);
  }

  /** The position of the last moment. */
  get end(): number {
    return this.#positions[this.#count - 1] ?? 0;
  }

  positionOf(moment: number): number {
    const index = Math.max(0, Math.min(moment - this.first, this.#count - 1));
    return this.#positions[index] ?? 0;
  }

  /** The last moment at or before that position. */
  momentAt(position: number): number {
    return this.first + Math.max(0, countUpTo(this.#positions, this.#count, position) - 1);
  }

  /** The first moment at or after that position, or `last + 1` if there is none. */
  firstFrom(position: number): number {
    return (
      this.first + countUpTo(this.#positions, this.#count, position - Number.EPSILON * Math.max(1, position))
    );
  }

  /** The moment that is closest to that position. */
  closestTo(position: number): number {
    const before = this.momentAt(position);
    const after = Math.min(before + 1, this.last);
    return position - this.positionOf(before) <= this.positionOf(after) - position ? before : after;
  }

  timeAt(position: number): number {
    return between(position, this.#count, [this.#positions, this.#times]);
  }

  positionOfTime(timeMs: number): number {
    return between(timeMs, this.#count, [this.#times, this.#positions]);
  }

  #layOut(run: ScaledRun): void {
    const settledPosition = this.#positions[this.#settled] ?? 0;
    while ((this.folds.at(-1)?.from ?? -1) > settledPosition) this.folds.pop();
    if (this.#settled === 0 && this.#count > 0) this.#times[0] = run.timeMs(run.first);
    let from = this.#settled;
    for (let index = from + 1; index < this.#count; index += 1) {
      // Keeps time monotonic despite clock skew between servers.
      this.#times[index] = Math.max(this.#times[index - 1] as number, run.timeMs(run.first + index));
      const isEvent = !run.isRoutine(run.first + index);
      if (!isEvent && index < this.#count - 1) continue;
      this.#placeGap(from, index);
      if (isEvent) this.#settled = index;
      from = index;
    }
  }

  /** Positions the moment with the index `to`, and the routine moments between `from` and `to`. */
  #placeGap(from: number, to: number): void {
    const start = this.#positions[from] as number;
    const steps = ((this.#times[to] as number) - (this.#times[from] as number)) / this.stepMs;
    const width = this.isFolded ? widthOf(steps) : steps;
    const isMarked = this.isFolded && steps > MARKED_FACTOR * LINEAR_STEPS;
    this.#positions[to] = start + width;
    if (isMarked) this.folds.push({ from: start + 1, to: start + width - 1 });
    for (let index = from + 1; index < to; index += 1) {
      const passed = ((this.#times[index] as number) - (this.#times[from] as number)) / this.stepMs;
      this.#positions[index] = start + offsetInGap(passed, steps, width, isMarked);
    }
  }
}

/**
 * True if `scale` can be extended instead of rebuilt. While a run is short, the scale is rebuilt each time
 * the run doubles, to get a better estimate of `stepMs`.
 */
function canGrow(scale: TimeScale, { first, last }: ScaledRun, isFolded: boolean): boolean {
  const isSampled = scale.sampled >= SAMPLED_MOMENTS || last - first + 1 < 2 * scale.sampled;
  return scale.first === first && scale.isFolded === isFolded && scale.last <= last && isSampled;
}

/**
 * The offset of a routine moment from the start of its gap. In a fold, the first and the last step keep the
 * linear scale, and only the middle is compressed.
 */
function offsetInGap(passed: number, steps: number, width: number, isMarked: boolean): number {
  if (steps <= 0) return 0;
  if (!isMarked) return (passed / steps) * width;
  if (passed <= 1) return passed;
  if (passed >= steps - 1) return width - (steps - passed);
  return 1 + ((passed - 1) / (steps - 2)) * (width - 2);
}

function widthOf(steps: number): number {
  if (steps <= LINEAR_STEPS) return Math.max(MIN_STEPS, steps);
  return LINEAR_STEPS + STEPS_PER_DOUBLING * Math.log2(steps / LINEAR_STEPS);
}

/** Enough moments to estimate the typical gap. */
const SAMPLED_MOMENTS = 4_000;

/** A power of two near the median gap between two events, so that new moments seldom change the scale. */
function usualGapMs({ first, last, timeMs, isRoutine }: ScaledRun): number {
  const gaps: number[] = [];
  let beforeMs: number | null = null;
  for (let moment = first; moment <= Math.min(last, first + SAMPLED_MOMENTS); moment += 1) {
    if (isRoutine(moment)) continue;
    const gapMs = beforeMs === null ? 0 : timeMs(moment) - beforeMs;
    if (gapMs > 0) gaps.push(gapMs);
    beforeMs = timeMs(moment);
  }
  gaps.sort((one, other) => one - other);
  const median = gaps[Math.floor(gaps.length / 2)] ?? 1;
  return 2 ** Math.round(Math.log2(median));
}

/** Returns `values` if it has room for `count` numbers, or else a larger copy. */
function withCapacity(values: Float64Array | null, count: number): Float64Array {
  if (values !== null && values.length >= count) return values;
  const longer = new Float64Array(Math.ceil(count * 1.5));
  if (values !== null) longer.set(values);
  return longer;
}

/** The number of values that are not greater than `value`, among the first `count`, which are sorted. */
function countUpTo(values: Float64Array, count: number, value: number): number {
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((values[middle] as number) <= value) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Finds `value` in the first array, and interpolates the value at the same position in the second. */
function between(value: number, count: number, [from, to]: readonly [Float64Array, Float64Array]): number {
  const next = countUpTo(from, count, value);
  if (next === 0) return to[0] ?? 0;
  if (next === count) return to[next - 1] as number;
  const [low, high] = [from[next - 1] as number, from[next] as number];
  const [start, end] = [to[next - 1] as number, to[next] as number];
  return start + ((value - low) / (high - low)) * (end - start);
}
