/** `raftchart verify`: compiles the charts, model-checks and simulates the system, and prints one verdict. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { CompiledChartDiffers } from '../generate/compare-with-chart.ts';
import { type GenerateResult, loadCompiled } from '../generate/project.ts';
import { textOf } from '../generate/refusal.ts';
import { compareCompiled } from '../system/compare-compiled.ts';
import type { System } from '../system/system.ts';
import { StatusLine } from '../terminal/status-line.ts';
import { compileCharts } from './generate-command.ts';
import { loadSystem } from './load-system.ts';
import { exitCodes, exploreAndReport, positiveInteger, simulateAndReport } from './report-findings.ts';

/** A fixed seed, so that the verdict depends only on the system. */
const simulation = { runs: 100, seed: 1 };

export function verifyCommand(end: (exitCode: number) => void): Command {
  return new Command('verify')
    .description(
      'Check that the system is safe: compile its charts, model-check every interleaving of messages, ' +
        'timers and crashes, compare the compiled charts with XState, and run random simulations. ' +
        'Exit code 0: safe. 1: unsafe. 2: no verdict.',
    )
    .option('--states <count>', 'maximum number of states to explore', positiveInteger, 200_000)
    .action(async ({ states }: { readonly states: number }) => {
      const folder = process.cwd();
      const status = new StatusLine();
      status.show('compiling the charts');
      const generated = await compileCharts(folder, { check: false });
      status.clear();
      const given = await loadSystem(folder);
      const { verdict } = exploreAndReport(given, states);
      if (generated.refusals.length > 0) return end(reportRefusals(folder, generated, exitCodes[verdict]));
      if (verdict === 'unsafe') return end(exitCodes.unsafe);
      const difference = await compareCharts(folder, given, generated);
      const { violation } = simulateAndReport(given, simulation);
      end(difference === null && violation === null ? exitCodes[verdict] : exitCodes.unsafe);
    });
}

/**
 * Reports why the charts do not compile, and returns the exit code. If an outdated generated/ remains, "safe"
 * becomes "no verdict", because that code is not what was checked.
 */
function reportRefusals(folder: string, { refusals }: GenerateResult, exitCode: number): number {
  console.log(`\nThe charts were checked in XState only, because they do not compile:\n${textOf(refusals)}`);
  if (!existsSync(join(folder, 'generated'))) return exitCode;
  console.log('\ngenerated/ is outdated: it still has the charts from before these edits.');
  return exitCode === exitCodes.safe ? exitCodes.open : exitCode;
}

/** Prints the result. Returns null if the compiled charts behave like XState. */
async function compareCharts(folder: string, given: System, generated: GenerateResult) {
  try {
    const count = compareCompiled(given, await loadCompiled(folder, generated));
    console.log(`The compiled charts match XState in ${count} distinct steps.`);
    return null;
  } catch (thrown) {
    if (!(thrown instanceof CompiledChartDiffers)) throw thrown;
    console.log(`\n${thrown.message}`);
    return thrown;
  }
}
