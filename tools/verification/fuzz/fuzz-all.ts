/** Fuzzes many targets, keeps the inputs that fail, and checks that the canaries are caught. */

import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ONLY_SHARD } from '../../lib/shard.ts';
import type { Settings } from './command-line.ts';
import { examine, type Finding, type FuzzReport, inputOf } from './fuzz-target.ts';
import type { FuzzJob } from './job.ts';
import { targetNamed } from './load-targets.ts';
import type { FuzzTarget } from './target.ts';
import { type Outcome, runJobs } from './workers.ts';

/** The folder for inputs that fail. */
const FOLDER = '.cache/fuzz';

/** The result of one target. */
export interface TargetLine extends FuzzReport {
  readonly canary: boolean;
  /** True for a real target without a finding, and for a canary with the expected one. */
  readonly isFine: boolean;
  /** The command that replays the finding; null without one. */
  readonly replay: string | null;
}

export async function fuzzAll(
  targets: readonly FuzzTarget[],
  settings: Settings,
  onProgress: (text: string) => void,
): Promise<readonly TargetLine[]> {
  const { seed, runs, workers, shard } = settings;
  // A share of the inputs might not catch a canary. Its job ends as soon as it is caught.
  const jobs = targets.map(
    ({ name, canary }): FuzzJob => ({
      kind: 'fuzz',
      target: name,
      seed,
      runs,
      shard: canary ? ONLY_SHARD : shard,
    }),
  );
  const expected = Math.ceil((jobs.length * runs) / shard.count);
  const outcomes = await runJobs(jobs, workers, (done) => onProgress(`${done} of about ${expected} inputs`));
  const lines: TargetLine[] = [];
  for (const [index, target] of targets.entries())
    lines.push(
      lineOf(target, await reportOf(target, jobs[index] as FuzzJob, outcomes[index] as Outcome<FuzzJob>)),
    );
  return lines;
}

async function reportOf(
  target: FuzzTarget,
  { seed, shard }: FuzzJob,
  { result, lost }: Outcome<FuzzJob>,
): Promise<FuzzReport> {
  if (lost === null) return result;
  const input = inputOf(target, await target.seeds(), seed, shard.number - 1 + lost.step * shard.count);
  const finding: Finding = { kind: lost.kind, reason: lost.reason, drawn: input, input };
  return { target: target.name, inputs: lost.step + 1, accepted: 0, refused: 0, finding };
}

function lineOf(target: FuzzTarget, report: FuzzReport): TargetLine {
  const { finding } = report;
  const isFine = finding?.kind === target.canary;
  const replay = finding === null ? null : replayLine(target.name, save(target.name, finding.input));
  return { ...report, canary: target.canary !== undefined, isFine, replay };
}

function save(name: string, input: Uint8Array): string {
  mkdirSync(FOLDER, { recursive: true });
  const digest = createHash('sha256').update(input).digest('hex').slice(0, 8);
  const path = join(FOLDER, `${name}-${digest}.bin`);
  writeFileSync(path, input);
  return path;
}

function replayLine(name: string, path: string): string {
  return `npm run fuzz -- --target ${name} --replay ${path}`;
}

/** Runs one input again in this thread, so that a debugger shows where it hangs. */
export async function replay(targets: readonly FuzzTarget[], name: string, path: string): Promise<string> {
  const input = readFileSync(path);
  const result = await examine(targetNamed(targets, name), Uint8Array.from(input));
  return typeof result === 'string' ? result : `${result.kind}: ${result.reason}`;
}
