/** Runs the model checker or the simulator, and prints progress, the verdict and how to view the trace. */

import { writeFileSync } from 'node:fs';
import { InvalidArgumentError } from 'commander';
import { StatusLine } from '../../lib/terminal/status-line.ts';
import { exploreSystem, type SystemExploration } from '../checker/explore-system.ts';
import { textOfExploration, textOfSimulation } from '../checker/report.ts';
import { type SimulationLimits, type SystemSimulation, simulateSystem } from '../checker/simulate-system.ts';
import type { System } from '../checker/system.ts';
import { traceOfExploration } from '../checker/trace-of-run.ts';

/** The exit code of each verdict. `open` means inconclusive. */
export const exitCodes = { safe: 0, sampled: 0, unsafe: 1, open: 2 } as const;

export const exitCodesHelp =
  'Exit code 0: safe, or no violation found in a sample. 1: unsafe. 2: no verdict.';

export const strictHelp = 'exit with 2 if values were invented, or code was not run or compared';

/** The options of `verify` and `explore`. */
export interface SearchOptions {
  readonly states: number;
  readonly strict?: boolean;
}

/** Says why, if only `--strict` makes the command fail. */
export function exitCodeOf({ verdict }: SystemExploration, { strict = false }: SearchOptions): number {
  if (verdict !== 'sampled' || !strict) return exitCodes[verdict];
  console.log('With --strict, a sample does not pass. Apply the fixes above, or leave out --strict.');
  return exitCodes.open;
}

/** The counterexample trace, written to the current folder. */
const RUN_FILE = 'unsafe.ndjson';

export function explore(given: System, maxStates: number): SystemExploration {
  const status = new StatusLine();
  const onProgress = ({ distinct, waiting }: { readonly distinct: number; readonly waiting: number }) =>
    status.show(
      `exploring: ${distinct.toLocaleString('en')} states, ${waiting.toLocaleString('en')} waiting`,
    );
  status.show('exploring');
  const found = exploreSystem(given, { maxStates, onProgress });
  status.clear();
  return found;
}

export function simulate(given: System, limits: SimulationLimits): SystemSimulation {
  const status = new StatusLine();
  status.show(`simulating ${limits.runs} runs`);
  const found = simulateSystem(given, limits);
  status.clear();
  return found;
}

export function report(given: System, found: SystemExploration | SystemSimulation): void {
  console.log('verdict' in found ? textOfExploration(given, found) : textOfSimulation(given, found));
  const lines = traceOfExploration(given, found);
  if (lines.length === 0) return;
  writeFileSync(RUN_FILE, `${lines.join('\n')}\n`);
  console.log(`See it in the browser:  npx raftchart inspect ${RUN_FILE}`);
}

/** Parses an option value as a positive integer. */
export function positiveInteger(text: string): number {
  const number = Number(text);
  if (Number.isSafeInteger(number) && number > 0) return number;
  throw new InvalidArgumentError(`"${text}" is not a positive integer.`);
}
