/** `raftchart explore` and `raftchart simulate`: single stages of `verify`, with higher limits. */

import { randomInt } from 'node:crypto';
import { Command } from 'commander';
import type { SimulationLimits } from '../checker/simulate-system.ts';
import { loadSystem } from './load-system.ts';
import {
  exitCodeOf,
  exitCodes,
  exitCodesHelp,
  explore,
  positiveInteger,
  report,
  type SearchOptions,
  simulate,
  withSearchOptions,
} from './report-findings.ts';

export function exploreCommand(end: (exitCode: number) => void): Command {
  return withSearchOptions(new Command('explore'), 10_000_000)
    .description(
      'Model-check every interleaving of messages, timers and crashes, without updating generated/. ' +
        exitCodesHelp,
    )
    .action(async (options: SearchOptions) => {
      const given = await loadSystem(process.cwd());
      const found = explore(given, options.states);
      report(given, found);
      end(exitCodeOf(given, found, options));
    });
}

const MAX_SEED = 1_000_000_000;

export function simulateCommand(end: (exitCode: number) => void): Command {
  return new Command('simulate')
    .description(
      'Run random simulations in virtual time, with the delays and losses of the configured network. ' +
        'Exit code 0: no violation. 1: unsafe.',
    )
    .option('--runs <count>', 'number of runs (default: 1000, or 1 with --seed)', positiveInteger)
    .option('--seed <number>', 'replay the run with this seed', positiveInteger)
    .action(async ({ seed, runs = seed === undefined ? 1000 : 1 }: Partial<SimulationLimits>) => {
      const given = await loadSystem(process.cwd());
      const found = simulate(given, { runs, seed: seed ?? randomInt(1, MAX_SEED) });
      report(given, found);
      end(found.violation === null ? exitCodes.safe : exitCodes.unsafe);
    });
}
