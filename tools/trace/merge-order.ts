/**
 * Merges traces by time, for `raftchart trace` and for the inspector: returns the reader whose next line is
 * the earliest, or the first one if the times are equal. A reader at its end has an infinite time.
 */
export const earliest = <Reader extends { readonly timeMs: number }>(readers: readonly Reader[]): Reader =>
  readers.reduce((one, other) => (other.timeMs < one.timeMs ? other : one));
