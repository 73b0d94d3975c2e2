/** Checks an edited specification. Each part of the verdict is printed as soon as it is known. */

import { chartOf, nameOfBranch, searchedBranches } from '../search/searched-branches.ts';
import { acceptDifferences, readAcceptedFailures, testKey } from './differences/accepted-failures.ts';
import { type Difference, isSafetyCritical, titleOf } from './differences/difference.ts';
import { findDifferences, findViolatedScenarios } from './differences/find-differences.ts';
import { reportDifferences } from './differences/format-differences.ts';
import {
  acceptanceOf,
  type Evidence,
  type SearchEvidence,
  type Verdict,
  verdictOf,
  verdictOfSearch,
} from './edit-verdict.ts';
import { type Outcome, runSteps, stepRunner } from './run-steps.ts';
import { insertProbes } from './safety/edit-probes.ts';
import { type EditedBranches, findEditedBranches } from './safety/edited-branches.ts';
import { describeCounterexample, describeSafety, meaningOf } from './safety/format-safety.ts';
import { judgeSimulation } from './safety/judge-simulation.ts';
import { type DeepOptions, type DeepSearch, searchDeeply } from './safety/search-deeply.ts';
import { type PreparedSearch, prepareSearch, type Safety, searchSafety } from './safety/search-safety.ts';
import type { ReportedFinding } from './safety/search-worker.ts';
import { describeBaseline, findSpecEdit } from './safety/spec-edit.ts';
import { testsOfFunctions } from './safety/tests-of-functions.ts';
import { qualityChecks, simulation, testStep } from './steps.ts';

export interface VerifyOptions {
  readonly root: string;
  /** Record the differences as intended, so that the tests expect them from now on. */
  readonly accepts: boolean;
  /** Skip the tests, the simulation and the static checks. */
  readonly onlySearches: boolean;
  /** Null without `--deep`. */
  readonly deep: DeepOptions | null;
  readonly print: (line: string) => void;
  readonly printProgress: (line: string) => void;
}

/** How many lines of a failed step's output are shown. */
const MAX_LINES = 40;
const NO_BASELINE =
  'git has no earlier version of spec/, so the edit is unknown: it does not guide the search, and parts of it ' +
  'that no run exercises go unnoticed. Commit the unedited spec first.';

const ONLY_MIGRATION =
  'The simulation, the scenarios and test/paper have no tables, so they are skipped. ' +
  '`npm run test:system` runs real migrations.';

const affectsRaft = ({ charts }: EditedBranches) => charts.some((chart) => chart !== 'migration');

export interface VerifyResult {
  readonly verdict: Verdict;
  /** The finding of the search on which the verdict rests. */
  readonly finding?: ReportedFinding | null;
  /** Only with `--deep`. */
  readonly searches?: readonly DeepSearch[];
}

export async function judgeEdit(options: VerifyOptions): Promise<VerifyResult> {
  const { root, deep, onlySearches, print } = options;
  print(`${describeBaseline(root) ?? NO_BASELINE}\n`);
  const edit = findSpecEdit(root);
  const edited = findEditedBranches(root, searchedBranches, edit);
  const prepared = await prepareSearch(root, edited, insertProbes(root, edit, edited.guardsOfNewEvents));
  const searched = await searchAndSimulate(options, prepared, edited);
  const { safety } = searched;
  const { counterexample } = safety;
  if (counterexample?.severity === 'lemma' && (await violatesScenario(options, counterexample, edited)))
    return { verdict: 'unsafe', finding: counterexample, ...(deep && { searches: [] }) };
  if (counterexample === null) print(describeSafety(safety, edited).join('\n'));
  const judgeWithoutFinding = onlySearches ? judgeSearch : judgeRest;
  const verdict = await (counterexample
    ? printCounterexample(options, counterexample, edited)
    : judgeWithoutFinding(options, searched, edited));
  if (deep !== null && verdict !== 'unsafe')
    return judgeDeeply({ ...options, deep }, { prepared, edited, first: counterexample, verdict });
  if (verdict !== 'unsafe' && verdict !== 'stuck')
    print('Search for a violation:   npm run verify -- --deep');
  return { verdict, finding: counterexample, ...(deep && { searches: [] }) };
}

interface Searched {
  readonly safety: Safety;
  /** It may still be running. Undefined after a counterexample, and if nothing is to be simulated. */
  readonly simulated?: Promise<Outcome> | undefined;
}

/**
 * The simulation starts halfway through the search. Earlier, it would delay most counterexamples. Later, it
 * would end alone, while the other cores are idle.
 */
async function searchAndSimulate(
  { root, onlySearches, printProgress }: VerifyOptions,
  prepared: PreparedSearch,
  edited: EditedBranches,
): Promise<Searched> {
  const needless = new AbortController();
  let simulated: Promise<Outcome> | undefined;
  const simulate = () => {
    if (affectsRaft(edited) && !onlySearches) simulated ??= stepRunner(root, needless.signal)(simulation);
    return simulated;
  };
  const safety = await searchSafety(prepared, (done) => {
    printProgress(`searching for violations: ${percent(done)}`);
    if (done >= 0.5) void simulate();
  });
  if (safety.counterexample === null) return { safety, simulated: simulate() };
  needless.abort();
  return { safety };
}

