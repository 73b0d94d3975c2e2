/**
 * Searches in several processes. The first safety violation stops all of them. A broken lemma stops those
 * that have not broken one themselves, and so are not close to a safety violation.
 */

import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import type { Severity } from '../../search/finding.ts';
import type { Comparison } from '../../search/phase-comparison.ts';
import { describeUnexercised, type EditProbes } from './edit-probes.ts';
import type { EditedBranches } from './edited-branches.ts';
import { bundleSearch } from './search-program.ts';
import type { ReportedFinding, SearchTask, WorkerReport } from './search-worker.ts';

/**
 * The phases of each of the two searches that give the first verdict. A safe edit waits for all of them. Most
 * known bugs need fewer than 5,000, and `--deep` is for the rare ones.
 */
export const SEARCH_PHASES = 20_000;
export const SEARCH_SEEDS = [1, 2];

/** A search for one edit, which any number of processes can run. */
export interface PreparedSearch {
  readonly root: string;
  readonly worker: string;
  readonly probes: EditProbes;
  readonly task: Omit<SearchTask, 'seed' | 'phases' | 'isDeep'>;
}

export interface Safety {
  readonly counterexample: ReportedFinding | null;
  /** The shortest run for each internal invariant that was violated without a safety violation. */
  readonly brokenInvariants: readonly ReportedFinding[];
  /**
   * The number of phases, summed over all processes. A phase extends an earlier run by one random event and
   * the messages that follow from it, so each phase counts as a new run.
   */
  readonly phases: number;
  /** The transitions that were taken, by their numbers. */
  readonly branches: ReadonlySet<number>;
  /** How often an affected transition was taken. */
  readonly affectedCount: number;
  /** Null if there is no core from before the edit. */
  readonly comparison: Comparison | null;
  /** One line for each piece of edited code that the runs have not exercised in full. */
  readonly unexercised: readonly string[];
}

/** Where traces are written, relative to the root. */
export const TRACE_FOLDER = '.cache/verify';

/**
 * The search makes much short-lived garbage. Its processes already occupy the cores, so the time of the
 * garbage collector and of the optimizing compiler is taken from the search.
 */
export const SEARCH_V8_OPTIONS = [
  '--min-semi-space-size=32',
  '--max-semi-space-size=64',
  '--single-threaded-gc',
  '--max-inlined-bytecode-size-cumulative=200',
  '--no-lazy-feedback-allocation',
] as const;

type Result = Extract<WorkerReport, { kind: 'result' }>;

export async function prepareSearch(
  root: string,
  { affected, charts }: Pick<EditedBranches, 'affected' | 'charts'>,
  probes: EditProbes,
): Promise<PreparedSearch> {
  const { worker, oldCore } = await bundleSearch(root, probes.sources);
  const task = { affectedBranches: [...affected], charts, folder: TRACE_FOLDER, oldCore };
  return { root, worker, probes, task };
}

/**
 * Deterministic, except that the processes race to report the first violation. `onProgress` gets the
 * completed fraction, from 0 to 1.
 */
export async function searchSafety(
  prepared: PreparedSearch,
  onProgress: (fraction: number) => void,
): Promise<Safety> {
  const tasks = SEARCH_SEEDS.map((seed) => ({ seed, phases: SEARCH_PHASES, isDeep: false }));
  const done = tasks.map(() => 0);
  const children: ChildProcess[] = [];
  const withBrokenLemma = new Set<number>();
  const kill = (spared: ReadonlySet<number> = new Set()) => {
    for (const [index, child] of children.entries())
      if (child.exitCode === null && !spared.has(index)) child.kill();
  };
  const searches = Promise.all(
    tasks.map((task, index) =>
      runWorker(prepared, task, {
        onStart: (child) => children.push(child),
        onProgress: (phases) => {
          done[index] = phases / SEARCH_PHASES;
          onProgress(Math.min(1, ...done));
        },
        onBrokenLemma: () => withBrokenLemma.add(index),
        onFinding: (severity) => {
          if (severity !== 'liveness') kill(severity === 'lemma' ? withBrokenLemma : undefined);
        },
      }),
    ),
  );
  try {
    return merged(
      (await searches).filter((result) => result !== null),
      prepared.probes,
    );
  } finally {
    kill();
  }
}

interface WorkerEvents {
  readonly onStart: (child: ChildProcess) => void;
  readonly onProgress: (phases: number) => void;
  readonly onBrokenLemma?: () => void;
  readonly onFinding?: (severity: Severity) => void;
}

/** Returns null if the process was killed because another one found a violation, or by Ctrl-C. */
export function runWorker(
  { root, worker, task: shared }: PreparedSearch,
  task: Pick<SearchTask, 'seed' | 'phases' | 'isDeep'>,
  events: WorkerEvents,
): Promise<Result | null> {
  return new Promise((resolve, reject) => {
    const child = fork(join(root, worker), {
      cwd: root,
      execArgv: [...SEARCH_V8_OPTIONS],
      // Bounds may be infinite, which JSON cannot express.
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    });
    const output: Buffer[] = [];
    let result: Result | null = null;
    events.onStart(child);
    child.stderr?.on('data', (chunk: Buffer) => output.push(chunk));
    child.on('message', (report: WorkerReport) => {
      if (report.kind === 'progress') return events.onProgress(report.phases);
      if (report.kind === 'broken lemma') return events.onBrokenLemma?.();
      result = report;
      if (report.counterexample !== null) events.onFinding?.(report.counterexample.severity);
    });
    child.once('error', reject);
    child.once('close', () => {
      if (result !== null || child.killed || child.signalCode === 'SIGINT') resolve(result);
      else reject(new Error(`The search process failed:\n${Buffer.concat(output).toString('utf8')}`));
    });
    child.send({ ...shared, ...task });
  });
}

const bySeverity: readonly Severity[] = ['safety', 'lemma', 'liveness'];

/** Merges the results of all processes, and keeps the shortest run for each internal invariant. */
function merged(results: readonly Result[], probes: EditProbes): Safety {
  const rules = new Map<string, ReportedFinding>();
  for (const rule of results.flatMap(({ brokenInvariants }) => brokenInvariants)) {
    const known = rules.get(rule.violation.id);
    if (known === undefined || rule.eventCount < known.eventCount) rules.set(rule.violation.id, rule);
  }
  const counterexamples = results.flatMap(({ counterexample }) => counterexample ?? []);
  return {
    counterexample:
      counterexamples.sort(
        (one, other) =>
          bySeverity.indexOf(one.severity) - bySeverity.indexOf(other.severity) ||
          one.eventCount - other.eventCount,
      )[0] ?? null,
    brokenInvariants: [...rules.values()],
    phases: results.reduce((sum, { phases }) => sum + phases, 0),
    branches: new Set(results.flatMap(({ branches }) => branches)),
    affectedCount: results.reduce((sum, { affectedCount }) => sum + affectedCount, 0),
    comparison: results.reduce((sum: Comparison | null, { comparison }) => added(sum, comparison), null),
    unexercised: describeUnexercised(probes, (probe) =>
      results.reduce((bits, { outcomes }) => bits | (outcomes[probe] ?? 0), 0),
    ),
  };
}

function added(one: Comparison | null, other: Comparison | null): Comparison | null {
  if (one === null || other === null) return one ?? other;
  return { steps: one.steps + other.steps, differences: one.differences + other.differences };
}
