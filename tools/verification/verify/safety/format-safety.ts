/** Formats a counterexample or, if none was found, the extent of the search. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Branch } from '../../../../generated/branch.ts';
import { guarantees, lemmas } from '../../../../spec/lemmas/proof.ts';
import { OUTSIDE_MODEL } from '../../../../spec/proof/refinement.ts';
import { invariants, type Violation } from '../../../../spec/properties/invariants.ts';
import { drawTrace } from '../../../trace/drawing/draw-trace.ts';
import { admissionSteps } from '../../search/models/admission-steps.ts';
import { stepText } from '../../search/run-notes.ts';
import { eventOfBranch, nameOfBranch, searchedBranches } from '../../search/searched-branches.ts';
import { aroundDifference } from '../differences/difference.ts';
import type { EditedBranches } from './edited-branches.ts';
import type { FirstEffect } from './first-effect.ts';
import { allRulesOf } from './rules-of-branch.ts';
import type { Safety } from './search-safety.ts';
import type { ReportedFinding, TakenBranch } from './search-worker.ts';
import { changedLines, protocolFunctions } from './spec-edit.ts';

const MAX_TRANSITIONS = 5;
const MAX_CHANGED_LINES = 16;
const MAX_CHANGES = 8;

/** Properties that are checked outside of spec/properties/invariants.ts. */
const otherMeanings: Readonly<Record<string, string>> = {
  I15: 'A read must see every write that was committed before it began.',
  answer: 'An acknowledged command is in the log, and a rejected one is not.',
  lease: 'At most one server holds the leader lease. Singleton jobs depend on this.',
  lock: 'A lock has one exclusive holder, or only shared ones.',
  lockResult: 'Every lock request gets exactly one result, and that result is correct.',
  lockStandstill: 'Once all faults have ended, every waiting process eventually acquires the lock.',
  quiescence: 'A cluster quiesces only when its timers have no work left.',
  halt: 'A server must not throw, and must not halt on a violated invariant.',
  standstill:
    'Once a quorum runs without faults, a leader must commit new entries, and the others must follow.',
};

/** The violated property in a sentence. */
export function meaningOf({ id, name }: Violation): string {
  return [...invariants, ...lemmas].find((one) => one.id === id)?.meaning ?? otherMeanings[id] ?? name;
}

/** Describes a violation or a broken lemma: the property, the run, the edit, and how to replay it. */
export async function describeCounterexample(
  root: string,
  finding: ReportedFinding,
  edited: Pick<EditedBranches, 'affected' | 'functions'>,
): Promise<readonly string[]> {
  const { severity, violation, eventCount, cluster, trace, fatal, affected, story, firstEffect } = finding;
  const isStuck = severity === 'liveness';
  const isOlder = finding.failsWithoutEdit === true;
  const locate = locatorFor(root);
  const ofEdit = [
    ...describeLines(changedLines(root)),
    ...describeFirstEffect(firstEffect),
    ...describeEdit(affected, edited, locate),
  ];
  const lastRules = new Set(fatal.flatMap((branch) => describeActions(branch, locate)));
  const run =
    trace === null
      ? story
      : [
          ...cluster,
          '',
          ...(await diagramOf(join(root, trace), finding)),
          '1@2 is the entry at index 1 of term 2.',
          ...(finding.fields.length > 0 ? ['', 'Fields that the diagram omits:', ...finding.fields] : []),
        ];
  return [
    ...headline(finding, isOlder ? [] : [...edited.functions].map((name) => `${name} (${locate(name)})`)),
    ...(isOlder ? ['This run also fails without the edit, so it says nothing about the edit.'] : []),
    `${isStuck ? 'After' : `Violated on ${violation.server} after`} ${eventCount} steps: ${violation.seen}`,
    '',
    ...run,
    '',
    ...(isStuck && trace !== null && story.length > 0
      ? [
          'Then the running servers have no more faults, but make no progress:',
          ...story.map((line) => `  ${line}`),
          '',
        ]
      : []),
    ...(isOlder ? [] : ofEdit),
    ...(isStuck || (affected.length > 0 && !isOlder) || lastRules.size === 0
      ? []
      : ['Rules that ran in the last step:', ...lastRules]),
    '',
    ...(severity === 'lemma' ? [LEMMA_ADVICE, ''] : []),
    ...(trace === null
      ? []
      : [
          `Replay it on the chart:   npm run validate-trace -- ${trace}`,
          `Open it in the inspector: npm run inspect -- ${trace}`,
        ]),
  ];
}

