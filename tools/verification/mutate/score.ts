/** Counts killed and surviving mutants, and computes the score. */

import { type Judged, type Layer, layers } from './layer.ts';

export interface Counts {
  mutants: number;
  refused: number;
  killed: number;
  survived: number;
}

export interface LayerCounts {
  readonly killed: number;
  /** The median duration of the runs in which this layer (generator, type check or tests) killed a mutant. */
  readonly medianMs: number;
  /** The total duration of this layer's runs, whether or not they killed the mutant. */
  readonly totalMs: number;
}

export interface Score {
  readonly counts: Counts;
  /** killed / (mutants − refused), in percent. Null if this would divide by zero. */
  readonly score: number | null;
  /** Like `score`, but also excludes the mutants that the generator killed, which `score` includes. */
  readonly scoreOfCompiled: number | null;
  readonly layers: Readonly<Record<Layer, LayerCounts>>;
  readonly files: Readonly<Record<string, Counts>>;
  readonly survivors: readonly Judged[];
}

export function scoreOf(all: readonly Judged[]): Score {
  const files: Record<string, Counts> = {};
  const counts = emptyCounts();
  for (const result of all) {
    const { path } = result.mutant;
    files[path] ??= emptyCounts();
    for (const each of [counts, files[path]]) count(each, result);
  }
  const refusedCharts = all.filter(({ killer }) => killer?.layer === 'generator').length;
  const judged = counts.killed + counts.survived;
  return {
    counts,
    score: percent(counts.killed, judged),
    scoreOfCompiled: percent(counts.killed - refusedCharts, judged - refusedCharts),
    layers: Object.fromEntries(layers.map((layer) => [layer, layerCounts(all, layer)])) as Score['layers'],
    files,
    survivors: all.filter((result) => result.killer === null && !result.isRefused),
  };
}

const emptyCounts = (): Counts => ({ mutants: 0, refused: 0, killed: 0, survived: 0 });

function count(counts: Counts, { killer, isRefused }: Judged): void {
  counts.mutants += 1;
  if (isRefused) counts.refused += 1;
  else if (killer !== null) counts.killed += 1;
  else counts.survived += 1;
}

function layerCounts(all: readonly Judged[], layer: Layer): LayerCounts {
  const killers = all.flatMap(({ killer }) => (killer?.layer === layer ? [killer.ms] : []));
  const spent = all.flatMap(({ verdicts }) => verdicts.filter((verdict) => verdict.layer === layer));
  return {
    killed: killers.length,
    medianMs: median(killers) ?? 0,
    totalMs: spent.reduce((sum, { ms }) => sum + ms, 0),
  };
}

const percent = (part: number, whole: number) =>
  whole === 0 ? null : Math.round((10_000 * part) / whole) / 100;

function median(numbers: readonly number[]): number | null {
  const sorted = [...numbers].sort((one, other) => one - other);
  return sorted[Math.floor(sorted.length / 2)] ?? null;
}
