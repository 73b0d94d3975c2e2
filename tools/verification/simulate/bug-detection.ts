/** Measures how many seeds it takes to find each injected bug. */

import { bugsOfMode } from '../bugs/all-bugs.ts';
import { runBatch, type SeedResult, type Task } from './batch.ts';
import type { Settings } from './command-line.ts';

interface BugDetection {
  readonly name: string;
  readonly seeds: number;
  /** The number of seeds that find the bug. */
  readonly found: number;
  /** The median number of seeds until one finds the bug. Null if no seed does. */
  readonly medianSeeds: number | null;
  /** For each check that caught the bug, the number of seeds in which it did; most frequent first. */
  readonly by: Readonly<Record<string, number>>;
}

/** Runs every injected bug with every seed. */
export async function measureInjectedBugs(settings: Settings): Promise<readonly BugDetection[]> {
  const { hosts, deploys, restore, histories, life, slow, actors, onDisk } = settings.limits;
  const usual = deploys ? 'deploys' : hosts === undefined ? 'cluster' : 'tables';
  const special = restore ? 'restore' : histories ? 'histories' : onDisk ? 'on-disk' : null;
  const bugs = bugsOfMode(life ? 'life' : actors ? 'actors' : slow ? 'slow' : (special ?? usual));
  const chosen = settings.injectedBug === null ? [...bugs.keys()] : [settings.injectedBug];
  const tasks: Task[] = chosen.flatMap((injectedBug) =>
    Array.from({ length: settings.runs }, (_, offset) => ({ seed: settings.seed + offset, injectedBug })),
  );
  const results = await runBatch(tasks, settings, (done) => {
    if (done % settings.runs === 0)
      process.stderr.write(`${done / settings.runs} of ${chosen.length} bugs\n`);
  });
  return chosen.map((name) => {
    const own = results.filter(({ injectedBug }) => injectedBug === name);
    return { name, ...measureOf(own) };
  });
}

function measureOf(results: readonly SeedResult[]): Omit<BugDetection, 'name'> {
  const counts = new Map<string, number>();
  for (const { failure } of results)
    if (failure !== null) counts.set(failure.id, (counts.get(failure.id) ?? 0) + 1);
  const by = Object.fromEntries([...counts].sort(([, one], [, other]) => other - one));
  const fails = results.map(({ failure }) => failure !== null);
  return {
    seeds: results.length,
    found: fails.filter((failed) => failed).length,
    medianSeeds: medianDistance(fails),
    by,
  };
}

/**
 * The median, over all starting seeds, of the number of seeds up to the next failing one. Wraps around at the
 * end.
 */
export function medianDistance(fails: readonly boolean[]): number | null {
  if (!fails.includes(true)) return null;
  const distances = fails.map((_, from) => {
    let distance = 0;
    while (!fails[(from + distance) % fails.length]) distance += 1;
    return distance + 1;
  });
  distances.sort((one, other) => one - other);
  return distances[Math.floor((distances.length - 1) / 2)] as number;
}

export function textOfDetections(measures: readonly BugDetection[]): string {
  const lines = measures.map(({ name, found, seeds, medianSeeds, by }) =>
    [
      name.padEnd(40),
      `${found} of ${seeds}`.padEnd(12),
      `median ${medianSeeds ?? 'none'}`.padEnd(12),
      Object.entries(by)
        .map(([id, count]) => `${id} ${count}`)
        .join(', '),
    ].join(' '),
  );
  return lines.join('\n');
}