const LEMMA_ADVICE =
  'Users would see no harm in this run. If the edit is safe, it needs its own argument: see docs/spec/proof.md.';

export const describeNoHarm = (searched: string): string =>
  `NO HARM FOUND in ${searched}. That does not show that the edit is safe, so the verdict above stands.`;

function describeLemma(violation: Violation): readonly string[] {
  if (violation.id === OUTSIDE_MODEL)
    return [
      'NOT SHOWN TO BE SAFE. The chart is outside the proof. It takes a step that the model in spec/proof forbids:',
      `  The model requires that ${violation.name}.`,
    ];
  if (admissionSteps.lemmas.some(({ id }) => id === violation.id))
    return [`NOT SHOWN TO BE SAFE. A step of admission breaks lemma ${violation.id}: ${violation.name}.`];
  const lemma = lemmas.find(({ id }) => id === violation.id);
  const guarantee = guarantees.find((one) => lemma !== undefined && one.lemmas.includes(lemma));
  if (lemma === undefined || guarantee === undefined)
    return [
      `NOT SHOWN TO BE SAFE. After a message that the lemmas allow, this does not hold: ${meaningOf(violation)}`,
    ];
  return [
    `NOT SHOWN TO BE SAFE. A run breaks lemma ${lemma.id}, "${lemma.name}" (${lemma.paper}):`,
    `  ${lemma.meaning}`,
    `The guarantee of ${guarantee.name} rests on it: ${guarantee.meaning}`,
  ];
}

/**
 * The first lines of the report. If a server halted, it names the edited functions, because the violated
 * property ("a server must not halt") says nothing about the cause.
 */
function headline({ severity, violation }: ReportedFinding, functions: readonly string[]): readonly string[] {
  if (severity === 'lemma') return describeLemma(violation);
  if (severity === 'liveness')
    return [`LIVENESS VIOLATION. No run lost data, but this property does not hold: ${meaningOf(violation)}`];
  if (violation.id !== 'halt' || functions.length === 0)
    return [`SAFETY VIOLATION. This property does not hold: ${meaningOf(violation)}`];
  return [`SAFETY VIOLATION. A server throws or halts because of the edit of ${functions.join(', ')}`];
}

/**
 * Draws the run as a diagram. Messages that are never delivered do not affect the run, and are omitted,
 * except for the last one of a type that the violation names.
 */
async function diagramOf(path: string, finding: ReportedFinding): Promise<readonly string[]> {
  const lines: string[] = [];
  const numbers = new Set<string>();
  // The trace of a liveness violation continues beyond the counterexample.
  const range = { from: null, to: { step: finding.eventCount } };
  await drawTrace([path], { ...range, only: null, width: Infinity, showsAllSteps: true }, (line) => {
    // A step has several rows if the server also writes or applies. It is numbered once.
    const [number = ''] = /^ +\d+/.exec(line) ?? [];
    lines.push(numbers.has(number) ? line.slice(number.length).padStart(line.length) : line);
    numbers.add(number);
    return undefined;
  });
  const types = finding.violation.seen.match(/\b([A-Z][a-z]+){2,}/g) ?? [];
  const named = lines.slice(0, -1).findLastIndex((line) => types.some((type) => line.includes(type)));
  return lines.filter((line, index) => index === named || !line.includes('(never arrives)'));
}

function describeLines(lines: readonly string[]): readonly string[] {
  const rest = lines.length - MAX_CHANGED_LINES;
  const shown = lines.slice(0, MAX_CHANGED_LINES).map((line) => `  ${line}`);
  return lines.length === 0
    ? []
    : ['The edit:', ...shown, ...(rest > 0 ? [`  … ${rest} more lines`] : []), ''];
}

const CONFIGURATION_LEGEND =
  'A configuration reads {old voters to voters + learners}; ^ marks a future voter.';

