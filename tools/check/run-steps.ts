/** Runs the steps and reports the outcome and the output of each. */

import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { commandIn, type Step } from './static-steps.ts';

export interface Outcome {
  readonly name: string;
  /** Null if the step was skipped because a prerequisite failed. */
  readonly isPassed: boolean | null;
  readonly seconds: number;
  /** Standard output and standard error. */
  readonly output: string;
}

/** Runs one step to its end. Rejects if the program cannot be started. */
export type RunStep = (step: Step) => Promise<Outcome>;

/** `signal` kills the program, and so fails its step. */
export function stepRunner(root: string, signal?: AbortSignal): RunStep {
  return (step) =>
    new Promise((resolve, reject) => {
      const began = performance.now();
      const [program, ...words] = commandIn(root, step);
      const env = { ...step.environment, ...process.env };
      const child = spawn(program, words, { cwd: root, env });
      signal?.addEventListener('abort', () => child.kill());
      const chunks: Buffer[] = [];
      child.stdout.on('data', (chunk: Buffer) => chunks.push(chunk));
      child.stderr.on('data', (chunk: Buffer) => chunks.push(chunk));
      child.once('error', reject);
      child.once('close', (code) => {
        const seconds = (performance.now() - began) / 1000;
        const output = Buffer.concat(chunks).toString('utf8');
        resolve({ name: step.name, isPassed: code === 0, seconds, output });
      });
    });
}

/**
 * Runs the prerequisites sequentially, and then the remaining steps, `concurrency` at a time. A failure among
 * the remaining steps does not stop the rest, because several failures say more about an edit than one.
 * `onOutcome` is called as soon as a step ends. The returned outcomes are in the order of `steps`.
 */
export async function runSteps(
  steps: readonly Step[],
  run: RunStep,
  onOutcome: (outcome: Outcome) => void,
  concurrency = availableParallelism(),
): Promise<readonly Outcome[]> {
  const outcomes = new Map<Step, Outcome>();
  let hasPrerequisiteFailed = false;
  const runUnlessSkipped = async (step: Step) => {
    const skipped: Outcome = { name: step.name, isPassed: null, seconds: 0, output: '' };
    const outcome = hasPrerequisiteFailed ? skipped : await run(step);
    hasPrerequisiteFailed ||= step.isPrerequisite === true && outcome.isPassed === false;
    outcomes.set(step, outcome);
    onOutcome(outcome);
  };
  for (const step of steps.filter(({ isPrerequisite }) => isPrerequisite === true))
    await runUnlessSkipped(step);
  const others = steps.filter(({ isPrerequisite }) => isPrerequisite !== true).values();
  const runOthers = async () => {
    for (const step of others) await runUnlessSkipped(step);
  };
  await Promise.all(Array.from({ length: concurrency }, runOthers));
  return steps.flatMap((step) => outcomes.get(step) ?? []);
}
