/** Formats the results as text, as JSON, and as a table of the named bugs. */

import { inexpressibleBugs } from '../bugs/all-bugs.ts';
import { bugsForSimulator } from './all-mutants.ts';
import { type Judged, type Layer, layers, titleOf } from './layer.ts';
import type { Score } from './score.ts';

export type ReadText = (path: string) => string;

export function diffOf({ mutant }: Judged, read: ReadText): string {
  return Object.entries(mutant.texts)
    .map(([path, text]) => unifiedDiff(path, read(path), text))
    .join('\n');
}

export function textOf(score: Score, read: ReadText): string {
  const { counts, layers: byLayer } = score;
  const survivors = score.survivors.flatMap((survivor) => [
    `\nsurvived: ${survivor.mutant.id}`,
    diffOf(survivor, read),
  ]);
  return [
    ...survivors,

    '',
    `${counts.mutants} mutants: ${counts.killed} killed, ${counts.survived} survived, ` +
      `${counts.refused} do not compile`,
    ...layers.filter((layer) => byLayer[layer].totalMs > 0).map((layer) => layerLine(layer, byLayer[layer])),
    `score ${score.score ?? '–'} % (${score.scoreOfCompiled ?? '–'} % without those that the generator refuses)`,
  ].join('\n');
}

function layerLine(layer: Layer, { killed, medianMs, totalMs }: Score['layers'][Layer]): string {
  return `  ${titleOf(layer).padEnd(12)} killed ${String(killed).padStart(4)}, median ${medianMs} ms, ${seconds(totalMs)} s in total`;
}

const seconds = (ms: number) => (ms / 1000).toFixed(1);

/** One line per named bug, with the test or error that found it. */
export function textOfNamed(named: readonly Judged[]): string {
  if (named.length === 0) return '';
  return [
    `\n${named.filter(({ killer }) => killer !== null).length} of ${named.length} named bugs found`,
    ...named.map((result) => `  ${result.mutant.id}: ${finderOf(result)}`),
    `  Not run, because only the simulator finds them: ${[...bugsForSimulator].join(', ')}`,
    ...inexpressibleBugs.map(({ id, why }) => `  ${id} cannot occur in this code. ${why}`),
  ].join('\n');
}

/** A Markdown table of the named bugs, with the test or error that found each. */
export function tableOfNamed(named: readonly Judged[]): string {
  const rows = named.map((result) => `| ${result.mutant.id} | ${finderOf(result).replaceAll('|', '\\|')} |`);
  return ['| bug | found by |', '|---|---|', ...rows, ''].join('\n');
}

function finderOf({ killer }: Judged): string {
  if (killer === null) return 'NOT FOUND';
  return `${titleOf(killer.layer)} (${killer.message.slice(0, 60).replace(/\s+/g, ' ')})`;
}

export function jsonOf(
  score: Score,
  all: readonly Judged[],
  read: ReadText,
): Readonly<Record<string, unknown>> {
  return {
    ...score,
    survivors: score.survivors.map((survivor) => ({ id: survivor.mutant.id, diff: diffOf(survivor, read) })),
    mutants: all.map(({ mutant, verdicts, killer, isRefused }) => ({
      id: mutant.id,
      place: `${mutant.path}:${mutant.line}`,
      killedBy: killer?.layer ?? null,
      isRefused,
      verdicts,
    })),
  };
}

const contextLines = 2;

/** Like `diff -u`, but always with one hunk, from the first difference to the last. */
export function unifiedDiff(path: string, before: string, after: string): string {
  const [old, changed] = [before.split('\n'), after.split('\n')];
  let first = 0;
  while (first < old.length && old[first] === changed[first]) first += 1;
  let last = 0;
  const remaining = Math.min(old.length, changed.length) - first;
  while (last < remaining && old[old.length - 1 - last] === changed[changed.length - 1 - last]) last += 1;
  const from = Math.max(0, first - contextLines);
  const removed = old.slice(first, old.length - last);
  const added = changed.slice(first, changed.length - last);
  const below = old.slice(old.length - last, old.length - last + contextLines);
  const above = old.slice(from, first);
  const shown = above.length + below.length;
  return [
    `--- a/${path}`,
    `+++ b/${path}`,
    `@@ -${from + 1},${shown + removed.length} +${from + 1},${shown + added.length} @@`,
    ...above.map((line) => ` ${line}`),
    ...removed.map((line) => `-${line}`),
    ...added.map((line) => `+${line}`),
    ...below.map((line) => ` ${line}`),
  ].join('\n');
}