/** Describes the root cause, which may lead to a violation only many steps later. */
function describeFirstEffect(effect: FirstEffect | null): readonly string[] {
  if (effect === null || effect.changes.length === 0) return [];
  const { step, server, changes } = effect;
  const lines = changes
    .map(aroundDifference)
    .map(({ name, before, after }) => `  ${name}: ${after}; without the edit: ${before}`);
  const rest = lines.length - MAX_CHANGES;
  return [
    `The edit first takes effect in step ${step}. State of ${server} after that step:`,
    ...lines.slice(0, MAX_CHANGES),
    ...(rest > 0 ? [`  … ${rest} more differences`] : []),
    ...(lines.some((line) => /\{[^{}:]* (to|\+) /.test(line)) ? [CONFIGURATION_LEGEND] : []),
    '',
  ];
}

type Locate = (name: string) => string;

/** `  adoptCommitIndex (spec/rules/replication.ts:210): follower.silent, CommitIndexResponse`. */
function describeActions(branch: Branch, locate: Locate): readonly string[] {
  return branch.actions.map((name) => `  ${name} (${locate(name)}): ${eventOfBranch(branch)}`);
}

/** Lists the edited functions with the steps that called them, and the transitions that the edit affects. */
function describeEdit(
  affected: readonly TakenBranch[],
  edited: Pick<EditedBranches, 'affected' | 'functions'>,
  locate: Locate,
): readonly string[] {
  const stepsOf = new Map<string, number[]>([...edited.functions].map((name) => [name, []]));
  for (const { branch, steps } of affected)
    for (const rule of allRulesOf(branch)) stepsOf.get(rule)?.push(...steps);
  const functions = [...stepsOf].map(([name, steps]) =>
    steps.length === 0 ? `  ${name} (${locate(name)})` : `  ${name} (${locate(name)}): ${stepText(steps)}`,
  );

  const transitions = affected.map(({ branch, steps }) => `  ${nameOfBranch(branch)}: ${stepText(steps)}`);
  // In a liveness violation, the affected transitions may be taken only after the recorded steps.
  const others =
    transitions.length > 0 ? [] : searchedBranches.filter(({ number }) => edited.affected.has(number));
  return [
    ...(functions.length > 0
      ? ['Edited functions, with the steps in which the chart called them, if any:', ...functions]
      : []),
    ...(transitions.length > 0 ? ['Transitions in this run that the edit affects:', ...transitions] : []),
    ...(functions.length === 0 && others.length > 0
      ? [
          'Transitions that the edit affects:',
          ...others.slice(0, MAX_TRANSITIONS).map((one) => `  ${nameOfBranch(one)}`),
        ]
      : []),
  ];
}

/** Returns a lookup from a function to the file and line of its declaration. */
function locatorFor(root: string): Locate {
  const known = new Map(protocolFunctions(root).map(({ name, path }) => [name, path]));
  return (name) => {
    const path = known.get(name);
    if (path === undefined) return 'spec/machines';
    const lines = readFileSync(join(root, path), 'utf8').split('\n');
    return `${path}:${lines.findIndex((line) => new RegExp(`^(export )?(function|const) ${name}\\b`).test(line)) + 1}`;
  };
}

const counted = (count: number) => count.toLocaleString('en');

/** Describes the extent of the searches that depend only on the files. */
export function describeSafety({ phases, branches }: Pick<Safety, 'phases' | 'branches'>): string {
  return (
    `SEARCHED: ${counted(phases)} random phases of clusters with 2 to 5 servers, and runs of locks, migrations and admission.\n` +
    `  They took ${branches.size} of ${searchedBranches.length} transitions, and broke neither the model nor a lemma. ` +
    'A random search can miss bugs.\n' +
    '  Clusters that begin with a restored backup are checked without the model and the lemmas on the history.'
  );
}

export function describeNearEdit({ phases, affectedCount, comparison }: Safety): string {
  const differed =
    comparison === null ? '' : `, and ${counted(comparison.differences)} compared steps differed`;
  return `  ${counted(phases)} more phases near the edit took its transitions ${counted(affectedCount)} times${differed}.`;
}