/** Scenarios take runs that are too rare for the search, and may show where a broken lemma leads. */
async function violatesScenario(
  { root, onlySearches, print, printProgress }: VerifyOptions,
  { violation, trace }: ReportedFinding,
  edited: EditedBranches,
): Promise<boolean> {
  if (onlySearches || !affectsRaft(edited)) return false;
  printProgress('running the scenarios');
  const violated = await findViolatedScenarios(root);
  if (violated.length === 0) return false;
  print(`SAFETY VIOLATION in a scenario.\n\n${reportDifferences(root, violated)}`);
  print(`\nThe edit also breaks lemma ${violation.id}: ${meaningOf(violation)}`);
  if (trace !== null) print(`Open a short run that breaks it: npm run inspect -- ${trace}`);
  return true;
}

/** Prints the counterexample, and returns its verdict. */
async function printCounterexample(
  { root, print }: VerifyOptions,
  finding: ReportedFinding,
  edited: EditedBranches,
): Promise<Verdict> {
  print((await describeCounterexample(root, finding, edited)).join('\n'));
  return finding.severity === 'safety' ? 'unsafe' : finding.severity === 'liveness' ? 'stuck' : 'uncertain';
}

interface FirstJudgement {
  readonly prepared: PreparedSearch;
  readonly edited: EditedBranches;
  readonly first: ReportedFinding | null;
  readonly verdict: Verdict;
}

/** The first verdict stands, unless the deep search finds something worse. That is printed at once. */
async function judgeDeeply(
  options: VerifyOptions & { readonly deep: DeepOptions },
  { prepared, edited, first, verdict }: FirstJudgement,
): Promise<VerifyResult> {
  const { deep, print, printProgress } = options;
  const rankOf = (finding: ReportedFinding | null) =>
    ['lemma', 'liveness', 'safety'].indexOf(finding?.severity ?? '');
  let worst = first;
  let judged = Promise.resolve(verdict);
  let searched = '0 phases';
  print('\nSearching on for a worse violation. Ctrl-C ends the search.\n');
  const searches = await searchDeeply(prepared, deep, {
    onProgress: (phases) => {
      searched = `${phases.toLocaleString('en')} phases`;
      printProgress(`deep search: ${searched}`);
    },
    onFinding: (finding) => {
      if (rankOf(finding) <= rankOf(worst)) return;
      worst = finding;
      judged = judged.then(() => printCounterexample(options, finding, edited));
    },
  });
  const outcome = searches.length === 0 ? 'was interrupted after' : 'found nothing worse in';
  if (worst === first) print(`The deep search ${outcome} ${searched}. The verdict above stands.`);
  return { verdict: await judged, finding: worst, searches };
}

function judgeSearch({ root, print }: VerifyOptions, { safety }: Searched, edited: EditedBranches): Verdict {
  const accepted = readAcceptedFailures(root);
  const broken = brokenRulesOf(safety).filter((rule) => !accepted.has(testKey(RULES, rule)));
  const { verdict, text } = verdictOfSearch(evidenceOfSearch(safety, edited), broken);
  print(`\n${text}`);
  return verdict;
}

const brokenRulesOf = ({ brokenInvariants }: Safety) =>
  brokenInvariants.map(({ violation }) => `${violation.id}: ${meaningOf(violation)}`);

function evidenceOfSearch(safety: Safety, edited: EditedBranches): SearchEvidence {
  const affected = searchedBranches.filter(({ number }) => edited.affected.has(number));
  return {
    affected,
    missed: affected.filter(({ number }) => !safety.branches.has(number)),
    unexercised: [...untakenEdits(edited, safety), ...safety.unexercised, ...edited.editedLimits],
    unsearched: edited.unsearched,
    lemmaFiles: edited.lemmaFiles,
    runs: safety.phases,
    affectedCount: safety.affectedCount,
    comparison: edited.isComparable ? safety.comparison : null,
  };
}

