/** Counts durations in cumulative buckets, as Prometheus expects them. */

/** Maps the upper bound of each bucket, in seconds, to its cumulative count. */
export type HistogramBuckets = ReadonlyMap<number, number>;

export class Histogram {
  /** Upper bounds in seconds, ascending. */
  readonly #bounds: readonly number[];
  readonly #counts: number[];
  #count = 0;
  #sum = 0;

  constructor(bounds: readonly number[]) {
    this.#bounds = bounds;
    this.#counts = bounds.map(() => 0);
  }

  /** Merges the buckets of histograms with the same bounds. */
  static bucketsOf(histograms: readonly Histogram[]): HistogramBuckets {
    const sums = new Map<number, number>();
    for (const { le, value } of histograms.flatMap((histogram) => histogram.samples())) {
      if (le === undefined) continue;
      const bound = le === '+Inf' ? Number.POSITIVE_INFINITY : Number(le);
      sums.set(bound, (sums.get(bound) ?? 0) + value);
    }
    return sums;
  }

  observe(seconds: number): void {
    this.#count += 1;
    this.#sum += seconds;
    let at = 0;
    while (seconds > (this.#bounds[at] ?? Number.POSITIVE_INFINITY)) at += 1;
    if (at < this.#counts.length) this.#counts[at] = (this.#counts[at] ?? 0) + 1;
  }

  get count(): number {
    return this.#count;
  }

  /** Returns the samples of the text format, without the metric name and common labels. */
  samples(): readonly { readonly suffix: string; readonly le?: string; readonly value: number }[] {
    let below = 0;
    const buckets = this.#bounds.map((bound, at) => {
      below += this.#counts[at] ?? 0;
      return { suffix: '_bucket', le: String(bound), value: below };
    });
    return [
      ...buckets,
      { suffix: '_bucket', le: '+Inf', value: this.#count },
      { suffix: '_sum', value: this.#sum },
      { suffix: '_count', value: this.#count },
    ];
  }
}

/** Returns `count` bounds, each twice the previous one, as in etcd. */
export function doublingBounds(first: number, count: number): readonly number[] {
  return Array.from({ length: count }, (_, at) => Number((first * 2 ** at).toPrecision(6)));
}

/** Estimates the p99 in milliseconds, interpolating within its bucket. Null if there are no observations. */
export function estimateP99Ms(buckets: HistogramBuckets): number | null {
  const sorted = [...buckets].sort(([one], [other]) => one - other);
  const total = sorted.at(-1)?.[1] ?? 0;
  if (total === 0) return null;
  const rank = 0.99 * total;
  let [lower, countBelow] = [0, 0];
  for (const [bound, count] of sorted) {
    if (count >= rank) {
      if (bound === Number.POSITIVE_INFINITY) return lower * 1000;
      return (lower + ((bound - lower) * (rank - countBelow)) / (count - countBelow)) * 1000;
    }
    [lower, countBelow] = [bound, count];
  }
  return lower * 1000;
}
