/** A worker process that searches for violations and reports to its parent. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Branch } from '../../../../generated/branch.ts';
import { generatedCore, type ServerCore } from '../../../../runtime/raft/server-core.ts';
import type { Violation } from '../../../../spec/properties/invariants.ts';
import { repository } from '../../../build/repository.ts';
import type { CorePaths } from '../../../paths/server/core-paths.ts';
import { explainLivenessViolation } from '../../search/explain-liveness.ts';
import { type Finding, LIVENESS, type Severity, severityOf } from '../../search/finding.ts';
import { storyOf } from '../../search/models/random-runs.ts';
import { type ModelFinding, replayModel } from '../../search/models.ts';
import type { Comparison } from '../../search/phase-comparison.ts';
import { recordRun } from '../../search/record-run.ts';
import { RunEffects } from '../../search/run-effects.ts';
import { describeCluster } from '../../search/run-notes.ts';
import { search } from '../../search/search.ts';
import { type ChartName, searchedBranches } from '../../search/searched-branches.ts';
import { type FirstEffect, firstEffectOf } from './first-effect.ts';

export interface SearchPlan {
  readonly seed: number;
  /** The budget. It is work and not time, so a seed gives the same result on every machine. */
  readonly phases: number;
  /** The search ends at this time of `Date.now()`, even if some of its budget is left. */
  readonly endsAtMs?: number;
  readonly isDeep?: boolean;
  /** See `SearchOptions`. */
  readonly brokenRun?: Finding | null;
  /**
   * The transitions to favour, or none for the rare ones. Only with 'edit' does the search use what git
   * knows. Otherwise that serves only to describe a finding.
   */
  readonly near: readonly number[] | 'edit';
}

/** The worker gets the next one only after its result. */
export interface SearchTask extends SearchPlan {
  readonly paths: CorePaths;
  /** What the edit affects. */
  readonly charts: readonly ChartName[];
  readonly affectedBranches: readonly number[];
  readonly editsMessages: boolean;
  /** The folder for traces. */
  readonly folder: string;
  /** See `SearchProgram`. */
  readonly oldCore: string | null;
  readonly oldReplay: string | null;
}

/** A finding that can be sent to another process. */
export interface ReportedFinding {
  readonly severity: Severity;
  readonly violation: Violation;
  readonly eventCount: number;
  /** The members and clocks at the start. Empty without a trace. */
  readonly cluster: readonly string[];
  /** See `RecordedRun`. */
  readonly fields: readonly string[];
  /** The path of the trace file; null if the run is not one of a Raft cluster. */
  readonly trace: string | null;
  /** The transitions that the last step of the run took. */
  readonly fatal: readonly Branch[];
  /** The transitions of the run that the edit affects, each once. */
  readonly affected: readonly TakenBranch[];
  /**
   * An explanation of the run. For a liveness violation, it says which servers could lead or commit, and why
   * they do not. Without a trace, it is the run itself. Otherwise it is empty.
   */
  readonly story: readonly string[];
  /** Null if no step differs, or if there is no core from before the edit. */
  readonly firstEffect: FirstEffect | null;
  /** True if the run fails in the same way with the spec from before the edit. */
  readonly failsWithoutEdit?: boolean;
}

export interface TakenBranch {
  readonly branch: Branch;
  /** The numbers of the steps in the diagram of the run. */
  readonly steps: readonly number[];
}

export type WorkerReport =
  | { readonly kind: 'progress'; readonly phases: number }
  | { readonly kind: 'finding'; readonly finding: ReportedFinding }
  | {
      readonly kind: 'result';
      readonly counterexample: ReportedFinding | null;
      /** See `SearchResult`. */
      readonly brokenRun: Finding | null;
      readonly brokenInvariants: readonly ReportedFinding[];
      readonly phases: number;
      readonly branches: readonly number[];
      /** How often an affected transition was taken. */
      readonly affectedCount: number;
      /** Null if there is no core from before the edit. */
      readonly comparison: Comparison | null;
      /** See probe.ts. */
      readonly outcomes: readonly number[];
    };

const PHASES_PER_REPORT = 500;

const report = (message: WorkerReport) => process.send?.(message);