/** Runs the protocol tests and the static checks concurrently, and awaits the simulation. */
async function judgeRest(
  options: VerifyOptions,
  { safety, simulated }: Searched,
  edited: EditedBranches,
): Promise<Verdict> {
  const { root, print, printProgress } = options;
  if (!affectsRaft(edited)) print(ONLY_MIGRATION);
  const searchEvidence = evidenceOfSearch(safety, edited);
  const { affected, missed } = searchEvidence;
  const editsMigration = affected.map(chartOf).includes('migration');
  const ownTests = testsOfFunctions(root, { ...edited, editsMigration });
  // `findDifferences` runs those in test/paper.
  const moreTests = ownTests.filter((path) => !path.startsWith('test/paper/'));
  const tests = moreTests.length === 0 ? null : testStep(moreTests);
  // Deriving all paths takes longer than everything else, and `npm test` does it too. It is worth that time
  // only if a transition may have become unreachable.
  const checksPaths = edited.changesPaths && missed.length > 0;
  const others = [...(tests === null ? [] : [tests]), ...qualityChecks(root, checksPaths)];
  const steps = runSteps(others, stepRunner(root), () => undefined);
  const onProgress = (fraction: number) => printProgress(`running the tests: ${percent(fraction)}`);
  const found = affectsRaft(edited) ? await findDifferences(root, { onProgress }) : [];
  printProgress(`waiting for: ${others.map(({ name }) => name).join(', ')}`);
  const checked = await steps;
  const { violation, brokenRules } = judgeSimulation(await simulated);
  if (violation !== null) {
    for (const line of ['', 'SAFETY VIOLATION', ...violation]) print(line);
    return 'unsafe';
  }
  const differences = withBrokenRules(found, [...brokenRulesOf(safety), ...brokenRules]);
  const unsafe = differences.filter(
    (one) => isSafetyCritical(one) || (one.kind === 'test' && ownTests.includes(one.path)),
  );
  const failsOwnTests = tests !== null && checked[0]?.isPassed === false;
  const failedChecks = checked.filter(({ isPassed }) => isPassed === false);
  const evidence: Evidence = {
    ...searchEvidence,
    ownTests,
    differences: differences.length,
    unsafeDifferences: unsafe.length + (failsOwnTests ? 1 : 0),
    failedTests: differences.filter(({ kind }) => kind === 'test').length,
    passesChecks: failedChecks.length === 0,
  };
  if (differences.length > 0) print(`\nCHANGED BEHAVIOUR:\n\n${reportDifferences(root, differences)}`);
  if (differences.some((one) => one.kind === 'failure' && one.isViolation)) {
    print('\nSAFETY VIOLATION in a scenario, listed above.');
    return 'unsafe';
  }
  if (unsafe.length > 0) for (const line of describeCritical(unsafe)) print(line);
  const remaining = accept(options, differences, acceptanceOf(evidence));
  for (const outcome of failedChecks) print(`\nFAILED: ${outcome.name}\n${lastLines(outcome)}`);
  const { verdict, text } = verdictOf({ ...evidence, differences: remaining.length });
  print(`\n${text}`);
  return verdict;
}

/** The transitions with an edit of a chart that no run has tried, on them or on another transition. */
function untakenEdits({ editedGroups }: EditedBranches, { branches }: Safety): readonly string[] {
  const untaken = editedGroups.filter((group) => !group.some((number) => branches.has(number))).flat();
  return searchedBranches
    .filter(({ number }) => untaken.includes(number))
    .map((branch) => `the edited transition "${nameOfBranch(branch)}" was never taken`);
}

function describeCritical(unsafe: readonly Difference[]): readonly string[] {
  return [
    `\nCannot be accepted: the safety of Raft depends on ${unsafe.length === 1 ? 'this test' : 'these tests'}:`,
    ...unsafe.map((one) => `  ${titleOf(one)} (${one.path})`),
    'If the edited protocol is safe nevertheless, change the test and explain why in a comment.',
  ];
}

/** Records the differences as intended if `--accept` was given and applies. Returns those that remain. */
export function accept(
  { root, accepts, print }: Pick<VerifyOptions, 'root' | 'accepts' | 'print'>,
  differences: readonly Difference[],
  acceptance: ReturnType<typeof acceptanceOf>,
): readonly Difference[] {
  // A test that was aborted has no new result to record.
  const aborted = differences.filter(({ kind }) => kind === 'failure');
  if (acceptance === 'refused' || aborted.length === differences.length) return differences;
  if (accepts) print(`\nRecorded in ${acceptDifferences(root, differences).join(', ')}.`);
  else if (acceptance === 'offered') print('\nTo record this as intended: npm run verify -- --accept');
  return accepts ? aborted : differences;
}

/** A violated internal invariant is reported, and can be accepted, as a failing test with this file path. */
const RULES = 'spec/properties/invariants.ts';

function withBrokenRules(found: readonly Difference[], broken: readonly string[]): readonly Difference[] {
  const accepted = found.flatMap((one) =>
    one.kind === 'outdated' && one.path === RULES ? [one.testName] : [],
  );
  const isKnown = (one: Difference) =>
    one.kind === 'outdated' && one.path === RULES && broken.includes(one.testName);
  const added = broken
    .filter((testName) => !accepted.includes(testName))
    .map((testName): Difference => ({ kind: 'test', path: RULES, testName, line: null, changes: [] }));
  return [...added, ...found.filter((one) => !isKnown(one))];
}

const percent = (fraction: number) => `${Math.round(100 * fraction)} %`;

function lastLines({ output }: Outcome): string {
  const lines = output.trimEnd().split('\n');
  const cut = lines.length > MAX_LINES ? [`(the last ${MAX_LINES} of ${lines.length} lines)`] : [];
  return [...cut, ...lines.slice(-MAX_LINES)].join('\n');
}
