/**
 * The work budget of one time slice of a long request, in units of about a microsecond. It reads no clock, so
 * requests yield at deterministic points.
 */

/** Copying or comparing this many bytes takes about as long as reading one key. */
const BYTES_PER_UNIT = 512;

/** A generator that yields whenever its work budget is used up. */
export type Steps<Result = void> = Generator<void, Result, void>;

export class WorkMeter {
  readonly #unitsPerSlice: number;
  #left = 0;

  constructor(unitsPerSlice: number) {
    this.#unitsPerSlice = unitsPerSlice;
  }

  /** Call this at the start of a slice. */
  refill(): void {
    this.#left = this.#unitsPerSlice;
  }

  /** True if the slice is over: the generator should yield. */
  get isSpent(): boolean {
    return this.#left <= 0;
  }

  /** Runs one step, which may exceed the slice by `units`. */
  overrun<Result>(units: number, steps: Steps<Result>): IteratorResult<void, Result> {
    this.#left += units;
    const step = steps.next();
    this.#left -= units;
    return step;
  }

  /** Counts keys or versions that were read, changed or moved. */
  countItems(count: number): void {
    this.#left -= count;
  }

  /** Counts bytes that were copied or compared. */
  countBytes(bytes: number): void {
    this.#left -= bytes / BYTES_PER_UNIT;
  }
}