const load = async (path: string | null) => path && import(pathToFileURL(join(repository, path)).href);

type OldReplay = typeof import('./replay-finding.ts');

/** What a replay on the old spec shows. Nothing, if it throws on an event that the edit has added. */
function withoutEdit(old: OldReplay | null, finding: Finding | ModelFinding) {
  if (old === null) return { failsWithoutEdit: false };
  try {
    return {
      failsWithoutEdit: old.failsAlike(finding) === true,
      ...(finding.kind === 'model' && {
        story: storyOf(replayModel(finding).lines, old.replayModel(finding).lines),
      }),
    };
  } catch {
    return { failsWithoutEdit: false };
  }
}

/** Also writes the trace of the run. */
function reportOf(
  finding: Finding | ModelFinding,
  task: SearchTask,
  oldCore: ServerCore | null,
): ReportedFinding {
  const summaryOf = (branches: ModelFinding['branches']) => ({
    severity: severityOf(finding),
    violation: finding.violation,
    eventCount: branches.length,
    fatal: (branches.at(-1) ?? []).flatMap((number) => searchedBranches[number] ?? []),
    affected: takenIn(branches).filter(({ branch }) => task.affectedBranches.includes(branch.number)),
  });
  if (finding.kind === 'model')
    return {
      ...summaryOf(finding.branches),
      cluster: [],
      fields: [],
      trace: null,
      story: finding.story,
      firstEffect: null,
    };
  const { lines, branches, steps, fields } = recordRun(finding, generatedCore);
  const effect = oldCore && firstEffectOf(finding, oldCore, generatedCore);
  // A later run must not replace one whose name has been printed.
  const name = task.isDeep ? `deep-${task.seed}-${branches.length}` : task.seed;
  const trace = `${task.folder}/${finding.violation.id}-${name}.ndjson`;
  mkdirSync(dirname(trace), { recursive: true });
  writeFileSync(trace, lines.map((line) => `${line}\n`).join(''));
  const context = { core: generatedCore, effects: new RunEffects() };
  return {
    ...summaryOf(branches),
    cluster: describeCluster(finding.settings),
    fields,
    trace,
    story: finding.violation.id === LIVENESS ? explainLivenessViolation(finding, context) : [],
    firstEffect: effect && { ...effect, step: steps[effect.step - 1] as number },
  };
}

async function runTask(task: SearchTask): Promise<void> {
  const { seed, isDeep = false, brokenRun = null, near, paths, charts, affectedBranches } = task;
  const oldCore: ServerCore | null = await load(task.oldCore);
  const reported = (finding: Finding | ModelFinding) => reportOf(finding, task, oldCore);
  const oldReplay: OldReplay | null = await load(task.oldReplay).catch(() => null);
  const judged = (finding: Finding | ModelFinding) => ({
    ...reported(finding),
    ...withoutEdit(oldReplay, finding),
  });
  const found = search({
    core: generatedCore,
    seed,
    paths,
    affectedBranches: new Set(near === 'edit' ? affectedBranches : near),
    ...(near === 'edit' && { oldCore, editsMessages: task.editsMessages }),
    // A deep search is about the whole tree, and the latest edit may not be the faulty one.
    ...(near === 'edit' && !isDeep && { charts }),
    mayContinue: within(task),
    isDeep,
    brokenRun,
    onFinding: (finding) => report({ kind: 'finding', finding: judged(finding) }),
  });
  report({
    kind: 'result',
    counterexample: found.finding && judged(found.finding),
    brokenRun: found.brokenRun,
    brokenInvariants: found.brokenInvariants.map(reported),
    phases: found.phases,
    branches: [...found.branches],
    affectedCount: found.affectedCount,
    comparison: found.comparison,
    outcomes: [...found.outcomes],
  });
}

/** Also reports the progress. */
function within({ phases: budget, endsAtMs = Infinity }: SearchPlan): (phases: number) => boolean {
  let reported = 0;
  return (phases) => {
    if (phases >= reported + PHASES_PER_REPORT) {
      reported = phases;
      report({ kind: 'progress', phases });
    }
    return phases < budget && Date.now() < endsAtMs;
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

process.on('message', runTask);
