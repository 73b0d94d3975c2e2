/** `raftchart verify`: model-checks and simulates the system, checks its compiled charts, and gives a verdict. */

import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { Command } from 'commander';
import { textOf } from '../../generate/refusal.ts';
import { StatusLine } from '../../lib/terminal/status-line.ts';
import { SystemSource } from '../checker/chart-source.ts';
import { compareCompiled } from '../checker/compare-compiled.ts';
import type { SystemExploration } from '../checker/explore-system.ts';
import type { OpenReason } from '../checker/input-bounds.ts';
import type { System } from '../checker/system.ts';
import { CompiledChartDiffers } from '../compiler/compare-with-chart.ts';
import { type GenerateResult, generatedHeader, loadCompiled } from '../compiler/generate-project.ts';
import { compileCharts } from './generate-command.ts';
import { loadSystem, withoutActors } from './load-system.ts';
import {
  exitCodeOf,
  exitCodes,
  exitCodesHelp,
  explore,
  positiveInteger,
  report,
  type SearchOptions,
  simulate,
  strictHelp,
} from './report-findings.ts';

/** A fixed seed, so that the verdict depends only on the system. */
const simulation = { runs: 100, seed: 1 };

export function verifyCommand(end: (exitCode: number) => void): Command {
  return new Command('verify')
    .description(
      'Check that the system is safe: model-check every interleaving of messages, timers and crashes, and ' +
        'run random simulations. If the project has compiled charts, update them and compare them with ' +
        `XState. ${exitCodesHelp}`,
    )
    .option('--states <count>', 'maximum number of states to explore', positiveInteger, 200_000)
    .option('--strict', strictHelp)
    .action(async (options: SearchOptions) => end(await verify(process.cwd(), options)));
}

/** Resolves with the exit code. */
async function verify(folder: string, options: SearchOptions): Promise<number> {
  const status = new StatusLine();
  status.show('loading the system');
  const given = await loadSystem(folder).finally(() => status.clear());
  const generated = usesCompiler(folder) ? await compile(folder, status) : null;
  const explored = explore(given, options.states);
  const simulated = explored.verdict === 'unsafe' ? null : simulate(given, simulation);
  const isUnsafe = simulated === null || simulated.violation !== null;
  const comparison =
    !isUnsafe && generated?.refusals.length === 0 ? await compare(folder, given, generated) : null;
  const found = withGaps(explored, comparison?.gaps ?? []);
  // Random runs go beyond the bounds of the search. If one of them is unsafe, that is the only verdict.
  report(given, simulated?.violation ? simulated : found);
  const isOutdated = generated !== null && reportRefusals(folder, given, generated);
  if (isUnsafe) return exitCodes.unsafe;
  for (const line of comparison?.lines ?? []) console.log(line);
  report(given, simulated);
  if (comparison?.differs) return exitCodes.unsafe;
  return isOutdated ? exitCodes.open : exitCodeOf(found, options);
}

function withGaps(found: SystemExploration, gaps: readonly OpenReason[]): SystemExploration {
  const verdict = found.verdict === 'safe' && gaps.length > 0 ? 'sampled' : found.verdict;
  return { ...found, verdict, gaps: [...found.gaps, ...gaps] };
}

/** True if the project has asked for generated code. Its spec/ and generated/ may belong to other tools. */
function usesCompiler(folder: string): boolean {
  const read = (path: string) =>
    existsSync(join(folder, path)) ? readFileSync(join(folder, path), 'utf8') : '';
  if (!existsSync(join(folder, 'spec'))) return false;
  if (existsSync(join(folder, 'generated'))) return read('generated/actor.ts').startsWith(generatedHeader);
  return read('package.json').includes('raftchart generate');
}

function compile(folder: string, status: StatusLine): Promise<GenerateResult> {
  status.show('compiling the charts');
  return compileCharts(folder, { check: false }).finally(() => status.clear());
}

/**
 * Says why the charts do not compile. Returns true if generated/ has an older version of one of the system's
 * charts. "Safe" then becomes "no verdict", because that code is not what was checked.
 */
function reportRefusals(folder: string, given: System, { refusals }: GenerateResult): boolean {
  if (refusals.length === 0) return false;
  console.log(`\nThe charts were checked in XState only, because they do not compile:\n${textOf(refusals)}`);
  const source = new SystemSource(join(folder, 'system.ts'));
  const isOutdated = Object.entries(given.actors).some(([actor, machine]) => {
    const file = source.linesOf(actor, [], machine)?.file ?? '';
    const compiled = join(folder, 'generated', basename(file).replace(/\.machine\.ts$/, '.ts'));
    return /^spec\/.*\.machine\.ts$/.test(file) && existsSync(compiled);
  });
  if (isOutdated) console.log('\ngenerated/ is outdated: it still has the charts from before these edits.');
  return isOutdated;
}

interface ComparisonReport {
  readonly lines: readonly string[];
  readonly differs?: true;
  /** One for each actor whose compiled chart the verdict says nothing about. */
  readonly gaps?: readonly OpenReason[];
}

async function compare(folder: string, given: System, generated: GenerateResult): Promise<ComparisonReport> {
  const compiled = await withoutActors(folder, () => loadCompiled(folder, generated));
  const others = Object.entries(given.actors).flatMap(([name, machine]) =>
    compiled.has(machine) ? [] : name,
  );
  const inXState = `Checked in XState only, because no spec/*.machine.ts exports its machine: ${others.join(', ')}.`;
  const lines = others.length > 0 ? [inXState] : [];
  if (others.length === Object.keys(given.actors).length) return { lines };
  try {
    const { compared, skipped, uncompared } = compareCompiled(given, compiled);
    const rest = ` ${skipped} more have custom actions, children or opaque values, and were not compared.`;
    const match = `The compiled charts match XState in ${compared} distinct steps.${skipped > 0 ? rest : ''}`;
    return { lines: compared > 0 ? [...lines, match] : lines, gaps: uncompared.map(gapOf) };
  } catch (thrown) {
    if (!(thrown instanceof CompiledChartDiffers)) throw thrown;
    return { lines: [...lines, `\n${thrown.message}`], differs: true };
  }
}

const gapOf = (actor: string): OpenReason => ({
  problem: `${actor}: no event was compared with its compiled chart, because of custom actions, children or opaque values.`,
  fix: 'Test the compiled chart yourself. To check it in XState only, pass machine.provide({}) in system.ts.',
});
