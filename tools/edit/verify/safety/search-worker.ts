/** A worker process that searches for violations and reports to its parent. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Branch } from '../../../../generated/branch.ts';
import { generatedCore, type ServerCore } from '../../../../runtime/raft/server-core.ts';
import type { Violation } from '../../../../spec/invariants.ts';
import { repository } from '../../../build/repository.ts';
import { ATTACK_RUNS } from '../../../cluster/search/attack-search.ts';
import { type Finding, STANDSTILL } from '../../../cluster/search/finding.ts';
import { readKnownRuns } from '../../../cluster/search/known-runs.ts';
import type { LockFinding } from '../../../cluster/search/locks/find-lock-harm.ts';
import type { Comparison } from '../../../cluster/search/phase-comparison.ts';
import { describeLockRun, recordRun } from '../../../cluster/search/record-run.ts';
import { RunEffects } from '../../../cluster/search/run-effects.ts';
import { search } from '../../../cluster/search/search.ts';
import { searchedBranches } from '../../../cluster/search/searched-branches.ts';
import { explainLivenessViolation } from '../../../cluster/search/standstill-story.ts';
import { type FirstEffect, firstEffectOf } from './first-effect.ts';

/** What to search. Sent to the worker once. */
export interface SearchTask {
  readonly seed: number;
  /** The CPU time budget of the search. */
  readonly seconds: number;
  readonly affectedBranches: readonly number[];
  /** The folder for traces. */
  readonly folder: string;
  /** A module with the core from before the edit. Its path is relative to the root. */
  readonly oldCore: string | null;
}

/** A finding that can be sent to another process. */
export interface ReportedFinding {
  /** Whether the run is one of a Raft cluster, or one of processes that compete for a lock. */
  readonly kind: 'cluster' | 'locks';
  readonly violation: Violation;
  readonly eventCount: number;
  /** The path of the trace file. */
  readonly trace: string;
  /** The transitions that the last step of the run took. */
  readonly fatal: readonly Branch[];
  /** The transitions of the run that the edit affects, each once. */
  readonly affected: readonly TakenBranch[];
  /**
   * An explanation of the run. For a liveness violation, it says which servers could lead or commit, and why
   * they do not. For a lock violation, it is the history of the lock requests. Otherwise it is empty.
   */
  readonly story: readonly string[];
  /** Null if no step differs, or if there is no core from before the edit. */
  readonly firstEffect: FirstEffect | null;
}

export interface TakenBranch {
  readonly branch: Branch;
  /** The numbers of the steps in the diagram of the run. */
  readonly steps: readonly number[];
}

export type WorkerReport =
  | { readonly kind: 'progress'; readonly fraction: number }
  | {
      readonly kind: 'result';
      readonly counterexample: ReportedFinding | null;
      readonly brokenRules: readonly ReportedFinding[];
      readonly phases: number;
      readonly branches: readonly number[];
      /** How often an affected transition was taken. */
      readonly affectedCount: number;
      /** Null if there is no core from before the edit. */
      readonly comparison: Comparison | null;
    };

const report = (message: WorkerReport) => process.send?.(message);

async function runTask(task: SearchTask): Promise<void> {
  const { seed, seconds, affectedBranches, folder } = task;
  const context = { core: generatedCore, effects: new RunEffects() };
  const oldCore: ServerCore | null =
    task.oldCore === null ? null : await import(pathToFileURL(join(repository, task.oldCore)).href);
  const reported = (finding: Finding | LockFinding): ReportedFinding => {
    const { violation, actions } = finding;
    const { lines, branches } = recordRun(finding, generatedCore);
    const trace = `${folder}/${violation.id}-${seed}.ndjson`;
    mkdirSync(dirname(trace), { recursive: true });
    writeFileSync(trace, lines.map((line) => `${line}\n`).join(''));
    const taken = takenIn(branches);
    return {
      kind: finding.kind,
      violation,
      eventCount: actions.length,
      trace,
      fatal: (branches.at(-1) ?? []).flatMap((number) => searchedBranches[number] ?? []),
      affected: taken.filter(({ branch }) => affectedBranches.includes(branch.number)),
      story: storyOf(finding),
      firstEffect:
        finding.kind === 'cluster' && oldCore !== null
          ? firstEffectOf(finding, oldCore, generatedCore)
          : null,
    };
  };
  const storyOf = (finding: Finding | LockFinding) => {
    if (finding.kind === 'locks') return describeLockRun(finding);
    return finding.violation.id === STANDSTILL ? explainLivenessViolation(finding, context) : [];
  };
  const found = search({
    core: generatedCore,
    oldCore,
    seed,
    affectedBranches: new Set(affectedBranches),
    attackRuns: ATTACK_RUNS,
    mayContinue: within(seconds),
    knownRuns: readKnownRuns(),
  });
  report({
    kind: 'result',
    counterexample: found.harm && reported(found.harm),
    brokenRules: found.brokenRules.map(reported),
    phases: found.phases,
    branches: [...found.branches],
    affectedCount: found.affectedCount,
    comparison: found.comparison,
  });
}

/** The number of phases between two checks of the CPU time. Each check also reports progress. */
const PHASES_BETWEEN = 256;

/**
 * Returns a `mayContinue` callback that ends the search after `seconds`. It measures CPU time, so that load
 * from other processes does not shorten the search.
 */
function within(seconds: number): (phases: number) => boolean {
  let spent = 0;
  return (phases) => {
    if (phases % PHASES_BETWEEN !== 0) return spent < seconds;
    const { user, system } = process.cpuUsage();
    spent = (user + system) / 1e6;
    report({ kind: 'progress', fraction: Math.min(1, spent / seconds) });
    return spent < seconds;
  };
}

function takenIn(branches: readonly (readonly number[])[]): readonly TakenBranch[] {
  const stepsOf = new Map<number, number[]>();
  for (const [index, numbers] of branches.entries())
    for (const number of new Set(numbers)) stepsOf.set(number, [...(stepsOf.get(number) ?? []), index + 1]);
  return [...stepsOf].flatMap(([number, steps]) => {
    const branch = searchedBranches[number];
    return branch === undefined ? [] : [{ branch, steps }];
  });
}

process.once('message', (task: SearchTask) => {
  void runTask(task).then(() => process.disconnect());
});
